/* SPDX-License-Identifier: Apache-2.0 */
/* Writes and reads the summaries of the journal. One has the period of its block, and a Bloom
 * filter of the "runs" in its entries: each six characters that follow each other in a text. So any
 * part of a text can be looked for. The filter may claim a run that is not there, which only costs
 * time, but never denies one that is. */
#include "prog/x400aftn/position/summaries.h"

#include "base/hash.h"
#include "filter/term.h"
#include "gateway/core/connection.h"
#include "gateway/state/pack.h"
#include "prog/x400aftn/position/position.h"
#include "text/ascii_text.h"
#include "text/caseless.h"

#include <stdio.h>

/* The stored summaries depend on RUN, BITS_OF_RUN and hash_run(). Whoever changes those gives both
 * tables other names. */
enum { RUN = 6, BITS_OF_RUN = 4, OCTETS_MOST = 64 * KIB, OCTETS_LEAST = 64, KEY_SIZE = 24 };
#define SUMMARIES "summary"
static const struct state_table blocks_done = {"summaries", STATE_FOREVER};

struct summary {
    int64_t first_ms, last_ms;
    size_t octets; /* a power of two */
    uint8_t bits[OCTETS_MOST];
};

static struct slice key_of(int64_t block, char key[KEY_SIZE])
{
    snprintf(key, KEY_SIZE, "%012lld", (long long)block);
    return slice_str(key);
}

/* Addressees are kept apart from the rest, because a station that sends all day may get little. */
static uint64_t hash_run(struct slice run, bool is_addressee)
{
    return hash_caseless(hash_unit(HASH_START, is_addressee), run);
}

/* Returns the next bit of a run. The low bits of the hash alone are too much alike. */
static size_t next_bit(uint64_t *hash, size_t octets)
{
    *hash = (*hash ^ *hash >> 32) * UINT64_C(0x9e3779b97f4a7c15);
    return (size_t)(*hash >> 32) & (octets * 8 - 1);
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool has_run(struct slice bits, uint64_t hash)
{
    for (int i = 0; i < BITS_OF_RUN; i++) {
        const size_t bit = next_bit(&hash, bits.len);

        if (!(bits.p[bit / 8] & 1 << bit % 8))
            return false;
    }
    return true;
}

static bool has_pattern(struct slice bits, struct slice pattern, bool is_addressee)
{
    for (size_t at = 0; at + RUN <= pattern.len; at++) {
        const struct slice run = slice_sub(pattern, at, RUN);

        if (!memchr(run.p, '*', RUN) && !has_run(bits, hash_run(run, is_addressee)))
            return false;
    }
    return true;
}

static bool may_have(struct slice bits, size_t field, struct slice value)
{
    if (field == BY_SINCE || field == BY_UNTIL || entry_field_is_contents(field))
        return true;
    if (field == BY_PRIORITY)
        return slice_find(value, SLICE_LIT("*")) || has_run(bits, hash_run(value, false));
    return has_pattern(bits, value, field == BY_TO) ||
           (field == FILTER_ANY_FIELD && has_pattern(bits, value, true));
}

bool summary_rules_out(const struct gateway *g, int64_t serial, const struct filter *filter,
                       struct arena *arena)
{
    struct cursor row = {.pos = 0};
    int64_t first_ms, last_ms, since_ms, until_ms;
    char key[KEY_SIZE];
    struct slice bits;

    row.error = state_get(g->state, &(struct state_table){SUMMARIES},
                          key_of(serial / BLOCK_ENTRIES, key), arena, &row.in);
    first_ms = unpack_number(&row, 0, INT64_MAX);
    last_ms = unpack_number(&row, 0, INT64_MAX);
    bits = unpack_octets(&row);
    if (row.error || !bits.len)
        return false;
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        const struct filter_value *value = term->values;

        while (value && !may_have(bits, term->field, value->caseless))
            value = value->next;
        if (!value && !term->negated)
            return true;
    }
    filter_period(filter, &since_ms, &until_ms);
    return last_ms < since_ms || first_ms > until_ms;
}

/* ---- writing --------------------------------------------------------------------------------- */

