/* SPDX-License-Identifier: Apache-2.0 */
/* Diverts distress messages that a connector does not get confirmed in time, whatever the cause: a
 * dead link that TCP has not given up yet, a frozen peer, a gateway with a dead circuit, or other
 * transfers that occupy all associations. A message without a working alternate is left alone,
 * because its link may only be slow.
 *
 * The connector times one distress message at a time. If that one is stuck, so are those behind it,
 * and all are diverted together. Until then, it tries the peer's other addresses. In a queue with
 * lanes, only the lanes that have stalled are diverted. */
#include "connector/x400/x400.h"

#include "mta/core/clock.h"
#include "mta/requeue/diversion.h"
#include "mta/spool/row_fetch.h"

#include <stdlib.h>

enum {
    DEADLINE_MS = 10000, /* A distress message must reach a working route within this time. */
    LONGEST_WAIT_MS = DEADLINE_MS / 2,
    SHORTEST_WAIT_MS = 200,
    LANE_STALL_MS = LONGEST_WAIT_MS / 2,
};

static const char reason[] = "a distress message was not confirmed in time";

/* ---- other paths to the same peer ------------------------------------------------------------ */

int64_t x400_stall_ms(const struct x400_connector *c)
{
    return X400_LONG_TRANSFER_MS + 4 * c->round_trip_ms;
}

/* The last address gets the usual time, because all of them may only be slow. */
bool x400_distress_may_skip_address(const struct x400_connector *c)
{
    return c->distress.addresses_skipped + 1 < x400_address_count(&c->profile);
}

static bool is_sending_distress(const struct x400_connector *c)
{
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->out && mta_out_item(a->out)->is_distress)
            return true;
    }
    return false;
}

static int64_t occupied_since(const struct x400_assoc *a)
{
    if (a->out)
        return a->out_since;
    return a->asked_turn ? a->asked_at : a->idle_since;
}

/* The interrupted transfer is resumed or repeated later. A gateway is not interrupted, because its
 * circuit would still be busy. */
void x400_distress_make_room(struct x400_connector *c)
{
    const int64_t stalled_since = x400_now(c->x) - x400_stall_ms(c);

    if (c->profile.is_air_gateway || !mta_queue_distress(c->base.queue) || is_sending_distress(c))
        return;
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        const bool is_ours_to_use = a->state >= X400_OPEN && (a->initiator || a->two_way);

        if (!is_ours_to_use || x400_assoc_can_send(a) || occupied_since(a) > stalled_since)
            continue;
        if (a->tcp_link.heard_at <= stalled_since)
            x400_prefer_next_address(c, a);
        link_reset(&a->tcp_link);
        x400_assoc_cut(a, "a distress message needs the association");
        return;
    }
}

/* ---- other routes ---------------------------------------------------------------------------- */

/* Lists the distress messages in transfer, and then those that are ready. */
static size_t list_distress(const struct x400_connector *c, int64_t *ids, size_t max)
{
    const struct mta_item *ready = mta_queue_distress(c->base.queue);
    size_t count = 0;

    LIST_FOR(const struct mta_item, item, &c->base.queue->taken, in_place) {
        if (item->is_distress && !item->is_rerouted && count < max)
            ids[count++] = item->id;
    }
    for (; ready && ready->is_distress && count < max; ready = mta_queue_after(ready))
        ids[count++] = ready->id;
    return count;
}

/* A reset discards unsent output, which makes a duplicate less likely. */
static void cancel_transfer(struct x400_connector *c, const struct mta_item *item)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->out && mta_out_item(a->out) == item) {
            link_reset(&a->tcp_link);
            x400_assoc_cut(a, reason);
            return;
        }
    }
}

static void divert(struct x400_connector *c, int64_t id)
{
    struct mta *mta = c->x->mta;
    struct mta_item *item = mta_find_item(mta, id);

    if (!item || !mta_item_is_cached(item) || !mta_distress_has_alternate(mta, item))
        return;
    c->base.queue->alternate.stuck_ms = mta_retry_time(c->x->mta, 0);
    cancel_transfer(c, item);
    /* The end of the transfer may already have rerouted the item. */
    item = mta_find_item(mta, id);
    if (item && item->place != MTA_PLACE_TAKEN)
        mta_distress_divert(mta, item, reason);
}

