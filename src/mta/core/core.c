/* SPDX-License-Identifier: Apache-2.0 */
/* Small functions that all parts of the MTA use: accessors for its state, its clocks, scheduling
 * the next housekeeping run, logging a failed commit, and the names of kinds and priorities. */
#include "mta/core/core.h"
#include "base/hash.h"
#include "mta/core/state.h"
#include "store/database.h"

struct io *mta_io(const struct mta *mta)
{
    return mta->io;
}

struct store *mta_store(const struct mta *mta)
{
    return mta->store;
}

struct log *mta_log(const struct mta *mta)
{
    return mta->log;
}

const struct mta_counters *mta_counters(const struct mta *mta)
{
    return &mta->counters;
}

bool mta_is_inquiry(const struct mta *mta)
{
    return mta->inquiry;
}

bool mta_has_room(const struct mta *mta)
{
    return !mta->no_room;
}

void mta_set_local(struct mta *mta, const struct mta_local *local)
{
    mta->local = *local;
}

const struct mta_local *mta_local(const struct mta *mta)
{
    return &mta->local;
}

int64_t mta_now(const struct mta *mta)
{
    return mta->io->ops->now(mta->io);
}

void mta_housekeeping_by(struct mta *mta, int64_t wall_ms)
{
    int64_t delay = wall_ms - mta_wall(mta);

    if (mta->housekeeping_at && mta->housekeeping_at <= wall_ms)
        return;
    mta->housekeeping_at = wall_ms;
    mta->io->ops->timer_set(mta->housekeeping, delay > 0 ? delay : 0);
}

void mta_log_write_failure(struct mta *mta, int error)
{
    if (!store_reports_as_condition(mta->store, error))
        LOG_EVENT(mta->log, mta_wall(mta),
                  error == X4_EFULL ? EVENT_STORE_FULL : EVENT_STORE_WRITE_FAILED,
                  EV_STR("store", mta->store_name), EV_STR("detail", x4_strerror(error)));
}

uint64_t mta_hash(struct slice text)
{
    const uint64_t hash = hash_caseless(HASH_START, text);

    return hash ^ hash >> 32;
}

const char *mta_kind_name(enum store_kind kind)
{
    static const char *const names[] = {[STORE_MESSAGE] = "message",
                                        [STORE_REPORT] = "report",
                                        [STORE_PROBE] = "probe",
                                        [STORE_QUARANTINE] = "quarantine"};

    return names[kind];
}

const char *mta_priority_name(int priority)
{
    return priority == MTS_URGENT ? "urgent" : priority == MTS_NON_URGENT ? "non-urgent" : "normal";
}
