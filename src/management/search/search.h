/* SPDX-License-Identifier: Apache-2.0 */
/* The search that all filtered lists of the API share. Tracking, events, queue, mailboxes and
 * archive each supply rows as a "source", whose code lies in the folder of its subject. This folder
 * filters and pages the rows on one of the store's reading threads, one portion after the other,
 * and knows no particular source. It also reads a request's filter, page and sort order, checks the
 * right to search contents, and matches addresses as people type them.
 *
 * A search makes one or more passes over rows. In a pass, scan() goes through what is cheap to
 * read, and takes the rows that the filter does not rule out. Then load() reads the rest of many
 * such rows at once, so that no row costs a round trip to a database, and offers them one by one.
 * Those that match go to found().
 *
 * Every row has a position, a number that rises or falls in the order of the scan. A cursor is the
 * position of the last row that was dealt with. A list in another order ranks its rows in one pass
 * (ranking.h), and shows them in the next.
 *
 * While a portion is being read, the search belongs to the reading thread, and else to the event
 * loop. Only functions that are said to run on the loop may use the MTA. Read this header first;
 * mailbox/mailbox_search.c is a short example of a source. */
#pragma once

#include "filter/term.h"
#include "management/common/common.h"
#include "management/common/task.h"
#include "store/batch.h"

/* Work is measured in units of about a microsecond. */
enum {
    SEARCH_PORTION = 16384,
    SEARCH_WORK_OF_A_ROW = 4,
    SEARCH_OCTETS_PER_WORK = 16,   /* that are decoded or printed */
    SEARCH_COPIED_PER_WORK = 1024, /* octets that are only copied and checked */
    SEARCH_TALLIED_PER_WORK = 4,   /* entries of mailboxes that are counted */
    SEARCH_TALLIED_AT_ONCE = SEARCH_PORTION * SEARCH_TALLIED_PER_WORK,
};
enum { SEARCH_LOADED_AT_ONCE = 256 };

struct search;

struct search_pass {
    /* Goes on after s->cursor (0: from the beginning), and calls search_take() for each row until
     * that returns false. NULL: the rows are those of s->array. */
    int (*scan)(struct search *s, struct store *reader);
    /* Calls search_offer() or search_skip() for these rows in their order, until one returns false.
     * It may also stop when the portion is full. NULL: the rows are complete as they are taken. */
    int (*load)(struct search *s, struct store *reader, void **rows, size_t count);
    /* Tests one field of a row, like a filter_test_fn. If the field is not loaded yet, it returns
     * search_undecided(). NULL: all rows match. */
    bool (*test)(struct search *s, void *row, size_t field, const struct filter_term *term);
    /* Returns false if the page has no space for the row. */
    bool (*found)(struct search *s, void *row);
    /* These run on the event loop, and may be NULL. prepare() is called before a scan, and
     * collect() after each portion. next() is called at the end of the pass, and returns the next
     * pass or NULL. */
    void (*prepare)(struct search *s);
    void (*collect)(struct search *s);
    const struct search_pass *(*next)(struct search *s);
};

struct search_source {
    size_t size; /* of its struct, which begins with a struct search */
    const struct filter_field *fields;
    void (*clear)(struct search *s); /* frees what else that struct has; may be NULL */
};

extern const struct filter_field search_no_fields[];

struct search {
    struct task task;
    const struct search_source *source;
    struct directory *directory; /* as it was at the beginning */
    int64_t now_ms;
    const struct filter *filter;
    const char *filter_text;
    int64_t since_ms, until_ms; /* no row outside of this period matches */
    bool sees_contents;         /* The user may read contents, and the filter has terms. */

    /* The source sets these before the search begins, and between passes. */
    const struct search_pass *pass;
    struct search_array {
        void *rows;
        size_t count, size;
    } array;
    int64_t cursor;
    int64_t rows_left; /* how many more rows the answer takes */
    /* If this is set, the pass does not end early when it has taken long. That is needed if the
     * answer has no cursor with which the client could go on. */
    bool goes_to_end;
    const char *opening; /* of the answer; by default a page, {"items":[ */
    /* Returns the members of the answer that follow the list, and runs on the event loop. It is
     * NULL if the opening is just [ or {. */
    json_t *(*rest)(struct search *s);
    /* For search_load_stored(): the table, and whether the beginnings of contents are wanted.
     * offer_stored() completes a row, and returns the result of search_offer() or search_skip(). */
    struct store_rows_wanted stored;
    struct store *reader; /* while rows are loaded */
    bool (*offer_stored)(struct search *s, void *row, const struct store_row *stored);

    int64_t next;       /* after a pass: the cursor for the next page; 0: there is none */
    bool scan_goes_on;  /* A scan that stops by itself sets this if rows are left. */
    size_t work;        /* of this portion */
    size_t work_most;   /* the work at which a load that has begun stops */
    int error;          /* the first one ends the search */
    struct arena batch; /* for rows that are taken, until the next scan */
    struct buf text;    /* of the answer, from this portion */

