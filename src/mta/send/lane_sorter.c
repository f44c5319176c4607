/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the envelopes of unsorted items, and assigns their lanes (lane_sorter.h). */
#include "mta/send/lane_sorter.h"

#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "mta/queue/sequence.h"
#include "mta/requeue/item_decision.h"
#include "mta/routing/routing.h"
#include "mta/routing/swim_targets.h"
#include "mta/spool/row_fetch.h"

#include <stdlib.h>

/* ---- one item -------------------------------------------------------------------------------- */

static unsigned find_lane(struct mta_work *w, const struct mta_lanes *lanes)
{
    const size_t count = mta_work_item_count(w);
    const uint8_t *lane_of = mta_lanes_of_recipients(w, lanes, w->recipients.index, count);

    if (!lane_of || count == 0)
        return MTA_LANE_MIXED;
    for (size_t i = 1; i < count; i++) {
        if (lane_of[i] != lane_of[0])
            return MTA_LANE_MIXED;
    }
    return lane_of[0];
}

static bool needs_split(const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;

    if (w->error || item->lane != MTA_LANE_MIXED)
        return false;
    return item->place == MTA_PLACE_READY && !item->in_doubt;
}

/* The item must be cached. If it cannot be read, the attempt to send it will report that. */
static void sort_item(struct mta *mta, struct mta_item *item)
{
    struct mta_work *w;

    if (mta_work_load(mta, item, &w)) {
        mta_lanes_assign(item, MTA_LANE_MIXED);
        return;
    }
    mta_lanes_assign(item, find_lane(w, item->queue->lanes));
    if (!needs_split(w)) {
        mta_work_free(&w);
        return;
    }
    mta_enqueue_again(w);
    mta_item_commit(&w, MTA_NO_CALLBACK);
}

/* ---- a batch --------------------------------------------------------------------------------- */

/* mta_prefetch_review() kicks the queue again. */
static void retry_later(struct mta_queue *q)
{
    q->prefetch.has_failed = true;
    mta_housekeeping_by(q->lanes->mta, mta_wall(q->lanes->mta) + SECOND_MS);
}

static void fetched(void *ctx, int result, size_t count)
{
    (void)count;
    if (!result)
        mta_lanes_sort(ctx);
    else if (result != X4_ESTATE)
        retry_later(ctx);
}

static void fetch_unsorted(struct mta_queue *q)
{
    const struct mta_item *item = mta_lane_first(q, MTA_LANE_UNSORTED);
    int64_t ids[MTA_REQUEST_MAX];
    struct mta_items_wanted wanted = {.ids = ids, .done = fetched, .ctx = q};

    if (!item || q->lanes->request || q->prefetch.has_failed)
        return;
    for (; item && wanted.count < MTA_REQUEST_MAX; item = mta_lane_after(item))
        ids[wanted.count++] = item->id;
    if (mta_request_items(q->lanes->mta, &wanted, &q->lanes->request))
        retry_later(q);
}

static void follow_edition(const struct mta *mta, struct mta_queue *q)
{
    const int64_t edition_ms = conf_aftn_edition(mta_directory(mta), mta_wall(mta)).from_ms;

    if (edition_ms != q->lanes->edition_ms)
        mta_lanes_reset(q);
    q->lanes->edition_ms = edition_ms;
}

void mta_lanes_sort(struct mta_queue *q)
{
    struct mta *mta = q->lanes->mta;

    if (!mta_may_send(mta, q) || mta->is_stopping)
        return;
    follow_edition(mta, q);
    LIST_FOR(struct mta_item, item, &q->taken, in_place) {
        if (item->lane == MTA_LANE_UNSORTED && mta_item_is_cached(item))
            sort_item(mta, item);
    }
    /* These items may now have another target, so their retries need not wait. */
    LIST_FOR_SAFE(struct mta_item, item, &q->waiting, in_place) {
        if (item->lane == MTA_LANE_UNSORTED)
            mta_queue_move(item, MTA_PLACE_READY);
    }
    for (unsigned n = 0; n < MTA_REQUEST_MAX; n++) {
        struct mta_item *item = mta_lane_first(q, MTA_LANE_UNSORTED);

        if (!item || !mta_item_is_cached(item))
            break;
        sort_item(mta, item);
    }
    fetch_unsorted(q);
}

/* ---- following the configuration ------------------------------------------------------------- */

static void note_change(void *ctx, enum directory_change change, const struct conf_object *before,
                        const struct conf_object *after)
{
    (void)change, (void)before, (void)after;
    *(bool *)ctx = true;
}

static bool may_change_lanes(const struct directory *before, const struct directory *after)
{
    const unsigned classes =
        1u << CONF_SWIM_GATEWAY | 1u << CONF_AFTN_TABLES | 1u << CONF_AFTN_USER;
    bool has_changed = false;

    directory_diff(before, after, classes, note_change, &has_changed);
    return has_changed;
}

/* Without memory, the queue has no lanes until the configuration changes again. */
static void provide_lanes(struct mta *mta, const struct conf_object *gateway,
                          const struct directory *before)
{
    const struct conf_object *connector =
        directory_follow(mta_directory(mta), gateway, "connector");
    struct mta_queue *q = connector ? mta_queue_of(mta, connector->dn) : NULL;
    bool is_new;

    if (!q)
        return;
    is_new = !q->lanes;
    if (is_new)
        q->lanes = calloc(1, sizeof(*q->lanes));
    if (!q->lanes)
        return;
    q->lanes->mta = mta;
    if (is_new)
        mta_queue_resequence(q);
    mta_lanes_set_gateway(q->lanes, gateway);
    if (is_new || !before || may_change_lanes(before, mta_directory(mta))) {
        mta_lanes_reset(q);
        mta_kick(q);
    }
}

static void remove_lanes(struct mta_queue *q)
{
    mta_lanes_reset(q);
    mta_request_cancel(&q->lanes->request);
    free(q->lanes);
    q->lanes = NULL;
    mta_queue_resequence(q);
    mta_kick(q);
}

void mta_lanes_configure(struct mta *mta, const struct directory *before)
{
    const struct conf_object *gateway = NULL;

    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->lanes)
            q->lanes->gateway = NULL;
    }
    while ((gateway = directory_next(mta_directory(mta), CONF_SWIM_GATEWAY, gateway)))
        provide_lanes(mta, gateway, before);
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link) {
        if (q->lanes && !q->lanes->gateway)
            remove_lanes(q);
    }
}
