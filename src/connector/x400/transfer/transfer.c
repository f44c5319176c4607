/* SPDX-License-Identifier: Apache-2.0 */
/* Sends and receives APDUs over an open association. */
#include "connector/x400/transfer/transfer.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/config/settings.h"

#include <inttypes.h>
#include <stdio.h>

enum {
    OTHERS_AT_ONCE = 100,
    RETRIES_IN_PLACE = 5,
    DISTRESS_RETRIES_IN_PLACE = 2, /* Another route or another distress message may be waiting. */
    AGAIN_TRIES = 10, /* after lost associations, with a delay that quadruples each time */
    QUIET_MS = 500,   /* An association that has been idle for this long may have died unnoticed. */
    LINK_TEST_MS = 2 * MINUTE_MS, /* longer than it takes to detect a dead peer */
};

/* ---- sending --------------------------------------------------------------------------------- */

static int64_t time_limit_ms(const struct x400_assoc *a)
{
    static const enum mts_priority by_rank[] = {[MTA_RANK_URGENT] = MTS_URGENT,
                                                [MTA_RANK_NORMAL] = MTS_NORMAL,
                                                [MTA_RANK_NON_URGENT] = MTS_NON_URGENT};
    int64_t per_kib = a->connector->profile.timeout_ms_per_kib[by_rank[mta_out_urgency(a->out)]];

    return per_kib * (int64_t)(mta_out_len(a->out) / KIB + 1);
}

/* The copy is made for the protocol of this association, which may differ from the configured one:
 * the configuration has changed since, or the peer called us in another mode. */
static enum mta_out_outcome open_out(struct x400_assoc *a, struct mta_item *item)
{
    const enum mta_downgrade downgrade = a->connector->profile.downgrade_content;
    struct mta_peer peer = a->connector->profile.peer;

    peer.to_1984 = a->mode == STACK_X410_1984;
    peer.confirms_unread = a->mode == STACK_X410_1988;
    peer.to_p2 = mta_downgrades(downgrade, peer.to_1984);
    peer.association = a->number;
    return mta_out_open(a->x->mta, item, &peer, &a->out);
}

static void fetched(void *ctx)
{
    struct x400_assoc *a = ctx;

    if (a->put_off)
        link_wake(&a->tcp_link);
}

/* A message that is written to a dead link is in doubt, because perhaps only the replies are lost.
 * It must then stay behind while later messages are diverted. So with keep-order, a quiet link
 * is tested first: the APDU is held back until the peer's TCP has acknowledged the ACTIVITY START.
 * A distress message needs no test, because it is diverted even when in doubt. */
static bool needs_link_test(const struct x400_assoc *a)
{
    const struct x400_profile *p = &a->connector->profile;

    if (!p->keeps_order || mta_out_item(a->out)->is_distress)
        return false;
    if (p->is_air_gateway && io_addr_is_loopback(&a->peer)) /* a gateway on this host */
        return false;
    return x400_now(a->x) - a->idle_since >= QUIET_MS;
}

static bool awaits_link_test(struct x400_assoc *a)
{
    if (!a->link_test_until)
        return false;
    if (x400_now(a->x) < a->link_test_until && !link_is_acknowledged(&a->tcp_link))
        return true;
    a->link_test_until = 0;
    return false;
}

static void begin_transfer(struct x400_assoc *a, bool in_turn)
{
    int error;

    if (mta_out_item(a->out)->is_distress)
        x400_note_event(a->connector, X400_EV_DISTRESS_GONE);
    x400_overtaking_begin(a, in_turn);
    mta_out_watch(a->out, fetched, a);
    a->link_test_until = needs_link_test(a) ? x400_now(a->x) + LINK_TEST_MS : 0;
    a->out_offset = 0;
    a->put_off = 0;
    if (a->x->ahead.of == a)
        a->x->ahead.of = NULL; /* read for the previous transfer */
    a->out_limit_ms = time_limit_ms(a);
    a->out_deadline = x400_now(a->x) + a->out_limit_ms;
    error = x400_resume_or_start(a);
    a->out_long_at = x400_now(a->x) + (a->resuming.resumed ? 0 : X400_LONG_TRANSFER_MS);
    if (error)
        x400_send_lost(a, X400_LOST, x4_strerror(error));
}

static struct mta_item *take(struct x400_assoc *a, bool *in_turn)
{
    struct mta_item *item = x400_resume_take(a);

