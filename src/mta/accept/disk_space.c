/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps at least minimum-free-disk free on the store's disk. When space is short, interrupted
 * receptions that are waiting to be resumed are discarded first. If that is not enough, new mail is
 * refused. A large reception is stopped early if it cannot fit on the disk; otherwise it would fill
 * the disk at each attempt, and all other mail would be refused meanwhile. This file also decides
 * when a reception has to wait for pending writes. */
#include "base/units.h"
#include "mta/accept/reception.h"
#include "store/bulk.h"
#include "store/space.h"

/* The check is repeated after this many octets of content, because other receptions use the disk
 * too, and because an APDU with an indefinite length does not announce its size. */
enum { CHECK_EVERY = 16 * LIMIT_CHUNK };
/* Short messages are not checked one by one, which would cost each of them a system call. */
enum { RECEPTIONS_PER_CHECK = 8 };

int64_t mta_required_space(struct mta *mta)
{
    return store_required_space(mta->store, mta->settings->min_free) -
           store_stranded_space(mta->store);
}

/* The check itself is left to housekeeping, because it may discard the interrupted reception that
 * the caller is about to resume. */
void mta_in_watch_disk(struct mta *mta)
{
    if (++mta->accept->receptions % RECEPTIONS_PER_CHECK != 0 || mta->no_room)
        return;
    if (store_free_space(mta->store) < mta_required_space(mta))
        mta_housekeeping_by(mta, mta_wall(mta));
}

static uint64_t held_for_resumption(const struct mta *mta)
{
    uint64_t chunks = 0;

    LIST_FOR(const struct mta_partial, k, &mta->accept->partials, link) {
        chunks += k->owner ? 0 : k->chunks;
    }
    return chunks * LIMIT_CHUNK;
}

/* Nothing is checked before the first chunk is full. A short APDU whose length is garbled belongs
 * in quarantine, and must not be refused for ever for lack of space. */
uint64_t mta_in_lacking(struct mta_in *in)
{
    struct mta *mta = in->mta;
    uint64_t rest, lacking;
    int64_t free_octets, needed;

    if (!in->chunks || in->content_len < in->check_space_at)
        return 0;
    in->check_space_at = in->content_len + CHECK_EVERY;
    rest = p1_in_announced(&in->split);
    rest = rest < INT64_MAX / 4 ? rest : INT64_MAX / 4;
    needed = mta_required_space(mta) + (int64_t)(rest + store_pending(mta->store));
    free_octets = store_free_space(mta->store);
    if (free_octets >= needed)
        return 0;
    lacking = (uint64_t)(needed - free_octets);
    if (lacking <= held_for_resumption(mta) &&
        (uint64_t)mta_partials_trim(mta, (int64_t)lacking) >= lacking)
        return 0;
    return lacking;
}

void mta_check_room(struct mta *mta)
{
    const int64_t free_octets = store_free_space(mta->store);
    const int64_t required = mta_required_space(mta);
    const int64_t lacking = free_octets < required ? required - free_octets : 0;
    const bool no_room = mta_partials_trim(mta, lacking) < lacking;

    store_review_space(mta->store, mta->settings->min_free, mta_now(mta));
    if (no_room == mta->no_room)
        return;
    mta->no_room = no_room;
    LOG_EVENT(mta->log, mta_wall(mta), no_room ? EVENT_DISK_FULL : EVENT_STORE_RECOVERED,
              EV_STR("store", mta->store_name), EV_INT("free", free_octets / MIB),
              EV_INT("limit", required > 0 ? required / MIB : 0));
}

size_t mta_in_memory(const struct mta_in *in)
{
    return in->split.head.cap + in->split.stored.cap + in->chunk.cap +
           (size_t)in->outstanding * LIMIT_CHUNK + mta_resumable_memory(in);
}

/* Large contents must not delay small ones. A large reception with no pending writes gets a higher
 * limit, so that other large receptions cannot starve it. */
bool mta_in_congested(const struct mta_in *in)
{
    const struct store *store = in->mta->store;
    const size_t bulk_limit = in->outstanding ? MTA_CONGESTED : 2 * MTA_CONGESTED;

    if (mta_resumable_is_overrun(in) || store_pending(store) > MTA_CONGESTED)
        return true;
    return in->chunks && store_bulk_pending(store) > bulk_limit;
}
