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

int position_limit_doubt(const struct gateway *g, int64_t case_id, int64_t last)
{
    const struct journal_span span = in_doubt_span(g, case_id);

    if (last >= span.last)
        return X4_OK;
    return in_doubt_store(g, case_id, (struct journal_span){span.after, last});
}

bool in_doubt_has_messages(const struct gateway *g, int64_t case_id)
{
    struct journal_span span = in_doubt_span(g, case_id);
    struct journal_entry entry;
    struct arena arena;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = channel_next_in_doubt(station_of(g)->channel, &span, &arena, &entry);
    arena_free(&arena);
    return error == X4_OK;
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
