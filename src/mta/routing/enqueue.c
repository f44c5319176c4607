/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the routed recipients of an object by the queue that they go to, and writes one queue
 * item for each of these groups, with its rank and time of expiry. An item that replaces one in the
 * same queue inherits its attempts and the rest of its state. */
#include "base/hash.h"
#include "conf/directory/index/drop_mailbox.h"
#include "mta/convert/rules.h"
#include "mta/dedup/resend.h"
#include "mta/loops/hidden_loops.h"
#include "mta/loops/loops.h"
#include "mta/routing/routing.h"
#include "mta/routing/swim_targets.h"
#include "mta/spool/send_clearance.h"

#include <assert.h>
#include <string.h>

enum { GROUPS_MIN = 8 };

/* ---- groups ---------------------------------------------------------------------------------- */

/* Returns the slot of the hash table that has the queue's group, or in which that would be put. */
static struct mta_group **place_of(const struct mta_work *w, const struct mta_queue *queue)
{
    const size_t mask = 2 * w->routing.group_capacity - 1;
    size_t at = mta_hash(slice_make(&queue, sizeof(queue))) & mask;

    while (w->routing.group_by_queue[at] && w->routing.group_by_queue[at]->queue != queue)
        at = (at + 1) & mask;
    return &w->routing.group_by_queue[at];
}

static bool grow_groups(struct mta_work *w)
{
    size_t capacity = w->routing.group_capacity ? w->routing.group_capacity * 2 : GROUPS_MIN;
    struct mta_group *more, **places;

    if (w->routing.group_count < w->routing.group_capacity)
        return true;
    more = arena_array(w->arena, capacity, sizeof(*more));
    places = arena_array(w->arena, 2 * capacity, sizeof(*places));
    if (!more || !places)
        return false;
    w->routing.group_by_queue = places;
    w->routing.group_capacity = capacity;
    for (size_t i = 0; i < w->routing.group_count; i++) {
        more[i] = w->routing.groups[i];
        *place_of(w, more[i].queue) = &more[i];
    }
    w->routing.groups = more;
    return true;
}

/* NULL: out of memory. Valid until the next group is made. */
static struct mta_group *group_of(struct mta_work *w, struct mta_queue *queue)
{
    struct mta_group *g = w->routing.group_count ? *place_of(w, queue) : NULL;

    if (g || !grow_groups(w))
        return g;
    g = &w->routing.groups[w->routing.group_count++];
    g->queue = queue;
    return *place_of(w, queue) = g;
}

void mta_enqueue_recipient(struct mta_work *w, const struct mta_route *route, uint32_t recipient)
{
    struct mta_group *g = group_of(w, route->queue);
    uint32_t *all = g ? mta_work_grow(w, g->recipients, g->count, sizeof(*all)) : NULL;

    assert(route->queue);
    if (!all) {
        w->error = X4_ENOMEM;
        return;
    }
    g->recipients = all;
    g->recipients[g->count++] = recipient;
    if (w->resent_for)
        mta_resend_log(w, recipient);
    if (route->trace == MTA_TRACE_HIDDEN) {
        mta_loop_claim_passage(w, recipient, route->queue);
        g->claimed = true;
    }
}

void mta_enqueue_staying(struct mta_work *w, uint32_t recipient)
{
    assert(w->replaced);
    mta_enqueue_recipient(w, &(struct mta_route){.queue = w->replaced->queue}, recipient);
}

/* ---- items ----------------------------------------------------------------------------------- */

static int64_t expiry(const struct mta_work *w)
{
    const struct mta_settings *s = w->mta->settings;
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    int64_t from = w->arrival_ms;
    int64_t deferred;

    if (!env)
        return from + s->ages.by_priority_ms[MTS_NORMAL];
    deferred = w->next_history.released_ms.present ? w->next_history.released_ms.value
                                                   : mts_deferred_until(env, w->arrival_ms);
    if (deferred != MTS_NO_TIME && deferred > from)
        from = deferred; /* R2.9c: the age counts from release */
    return mts_expires(env, from, &s->ages);
}

