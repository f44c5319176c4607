/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a row in the table "distress" for each recent distress message. The row remains until its
 * deadline even if all addressees have acknowledged, so that a repeated acknowledgement is not
 * attributed to another message with the same origin. */
#include "prog/x400aftn/position/awaited.h"

#include "base/units.h"
#include "prog/x400aftn/passage/conversion.h"

/* Records which acknowledgements from other gateways have already been counted here. */
static const struct state_table counted_table = {"counted", STATE_DAYS(2)};

int awaited_add(const struct gateway *g, enum journal_direction went,
                const struct aftn_message *parts, size_t count, int64_t serial)
{
    struct slice addressees;
    struct buf all;
    int error;

    buf_init(&all, POSITION_ARENA);
    for (const struct aftn_message *m = parts; m < parts + count; m++) {
        for (size_t i = 0; i < m->addressee_count; i++) {
            if (!slice_find(buf_view(&all), m->addressees[i]))
                buf_printf(&all, "%.*s ", SLICE_ARG(m->addressees[i]));
        }
    }
    addressees = buf_view(&all);
    error = all.error;
    if (!error)
        error = state_run(
            g->state, SQL("REPLACE INTO distress VALUES (? || ' ' || ?, ?, ?, ?, ?6, ?6)",
                          SQL_VAR(parts->filing_time), SQL_VAR(parts->originator), SQL_VAR(went),
                          SQL_INT(clock_wall_ms() + (int64_t)ACKNOWLEDGE_MINUTES * MINUTE_MS),
                          SQL_VAR(serial), SQL_VAR(addressees)));
    buf_free(&all);
    return error;
}

/* ---- acknowledgements ------------------------------------------------------------------------ */

/* Records an acknowledgement from the AFTN address `letters`. A station, a forwarding recipient or
 * a list member acknowledges with its own address, which can only be attributed if the message has
 * a single addressee. Returns X4_ENOTFOUND if the acknowledgement matches no addressee. */
static int record_acknowledgement(const struct gateway *g, enum journal_direction went,
                                  struct slice origin, struct slice letters, bool may_be_forwarded)
{
    bool is_awaited = false;
    bool is_single = false;
    bool is_addressee = false;
    int64_t row = 0;
    /* Select the newest message that is still waiting for this address, or else the newest
     * message. */
    const int error = state_row(
        g->state,
        SQL("SELECT rowid, instr(awaited, ?1) > 0, sum(length(addressees)) OVER () = 9,"
            " max(instr(addressees, ?1)) OVER () FROM distress WHERE origin = ? AND direction = ?"
            " ORDER BY 2 DESC, due_ms DESC, serial DESC",
            SQL_VAR(letters), SQL_VAR(origin), SQL_VAR(went)),
        NULL,
        SQL_INTO(SQL_VAR(row), SQL_VAR(is_awaited), SQL_VAR(is_single), SQL_VAR(is_addressee)));

    if (is_awaited)
        return state_run(g->state, SQL("UPDATE distress SET awaited = ltrim(replace(' ' || awaited,"
                                       " ' ' || ? || ' ', ' ')) WHERE rowid = ?",
                                       SQL_VAR(letters), SQL_VAR(row)));
    if (may_be_forwarded && is_single)
        return state_run(g->state,
                         SQL("UPDATE distress SET awaited = '' WHERE rowid = ?", SQL_VAR(row)));
    if (error)
        return error;
    return is_addressee ? X4_OK : X4_ENOTFOUND;
}

bool awaited_has(const struct gateway *g, enum journal_direction went, const char *origin)
{
    return !state_row(g->state,
                      SQL("SELECT 1 FROM distress WHERE origin = ? AND direction = ?",
                          SQL_VAR(origin), SQL_VAR(went)),
                      NULL, NULL);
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
                   struct slice letters, bool may_be_forwarded)
{
    struct mtcu_memo memo = {.expires_ms = clock_wall_ms() + DAY_MS};
    int error = record_acknowledgement(g, went, slice_str(origin), letters, may_be_forwarded);
    struct arena arena;

    if (error != X4_ENOTFOUND)
        return error;
    arena_init(&arena, POSITION_ARENA);
    memo.key = memo_key(went, slice_str(origin), &arena);
    memo.id = arena_printf(&arena, "%.*s%s %s %lld", SLICE_ARG(letters),
                           may_be_forwarded ? "?" : "", origin, (long long)memo.expires_ms);
    memo.data = slice_str(memo.id);
    error = memo.key && memo.id ? conversion_remember(g->state, &memo) : X4_ENOMEM;
    arena_free(&arena);
    return error;
}

/* Each counts once, because two messages may have the same origin. */
int awaited_ask_siblings(const struct gateway *g, const struct awaited *a, struct arena *arena)
{
    const char *key = memo_key(a->went, a->origin, arena);
    struct sibling_memos sibling_memos;
    struct slice row;
    int error = X4_OK;

    if (!key)
        return X4_ENOMEM;
    siblings_ask(g, key, arena, &sibling_memos);
    state_begin(g->state);
    for (int i = 0; !error && i < sibling_memos.count; i++) {
        if (state_get(g->state, &counted_table, sibling_memos.data[i], arena, &row) != X4_ENOTFOUND)
            continue;
        error = record_acknowledgement(
            g, a->went, a->origin, slice_sub(sibling_memos.data[i], 0, AFTN_ADDRESS),
            slice_has_prefix(slice_from(sibling_memos.data[i], AFTN_ADDRESS), "?"));
        if (!error || error == X4_ENOTFOUND)
            error = state_put(g->state, &counted_table, sibling_memos.data[i], SLICE_LIT(""));
    }
    return state_end(g->state, error);
}

/* ---- expired deadlines ----------------------------------------------------------------------- */

/* These deadlines raise alarms, so they do not wait after a jump of the clock. A deadline that is
 * far in the future was set before the clock went back, and counts as due. */
int awaited_find_due(const struct gateway *g, struct arena *arena, struct awaited *out)
{
    return state_row(g->state,
                     SQL("SELECT rowid, origin, direction, serial, awaited FROM distress"
                         " WHERE due_ms <= ?1 OR due_ms > ?1 + ?2",
                         SQL_NOW, SQL_INT(2 * ACKNOWLEDGE_MINUTES * MINUTE_MS)),
                     arena,
                     SQL_INTO(SQL_VAR(out->row), SQL_VAR(out->origin), SQL_VAR(out->went),
                              SQL_VAR(out->serial), SQL_VAR(out->missing)));
}

int awaited_take(const struct gateway *g, struct arena *arena, struct awaited *a)
{
    const int error =
        state_row(g->state, SQL("SELECT awaited FROM distress WHERE rowid = ?", SQL_VAR(a->row)),
                  arena, SQL_INTO(SQL_VAR(a->missing)));

    if (error)
        return error;
    return state_run(g->state, SQL("DELETE FROM distress WHERE rowid = ?", SQL_VAR(a->row)));
}