    *in_turn = true;
    if (item || a->resuming.item)
        return item;
    item = x400_next_item(a->connector, x400_worst_rank(a));
    *in_turn = item == mta_out_next(a->x->mta, a->connector->base.queue, x400_worst_rank(a));
    return mta_out_take(a->x->mta, item);
}

/* Items that cannot be sent here are rescheduled or rerouted, which writes to the store. So a long
 * queue of them is processed in portions. */
void x400_send_next(struct x400_assoc *a)
{
    struct mta_item *item;
    bool in_turn;
    int others = 0;

    if (!a->connector || a->connector->base.removed || !a->connector->profile.enabled ||
        !connector_sendable(&a->connector->base) ||
        (a->initiator && x400_off_hours(a->connector)) || x400_await_checkpoints(a->connector))
        return;
    if (x400_fallback_has_expired(a))
        return;
    while (x400_assoc_can_send(a) && x400_trust_holds(a) && !x400_peer_comes_first(a) &&
           others < OTHERS_AT_ONCE && (item = take(a, &in_turn)) != NULL) {
        if (open_out(a, item) == MTA_OUT_READY)
            begin_transfer(a, in_turn);
        else
            others++;
    }
    if (others == OTHERS_AT_ONCE)
        connector_kick(&a->connector->base);
}

/* Reads what the stack can send now, and at least want octets. X4_EAGAIN: they are not there yet.
 */
static int read_ahead(struct x400_assoc *a, size_t want)
{
    struct x400_ahead *ahead = &a->x->ahead;
    const size_t more = stack_send_ahead(a->stack);
    const size_t most = want > more ? want : more;
    const size_t len = most < X400_AHEAD ? most : X400_AHEAD;
    int error;

    error = mta_out_read(a->out, a->out_offset, ahead->octets, len, &ahead->len);
    ahead->offset = a->out_offset;
    ahead->of = error || ahead->len == 0 ? NULL : a;
    if (ahead->of)
        return X4_OK;
    return error == X4_EAGAIN ? error : X4_EIO;
}

static bool is_there(const struct x400_assoc *a)
{
    const struct x400_ahead *ahead = &a->x->ahead;

    return ahead->of == a && a->out_offset >= ahead->offset &&
           a->out_offset - ahead->offset < ahead->len;
}

/* X4_EAGAIN: the next segment has to wait. */
static int prepare_segment(struct x400_assoc *a, size_t want)
{
    if (!a->out)
        return X4_ESTATE;
    if (awaits_link_test(a))
        return X4_EAGAIN;
    return is_there(a) ? X4_OK : read_ahead(a, want);
}

void x400_send_segment(struct x400_assoc *a, size_t want)
{
    const struct x400_ahead *ahead = &a->x->ahead;
    const int error = prepare_segment(a, want);
    struct slice octets;

    a->put_off = 0;
    a->put_off_at = x400_now(a->x);
    if (error == X4_EAGAIN) {
        a->put_off = want;
        return;
    }
    if (error) {
        if (a->out)
            x400_resume_discarded(a);
        stack_discard(a->stack, x400_now(a->x));
        return;
    }
    octets = slice_sub(slice_make(ahead->octets, ahead->len),
                       (size_t)(a->out_offset - ahead->offset), want);
    if (a->out_offset + octets.len == mta_out_len(a->out) && !mta_has_lease(a->x->mta)) {
        a->put_off = want; /* rule 2: the queue may have another home by now */
        return;
    }
    /* The rest of this turn of the loop may outlast the lease. */
    if (mta_node_ops(a->x->mta)->shares_queues)
        link_no_collecting(&a->tcp_link);
    a->out_offset += octets.len;
    stack_send_segment(a->stack, octets, x400_now(a->x));
}

void x400_send_poll(struct x400_assoc *a)
{
    const size_t want = a->put_off;

    if (!a->out || a->abort_why || a->out_deadline == INT64_MAX) { /* it has ended, or timed out */
        a->put_off = 0;
        return;
    }
    a->out_deadline += x400_now(a->x) - a->put_off_at; /* it is not the peer that is slow */
    x400_send_segment(a, want);
    if (!a->put_off)
        link_wake(&a->tcp_link);
}

int64_t x400_send_check(struct x400_assoc *a)
{
    int64_t next_note_at;

    if (!a->out)
        return INT64_MAX;
    if (x400_now(a->x) >= a->out_long_at) {
        a->out_long_at = INT64_MAX;
        connector_kick(&a->connector->base);
    }
    next_note_at = x400_checkpoint_note_update(a);
    return next_note_at < a->out_long_at ? next_note_at : a->out_long_at;
}

