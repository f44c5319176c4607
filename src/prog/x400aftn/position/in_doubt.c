/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the span of journal entries that the case of an outage covers, and lists its messages. */
#include "prog/x400aftn/position/in_doubt.h"

#include "gateway/state/pack.h"
#include "prog/x400aftn/position/position.h"

#include <stdio.h>
#include <stdlib.h>

enum { LISTED_MAX = 100, KEY_SIZE = sizeof("-9223372036854775808") };

static int64_t retention_ms(const struct gateway *g)
{
    return STATE_DAYS(conf_int(&g->node, "journal-retention"));
}

static struct state_table spans_table(const struct gateway *g)
{
    return (struct state_table){"in-doubt", retention_ms(g)};
}

static struct slice key_of(int64_t case_id, char key[KEY_SIZE])
{
    snprintf(key, KEY_SIZE, "%lld", (long long)case_id);
    return slice_str(key);
}

static int read_span(const struct gateway *g, int64_t case_id, struct journal_span *out)
{
    const struct state_table table = spans_table(g);
    char key[KEY_SIZE];
    struct arena arena;
    struct slice row;
    int error;

    *out = (struct journal_span){0, 0};
    arena_init(&arena, POSITION_ARENA);
    error = state_get(g->state, &table, key_of(case_id, key), &arena, &row);
    if (!error) {
        struct cursor in = cursor_make(row);

        out->after = unpack_number(&in, 0, INT64_MAX);
        out->last = unpack_number(&in, 0, INT64_MAX);
    }
    arena_free(&arena);
    return error;
}

struct journal_span in_doubt_span(const struct gateway *g, int64_t case_id)
{
    struct journal_span span;

    (void)read_span(g, case_id, &span);
    return span;
}

int in_doubt_store(const struct gateway *g, int64_t case_id, struct journal_span span)
{
    const struct state_table table = spans_table(g);
    char key[KEY_SIZE];
    struct buf row;
    int error;

    buf_init(&row, PACKED_MAX);
    pack_number(&row, span.after);
    pack_number(&row, span.last);
    error = row.error;
    if (!error)
        error = state_put(g->state, &table, key_of(case_id, key), buf_view(&row));
    buf_free(&row);
    return error;
}

/* A message that is still unconfirmed has not been listed yet, so it stays in the span. */
int in_doubt_abandon(const struct gateway *g, int64_t case_id)
{
    struct journal *journal = station_of(g)->journal;
    const int64_t newest = journal_begin(journal)->last;
    const int64_t unconfirmed = journal_oldest_unconfirmed(journal);
    const int count = in_doubt_count(g, case_id);
    struct journal_span span = in_doubt_span(g, case_id);
    const int64_t last_confirmed = unconfirmed ? unconfirmed - 1 : newest;
    int error;

    if (last_confirmed > span.after)
        span.after = last_confirmed;
    error = journal_end(journal, count < 0 ? count : in_doubt_store(g, case_id, span));
    return error ? error : count;
}

/* ---- following an outage --------------------------------------------------------------------- */

/* Returns X4_ESTATE if the case is closed, or has since expired. */
static int check_open(const struct gateway *g, int64_t case_id)
{
    const int error = state_row(
        g->state, SQL("SELECT 1 FROM cases WHERE id = ? AND is_open = 1", SQL_VAR(case_id)), NULL,
        NULL);

    return error == X4_ENOTFOUND ? X4_ESTATE : error;
}

/* Replaces *case_id, which is a closed case, if messages of the span are in doubt. */
static int open_follow_up(const struct gateway *g, int64_t *case_id, struct journal_span span)
{
    struct why words;

    if (!channel_has_in_doubt(station_of(g)->channel, span))
        return X4_OK;
    why_set(&words, X4_OK,
            "The outage continued after case %lld was closed. The messages that were sent since "
            "then may have been lost.",
            (long long)*case_id);
    return position_doubt(g, CHANNEL_IN_DOUBT, span, words.text, case_id);
}

int position_renew_doubt(const struct gateway *g, int64_t *case_id)
{
    const int error = check_open(g, *case_id);

    return error == X4_ESTATE ? open_follow_up(g, case_id, in_doubt_span(g, *case_id)) : error;
}

