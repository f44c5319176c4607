/* SPDX-License-Identifier: Apache-2.0 */
/* Searches and exports the journal with a filter. The search skips entries that the text index
 * rules out, and uses the read-only database connection so that it does not block traffic. Each
 * page of results has a time limit, so that a search cannot delay operator commands. */
#include "prog/x400aftn/position/request.h"

#include "filter/term.h"
#include "prog/x400aftn/position/text_index.h"

enum { PAGE_MS = 200, PAGE_ROWS = 100, PAGE_OCTETS = 512 * KIB };
static const struct filter_field fields[] = {JOURNAL_FIELDS(JOURNAL_FIELD_ROW){NULL}};

struct walk {
    struct request *r;
    const struct filter *filter;
    int64_t first, last; /* the serials between which entries may match */
    int step;
    size_t limit;
    json_t *(*show)(const struct gateway *g, const struct entry *e);
    json_t *items;
    size_t octets; /* the total size of the messages in `items` */
};

static bool matches_term(void *row, size_t field, const struct filter_term *t)
{
    const struct entry *e = row;
    struct slice text;
    const bool is_content = field == BY_IPM || field == BY_TEXT;

    if (field == BY_SINCE || field == BY_UNTIL)
        return filter_number(t, e->kept.time_ms);
    if (is_content && t->field != field)
        return false; /* Contents are only searched if the term names their field explicitly. */
    for (size_t n = 0; entry_text(e, (enum entry_field)field, n, &text); n++) {
        if (filter_text(t, text))
            return true;
    }
    return false;
}

/* Finds the range of serials for a period. Entries are not in time order if the clock was set back,
 * so the query examines the first and last serial of each hour in the period. */
static const char serials_of_period[] =
    "WITH hours (h) AS (SELECT ?1 / 3600000 UNION ALL"
    " SELECT (SELECT min(hour) FROM journal WHERE hour > h) FROM hours WHERE h < ?2 / 3600000)"
    " SELECT ifnull(min((SELECT min(serial) FROM journal"
    "  WHERE hour = h AND (h > ?1 / 3600000 OR time_ms >= ?1))), 1 << 62),"
    " max((SELECT max(serial) FROM journal WHERE hour = h AND (h < ?2 / 3600000 OR time_ms <= ?2)))"
    " FROM hours";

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
    w->first = 1;
    w->last = journal_head(station_of(r->g)->journal).last;
    if (!since_ms && until_ms == INT64_MAX)
        return X4_OK;
    return state_row(state_reader(r->g->state),
                     SQL(serials_of_period, SQL_VAR(since_ms), SQL_VAR(until_ms)), NULL,
                     SQL_INTO(SQL_VAR(w->first), SQL_VAR(w->last)));
}

#define ROWS "SELECT serial, octets FROM journal WHERE " JOURNAL_LIVE " AND serial BETWEEN ? AND ?"

static struct query query_rest(const struct walk *w)
{
    return state_query(state_reader(w->r->g->state),
                       SQL(w->step > 0 ? ROWS " ORDER BY 1" : ROWS " ORDER BY 1 DESC",
                           JOURNAL_NOW(w->r->g), SQL_VAR(w->first), SQL_VAR(w->last)));
}

