/* SPDX-License-Identifier: Apache-2.0 */
/* Resumes a transfer of ours that broke, from its last confirmed checkpoint, or sends the message
 * anew if the peer refuses that.
 *
 * Neither a break after progress nor a refused resumption counts as an attempt for the message.
 * Even so a message cannot be retried for ever, because progress is bounded by its length, and
 * every start from octet 0 but the first does count. */
#include "connector/x400/transfer/transfer.h"

#include "base/units.h"

enum {
    /* For this long, other associations leave the item to the one that is being recovered. */
    HOLD_MS = 5 * 1000,
    /* So many breaks without progress count as a refusal, because some peers refuse by hanging
     * up. */
    FRUITLESS_MAX = 2,
    /* The limit is higher for a peer that has resumed before, and so is less likely to be
     * refusing. */
    FRUITLESS_MAX_GRANTED = 10,
    SEQUENCE_ERROR = 3, /* reason of an exception report */
};

static struct x400_resume_point *own_point(const struct x400_assoc *a)
{
    return x400_resume_point_of(a->connector, mta_out_item(a->out)->id);
}

/* The transfer is over, and will not be resumed. */
static void forget(struct x400_assoc *a)
{
    struct x400_resume_point *b = own_point(a);

    if (b)
        x400_resume_point_end(a->connector, b);
    else if (a->resuming.noted_offset)
        x400_checkpoint_note_delete(a->connector, mta_out_item(a->out)->id);
    a->resuming.noted_offset = 0;
}

static void start_again(struct x400_assoc *a, const char *why)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_ANEW,
              EV_STR("mts-id", mta_out_mts_id(a->out)), EV_STR("connector", a->connector->base.dn),
              EV_STR("detail", why));
    forget(a);
}

/* ---- beginning ------------------------------------------------------------------------------- */

/* A resumed item does not overtake more urgent mail, even though the peer may then discard the part
 * that it has received. If the item keeps breaking associations, all other items go first. */
static bool is_next(const struct x400_assoc *a, const struct mta_item *item)
{
    const struct mta_item *first = mta_out_next(a->x->mta, item->queue, x400_worst_rank(a));

    if (!first || first->rank != item->rank || item->is_behind)
        return false;
    if (first != item && first->is_distress)
        return false;
    if (mta_queue_first_sendable(item->queue, x400_worst_rank(a))->rank != item->rank)
        return false;
    return !mta_item_is_suspect(item) || mta_item_is_suspect(first);
}

struct mta_item *x400_resume_take(struct x400_assoc *a)
{
    const struct x400_resume_point *b = x400_resume_point_of(a->connector, a->resuming.item);
    struct mta_item *item = b ? x400_resume_point_item(a->connector, b) : NULL;

    a->resuming.item = 0;
    if (!item || item->place != MTA_PLACE_READY || item->unoffered || item->uncleared ||
        !is_next(a, item) || x400_is_one_too_many(a->connector, item))
        return NULL;
    if (!mta_out_prefetch(a->x->mta, item)) {
        a->resuming.item = item->id; /* nothing else goes first */
        return NULL;
    }
    mta_queue_move(item, MTA_PLACE_TAKEN);
    return item;
}

/* Why the transfer cannot be resumed, or NULL if it can. */
static const char *obstacle(const struct x400_assoc *a, const struct x400_resume_point *b)
{
    uint8_t copy[MTA_DIGEST];

    if (!x400_may_ask(a->connector, X400_RESUME))
        return "resume-transfers is off, or the peer previously refused to resume";
    if (b->mode != a->mode)
        return "the new association uses a different mode";
    if (mta_out_fingerprint(a->out, copy) || memcmp(copy, b->copy, sizeof(copy)) != 0)
        return "the encoding of the message for this peer has changed";
    return NULL;
}

int x400_resume_or_start(struct x400_assoc *a)
{
    const uint64_t len = mta_out_len(a->out);
    struct x400_resume_point *b;
    const char *why;
    int error;

    b = own_point(a);
    why = b ? obstacle(a, b) : NULL;
    a->resuming.resumed = b && !why;
    stack_allow_interrupt(a->stack, x400_may_ask(a->connector, X400_RESUME));
    if (a->resuming.resumed) {
        b->recover = false;
        a->out_offset = b->mark.offset;
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_RESUMED,
                  EV_STR("mts-id", mta_out_mts_id(a->out)),
                  EV_STR("connector", a->connector->base.dn), EV_INT("association", a->number),
                  EV_INT("offset", a->out_offset), EV_INT("length", len));
        error = stack_resume(a->stack, len, &b->mark, x400_now(a->x));
    } else {
        if (why)
            start_again(a, why);
        error = stack_transfer(a->stack, len, x400_now(a->x));
    }
    a->resuming.sends = !error;
    x400_checkpoint_note_begin(a);
    return error;
}

/* ---- ending ---------------------------------------------------------------------------------- */

void x400_resume_sent(struct x400_assoc *a)
{
    if (a->resuming.resumed)
        x400_peer_granted(a->connector, X400_RESUME);
    forget(a);
}

/* The resume point goes at once, because the peer may drop its part even if the connection breaks
 * before it has confirmed that. */
void x400_resume_discarded(struct x400_assoc *a)
{
    forget(a);
    a->resuming.sends = false;
}

bool x400_resume_end_has_left(const struct x400_assoc *a)
{
    const struct x400_resume_point *b = own_point(a);

    return a->out_offset == mta_out_len(a->out) || (b && b->ended);
}

/* Makes a resume point. Returns NULL if no checkpoint was confirmed in this activity, or if it is
 * not to be resumed. */
