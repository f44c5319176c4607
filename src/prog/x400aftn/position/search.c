/* SPDX-License-Identifier: Apache-2.0 */
/* Searches and exports the journal by a filter. It skips the blocks that their summaries rule out.
 * Rows are read one by one, so traffic passes between them, and a page ends after a moment, so that
 * an order never waits for a search. */
#include "prog/x400aftn/position/request.h"

#include "filter/term.h"
#include "prog/x400aftn/position/summaries.h"

enum { PAGE_MS = 200, PAGE_ROWS = 100, PAGE_OCTETS = 512 * KIB };
static const struct filter_field fields[] = {JOURNAL_FIELDS(JOURNAL_FIELD_ROW){NULL}};

struct walk {
    struct request *r;
    const struct filter *filter;
    int64_t first, last; /* the serials between which entries may match */
    int step;
    size_t limit;
    json_t *(*show)(const struct gateway *g, const struct entry *e);
};

static bool test(void *row, size_t field, const struct filter_term *t)
{
    const struct entry *e = row;
    struct slice text;

    if (field == BY_SINCE || field == BY_UNTIL)
        return filter_number(t, e->kept.time_ms);
    if (entry_field_is_contents(field) && t->field != field)
        return false;
    for (size_t n = 0; entry_text(e, (enum entry_field)field, n, &text); n++) {
        if (filter_text(t, text))
            return true;
    }
    return false;
}

/* Returns the first serial whose entry has not expired and is not before that time, or an error. */
static int64_t first_since(const struct request *r, int64_t ms)
{
    struct journal *journal = station_of(r->g)->journal;
    int64_t low = 1, high = journal_head(journal).last + 1;
    struct journal_entry e;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    while (low > 0 && low < high) {
        const int64_t middle = low + (high - low) / 2;
        const int error = journal_get(journal, middle, &arena, &e);

        if (error && error != X4_ENOTFOUND)
            low = error;
        else if (error || e.time_ms < ms)
            low = middle + 1;
        else
            high = middle;
    }
    arena_free(&arena);
    return low;
}

/* Entries are in the order of time unless the clock was set back, for which a day is allowed. */
static int begin_walk(struct walk *w)
{
    struct request *r = w->r;
    const struct filter_source source = {x4_json_text(r->params, "filter"), fields,
                                         clock_wall_ms()};
    struct filter_error wrong = {.at = 0};
    int64_t since_ms, until_ms;

    if (filter_parse(&source, &r->arena, &w->filter, &wrong))
        return why_set(&r->why, X4_EINVAL, "filter: %s", wrong.text);
    filter_period(w->filter, &since_ms, &until_ms);
    w->first = first_since(r, since_ms > DAY_MS ? since_ms - DAY_MS : 0);
    w->last = first_since(r, until_ms < INT64_MAX - DAY_MS ? until_ms + DAY_MS : INT64_MAX) - 1;
    return w->first < 0 || w->last < 0 ? X4_EIO : X4_OK;
}

static int fill_page(struct walk *w)
{
    const int64_t deadline = clock_ms() + PAGE_MS, cursor = x4_json_int(w->r->params, "cursor");
    int64_t *at = w->step > 0 ? &w->first : &w->last;
    json_t *items = json_array();
    int error = begin_walk(w);
    struct arena arena;
    int64_t block = -1; /* the last one whose summary was asked */
    size_t octets = 0;
    struct entry e;

    if (cursor && (w->step > 0 ? cursor > *at : cursor < *at))
        *at = cursor;
    arena_init(&arena, POSITION_ARENA);
    while (!error && w->first <= w->last) {
        const bool skips =
            *at / BLOCK_ENTRIES != block && summary_rules_out(w->r->g, *at, w->filter, &arena);

        block = *at / BLOCK_ENTRIES;
        if (skips)
            *at = block * BLOCK_ENTRIES + (w->step > 0 ? BLOCK_ENTRIES - 1 : 0);
        error = skips ? X4_ENOTFOUND : entry_get(w->r->g, *at, &arena, &e);
        if (!error && filter_matches(w->filter, test, &e)) {
            error = json_array_append_new(items, w->show(w->r->g, &e)) ? X4_ENOMEM : X4_OK;
            octets += e.kept.octets.len;
        }
        error = error == X4_ENOTFOUND ? X4_OK : error;
        arena_reset(&arena);
        *at += w->step;
        if (json_array_size(items) >= w->limit || octets >= PAGE_OCTETS || clock_ms() >= deadline)
            break;
    }
    arena_free(&arena);
    w->r->answer = json_pack("{s:o, s:o?}", "items", items, "next",
                             w->first <= w->last ? spell_id(*at) : NULL);
    return error;
}

