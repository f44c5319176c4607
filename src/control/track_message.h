/* SPDX-License-Identifier: Apache-2.0 */
/* What the tracking records of one message add up to: a TrackedMessage of api/types/events.d.ts. */
#pragma once

#include "control/control.h"

/* Work is measured in records that are read and passed over, about a microsecond each. */
enum { TRACK_PORTION = 1000 };

struct track_message {
    struct control *c; /* NULL: not begun */
    char *mts_id;
    json_t *json;
    json_t *recipients; /* its member */
    json_t *by_address; /* [recipient, rank of its outcome]: there may be 32767 */
    int64_t after;      /* the last record read */
    int error;
    /* Is shown each record before it is added; false ends the reading. May be NULL. */
    bool (*watch)(void *ctx, const struct store_track *record);
    void *ctx;
    /* When all is read: */
    bool awaits_report;
    int64_t overdue_ms; /* since when a report is overdue; 0: none is */
};

void track_message_begin(struct track_message *m, struct control *c, struct slice mts_id);
/* Reads until *work reaches TRACK_PORTION. False: there is more. */
bool track_message_read(struct track_message *m, int *work);
void track_message_end(struct track_message *m);

/* For scans that read ahead: passes over as many records as the int at left says. */
bool track_pass(void *left, const struct store_track *record);
bool track_is_arrival(const struct store_track *record);
/* Of a submission that asked for a delivery report. */
bool track_requests_report(const struct store_track *record);
/* The parameter mts-id, into the arena. False after an error reply. */
bool track_read_id(const char *text, struct arena *arena, struct mts_identifier *out,
                   struct admin_reply *reply);
/* wanted may lack its domain. */
bool track_is_of(const struct mts_identifier *wanted, struct slice mts_id);
json_t *track_detail(const struct store_track *record, int *work);
