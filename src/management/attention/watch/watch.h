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

/* route_watch.c: finds the destinations whose mail keeps bouncing because they have no route. */
struct mta_bounce;
struct route_watch *route_watch_new(struct control *c);
/* Counts a bounce for bounce->unrouted. `sender` is the DN of the connector whose bounce alert
 * already reports the missing route, or NULL. Returns when the destination's alert was raised, or 0
 * if it has none. */
int64_t route_watch_count(struct route_watch *watch, const struct mta_bounce *bounce,
                          const char *sender);
/* Returns the subjects of the scope EACH_UNROUTED, by finding.part. */
const json_t *route_watch_destinations(const struct route_watch *watch);
void route_watch_save(struct route_watch *watch);
/* Closes the alert with this finding.part, and resets its count. */
void route_watch_dismiss(struct route_watch *watch, const char *part);

/* silence.c: records when mail last arrived from each partner that has silence-alarm set. */
struct silence_watch *silence_watch_new(struct control *c);
void silence_watch_save(struct silence_watch *watch);

/* quotas.c: finds the mailboxes that are full or nearly full. */
struct quota_watch *quota_watch_new(struct control *c);
/* Returns these mailboxes as {DN: {percent, full-since-ms, ...}}, or NULL if this node has not
 * measured them yet. full-since-ms is 0 unless the mailbox is full. */
json_t *quota_watch_mailboxes(const struct quota_watch *watch);

/* uncollected.c: finds the mailboxes whose mail is not being collected. */
struct uncollected *uncollected_new(struct control *c);

/* sources.c: tracks the results of x400ctl sync. */
struct task *source_watch_new(struct control *c);

/* token_watch.c: finds the tokens of the mail API on which an application depends. */
struct token_watch *token_watch_new(struct control *c);
/* Returns the subjects of the scope EACH_TOKEN, or NULL. */
const json_t *tokens_in_use(const struct control *c);
