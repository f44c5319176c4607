/* SPDX-License-Identifier: Apache-2.0 */
/* The time limits of an association: for the bind, for a PDU that has begun, and for the answers to
 * our invocations and our release. */
#include "osi/rose/internal.h"

enum { PDU_PROGRESS = 1024 }; /* octets that show that a PDU is still coming */

struct limit {
    int64_t deadline;
    const char *text;
};

void ro_set_time(struct rose *r, int64_t now)
{
    if (r->timers.started && !r->timers.paused)
        r->timers.clock += now - r->carrier.now;
    r->timers.started = true;
    r->carrier.now = now;
}

void rose_pause(struct rose *r, bool paused, int64_t now)
{
    ro_set_time(r, now);
    r->timers.paused = paused;
}

void rose_restart_answer_timers(struct rose *r)
{
    LIST_FOR(struct ro_call, call, &r->ours, item) {
        call->deadline = RO_UNSET;
    }
    r->timers.release_deadline = RO_UNSET;
}

static void start(const struct rose *r, int64_t *deadline, uint32_t timeout_ms)
{
    if (*deadline == RO_UNSET)
        *deadline = timeout_ms ? r->timers.clock + timeout_ms : CARRIER_NEVER;
}

static void watch_pdu(struct rose *r)
{
    struct ro_timers *t = &r->timers;

    if (!rose_is_unfinished(r)) {
        t->pdu_deadline = RO_UNSET;
        return;
    }
    if (t->pdu_deadline != RO_UNSET && t->pdu_octets >= PDU_PROGRESS) {
        t->pdu_deadline = RO_UNSET;
        rose_restart_answer_timers(r);
    }
    if (t->pdu_deadline == RO_UNSET)
        t->pdu_octets = 0;
    start(r, &t->pdu_deadline, r->params.pdu_timeout_ms);
}

static void consider(struct limit *first, int64_t deadline, const char *text)
{
    if (deadline < first->deadline)
        *first = (struct limit){deadline, text};
}

/* A deadline that has yet to be set counts as passed, so that rose_next() is called for it. */
static struct limit first_limit(const struct rose *r)
{
    const bool awaits_outcomes = r->state == RO_BOUND || r->state == RO_UNBIND_WANTED;
    struct limit first = {CARRIER_NEVER, NULL};

    if (r->state < RO_BOUND && r->params.bind_timeout_ms)
        consider(&first, r->params.bind_timeout_ms,
                 r->state == RO_IDLE ? "timed out waiting for the client to bind"
                                     : "timed out waiting for the bind response");
    if (rose_is_unfinished(r))
        consider(&first, r->timers.pdu_deadline, "timed out waiting for the rest of a PDU");
    if (r->state == RO_UNBIND_SENT)
        consider(&first, r->timers.release_deadline, "timed out waiting for the release response");
    if (!awaits_outcomes || ro_send_awaits_user(r))
        return first;
    LIST_FOR(struct ro_call, call, &r->ours, item) {
        consider(&first, call->deadline,
                 "timed out waiting for the peer to respond to an operation");
    }
    return first;
}

void ro_run_timers(struct rose *r)
{
    struct limit first;

    watch_pdu(r);
    LIST_FOR(struct ro_call, call, &r->ours, item) {
        start(r, &call->deadline, r->params.answer_timeout_ms);
    }
    if (r->state == RO_UNBIND_SENT)
        start(r, &r->timers.release_deadline, r->params.answer_timeout_ms);
    first = first_limit(r);
    if (r->timers.clock < first.deadline)
        return;
    ro_abort(r, STACK_LAYER_LOCAL, first.text);
    r->event.end.timed_out = true;
}

int64_t rose_deadline(const struct rose *r)
{
    int64_t deadline;

    if (r->timers.paused)
        return CARRIER_NEVER;
    if (!r->timers.started || r->event.type != ROSE_EV_NONE)
        return 0;
    deadline = r->state == RO_OVER ? CARRIER_NEVER : first_limit(r).deadline;
    return deadline == CARRIER_NEVER ? deadline : r->carrier.now + (deadline - r->timers.clock);
}
