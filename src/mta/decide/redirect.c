/* SPDX-License-Identifier: Apache-2.0 */
/* Redirects recipients to deputies and alternate recipients (R3.3), and detects redirections that
 * lead in a circle, also where 1984 P1 has dropped their history. */
#include "mta/decide/redirect.h"

#include "mta/decide/decide.h"
#include "mta/decide/list_loop.h"
#include "mta/dedup/claim.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/loops.h"
#include "mta/retain/track.h"
#include "mta/routing/redirection.h"
#include "mta/routing/routes.h"
#include "mta/work/derive.h"
#include "mts/amend.h"

/* ---- the further message --------------------------------------------------------------------- */

struct renamed {
    struct renamed *next;
    uint32_t recipient;
    struct slice octets; /* of its new fields */
};

/* Recipients of a work that go on together. */
struct mta_redirected {
    struct mta_task task;
    struct renamed *first, **last;
    size_t count;
    bool are_copies; /* see mta_redirect_copy() */
};

/* Copies all recipients without their responsibility bit, so that the further message only
 * discloses them. False: one cannot be copied. */
static bool put_others(const struct mta_work *w, struct mts_recipient *all, struct arena *arena)
{
    for (size_t i = 0; i < mta_work_envelope(w)->recipients.count; i++) {
        uint8_t *bits = arena_alloc(arena, 1);

        if (!bits || mta_work_fields(w, i)->unread)
            return false;
        all[i] = *mta_work_fields(w, i);
        *bits = (uint8_t)(mts_first_bits(&all[i].indicators) & ~(0x80u >> MTS_RESPONSIBILITY));
        all[i].indicators = (struct ber_bits){.octets = slice_make(bits, 1)};
        all[i].raw = SLICE_NONE;
    }
    return true;
}

static int derive(struct mta_work *w, const struct mta_redirected *batch, struct arena *arena)
{
    struct mts_envelope env = *mta_work_envelope(w);
    bool disclose = ber_bit(&env.indicators, MTS_DISCLOSURE_OF_OTHER_RECIPIENTS) &&
                    env.recipients.count <= MTA_RECIPIENTS_AT_ONCE;
    struct mts_recipient *all =
        arena_array(arena, disclose ? env.recipients.count : batch->count, sizeof(*all));
    const uint8_t without_return =
        (uint8_t)(mts_first_bits(&env.indicators) & ~(0x80u >> MTS_CONTENT_RETURN_REQUEST));
    size_t n = 0;

    if (!all)
        return w->error = X4_ENOMEM;
    disclose = disclose && put_others(w, all, arena);
    for (const struct renamed *r = batch->first; r; r = r->next)
        all[disclose ? r->recipient : n++] = (struct mts_recipient){.raw = r->octets};
    env.recipients = (struct ber_list){.items = all, .count = disclose ? env.recipients.count : n};
    if (!batch->are_copies)
        return mta_decide_further(w, &env, MTS_REDIRECTED, w->routing.redirectors);
    if (ber_bit(&env.indicators, MTS_CONTENT_RETURN_REQUEST))
        env.indicators = (struct ber_bits){.octets = slice_make(&without_return, 1)};
    return mta_decide_courtesy_copy(w, &env, NULL, false);
}

static struct mta_redirected **open_batch(struct mta_work *w, bool are_copies)
{
    return are_copies ? &w->decide.copied : &w->decide.redirected;
}

static void withhold_copy(struct mta_work *w, uint32_t i, const char *why)
{
    MTA_WORK_EVENT(w, EVENT_COPY_WITHHELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("to", mta_work_recipient(w, i)), EV_STR("detail", why));
}

#define NO_ROOM "the envelope is too large to record another redirection"

static bool send_on(struct mta_work *w, struct mta_task *task)
{
    const struct mta_redirected *batch = LIST_ITEM(&task->link, struct mta_redirected, task.link);
    struct arena arena;
    int error;

    *open_batch(w, batch->are_copies) = NULL;
    arena_init(&arena, MTA_ARENA);
    error = derive(w, batch, &arena);
    arena_free(&arena);
    for (const struct renamed *r = batch->first; r && error && !w->error; r = r->next) {
        if (batch->are_copies)
            withhold_copy(w, r->recipient, NO_ROOM);
        else
            mta_fail_finally(w, r->recipient, MTS_SIZE_CONSTRAINT_VIOLATION, NO_ROOM);
    }
    return true;
}