static bool stays_in(const struct mta_work *w, const struct mta_queue *queue)
{
    return w->replaced && w->replaced->queue == queue;
}

static bool never_expires(const struct mta_work *w, const struct mta_queue *queue)
{
    if (w->kind == STORE_QUARANTINE)
        return true;
    return stays_in(w, queue) && w->replaced->expires_ms == INT64_MAX;
}

struct mta_item *mta_enqueue_item(struct mta_work *w, struct mta_queue *queue,
                                  struct slice recipients)
{
    struct mta_item *item =
        slice_present(recipients) ? mta_item_new(store_new_id(w->mta->store), w->object_id) : NULL;

    if (!item) {
        w->error = X4_ENOMEM;
        return NULL;
    }
    item->queue = queue;
    item->had_open_route = !queue->open_retry && mta_queue_activation(queue) == MTA_ACTIVE;
    item->arrival_ms = w->arrival_ms;
    item->order_ms = w->next_history.order_ms;
    item->content_len = w->content_len;
    item->kind = (uint8_t)w->kind;
    item->is_distress = w->next_history.is_distress || w->next_history.answers_distress;
    item->ranked = w->replaced && w->replaced->ranked;
    item->rank =
        item->ranked ? w->replaced->rank : (uint8_t)mta_rank_of(w->kind, mta_work_priority(w));
    if (stays_in(w, queue)) {
        item->attempts =
            w->replaced->attempts + (int)(queue->open_failures - w->replaced->open_base);
        item->refusals = w->replaced->refusals;
        item->breaks = w->replaced->breaks;
        item->early_retries = w->replaced->early_retries;
        item->in_doubt = w->replaced->in_doubt;
        item->refused_in_doubt = w->replaced->refused_in_doubt;
        item->form = w->replaced->form;
        item->denials = w->replaced->denials;
        item->failures = w->replaced->failures;
        item->folder = w->replaced->folder;
    }
    item->expires_ms = never_expires(w, queue) ? INT64_MAX : expiry(w);
    list_push_back(&w->items, &item->in_place);
    mta_enqueue_put_item(w, item, recipients, "");
    return item;
}

void mta_enqueue_put_item(struct mta_work *w, const struct mta_item *item, struct slice recipients,
                          const char *reason)
{
    const bool is_held = item->queue == w->mta->quarantine || item->taken_from == MTA_PLACE_HELD;
    struct store_item row = {
        .id = item->id,
        .object_id = item->object_id,
        .state = item->next_ms ? STORE_DEFERRED : STORE_READY,
        .attempts = item->attempts,
        .next_ms = item->next_ms,
        .expires_ms = item->expires_ms,
        .queue = slice_str(item->queue->dn),
        .recipients = recipients,
        .reason = slice_str(reason),
    };

    if (is_held)
        row.state = STORE_HELD;
    store_put_item(w->txn, &row);
}

static struct mta_history history_of(const struct mta_work *w, const struct mta_group *g)
{
    struct mta_history history = w->recipients.history;

    if (!stays_in(w, g->queue)) {
        history = w->next_history;
        history.setbacks = NULL;
        history.entered_ms = w->replaced ? mta_wall(w->mta) : 0;
        history.rules = mta_rules_for(w, g->queue);
        history.traits = mta_traits_of_queue(w->mta, g->queue);
        history.passage =
            w->recipients.history.passage == MTA_PASSAGE_OPEN ? MTA_PASSAGE_OPEN : MTA_PASSAGE_ANEW;
    }
    history.recounted_ms =
        stays_in(w, g->queue) && g->queue->failed_opens.count ? mta_wall(w->mta) : 0;
    if (g->claimed)
        history.passage = MTA_PASSAGE_CLAIMED;
    history.form = stays_in(w, g->queue) ? mta_clearance_form(w->replaced)
                                         : mta_clearance_first_form(w->mta, g->queue);
    return history;
}

/* Returns the value for mta_item.folder. The MTA does not see folders, but each has one mailbox and
 * fixed recipients. Mail to different partners therefore does not wait for each other. */
