/* SPDX-License-Identifier: Apache-2.0 */
/* Detects large jumps of the wall clock, and decides what may expire (clock_guard.h). */
#include "base/clock_guard.h"

#include "base/duration.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    /* After a restart, the time since the last save looks like downtime. */
    SAVE_EVERY_MS = 10 * MINUTE_MS,
    SAVE_WHILE_WAITING_MS = MINUTE_MS,
};

/* Saved values beyond this limit, about 36,000 years, are damaged, and could overflow. */
#define SAVED_MAX_MS (INT64_C(1) << 50)

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* ---- jumps ----------------------------------------------------------------------------------- */

static void note_backward_jump(struct clock_guard *g, int64_t to_ms, int64_t distance_ms)
{
    const bool undoes_forward_jump = llabs(distance_ms - g->ahead_ms) <= CLOCK_LARGE_JUMP_MS;
    /* If the clock goes from ahead to behind, only the excess is its error. Counting the whole
     * distance would make the later correction look too small to be one. */
    const bool overshoots = clock_guard_is_waiting(g) && distance_ms > g->ahead_ms;
    const int64_t error_ms = overshoots ? distance_ms - g->ahead_ms : distance_ms;

    g->ahead_ms = g->maybe_behind_from_ms = 0;
    g->slow.corrected_ms = earlier(g->slow.corrected_ms, to_ms);
    if (undoes_forward_jump)
        return;
    g->behind_from_ms = g->behind_ms ? earlier(g->behind_from_ms, to_ms) : to_ms;
    g->behind_ms += error_ms;
}

/* Several periods with a slow clock are merged into one. That can only delay expiry. Even an old
 * period cannot be dropped, because its records may have to be kept for years. */
static void note_correction(struct clock_guard *g, int64_t from_ms, int64_t distance_ms)
{
    const bool is_first = g->slow.error_ms == 0;
    const int64_t remaining_ms = g->behind_ms - distance_ms;

    g->slow.from_ms = is_first ? g->behind_from_ms : earlier(g->slow.from_ms, g->behind_from_ms);
    g->slow.until_ms = later(g->slow.until_ms, from_ms);
    g->slow.error_ms = later(g->slow.error_ms, later(g->behind_ms, distance_ms));
    g->slow.corrected_ms = from_ms + distance_ms;
    g->behind_ms = remaining_ms > CLOCK_LARGE_JUMP_MS ? remaining_ms : 0;
}

/* A jump that is much smaller than the error, such as a night's downtime, corrects nothing. */
static void note_forward_jump(struct clock_guard *g, int64_t from_ms, int64_t distance_ms)
{
    /* If the clock goes from behind to ahead, the excess is its new error. */
    const int64_t excess_ms = distance_ms - g->behind_ms;
    const bool overshoots = clock_guard_is_waiting(g) && excess_ms > CLOCK_LARGE_JUMP_MS;

    if (g->behind_ms == 0 || overshoots)
        g->ahead_ms = excess_ms;
    if (g->behind_ms > 0 && distance_ms >= g->behind_ms / 2)
        note_correction(g, from_ms, distance_ms);
}

/* Nobody has undone the forward jump, so it is the time since the start that was wrong. */
static void accept_forward_jump(struct clock_guard *g)
{
    if (!g->maybe_behind_from_ms)
        return;
    g->behind_from_ms = g->maybe_behind_from_ms;
    note_correction(g, g->held_ms, g->ahead_ms);
    g->maybe_behind_from_ms = 0;
}

/* Jumps within one wait add up. Otherwise only the largest is in doubt, because the errors of a
 * host that is off every night would add up for ever. */
