/* SPDX-License-Identifier: Apache-2.0 */
/* The search engine behind all filtered lists in the API. Tracking, events, queues, mailboxes and
 * the archive each implement a "source" of rows in their own module. This module filters and pages
 * the rows of any source in batches, on one of the store's reader threads. It also parses a
 * request's filter, page and sort order, checks the permission to search contents, and matches
 * addresses as users type them.
 *
 * A search makes one or more passes over the rows. In a pass, scan() reads the fields that are
 * cheap to get, and keeps the rows that the filter does not rule out. load() then reads the
 * remaining fields of many rows at once, to avoid a database round trip per row, and submits each
 * row to the filter. Matching rows are passed to found().
 *
 * Every row has a position, a number that increases or decreases in scan order. A cursor is the
 * position of the last processed row. A list with a different sort order ranks its rows in one pass
 * (ranking.h), and prints them in the next.
 *
 * The search belongs to the reader thread while a batch is being read, and otherwise to the event
 * loop. Only functions that are documented to run on the loop may use the MTA. Read this header
 * first; mailbox/mailbox_search.c is a short example of a source. */
#pragma once

#include "filter/term.h"
#include "management/common/common.h"
#include "management/common/task.h"
#include "store/batch.h"

/* Work is measured in units of about a microsecond. */
enum {
    SEARCH_BATCH_WORK = 16384,
    SEARCH_WORK_OF_A_ROW = 4,
    SEARCH_OCTETS_PER_WORK = 16,   /* octets decoded or printed per unit */
    SEARCH_COPIED_PER_WORK = 1024, /* octets copied and checked per unit */
};
enum { SEARCH_LOADED_AT_ONCE = 256 };

struct search;

struct search_pass {
    /* Continues after s->cursor (0 for the start), and calls search_take() for each row until it
     * returns false. If NULL, the rows come from s->array. */
    int (*scan)(struct search *s, struct store *reader);
    /* Calls search_offer() or search_skip() for each row in order, until a call returns false. May
     * also stop when the batch is full. NULL if scan() already produces complete rows. */
    int (*load)(struct search *s, struct store *reader, void **rows, size_t count);
    /* Tests one field of a row, like a filter_test_fn. If the field is not loaded yet, it returns
     * search_undecided(). If NULL, all rows match. */
    bool (*test)(struct search *s, void *row, size_t field, const struct filter_term *term);
    /* Returns false if the page has no space for the row. */
    bool (*found)(struct search *s, void *row);
    /* These run on the event loop, and may be NULL. prepare() is called before a scan, and
     * collect() after each batch. next() is called at the end of the pass, and returns the next
     * pass or NULL. */
    void (*prepare)(struct search *s);
    void (*collect)(struct search *s);
    const struct search_pass *(*next)(struct search *s);
};

struct search_source {
    size_t size; /* size of the source's struct, whose first member is a struct search */
    const struct filter_field *fields;
    void (*clear)(struct search *s); /* frees the source's own resources; may be NULL */
};

extern const struct filter_field search_no_fields[];

struct search_ids {
    int64_t *sorted;
    size_t count;
};
bool search_ids_have(const struct search_ids *ids, int64_t id);

struct search {
    struct task task;
    const struct search_source *source;
    struct directory *directory; /* configuration snapshot from the start of the search */
    int64_t now_ms;
    const struct filter *filter;
    const char *filter_text;
    int64_t since_ms, until_ms; /* no row outside of this period matches */
    bool sees_contents;         /* The user may read contents, and the filter has terms. */

    struct search_ids only, except; /* see search_read_ids() */

