/* SPDX-License-Identifier: Apache-2.0 */
/* Message tracking as operators ask for it: what has become of a message, found by its identifier,
 * addresses, subject or time.
 *
 * The MTA writes a tracking record for each step of a message. The code in this folder only reads
 * them, on a reading thread, and adds them up to one row for each message (tracked_message.h). A
 * message appears once in a result, however that is divided into pages.
 *
 * Read tracking.c first. The functions below let the other files of the folder find messages in
 * their own way. */
#pragma once

#include "management/search/heading.h"
#include "management/tracking/tracked_message.h"

struct tracked_row {
    struct slice mts_id;
    int64_t number; /* of the arrival at which it was found */

    /* While an arrival is judged: */
    const struct store_track *arrival;
    json_t *detail;
    bool has_heading;
    /* While the message is offered: */
    struct tracked_message *message;

    struct heading heading;
};

/* The state of a search of tracked messages. A source that needs more has this as the first member
 * of its struct. */
struct tracking_search {
    struct search search;
    const struct conf_object *server;
    struct mts_identifier wanted; /* the parameter mts-id */
    const char *key;              /* its text; NULL: there is none */
    size_t recipients_most;       /* in a row of the answer */
    bool lists_reports;           /* the filter asks for them, by kind:report */
    bool shows_subjects;          /* rows have subject and ipm; see reveal_subjects() */
    bool shows_content_ids;       /* They are often made from subjects, and so are as secret. */
    unsigned rights;              /* of who asks */
    bool is_at_report;            /* the records that are being listed are those of a report */

    /* The message that is being read, which may take several portions. */
    struct tracked_message message;
    int64_t after; /* its last record so far */
    bool is_listed_elsewhere;
    struct arena texts; /* of headings */
};

/* As search_new(). */
void *tracking_new(struct control *c, const struct search_source *source, const char *filter,
                   struct admin_reply *reply);
void tracking_clear(struct search *s);
/* For a scan: takes the row of a message. */
bool tracking_take(struct search *s, int64_t position, struct slice mts_id);
/* The load() of a pass. */
int tracking_load(struct search *s, struct store *reader, void **rows, size_t count);

/* Reads the parameter mts-id. False after an error reply. */
bool tracking_read_id(struct tracking_search *t, const char *text, struct admin_reply *reply);
/* Whether a record is of that message, or of any if there is no such parameter. */
bool tracking_is_wanted(const struct tracking_search *t, const struct store_track *record);

/* Sets up the search that /v1/track/search and /v1/track share. The caller still has to set the
 * page and the form of the answer. */
struct tracking_search *tracking_begin(struct control *c, const char *filter,
                                       struct admin_reply *reply);