static void doubt_forward_jump(struct clock_guard *g, int64_t from_ms, int64_t distance_ms)
{
    /* The part that corrects a clock that is known to be behind is not in doubt. */
    int64_t error_ms = distance_ms - g->behind_ms;

    if (error_ms <= CLOCK_LARGE_JUMP_MS)
        return;
    if (clock_guard_is_waiting(g))
        error_ms += g->doubt.error_ms;
    if (error_ms < g->doubt.error_ms)
        return;
    g->doubt.from_ms = from_ms + g->behind_ms;
    g->doubt.error_ms = error_ms;
    g->doubt.left_ms = CLOCK_DOUBT_MS;
}

static void reduce_doubt(struct clock_guard *g, int64_t error_ms, int64_t running_ms)
{
    g->doubt.error_ms -= error_ms;
    g->doubt.left_ms -= running_ms;
    if (g->doubt.error_ms <= CLOCK_LARGE_JUMP_MS || g->doubt.left_ms <= 0)
        g->doubt.from_ms = g->doubt.error_ms = g->doubt.left_ms = 0;
}

static int64_t expected_wall_ms(const struct clock_guard *g, struct clock_reading now)
{
    return g->last.wall_ms + (now.running_ms - g->last.running_ms);
}

bool clock_guard_sees_jump(const struct clock_guard *g, struct clock_reading now)
{
    return llabs(now.wall_ms - expected_wall_ms(g, now)) > CLOCK_LARGE_JUMP_MS;
}

static void note_jump(struct clock_guard *g, struct clock_reading now)
{
    const int64_t from_ms = expected_wall_ms(g, now);

    g->jump_ms = now.wall_ms - from_ms;
    g->is_downtime = false;
    if (g->jump_ms < 0) {
        reduce_doubt(g, -g->jump_ms, 0);
        note_backward_jump(g, now.wall_ms, -g->jump_ms);
    } else {
        doubt_forward_jump(g, from_ms, g->jump_ms);
        note_forward_jump(g, from_ms, g->jump_ms);
    }
    if (!clock_guard_is_waiting(g)) {
        g->held_ms = g->last.wall_ms;
        g->maybe_behind_from_ms = g->ahead_ms ? g->restarted_ms : 0;
    }
    g->held_ms = earlier(g->held_ms, now.wall_ms);
    g->wait_left_ms = CLOCK_WAIT_MS;
}

enum clock_change clock_guard_update(struct clock_guard *g, struct clock_reading now)
{
    /* Small steps must be saved too, or they would add up to a jump at the next start. */
    const bool has_stepped = llabs(now.wall_ms - expected_wall_ms(g, now)) > SAVE_EVERY_MS;
    enum clock_change change = CLOCK_STEADY;

    reduce_doubt(g, 0, now.running_ms - g->last.running_ms);
    if (clock_guard_sees_jump(g, now)) {
        note_jump(g, now);
        change = CLOCK_JUMPED;
    } else if (clock_guard_is_waiting(g)) {
        g->wait_left_ms = later(0, g->wait_left_ms - (now.running_ms - g->last.running_ms));
        if (!clock_guard_is_waiting(g)) {
            accept_forward_jump(g);
            change = CLOCK_WAIT_ENDED;
        }
    }
    g->last = now;
    if (g->behind_ms)
        g->behind_from_ms = earlier(g->behind_from_ms, now.wall_ms);
    if (has_stepped || change != CLOCK_STEADY)
        g->save_at = now.running_ms;
    return change;
}

/* ---- saving and starting --------------------------------------------------------------------- */

/* The saved text is a JSON array of these numbers. A later release may append more. */
enum {
    WALL,
    JUMP,
    IS_DOWNTIME,
    WAIT_LEFT,
    HELD,
    AHEAD,
    BEHIND,
    BEHIND_FROM,
    SLOW_FROM,
    SLOW_UNTIL,
    SLOW_ERROR,
    SLOW_CORRECTED,
    MAYBE_BEHIND_FROM,
    REQUIRED_COUNT, /* The others are 0 if they are absent. */
    DOUBT_FROM = REQUIRED_COUNT,
    DOUBT_ERROR,
    DOUBT_LEFT,
    SAVED_COUNT
};