    /* The source sets these before the search begins, and between passes. */
    const struct search_pass *pass;
    struct search_array {
        void *rows;
        size_t count, size;
    } array;
    int64_t cursor;
    int64_t rows_left; /* number of rows that still fit in the response */
    /* If true, the pass runs to completion however long it takes. This is required if the response
     * has no cursor from which the client could continue. */
    bool runs_to_completion;
    const char *opening; /* prefix of the response; the default is {"items":[ */
    /* Returns the members of the answer that follow the list, and runs on the event loop. It is
     * NULL if the opening is just [ or {. */
    json_t *(*rest)(struct search *s);
    /* For search_load_stored(): the table, and whether the beginnings of contents are wanted.
     * offer_stored() completes a row, and returns the result of search_offer() or search_skip(). */
    struct store_rows_wanted stored;
    struct store *reader; /* the store handle; valid while rows are being loaded */
    bool (*offer_stored)(struct search *s, void *row, const struct store_row *stored);

    int64_t next;         /* after a pass, the cursor for the next page, or 0 if there is none */
    int64_t reached_ms;   /* time of the last row; set by a scan() that goes back in time */
    bool scan_has_more;   /* set by a scan() that returns early although rows remain */
    size_t work;          /* work units used in the current batch */
    size_t work_limit;    /* work limit at which a running load() stops */
    int error;            /* the first error, which ends the search */
    struct arena batch;   /* memory for the scanned rows; reset before each scan */
    struct buf text;      /* response text produced by the current batch */
    struct arena mapping; /* for search_mapped_address() */

    /* Parsed forms of the filter's values, created on first use. */
    struct address_pattern *addresses[FILTER_VALUES_MAX];
    const struct filter_value *unaccented[FILTER_VALUES_MAX];
    struct address_pattern *unaccented_addresses[FILTER_VALUES_MAX];
    struct id_pattern *ids[FILTER_VALUES_MAX];
    struct clue *text_clues[FILTER_VALUES_MAX], *address_clues[FILTER_VALUES_MAX];

    struct selection *selection; /* only if the rows are selected for an action (selection.h) */
    size_t tested_field;         /* the field that pass->test() is testing */
    struct search_progress *progress; /* private to search.c */
};

/* ---- on the loop ----------------------------------------------------------------------------- */

/* Allocates the source's struct, and zeroes the members after struct search. On failure, sends an
 * error reply and returns NULL. If filter is NULL, reply may also be NULL. */
void *search_new(struct control *c, const struct search_source *source, const char *filter,
                 struct admin_reply *reply);
/* Parses the filter for search_new(), and checks that the user may use it. On failure, sends an
 * error reply that identifies the offending term, and returns false. */
bool search_read_filter(struct search *s, const char *text, struct admin_reply *reply);
/* Reads the request parameters "cursor" and "limit". */
void search_read_page(struct search *s, const struct admin_query *query);
/* Reads the request parameters "ids" and "except", for a source that asks search_wants_id(). On
 * failure, sends an error reply, frees the search and returns false. */
bool search_read_ids(struct search *s, const struct admin_query *query);
/* Streams the matching rows as the response, and frees the search. Stops early if the client
 * disconnects. */
void search_answer(struct search *s);
/* Runs a search without sending a response, then calls ended() and frees the search. task_free()
 * cancels the search, after which clear() is the only callback that runs on the event loop. */
void search_run(struct search *s, void (*ended)(void *ctx, int error), void *ctx);
/* Returns the hints for a search that has found nothing (hints.h), or NULL. search_answer() adds
 * them to each empty page. */
json_t *search_explain(const struct search *s);
/* Returns the filter in a form that is safe to log. The values of content terms are removed,
 * because users without access to contents can read the event log. */
const char *search_redacted_filter(struct search *s);
/* Answers with the fields that this user can search, as a list of FilterField. */
void search_answer_fields(const struct filter_field *fields, struct admin_reply *reply);
/* Defines the handler of a route .../fields, which only calls search_answer_fields(). */
#define SEARCH_FIELDS_HANDLER(name, fields)                                                        \
    void name(void *ctx, const struct admin_query *query, struct admin_reply *reply)               \
    {                                                                                              \
        (void)ctx;                                                                                 \
        (void)query;                                                                               \
        search_answer_fields(fields, reply);                                                       \
    }
