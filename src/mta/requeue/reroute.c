/* SPDX-License-Identifier: Apache-2.0 */
/* Routes queued items anew: those whose connector fails, cannot take them or was removed, and
 * deferred ones whose time has come. It also counts a connector's failures to open an association,
 * and returns items to their originators when they have had too many attempts. */
#include "mta/retain/track.h"
#include "mta/spool/send_clearance.h"

#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/hidden_loops.h"
#include "mta/report/report.h"
#include "mta/requeue/batch.h"
#include "mta/requeue/diversion.h"
#include "mta/requeue/item_decision.h"
#include "mta/requeue/requeue.h"
#include "mta/routing/routing.h"

#include <stdio.h>

/* A neighbour may have several lines, and its name does not say which of them was tried. */
static bool names_one_connector(const struct mta *mta, struct slice mta_name)
{
    unsigned count = 0;

    for (size_t i = 0; i < mta->settings->next_hop_count; i++)
        count += slice_eq(mta_name, slice_str(mta->settings->next_hops[i].mta_name));
    return count == 1;
}

/* Flapping links must not use up the reroutes that a message needs to reach a working route. */
static bool has_spare_reroutes(const struct mta_work *w)
{
    return w->recipients.history.reroutes < MTA_REROUTES / 2;
}

/* A silently dead route still counts as working, so a distress message looks for one that it has
 * not tried yet. The stored name of the last MTA also survives a restart or a move to another node.
 */
static struct mta_route find_untried_route(struct mta_work *w, uint32_t recipient,
                                           bool accepts_probation)
{
    const bool is_first_route = w->recipients.history.reroutes == 0;
    struct mta_tried tried = {.since_ms = is_first_route ? INT64_MAX : w->replaced->arrival_ms};
    struct mta_route_query query = mta_route_query_for(w, recipient, w->replaced->queue->dn);

    if (names_one_connector(w->mta, w->recipients.history.mta))
        tried.mta_name = w->recipients.history.mta;
    query.tried = &tried;
    query.accepts_probation = accepts_probation && has_spare_reroutes(w);
    return mta_find_working_route(w->mta, &query);
}

static struct mta_route find_diversion(struct mta_work *w, uint32_t recipient)
{
    const struct mta_queue *queue = w->replaced->queue;
    const bool cannot_send =
        mta_queue_link_state(queue) == MTA_LINK_DOWN || mta_queue_activation(queue) == MTA_PAUSED;
    struct mta_route_query query = mta_route_query_for(w, recipient, queue->dn);

    if (w->replaced->is_distress) {
        const bool has_failed_here =
            w->replaced->failures || queue->alternate.stuck_ms >= w->replaced->arrival_ms;
        const struct mta_route untried =
            find_untried_route(w, recipient, cannot_send || has_failed_here);

        if (untried.queue)
            return untried;
    }
    query.accepts_probation = cannot_send && has_spare_reroutes(w);
    return mta_find_working_route(w->mta, &query);
}

/* The way back leads only to a better connector that has returned while the item was queued. */
static struct mta_route find_way_back(struct mta_work *w, uint32_t recipient)
{
    const int64_t entered_ms = w->recipients.history.entered_ms;
    const int64_t queued_ms = entered_ms ? entered_ms : w->arrival_ms;
    const struct mta_route_query query = mta_route_query_for(w, recipient, "");
    struct mta_route route = mta_find_working_route(w->mta, &query);

    if (route.queue &&
        (route.queue == w->replaced->queue || route.queue->alternate.back_ms < queued_ms))
        route.queue = NULL;
    return route;
}

static struct mta_route find_other_route(struct mta_work *w, uint32_t recipient, bool way_back)
{
    return way_back ? find_way_back(w, recipient) : find_diversion(w, recipient);
}

/* Moves one recipient to another connector with a working route, unless that would be a loop.
 * False: there is none. */
static bool take_working_route(struct mta_work *w, uint32_t recipient, bool way_back)
{
    const struct mta_route route = find_other_route(w, recipient, way_back);

    if (!route.queue && route.why == MTA_ROUTE_NOMEM)
        w->error = X4_ENOMEM;
    if (!route.queue || mta_loop_is_found(w, recipient, &route))
        return false;
    route.queue->alternate.chosen_at = mta_now(w->mta);
    mta_enqueue_recipient(w, &route, recipient);
    return true;
}

