/* SPDX-License-Identifier: Apache-2.0 */
/* The driver of every search of the API, whether of tracking, events, queues, mailboxes or the
 * archive. It scans, loads, filters and prints rows in portions on a reading thread, so that a long
 * search holds nothing else up. It measures the work that it has done, and ends a page when that is
 * full or has taken too long. search.h explains the design. */
#include "management/search/search.h"

#include "base/error.h"
#include "conf/directory/search.h"
#include "management/common/printing.h"
#include "management/search/hints.h"
#include "management/search/selection.h"
#include "mta/spool/damage.h"
#include "store/shared.h"

#include <assert.h>
#include <stdio.h>

enum {
    ROWS_AT_ONCE = 4 * SEARCH_LOADED_AT_ONCE, /* that one scan takes */
    /* A page ends after about a second of work even if it is empty, and the client goes on from its
     * cursor. With a database it is the round trips that take the time, so every portion counts as
     * a minimum of work. */
    WORK_OF_A_PAGE = 64 * SEARCH_BATCH_WORK,
    WORK_OF_A_PORTION_AT_LEAST = SEARCH_BATCH_WORK / 4,
    /* With a database, a load may go on beyond the usual end of a portion. Rows that it has read
     * but not dealt with would have to be read again, which costs a further round trip. */
    WORK_MOST_WITH_A_DATABASE = 3 * SEARCH_BATCH_WORK,
    WORK_OF_A_LOAD = SEARCH_BATCH_WORK / 16,
    DAMAGE_TEXT = 80,
};

const struct filter_field search_no_fields[] = {{0}};

struct damage {
    int64_t object_id;
    char what[DAMAGE_TEXT];
};

struct search_progress {
    /* The rows of the last scan. Those before at have been dealt with. */
    void *rows[ROWS_AT_ONCE];
    int64_t positions[ROWS_AT_ONCE];
    size_t at, count;
    int64_t certain; /* how many of them match whatever is loaded later */
    int64_t scanned; /* position of the last row that the scan has seen */

    bool undecided; /* The term that is being tested needs more of the row. */
    bool is_full;   /* A row has matched for which the page has no space. */
    bool has_database;
    size_t work; /* of the pass */
    struct buf damage;

    void (*ended)(void *ctx, int error); /* of search_run() */
    void *ctx;

    /* While a selection is checked: the pass that does so, and the page that is sent afterwards. */
    struct search_pass checking;
    struct {
        const struct search_pass *pass;
        int64_t rows;
        bool runs_to_completion;
    } page;
};

/* ---- the filter ------------------------------------------------------------------------------ */

struct tested {
    struct search *s;
    void *row;
    bool is_undecided;
};

/* Whether a bare word of the filter, one that names no field, is looked for in this field. Terms
 * that name a field need no such test: search_read_filter() has refused them if the user may not
 * read contents. */
static bool takes_words(const struct search *s, size_t field)
{
    const enum filter_reach reach = s->source->fields[field].reach;

    return reach == FILTER_OPEN || (reach == FILTER_CONTENTS && s->sees_contents);
}

/* A field that is not loaded yet counts as satisfying the term, so that the row is kept. */
static bool test_field(void *ctx, size_t field, const struct filter_term *term)
{
    struct tested *t = ctx;
    struct search_progress *p = t->s->progress;
    bool fits;

    p->undecided = false;
    t->s->tested_field = field;
    fits = (term->field == field || takes_words(t->s, field)) &&
           t->s->pass->test(t->s, t->row, field, term);
    t->is_undecided |= p->undecided;
    return p->undecided ? !term->negated : fits;
}

bool search_undecided(struct search *s)
{
    s->progress->undecided = true;
    return false;
}

static enum search_match evaluate(struct search *s, void *row)
{
    struct tested t = {s, row, false};

    if (s->pass->test && !filter_matches(s->filter, test_field, &t))
        return SEARCH_NO;
    return t.is_undecided ? SEARCH_UNDECIDED : SEARCH_YES;
}

enum search_match search_evaluate(struct search *s, void *row)
{
    return s->selection ? selection_evaluate(s, row, evaluate) : evaluate(s, row);
}

bool search_uses(const struct search *s, size_t field)
{
    for (const struct filter_term *t = s->filter->terms; t; t = t->next) {
        if (t->field == field)
            return true;
    }
    return takes_words(s, field) && filter_uses(s->filter, field);
}

bool search_uses_contents(const struct search *s)
{
    for (size_t i = 0; s->source->fields[i].name; i++) {
        if (s->source->fields[i].reach != FILTER_OPEN && search_uses(s, i))
            return true;
    }
    return false;
}