static void add_run(struct summary *s, uint64_t hash)
{
    for (int i = 0; i < BITS_OF_RUN; i++) {
        const size_t bit = next_bit(&hash, s->octets);

        s->bits[bit / 8] |= (uint8_t)(1 << bit % 8);
    }
}

static int add_text(struct summary *s, struct slice text, bool is_addressee)
{
    struct buf folded;
    int error;

    buf_init(&folded, POSITION_ARENA);
    if (!text_is_ascii(text)) {
        caseless_put(text, &folded);
        text = buf_view(&folded);
    }
    for (size_t at = 0; at + RUN <= text.len; at++)
        add_run(s, hash_run(slice_sub(text, at, RUN), is_addressee));
    error = folded.error;
    buf_free(&folded);
    return error;
}

static int add_entry(struct summary *s, const struct entry *e)
{
    struct slice text;
    int error = X4_OK;

    s->first_ms = e->kept.time_ms < s->first_ms ? e->kept.time_ms : s->first_ms;
    s->last_ms = e->kept.time_ms > s->last_ms ? e->kept.time_ms : s->last_ms;
    add_run(s, hash_run(e->message.priority, false));
    for (enum entry_field field = 0; field < ENTRY_FIELDS; field++) {
        for (size_t n = 0;
             !error && !entry_field_is_contents(field) && entry_text(e, field, n, &text); n++)
            error = add_text(s, text, field == BY_TO);
    }
    return error;
}

/* Lays one half of the filter over the other while less than a quarter of its bits are set. It then
 * claims at most one in 27 of the runs that are not there. */
static void shrink(struct summary *s)
{
    while (s->octets > OCTETS_LEAST) {
        size_t set = 0;

        for (size_t i = 0; i < s->octets; i++)
            set += (size_t)__builtin_popcount(s->bits[i]);
        if (set >= s->octets * 8 / 4)
            return;
        s->octets /= 2;
        for (size_t i = 0; i < s->octets; i++)
            s->bits[i] |= s->bits[s->octets + i];
    }
}

/* The row fails if an entry cannot be read, because the search must then say so. */
static void sum_up(const struct gateway *g, int64_t block, struct buf *row)
{
    struct summary s = {.first_ms = INT64_MAX, .octets = OCTETS_MOST};
    struct arena arena;
    struct entry e;

    arena_init(&arena, POSITION_ARENA);
    for (int i = 0; i < BLOCK_ENTRIES && !row->error; i++) {
        const int error = entry_get(g, block * BLOCK_ENTRIES + i, &arena, &e);

        if (error != X4_ENOTFOUND)
            buf_fail(row, error ? error : add_entry(&s, &e));
        arena_reset(&arena);
    }
    arena_free(&arena);
    shrink(&s);
    pack_number(row, s.first_ms);
    pack_number(row, s.last_ms);
    pack_octets(row, slice_make(s.bits, s.octets));
}

static int write_summary(const struct gateway *g, int64_t block)
{
    char key[KEY_SIZE];
    struct buf row;

    buf_init(&row, PACKED_MAX);
    sum_up(g, block, &row);
    state_begin(g->state);
    if (!row.error)
        state_put(g->state, &(struct state_table){SUMMARIES, entries_retention_ms(g)},
                  key_of(block, key), buf_view(&row));
    buf_free(&row);
    state_add(g->state, &blocks_done, SLICE_NONE, 1);
    return state_end(g->state, X4_OK);
}

void position_keep_summing_up(const struct gateway *g)
{
    int64_t block = -1, next_at = 0; /* The block is negative until the state has told it. */

    while (connection_is_quiet(g->stop, next_at)) {
        const struct journal_head head = journal_head(station_of(g)->journal);
        /* An unconfirmed entry is not final, because a restore changes its action. */
        const int64_t whole = (head.unconfirmed ? head.unconfirmed : head.last + 1) / BLOCK_ENTRIES;

        if (block < 0 && whole)
            block = state_add(g->state, &blocks_done, SLICE_NONE, 0);
        if (block >= 0 && block < whole && !write_summary(g, block))
            block++;
        else
            next_at = clock_ms() + SECOND_MS;
    }
}
