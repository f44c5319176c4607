/* SPDX-License-Identifier: Apache-2.0 */
/* Functions of submission.c that are private to this directory. */
#pragma once

#include "prog/x400drop/records/records.h"

/* Returns a text member of a JSON object, or an empty text. */
static inline const char *member(const json_t *object, const char *name)
{
    return x4_json_text_or(object, name, "");
}

/* Sets a member to true, or removes it. */
static inline void set_flag(json_t *object, const char *name, bool value)
{
    if (value)
        json_object_set_new(object, name, json_true());
    else
        json_object_del(object, name);
}

/* Writes the public part of the record to this path. */
int submission_write_status(struct drop *d, json_t *submission, struct path path, enum save how);
/* The path of the file that maps an MTS identifier to the id of its submission. */
struct path submission_index_path(const char *mts_id);
/* Like submission_advance(), with the time at which the state was reached. */
void submission_advance_at(json_t *submission, enum submission_state state, const char *reason,
                           int64_t ms);
/* Sets the state of a record or an addressee's row, even if it is an earlier one. */
void submission_set_state(json_t *submission, enum submission_state state, const char *reason);
/* Sets *status to the DeliveryStatus from x400d, or to NULL if there is no tracking to ask. */
int submission_ask_tracking(struct drop *d, const json_t *submission, json_t **status);
/* Adds the results of a report to the record, and sets the state of each recipient: from the
 * DeliveryStatus, or without one from all results. report and status may be NULL. */
int submission_weigh(struct drop *d, json_t *submission, const json_t *report,
                     const json_t *status);
/* Starts or ends following the submission, according to its state. */
void submission_note_pending(struct drop *d, const json_t *submission);
/* Adds a row for an address that is no addressee of the ATS message, such as a list member's.
 * Returns NULL if there are too many. */
json_t *submission_add_addressee(json_t *submission, const char *address);
/* Whether the file's size has changed after it was sent. */
bool submission_file_has_changed(struct drop *d, const json_t *submission);
/* Copies the status file to a notice in the partner's "failed", which raises an alert. */
int submission_write_notice(struct drop *d, json_t *submission);