/* Text terms are tested on the raw octets first, which is much faster than parsing the message. */
static int add_if_matching(struct walk *w, int64_t serial, struct slice octets)
{
    struct arena arena;
    struct entry e;
    int error;

    for (const struct filter_term *t = w->filter->terms; t; t = t->next) {
        if (t->field == BY_TEXT && filter_text(t, octets) == t->negated)
            return X4_OK;
    }
    arena_init(&arena, POSITION_ARENA);
    error = entry_get(w->r->g, serial, &arena, &e);
    if (!error && filter_matches(w->filter, matches_term, &e)) {
        error = json_array_append_new(w->items, w->show(w->r->g, &e)) ? X4_ENOMEM : X4_OK;
        w->octets += octets.len;
    }
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int fill_page(struct walk *w)
{
    const int64_t deadline = clock_ms() + PAGE_MS;
    const int64_t cursor = x4_json_int(w->r->params, "cursor");
    int64_t *at = w->step > 0 ? &w->first : &w->last;
    int64_t serial = 0;
    bool is_full = false;
    bool has_more = false;
    bool is_cursor_ahead;
    struct slice octets = SLICE_NONE;
    struct candidates candidates;
    struct query rows;
    int error = begin_walk(w);

    if (error)
        return error;
    is_cursor_ahead = w->step > 0 ? cursor > *at : cursor < *at;
    if (cursor && is_cursor_ahead)
        *at = cursor;
    w->items = json_array();
    candidates_begin(&candidates, w->r->g, w->filter, *at, w->step);
    rows = query_rest(w);
    while (!error) {
        has_more = query_next(&rows, NULL, SQL_INTO(SQL_VAR(serial), SQL_BLOB(octets)));
        if (!has_more || is_full)
            break;
        *at = candidates_next(&candidates, serial);
        if (*at == serial) {
            error = add_if_matching(w, serial, octets);
        } else {
            error = query_end(&rows);
            rows = query_rest(w);
        }
        is_full = json_array_size(w->items) >= w->limit || w->octets >= PAGE_OCTETS ||
                  clock_ms() >= deadline;
    }
    *at = has_more ? serial : w->first - 1;
    w->r->answer = json_pack("{s:o, s:o?}", "items", w->items, "next",
                             has_more ? position_id_json(serial) : NULL);
    if (query_end(&rows))
        error = X4_EIO;
    if (candidates_end(&candidates))
        error = X4_EIO;
    return error;
}

/* ---- the search ------------------------------------------------------------------------------ */

static bool has_addressee(const struct aftn_message *m, struct slice address)
{
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (slice_eq(m->addressees[i], address))
            return true;
    }
    return false;
}

static bool has_all_addressees(const struct aftn_message *m, const struct aftn_message *of)
{
    for (size_t i = 0; i < of->addressee_count; i++) {
        if (!has_addressee(m, of->addressees[i]))
            return false;
    }
    return true;
}

/* A reply or a correction has a cause too, but is a message of its own. */
static bool repeats(const struct entry *copy, const struct entry *cause)
{
    const struct slice text = copy->message.text;
    const struct slice added = slice_from(text, cause->message.text.len);

    if (copy->kept.direction != cause->kept.direction || strcmp(copy->origin, cause->origin) != 0)
        return false;
    if (cause->form != AFTN_WHOLE || !slice_eq(copy->message.priority, cause->message.priority) ||
        !slice_eq(copy->message.optional_data, cause->message.optional_data))
        return false;
    if (added.len && !slice_eq(added, SLICE_LIT("\r\nDUPE")))
        return false;
    return slice_eq(slice_sub(text, 0, cause->message.text.len), cause->message.text);
}

/* Follows the chain of repetitions to its start, which may be outside the period of the search. */
static void add_originals(const struct gateway *g, const struct entry *e, json_t *row)
{
    int64_t serial = e->kept.cause;
    struct entry cause;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    while (serial && entry_get(g, serial, &arena, &cause) == X4_OK && repeats(e, &cause)) {
        json_object_set_new(row, "original", position_id_json(serial));
        if (has_all_addressees(&e->message, &cause.message) &&
            has_all_addressees(&cause.message, &e->message))
            json_object_set_new(row, "copy-of", position_id_json(serial));
        serial = cause.kept.cause < serial ? cause.kept.cause : 0;
        arena_reset(&arena);
    }
    arena_free(&arena);
}

static json_t *listed(const struct gateway *g, const struct entry *e)
{
    json_t *row = entry_json(e, false);
    const char *skip = bulk_skip_reason(e);

    if (skip)
        json_object_set_new(row, "bulk-skip", json_string(skip));
    else
        add_originals(g, e, row);
    return row;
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
                       position_format_time(x4_json_int(closed, "time-ms"), time),
                       x4_json_text_or(closed, "by", ""), x4_json_text_or(closed, "how", ""));
    }
    buf_text(&text, "\n");
    position_format_time(e->kept.time_ms, time);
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
