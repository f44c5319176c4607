/* SPDX-License-Identifier: Apache-2.0 */
/* Message tracking queries: finds messages by identifier, address, subject or time, and returns
 * their delivery status.
 *
 * The MTA writes a tracking record for each processing step. This module only reads the records, on
 * a reader thread, and combines them into one row per message (tracked_message.h). Each message
 * appears only once in a result, regardless of paging.
 *
 * Read tracking.c first. The functions below let the other files in this module implement their own
 * scans. */
#pragma once

#include "management/search/heading.h"
#include "management/tracking/tracked_message.h"

struct tracked_row {
    struct slice mts_id;
    int64_t number; /* number of the arrival record through which the message was found */

    /* Set while an arrival record is tested against the filter. */
    const struct store_track *arrival;
    json_t *detail;
    bool has_heading;
    /* Set while the complete message is tested and printed. */
    struct tracked_message *message;

    struct heading heading;
};

/* The state of a tracking search. A source with additional state embeds this as the first member of
 * its own struct. */
struct tracking_search {
    struct search search;
    const struct conf_object *server;
    struct mts_identifier wanted; /* the parsed "mts-id" request parameter */
    const char *key;              /* text form of wanted; NULL if the parameter is absent */
    size_t recipients_limit;      /* maximum number of recipients shown per message */
    bool lists_reports;           /* the filter requests reports with kind:report */
    /* The filter has "when". Messages are then found by the record of a delivery or a bounce, which
     * takes the place of their arrival. */
    bool is_by_step;
    bool shows_subjects;        /* rows have subject and ipm; see tracking_begin() */
    bool shows_private_members; /* see mta_track_remove_private() */
    unsigned rights;            /* the client's API permissions */
    bool is_at_report;          /* the records currently being listed belong to a report */

    struct clue *term_clues[FILTER_VALUES_MAX]; /* of terms for an outcome or a connector */
    struct term_traits {
        bool is_known; /* prefilter.c has set the other members */
        bool can_rule_out, matches_pending, matches_overdue, matches_success;
    } term_traits[FILTER_VALUES_MAX];
    json_t *connector_histories; /* for renamed_connectors.c */

    /* The message being read, which may span several batches. */
    struct tracked_message message;
    int64_t after; /* number of the last record read for this message */
    bool is_listed_elsewhere;
    struct arena texts; /* memory for the strings of headings */
};

/* Like search_new(), for a tracking search. */
void *tracking_new(struct control *c, const struct search_source *source, const char *filter,
                   struct admin_reply *reply);
void tracking_clear(struct search *s);
/* Called by scan() to add a row for this message; see search_take(). */
bool tracking_take(struct search *s, int64_t position, struct slice mts_id);
/* Implements search_pass.load() for tracked messages. */
int tracking_load(struct search *s, struct store *reader, void **rows, size_t count);

/* Shortens and annotates the recipients of a message that is about to be printed. */
void tracking_prepare_recipients(struct tracking_search *t, const struct tracked_message *m);

/* Parses the "mts-id" parameter. On failure, sends an error reply and returns false. */
bool tracking_read_id(struct tracking_search *t, const char *text, struct admin_reply *reply);
/* Returns true if the record matches the "mts-id" parameter, or if that parameter is absent. */
bool tracking_is_wanted(const struct tracking_search *t, const struct store_track *record);

/* Sets up the search that /v1/track/search and /v1/track share, with their common parameters. The
 * caller still has to set the form of the answer. */
struct tracking_search *tracking_begin(struct control *c, const char *filter,
                                       const struct admin_query *query, struct admin_reply *reply);