/* The kick lets stuck_distress.c time the next distress message. */
static void stop_distress_clock(struct x400_connector *c, const struct mta_item *confirmed)
{
    if (confirmed->id != c->distress.timed_item)
        return;
    c->distress.stuck_at = 0;
    c->distress.confirmed_ms = x400_wall(c->x);
    connector_kick(&c->base);
}

void x400_send_done(struct x400_assoc *a)
{
    if (a->out) {
        stop_distress_clock(a->connector, mta_out_item(a->out));
        x400_overtaking_end(a, false);
        x400_resume_sent(a);
        mta_out_sent(&a->out);
    }
    if (!a->two_way) /* else the peer may want to send something itself */
        link_no_separate_ack(&a->tcp_link);
    a->sent++;
    a->connector->base.sent++;
    x400_note_event(a->connector, X400_EV_CONFIRMED);
    if (a->connector->base.queue->open_retry) /* The transfer has ended a probation. */
        connector_kick(&a->connector->base);
    x400_send_next(a);
}

void x400_send_give_back(struct x400_assoc *a, struct mta_failed failed)
{
    x400_allow_for_probation(a, &failed);
    mta_out_failed(&a->out, &failed);
}

void x400_send_failed(struct x400_assoc *a, const struct stack_failure *f)
{
    const struct x400_profile *p = &a->connector->profile;
    const struct mta_failed failed = {
        .what = MTA_FAIL_RETRY,
        .delay_ms = p->transfer_interval_ms,
        .max_attempts = p->max_transfer_retries,
        .refused = true,
        .early = p->retries_early,
        .keeps_place = a->out && x400_send_keeps_place(a) &&
                       mta_out_item(a->out)->retries_in_place < RETRIES_IN_PLACE,
        .text = f->text,
    };

    if (!a->out)
        return;
    x400_overtaking_end(a, false);
    if (!x400_resume_failed(a, f)) {
        if (failed.keeps_place)
            x400_note_event(a->connector, X400_EV_REFUSED);
        if (f->completed)
            mta_out_sent(&a->out);
        else
            x400_send_give_back(a, failed);
    }
    x400_send_next(a);
}

/* Soon at first, because mostly just the connection failed; then with growing delays up to
 * recovery-timeout. Before its first break, an item's attempts stem from earlier outages. */
static int64_t again_after(const struct x400_connector *c, const struct mta_item *item)
{
    const int64_t longest = c->profile.recovery_ms;
    const int tries = item->breaks ? item->attempts + item->refusals : item->refusals;
    const int64_t delay = tries < AGAIN_TRIES ? (int64_t)SECOND_MS << (2 * tries) : longest;

    return delay < longest ? delay : longest;
}

/* A sequence keeps the place of an ordinary message, so that it can wait for its retry like any
 * other. The other items of an ordered queue get a few immediate retries. An AFTN gateway gets on
 * with a text part by part although each transfer breaks or times out, and P1 does not show that.
 */
bool x400_send_keeps_place(const struct x400_assoc *a)
{
    const struct mta_item *item = mta_out_item(a->out);

    if (a->is_skipped || x400_has_waited_for_circuit(a))
        return true;
    if (!a->connector->profile.keeps_order || item->sequence || item->passing || item->breaks)
        return false;
    return item->retries_in_place <
           (item->is_distress ? DISTRESS_RETRIES_IN_PLACE : RETRIES_IN_PLACE);
}

/* After an abort or a discard, the unsent octets may be only those of that request. */
bool x400_send_cannot_have_arrived(const struct x400_assoc *a)
{
    return a->tcp_link.has_unsent && !a->abort_why && a->out_deadline != INT64_MAX;
}

/* Only the item's own lane waits for the retry, so the connector does not pause. The first retries
 * come before the interval has passed, and are therefore allowed in addition to the limit. */
static void defer_lane(const struct mta_item *item, struct mta_failed *failed)
{
    const int64_t interval_ms = failed->delay_ms;
    int quick_retries = 0;

    failed->keeps_place = failed->early = false;
    for (int64_t delay_ms = SECOND_MS; delay_ms < interval_ms; delay_ms *= 4) {
        if (item->attempts == quick_retries)
            failed->delay_ms = delay_ms;
        quick_retries++;
    }
    if (failed->max_attempts >= 0 && failed->max_attempts <= INT_MAX - quick_retries)
        failed->max_attempts += quick_retries;
}