bool clock_guard_needs_saving(const struct clock_guard *g)
{
    return g->last.running_ms >= g->save_at;
}

struct slice clock_guard_save(struct clock_guard *g, char text[CLOCK_GUARD_TEXT])
{
    const int64_t values[SAVED_COUNT] = {
        [WALL] = g->last.wall_ms,
        [JUMP] = g->jump_ms,
        [IS_DOWNTIME] = g->is_downtime,
        [WAIT_LEFT] = g->wait_left_ms,
        [HELD] = g->held_ms,
        [AHEAD] = g->ahead_ms,
        [BEHIND] = g->behind_ms,
        [BEHIND_FROM] = g->behind_from_ms,
        [SLOW_FROM] = g->slow.from_ms,
        [SLOW_UNTIL] = g->slow.until_ms,
        [SLOW_ERROR] = g->slow.error_ms,
        [SLOW_CORRECTED] = g->slow.corrected_ms,
        [MAYBE_BEHIND_FROM] = g->maybe_behind_from_ms,
        [DOUBT_FROM] = g->doubt.from_ms,
        [DOUBT_ERROR] = g->doubt.error_ms,
        [DOUBT_LEFT] = g->doubt.left_ms,
    };
    size_t len = 0;

    static_assert(SAVED_COUNT * sizeof("-9223372036854775808") + 2 <= CLOCK_GUARD_TEXT, "room");
    for (size_t i = 0; i < SAVED_COUNT; i++)
        len += (size_t)snprintf(text + len, CLOCK_GUARD_TEXT - len, "%c%" PRId64, i ? ',' : '[',
                                values[i]);
    snprintf(text + len, CLOCK_GUARD_TEXT - len, "]");
    g->save_at =
        g->last.running_ms + (clock_guard_is_waiting(g) ? SAVE_WHILE_WAITING_MS : SAVE_EVERY_MS);
    return slice_str(text);
}

static bool parse(struct slice saved, int64_t values[SAVED_COUNT])
{
    char text[CLOCK_GUARD_TEXT];
    char *next = text;

    if (saved.len == 0)
        return false;
    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(saved));
    for (size_t i = 0; i < SAVED_COUNT; i++) {
        const char *number = next + 1;

        values[i] = 0;
        if (i >= REQUIRED_COUNT && *next == ']')
            continue;
        if (*next != (i ? ',' : '['))
            return false;
        values[i] = strtoll(number, &next, 10);
        if (next == number || values[i] > SAVED_MAX_MS || values[i] < -SAVED_MAX_MS)
            return false;
    }
    return *next == ',' || *next == ']';
}

bool clock_guard_is_plausible(struct slice saved, int64_t wall_ms)
{
    int64_t values[SAVED_COUNT];

    if (!parse(saved, values))
        return false;
    return wall_ms >= values[WALL] && wall_ms <= values[WALL] + CLOCK_USUAL_DOWNTIME_MS;
}

enum clock_change clock_guard_start(struct clock_guard *g, struct slice saved,
                                    struct clock_reading now, int64_t pause_ms)
{
    int64_t values[SAVED_COUNT];
    int64_t downtime_ms;
    enum clock_change change;

    *g = (struct clock_guard){.last = now, .save_at = now.running_ms};
    if (!parse(saved, values))
        return CLOCK_STEADY;
    g->last.wall_ms = values[WALL];
    g->jump_ms = values[JUMP];
    g->is_downtime = values[IS_DOWNTIME] != 0;
    g->wait_left_ms = earlier(values[WAIT_LEFT], CLOCK_WAIT_MS);
    g->held_ms = values[HELD];
    g->ahead_ms = values[AHEAD];
    g->behind_ms = values[BEHIND];
    g->behind_from_ms = values[BEHIND_FROM];
    g->slow.from_ms = values[SLOW_FROM];
    g->slow.until_ms = values[SLOW_UNTIL];
    g->slow.error_ms = values[SLOW_ERROR];
    g->slow.corrected_ms = values[SLOW_CORRECTED];
    g->maybe_behind_from_ms = values[MAYBE_BEHIND_FROM];
    g->doubt.from_ms = values[DOUBT_FROM];
    g->doubt.error_ms = values[DOUBT_ERROR];
    g->doubt.left_ms = earlier(values[DOUBT_LEFT], CLOCK_DOUBT_MS);

