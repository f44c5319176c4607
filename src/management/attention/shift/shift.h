/* SPDX-License-Identifier: Apache-2.0 */
/* The shift report summarizes a period for the next operator. Its figures come from the time series
 * that the charts use. Its lines come from one pass backward through the event log, and from the
 * alerts that are still in memory. Read shift_report.c first. */
#pragma once

#include "management/events/event_batch.h"

enum shift_part { SHIFT_ALERTS, SHIFT_WARNINGS, SHIFT_ACTIONS, SHIFT_COMMENTS, SHIFT_PARTS };

struct shift {
    int64_t from_ms, to_ms; /* The period includes from_ms, but not to_ms. */
    const struct directory *directory;
    json_t *lines[SHIFT_PARTS]; /* arrays of the API type ShiftLine */
    bool is_cut[SHIFT_PARTS];   /* The part has more lines than it can hold. */
    bool precedes_upgrade;      /* Release 0.8 has run since the period began. */

    /* shift_alerts.c */
    json_t *occurrences; /* by alert id: the earliest occurrence that has been found so far */
    json_t *restarts;    /* by node: the time of the earliest start or stop found so far */

    /* shift_events.c */
    struct event_batch warnings; /* the newest event of each group */
    json_int_t warning_counts[EVENT_BATCH_MAX];
    json_t *warning_places; /* by group: its index in the two members above */
    json_t *runs;           /* by event number and user: the line that counts similar actions */
    json_t *alert_actions;  /* the lines for actions on alerts */
    json_t *event_actions;  /* the lines for actions on events */
};

/* Adds a line, and takes ownership of it. */
void shift_add_line(struct shift *s, enum shift_part part, json_t *line);

/* Runs on the event loop before the events are read, and adds the current alerts of all nodes. */
void shift_alerts_begin(struct shift *s, struct control *c);
/* Both functions are called for each event, newest first. shift_alerts_add() returns false if it
 * needs no earlier events. */
bool shift_alerts_add(struct shift *s, const struct store_event *event);
void shift_events_add(struct shift *s, const struct store_event *event);
/* These complete the lines after the last event. */
void shift_alerts_end(struct shift *s);
int shift_events_end(struct shift *s, struct store *reader);