void x400_send_lost(struct x400_assoc *a, enum x400_loss loss, const char *text)
{
    struct x400_connector *c = a->connector;
    struct mta_failed failed = {.what = MTA_FAIL_RETRY,
                                .text = text,
                                .dropped = loss == X400_DROPPED,
                                .hung_up = loss == X400_HUNG_UP};
    const struct mta_item *item;

    if (!a->out)
        return;
    if (loss == X400_COMPLETED) {
        mta_out_sent(&a->out);
        return;
    }
    item = mta_out_item(a->out);
    failed.max_attempts =
        failed.dropped ? c->profile.max_transfer_retries : c->profile.max_open_retries;
    if (loss == X400_PUT_OFF || (failed.dropped && item->refusals)) {
        failed.delay_ms = c->profile.transfer_interval_ms;
        failed.early = c->profile.retries_early;
    } else {
        failed.delay_ms = again_after(c, item);
    }
    const bool is_deferred_by_gateway = loss == X400_PUT_OFF && c->profile.reroutes_deferred;
    const bool is_unproven = loss != X400_PUT_OFF && x400_awaits_end_of_probation(a);

    failed.not_kept = is_deferred_by_gateway || x400_send_cannot_have_arrived(a);
    failed.broke = loss != X400_PUT_OFF;
    if (failed.broke)
        x400_count_lost_association(a, text);
    failed.keeps_place = !is_unproven && x400_send_keeps_place(a);
    failed.uncounted = x400_has_waited_for_circuit(a);
    if (loss == X400_PUT_OFF && c->base.queue->lanes)
        defer_lane(item, &failed);
    if (loss == X400_PUT_OFF && x400_follows_mail_server(c))
        x400_outage_check(c);
    /* Otherwise the others go on; a peer that wants none refuses the bind. */
    if (!is_unproven && (failed.broke || failed.keeps_place))
        x400_note_event(c, X400_EV_BROKE);
    x400_send_give_back(a, failed);
}

/* ---- receiving ------------------------------------------------------------------------------- */

/* The time allowed for normal messages, as the priority is not known before the end. */
static void allow_kib(struct x400_assoc *a)
{
    a->in_deadline = x400_now(a->x) + a->connector->profile.timeout_ms_per_kib[MTS_NORMAL];
}

static void check_transfer_rate(struct x400_assoc *a)
{
    const int64_t rate = mta_settings_in_force(a->x->mta)->minimum_rate;

    a->rate_goal = a->heard_octets + (uint64_t)(rate * (X400_RATE_WINDOW_MS / SECOND_MS));
    a->rate_deadline = rate ? x400_now(a->x) + X400_RATE_WINDOW_MS : INT64_MAX;
}

void x400_receive_allow(struct x400_assoc *a)
{
    allow_kib(a);
    check_transfer_rate(a);
}

/* Are we waiting for the peer to go on with something that it has begun? */
static bool owes_more(const struct x400_assoc *a)
{
    bool owes = a->in || (a->unfinished && a->state == X400_OPEN);

    return owes && !a->paused && !a->owes_checkpoint;
}

int64_t x400_receive_deadline(const struct x400_assoc *a)
{
    return owes_more(a) ? a->in_deadline : INT64_MAX;
}

int64_t x400_receive_rate_deadline(const struct x400_assoc *a)
{
    return owes_more(a) ? a->rate_deadline : INT64_MAX;
}

void x400_receive_octets(struct x400_assoc *a)
{
    const uint64_t before = a->heard_octets;

    a->heard_octets = a->tcp_link.received;
    if (a->heard_octets == before || !a->connector)
        return;
    if (a->heard_octets / KIB != before / KIB)
        allow_kib(a);
    if (a->heard_octets >= a->rate_goal)
        check_transfer_rate(a);
}

void x400_receive_look(struct x400_assoc *a)
{
    /* Until the caller is identified, open-timeout applies. */
    const bool unfinished = a->connector && stack_is_unfinished(a->stack);

    if (unfinished && !a->unfinished && !a->in)
        x400_receive_allow(a);
    a->unfinished = unfinished;
    a->x->memory -= a->memory;
    a->memory = stack_memory(a->stack) + (a->in ? mta_in_memory(a->in) : 0);
    a->x->memory += a->memory;
}

bool x400_receive_is_too_much(const struct x400_assoc *a)
{
    const struct x400 *x = a->x;

    return a->memory > x->memory / x->association_count &&
           x->memory > (uint64_t)mta_settings_in_force(x->mta)->receive_memory;
}

