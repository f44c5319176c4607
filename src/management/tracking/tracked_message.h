/* SPDX-License-Identifier: Apache-2.0 */
/* Combines the tracking records of one message into a delivery status with an outcome for each
 * recipient, and determines whether a delivery report is overdue. The result has the API type
 * TrackedMessage (api/spec/types/events.d.ts). */
#pragma once

#include "management/common/common.h"
#include "management/tracking/recipient_index.h"

struct tracked_message {
    json_t *json;       /* NULL before tracked_message_begin() */
    json_t *recipients; /* the "recipients" member of json */
    /* Maps each address to [recipient, rank of its outcome]. A message may have 32767 recipients,
     * which are too many to search one by one. */
    json_t *by_address;
    struct recipient_index index;
    /* A recipient number alone does not identify a recipient: lists and forwarding reuse numbers,
     * and releases before 0.7 did not record the numbers of a relayed message. */
    bool has_doubtful_numbers;
    /* The following members are set by tracked_message_finish(). */
    bool awaits_report;
    int64_t overdue_ms; /* when a report became overdue; 0 if none is overdue */
    /* the connector that sent the copy whose report is overdue, or NULL */
    const char *overdue_connector;
};

/* Returns X4_OK or X4_ENOMEM. Call tracked_message_end() in either case. */
int tracked_message_begin(struct tracked_message *m, struct slice mts_id);
/* Call this for each of the message's tracking records, in order. */
void tracked_message_add(struct tracked_message *m, const struct store_track *record);
/* Call this after the last record, to find out whether a report is overdue. server is the
 * configuration object that has the time limits. */
void tracked_message_finish(struct tracked_message *m, const struct conf_object *server,
                            int64_t now_ms);
void tracked_message_end(struct tracked_message *m);

/* Enumerates the actions that set an outcome, from index 0. Returns false after the last. */
bool track_outcome_at(size_t index, const char **action, const char **outcome);

bool track_is_arrival(const struct store_track *record);
/* Returns true if the record is for a report that was received or generated here. */
bool track_begins_report(const struct store_track *record);
/* Returns true if the record is for a submission that requested a delivery report. */
bool track_requests_report(const struct store_track *record);
