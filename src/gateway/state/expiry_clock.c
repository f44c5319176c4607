/* SPDX-License-Identifier: Apache-2.0 */
/* Shares one clock guard between the gateway's threads, and saves it (expiry_clock.h). */
#include "gateway/state/expiry_clock.h"

#include "base/clock_guard.h"
#include "gateway/state/state.h"

#define KEY SLICE_LIT("guard")

static const struct state_table clock_table = {"clock", STATE_FOREVER};

/* The database must not be accessed while this lock is held, because queries take it. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct clock_guard guard;
static bool is_started;
static enum clock_change unlogged;

static struct clock_reading read_clocks(void)
{
    return (struct clock_reading){.wall_ms = clock_wall_ms(), .running_ms = clock_ms()};
}

/* The caller holds the lock. */
static void update(void)
{
    enum clock_change change;

    if (!is_started) {
        guard.last = read_clocks();
        return;
    }
    change = clock_guard_update(&guard, read_clocks());
    if (change != CLOCK_STEADY)
        unlogged = change;
}

void expiry_clock_start(const struct gateway *g)
{
    struct slice saved = SLICE_NONE;
    struct arena arena;

    arena_init(&arena, MIB);
    /* If the row cannot be read, the guard starts as it does on a new database. */
    if (state_get(g->state, &clock_table, KEY, &arena, &saved))
        saved = SLICE_NONE;
    pthread_mutex_lock(&lock);
    unlogged = clock_guard_start(&guard, saved, read_clocks(), 0);
    is_started = true;
    pthread_mutex_unlock(&lock);
    arena_free(&arena);
}

void expiry_clock_keep(const struct gateway *g)
{
    char saved_text[CLOCK_GUARD_TEXT], jump[CLOCK_GUARD_TEXT];
    struct slice saved = SLICE_NONE;
    enum clock_change change;
    int64_t jump_ms;

    pthread_mutex_lock(&lock);
    update();
    change = unlogged;
    unlogged = CLOCK_STEADY;
    jump_ms = guard.jump_ms;
    clock_guard_describe(&guard, jump);
    if (clock_guard_needs_saving(&guard))
        saved = clock_guard_save(&guard, saved_text);
    pthread_mutex_unlock(&lock);

    if (saved.len && state_put(g->state, &clock_table, KEY, saved) == X4_OK &&
        change == CLOCK_JUMPED)
        state_flush(g->state);
    if (change == CLOCK_JUMPED)
        GATEWAY_EVENT(g, EVENT_CLOCK_JUMPED, EV_INT("ms", jump_ms), EV_STR("detail", jump));
    if (change == CLOCK_WAIT_ENDED)
        GATEWAY_EVENT(g, EVENT_CLOCK_ACCEPTED, EV_INT("ms", jump_ms));
}

int64_t expiry_clock_now(int64_t longest_ms)
{
    int64_t now_ms;

    pthread_mutex_lock(&lock);
    update();
    now_ms = clock_guard_expiry_time(&guard, longest_ms);
    pthread_mutex_unlock(&lock);
    return now_ms;
}

bool expiry_clock_has_expired(int64_t written_ms, int64_t keep_ms)
{
    bool has_expired;

    pthread_mutex_lock(&lock);
    update();
    has_expired = clock_guard_has_expired(&guard, written_ms, keep_ms);
    pthread_mutex_unlock(&lock);
    return has_expired;
}
