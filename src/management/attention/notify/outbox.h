/* SPDX-License-Identifier: Apache-2.0 */
/* Internal interfaces of the notify module: formatting a notification (notification.c), and the
 * send queue of each channel (outbox.c). */
#pragma once

#include "management/attention/notify/notify.h"

enum { NOTIFICATION_PROBLEMS = 20 }; /* maximum alerts listed; the rest are only counted */

/* Returns an alert's entry for a notification. The caller adds the "state" member. */
json_t *notification_problem(const char *id, const struct finding *finding, int64_t since_ms);
/* Builds a notification from an array of alert entries, each with a "state". An empty array gives a
 * test notification. The format is described in docs/reference/attention.md. */
json_t *notification_new(struct control *c, const json_t *problems);

struct outbox;
/* Creates the send queue of a channel. Free it with task_free(). Returns NULL if out of memory. */
struct outbox *outbox_new(struct control *c, const struct notify_channel *channel);
void outbox_add(struct outbox *o, json_t *notification);
/* outbox_test() sends a notification ahead of the queued ones, without retries. done() receives an
 * error message, or NULL on success. Only one test may run at a time. */
typedef void outbox_done_fn(void *ctx, const char *channel, const char *error);
void outbox_test(struct outbox *o, json_t *notification, outbox_done_fn *done, void *ctx);
void outbox_sent(struct outbox *o, const char *error);
const char *outbox_name(const struct outbox *o);
/* Returns true if the last delivery attempt failed, or the channel cannot work at all. */
bool outbox_is_failing(const struct outbox *o);
/* Returns the send queue of a channel, or NULL if the channel is not configured. */
const struct outbox *notify_outbox(const struct notify *n, size_t channel);