void x400_receive_shed(struct x400_assoc *a)
{
    struct x400 *x = a->x;

    if (throttle_may_log(&x->memory_log, x400_now(x), 1, MINUTE_MS))
        LOG_EVENT(x->log, x400_wall(x), EVENT_RECEIVE_MEMORY, EV_STR("peer", a->peer_text),
                  EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
                  EV_INT("limit", conf_int(mta_server(x->mta), "receive-memory")));
    x400_assoc_abort(a, "the association is using too much memory");
}

void x400_receive_start(struct x400_assoc *a, const struct rt_point *resumed)
{
    const struct x400_profile *p = &a->connector->profile;
    const struct mta_in_source source = {
        .connector = a->connector->base.dn,
        .gdi = &p->remote_gdi,
        .association = a->number,
        .queue = a->connector->base.queue,
        .is_1984 = a->mode == STACK_X410_1984,
    };

    a->is_receiving = true;
    if (!x400_trust_holds(a))
        return;
    x400_receive_allow(a);
    a->checkpoint = 0;
    a->in = mta_in_new(a->x->mta, &source);
    if (a->in)
        x400_reception_begin(a, resumed);
    else
        x400_assoc_abort(a, mta_has_room(a->x->mta) ? "out of memory" : "the disk is nearly full");
}

void x400_receive_data(struct x400_assoc *a, struct slice octets)
{
    char text[CONNECTOR_TEXT];
    uint64_t lacking;

    if (!a->in)
        return;
    mta_in_put(a->in, octets);
    lacking = mta_in_lacking(a->in);
    if (!lacking)
        return;
    snprintf(text, sizeof(text),
             "the message needs %" PRIu64 " MiB more disk space than minimum-free-disk allows",
             (lacking - 1) / KIB / KIB + 1);
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_REFUSED, EV_STR("mts-id", NULL),
              EV_STR("connector", a->connector->base.dn), EV_STR("detail", text));
    mta_in_drop(&a->in);
    x400_assoc_abort(a, "not enough disk space for the inbound message");
}

void x400_receive_checkpoint(struct x400_assoc *a, uint32_t checkpoint)
{
    a->checkpoint = checkpoint;
    if (a->in && a->resuming.keeps && stack_is_resumable(a->stack)) {
        mta_in_trailer(a->in, stack_trailer(a->stack));
        mta_in_checkpoint(a->in, checkpoint);
        return;
    }
    a->owes_checkpoint = true;
    x400_receive_poll(a);
}

void x400_receive_poll(struct x400_assoc *a)
{
    if (!a->owes_checkpoint || (a->in && mta_in_congested(a->in)))
        return;
    a->owes_checkpoint = false;
    x400_receive_allow(a); /* the time that the peer waited for us does not count */
    stack_checkpoint_secured(a->stack, a->checkpoint, x400_now(a->x));
}

/* The object is durable: from now on this MTA is responsible for it, and acknowledges it. */
static void secured(void *ctx, int result)
{
    struct x400_assoc *a = ctx;

    a->pending = NULL;
    if (result == X4_OK) {
        a->received++;
        a->connector->base.received++;
        a->is_receiving = false;
        mta_flow_succeeded(a->x->mta, &a->connector->base.queue->flows[MTA_WAY_IN],
                           MTA_STAGE_TRANSFER);
        x400_first_transfer_note_mail(a);
        /* The end confirms all checkpoints, but not every sender knows that. */
        stack_checkpoint_secured(a->stack, a->checkpoint, x400_now(a->x));
        stack_receive_secured(a->stack, x400_now(a->x));
        x400_ask_again(a, false);
    } else if (result == X4_EINVAL && a->resuming.resumed) {
        x400_reception_refuse(a, result);
    } else {
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_REFUSED, EV_STR("mts-id", NULL),
                  EV_STR("connector", a->connector->base.dn),
                  EV_STR("detail", x4_strerror(result)));
        x400_assoc_abort(a, "cannot store the received message");
    }
    link_wake(&a->tcp_link);
}

void x400_receive_end(struct x400_assoc *a)
{
    a->owes_checkpoint = false;
    link_no_separate_ack(&a->tcp_link);
    if (a->in)
        a->pending = mta_in_end(&a->in, secured, a);
}

void x400_receive_dropped(struct x400_assoc *a)
{
    a->owes_checkpoint = a->is_receiving = false;
    mta_in_drop(&a->in);
    if (a->pending)
        mta_in_forget(a->pending);
    a->pending = NULL;
    x400_ask_again(a, true);
}