static int add_to_batch(struct mta_work *w, uint32_t i, const struct mts_recipient *fields,
                        bool is_copy)
{
    struct renamed *r = arena_alloc(w->arena, sizeof(*r));
    struct mta_redirected *batch = *open_batch(w, is_copy);
    const int error =
        r ? mts_encode(&ber_type_per_recipient_fields, fields, w->arena, &r->octets) : X4_ENOMEM;

    if (error)
        return error;
    if (!batch || batch->count == MTA_RECIPIENTS_AT_ONCE) {
        batch = *open_batch(w, is_copy) = arena_alloc(w->arena, sizeof(*batch));
        if (!batch)
            return X4_ENOMEM;
        batch->task = (struct mta_task){.step = send_on};
        batch->last = &batch->first;
        batch->are_copies = is_copy;
        mta_work_add_task(w, &batch->task);
    }
    r->recipient = i;
    *batch->last = r;
    batch->last = &r->next;
    batch->count++;
    return X4_OK;
}

/* ---- one recipient --------------------------------------------------------------------------- */

struct redirection {
    uint32_t recipient;
    enum mts_redirection_reason reason;
    const char *address; /* NULL: the originator's alternate recipient */
    const char *why;
    bool is_copy; /* the recipient has been delivered to as well */
    /* set by redirect() */
    struct arena arena;
    struct or_name to;
    struct ber_list history;
};

enum result { REDIRECTED, NOT_POSSIBLE, LOOPS };

/* Reads the new name, and the history, to which it adds the present name. */
static int prepare(struct mta_work *w, struct redirection *r)
{
    const struct mts_recipient *from = mta_work_fields(w, r->recipient);
    int error = mta_redirection_record(from, r->reason, mta_wall(w->mta), &r->arena, &r->history);

    if (error)
        return error;
    if (r->address)
        return or_name_parse(slice_str(r->address), &r->arena, &r->to, NULL);
    error = mts_extension_get(&from->extensions, MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT,
                              &r->arena, &r->to);
    return !error && or_address_absent(&r->to.address) ? X4_EMISSING : error;
}

static bool is_circle(struct mta_work *w, struct redirection *r)
{
    const bool is_copy = r->is_copy || w->next_history.is_courtesy_copy;
    const int result =
        mta_redirection_loops(mta_directory(w->mta), &r->history, &r->to, is_copy, &r->arena);

    if (result < 0)
        w->error = result;
    return result > 0;
}

static void log_redirection(struct mta_work *w, const struct redirection *r, enum result result)
{
    const struct mta_step step = {MTA_STEP_REDIRECTED, r->recipient, .address = r->address,
                                  .why = r->why};
    const int64_t number = mta_work_recipient_number(w, r->recipient);
    const char *from;
    struct buf to;

    if (mta_dry_run_observe(w, &step))
        return;
    from = mta_work_recipient(w, r->recipient);
    buf_init(&to, LIMIT_EVENT_TEXT);
    or_address_print(&r->to.address, OR_TEXT_B, &to);
    MTA_WORK_EVENT(w, result == LOOPS ? EVENT_REDIRECTION_LOOP : EVENT_REDIRECTED,
                   EV_STR("mts-id", w->mts_id), EV_INT("recipient", number),
                   EV_STR("intended", from), EV_SLICE("to", buf_view(&to)),
                   EV_STR("detail", r->why));
    if (result == REDIRECTED)
        mta_track_work(w, r->is_copy ? "copied" : "redirected",
                       json_pack("{s:s, s:I, s:s*, s:s*}", "address", from, "recipient",
                                 (json_int_t)number, "to", buf_cstr(&to), "detail", r->why));
    buf_free(&to);
}

/* Returns the time and the MTA of the first internal trace element as text, or NULL. */
static const char *read_trace_start(struct mta_work *w)
{
    const char *start = NULL;
    struct ber_list trace;
    struct arena scratch;
    int error;

    arena_init(&scratch, MTA_ARENA);
    trace = mts_internal_trace(&mta_work_envelope(w)->extensions, &scratch, &error);
    if (!error && trace.count > 0) {
        const struct mts_trace_element *first = BER_ITEM(trace, struct mts_trace_element, 0);

        start = arena_printf(w->arena, "%.*s %.*s", SLICE_ARG(first->info.arrival_time),
                             SLICE_ARG(first->mta_name));
    }
    arena_free(&scratch);
    return start;
}

