/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the time, supplies the clock guard with it, and saves the guard's state (clock.h). */
#include "mta/core/clock.h"

#include "mta/core/state.h"

#include <stdio.h>
#include <stdlib.h>

#define TOPIC SLICE_LIT("clock")
#define KEY   SLICE_LIT("guard")

/* A step back delays every retry by its length, even if it is too small to affect expiry. */
enum { HARMLESS_STEP_BACK_MS = 30 * SECOND_MS };

int64_t mta_fresh_now(const struct mta *mta)
{
    if (mta->io->ops->update_now)
        mta->io->ops->update_now(mta->io);
    return mta_now(mta);
}

int64_t mta_host_wall(const struct mta *mta)
{
    return mta->io->ops->wall(mta->io);
}

bool mta_clocks_match(int64_t a_ms, int64_t b_ms)
{
    return llabs(a_ms - b_ms) <= MTA_CLOCK_TOLERANCE_MS;
}

int64_t mta_wall(const struct mta *mta)
{
    const int64_t host_ms = mta_host_wall(mta);

    if (!mta->cluster || !mta->clock->has_cluster_time)
        return host_ms;
    if (mta_clocks_match(host_ms, mta_now(mta) + mta->clock->cluster_offset_ms))
        return host_ms;
    mta_fresh_now(mta); /* The cached time is old if the process has been suspended. */
    return mta_now(mta) + mta->clock->cluster_offset_ms;
}

static struct clock_reading read_clocks(const struct mta *mta)
{
    const int64_t wall_ms = mta_wall(mta);

    return (struct clock_reading){.wall_ms = wall_ms, .running_ms = mta_now(mta)};
}

static void handle_change(const struct mta *mta, enum clock_change change)
{
    struct mta_clock *clock = mta->clock;
    char text[CLOCK_GUARD_TEXT];

    if (change == CLOCK_WAIT_ENDED)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_CLOCK_ACCEPTED,
                  EV_INT("ms", clock->guard.jump_ms));
    if (change != CLOCK_JUMPED)
        return;
    clock->steady_since_ms = clock->guard.last.wall_ms;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_CLOCK_JUMPED, EV_INT("ms", clock->guard.jump_ms),
              EV_STR("detail", clock_guard_describe(&clock->guard, text)));
}

const struct clock_guard *mta_clock(const struct mta *mta)
{
    struct clock_guard *guard = &mta->clock->guard;
    struct clock_reading now = read_clocks(mta);

    /* The event loop caches the monotonic time, so a suspended process would see a jump. */
    if (clock_guard_sees_jump(guard, now) && mta->io->ops->update_now) {
        mta->io->ops->update_now(mta->io);
        now = read_clocks(mta);
    }
    mta->clock->has_gone_back |= now.wall_ms < guard->last.wall_ms - HARMLESS_STEP_BACK_MS;
    handle_change(mta, clock_guard_update(guard, now));
    return guard;
}

int64_t mta_retry_time(const struct mta *mta, int64_t delay_ms)
{
    return mta_clock(mta)->last.wall_ms + delay_ms;
}

bool mta_clock_is_agreed(const struct mta *mta)
{
    if (!mta->node.ops->shares_queues)
        return true;
    if (mta->clock->is_changing)
        return false;
    return mta_clocks_match(mta_host_wall(mta) - mta_now(mta), mta->clock->host_offset_ms);
}

int64_t mta_clock_steady_since(const struct mta *mta)
{
    mta_clock(mta);
    return mta->clock->steady_since_ms;
}

bool mta_clock_is_far_ahead(const struct mta *mta, int64_t wall_ms)
{
    return wall_ms > mta_wall(mta) + CLOCK_LARGE_JUMP_MS;
}

static bool copy_note(void *text, const struct store_note *note)
{
    snprintf(text, CLOCK_GUARD_TEXT, "%.*s", SLICE_ARG(note->json));
    return false;
}

struct slice mta_clock_load(struct mta *mta, char saved[CLOCK_GUARD_TEXT])
{
    const struct store_note_range range = {.topic = TOPIC, .first = KEY, .last = KEY};

    /* If the note cannot be read, the guard starts as it does on a new store. */
    saved[0] = '\0';
    (void)store_scan_notes(mta->store, &range, copy_note, saved);
    return slice_str(saved);
}

void mta_clock_start(struct mta *mta, struct slice saved)
{
    mta->clock->steady_since_ms = mta_wall(mta);
    handle_change(mta, clock_guard_start(&mta->clock->guard, saved, read_clocks(mta), 0));
}

/* All nodes of a cluster write the same note, because their guards all follow the cluster time. */
void mta_clock_save_if_due(struct mta *mta)
{
    char text[CLOCK_GUARD_TEXT];
    struct store_txn *txn;

    if (!clock_guard_needs_saving(mta_clock(mta)) || mta_is_halted(mta))
        return;
    txn = store_begin(mta->store);
    if (!txn)
        return;
    store_put_note(txn, &(struct store_note){TOPIC, KEY, INT64_MAX,
                                             clock_guard_save(&mta->clock->guard, text)});
    store_commit(&txn, NULL, NULL);
}
