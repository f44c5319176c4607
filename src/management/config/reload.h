/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a node of a cluster follow the changes that other nodes make to the configuration. So that
 * mail is not held up, a reading thread fetches the directory, the API's thread prepares it like a
 * change of this node's own, and the event loop only puts it in force. The header also has the read
 * of the stored directory with its version, and tells the other nodes which version is in force
 * here. */
#pragma once

#include "conf/directory/edit/edit.h"
#include "management/config/revision.h"

struct stored_directory {
    struct directory_stored loaded; /* directory_load() has yet to check it */
    int64_t version;
    struct revision_head head;
};
/* Reads the directory and its version from the store. It fails like control_load_directory(), or
 * with X4_ESTALE if the directory was changed during the read. */
int control_read_directory(struct store *store, struct stored_directory *out);
void stored_directory_free(struct stored_directory *stored);

/* It is a task, which task_free() ends. NULL: out of memory. */
struct reload *reload_new(struct control *c);
/* Finds the version of the directory with which the node starts. */
void reload_start(struct reload *reload);
/* The store has shown this version. If it is newer than ours, this begins to load it. */
void reload_follow(struct reload *reload, int64_t version);
/* Notes that this version is in force here, and publishes that to the other nodes. */
void control_set_version(struct control *c, int64_t version);