/* Returns the claim that we have redirected a copy whose internal trace began like this one's. That
 * tells a loop from a duplicate: 1984 P1 drops the internal trace, so it begins anew in a copy that
 * has gone round a loop, but not in one that was merely sent twice. */
static struct mta_claim claim_of_start(struct mta_work *w, uint32_t i)
{
    struct mta_claim claim = mta_claim_for(w, i, MTA_FACT_REDIRECTED);

    if (!w->decide.has_trace_start)
        w->decide.trace_start = read_trace_start(w);
    w->decide.has_trace_start = true;
    claim.passage = w->decide.trace_start;
    return claim;
}

/* Gives the recipient its new name in a further message (R3.3c). X.411 has no way to request less
 * than a non-delivery report to the originating MTA, which keeps that from the originator. */
static int add_renamed(struct mta_work *w, struct redirection *r)
{
    static const uint8_t least_requests =
        0x80 >> MTS_RESPONSIBILITY | 0x80 >> MTS_ORIGINATING_MTA_NON_DELIVERY_REPORT;
    struct mts_recipient fields = *mta_work_fields(w, r->recipient);
    int error =
        mts_extension_set(&fields.extensions, MTS_EXT_REDIRECTION_HISTORY, &r->history, &r->arena);

    fields.raw = SLICE_NONE;
    fields.name = r->to;
    if (r->is_copy)
        fields.indicators = (struct ber_bits){.octets = slice_make(&least_requests, 1)};
    if (!error && (!r->address || r->is_copy))
        error = mts_extension_set(
            &fields.extensions, MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT, NULL, &r->arena);
    return error ? error : add_to_batch(w, r->recipient, &fields, r->is_copy);
}

/* For later copies of the message the recipient counts as delivered to. */
static int rename_recipient(struct mta_work *w, struct redirection *r)
{
    const struct mta_claim claim = mta_claim_for(w, r->recipient, MTA_FACT_REDIRECTED);
    const int error = add_renamed(w, r);

    if (error)
        return error;
    mta_dedup_note_delivered(w, r->recipient);
    if (*w->source) {
        const struct mta_claim start = claim_of_start(w, r->recipient);

        mta_claim_add(w, claim);
        mta_claim_add(w, start);
    }
    log_redirection(w, r, REDIRECTED);
    return X4_OK;
}

/* The claim that the recipient has ended here, under the name with which its redirections began.
 * scratch is as for mta_work_redirections(). */
static struct mta_claim claim_of_end(struct mta_work *w, uint32_t i, struct arena *scratch)
{
    struct mta_claim claim = mta_claim_for(w, i, MTA_FACT_LED_HERE);
    const struct ber_list history = mta_work_redirections(w, claim.extensions, scratch);

    if (history.count > 0)
        claim.address = &BER_ITEM(history, struct mts_redirection, 0)->intended.name.address;
    claim.bare = true;
    return claim;
}

void mta_redirect_note_end(struct mta_work *w, uint32_t i)
{
    struct arena scratch;

    if (w == w->root ||
        !mts_extension_find(&mta_work_fields(w, i)->extensions, MTS_EXT_REDIRECTION_HISTORY))
        return;
    mta_claim_add(w, claim_of_end(w, i, &scratch));
    arena_free(&scratch);
}

static bool has_led_here(struct mta_work *w, uint32_t i)
{
    struct arena scratch;
    const bool has = mta_claim_is_stored(w, claim_of_end(w, i, &scratch));

    arena_free(&scratch);
    return has;
}

/* Has this MTA redirected the recipient in a copy with the same submission time? */
static bool was_redirected(struct mta_work *w, uint32_t i)
{
    return mta_claim_is_stored(w, mta_claim_for(w, i, MTA_FACT_REDIRECTED));
}

/* Fails a recipient whose redirections lead in a circle. False: that has been reported before. */
static bool give_up_circle(struct mta_work *w, uint32_t i)
{
    if (!mta_claim_add(w, mta_claim_for(w, i, MTA_FACT_LOOPED)))
        return false;
    mta_fail_finally(w, i, MTS_REDIRECTION_LOOP_DETECTED, MTA_REDIRECTION_LOOP);
    return true;
}

