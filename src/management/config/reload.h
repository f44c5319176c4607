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
/* Fails like control_load_directory(); X4_ESTALE: it was changed meanwhile. */
int control_read_directory(struct store *store, struct stored_directory *out);

struct reload *reload_new(struct control *c); /* NULL: out of memory */
void reload_free(struct reload **reload);
/* Finds the version of the directory with which the node starts. */
void reload_start(struct reload *reload);
/* The store has this version. */
void reload_follow(struct reload *reload, int64_t version);
void control_set_version(struct control *c, int64_t version);
