/* SPDX-License-Identifier: Apache-2.0 */
/* The searchable fields of a content: the subject and the identifier of an interpersonal message.
 * These functions extract the fields from a content or a tracking record, and match filter terms
 * against them. Only users who may read contents can search by these fields. */
#pragma once

#include "ipm/open/open.h"
#include "management/search/search.h"

/* A member is NULL if the field is absent or the content is not an interpersonal message. For a
 * notification, the identifier refers to the original message. */
struct heading {
    const char *subject;
    const char *local, *user; /* the parts of this-IPM; user in slash form */
    const char *message_id;   /* this-IPM mapped to an Internet Message-ID, including < > */
    const char *reference;    /* EDI interchange references; not set by heading_of() */
};

/* Filter field definitions for the subject and the identifier. */
#define HEADING_SUBJECT_FIELD(reach)                                                               \
    {                                                                                              \
        "subject", FILTER_TEXT, NULL, "subject", reach                                             \
    }
#define HEADING_ID_FIELD(reach)                                                                    \
    {                                                                                              \
        "message-id", FILTER_TEXT, NULL, "Message-ID or IPM identifier; also matches receipts",    \
            reach                                                                                  \
    }

/* Extracts the heading of a parsed message. The strings are allocated in the arena. */
struct heading heading_of(struct search *s, const struct ipm_opened *ipm, struct arena *arena);
/* Extracts the heading from the start of a content, or from an excerpt (ipm/open/excerpt.h). */
struct heading heading_read(struct search *s, struct slice beginning, struct arena *arena);
/* Extracts the heading from the excerpt in a tracking record. */
struct heading heading_tracked(struct search *s, const struct store_track *record,
                               struct arena *arena);
/* Returns the security labels found anywhere in a row's content. Call this only while the row,
 * loaded with STORE_PART_HEAD, is being offered to the search. */
struct mts_marking heading_labels(struct search *s, const struct store_row *stored);

/* A subject of the maximum length in X.420 may have been truncated, so it also matches a longer
 * search value that starts with the subject. */
bool heading_subject_matches(const struct filter_term *term, const struct heading *h);
bool heading_reference_matches(const struct filter_term *term, const struct heading *h);
/* Matches a full or partial Message-ID, with or without < >, or this-IPM written as "LOCAL of
 * ADDRESS" or as its local part. */
bool heading_id_matches(struct search *s, const struct filter_term *term, const struct heading *h);
/* Like heading_id_matches(), for the encoding of this-IPM, which is decoded into the arena. */
bool heading_encoded_id_matches(struct search *s, const struct filter_term *term,
                                struct slice identifier, struct arena *arena);