/* 1984 P1 has no history, so a recipient that has gone round a circle looks like a second copy of
 * one that was redirected. It must be failed instead of being dropped as a duplicate. Returns false
 * if no redirection has sent it away from here, or if the loop has been reported before. */
static bool end_hidden_loop(struct mta_work *w, uint32_t i)
{
    return *w->source && was_redirected(w, i) && !has_led_here(w, i) && give_up_circle(w, i);
}

/* A neighbour that keeps the identifier and begins the trace anew makes each round of a loop look
 * like a duplicate. But the trace of a real duplicate begins in the domain that its identifier
 * names. */
static bool is_back_with_new_trace(struct mta_work *w, uint32_t i)
{
    const struct mts_envelope *env = mta_work_envelope(w);

    return !mts_trace_begins_with(&env->trace, &env->identifier.gdi) &&
           mta_circle_has_left_by_source(w) && !was_redirected(w, i);
}

/* A recipient that looks like a duplicate or a loop may be a member's copy that has come back, if
 * this name is a list. Returns true if the recipient has been failed for that reason. */
static bool end_at_deputy_list(struct mta_work *w, uint32_t i, const struct or_name *name)
{
    const struct conf_object *list = mta_work_list(w, name);

    return list && mta_list_deputy_fail_unnamed(w, i, list);
}

/* May this copy have come back round a loop, rather than be a duplicate? It may if the new name is
 * routed to an MTA of our domain, and the message may have passed 1984 P1 since we sent it
 * there. */
static bool may_be_back(struct mta_work *w, const struct redirection *r)
{
    const struct mta_route route = mta_route_address(w, &r->to.address);
    const struct mta_claim start = claim_of_start(w, r->recipient);

    return route.queue && route.trace != MTA_TRACE_EXTERNAL &&
           mts_trace_ends_with(&mta_work_envelope(w)->trace, &w->mta->settings->identity.gdi) &&
           (route.to_1984 || !start.passage || !mta_claim_is_stored(w, start));
}

/* REDIRECTED also means that the recipient was held, or has ended as a duplicate. */
static enum result redirect(struct mta_work *w, struct redirection r)
{
    enum result result = REDIRECTED;
    int error;

    arena_init(&r.arena, MTA_ARENA);
    error = prepare(w, &r);
    if (!error && is_circle(w, &r)) {
        result = LOOPS;
        log_redirection(w, &r, result);
    } else if (!error && mta_dedup_may_deliver(w, r.recipient)) {
        if (mta_is_in_circle(w, r.recipient, false))
            mta_end_circle(w, r.recipient);
        else
            error = rename_recipient(w, &r);
    } else if (!error && is_back_with_new_trace(w, r.recipient)) {
        give_up_circle(w, r.recipient);
    } else if (!error && !end_at_deputy_list(w, r.recipient, &r.to) && may_be_back(w, &r)) {
        end_hidden_loop(w, r.recipient);
    }
    if (error == X4_ENOMEM && !r.arena.full)
        w->error = error;
    arena_free(&r.arena);
    return error ? NOT_POSSIBLE : result;
}

/* ---- deputies -------------------------------------------------------------------------------- */

static void to_deputy(struct mta_work *w, uint32_t i, const struct mta_verdict *v)
{
    const enum result result = redirect(
        w, (struct redirection){i, MTS_REDIRECT_RECIPIENT_ASSIGNED, v->deputy, .why = v->text});

    if (result == LOOPS)
        mta_fail_recipient(w, i, MTS_UNABLE_TO_TRANSFER, MTS_REDIRECTION_LOOP_DETECTED,
                           MTA_REDIRECTION_LOOP);
    else if (result == NOT_POSSIBLE)
        mta_fail_recipient(w, i, v->reason, v->diagnostic, v->text);
}

bool mta_redirect_is_prohibited(struct mta_work *w)
{
    return mts_extension_enum(&mta_work_abridged(w)->extensions,
                              MTS_EXT_RECIPIENT_REASSIGNMENT_PROHIBITED);
}

