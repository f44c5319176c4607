/* SPDX-License-Identifier: Apache-2.0 */
/* Diverts distress messages that a connector does not get confirmed in time, whatever the cause: a
 * dead link that TCP has not given up yet, a frozen peer, a gateway with a dead circuit, or other
 * transfers that occupy all associations. A message without a working alternate is left alone,
 * because its link may only be slow.
 *
 * The connector times one distress message at a time. If that one is stuck, so are those behind it,
 * and all are diverted together. */
#include "connector/x400/x400.h"

#include "mta/requeue/diversion.h"
#include "mta/spool/row_fetch.h"

/* Half of the 10 s within which a distress message is to be on its alternate route. */
enum { STUCK_MS = 5000 };

static const char reason[] = "a distress message was not confirmed within 5 s";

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

/* A reset discards unsent output, which makes a second copy less likely. */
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
    cancel_transfer(c, item);
    /* The end of the transfer may already have rerouted the item. */
    item = mta_find_item(mta, id);
    if (item && item->place != MTA_PLACE_TAKEN)
        mta_distress_divert(mta, item, reason);
}

static void divert_all(void *ctx, int result, size_t fetched)
{
    struct x400_connector *c = ctx;
    int64_t ids[MTA_REQUEST_MAX];
    const size_t count = list_distress(c, ids, fetched);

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

/* Only the confirmation of the timed message restarts the clock, in x400_send_done(). If that
 * message leaves in another way, the next one inherits its deadline. */
void x400_watch_distress(struct x400_connector *c)
{
    struct x400_distress *d = &c->distress;

    if (!list_distress(c, &d->timed_item, 1)) {
        d->stuck_at = 0;
        return;
    }
    if (d->stuck_at && x400_now(c->x) >= d->stuck_at) {
        d->stuck_at = 0;
        fetch_and_divert(c);
    }
    if (!d->stuck_at && x400_connector_activation(&c->base) == MTA_ACTIVE)
        d->stuck_at = x400_now(c->x) + STUCK_MS;
}
