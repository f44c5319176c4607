/* SPDX-License-Identifier: Apache-2.0 */
/* Declares the functions that answer the API's routes. Each is defined in the room of its subject,
 * and control.c puts them into the table that the API's server calls. */
#pragma once

#include "management/common/context.h"

#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) admin_call_fn control_##name;
#include "api/spec/routes.inc"
void control_metrics(void *ctx, struct admin_metrics *out);
int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size);
void control_difference(void *ctx, struct admin_difference *d, admin_difference_fn *done,
                        void *done_ctx);
void control_change(void *ctx, const struct admin_change *order, struct admin_reply *reply);
void control_ping(void *ctx, const json_t *params, struct admin_reply *reply);
void control_ping_draft(void *ctx, struct directory *draft, const json_t *params,
                        struct admin_reply *reply);
void *control_submit_begin(void *ctx, const json_t *envelope, struct admin_reply *reply);
int control_submit_data(void *ctx, void *submission, struct slice octets);
void control_submit_end(void *ctx, void *submission, struct admin_reply *reply);
void control_submit_abandon(void *ctx, void *submission);
void control_probe(void *ctx, const json_t *envelope, struct admin_reply *reply);
void control_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader);