/* Records the failed next hop, so that the traces of the new copies name it as attempted (R2.14a).
 * Its domain is named only if that is configured. On the way back, none has failed. */
static void note_attempt(struct mta_work *w, bool way_back)
{
    struct mta_next_hop hop;
    const bool known = !way_back && mta_describe_next_hop(w->mta, w->replaced->queue->dn, &hop);

    w->next_history.reroutes++;
    w->next_history.domain = NULL;
    w->next_history.mta = known ? slice_str(hop.mta_name) : SLICE_NONE;
    if (!known || !hop.has_domain)
        return;
    w->next_history.domain = mta_work_array(w, 1, sizeof(*w->next_history.domain));
    if (w->next_history.domain)
        *w->next_history.domain = hop.domain;
}

/* Between two portions the item is out of its queue. Later mail could overtake it, and after a
 * failed transfer it would not get its place back. If it was taken before, its sender needs the
 * answer at once. */
static bool may_pause(const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;

    return item->place != MTA_PLACE_TAKEN && !item->refusals && !item->early_retries &&
           !mta_item_is_suspect(item) && !item->queue->keeps_order;
}

/* Routes each recipient by its own address (R2.12e). False: none can be moved, or not all have been
 * tried yet. */
static bool reroute(struct mta_work *w, bool way_back)
{
    const size_t from = w->requeue.resume_at, count = mta_work_item_count(w);
    const size_t end = from || may_pause(w) ? from + MTA_RECIPIENTS_AT_ONCE : count;

    for (size_t i = from; i < end && i < count; i++) {
        if (take_working_route(w, w->recipients.index[i], way_back))
            w->requeue.has_moved = true;
        else
            mta_enqueue_staying(w, w->recipients.index[i]);
    }
    w->routing.choices = (struct mta_choices){.arena = NULL};
    w->requeue.resume_at = end < count ? end : 0;
    if (end < count || !w->requeue.has_moved)
        return false;
    note_attempt(w, way_back);
    mta_enqueue_groups(w);
    return true;
}

static bool is_too_old(const struct mta *mta, const struct mta_item *item)
{
    return item->expires_ms <= mta_wall(mta) && !mta_item_is_spared(mta, item);
}

/* An item in doubt is not rerouted once it has expired: the other MTA would only return it,
 * although the first may have got it in time. Distress had better come twice than late. */
static bool may_reroute(const struct mta *mta, const struct mta_item *item, bool last_resort)
{
    if (item->no_route == mta->route_changes)
        return false;
    if (!item->in_doubt)
        return true;
    if (is_too_old(mta, item))
        return false;
    return last_resort || item->is_distress;
}

/* If nothing can be moved and that is known at once, the caller of mta_item_reroute() returns the
 * item. In a later round or portion it is returned here. Refusals leave some reroutes for the way
 * back, in case the other route cannot take the item. */
static bool decide_rerouting(struct mta_work *w, const struct mta_command *r)
{
    const int most = r->why.max_attempts < 0 ? MTA_REROUTES / 2 : MTA_REROUTES;
    const bool is_reserve = most < MTA_REROUTES && w->recipients.history.reroutes >= most;
    const bool is_resumed = w->requeue.resume_at > 0;

    if (!is_resumed)
        w->requeue.route_changes = w->mta->route_changes;
    if ((is_resumed || !mta_dedup_has_arrived(w)) && w->recipients.history.reroutes < most &&
        reroute(w, r->why.way_back)) {
        const char *why = w->replaced->is_distress && w->replaced->in_doubt
                              ? "a distress message was not confirmed and may now arrive twice"
                              : r->why.text;

        MTA_WORK_EVENT(w, EVENT_REROUTED, EV_STR("mts-id", w->mts_id),
                       EV_STR("connector", w->replaced->queue->dn), EV_STR("detail", why));
        return true;
    }
    if (w->requeue.resume_at)
        return true;
    if (!w->error && !is_reserve && !r->why.way_back &&
        !mta_lookups_are_incomplete(mta_work_lookups(w)))
        w->replaced->no_route = w->requeue.route_changes;
    if (!r->or_return || (w->decision->rounds == 1 && !is_resumed))
        return false;
    w->routing.group_count = w->routing.group_capacity = 0; /* no recipient stays */
    return mta_return_recipients(w, r);
}

