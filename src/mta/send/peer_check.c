/* SPDX-License-Identifier: Apache-2.0 */
/* Checks an item against the peer of an association just before its copy is made. It may be too
 * long, have no 1984 form, need a conversion that is not allowed, or be in a loop that only this
 * association reveals. The item is then replaced by a new decision instead of being sent, or waits
 * if the peer may already have it. This file also renews outdated conversion rules, and records a
 * transfer for the detection of loops if routing has not done so. */

#include "mta/convert/content.h"
#include "mta/convert/rules.h"
#include "mta/core/clock.h"
#include "mta/decide/decide.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/hidden_loops.h"
#include "mta/requeue/item_decision.h"
#include "mta/routing/routing.h"
#include "mta/send/send.h"

enum { DOUBT_WAITS = 6 }; /* waits of an item in doubt, which add up to MTA_DOUBT_MS */

/* Recipients that cannot use this association, and the error they get if there is no other route.
 */
struct rejected {
    bool *recipient; /* by index in work->recipients */
    bool any;
    bool waits; /* see must_wait() */
    struct mta_failed failed;
};

/* May the peer have this item? After a start, every item that an older version of x400d has queued
 * is in doubt. But one that was above the size limit at the start, and for which no transfer has
 * failed, can hardly have been sent. */
static bool was_sent(const struct mta_item *item)
{
    return item->in_doubt && (!item->too_long_at_start || item->attempts > 0 || item->refusals > 0);
}

/* The limit may be lower than at the first transfer. An item in doubt is sent again whatever its
 * size, because a report of failure could be wrong. */
static void find_too_long(struct mta_work *w, const struct mta_peer *peer,
                          struct rejected *rejected)
{
    if (!peer->size_limit || w->kind != STORE_MESSAGE || w->content_len <= peer->size_limit ||
        was_sent(w->replaced))
        return;
    LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_CONTENT_TOO_LONG, EV_STR("mts-id", w->mts_id),
              EV_INT("content-length", w->content_len), EV_INT("limit", peer->size_limit),
              EV_STR("connector", w->replaced->queue->dn));
    rejected->any = true;
    rejected->failed = (struct mta_failed){
        .reason = MTS_UNABLE_TO_TRANSFER,
        .diagnostic = MTS_CONTENT_TOO_LONG,
        .text = "the content exceeds the size limit of the connector",
    };
    for (size_t i = 0; i < w->recipients.count; i++)
        rejected->recipient[i] = true;
}

/* Recipients without a 1984 form do not stop the others (R2.12f). */
static void find_without_1984_form(struct mta_work *w, struct rejected *rejected)
{
    const struct mts_envelope *env = mta_work_abridged(w);
    struct buf why;

    buf_init(&why, LIMIT_EVENT_TEXT);
    for (size_t i = 0; i < w->recipients.count; i++) {
        struct buf *first = rejected->any ? NULL : &why;

        enum p1_downgrade down = p1_downgrade_check(env, w->recipients.index[i], first);

        if (down == P1_DOWN_NOMEM)
            w->error = X4_ENOMEM;
        rejected->recipient[i] = down != P1_DOWN_OK;
        rejected->any |= rejected->recipient[i];
    }
    rejected->failed = (struct mta_failed){
        .reason = MTS_UNABLE_TO_TRANSFER,
        .diagnostic = MTS_UNABLE_TO_DOWNGRADE,
        .text = "the next hop supports only 1984 P1, and the message cannot be downgraded",
    };
    if (rejected->any)
        LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_DOWNGRADE_FAILED,
                  EV_STR("mts-id", w->mts_id), EV_STR("connector", w->replaced->queue->dn),
                  EV_SLICE("detail", buf_view(&why)));
    buf_free(&why);
}

/* Rejects the recipients if a security label would be dropped without permission. Routing has
 * checked only the envelope, and only for outbound associations. */
static void find_lost_labels(struct mta_work *w, const struct mts_marking *lost,
                             struct rejected *rejected)
{
    const char *connector = w->replaced->queue->dn;
    struct mta_next_hop hop;

    if (!lost || !lost->rank)
        return;
    if (mta_describe_next_hop(w->mta, connector, &hop) && mts_may_drop(lost, hop.label_limit))
        return;
    rejected->any = true;
    /* If a copy was sent earlier, perhaps under a higher limit, wait for a report that may confirm
     * its arrival. */
    if (w->replaced->form && w->replaced->waits < DOUBT_WAITS)
        rejected->waits = true;
    rejected->failed = (struct mta_failed){.reason = MTS_UNABLE_TO_TRANSFER,
                                           .diagnostic = MTS_UNABLE_TO_DOWNGRADE,
                                           .text = mts_marking_refusal(lost, w->arena)};
    LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_LABEL_NOT_CARRIED, EV_STR("mts-id", w->mts_id),
              EV_STR("to", mta_work_recipients(w)), EV_STR("connector", connector),
              EV_STR("detail", rejected->failed.text));
    for (size_t i = 0; i < w->recipients.count; i++)
        rejected->recipient[i] = true;
}

