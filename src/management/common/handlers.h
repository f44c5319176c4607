/* SPDX-License-Identifier: Apache-2.0 */
/* Declares the functions that answer the API's routes. Each is defined in the room of its subject,
 * and control.c puts them into the table that the API's server calls. */
#pragma once

#include "management/common/context.h"

#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) admin_call_fn control_##name;
#include "api/spec/routes.inc"
void control_status(void *ctx, struct admin_reply *reply);
void control_metrics(void *ctx, struct admin_metrics *out);
int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size);
void control_difference(void *ctx, struct admin_difference *d, admin_difference_fn *done,
                        void *done_ctx);
void control_change(void *ctx, const struct admin_change *order, struct admin_reply *reply);
void control_queue(void *ctx, const struct admin_queue_filter *filter, struct admin_reply *reply);
void control_queue_show(void *ctx, int64_t item, struct admin_reply *reply);
void control_queue_do(void *ctx, const struct admin_queue_order *order, struct admin_reply *reply);
void control_connectors(void *ctx, const char *dn, struct admin_reply *reply);
void control_connector_do(void *ctx, const char *dn, enum admin_connector_action action,
                          struct admin_reply *reply);
void control_associations(void *ctx, struct admin_reply *reply);
void control_ping(void *ctx, const json_t *params, struct admin_reply *reply);
void control_ping_draft(void *ctx, struct directory *draft, const json_t *params,
                        struct admin_reply *reply);
void control_route(void *ctx, const struct admin_route_query *query, struct admin_reply *reply);
void *control_submit_begin(void *ctx, const json_t *envelope, struct admin_reply *reply);
int control_submit_data(void *ctx, void *submission, struct slice octets);
void control_submit_end(void *ctx, void *submission, struct admin_reply *reply);
void control_submit_abandon(void *ctx, void *submission);
void control_probe(void *ctx, const json_t *envelope, struct admin_reply *reply);
void control_mailboxes(void *ctx, struct admin_reply *reply);
void control_mailbox_entries(void *ctx, const char *dn, const struct admin_range *range,
                             struct admin_reply *reply);
void control_mailbox_entry(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_content(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_delete(void *ctx, const char *dn, int64_t entry, struct admin_reply *reply);
void control_mailbox_mark(void *ctx, const char *dn, int64_t entry, bool read,
                          struct admin_reply *reply);
void control_backup(void *ctx, struct admin_reply *reply);
void control_track(void *ctx, const char *mts_id, struct admin_reply *reply);
void control_track_search(void *ctx, const struct admin_track_filter *filter,
                          struct admin_reply *reply);
void control_events(void *ctx, const struct admin_event_filter *filter, struct admin_reply *reply);
void control_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader);
