/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up the tracking records of one message to its state, with an outcome for each recipient, and
 * finds out whether its delivery report is overdue. The API shows it as a TrackedMessage
 * (api/spec/types/events.d.ts). */
#pragma once

#include "management/common/common.h"

struct tracked_message {
    json_t *json;       /* NULL: not begun */
    json_t *recipients; /* its member */
    /* Maps each address to [recipient, rank of its outcome]. A message may have 32767 recipients,
     * which are too many to search one by one. */
    json_t *by_address;
    /* When it is finished: */
    bool awaits_report;
    int64_t overdue_ms;            /* since when a report is overdue; 0: none is */
    const char *overdue_connector; /* over which that copy was sent, or NULL */
};

/* Returns X4_OK or X4_ENOMEM. The message has to be ended in either case. */
int tracked_message_begin(struct tracked_message *m, struct slice mts_id);
/* Add its records in their order. */
void tracked_message_add(struct tracked_message *m, const struct store_track *record);
/* Call this after the last record, to find out whether a report is overdue. server is the
 * configuration object that has the time limits. */
void tracked_message_finish(struct tracked_message *m, const struct conf_object *server,
                            int64_t now_ms);
void tracked_message_end(struct tracked_message *m);

bool track_is_arrival(const struct store_track *record);
/* Whether the record says that a report has come or was made here. */
bool track_begins_report(const struct store_track *record);
/* Whether the record is of a submission that asked for a delivery report. */
bool track_requests_report(const struct store_track *record);
