/* SPDX-License-Identifier: Apache-2.0 */
/* Tracking records, and addresses as text for events. */
#pragma once

#include "ipm/open/excerpt.h"
#include "mta/work/work.h"

enum { MTA_TRACKED_NAMES = 100 }; /* in one tracking record; more recipients need more records */

/* Writes a record about an object. Takes ownership of detail, which may be NULL. */
void mta_track(struct mta *mta, struct store_txn *txn, const char *mts_id, const char *action,
               json_t *detail);
void mta_track_work(struct mta_work *work, const char *action, json_t *detail);
/* The object was received, or submitted by this user of the API. Subject and this-IPM are taken
 * from the beginning of its content, which may be absent. */
void mta_track_arrival(struct mta_work *work, const char *user, struct slice beginning);
/* Keeps what that needs of the beginning of a long content, or of an excerpt of it. */
void mta_track_keep_excerpt(struct buf *kept, struct slice beginning);
/* What the detail of an arrival has of the content; 0: nothing. It is only for those who may
 * read contents. */
size_t mta_track_excerpt(struct slice detail, uint8_t to[IPM_EXCERPT_MAX]);
void mta_track_report_made(struct mta_work *report);
void mta_track_delivered(struct mta_work *work, uint32_t recipient, const char *mailbox);
/* A list has made these recipients. arena: for the time of the call. */
void mta_track_members(struct mta_work *work, const char *list, const struct ber_list *recipients,
                       struct arena *arena);
void mta_track_failed(struct mta_work *work, const struct mts_outcome *outcome);
/* An operator's order about the item; user NULL: no order, nothing is written. */
void mta_track_command(struct mta_work *work, const char *action, const char *user);
struct mta_tracked {
    const char *mts_id, *action;
    json_t *recipients;   /* of strings */
    json_t *reports;      /* for each, whether a delivery report was requested; may be NULL */
    struct slice excerpt; /* of an arrival, for its first record */
};
/* The same without a work. Writes as many records as the recipients need. Takes ownership of
 * detail. */
void mta_track_recipients(struct mta *mta, struct store_txn *txn, const struct mta_tracked *tracked,
                          json_t *detail);