int position_limit_doubt(const struct gateway *g, int64_t case_id, int64_t last)
{
    struct journal_span span = in_doubt_span(g, case_id);
    const int error = check_open(g, case_id);

    if (last < span.last)
        span.last = last;
    if (error == X4_ESTATE)
        return open_follow_up(g, &case_id, span);
    return error ? error : in_doubt_store(g, case_id, span);
}

int position_close_doubt(const struct gateway *g, int64_t case_id, const char *how)
{
    const int error = check_open(g, case_id);

    return error ? error : case_close(g, case_id, "x400aftn", how);
}

/* ---- the list -------------------------------------------------------------------------------- */

bool in_doubt_has_messages(const struct gateway *g, int64_t case_id)
{
    struct journal_span span;
    const int error = read_span(g, case_id, &span);

    if (error)
        return error != X4_ENOTFOUND;
    return channel_has_in_doubt(station_of(g)->channel, span);
}

void in_doubt_begin(struct in_doubt_list *list, const struct gateway *g, int64_t case_id)
{
    *list = (struct in_doubt_list){.channel = station_of(g)->channel, .wants_distress = true};
    arena_init(&list->arena, POSITION_ARENA);
    list->error = read_span(g, case_id, &list->whole);
    list->rest = list->whole;
}

bool in_doubt_next(struct in_doubt_list *list)
{
    while (!list->error) {
        struct journal_entry kept;

        list->error = channel_next_in_doubt(list->channel, &list->rest, &list->arena, &kept);
        if (list->error == X4_ENOTFOUND && list->wants_distress) {
            list->wants_distress = false;
            list->rest = list->whole;
            list->error = X4_OK;
            continue;
        }
        if (!list->error)
            list->error = entry_read(&kept, &list->arena, &list->entry);
        if (!list->error && aftn_is_distress(&list->entry.message) == list->wants_distress)
            return true;
    }
    return false;
}

int in_doubt_end(struct in_doubt_list *list)
{
    arena_free(&list->arena);
    return list->error == X4_ENOTFOUND ? X4_OK : list->error;
}

int in_doubt_count(const struct gateway *g, int64_t case_id)
{
    struct in_doubt_list list;
    int count = 0;
    int error;

    in_doubt_begin(&list, g, case_id);
    while (in_doubt_next(&list))
        count++;
    error = in_doubt_end(&list);
    return error ? error : count;
}

bool in_doubt_has_distress(const struct gateway *g, const struct position_case *c)
{
    struct in_doubt_list list;
    bool has_distress;

    if (c->closed_ms || !(case_kind_of(c)->offers & OFFER_IN_DOUBT))
        return false;
    in_doubt_begin(&list, g, c->id);
    has_distress = in_doubt_next(&list) && list.wants_distress;
    return in_doubt_end(&list) != X4_OK || has_distress;
}

static size_t find_open_cases(const struct gateway *g, int64_t ids[CASE_IDS])
{
    struct query q =
        state_query(state_reader(g->state), SQL("SELECT id, kind FROM cases WHERE is_open = 1"));
    struct position_case c = {.kind = ""};
    size_t count = 0;

    while (count < CASE_IDS && query_next(&q, NULL, SQL_INTO(SQL_VAR(c.id), SQL_VAR(c.kind)))) {
        if (case_kind_of(&c)->offers & OFFER_IN_DOUBT)
            ids[count++] = c.id;
    }
    query_end(&q);
    return count;
}

bool in_doubt_is_listed(const struct gateway *g, int64_t serial)
{
    int64_t ids[CASE_IDS];
    const size_t count = find_open_cases(g, ids);

    for (size_t i = 0; i < count; i++) {
        const struct journal_span span = in_doubt_span(g, ids[i]);

        if (serial > span.after && serial <= span.last)
            return channel_has_in_doubt(station_of(g)->channel,
                                        (struct journal_span){serial - 1, serial});
    }
    return false;
}