/* Replaces the item by one with the conversion rules of today. */
static void renew_rules(struct mta_work *w)
{
    w->recipients.history.rules = mta_rules_for(w, w->replaced->queue);
    mta_enqueue_again(w);
}

static void log_unconvertible(struct mta_work *w, const struct mta_failed *why)
{
    const struct mta_capabilities rules = mta_rules_unpack(mta_rules_of(w));

    LOG_EVENT(w->mta->log, mta_wall(w->mta),
              rules.refused_forms || rules.refused_sets ? EVENT_NOT_CONVERTED
                                                        : EVENT_DOWNGRADE_FAILED,
              EV_STR("mts-id", w->mts_id), EV_STR("connector", w->replaced->queue->dn),
              EV_STR("detail", why->text));
}

/* An item that the peer may have got in 1988 P1 waits if it cannot be offered again in 1984 P1. A
 * report of failure could be wrong, and another route could deliver it twice. */
static bool must_wait(const struct mta_item *item, const struct mta_peer *peer)
{
    return peer->to_1984 && mta_peer_may_have_1988(item) && item->waits < DOUBT_WAITS;
}

/* The rejected recipients wait in an item of their own, for an association of 1988 or a report that
 * shows their arrival. */
static int wait_in_doubt(struct mta_work *w, const bool *rejected)
{
    struct mta_recipients waiting = {.history = w->recipients.history};
    struct mta_item *item;
    struct slice octets;

    waiting.history.form = w->replaced->form;
    waiting.index = arena_array(w->arena, w->recipients.count + 1, sizeof(*waiting.index));
    if (!waiting.index)
        return X4_ENOMEM;
    for (size_t i = 0; i < w->recipients.count; i++) {
        if (rejected[i])
            waiting.index[waiting.count++] = w->recipients.index[i];
        else
            mta_enqueue_staying(w, w->recipients.index[i]);
    }
    mta_enqueue_groups(w);
    octets = mta_recipients_write(w->arena, &waiting);
    item = mta_enqueue_item(w, w->replaced->queue, octets);
    if (!item)
        return X4_ENOMEM;
    item->waits = (uint8_t)(w->replaced->waits + 1);
    item->next_ms = mta_retry_time(w->mta, MTA_DOUBT_MS / DOUBT_WAITS);
    mta_enqueue_put_item(w, item, octets,
                         "the message cannot be resent, and the peer may already have received it");
    MTA_WORK_EVENT(w, EVENT_WAITS_IN_DOUBT, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", item->queue->dn));
    return X4_OK;
}

static bool decide_rejected(struct mta_work *w, const struct mta_command *command)
{
    const struct rejected *rejected = (const void *)command->detail.p;

    if (mta_dedup_has_arrived(w))
        return true;
    if (!rejected->waits)
        mta_reroute_rejected(w, rejected->recipient, &command->why);
    else if (wait_in_doubt(w, rejected->recipient))
        w->error = X4_ENOMEM;
    return true;
}

/* Finds recipients that this peer cannot take, and decides anew about them: then *decided is true,
 * and no copy is made. A report can always be sent. */
static int find_rejected(struct mta_work *w, const struct mta_peer *peer,
                         struct mta_content **converted, bool *decided)
{
    const struct mts_marking lost = mta_labels_lost(w, peer);
    int error = X4_OK;
    struct rejected rejected = {
        .recipient = arena_array(w->arena, w->recipients.count + 1, sizeof(*rejected.recipient))};

    if (!rejected.recipient)
        return X4_ENOMEM;
    if (w->kind == STORE_REPORT)
        return X4_OK;
    find_too_long(w, peer, &rejected);
    rejected.waits = !rejected.any && must_wait(w->replaced, peer);
    if (!rejected.any)
        find_lost_labels(w, &lost, &rejected);
    if (!rejected.any && peer->to_1984)
        find_without_1984_form(w, &rejected);
    if (!rejected.any) {
        error = mta_content_open(w, peer, &rejected.failed, converted);
        if (*converted)
            find_lost_labels(w, mta_content_info(*converted).dropped, &rejected);
        if (error != X4_EUNSUPP && !rejected.any)
            return error;
        if (mta_rules_are_outdated(w) &&
            !(rejected.waits && w->replaced->form)) { /* no copy was made under the old rules */
            renew_rules(w);
            *decided = true;
            return X4_OK;
        }
        if (error)
            log_unconvertible(w, &rejected.failed);
        for (size_t i = 0; i < w->recipients.count; i++)
            rejected.recipient[i] = true;
    }
    *decided =
        mta_item_decide(w, decide_rejected,
                        (struct mta_command){.why = rejected.failed,
                                             .detail = slice_make(&rejected, sizeof(rejected))});
    return X4_OK;
}

/* Does this peer get no trace of our own domain? */
static bool hides_visits(const struct mta_peer *peer)
{
    return peer->same_domain && (peer->to_1984 || peer->internal_trace == P1_INTERNAL_NONE);
}

struct transfer {
    struct mta_route here;
    bool is_unclaimed;     /* the item was routed while the connector sent the trace */
    struct slice checksum; /* of a converted content */
    uint32_t tag;          /* of that copy on this route; 0: it is not converted */
};

static bool decide_passages(struct mta_work *w, const struct mta_command *command)
{
    const struct transfer *t = (const void *)command->detail.p;
    const size_t count = mta_work_item_count(w);
    bool *loops = mta_work_array(w, count + 1, sizeof(*loops));
    bool needed = t->is_unclaimed;

    if (!loops)
        return true;
    for (size_t i = 0; i < count; i++) {
        const uint32_t recipient = w->recipients.index[i];
        const enum mta_copy_passage passage =
            mta_loop_is_found(w, recipient, &t->here)
                ? MTA_COPY_LOOPS
                : mta_loop_pass_converted(w, recipient, &t->here, t->checksum);

        loops[i] = passage == MTA_COPY_LOOPS;
        needed |= passage != MTA_COPY_MAY_GO;
    }
    if (!needed) {
        w->replaced->claimed_copy = w->error ? 0 : t->tag;
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        const uint32_t recipient = w->recipients.index[i];

        if (loops[i])
            mta_fail_loop(w, recipient);
        else
            mta_enqueue_recipient(w, &t->here, recipient);
    }
    mta_enqueue_groups(w);
    LIST_FOR(struct mta_item, item, &w->items, in_place) {
        if (item->object_id == w->object_id)
            item->claimed_copy = t->tag;
    }
    return true;
}

/* To detect loops, a transfer is recorded as a claim (loops/hidden_loops.h), normally when it is
 * routed. It needs one now, durable before the first octet is sent, if its content is converted. It
 * also needs one if the connector sent the trace when the item was routed and this association does
 * not, because the peer has opened it in another mode or the configuration has changed. A loop may
 * be found then. Returns false if nothing has to be stored.
 *
 * Only the store knows whether a converted copy has its claims. So the item remembers the answer,
 * or its next transfer would be put off to ask the store again. */
static bool claim_passages(struct mta_work *w, const struct mta_peer *peer, struct slice checksum)
{
    const bool hides = hides_visits(peer);
    struct transfer t = {
        .here = {.queue = w->replaced->queue,
                 .trace = hides ? MTA_TRACE_HIDDEN : MTA_TRACE_INTERNAL,
                 .to_1984 = peer->to_1984},
        .is_unclaimed = hides && w->recipients.history.passage != MTA_PASSAGE_CLAIMED,
    };

    if (slice_present(checksum))
        t.tag = (uint32_t)mta_hash(checksum) << 2 | (hides ? 3u : 1u);
    if (!t.is_unclaimed && (!t.tag || t.tag == w->replaced->claimed_copy))
        return false;
    t.checksum = arena_dup(w->arena, checksum);
    if (t.tag && !slice_present(t.checksum))
        w->error = X4_ENOMEM;
    return mta_item_decide(w, decide_passages,
                           (struct mta_command){.detail = slice_make(&t, sizeof(t))});
}

/* Passes the examined content on to the item that takes the place of this one, so that it need not
 * be examined again. */
static void hand_on(struct mta_work *w, struct mta_content **converted)
{
    LIST_FOR(struct mta_item, item, &w->items, in_place) {
        if (item->object_id == w->object_id && item->queue == w->replaced->queue) {
            item->content = *converted;
            *converted = NULL;
        }
    }
}

int mta_peer_check(struct mta_work *w, const struct mta_peer *peer, struct mta_content **converted,
                   bool *decided)
{
    int error;

    *decided = mta_rules_are_outdated(w) && !mta_rules_are_binding(w->replaced);
    if (*decided) {
        renew_rules(w);
        return X4_OK;
    }
    error = find_rejected(w, peer, converted, decided);
    if (error || *decided)
        return error;
    *decided = claim_passages(w, peer, mta_content_checksum(*converted));
    hand_on(w, converted);
    return X4_OK;
}
