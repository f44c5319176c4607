/* SPDX-License-Identifier: Apache-2.0 */
/* Combines the tracking records of one message into a delivery status with an outcome for each
 * recipient, and determines whether a delivery report is overdue. The result has the API type
 * TrackedMessage (api/spec/types/events.d.ts). */
#pragma once

#include "management/common/common.h"
#include "mts/message_summary.h"

/* The advice for a failure that was reported for another address than the recipient's. */
#define TRACK_INDIRECT_ADVICE                                                                      \
    "The recipient is an alias or a list. Other members of a list may have the message, so ask "   \
    "the recipient before you resend it."

struct tracked_message {
    json_t *json;       /* NULL before tracked_message_begin() */
    json_t *recipients; /* the "recipients" member of json */
    /* Maps each address to its index. A message may have 32767 recipients, which are too many to
     * search one by one. */
    json_t *by_address;
    struct buf states;    /* a struct recipient_state for each recipient */
    json_t *reports;      /* the details of the reported results, which are weighed together */
    json_t *own_reports;  /* The keys are the identifiers of the reports that this MTA has made. */
    json_t *lists;        /* by DN: the records of each list that this MTA has expanded */
    enum mts_state state; /* set by tracked_message_conclude() */
    bool was_submitted_here;
    bool was_in_doubt;     /* for any recipient so far */
    int64_t last_position; /* of the recipients whose records have no numbers */
    /* The following members are set by tracked_message_find_overdue(). */
    bool awaits_report;
    int64_t overdue_ms; /* when a report became overdue; 0 if none is overdue */
    /* the connector that sent the copy whose report is overdue, or NULL */
    const char *overdue_connector;
};

/* Returns X4_OK or X4_ENOMEM. Call tracked_message_end() in either case. */
int tracked_message_begin(struct tracked_message *m, struct slice mts_id);
/* Call this for each of the message's tracking records, in order. */
void tracked_message_add(struct tracked_message *m, const struct store_track *record);
/* Call this once after the last record, to set the outcomes. Returns X4_OK or X4_ENOMEM. */
int tracked_message_conclude(struct tracked_message *m);
/* Call this on a concluded message. server is the configuration object with the time limits. */
void tracked_message_find_overdue(struct tracked_message *m, const struct conf_object *server,
                                  int64_t now_ms);
/* Returns the TrackedRecipient with this address, or NULL. */
const json_t *tracked_message_recipient(const struct tracked_message *m, const char *address);
/* Returns the TrackedRecipient that explains this recipient's outcome: the recipient itself, a list
 * member, or the target of a redirection. The message must be concluded. */
const json_t *tracked_message_decisive(const struct tracked_message *m, const char *address);
void tracked_message_end(struct tracked_message *m);

/* What the action of a tracking record gives its recipients, as in a TrackedRecipient. */
struct track_outcome {
    const char *action, *step, *outcome;
};
/* Enumerates the actions that set an outcome, from index 0. Returns false after the last. */
bool track_outcome_at(size_t index, struct track_outcome *out);

bool track_is_arrival(const struct store_track *record);
/* Returns true if the record is for a report that was received or generated here. */
bool track_begins_report(const struct store_track *record);
/* Returns true if the record is for a submission that requested a delivery report. */
bool track_requests_report(const struct store_track *record);
