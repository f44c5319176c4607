/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a row for each distress message of the last minutes. Its key is the origin, the direction,
 * the time at which it is due, and the serial. A row stays until then even if all have
 * acknowledged, so that a repeated acknowledgement is not taken for that of another message with
 * the same origin. */
#include "prog/x400aftn/position/awaited.h"

#include "gateway/state/pack.h"
#include "prog/x400aftn/passage/conversion.h"

static const struct state_table table = {"distress", STATE_FOREVER};
/* The memos of other gateways' acknowledgements that have been counted here. */
static const struct state_table counted_table = {"counted", STATE_DAYS(2)};

static struct awaited unpack(struct slice key, struct slice value)
{
    struct awaited a = {key, slice_sub(key, 0, ORIGIN_SIZE - 1)};
    struct cursor numbers = cursor_make(slice_from(key, a.origin.len)), in = cursor_make(value);

    a.went = (enum journal_direction)unpack_number(&numbers, JOURNAL_IN, JOURNAL_OUT);
    a.due_ms = unpack_number(&numbers, 0, INT64_MAX);
    a.serial = unpack_number(&numbers, 0, INT64_MAX);
    a.addressees = unpack_octets(&in);
    a.owing = unpack_octets(&in);
    return a;
}

static int put(const struct gateway *g, struct slice key, struct slice addressees,
               const struct buf *owing)
{
    struct buf row;
    int error;

    buf_init(&row, PACKED_MAX);
    buf_fail(&row, owing->error);
    pack_octets(&row, addressees);
    pack_octets(&row, buf_view(owing));
    error = row.error ? row.error : state_put(g->state, &table, key, buf_view(&row));
    buf_free(&row);
    return error;
}

int awaited_add(const struct gateway *g, enum journal_direction went,
                const struct aftn_message *parts, size_t count, int64_t serial)
{
    struct buf key, all;
    int error;

    buf_init(&key, PACKED_MAX);
    buf_printf(&key, "%.*s %.*s", SLICE_ARG(parts->filing_time), SLICE_ARG(parts->originator));
    pack_number(&key, went);
    pack_number(&key, clock_wall_ms() + (int64_t)ACKNOWLEDGE_MINUTES * MINUTE_MS);
    pack_number(&key, serial);
    buf_init(&all, PACKED_MAX);
    for (const struct aftn_message *m = parts; m < parts + count; m++) {
        for (size_t i = 0; i < m->addressee_count; i++) {
            if (!slice_find(buf_view(&all), m->addressees[i]))
                buf_printf(&all, "%.*s ", SLICE_ARG(m->addressees[i]));
        }
    }
    error = key.error ? key.error : put(g, buf_view(&key), buf_view(&all), &all);
    buf_free(&key);
    buf_free(&all);
    return error;
}

/* ---- acknowledgements ------------------------------------------------------------------------ */

struct lookup {
    struct arena *arena; /* NULL: the row is not wanted */
    struct slice letters;
    enum journal_direction went;
    bool is_found;
    struct slice key, value;
    size_t rows;
    bool is_addressee, has_been_addressee;
};

static void keep(struct lookup *l, struct slice key, struct slice value)
{
    l->is_found = true;
    if (l->arena) {
        l->key = arena_dup(l->arena, key);
        l->value = arena_dup(l->arena, value);
    }
}

/* Keeps the newest message for which the letters owe, or else the newest. */
static bool find_debtor(void *ctx, struct slice key, struct slice value)
{
    const struct awaited a = unpack(key, value);
    struct lookup *l = ctx;

    if (a.went != l->went)
        return true;
    l->has_been_addressee |= slice_find(a.addressees, l->letters) != NULL;
    l->is_addressee = slice_find(a.owing, l->letters) != NULL;
    if (l->rows++ == 0 || l->is_addressee)
        keep(l, key, value);
    return !l->is_addressee;
}

/* A station, a deputy or a member of a list acknowledges under its own address. We then know for
 * whom it speaks only if there is a single addressee. Returns X4_ENOTFOUND if the letters are
 * not those of an addressee, and have not counted. */
static int settle(const struct gateway *g, enum journal_direction went, struct slice origin,
                  struct slice letters, bool may_be_deputy)
{
    struct arena arena;
    struct lookup l = {&arena, letters, went};
    struct awaited a;
    struct buf owing;
    int error;