/* Reads the parameter sort, which is a name, or "-name" for the reverse order. Returns the index of
 * the name in sorts, which has the form "a|b|c", or 0 if text is NULL. The result is negative after
 * an error reply. */
int search_read_sort(const char *text, const char *sorts, bool *reversed,
                     struct admin_reply *reply);

/* ---- for a pass ------------------------------------------------------------------------------ */

enum search_match { SEARCH_NO, SEARCH_UNDECIDED, SEARCH_YES };
enum search_match search_evaluate(struct search *s, void *row);
bool search_undecided(struct search *s);
/* Returns true if the filter may test this field. */
bool search_uses(const struct search *s, size_t field);
/* Returns true if the filter may test the subjects or identifiers of contents. */
bool search_uses_contents(const struct search *s);

/* Returns false if the parameters "ids" or "except" rule out this row. */
bool search_wants_id(const struct search *s, int64_t id);
/* Copies the row into s->batch and returns the copy, or returns NULL if the filter rules it out. */
void *search_keep(struct search *s, void *row, size_t size);
/* Copies text into s->batch, for use in a row returned by search_keep(). */
struct slice search_keep_text(struct search *s, struct slice text);
/* Copies text into the arena. Returns NULL if text is NULL or memory runs out. */
const char *search_copy(struct search *s, const char *text, struct arena *arena);
/* Like search_copy(), for a JSON string. Takes ownership of string. */
const char *search_keep_string(struct search *s, json_t *string, struct arena *arena);
/* Called by scan() for each row. kept is the result of search_keep(), or a row that outlives the
 * scan. If kept is NULL, the row is skipped and only the position advances. Returns false if the
 * scan must stop. */
bool search_take(struct search *s, int64_t position, void *kept);
/* Implements scan() for an in-memory array of rows. Always returns X4_OK. */
int search_take_array(struct search *s, void *rows, size_t count, size_t size);
/* Implements load() for rows that start with the ID of an item or a delivery. Skips rows that have
 * been deleted since the scan. */
int search_load_stored(struct search *s, struct store *reader, void **rows, size_t count);
/* For each row in turn, a load calls search_offer() when the row is complete, or search_skip() if
 * it no longer exists. search_offer() tests the row, and passes a match to found(). Both return
 * false if loading has to stop. */
bool search_offer(struct search *s);
bool search_skip(struct search *s);
/* Appends a row to the response, and takes ownership of it. Always returns true. */
bool search_print(struct search *s, json_t *row);

/* Adds the cost of decoding this many octets to s->work. */
void search_charge(struct search *s, size_t octets);
/* Records the search's first error, and ignores X4_OK. Returns false if the search has an error. */
bool search_check(struct search *s, int error);
/* Records a damaged object, which the event loop then reports with mta_damage_found(). */
void search_note_damage(struct search *s, int64_t object_id, const char *what);

/* filter_text() for a text that may be NULL. */
static inline bool search_text_matches(const struct filter_term *term, const char *text)
{
    return text && filter_text(term, slice_str(text));
}

/* Like filter_text(), for an object name, which may also be typed loosely, as in "ann-smith". A
 * term with "=" must match exactly, because it may select the items for a command. */
bool search_name_matches(const struct filter_term *term, struct slice name);
/* The same for the name of a mailbox or a user, which may be NULL. */
bool search_person_matches(struct search *s, const struct filter_term *term, const char *name);

/* ---- address.c ------------------------------------------------------------------------------- */

/* Like filter_text(), for an O/R address in text form, which may be NULL. The term may be a
 * substring of either text form, some attributes in any order, a person's name, an Internet address
 * or a mailbox name. If the address is an Internet address, its mapped form is also tested
 * (internet.h). */
bool search_address_matches(struct search *s, const struct filter_term *term, const char *address);
/* Inserts semicolons between attributes typed as "S=Smith, G=Ann" or "G=Ann S=Smith", so that the
 * address parser accepts them. Text that already has semicolons or slashes is unchanged. Returns a
 * null slice if out of memory. */
struct slice search_with_semicolons(struct slice text, struct arena *arena);