/* ---- rows ------------------------------------------------------------------------------------ */

bool search_check(struct search *s, int error)
{
    if (!s->error)
        s->error = error;
    return !s->error;
}

void search_charge(struct search *s, size_t octets)
{
    s->work += octets / SEARCH_OCTETS_PER_WORK;
}

void *search_keep(struct search *s, void *row, size_t size)
{
    const enum search_match verdict = search_evaluate(s, row);
    void *kept = verdict == SEARCH_NO ? NULL : arena_alloc(&s->batch, size);

    if (!kept) {
        search_check(s, verdict == SEARCH_NO ? X4_OK : X4_ENOMEM);
        return NULL;
    }
    s->progress->certain += verdict == SEARCH_YES;
    return memcpy(kept, row, size);
}

struct slice search_keep_text(struct search *s, struct slice text)
{
    const struct slice copy = arena_dup(&s->batch, text);

    search_check(s, slice_present(text) && !slice_present(copy) ? X4_ENOMEM : X4_OK);
    return copy;
}

const char *search_copy(struct search *s, const char *text, struct arena *arena)
{
    const char *copy = text ? arena_str(arena, slice_str(text)) : NULL;

    search_check(s, text && !copy ? X4_ENOMEM : X4_OK);
    return copy;
}

const char *search_keep_string(struct search *s, json_t *string, struct arena *arena)
{
    const char *kept = search_copy(s, json_string_value(string), arena);

    search_check(s, string ? X4_OK : X4_ENOMEM);
    json_decref(string);
    return kept;
}

/* One match beyond the end of the page shows that there is a next page. A page's first scan expects
 * all its rows to match, because the next page would have to scan any surplus rows again. With a
 * database, the round trips of a second scan would cost more than that. */
static bool has_enough_rows(const struct search *s)
{
    const struct search_progress *p = s->progress;
    const bool expects_all = p->work == 0 && !p->has_database;

    return (expects_all ? (int64_t)p->count : p->certain) > s->rows_left;
}

/* The position of a kept row moves on over the rows that the scan skips after it, because a source
 * may have merged those into it. */
bool search_take(struct search *s, int64_t position, void *kept)
{
    struct search_progress *p = s->progress;

    assert(!kept || p->count < ROWS_AT_ONCE);
    if (kept)
        p->rows[p->count++] = kept;
    if (p->count)
        p->positions[p->count - 1] = position;
    p->scanned = position;
    s->work += SEARCH_WORK_OF_A_ROW;
    s->scan_has_more =
        s->error || s->work >= SEARCH_BATCH_WORK || p->count == ROWS_AT_ONCE || has_enough_rows(s);
    return !s->scan_has_more;
}

int search_take_array(struct search *s, void *rows, size_t count, size_t size)
{
    size_t at = (size_t)s->cursor;

    while (at < count && search_take(s, (int64_t)at + 1, (char *)rows + at * size))
        at++;
    return X4_OK;
}

bool search_skip(struct search *s)
{
    assert(s->progress->at < s->progress->count);
    s->cursor = s->progress->positions[s->progress->at++];
    s->work += SEARCH_WORK_OF_A_ROW;
    return !s->error && s->work < s->work_limit;
}

bool search_offer(struct search *s)
{
    struct search_progress *p = s->progress;
    void *row = p->rows[p->at];

    if (!s->error && search_evaluate(s, row) == SEARCH_YES)
        p->is_full = s->rows_left == 0 || !s->pass->found(s, row);
    return !p->is_full && search_skip(s);
}

static bool offer_if_stored(void *ctx, const struct store_row *stored)
{
    struct search *s = ctx;

    if (stored->error == X4_ENOTFOUND)
        return search_skip(s);
    search_charge(s, stored->object.envelope.len);
    s->work += stored->head.len / SEARCH_COPIED_PER_WORK;
    return s->offer_stored(s, s->progress->rows[s->progress->at], stored);
}

int search_load_stored(struct search *s, struct store *reader, void **rows, size_t count)
{
    int64_t ids[SEARCH_LOADED_AT_ONCE];
    struct store_rows_wanted wanted = {s->stored.table, ids, count, s->stored.part};

    s->reader = reader;
    for (size_t i = 0; i < count; i++)
        ids[i] = *(const int64_t *)rows[i];
    return store_get_rows(reader, &wanted, offer_if_stored, s);
}

bool search_print(struct search *s, json_t *row)
{
    const size_t before = s->text.len;

    control_print(row, &s->task.any, &s->text);
    search_charge(s, s->text.len - before);
    s->rows_left--;
    return true;
}