    arena_init(&arena, POSITION_ARENA);
    buf_init(&owing, PACKED_MAX);
    error = state_scan(g->state, &table, origin, find_debtor, &l);
    a = unpack(l.key, l.value);
    for (struct slice word; l.is_addressee && (word = aftn_take_word(&a.owing)).len;) {
        if (!slice_eq(word, letters))
            buf_printf(&owing, "%.*s ", SLICE_ARG(word));
    }
    if (!error &&
        (l.is_addressee || (may_be_deputy && l.rows == 1 && a.addressees.len == AFTN_ADDRESS + 1)))
        error = l.key.p && l.value.p ? put(g, a.key, a.addressees, &owing) : X4_ENOMEM;
    else if (!error && !l.has_been_addressee)
        error = X4_ENOTFOUND;
    buf_free(&owing);
    arena_free(&arena);
    return error;
}

bool awaited_has(const struct gateway *g, enum journal_direction went, const char *origin)
{
    struct lookup l = {NULL, SLICE_LIT(" "), went};

    return !state_scan(g->state, &table, slice_str(origin), find_debtor, &l) && l.is_found;
}

/* ---- acknowledgements on another circuit ----------------------------------------------------- */

static const char *memo_key(enum journal_direction went, struct slice origin, struct arena *arena)
{
    return arena_printf(arena, "acknowledged %s %.*s", went == JOURNAL_IN ? "in" : "out",
                        SLICE_ARG(origin));
}

/* A memo has the letters, a question mark if they may be a deputy's, and then what tells it from
 * all others. */
int awaited_settle(const struct gateway *g, enum journal_direction went, const char *origin,
                   struct slice letters, bool may_be_deputy)
{
    struct mtcu_memo memo = {.expires_ms = clock_wall_ms() + DAY_MS};
    int error = settle(g, went, slice_str(origin), letters, may_be_deputy);
    struct arena arena;

    if (error != X4_ENOTFOUND)
        return error;
    arena_init(&arena, POSITION_ARENA);
    memo.key = memo_key(went, slice_str(origin), &arena);
    memo.id = arena_printf(&arena, "%.*s%s %s %lld", SLICE_ARG(letters), may_be_deputy ? "?" : "",
                           origin, (long long)memo.expires_ms);
    memo.data = slice_str(memo.id);
    error = memo.key && memo.id ? conversion_remember(g->state, &memo) : X4_ENOMEM;
    arena_free(&arena);
    return error;
}

/* Each counts once, because two messages may have the same origin. */
int awaited_ask_siblings(const struct gateway *g, const struct awaited *a, struct arena *arena)
{
    const char *key = memo_key(a->went, a->origin, arena);
    struct loan loan;
    struct slice row;
    int error = X4_OK;

    if (!key)
        return X4_ENOMEM;
    siblings_ask(g, key, arena, &loan);
    state_begin(g->state);
    for (int i = 0; !error && i < loan.count; i++) {
        if (state_get(g->state, &counted_table, loan.data[i], arena, &row) != X4_ENOTFOUND)
            continue;
        error = settle(g, a->went, a->origin, slice_sub(loan.data[i], 0, AFTN_ADDRESS),
                       slice_has_prefix(slice_from(loan.data[i], AFTN_ADDRESS), "?"));
        if (!error || error == X4_ENOTFOUND)
            error = state_put(g->state, &counted_table, loan.data[i], SLICE_LIT(""));
    }
    return state_end(g->state, error);
}

/* ---- what is due ----------------------------------------------------------------------------- */

static bool find_due(void *ctx, struct slice key, struct slice value)
{
    struct lookup *l = ctx;

    if (unpack(key, value).due_ms <= clock_wall_ms())
        keep(l, key, value);
    return !l->is_found;
}

int awaited_find_due(const struct gateway *g, struct arena *arena, struct awaited *out)
{
    struct lookup l = {arena};
    const int error = state_scan(g->state, &table, SLICE_LIT(""), find_due, &l);

    if (error || !l.is_found)
        return error ? error : X4_ENOTFOUND;
    *out = unpack(l.key, l.value);
    return l.key.p && l.value.p ? X4_OK : X4_ENOMEM;
}

int awaited_take(const struct gateway *g, struct arena *arena, struct awaited *a)
{
    struct slice row;
    const int error = state_get(g->state, &table, a->key, arena, &row);

    if (error)
        return error;
    *a = unpack(a->key, row);
    return state_delete(g->state, &table, a->key);
}