bool mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                      const struct mta_failed *why, bool or_return)
{
    const struct mta_command command = {.why = *why, .or_return = or_return};
    struct mta_work *w;

    if (!may_reroute(mta, item, last_resort) || mta_work_load(mta, item, &w))
        return false;
    if (!mta_item_decide(w, decide_rerouting, command) || w->error) {
        mta_item_abandon(&w);
        return false;
    }
    item->is_rerouted = true;
    mta_item_commit(&w, (struct mta_done){.fn = mta_diversion_advanced, .ctx = mta});
    return true;
}

/* This counts as a reroute, so that two connectors that both reject an item do not pass it to and
 * fro for ever. */
void mta_reroute_rejected(struct mta_work *w, const bool *cannot, const struct mta_failed *failed)
{
    struct mta_queue *here = w->replaced->queue;
    bool again = w->next_history.reroutes++ < MTA_REROUTES;

    for (size_t i = 0; i < w->recipients.count; i++) {
        uint32_t recipient = w->recipients.index[i];
        struct mta_route route = {.queue = NULL};

        if (cannot[i] && again)
            route = mta_route_recipient(w, recipient, here->dn);
        if (!cannot[i])
            mta_enqueue_staying(w, recipient);
        else if (route.queue && !mta_loop_is_found(w, recipient, &route))
            mta_enqueue_recipient(w, &route, recipient);
        else
            mta_fail_recipient(w, recipient, failed->reason, failed->diagnostic, failed->text);
    }
    mta_enqueue_groups(w);
}

/* ---- looking for an alternate without taking it ---------------------------------------------- */

/* Returns another working connector for any of the item's recipients, or NULL. */
static const struct mta_queue *find_alternate(struct mta_work *w, bool way_back)
{
    for (size_t i = 0; i < mta_work_item_count(w); i++) {
        const struct mta_route route = find_other_route(w, w->recipients.index[i], way_back);

        if (route.queue)
            return route.queue;
    }
    return NULL;
}

static bool has_untried_route(struct mta_work *w)
{
    for (size_t i = 0; i < mta_work_item_count(w); i++) {
        if (find_untried_route(w, w->recipients.index[i], true).queue)
            return true;
    }
    return false;
}

/* Routes that were tried do not count. Otherwise slow routes would keep interrupting each other's
 * transfers, and use up the message's reroutes. */
bool mta_distress_has_alternate(struct mta *mta, struct mta_item *item)
{
    struct mta_work *w;
    bool has_route, has_reroutes_left;

    if (mta_work_load(mta, item, &w))
        return false;
    has_route = has_untried_route(w);
    has_reroutes_left = w->recipients.history.reroutes < MTA_REROUTES;
    mta_work_free(&w);
    if (!has_route)
        mta_diversion_seek_route(mta, item);
    return has_route && has_reroutes_left;
}

void mta_distress_divert(struct mta *mta, struct mta_item *item, const char *reason)
{
    item->no_route = 0;
    mta_item_reroute(mta, item, false, &(struct mta_failed){.text = reason}, false);
}

/* A message in doubt stays with its connector, while those behind it take another route. */
static bool may_be_overtaken(const struct mta *mta, const struct mta_item *item)
{
    if (!item->in_doubt || item->is_overtaken || item->kind != STORE_MESSAGE)
        return false;
    return item->no_route != mta->route_changes && item->queue->keeps_order;
}

static void log_if_overtaken(struct mta *mta, struct mta_item *item, bool way_back)
{
    const struct mta_queue *alternate;
    struct mta_work *w;

    if (!may_be_overtaken(mta, item) || mta_work_load(mta, item, &w))
        return;
    alternate = find_alternate(w, way_back);
    item->is_overtaken = alternate != NULL;
    if (alternate)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_IN_DOUBT_OVERTAKEN, EV_STR("mts-id", w->mts_id),
                  EV_STR("originator", mta_work_originator(w)),
                  EV_STR("to", mta_work_recipients(w)), EV_STR("connector", item->queue->dn),
                  EV_STR("alternate", alternate->dn));
    else if (!way_back)
        item->no_route = mta->route_changes;
    mta_work_free(&w);
}