/* ---- the search ------------------------------------------------------------------------------ */

static json_t *listed(const struct gateway *g, const struct entry *e)
{
    (void)g;
    return entry_json(e, false);
}

/* A message that still waits for the channel is only in the MTA. Returns the filter that finds it
 * there, or NULL if the search names no message, or asks what only the journal knows. */
static json_t *tracking_filter(const struct filter *filter)
{
    bool names_message = false, is_known = true;
    struct buf text;
    json_t *value;

    buf_init(&text, FILTER_TEXT_MAX);
    for (const struct filter_term *t = filter->terms; t; t = t->next) {
        const bool is_time = t->field == BY_SINCE || t->field == BY_UNTIL;

        names_message |= !is_time;
        if (t->field == BY_PRIORITY) { /* In tracking, priority is that of the envelope. */
            const struct slice rest =
                slice_from(t->typed, t->negated + strlen(fields[BY_PRIORITY].name));

            buf_printf(&text, "%s%sats%.*s", text.len ? " " : "", t->negated ? "-" : "",
                       SLICE_ARG(rest));
            continue;
        }
        is_known &= is_time || t->field == FILTER_ANY_FIELD || t->field == BY_FILED ||
                    t->field == BY_FROM || t->field == BY_TO || t->field == BY_ID;
        buf_printf(&text, "%s%s%.*s", text.len ? " " : "",
                   aftn_is_filing_time(t->typed) ? "filed:" : "", SLICE_ARG(t->typed));
    }
    value = names_message && is_known ? json_string(buf_cstr(&text)) : NULL;
    buf_free(&text);
    return value;
}

int answer_journal(struct request *r)
{
    const json_int_t limit = x4_json_int(r->params, "limit");
    struct walk w = {r, .step = -1, .limit = limit > 0 ? (size_t)limit : PAGE_ROWS, .show = listed};
    const int error = fill_page(&w);
    struct journal_entry next;

    if (!error && !journal_get(station_of(r->g)->journal, w.last, &r->arena, &next))
        json_object_set_new(r->answer, "reached-ms", json_integer(next.time_ms));
    if (!error)
        json_object_set_new(r->answer, "tracking", tracking_filter(w.filter));
    return error;
}

/* ---- the export ------------------------------------------------------------------------------ */

static json_t *exported(const struct gateway *g, const struct entry *e)
{
    json_t *entry = entry_json(e, true), *cases = cases_of_entry(g, e->kept.serial), *item, *c;
    char time[TIME_SIZE];
    struct buf text;

    buf_init(&text, POSITION_ARENA);
    buf_fail(&text, entry && cases ? X4_OK : X4_ENOMEM);
    entry_print(entry, &text);
    for (size_t i = 0; (c = json_array_get(cases, i)) != NULL; i++) {
        const json_t *closed = json_object_get(c, "closed");

        buf_printf(&text, "  Case %s: %s\n", x4_json_text_or(c, "case", ""),
                   x4_json_text_or(c, "text", ""));
        if (closed)
            buf_printf(&text, "    %s: %s has %s\n",
                       spell_time(x4_json_int(closed, "time-ms"), time),
                       x4_json_text_or(closed, "by", ""), x4_json_text_or(closed, "how", ""));
    }
    buf_text(&text, "\n");
    spell_time(e->kept.time_ms, time);
    item = json_pack("{s:s%, s:s}", "day", time, strcspn(time, " "), "text", buf_cstr(&text));
    buf_free(&text);
    json_decref(entry);
    json_decref(cases);
    return item;
}

int answer_export(struct request *r)
{
    return fill_page(&(struct walk){r, .step = 1, .limit = SIZE_MAX, .show = exported});
}
