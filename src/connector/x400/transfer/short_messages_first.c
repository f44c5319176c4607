/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next item to send, so that short messages do not wait behind long transfers. Items of
 * one priority (rank) normally go in the order of the queue. Much shorter ones may overtake while a
 * transfer is slow, and for a short period after long or broken transfers. Only a transfer that has
 * overtaken nothing itself starts such a period, so the first item of the queue never starves.
 *
 * A running transfer cannot be put aside for another, so long transfers also leave the connector's
 * last association free for short ones.
 *
 * Nothing overtakes within a sequence (mta/queue/sequence.h). With keep-order, only a more urgent
 * item may begin beside a running transfer. A queue with lanes keeps the order of each lane instead
 * (mta/queue/lanes.h). */
#include "connector/x400/transfer/transfer.h"

#include "base/units.h"
#include "mta/queue/lanes.h"
#include "mta/requeue/diversion.h"

enum {
    SHORT = 4 * KIB,     /* less content never holds anything up */
    LONG = 64 * KIB,     /* so much counts as long even before its transfer is slow */
    MUCH = 8,            /* only what is so many times shorter overtakes */
    SEARCHED_MAX = 1024, /* so many ready items are searched for one that may overtake */
};

static bool is_much_shorter(const struct mta_item *item, uint64_t than)
{
    return item->content_len < than / MUCH;
}

static bool is_slow(const struct x400_assoc *a)
{
    return a->out && a->out_long_at == INT64_MAX && mta_out_item(a->out)->content_len >= SHORT;
}

static bool is_long(const struct x400_assoc *a)
{
    return is_slow(a) || (a->out && mta_out_item(a->out)->content_len >= LONG);
}

/* ---- the choice ------------------------------------------------------------------------------ */

/* A message that was moved behind the others must not hold them up again whenever it is retried. */
static bool has_lost_its_place(const struct x400_assoc *a)
{
    const bool has_stalled = a->out_long_at == INT64_MAX;

    return has_stalled && mta_out_item(a->out)->breaks && !a->connector->profile.is_air_gateway;
}

/* An AFTN gateway may hold one ordinary transfer of each rank for a long time. An urgent message
 * that is not distress must not occupy the last association as well. */
static enum mta_rank overtaking_rank(const struct x400_connector *c, const struct mta_item *item)
{
    const bool is_ordinary = item->kind == STORE_MESSAGE && !item->is_distress;

    if (c->profile.is_air_gateway && is_ordinary && item->rank == MTA_RANK_URGENT)
        return MTA_RANK_NORMAL;
    return item->rank;
}

static bool could_overtake_a_transfer(const struct x400_connector *c, const struct mta_item *item)
{
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        const struct mta_item *sent = a->out ? mta_out_item(a->out) : NULL;

        if (!sent)
            continue;
        if (item->is_distress && !sent->is_distress)
            continue;
        if (has_lost_its_place(a) && !item->breaks)
            continue;
        if (sent->rank <= overtaking_rank(c, item))
            return true;
    }
    return false;
}

static bool must_wait_in_order(const struct x400_connector *c, const struct mta_item *item)
{
    const struct mta_queue *q = c->base.queue;

    if (q->lanes && item != mta_lanes_next(q, MTA_RANK_NON_URGENT))
        return true;
    if (!q->lanes && could_overtake_a_transfer(c, item))
        return true;
    if (item->retries_in_place && x400_now(c->x) < c->retry.refused_until)
        return true;
    return mta_diversion_holds_back(c->x->mta, item);
}

/* Only long transfers of at least its own urgency count, because the item must not wait for the
 * sake of less urgent ones. */
bool x400_is_one_too_many(const struct x400_connector *c, const struct mta_item *item)
{
    const unsigned limit = c->profile.max_associations +
                           (item->rank == MTA_RANK_URGENT ? c->profile.urgent_associations : 0);
    unsigned alike = 0;

    if (x400_sends_in_order(c))
        return must_wait_in_order(c, item);
    if (item->sequence && mta_loading_holds_back(item))
        return true;
    if (item->content_len < SHORT || limit < 2)
        return false;
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        alike += is_long(a) && mta_out_item(a->out)->rank <= item->rank &&
                 !is_much_shorter(item, mta_out_item(a->out)->content_len);
    }
    return alike >= limit - 1;
}

static bool short_ones_go_first(const struct x400_connector *c)
{
    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector) {
        if (a->out_in_turn && is_slow(a))
            return true;
    }
    return c->overtaking.is_due || x400_now(c->x) < c->overtaking.until;
}

/* An item that has failed was put behind the others on purpose, and so does not overtake. */
static bool may_overtake(const struct mta_item *item)
{
    return !item->refusals && !item->early_retries && !mta_item_is_suspect(item) &&
           !(item->unoffered && item->queue->clearance.cannot_clear);
}

/* Goes through the items of the same rank from best on, and prefers each that is much shorter than
 * the best so far. So items of similar length keep their order. */
static struct mta_item *shortest_from(struct mta_item *best)
{
    struct mta_item *item = best;

    for (unsigned n = 0; n < SEARCHED_MAX && best->content_len >= SHORT; n++) {
        item = mta_queue_after(item);
        if (!item || item->rank != best->rank || item->is_behind)
            break;
        if (is_much_shorter(item, best->content_len) && may_overtake(item))
            best = item;
    }
    return best;
}

struct mta_item *x400_next_item(const struct x400_connector *c, enum mta_rank worst)
{
    struct mta_item *item = mta_out_next(c->x->mta, c->base.queue, worst);

    if (!item)
        return NULL;
    if (!x400_sends_in_order(c) && item->content_len >= SHORT &&
        (short_ones_go_first(c) || x400_is_one_too_many(c, item)))
        item = shortest_from(item);
    return x400_is_one_too_many(c, item) ? NULL : item;
}

bool x400_keeps_one_free(const struct x400_connector *c, enum mta_rank worst)
{
    return mta_queue_first_sendable(c->base.queue, worst) && !x400_next_item(c, worst);
}

/* ---- transfers ------------------------------------------------------------------------------- */

void x400_overtaking_begin(struct x400_assoc *a, bool in_turn)
{
    struct x400_overtaking *o = &a->connector->overtaking;

    a->out_in_turn = in_turn;
    a->out_since = x400_now(a->x);
    if (o->is_due)
        o->until = a->out_since + X400_LONG_TRANSFER_MS;
    o->is_due = false;
}

/* Times add up, because many transfers of a second hold up as much as a single slow one. */
void x400_overtaking_end(struct x400_assoc *a, bool broke)
{
    struct x400_overtaking *o = &a->connector->overtaking;

    /* An item may have waited for this end, and this association may be unable to take it. */
    if ((is_long(a) || a->connector->profile.keeps_order) && a->connector->base.queue->ready_count)
        connector_kick(&a->connector->base);
    if (!a->out_in_turn || mta_out_item(a->out)->content_len < SHORT)
        return;
    a->out_in_turn = false;
    if (is_long(a))
        o->held_up_ms += x400_now(a->x) - a->out_since;
    if (!a->connector->base.queue->ready_count)
        o->held_up_ms = 0;
    if (!broke && o->held_up_ms < X400_LONG_TRANSFER_MS)
        return;
    o->held_up_ms = 0;
    o->is_due = true;
}
