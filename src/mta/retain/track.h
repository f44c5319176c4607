/* SPDX-License-Identifier: Apache-2.0 */
/* Writes tracking records: one for each step of a message, in the transaction in which that step
 * happens. `x400ctl track` shows them. The record of an arrival may hide an excerpt of the content,
 * which can be read back for those who may see contents. */
#pragma once

#include "ipm/open/excerpt.h"
#include "ipm/types/ats.h"
#include "mta/work/work.h"

enum { MTA_TRACKED_NAMES = 100 }; /* in one tracking record; more recipients need more records */

/* Writes a record about an object. Takes ownership of detail, which may be NULL. */
void mta_track(struct mta *mta, struct store_txn *txn, const char *mts_id, const char *action,
               json_t *detail);
void mta_track_work(struct mta_work *work, const char *action, json_t *detail);
/* Who has submitted an object. All members are NULL for one that was received. */
struct mta_submitter {
    const char *user;
    const char *mailbox, *protocol; /* of a user agent; NULL for a user of the API */
};
/* Records that the object was received or submitted. Subject and
 * this-IPM are taken from the beginning of its content, which may be absent. */
void mta_track_arrival(struct mta_work *work, struct mta_submitter by, struct slice beginning,
                       const struct ats *ats);
/* Saves what mta_track_arrival() needs from the beginning of a long content, because the first
 * chunk is no longer in memory when that is called. */
void mta_track_keep_excerpt(struct buf *kept, struct slice beginning);
/* Adds the EDI control references of each chunk, and its end, where a header may begin. */
void mta_track_extend_excerpt(struct buf *kept, struct slice chunk);
/* Copies out the excerpt of the content that is hidden in the detail of an arrival, and returns its
 * length, which may be 0. It must be shown only to those who may read contents. */
size_t mta_track_excerpt(struct slice detail, uint8_t to[IPM_EXCERPT_MAX]);
/* Records a new report under its own identifier, and names it in the history of its subject. */
void mta_track_report_made(struct mta_work *report, const char *subject_mts_id);
void mta_track_delivered(struct mta_work *work, uint32_t recipient, const char *mailbox);
/* Records that a probe has found a mailbox or list that would take the message. */
void mta_track_deliverable(struct mta_work *work, uint32_t recipient, const char *dn);
/* Records that a list was expanded to these recipients. The arena is needed only during the call.
 */
void mta_track_members(struct mta_work *work, const char *list, const struct ber_list *recipients,
                       bool is_signature_removed, struct arena *arena);
void mta_track_failed(struct mta_work *work, const struct mts_outcome *outcome);
/* Records an operator's command about the work's item. If user is NULL there was none, and nothing
 * is written. */
void mta_track_command(struct mta_work *work, const char *action, const char *user);
struct mta_tracked {
    const char *mts_id, *action;
    json_t *recipients;   /* of strings */
    json_t *reports;      /* for each, whether a delivery report was requested; may be NULL */
    struct slice excerpt; /* of an arrival, for its first record */
};
/* Writes a record that lists recipients, without a work, or several records if they are many. Takes
 * ownership of detail. */
void mta_track_recipients(struct mta *mta, struct store_txn *txn, const struct mta_tracked *tracked,
                          json_t *detail);
