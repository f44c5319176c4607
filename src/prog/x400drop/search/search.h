/* SPDX-License-Identifier: Apache-2.0 */
/* Finds interchanges by reading the records in the folders, and the files that are still in "out".
 * There is no index and no lock, so a search works whether or not the service is running.
 *
 * Users can write to "status", so the contents of a record are untrusted. The partner and the id,
 * from which paths are built, come from the record's own path. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* The columns of the result. Those before COLUMN_STANDARD can also be criteria. */
enum search_column {
    COLUMN_DIRECTION,
    COLUMN_PARTNER,
    COLUMN_REFERENCE,
    COLUMN_TYPE,
    COLUMN_DOCUMENT,
    COLUMN_SENDER,
    COLUMN_RECIPIENT,
    COLUMN_STATE,
    COLUMN_FILE,
    COLUMN_ID,
    COLUMN_STANDARD,
    COLUMN_SUBMITTED,
    COLUMN_DELIVERED,
    COLUMN_MTS_ID,
    COLUMN_LOCATION,
    COLUMN_REASON,
    COLUMN_COUNT
};
extern const char *const search_column_names[COLUMN_COUNT];

/* The states of files that have no record. As a criterion, the second selects the whole folder. */
#define STATE_IN_OUT    "unsent"
#define STATE_IN_FAILED "failed"

struct criteria {
    const char *wanted[COLUMN_STANDARD]; /* shell patterns; NULL matches anything */
    struct utc_text since, until;        /* inclusive; empty if there is no limit */
};

/* One interchange, or a file that has none. The texts are in drop.permanent. */
struct match {
    const char *cell[COLUMN_COUNT]; /* empty if there is no value */
    const char *time;               /* the time that the criteria apply to */
    int64_t size;
    const char *checksum; /* empty if none was recorded */
    bool is_being_resent; /* A copy that "resend" has made is still waiting. */
    bool is_withdrawn;
    bool has_later_attempt; /* The file in "failed" has been sent again, and has come back. */
    size_t number;          /* counts the matches within one file, from 0 */
    size_t interchanges;    /* in the whole file */
};

struct matches {
    struct match *items; /* the oldest first; the caller frees this array */
    size_t count;
    size_t abridged;    /* the files whose interchanges or documents are not all known */
    bool is_incomplete; /* Something could not be read, which was reported on standard error. */
};

bool match_is_in_failed(const struct match *match);
int search_run(struct drop *d, const struct criteria *criteria, struct matches *out);

/* criteria.c */
bool criteria_accept(const struct criteria *criteria, enum search_column column, const char *value);
bool criteria_accept_time(const struct criteria *criteria, const char *time);
/* Returns false if the JSON text cannot match. This is many times faster than parsing it. time_key
 * names the member that has the record's time. The partner and direction are not checked. */
bool criteria_may_accept(const struct criteria *criteria, const char *json, const char *time_key);
/* Finds the next string member with this key at any depth, and advances *json. The value keeps its
 * backslashes, and ends at the first quotation mark. */
bool peek_member(const char **json, const char *key, struct path *value);