static struct x400_resume_point *note_progress(struct x400_assoc *a)
{
    struct x400_resume_point *b;
    struct stack_mark mark;

    if (!stack_confirmed(a->stack, &mark))
        return NULL;
    if (a->resuming.resumed)
        x400_peer_granted(a->connector, X400_RESUME);
    b = x400_resume_point_new(a, mta_out_item(a->out)->id);
    if (!b || a->resuming.ambiguous || !x400_may_ask(a->connector, X400_RESUME) ||
        mta_out_fingerprint(a->out, b->copy)) {
        x400_resume_point_end(a->connector, b);
        return NULL;
    }
    b->mark = mark;
    b->ended = a->out_offset == mta_out_len(a->out);
    x400_checkpoint_note_put(a->connector, b);
    return b;
}

/* Puts the item back without counting an attempt. Returns false if it has been started from octet 0
 * before, so that this attempt has to count. */
static bool hold(struct x400_assoc *a, struct x400_resume_point *b, const char *text)
{
    const int64_t longest = a->connector->profile.recovery_ms;
    const struct mta_failed failed = {.what = MTA_FAIL_RETRY,
                                      .delay_ms = longest < HOLD_MS ? longest : HOLD_MS,
                                      .not_kept = x400_send_cannot_have_arrived(a),
                                      .uncounted = true,
                                      .keeps_place = x400_send_keeps_place(a),
                                      .text = text};
    struct mta_item *item = mta_out_item(a->out);

    if (item->interrupted && !a->resuming.resumed)
        return false;
    item->interrupted = true;
    x400_send_give_back(a, failed);
    b->held_until = item->next_ms;
    return true;
}

/* The peer refuses the resumption, which says nothing about the message. */
static void fall_back(struct x400_assoc *a, const char *text)
{
    const struct x400_resume_point *b = own_point(a);
    const bool maybe_outdated = b && b->restored;

    start_again(a, text);
    if (!maybe_outdated)
        x400_peer_refused(a->connector, X400_RESUME);
    mta_out_item(a->out)->interrupted = true;
    x400_send_give_back(a, (struct mta_failed){.what = MTA_FAIL_RETRY,
                                               .uncounted = true,
                                               .keeps_place = x400_send_keeps_place(a),
                                               .text = text});
}

bool x400_resume_failed(struct x400_assoc *a, const struct stack_failure *f)
{
    struct x400_resume_point *b = f->interrupted ? note_progress(a) : own_point(a);

    if (f->interrupted) {
        if (!b || !hold(a, b, f->text))
            return false;
        a->resuming.item = b->item;
        x400_resume_point_release(a->connector, b);
        return true;
    }
    if (!a->resuming.resumed || f->reason < 0) {
        forget(a);
        return false;
    }
    /* A sequence error says that the peer already has the whole message. We believe that only if we
     * have sent the end before. */
    if (f->reason == SEQUENCE_ERROR && b && b->ended)
        x400_send_done(a);
    else
        fall_back(a, f->text);
    return true;
}

/* The association ended before the peer had confirmed anything of a resumed transfer. Was that the
 * peer's way of refusing the resumption? */
static bool is_refusal(const struct x400_assoc *a, const struct x400_resume_point *b,
                       const struct stack_abort *abort)
{
    if (!abort || a->abort_why)
        return false;
    if (abort->by_peer && abort->layer != STACK_LAYER_TRANSPORT && !stack_abort_is_temporary(abort))
        return true;
    if (a->connector->recovery.history[X400_RESUME].granted)
        return b->fruitless >= FRUITLESS_MAX_GRANTED;
    return !abort->by_peer || b->fruitless >= FRUITLESS_MAX;
}

static bool lost_without_progress(struct x400_assoc *a, const struct stack_abort *abort,
                                  const char *text)
{
    struct x400_resume_point *b = own_point(a);

    if (!b)
        return false;
    b->fruitless++;
    b->ended |= a->out_offset == mta_out_len(a->out);
    x400_resume_point_move(b, a); /* the former association may be alive again */
    b->recover = a->initiator;
    if (!is_refusal(a, b, abort))
        return false;
    fall_back(a, text);
    return true;
}

/* Did the connection break after checkpoints had been sent, but before one was confirmed? */
static bool was_in_vain(const struct x400_assoc *a, const struct stack_abort *abort)
{
    const struct x400_resume_point *b = a->resuming.resumed ? own_point(a) : NULL;
    struct stack_mark mark;

    return abort && abort->layer == STACK_LAYER_TRANSPORT && !stack_confirmed(a->stack, &mark) &&
           a->out_offset > (b ? b->mark.offset : 0) + (uint64_t)a->checkpoint_kib * KIB;
}

bool x400_resume_lost(struct x400_assoc *a, const struct stack_abort *abort, const char *text)
{
    struct x400_connector *c = a->connector;
    struct x400_resume_point *b;

    if (!a->resuming.sends || c->base.removed)
        return false;
    if (abort && abort->put_off && !a->resuming.resumed)
        return false; /* nothing broke */
    if (was_in_vain(a, abort))
        x400_window_narrow(a);
    b = note_progress(a);
    if (!b)
        return lost_without_progress(a, abort, text);
    b->recover = a->initiator;
    if (abort && abort->unconfirmed && !a->resuming.resumed)
        return false; /* this is also how some peers refuse a message */
    if (!hold(a, b, text))
        return false;
    if (a->resuming.resumed)
        x400_note_event(c, X400_EV_PROGRESS);
    else
        x400_note_event(c, X400_EV_BROKE); /* the peer may need a moment to restart */
    c->recovery.calls_due += a->initiator;
    return true;
}