/* ---- a connector fails ----------------------------------------------------------------------- */

enum outcome { ITEM_STAYS, ITEM_LEFT, ITEM_NOT_READ };

/* Reports cannot be returned, so they are tried until they expire (R4.8c). */
static enum outcome after_open_failed(struct mta *mta, struct mta_item *item)
{
    const int max = item->queue->rerouting.max_attempts;
    const struct mta_failed why = {.reason = MTS_TRANSFER_FAILURE,
                                   .diagnostic = MTS_CONGESTION,
                                   .text = item->queue->rerouting.why};
    const int attempts = mta_item_attempts(item);
    const bool last_resort = attempts > (max < MTA_DOUBT_OPENS ? max : MTA_DOUBT_OPENS);
    const bool give_up = attempts > max && item->kind != STORE_REPORT;
    const bool needs_envelope =
        give_up || may_reroute(mta, item, last_resort) || may_be_overtaken(mta, item);

    if (needs_envelope && mta_batch_must_wait(mta, item, false))
        return ITEM_NOT_READ;
    if (mta_item_reroute(mta, item, last_resort, &why, give_up))
        return ITEM_LEFT;
    if (!give_up) {
        log_if_overtaken(mta, item, false);
        mta_diversion_seek_route(mta, item);
        mta_item_end_lingering(item);
        return ITEM_STAYS;
    }
    mta_item_return(mta, item, &why, MTA_NO_CALLBACK);
    return ITEM_LEFT;
}

static enum outcome offer_way_back(struct mta *mta, struct mta_item *item)
{
    const struct mta_failed why = {
        .text = "a preferred route is available again", .max_attempts = -1, .way_back = true};

    if (mta_batch_must_wait(mta, item, false))
        return ITEM_NOT_READ;
    if (item->in_doubt) {
        log_if_overtaken(mta, item, true);
        return ITEM_STAYS;
    }
    return mta_item_reroute(mta, item, false, &why, false) ? ITEM_LEFT : ITEM_STAYS;
}

/* Walks the ready items to their end, or until MTA_REROUTE_BATCH in a row have found no other
 * route. After the next failure to open an association, the walk goes on from there. */
size_t mta_queue_reroute(struct mta *mta, struct mta_queue *q, size_t most)
{
    struct mta_rerouting *r = &q->rerouting;
    size_t tried = 0;

    if (r->left && (!(r->is_way_back || mta_queue_is_diverted(mta, q)) || !q->ready_count ||
                    q->ownership.leaving))
        r->left = 0;
    for (; r->left && tried < most && !mta_batch_is_full(mta); tried++) {
        struct mta_item *item = r->next ? r->next : mta_queue_first(q, MTA_RANK_NON_URGENT);

        r->next = mta_queue_after(item);
        switch (r->is_way_back ? offer_way_back(mta, item) : after_open_failed(mta, item)) {
        case ITEM_STAYS: r->left--; break;
        case ITEM_LEFT: r->left = r->left > MTA_REROUTE_BATCH ? r->left : MTA_REROUTE_BATCH; break;
        case ITEM_NOT_READ: r->next = item; break;
        }
        if (!r->next)
            r->left = 0;
    }
    return tried;
}

bool mta_item_reroute_refused(struct mta *mta, struct mta_item *item, const struct mta_failed *why)
{
    const struct mta_failed with_reserve = {.text = why->text, .max_attempts = -1};

    mta_diversion_look_for_routes(mta);
    if (mta_item_reroute(mta, item, item->refusals > MTA_DOUBT_OPENS, &with_reserve, false))
        return true;
    mta_diversion_seek_route(mta, item);
    return false;
}

static void mark_diverted(struct mta_queue *q, int max_attempts, const char *text)
{
    q->open_retry = true;
    q->rerouting.max_attempts = max_attempts;
    snprintf(q->rerouting.why, sizeof(q->rerouting.why), "%s", text ? text : "");
}

