/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks each sent file until its outcome is known.
 *
 * A submission is one attempt by the user to send one file. Its record is the JSON of its status
 * file, as described in x400drop(8), plus the member "own", which only x400drop uses:
 *
 *     version    the file's version when it was taken (file_version())
 *     failed-version
 *                its version when it was moved to "failed"
 *     failed-identity, failed-folders
 *                the file_identity() of the file and of WORK at that time
 *     results    what the reports have said so far (outcome.c)
 *     report, receipt, priority
 *                the partner's settings at that time, so that a retry is the same request
 *     doubt-ms   the time from which the server may have received the file without confirming it
 *     given-up   an administrator has asked us to stop waiting for a report
 *     refusal    why an ATS message cannot be sent
 *     filed-ms   the filing time of a bulletin
 *     keyless    the server would not recognise a retry as a duplicate
 *     digests    identify the file's interchanges (repeats.h)
 *     repetition the user has asked for the file to be sent even if it is a repetition
 *     losses     how many consecutive submissions before this one received no response
 *     deferrals, deferred-ms
 *                how often, and since when, a reachable server has not accepted the file
 *
 * The id is also the idempotency key, the content identifier and the IPM identifier. */
#pragma once

#include "ipm/open/edi_scan.h"
#include "ipm/open/open.h"
#include "prog/x400drop/core/folders.h"

/* submission_advance() changes a state only to a later one in this list. The states from "pending"
 * on are derived from tracking, or from all reports together, and from notifications. */
enum submission_state {
    SUBMISSION_WAITING,
    SUBMISSION_REFUSED,
    SUBMISSION_UNCERTAIN,
    SUBMISSION_PENDING,
    SUBMISSION_SENT,
    SUBMISSION_DELIVERED,
    SUBMISSION_NOT_DELIVERED,
    SUBMISSION_NOT_READ,
    SUBMISSION_READ,
    /* Delivery to a list member failed. A receipt from another member must not hide the failure. */
    SUBMISSION_MEMBER_FAILED,
};

/* The value of "interchange" in a status file or a description. */
const char *interchange_word(enum edi_verdict verdict);

/* Returns the record for a file in the partner's "out", or NULL if memory runs out. */
json_t *submission_new(struct drop *d, const struct partner *partner, const char *file,
                       const struct stat *about);
/* The path of the submission in TAKEN, DUE or FOLLOWED. */
struct path submission_path(const json_t *submission, const char *folder);
/* The id may be untrusted. *out is NULL if there is no such submission. */
int submission_load(struct drop *d, const char *id, json_t **out);
/* The path of the status file, or of its copy, in this folder of the partner. */
struct path submission_status_path(const json_t *submission, const char *folder);
/* A user creates this file to withdraw a waiting submission. */
struct path submission_give_up_path(const json_t *submission);
/* Returns where the submitted file is now, or an empty path if it has gone. */
struct path submission_location(struct drop *d, const json_t *submission);
enum submission_state submission_state(const json_t *submission);
const char *submission_state_name(enum submission_state state);
/* Whether the state is one in which the file goes to "failed". */
bool submission_has_failed(const json_t *submission);
/* Whether the server has accepted the file, and nothing is known about its arrival. */
bool submission_is_under_way(const json_t *submission);
/* Notes in memory that the server has accepted the file. */
void submission_accept(const struct drop *d, json_t *submission);
/* The path of the notice about a submission whose file is not in "failed". */
struct path submission_notice_path(const json_t *submission);
/* Changes only the record in memory. reason may be NULL. */
void submission_advance(json_t *submission, enum submission_state state, const char *reason);

/* Detects a renamed partner: if the record's partner is no longer configured, and its status file
 * is now in another partner's folder, the record is assigned to that partner. The record may be
 * NULL. */
void submission_follow_rename(struct drop *d, json_t *submission);

/* Writes the record to DUE. */
int submission_save(struct context *context, const json_t *submission);
/* Saves the record and acts on its state: returns or deletes the file, writes the status file, and
 * moves the record to FOLLOWED unless the state is "waiting". */
int submission_settle(struct drop *d, json_t *submission);

/* These apply a report or notification from the mailbox to its submission. *is_ours is set if the
 * entry refers to one of our submissions. */
int submission_apply_report(struct drop *d, const json_t *entry, bool *is_ours);
int submission_apply_notification(struct drop *d, const json_t *entry,
                                  const struct ipm_opened *content, bool *is_ours);

/* Updates the submissions that have left the queue of x400d. */
void submissions_follow_pending(struct drop *d);

/* Notes that the file has just been submitted, and so brings the next poll forward if a delivery
 * report was requested. */
void submission_expect_report(struct drop *d, const json_t *submission);
/* Returns true if a submission from the last limit_ms still has no report. *age_ms is set to the
 * age of the newest such submission. */
bool submissions_await_recent_report(struct drop *d, int64_t limit_ms, int64_t *age_ms);

/* Returns X4_ETIMEOUT if delivery reports are overdue. */
int submissions_check_reports(struct drop *d);
/* Returns X4_ETIMEOUT if requested EDI notifications (X.435) are overdue. */
int submissions_check_notifications(struct drop *d);
/* Removes the records that have not changed for the time that "keep" specifies. */
int submissions_expire(struct drop *d);