    downtime_ms = now.wall_ms - g->last.wall_ms;
    /* If a timer's pauses are always too long, every second run must still expire things. */
    if (pause_ms && clock_guard_is_waiting(g) && g->is_downtime && g->jump_ms > 0)
        pause_ms = later(pause_ms, g->jump_ms + CLOCK_LARGE_JUMP_MS);
    if (downtime_ms > 0 && downtime_ms <= pause_ms)
        g->last.running_ms -= downtime_ms;
    change = clock_guard_update(g, now);
    if (change == CLOCK_JUMPED)
        g->is_downtime = true;
    g->restarted_ms = now.wall_ms;
    return change;
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int64_t without_slow_clock(const struct clock_guard *g, int64_t written_ms)
{
    /* Some timestamps are rounded down to seconds, or come from a node whose clock jumped a moment
     * before or after ours. */
    const bool is_from_slow_clock = g->slow.error_ms && written_ms >= g->slow.from_ms - MINUTE_MS &&
                                    written_ms <= g->slow.until_ms + MINUTE_MS;

    if (!is_from_slow_clock)
        return written_ms;
    return later(written_ms, earlier(written_ms + g->slow.error_ms, g->slow.corrected_ms));
}

int64_t clock_guard_corrected(const struct clock_guard *g, int64_t written_ms)
{
    const int64_t corrected_ms = without_slow_clock(g, written_ms);

    /* After a crash, records can be later than the last reading that was saved. */
    if (corrected_ms <= g->doubt.from_ms + SAVE_EVERY_MS + MINUTE_MS)
        return corrected_ms + g->doubt.error_ms;
    return corrected_ms;
}

bool clock_guard_has_expired(const struct clock_guard *g, int64_t written_ms, int64_t keep_ms)
{
    if (clock_guard_is_waiting(g))
        return false;
    return g->last.wall_ms - clock_guard_corrected(g, written_ms) > keep_ms;
}

int64_t clock_guard_expiry_time(const struct clock_guard *g, int64_t longest_ms)
{
    const bool may_have_slow_records =
        g->slow.error_ms && g->last.wall_ms - g->slow.corrected_ms <= longest_ms;
    const bool may_have_records_in_doubt =
        g->last.wall_ms - g->doubt.error_ms - g->doubt.from_ms <= longest_ms + SAVE_EVERY_MS;
    int64_t now_ms = g->last.wall_ms;

    if (may_have_slow_records)
        now_ms -= g->slow.error_ms;
    if (may_have_records_in_doubt)
        now_ms -= g->doubt.error_ms;
    return clock_guard_is_waiting(g) ? earlier(now_ms, g->held_ms) : now_ms;
}

/* ---- alerts ---------------------------------------------------------------------------------- */

bool clock_guard_suspects_clock(const struct clock_guard *g)
{
    return !g->is_downtime || g->jump_ms < 0 || g->jump_ms > CLOCK_USUAL_DOWNTIME_MS;
}

const char *clock_guard_describe(const struct clock_guard *g, char text[CLOCK_GUARD_TEXT])
{
    char distance[DURATION_TEXT];

    duration_text(llabs(g->jump_ms), distance);
    if (g->is_downtime)
        snprintf(text, CLOCK_GUARD_TEXT, "at startup, the clock was %s %s than at the last run",
                 distance, g->jump_ms < 0 ? "earlier" : "later");
    else
        snprintf(text, CLOCK_GUARD_TEXT, "the clock has jumped %s by %s",
                 g->jump_ms < 0 ? "back" : "forward", distance);
    return text;
}
