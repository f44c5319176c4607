/* SPDX-License-Identifier: Apache-2.0 */
/* Stores the span of journal entries that the case of an outage covers, and lists its messages. */
#include "prog/x400aftn/position/in_doubt.h"

#include "gateway/state/pack.h"
#include "prog/x400aftn/position/position.h"

#include <stdio.h>

enum { LISTED_MAX = 100, KEY_SIZE = sizeof("-9223372036854775808") };

static struct state_table spans_table(const struct gateway *g)
{
    return (struct state_table){"in-doubt", STATE_DAYS(conf_int(&g->node, "journal-retention"))};
}

static struct slice key_of(int64_t case_id, char key[KEY_SIZE])
{
    snprintf(key, KEY_SIZE, "%lld", (long long)case_id);
    return slice_str(key);
}

struct journal_span in_doubt_span(const struct gateway *g, int64_t case_id)
{
    const struct state_table table = spans_table(g);
    struct journal_span span = {0, 0};
    char key[KEY_SIZE];
    struct arena arena;
    struct slice row;

    arena_init(&arena, POSITION_ARENA);
    if (state_get(g->state, &table, key_of(case_id, key), &arena, &row) == X4_OK) {
        struct cursor in = cursor_make(row);

        span.after = unpack_number(&in, 0, INT64_MAX);
        span.last = unpack_number(&in, 0, INT64_MAX);
    }
    arena_free(&arena);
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

int in_doubt_note_closing(const struct gateway *g, int64_t case_id)
{
    struct journal *journal = station_of(g)->journal;
    const int64_t newest = journal_begin(journal)->last;
    const struct journal_span span = {newest, in_doubt_span(g, case_id).last};

    return journal_end(journal, in_doubt_store(g, case_id, span));
}

/* Returns X4_ESTATE if the case is closed, or has since expired. */
static int check_open(const struct gateway *g, int64_t case_id)
{
    const int error = state_row(
        g->state, SQL("SELECT 1 FROM cases WHERE id = ? AND is_open = 1", SQL_VAR(case_id)), NULL,
        NULL);

    return error == X4_ENOTFOUND ? X4_ESTATE : error;
}

static int open_follow_up(const struct gateway *g, int64_t closed_id, struct journal_span span)
{
    struct why words;
    int64_t id;

    if (!channel_has_in_doubt(station_of(g)->channel, span))
        return X4_OK;
    why_set(&words, X4_OK,
            "The outage has ended. Messages that were sent after case %lld was closed may have "
            "been lost.",
            (long long)closed_id);
    return position_doubt(g, CHANNEL_IN_DOUBT, span, words.text, &id);
}

int position_limit_doubt(const struct gateway *g, int64_t case_id, int64_t last)
{
    struct journal_span span = in_doubt_span(g, case_id);
    const int error = check_open(g, case_id);

    if (last < span.last)
        span.last = last;
    if (error == X4_ESTATE)
        return open_follow_up(g, case_id, span);
    return error ? error : in_doubt_store(g, case_id, span);
}

int position_close_doubt(const struct gateway *g, int64_t case_id, const char *how)
{
    const int error = check_open(g, case_id);

    return error ? error : case_close(g, case_id, "x400aftn", how);
}

bool in_doubt_has_messages(const struct gateway *g, int64_t case_id)
{
    return channel_has_in_doubt(station_of(g)->channel, in_doubt_span(g, case_id));
}

static void print_list(const struct gateway *g, struct journal_span span, struct buf *out)
{
    struct journal_entry entry;
    char id[AFTN_ID_TEXT];
    struct arena arena;
    int count = 0;
    int error;

    arena_init(&arena, POSITION_ARENA);
    while ((error = channel_next_in_doubt(station_of(g)->channel, &span, &arena, &entry)) ==
           X4_OK) {
        if (count == LISTED_MAX)
            break;
        buf_printf(out, "%s%s", count ? ", " : "", aftn_id_print(entry.id, id));
        count++;
    }
    arena_free(&arena);
    if (error == X4_OK)
        buf_text(out, ", and later ones");
    else if (error != X4_ENOTFOUND)
        buf_fail(out, error);
    else if (!count)
        buf_text(out, "none");
}

void in_doubt_describe(const struct gateway *g, struct position_case *c, struct arena *arena)
{
    struct journal_span span;
    const char *longer;
    struct buf text;

    if (c->closed_ms || !(case_kind_of(c)->offers & OFFER_IN_DOUBT))
        return;
    span = in_doubt_span(g, c->id);
    if (!span.last)
        return;
    buf_init(&text, POSITION_ARENA);
    buf_printf(&text, "%s Messages in doubt that have not been repeated: ", c->text);
    print_list(g, span, &text);
    buf_text(&text, ".");
    longer = text.error ? NULL : arena_str(arena, buf_view(&text));
    if (longer)
        c->text = longer;
    buf_free(&text);
}