static void divert_queue(struct mta *mta, struct mta_queue *q, int max_attempts, const char *text)
{
    mark_diverted(q, max_attempts, text);
    mta_diversion_look_for_routes(mta);
    mta_diversion_begin(mta, q);
    mta_run_batch(mta);
}

void mta_queue_begin_probation(struct mta *mta, struct mta_queue *q)
{
    if (!mta_may_send(mta, q))
        return;
    q->on_probation = true;
    divert_queue(mta, q, MTA_OPENS_UNLIMITED, "connections are accepted, but keep failing");
}

static void divert_from_down_link(struct mta *mta, struct mta_queue *q, int max_attempts,
                                  const char *text)
{
    q->on_probation = false;
    divert_queue(mta, q, max_attempts, text);
    mta_clearance_withdraw(mta, q);
}

static bool may_share_batch(const struct mta *mta, struct mta_queue *q)
{
    if (mta_now(mta) >= mta->batch->gathers_until || mta_queue_link_state(q) != MTA_LINK_DOWN)
        return false;
    return !mta_queue_distress(q) && !q->keeps_order;
}

/* Diverting a queue visits all queues, which would take quadratic time when many peers are down.
 * Repeated failures that come close together therefore share one batch. */
void mta_queue_open_failed_early(struct mta *mta, struct mta_queue *q, int max_attempts,
                                 const char *text)
{
    enum { GATHER_MS = 100 };

    if (!may_share_batch(mta, q)) {
        mta->batch->gathers_until = mta_now(mta) + GATHER_MS;
        divert_from_down_link(mta, q, max_attempts, text);
        return;
    }
    mark_diverted(q, max_attempts, text);
    mta_diversion_begin(mta, q);
    mta->io->ops->timer_set(mta->batch->timer, mta->batch->gathers_until - mta_now(mta));
    mta_clearance_withdraw(mta, q);
}

void mta_queue_open_failed(struct mta *mta, struct mta_queue *q, int max_attempts, const char *text)
{
    q->open_failures++;
    mta_failed_opens_note(mta, q);
    divert_from_down_link(mta, q, max_attempts, text);
}

void mta_queue_end_open_retry(struct mta_queue *q)
{
    if (mta_is_home(q))
        q->open_retry = q->on_probation = false;
}

/* ---- the connector is gone, or a deferred object's time has come ----------------------------- */

static bool decide_again(struct mta_work *w, const struct mta_command *command)
{
    const bool was_held_by_rule = mta_mail_rules_release(w);

    if (!mta_item_check_content(w))
        return true;
    mta_track_command(w, "released", command->user);
    if (command->released.present)
        w->next_history.released_ms = command->released;
    else if (w->replaced->queue == w->mta->deferred && !was_held_by_rule)
        MTA_WORK_EVENT(w, EVENT_DEFERRED_EXPIRED, EV_STR("mts-id", w->mts_id));
    if (w->kind == STORE_REPORT) {
        mta_decide_report(w);
        return true;
    }
    for (size_t i = 0; i < w->recipients.count; i++)
        mta_decide_recipient(w, w->recipients.index[i]);
    mta_enqueue_groups(w);
    mta_mail_rules_enqueue_held(w);
    mta_names_note_exit(w);
    return true;
}

int mta_item_redecide(struct mta *mta, struct mta_item *item, bool is_early, struct mta_done done)
{
    const struct mta_command command = {.released = {.present = is_early, .value = mta_wall(mta)}};

    return mta_item_carry_out(mta, item, decide_again, command, done);
}

size_t mta_queue_redecide(struct mta *mta, struct mta_queue *q, size_t most)
{
    struct mta_item *item;
    size_t n = 0;

    while (n < most && !q->ownership.leaving && !mta_batch_is_full(mta) &&
           (item = mta_queue_first(q, MTA_RANK_NON_URGENT)) != NULL &&
           !mta_batch_must_wait(mta, item, false)) {
        mta_item_redecide(mta, item, false, MTA_NO_CALLBACK);
        n++;
    }
    return n;
}
