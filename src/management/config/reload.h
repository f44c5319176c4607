/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the changes that other nodes make to the directory. One thread reads it, another prepares
 * it like a change of this node's own, and the loop only puts it in force. */
#pragma once

#include "management/config/revision.h"

struct stored_directory {
    struct directory *loaded; /* not finished */
    int64_t version;
    struct revision_head head;
};
/* As control_load_directory(), to succeed the directory in force (NULL: none): connectors go on
 * pointing into the objects that have not changed. */
int control_load_directory_after(struct store *store, const struct directory *before,
                                 struct directory **out, struct conf_errors *errors);

/* Fails like control_load_directory(); X4_ESTALE: it was changed meanwhile. */
int control_read_directory(struct store *store, struct stored_directory *out);

struct reload *reload_new(struct control *c); /* NULL: out of memory */
void reload_free(struct reload **reload);
/* Finds the version of the directory with which the node starts. */
void reload_start(struct reload *reload);
/* The store has this version. */
void reload_follow(struct reload *reload, int64_t version);
/* Why the newest version is not in force here; NULL: it is, or soon will be. */
const char *reload_trouble(const struct reload *reload);
void control_set_version(struct control *c, int64_t version);