void mta_redirect_or_fail(struct mta_work *w, uint32_t i, const struct mta_verdict *v)
{
    if (v->detail)
        MTA_WORK_EVENT(w, EVENT_SENDER_REFUSED, EV_STR("mts-id", w->mts_id),
                       EV_STR("originator", mta_work_originator(w)),
                       EV_STR("to", mta_work_recipient(w, i)), EV_STR("detail", v->detail));
    if (!v->deputy)
        mta_fail_recipient(w, i, v->reason, v->diagnostic, v->text);
    else if (mta_redirect_is_prohibited(w))
        mta_fail_recipient(
            w, i, MTS_UNABLE_TO_TRANSFER, MTS_RECIPIENT_REASSIGNMENT_NOT_ALLOWED,
            "the recipient's mail is forwarded, but the originator has prohibited redirection");
    else
        to_deputy(w, i, v);
}

/* The delivery has claimed the recipient, so a second copy of the message does not get here. */
void mta_redirect_copy(struct mta_work *w, uint32_t i, const char *deputy)
{
    struct redirection r = {i, MTS_REDIRECT_RECIPIENT_ASSIGNED, deputy,
                            .why = "the recipient is away; a copy remains in the mailbox",
                            .is_copy = true};
    int error;

    arena_init(&r.arena, MTA_ARENA);
    error = prepare(w, &r);
    if (mta_redirect_is_prohibited(w))
        withhold_copy(w, i, "the originator has prohibited redirection");
    else if (!error && is_circle(w, &r))
        withhold_copy(
            w, i, "forwarding would cause a loop, or the message was redirected too many times");
    else if (error || (error = add_renamed(w, &r)))
        withhold_copy(w, i, NO_ROOM);
    else
        log_redirection(w, &r, REDIRECTED);
    if (error == X4_ENOMEM && !r.arena.full)
        w->error = error;
    arena_free(&r.arena);
}

/* ---- alternate recipients -------------------------------------------------------------------- */

/* If the default recipient is unknown too, that is what the report says. */
static bool to_default(struct mta_work *w, const struct mts_outcome *failure)
{
    struct redirection r = {(uint32_t)failure->recipient, MTS_REDIRECT_MD_ASSIGNED,
                            .why = "the recipient is unknown, so the default recipient is used"};

    if ((failure->diagnostic != MTS_UNRECOGNISED_OR_NAME &&
         failure->diagnostic != MTS_NO_BILATERAL_AGREEMENT) ||
        !ber_bit(&mta_work_envelope(w)->indicators, MTS_ALTERNATE_RECIPIENT_ALLOWED))
        return false;
    if (mta_default_recipient(w->mta, &mta_work_fields(w, r.recipient)->name.address, &r.address))
        w->error = X4_ENOMEM;
    return r.address && redirect(w, r) == REDIRECTED;
}

/* No alternate is tried if the message itself is at fault, if the next MTA may have it, or if the
 * intended recipient has it. */
static bool may_go_elsewhere(struct mta_work *w, const struct mts_outcome *failure)
{
    const int64_t latest = mts_latest_delivery_time(mta_work_abridged(w), w->arrival_ms);

    return !w->decide.refusal && !w->decide.is_returned_by_operator &&
           !w->next_history.is_courtesy_copy && w->kind != STORE_QUARANTINE &&
           failure->diagnostic != MTS_PROTOCOL_VIOLATION &&
           (latest == MTS_NO_TIME || latest > mta_wall(w->mta)) && !w->next_history.was_in_doubt;
}

bool mta_redirect_failed(struct mta_work *w, struct mts_outcome *failure)
{
    const uint32_t i = (uint32_t)failure->recipient;
    enum result result = NOT_POSSIBLE;

    if (failure->diagnostic == MTS_LOOP_DETECTED)
        return end_hidden_loop(w, i) || (!mta_work_fields(w, i)->unread &&
                                         end_at_deputy_list(w, i, &mta_work_fields(w, i)->name));
    if (!may_go_elsewhere(w, failure))
        return false;
    if (mts_extension_find(&mta_work_fields(w, i)->extensions,
                           MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT))
        result = redirect(w, (struct redirection){i, MTS_REDIRECT_ORIGINATOR_REQUESTED,
                                                  .why = failure->supplementary});
    if (result == REDIRECTED || to_default(w, failure))
        return true;
    if (result == LOOPS) {
        failure->reason = MTS_UNABLE_TO_TRANSFER;
        failure->diagnostic = MTS_REDIRECTION_LOOP_DETECTED;
        failure->supplementary = MTA_REDIRECTION_LOOP;
    }
    return false;
}