static uint32_t folder_of(struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const struct conf_object *sender = NULL;
    uint32_t folder = 0;
    struct buf key;

    if (w->kind != STORE_MESSAGE || *w->source)
        return 0;
    buf_init(&key, LIMIT_ENVELOPE);
    if (or_address_key(&env->originator.address, &key) == X4_OK)
        sender = directory_find_address(mta_directory(w->mta), buf_cstr(&key));
    if (conf_is_drop_mailbox(sender)) {
        const struct mts_recipient *to = BER_ITEM(env->recipients, struct mts_recipient, recipient);

        (void)or_address_key(&to->name.address, &key);
        folder = hash32(buf_view(&key)) | 1;
    }
    if (key.error == X4_ENOMEM)
        w->error = X4_ENOMEM;
    buf_free(&key);
    return folder;
}

/* Returns the value for mta_history.order_ms. After the clock has been set back, new mail would
 * otherwise pass the queued mail. A cluster sorts by timestamps alone, because each node sees only
 * its own queues, and the cluster time does not follow a large step of one host's clock. */
static int64_t order_of_new_mail(const struct mta_work *w)
{
    const int64_t last_ms = w->mta->queues->last_order_ms;

    return last_ms > w->arrival_ms && !w->mta->cluster ? last_ms + 1 : 0;
}

static void enqueue_part(struct mta_work *w, const struct mta_group *g, size_t first, size_t count)
{
    struct mta_recipients recipients = {
        .index = g->recipients + first,
        .count = w->kind == STORE_REPORT ? 0 : count,
        .history = history_of(w, g),
    };
    struct mta_item *item;

    recipients.history.folder = recipients.count ? folder_of(w, recipients.index[0]) : 0;
    if (!w->replaced)
        recipients.history.order_ms = order_of_new_mail(w);
    item = mta_enqueue_item(w, g->queue, mta_recipients_write(w->arena, &recipients));
    if (!item)
        return;
    item->unoffered = recipients.history.form == MTA_FORM_UNOFFERED;
    item->folder = (uint32_t)recipients.history.folder;
    item->order_ms = recipients.history.order_ms;
}

/* P1 can only defer a transfer as a whole, so each lane needs an item of its own. But a copy that
 * the gateway may already have must keep its recipients, or it would not be recognized. */
static bool is_split_by_lane(const struct mta_work *w, const struct mta_group *g)
{
    if (!g->queue->lanes || g->count < 2)
        return false;
    return !stays_in(w, g->queue) || !w->replaced->in_doubt;
}

static void enqueue_by_lane(struct mta_work *w, const struct mta_group *g)
{
    const uint8_t *lane_of = mta_lanes_of_recipients(w, g->queue->lanes, g->recipients, g->count);
    struct mta_group part = *g;

    part.recipients = mta_work_array(w, g->count, sizeof(*part.recipients));
    if (!lane_of || !part.recipients)
        return;
    for (unsigned lane = 0; lane < MTA_LANES; lane++) {
        part.count = 0;
        for (size_t i = 0; i < g->count; i++) {
            if (lane_of[i] == lane)
                part.recipients[part.count++] = g->recipients[i];
        }
        if (part.count)
            enqueue_part(w, &part, 0, part.count);
    }
}

/* Each courtesy copy is an item of its own, because it leaves with the name of its own mailbox in
 * the envelope (send/courtesy_copy.c). */
void mta_enqueue_groups(struct mta_work *w)
{
    for (size_t i = 0; i < w->routing.group_count; i++) {
        const struct mta_group *g = &w->routing.groups[i];

        if (w->next_history.is_courtesy_copy) {
            for (size_t first = 0; first < g->count; first++)
                enqueue_part(w, g, first, 1);
        } else if (is_split_by_lane(w, g)) {
            enqueue_by_lane(w, g);
        } else if (g->count) {
            enqueue_part(w, g, 0, g->count);
        }
        mta_circle_note_exit(w, g->queue);
    }
}

void mta_enqueue_again(struct mta_work *w)
{
    for (size_t i = 0; i < mta_work_item_count(w); i++)
        mta_enqueue_staying(w, w->recipients.index[i]);
    mta_enqueue_groups(w);
}
