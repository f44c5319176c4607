/* SPDX-License-Identifier: Apache-2.0 */
/* Knows how each x400drop is doing, for the rules about drop folders. An x400drop says so twice a
 * minute, to any node. Its last words are kept in a note (a small value in the store), so that its
 * silence is also noticed after a restart, and by the other nodes. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct drop_watch *drop_watch_new(struct control *c);
/* Answers POST /v1/observations with DropObservations. */
void drop_watch_observe(struct drop_watch *watch, json_t *body, struct admin_reply *reply);
/* In a cluster, begins to read what the other nodes have heard. */
void drop_watch_refresh(struct drop_watch *watch);
/* Goes through the last words about each mailbox that has drop-folders. Begin with NULL. */
const json_t *drop_watch_next(const struct drop_watch *watch, const json_t *after);