void search_note_damage(struct search *s, int64_t object_id, const char *what)
{
    struct damage damage = {.object_id = object_id};

    snprintf(damage.what, sizeof(damage.what), "%s", what);
    buf_append(&s->progress->damage, &damage, sizeof(damage));
}

/* ---- one batch, on the reader thread --------------------------------------------------------- */

static void scan(struct search *s, struct store *reader)
{
    struct search_progress *p = s->progress;

    assert(p->at == p->count);
    arena_reset(&s->batch);
    p->at = p->count = 0;
    p->certain = 0;
    p->scanned = s->cursor;
    s->scan_has_more = false;
    if (s->pass->scan)
        search_check(s, s->pass->scan(s, reader));
    else
        search_check(s, search_take_array(s, s->array.rows, s->array.count, s->array.size));
}

static void load(struct search *s, struct store *reader)
{
    struct search_progress *p = s->progress;
    const size_t left = p->count - p->at;

    if (!s->pass->load) {
        while (p->at < p->count && search_offer(s))
            ;
        return;
    }
    s->work += WORK_OF_A_LOAD;
    search_check(s, s->pass->load(s, reader, p->rows + p->at,
                                  left < SEARCH_LOADED_AT_ONCE ? left : SEARCH_LOADED_AT_ONCE));
}

/* No load begins in the second half of a portion, because the portion would end before most of the
 * loaded rows were dealt with, and those would have to be read again. */
static int read_portion(struct store *reader, void *ctx)
{
    struct search *s = ctx;
    struct search_progress *p = s->progress;

    s->work = 0;
    if (p->at == p->count && !s->error)
        scan(s, reader);
    while (p->at < p->count && !p->is_full && !s->error && s->work < SEARCH_BATCH_WORK / 2)
        load(s, reader);
    if (p->at == p->count)
        s->cursor = p->scanned;
    search_check(s, s->text.error);
    return s->error;
}

/* ---- between portions, on the loop ----------------------------------------------------------- */

static void report_damage(struct search *s)
{
    struct buf *list = &s->progress->damage;
    const struct damage *damage = (const void *)list->p;

    for (size_t i = 0; i < list->len / sizeof(*damage); i++)
        mta_damage_found(control_mta(s->task.c), damage[i].object_id, damage[i].what);
    buf_reset(list);
}

/* Ends the pass if there are no more rows, the page is full or its time is up. Returns false if it
 * goes on. */
static bool end_pass(struct search *s)
{
    struct search_progress *p = s->progress;
    const bool is_between_scans = p->at == p->count;
    const bool is_exhausted = is_between_scans && !s->scan_has_more;
    bool is_time_up;

    p->work += s->work > WORK_OF_A_PORTION_AT_LEAST ? s->work : WORK_OF_A_PORTION_AT_LEAST;
    is_time_up = !s->runs_to_completion && is_between_scans && p->work >= WORK_OF_A_PAGE;
    if (!is_exhausted && !p->is_full && s->rows_left > 0 && !is_time_up)
        return false;
    s->next = is_exhausted ? 0 : s->cursor;
    if (!is_between_scans) /* The scan is ahead of the cursor. */
        s->reached_ms = 0;
    s->cursor = 0;
    p->at = p->count = p->work = 0;
    p->is_full = false;
    return true;
}

static void prepare(struct search *s)
{
    if (s->pass->prepare && s->progress->at == s->progress->count)
        s->pass->prepare(s);
}

/* Does the event loop's part after a portion. Returns true if a further portion is to be read. */
static bool follow_portion(struct search *s)
{
    assert(!s->task.is_reading);
    report_damage(s);
    if (s->pass->collect)
        s->pass->collect(s);
    if (end_pass(s))
        s->pass = s->pass->next ? s->pass->next(s) : NULL;
    if (s->pass)
        prepare(s);
    return search_check(s, s->text.error) && s->pass;
}

/* ---- with an answer -------------------------------------------------------------------------- */

json_t *search_explain(const struct search *s)
{
    return search_hints(
        &(struct hint_subject){s->filter, s->directory, s->now_ms, s->since_ms, s->until_ms});
}

static void print_end(struct search *s, struct buf *out)
{
    json_t *rest = s->rest ? s->rest(s) : NULL;

    if (s->reached_ms && !json_is_null(json_object_get(rest, "next")))
        json_object_set_new(rest, "reached-ms", json_integer(s->reached_ms));
    if (rest && !s->task.any)
        json_object_set_new(rest, "hints", search_explain(s));
    if (s->rest)
        control_print_rest(rest, out);
    else
        buf_u8(out, *s->opening == '[' ? ']' : '}');
    json_decref(rest);
}