static bool is_in_working_lane(const struct x400_connector *c, const struct mta_item *item)
{
    if (!c->base.queue->lanes)
        return false;
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->out && mta_out_item(a->out)->lane == item->lane)
            return x400_now(c->x) - a->out_since < LANE_STALL_MS;
    }
    return llabs(x400_wall(c->x) - item->arrival_ms) < LANE_STALL_MS;
}

static size_t list_stuck(const struct x400_connector *c, int64_t *ids, size_t max)
{
    const size_t listed = list_distress(c, ids, max);
    size_t count = 0;

    for (size_t i = 0; i < listed; i++) {
        if (!is_in_working_lane(c, mta_find_item(c->x->mta, ids[i])))
            ids[count++] = ids[i];
    }
    return count;
}

static void divert_all(void *ctx, int result, size_t fetched)
{
    struct x400_connector *c = ctx;
    int64_t ids[MTA_REQUEST_MAX];
    const size_t count = list_stuck(c, ids, fetched);

    if (result || c->base.removed || !mta_may_send(c->x->mta, c->base.queue))
        return;
    for (size_t i = 0; i < count; i++)
        divert(c, ids[i]);
    connector_kick(&c->base);
}

/* Routing needs the envelopes, which may have to be read from the store first. After an error, the
 * next period tries again. */
static void fetch_and_divert(struct x400_connector *c)
{
    int64_t ids[MTA_REQUEST_MAX];
    const struct mta_items_wanted wanted = {
        .ids = ids, .count = list_distress(c, ids, MTA_REQUEST_MAX), .done = divert_all, .ctx = c};

    if (wanted.count && !c->distress.fetch)
        (void)mta_request_items(c->x->mta, &wanted, &c->distress.fetch);
}

/* Any number of unresponsive routes may precede a working one, so each route gets half of the
 * message's remaining time: 5 s, 2.5 s, and so on. Time spent waiting behind other messages that
 * this connector transferred successfully is not counted. */
static int64_t confirmation_timeout(const struct x400_connector *c, const struct mta_item *item)
{
    const int64_t confirmed_ms = c->distress.confirmed_ms;
    const int64_t since_ms = item->arrival_ms > confirmed_ms ? item->arrival_ms : confirmed_ms;
    const int64_t left_ms = since_ms + DEADLINE_MS - x400_wall(c->x);

    if (left_ms <= 0 || left_ms > DEADLINE_MS)
        return LONGEST_WAIT_MS;
    return left_ms / 2 > SHORTEST_WAIT_MS ? left_ms / 2 : SHORTEST_WAIT_MS;
}

/* A distant peer needs several round trips to open an association, so each response restarts the
 * timeout, up to LONGEST_WAIT_MS in total. Gateways are excluded, because they respond even if
 * their circuit is down. */
static int64_t stuck_at(const struct x400_connector *c)
{
    const struct x400_distress *d = &c->distress;
    const int64_t latest = d->timed_since + LONGEST_WAIT_MS;
    int64_t silent_since = d->timed_since;

    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (!c->profile.is_air_gateway && a->tcp_link.heard_at > silent_since)
            silent_since = a->tcp_link.heard_at;
    }
    return silent_since + d->wait_ms < latest ? silent_since + d->wait_ms : latest;
}

static void start_clock(struct x400_connector *c)
{
    struct x400_distress *d = &c->distress;

    d->timed_since = x400_now(c->x);
    d->wait_ms = confirmation_timeout(c, mta_find_item(c->x->mta, d->timed_item));
    d->stuck_at = d->timed_since + d->wait_ms;
}

/* Only the confirmation of the timed message restarts the clock, in x400_send_done(). If that
 * message leaves in another way, the next one inherits its deadline. */
void x400_watch_distress(struct x400_connector *c)
{
    struct x400_distress *d = &c->distress;

    if (!list_distress(c, &d->timed_item, 1)) {
        d->stuck_at = 0;
        d->addresses_skipped = 0;
        return;
    }
    if (d->stuck_at)
        d->stuck_at = stuck_at(c);
    if (d->stuck_at && x400_now(c->x) >= d->stuck_at) {
        d->stuck_at = 0;
        fetch_and_divert(c);
    }
    /* The diversion may have removed the timed message from this queue. */
    if (d->stuck_at || !list_distress(c, &d->timed_item, 1))
        return;
    if (x400_connector_activation(&c->base) == MTA_ACTIVE)
        start_clock(c);
}
