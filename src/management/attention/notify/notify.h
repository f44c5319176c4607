/* SPDX-License-Identifier: Apache-2.0 */
/* Notifications report that alerts have been raised or resolved.
 *
 * notify.c decides what to send, and records it in the store. notification.c builds the text, and
 * outbox.c passes it to each channel: the operator's command or a webhook. The channels belong to
 * the program (prog/x400d/notifier.h), so nothing here blocks or does I/O. */
#pragma once

#include "management/attention/health/verdict.h"

enum { NOTIFY_CHANNELS = 2, NOTIFICATION_MAX = 128 * 1024 /* bytes of JSON */ };

struct notify_channel {
    const char *name; /* for example "command"; NULL if the channel is not configured */
    bool is_retried;
    /* Starts delivering a JSON notification. Returns an error message if delivery cannot start.
     * Otherwise returns NULL, and the channel must call notify_sent() later. send() is not called
     * again until then. */
    const char *(*send)(void *ctx, struct slice notification);
    void *ctx;
    /* Returns why the channel cannot work at all, or NULL. The function is optional. */
    const char *(*check)(void *ctx);
};

struct notify_params {
    enum alert_severity least; /* Less severe alerts are not notified. */
    int64_t delay_ms;          /* time between raising or resolving an alert and notifying it */
    struct notify_channel channels[NOTIFY_CHANNELS];
};

/* Starts sending notifications. Returns X4_OK or X4_ENOMEM. */
int notify_start(struct control *c, const struct notify_params *params);
/* Reports the result of send() for the channel with this index. error is NULL on success. */
void notify_sent(struct control *c, size_t channel, const char *error);

/* The following functions are internal to management/. n is NULL if notifications are not
 * configured. */
struct notify;
void notify_review(struct notify *n); /* Call this after each evaluation of the rules. */
/* The alert will be reported as dismissed by this user, instead of resolved. */
void notify_dismissed(struct notify *n, const char *fault, const char *user);
void notify_stop(struct control *c); /* Queued notifications are discarded. */
void notify_metrics(const struct notify *n, struct admin_metrics *out);