    /* What the matchers make of the filter's values, when they first need it. */
    struct address_pattern *addresses[FILTER_VALUES_MAX];
    const struct filter_term *unaccented[FILTER_VALUES_MAX]; /* at a term's first value */
    struct address_pattern *unaccented_addresses[FILTER_VALUES_MAX];
    struct id_pattern *ids[FILTER_VALUES_MAX];

    struct search_progress *progress; /* the driver's own */
};

/* ---- on the loop ----------------------------------------------------------------------------- */

/* Allocates the source's struct, in which all that follows the struct search is zero. Returns NULL
 * after an error reply. filter may be NULL, and in that case reply may be NULL too. */
void *search_new(struct control *c, const struct search_source *source, const char *filter,
                 struct admin_reply *reply);
/* Parses the filter for search_new(), and checks the user's right to it. Returns false after an
 * error reply that points at the wrong term. */
bool search_read_filter(struct search *s, const char *text, struct admin_reply *reply);
/* Takes the parameters cursor and limit. */
void search_read_page(struct search *s, const struct admin_query *query);
/* Answers with the rows, and frees the search. It ends early if the client goes away. */
void search_answer(struct search *s);
/* Runs a search that has no answer, calls ended(), and frees it. task_free() abandons it: then none
 * of its functions but clear() is called on the loop any more. */
void search_run(struct search *s, void (*ended)(void *ctx, int error), void *ctx);
/* Returns the filter in a form that may be logged. People who may not read contents can read
 * events, so the values of terms that look into contents are withheld. */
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

enum search_verdict { SEARCH_NO, SEARCH_UNDECIDED, SEARCH_YES };
enum search_verdict search_judge(struct search *s, void *row);
bool search_undecided(struct search *s);
/* Whether the filter may look at the field. */
bool search_uses(const struct search *s, size_t field);
/* Whether it may look at subjects or identifiers of contents. */
bool search_uses_contents(const struct search *s);

/* Returns a copy of the row in s->batch unless the filter rules it out; else NULL. */
void *search_keep(struct search *s, void *row, size_t size);
/* A copy of text in s->batch, for such a row. */
struct slice search_keep_text(struct search *s, struct slice text);
/* A copy in an arena; NULL for NULL, or if the search has run out of memory. */
const char *search_copy(struct search *s, const char *text, struct arena *arena);
/* The same for the text of a JSON string. Takes the reference. */
const char *search_keep_string(struct search *s, json_t *string, struct arena *arena);
/* Tells the driver that the scan has reached a row. kept is the result of search_keep(), or a row
 * that outlives the scan. If it is NULL, the row is skipped and only the position moves on. Returns
 * false if the scan has to stop. */
bool search_take(struct search *s, int64_t position, void *kept);
/* A whole scan over rows that are in memory already. Returns X4_OK. */
int search_take_array(struct search *s, void *rows, size_t count, size_t size);
/* A load() for rows that begin with the id of an item or a delivery. It skips those that have been
 * deleted since the scan. */
int search_load_stored(struct search *s, struct store *reader, void **rows, size_t count);
/* For each row in turn, a load calls search_offer() when the row is complete, or search_skip() if
 * it no longer exists. search_offer() tests the row, and passes a match to found(). Both return
 * false if loading has to stop. */
bool search_offer(struct search *s);
bool search_skip(struct search *s);
/* Appends a row to the answer, and takes its reference. Returns true. */
bool search_print(struct search *s, json_t *row);

/* Counts the work of decoding so many octets. */
void search_charge(struct search *s, size_t octets);
/* Records the search's first error, and ignores X4_OK. Returns false if the search has an error. */
bool search_check(struct search *s, int error);
/* Records a damaged object, which the event loop then reports with mta_damage_found(). */
void search_note_damage(struct search *s, int64_t object_id, const char *what);

/* filter_text() for a text that may be NULL. */
static inline bool search_text_fits(const struct filter_term *term, const char *text)
{
    return text && filter_text(term, slice_str(text));
}

/* Like filter_text(), for the name of an object, which may also be typed as "ann-smith". A term
 * with
 * "=" stays exact, because it may choose what an order acts on. */
bool search_name_fits(const struct filter_term *term, struct slice name);

/* ---- address.c ------------------------------------------------------------------------------- */

/* Like filter_text(), for an O/R address in text form, which may be NULL. It knows every way in
 * which people name an address: a part of either text form, some attributes in any order, a
 * person's name, an Internet address, the name of a mailbox. */
bool search_address_fits(struct search *s, const struct filter_term *term, const char *address);
/* Puts semicolons between attributes that were typed as "S=Smith, G=Ann" or "G=Ann S=Smith", so
 * that the parser of addresses takes them. A text that already has semicolons or slashes stays as
 * it is. The result is absent if there is no memory. */
struct slice search_with_semicolons(struct slice text, struct arena *arena);
