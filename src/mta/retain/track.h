/* SPDX-License-Identifier: Apache-2.0 */
/* Writes tracking records: one for each processing step of a message, in the transaction of that
 * step. `x400ctl track` shows them. An arrival record may contain a hidden excerpt of the content,
 * which is shown only to users who may read contents. */
#pragma once

#include "ipm/open/excerpt.h"
#include "ipm/types/ats.h"
#include "mta/work/work.h"

enum { MTA_TRACKED_NAMES = 100 }; /* maximum recipients per tracking record */

/* Only those who may read contents may see the excerpt. So it is hidden in the JSON detail as a
 * first member "kind". Every arrival has a real member of that name, and a JSON parser keeps only
 * the last of two. Thus no code that shows a detail can show the excerpt. */
#define MTA_EXCERPT_OPENING "{\"kind\":\"="

/* Writes a record about an object. Takes ownership of detail, which may be NULL. */
void mta_track(struct mta *mta, struct store_txn *txn, const char *mts_id, const char *action,
               json_t *detail);
void mta_track_work(struct mta_work *work, const char *action, json_t *detail);
/* The submitter of an object. All members are NULL for an object received from another MTA. */
struct mta_submitter {
    const char *user;
    const char *mailbox, *protocol; /* set for a user agent; NULL for an API user */
};
/* Records that the object was received or submitted. Subject and
 * this-IPM are taken from the beginning of its content, which may be absent. */
void mta_track_arrival(struct mta_work *work, struct mta_submitter by, struct slice beginning,
                       const struct ats *ats);
/* Removes the members that reveal part of a message's content from the detail of a record, or from
 * an object that was derived from it. */
void mta_track_remove_private(json_t *detail);
/* Saves what mta_track_arrival() needs from the beginning of a long content, because the first
 * chunk is no longer in memory when that is called. */
void mta_track_keep_excerpt(struct buf *kept, struct slice beginning);
/* Adds a chunk's EDI control references to the excerpt. Also keeps the end of the chunk, because a
 * header may span two chunks. */
void mta_track_extend_excerpt(struct buf *kept, struct slice chunk);
/* Copies out the excerpt of the content that is hidden in the detail of an arrival, and returns its
 * length, which may be 0. It must be shown only to those who may read contents. */
size_t mta_track_excerpt(struct slice detail, uint8_t to[IPM_EXCERPT_MAX]);
/* Records a new report under its own identifier, and names it in the history of its subject. If the
 * subject was submitted here and another MTA has sent it back, the results are tracked like those
 * of a received report, because they tell what became of a recipient at that MTA. */
void mta_track_report_made(struct mta_work *report, const char *subject_mts_id, bool has_come_back);
void mta_track_delivered(struct mta_work *work, uint32_t recipient, const char *mailbox);
/* Records that a probe has found a mailbox or list that would take the message. */
void mta_track_deliverable(struct mta_work *work, uint32_t recipient, const char *dn);
/* Records that a list was expanded to these recipients. The arena is needed only during the call.
 */
void mta_track_members(struct mta_work *work, const char *list, const struct ber_list *recipients,
                       bool is_signature_removed, struct arena *arena);
void mta_track_failed(struct mta_work *work, const struct mts_outcome *outcome);
void mta_track_quarantined(struct mta_work *work, const char *why);
/* Records that the work's item is in doubt, unless an earlier work has done so. No later failure of
 * its recipients then proves that nothing has arrived. */
void mta_track_doubt(struct mta_work *work);
/* Records an operator's command on the work's item. Does nothing if `user` is NULL. */
void mta_track_command(struct mta_work *work, const char *action, const char *user);
struct mta_tracked {
    const char *mts_id, *action;
    json_t *recipients;   /* array of strings */
    json_t *reports;      /* per recipient: whether a delivery report was requested; may be NULL */
    struct slice excerpt; /* content excerpt, for the first record of an arrival */
    json_t *numbers;      /* per recipient: its number in the envelope; may be NULL */
};
/* Writes a record that lists recipients, split into several records if there are many. Takes
 * ownership of `detail`. */
void mta_track_recipients(struct mta *mta, struct store_txn *txn, const struct mta_tracked *tracked,
                          json_t *detail);
