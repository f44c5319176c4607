/* SPDX-License-Identifier: Apache-2.0 */
/* Protects queued mail and records from a wall clock that is wrong for a while
 * (docs/internals/clock.md). Every program that deletes or times out anything by its age has one
 * guard, and takes the time for those decisions from it.
 *
 * The guard compares the wall clock with the monotonic clock, and at startup with the last time
 * that the program has saved. After a large jump, expiry is suspended for an hour of running time.
 * A forward jump then stays in doubt for a week, or until the clock returns: it does not count
 * towards the age of earlier records, so they expire as they would have without it. The guard also
 * remembers which timestamps were written by a clock that was behind, because they look older than
 * they are once the clock has been corrected.
 *
 * The guard does no I/O. Its owner supplies the clock readings, and stores the saved text. */
#pragma once

#include "base/slice.h"
#include "base/units.h"

#include <stdint.h>

enum {
    /* A smaller jump cannot make anything expire much too early, because retention periods are
     * counted in days. The limit is above an hour, which is the usual error after a change to
     * daylight saving time. */
    CLOCK_LARGE_JUMP_MS = 90 * MINUTE_MS,
    CLOCK_WAIT_MS = HOUR_MS,
    CLOCK_DOUBT_MS = 7 * DAY_MS,
    /* A host may be switched off for a long weekend without its clock being suspected. */
    CLOCK_USUAL_DOWNTIME_MS = 5 * DAY_MS,
    CLOCK_GUARD_TEXT = 352,
};

/* A reading of both clocks. */
struct clock_reading {
    int64_t wall_ms;
    int64_t running_ms; /* monotonic */
};

struct clock_guard {
    struct clock_reading last;
    int64_t save_at; /* monotonic */

    /* The last large jump. */
    int64_t jump_ms;      /* negative if the clock went back */
    bool is_downtime;     /* It happened while the program was not running. */
    int64_t wait_left_ms; /* 0: expiry is not suspended */
    int64_t held_ms;      /* Expiry does not advance beyond this time during the wait. */

    /* The error that the jumps so far suggest. At most one of the two is not 0. */
    int64_t ahead_ms, behind_ms;
    int64_t behind_from_ms; /* the earliest reading of the clock that is behind */

    /* The clock's reading at the start of this run, or 0 in the very first run. A host without a
     * working hardware clock boots with the time of its last shutdown, which looks right. */
    int64_t restarted_ms;
    /* The value of restarted_ms at a forward jump that may have corrected such a clock, or 0. */
    int64_t maybe_behind_from_ms;

    /* The timestamps that were written by a clock that was behind, and has been corrected. */
    struct {
        int64_t from_ms, until_ms;
        int64_t error_ms; /* 0: there are none */
        int64_t corrected_ms;
    } slow;

    /* The forward jump that is in doubt. All members are 0 if there is none. */
    struct {
        int64_t from_ms; /* the time before the jump */
        int64_t error_ms;
        int64_t left_ms; /* running time */
    } doubt;
};

enum clock_change { CLOCK_STEADY, CLOCK_JUMPED, CLOCK_WAIT_ENDED };

/* Starts the guard from the text that clock_guard_save() produced in an earlier run. The text may
 * be empty. A program that is started by a timer passes the longest expected pause between two runs
 * as pause_ms, and such a pause then counts as running time. Other programs pass 0. */
enum clock_change clock_guard_start(struct clock_guard *guard, struct slice saved,
                                    struct clock_reading now, int64_t pause_ms);
/* Returns true if this time follows the saved text's time by no more than an ordinary downtime. */
bool clock_guard_is_plausible(struct slice saved, int64_t wall_ms);
/* Call this regularly, and before each decision. The functions below refer to the last reading. */
enum clock_change clock_guard_update(struct clock_guard *guard, struct clock_reading now);
/* Returns true if this reading differs from the last by a large jump. */
bool clock_guard_sees_jump(const struct clock_guard *guard, struct clock_reading now);

bool clock_guard_needs_saving(const struct clock_guard *guard);
struct slice clock_guard_save(struct clock_guard *guard, char text[CLOCK_GUARD_TEXT]);

static inline bool clock_guard_is_waiting(const struct clock_guard *guard)
{
    return guard->wait_left_ms > 0;
}

/* Returns true if a record with this timestamp is older than keep_ms, and may expire now. */
bool clock_guard_has_expired(const struct clock_guard *guard, int64_t written_ms, int64_t keep_ms);
/* Returns the time that the timestamp would have by the present clock. It is never earlier than the
 * timestamp. */
int64_t clock_guard_corrected(const struct clock_guard *guard, int64_t written_ms);
/* Returns the current time for expiring many records at once, as an SQL statement does. longest_ms
 * is the longest retention period among those records. After a clock that was behind has been
 * corrected, and while a jump is in doubt, the result lags by the error for that period. */
int64_t clock_guard_expiry_time(const struct clock_guard *guard, int64_t longest_ms);

/* Returns true if the last jump is probably a wrong clock, and not an ordinary downtime. */
bool clock_guard_suspects_clock(const struct clock_guard *guard);
/* Describes the last jump, as in "the clock has jumped forward by 365 d". Returns the buffer. */
const char *clock_guard_describe(const struct clock_guard *guard, char text[CLOCK_GUARD_TEXT]);
