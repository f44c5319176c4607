/* SPDX-License-Identifier: Apache-2.0 */
/* Background tasks that collect the data which a rule cannot read from memory, such as the flows
 * (mta/queue/flows.h) of other nodes. Each constructor returns NULL if out of memory. Free the
 * tasks with task_free(). */
#pragma once

#include "management/common/common.h"

/* flow_watch.c: keeps the flows in the store, and makes failing connectors retry. */
struct flow_watch *flow_watch_new(struct control *c);
/* Reads the flows that other nodes have saved. They announce an urgent change with this value of
 * store_notification.about. */
void flow_watch_read(struct flow_watch *watch);
enum { FLOW_NOTIFICATION = 3 };
/* Saves the flows that have started or stopped failing. If all_of_them is true, saves every flow
 * that has changed. */
void flow_watch_save(struct flow_watch *watch, bool all_of_them);

/* bounce_watch.c: marks the flows of partners and mailboxes whose mail mostly bounces. */
struct task *bounce_watch_new(struct control *c);
/* Returns the DN of the partner or mailbox whose open alert counts this message among its last
 * bounces, or NULL. way is MTA_WAY_BOUNCES_IN or _OUT. */
const char *bounce_watch_find(const struct task *watch, const char *mts_id, enum mta_way way);

/* silence.c: records when mail last arrived from each partner that has silence-alarm set. */
struct silence_watch *silence_watch_new(struct control *c);
void silence_watch_save(struct silence_watch *watch);

/* uncollected.c: finds the mailboxes whose mail is not being collected. */
struct uncollected *uncollected_new(struct control *c);

/* sources.c: tracks the results of x400ctl sync. */
struct task *source_watch_new(struct control *c);