static bool print_portion(void *ctx, struct buf *out)
{
    struct search *s = ctx;
    const bool more = follow_portion(s);

    buf_slice(out, buf_view(&s->text));
    buf_reset(&s->text);
    if (s->error)
        out->error = s->error; /* Otherwise the client would take the list for complete. */
    else if (!more)
        print_end(s, out);
    return more;
}

static void send_page(struct search *s)
{
    prepare(s);
    task_print(s, s->opening, read_portion, print_portion);
}

static bool ignore_row(struct search *s, void *row)
{
    (void)s;
    (void)row;
    return true;
}

static void check_portion_read(void *ctx, int result)
{
    struct search *s = ctx;
    const struct search_progress *p = s->progress;

    if (search_check(s, result) && follow_portion(s)) {
        task_try_read(s, read_portion, check_portion_read);
    } else if (s->error) {
        control_reply_read_error(s->task.reply, s->error);
        task_free(s);
    } else if (selection_refuse(s, s->task.reply)) {
        task_free(s);
    } else {
        s->pass = p->page.pass;
        s->rows_left = p->page.rows;
        s->runs_to_completion = p->page.runs_to_completion;
        s->reached_ms = 0;
        send_page(s);
    }
}

/* A client may act on the first page before it requests the second, so all rows are checked
 * first. */
static void check_and_send_page(struct search *s)
{
    struct search_progress *p = s->progress;

    p->page.pass = s->pass;
    p->page.rows = s->rows_left;
    p->page.runs_to_completion = s->runs_to_completion;
    p->checking = (struct search_pass){s->pass->scan, s->pass->load, s->pass->test, ignore_row};
    s->pass = &p->checking;
    s->rows_left = INT64_MAX;
    s->runs_to_completion = true;
    task_try_read(s, read_portion, check_portion_read);
}

void search_answer(struct search *s)
{
    if (s->selection && s->cursor == 0)
        check_and_send_page(s);
    else
        send_page(s);
}

/* ---- without one ----------------------------------------------------------------------------- */

static void portion_read(void *ctx, int result)
{
    struct search *s = ctx;
    struct search_progress *p = s->progress;

    if (search_check(s, result) && follow_portion(s)) {
        task_try_read(s, read_portion, portion_read);
        return;
    }
    p->ended(p->ctx, s->error);
    task_free(s);
}

void search_run(struct search *s, void (*ended)(void *ctx, int error), void *ctx)
{
    struct search_progress *p = s->progress;

    p->ended = ended;
    p->ctx = ctx;
    prepare(s);
    task_try_read(s, read_portion, portion_read);
}

/* ---- its life -------------------------------------------------------------------------------- */

static void clear(void *ctx)
{
    struct search *s = ctx;

    if (s->source->clear)
        s->source->clear(s);
    buf_free(&s->progress->damage);
    buf_free(&s->text);
    arena_free(&s->batch);
    arena_free(&s->mapping);
}

void *search_new(struct control *c, const struct search_source *source, const char *filter,
                 struct admin_reply *reply)
{
    /* The driver's own state lies behind the source's struct, whose size keeps it aligned. */
    struct search *s = task_new(c, reply, source->size + sizeof(*s->progress), clear);

    if (!s)
        return NULL;
    *s = (struct search){.task = s->task,
                         .source = source,
                         .now_ms = mta_wall(control_mta(c)),
                         .rows_left = INT64_MAX,
                         .runs_to_completion = true,
                         .opening = "{\"items\":[",
                         .progress = (void *)((char *)s + source->size)};
    s->directory = task_directory(s);
    s->progress->has_database = store_is_shared(control_store(c));
    s->work_limit = s->progress->has_database ? WORK_MOST_WITH_A_DATABASE : SEARCH_BATCH_WORK;
    arena_init(&s->batch, CONTROL_ARENA);
    arena_init(&s->mapping, CONTROL_ARENA);
    buf_init(&s->text, CONTROL_ARENA);
    buf_init(&s->progress->damage, CONTROL_ARENA);
    if (search_read_filter(s, filter, reply))
        return s;
    task_free(s);
    return NULL;
}

bool search_name_matches(const struct filter_term *term, struct slice name)
{
    for (const struct filter_value *v = term->values; v && !term->whole; v = v->next) {
        if (conf_is_loose_name(name, v->text))
            return true;
    }
    return filter_text(term, name);
}

static bool name_matches(struct search *s, const struct filter_term *term, const char *name)
{
    (void)s;
    return search_name_matches(term, slice_str(name));
}

bool search_person_matches(struct search *s, const struct filter_term *term, const char *name)
{
    return name && selection_party_matches(s, term, name, name_matches);
}