/* Returns the API's type AftnListed, or NULL if no message is listed. */
static json_t *listed_json(const struct gateway *g, const struct position_case *c)
{
    json_auto_t *messages = json_array();
    struct in_doubt_list list;
    int total = 0;
    int distress = 0;

    in_doubt_begin(&list, g, c->id);
    for (; in_doubt_next(&list); total++) {
        distress += list.wants_distress;
        if (total < LISTED_MAX)
            json_array_append_new(messages, entry_json(&list.entry, false));
    }
    if (in_doubt_end(&list) || !total)
        return NULL;
    return json_pack("{s:o, s:i, s:i, s:O}", "cause", position_text_json(slice_str(c->text)),
                     "total", total, "distress", distress, "messages", messages);
}

/* The text repeats the list, for the copy in the mailbox and for clients that show only the text.
 */
static json_t *text_with_list(const json_t *listed)
{
    const json_t *messages = json_object_get(listed, "messages");
    const long long unshown = x4_json_int(listed, "total") - (long long)json_array_size(messages);
    struct buf text;
    json_t *value;

    buf_init(&text, POSITION_ARENA);
    buf_printf(&text, "%s Messages in doubt that have not been repeated:",
               x4_json_text_or(listed, "cause", ""));
    JSON_FOR_AT(i, m, messages)
        buf_printf(&text, "%s %s (%s %s)", i ? "," : "", x4_json_text_or(m, "number", "unnumbered"),
                   x4_json_text_or(m, "priority", ""), x4_json_text_or(m, "origin", ""));
    if (unshown)
        buf_printf(&text, ", and %lld more", unshown);
    buf_text(&text, ".");
    value = json_string(buf_cstr(&text));
    buf_free(&text);
    return value;
}

json_t *in_doubt_case_json(const struct gateway *g, const struct position_case *c)
{
    const bool may_list = !c->closed_ms && (case_kind_of(c)->offers & OFFER_IN_DOUBT);
    json_t *listed = may_list ? listed_json(g, c) : NULL;
    json_t *shown = case_json(c);

    if (!listed)
        return shown;
    if (x4_json_int(listed, "distress"))
        json_object_set_new(shown, "title",
                            json_sprintf("%s: DISTRESS (SS) IS IN DOUBT", case_kind_of(c)->title));
    json_object_set_new(shown, "text", text_with_list(listed));
    json_object_set_new(shown, "listed", listed);
    return shown;
}

/* ---- the regular review ---------------------------------------------------------------------- */

/* The span of an outage that has not ended may still get messages, and a silence needs its alarm
 * for as long as it lasts. A message that is unconfirmed is listed once it counts as sent. */
static bool may_list_more(struct journal *journal, struct journal_span span)
{
    const int64_t unconfirmed = journal_oldest_unconfirmed(journal);

    return span.last == INT64_MAX || (unconfirmed && unconfirmed <= span.last);
}

static void close_if_empty(const struct gateway *g, int64_t case_id)
{
    struct journal *journal = station_of(g)->journal;
    struct journal_span span;
    int error = X4_OK;

    journal_begin(journal);
    if (read_span(g, case_id, &span) == X4_OK && !may_list_more(journal, span) &&
        !channel_has_in_doubt(station_of(g)->channel, span))
        error = position_close_doubt(g, case_id, "closed it, because no message is left in doubt");
    journal_end(journal, error);
}

static void postpone_expiry(const struct gateway *g, int64_t case_id)
{
    struct journal *journal = station_of(g)->journal;
    struct in_doubt_list list;

    journal_begin(journal);
    in_doubt_begin(&list, g, case_id);
    if (!list.error)
        list.error = in_doubt_store(g, case_id, list.whole);
    while (in_doubt_next(&list))
        journal_put(journal, &list.entry.kept);
    journal_end(journal, in_doubt_end(&list));
}

void in_doubt_review(const struct gateway *g, struct in_doubt_review *review)
{
    const bool is_renewal_due = llabs(clock_wall_ms() - review->renewed_ms) >= HOUR_MS;
    int64_t ids[CASE_IDS];
    size_t count;

    if (clock_ms() < review->due_at)
        return;
    review->due_at = clock_ms() + SECOND_MS;
    if (is_renewal_due)
        review->renewed_ms = clock_wall_ms();
    count = find_open_cases(g, ids);
    for (size_t i = 0; i < count; i++) {
        if (is_renewal_due)
            postpone_expiry(g, ids[i]);
        close_if_empty(g, ids[i]);
    }
}
