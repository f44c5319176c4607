/* SPDX-License-Identifier: Apache-2.0 */
/* In this module, an alert is a group of unacknowledged warning or error events with the same event
 * number and connector. Alerts are kept in memory, so queries are cheap. They are counted in the
 * background at startup, and recounted after new events or acknowledgements. This header also
 * identifies the alerts about lost commits and rejected inbound connections. */
#pragma once

#include "management/common/common.h"

struct control_alert {
    const struct event_entry *entry;
    const char *logged_connector; /* the events' "connector" field, or NULL */
    const char *connector;        /* the same under its current name */
    int64_t count;
    int64_t first_ms, last_ms;
    int64_t last_seq;                     /* acknowledging this event clears the alert */
    const char *text;                     /* text of the last event */
    const char *summary;                  /* summary of the last event (event_summary.h), or NULL */
    const char *peer, *mta_name, *mts_id; /* fields of the last event, or NULL */
    const char *mailbox, *likely_cause;   /* fields of the last event, or NULL */
    int64_t association;                  /* field of the last event, or 0 */
    const char *owner, *comment;          /* the assigned operator and their comment, or NULL */
};

/* Iterates over the alerts in order of event number. An alert's strings are valid until the caller
 * returns to the event loop. */
void control_each_alert(struct control *c,
                        void (*each)(void *ctx, const struct control_alert *alert), void *ctx);
/* Returns true for ordinary bounces. They need no acknowledgement, because the sender gets a
 * report, and frequent bounces have their own alert rules. */
bool control_alert_is_bounce(const struct control_alert *alert);
/* Returns {errors, warnings, rejected-changes, bounces}, the numbers of events in all alerts. */
json_t *control_unacknowledged(struct control *c);
/* Alerts may be missing until the initial count after startup is done. A failed count is
 * retried. */
enum first_count { FIRST_COUNT_RUNS, FIRST_COUNT_FAILED, FIRST_COUNT_DONE };
enum first_count control_first_count(const struct control *c);
/* Returns true if the store reported lost commits at startup and their alert has not appeared
 * yet. */
bool control_awaits_loss_alert(const struct control *c);
/* Returns the number of events in the alert about lost commits, or 1 while that alert is
 * pending. */
int64_t control_count_losses(const struct control *c);
/* Returns true if the last event in that alert reports a loss that is only possible. */
bool control_loss_is_unproven(const struct control *c);

/* Updates the alert counts. Call this after storing new events. */
void control_alerts_follow(struct control *c);
/* A change to the notes of a group (management/events/event_group.h) that this node has just
 * committed. A member that is 0 or NULL has not changed. */
struct alert_change {
    const char *group;
    int64_t up_to, quiet_until_ms;
    json_t *taken; /* the note that assigns the group to an operator */
    bool is_unassigned;
};
void control_alert_changed(struct control *c, const struct alert_change *change);
/* When another node may have changed some notes, control_alerts_invalidate() marks all groups as
 * out of date, and control_alerts_refresh() reads their notes again. */
/* store_notification.about value that announces changed alert notes (STORE_NOTIFY_NOTE) */
enum { ALERT_NOTIFICATION = 1 };
void control_alerts_invalidate(struct control *c);
void control_alerts_refresh(struct control *c);
/* For an alert about a rejected inbound connection, returns the attribute to check on the closest
 * matching connector, or "" if there is none. Returns NULL for other alerts. */
const char *control_alert_refusal(const struct control_alert *alert);
