/* SPDX-License-Identifier: Apache-2.0 */
/* Controls the delivery port of an association. Event handlers and completion callbacks only update
 * the state; look() takes the next step. */
#include "connector/user/delivery/delivery.h"

#include "base/units.h"
#include "connector/user/delivery/backlog.h"
#include "connector/user/delivery/offer.h"
#include "connector/user/delivery/turn.h"
#include "connector/user/frame/rejection.h"
#include "mta/spool/damage.h"
#include "p3/bind.h"
#include "p3/p3.h"
#include "store/mailbox_watch.h"

enum {
    PAUSE_MS = 1000,     /* retry delay; doubles with each failure of the same entry */
    PAUSE_MAX_MS = 4000, /* kept short, because a distress message may arrive meanwhile */
    ATTEMPTS = 5,        /* failures after which an entry is set aside so that others can proceed */
    ASIDE_MS = 10 * 60 * 1000,
    /* Idle time after which the delivery lock's row in a shared store is released (turn.h). */
    IDLE_MS = 10 * 1000,
    LEASE_POLL_MS = 50,
};

struct port {
    struct user_bind *bind; /* set while the bind result waits for the backlog to be read */
    struct store_watch watch;
    struct backlog backlog;
    struct buf controls;   /* empty if the registered defaults apply */
    unsigned registration; /* version number of the registration */
    /* The invocations of delivery-control, whose results wait for the backlog. */
    struct rose_invocation *unanswered[ROSE_INVOCATIONS];
    size_t unanswered_count;
    struct offer *offer; /* the entry being loaded or delivered, or NULL */
    struct offer *taken; /* the acknowledged entry awaiting deletion, or NULL */
    /* The controls or the registration have changed since the offer was chosen. */
    bool has_new_terms;
    bool awaits_control;           /* The user agent has answered delivery-control-violated. */
    int64_t paused_until, idle_at; /* monotonic, like all times here */
    int64_t review_at;             /* earliest retry time of any set-aside entry */
    uint64_t heard;                /* octets received from the user agent */
    int64_t quiet_since;           /* time of the last traffic in either direction */
    bool has_successor;            /* Another agent has bound since this agent last sent data. */
    bool has_sent_roll_call;       /* We have asked whether the other agent is still bound. */
    bool awaits_echo;              /* We have yet to receive the notification of our own bind. */
};

static struct port *port_of(const struct user_assoc *a)
{
    return user_state(a, &user_delivery_port);
}

static struct delivery_turn *turn_of(const struct user_assoc *a)
{
    return user_mailbox_state(a->mailbox, &user_delivery_port);
}

static void pause_for(struct user_assoc *a, int64_t ms)
{
    port_of(a)->paused_until = mta_now(a->mta) + ms;
}

/* An offer that has not been made yet may no longer be the right one. */
static void start_over(struct port *p)
{
    if (p->offer && p->offer->step != OFFER_INVOKED)
        offer_drop(&p->offer);
    backlog_restart(&p->backlog);
}

static void follow_terms(struct port *p)
{
    p->has_new_terms = true;
    p->awaits_control = false;
    p->paused_until = 0;
    start_over(p);
}

/* ---- deliveries that fail -------------------------------------------------------------------- */

static struct delivery_failures *failures_of(const struct user_assoc *a)
{
    return user_node_state(a, &user_delivery_port);
}

static void leave_aside(struct port *p, struct delivery_failure failure)
{
    backlog_put_aside(&p->backlog, failure.entry);
    if (failure.failed_at + ASIDE_MS < p->review_at)
        p->review_at = failure.failed_at + ASIDE_MS;
}

/* Drops the offer and adds `attempts` to the failure count of its entry. Returns the new count. */
static unsigned fail_offer(struct user_assoc *a, unsigned attempts, const char *why)
{
    struct port *p = port_of(a);
    struct delivery_failure f = delivery_failures_get(failures_of(a), p->offer->entry.id);
    const bool retries_soon = p->offer->is_distress && attempts < ATTEMPTS;

    f.attempts += attempts;
    /* A distress message is set aside like any other entry, but its failure is backdated so that it
     * is retried much sooner. */
    f.failed_at = mta_now(a->mta) - (retries_soon ? ASIDE_MS - MTA_DISTRESS_RETRY_MS : 0);
    delivery_failures_put(failures_of(a), f);
    if (f.attempts >= ATTEMPTS) {
        /* After a change of controls, the backlog finds the entry again if it is still
         * permitted. */
        if (!p->has_new_terms)
            leave_aside(p, f);
        if (!retries_soon || f.attempts == ATTEMPTS)
            LOG_EVENT(mta_log(a->mta), mta_wall(a->mta), EVENT_USER_DELIVERY_LEFT,
                      EV_STR("mts-id", p->offer->mts_id), EV_STR("mailbox", a->mailbox->dn),
                      EV_INT("entry", f.entry), EV_STR("detail", why));
    }
    offer_drop(&p->offer);
    return f.attempts;
}

static void fail_damaged(struct user_assoc *a, const struct port *p)
{
    mta_damage_found(a->mta, p->offer->entry.object_id, "the message cannot be delivered over P3");
    fail_offer(a, ATTEMPTS, "the message is damaged in the store");
}

static void log_put_off(const struct user_assoc *a, const char *error, const char *when)
{
    LOG_EVENT(mta_log(a->mta), mta_wall(a->mta), EVENT_USER_DELIVERY_PUT_OFF,
              EV_STR("mts-id", port_of(a)->offer->mts_id), EV_STR("mailbox", a->mailbox->dn),
              EV_STR("error", error), EV_INT("association", a->number), EV_STR("when", when));
}

static void try_again_later(struct user_assoc *a, struct port *p, const char *error)
{
    const int64_t longest = p->offer->is_distress ? PAUSE_MS : PAUSE_MAX_MS;
    unsigned attempts;
    int64_t doubled;

    log_put_off(a, error, "after a delay");
    attempts = fail_offer(a, 1, error);
    if (attempts >= ATTEMPTS)
        return;
    doubled = (int64_t)PAUSE_MS << (attempts - 1);
    pause_for(a, doubled < longest ? doubled : longest);
    start_over(p);
}

/* ---- a silent user agent --------------------------------------------------------------------- */

/* If the notification is lost, the ROSE timeout still disconnects an unresponsive agent. */
static void announce(struct user_assoc *a, enum store_mailbox_change change)
{
    struct store_txn *txn = store_begin(mta_store(a->mta));

    if (!txn)
        return;
    if (change == STORE_MAILBOX_BOUND)
        port_of(a)->awaits_echo = true;
    store_announce(txn, slice_str(a->mailbox->dn), change);
    store_commit(&txn, NULL, NULL);
}

/* Returns the time at which a newer association may take over. An agent that has been silent since
 * another agent bound has probably been restarted, so it gets a shorter timeout. The timeout grows
 * with each attempt; otherwise two slow agents would keep taking an entry from each other. */
static int64_t takeover_deadline(struct user_assoc *a, struct port *p, int64_t now)
{
    const int64_t timeout_ms = conf_int(mta_server(a->mta), "answer-timeout") * SECOND_MS / 4;

    if (p->heard != a->link.received) {
        p->heard = a->link.received;
        p->quiet_since = now;
        p->has_successor = p->has_sent_roll_call = false;
    }
    if (a->link.unread_since != INT64_MAX && a->link.unread_since > p->quiet_since)
        p->quiet_since = a->link.unread_since;
    if (!p->has_successor || !p->offer)
        return INT64_MAX;
    if (p->offer->step != OFFER_INVOKED || p->offer->is_wanted)
        return INT64_MAX;
    return p->quiet_since +
           timeout_ms * (1 + delivery_failures_get(failures_of(a), p->offer->entry.id).attempts);
}

/* ---- events ---------------------------------------------------------------------------------- */

static void on_error(struct user_assoc *a, struct port *p, const struct rose_event *event)
{
    const char *name = event->error ? event->error->name : "an unknown error";

    switch (event->error_code) {
    case P3_DELIVERY_CONTROL_VIOLATED:
        /* If a control has crossed this delivery, no further one need come. */
        log_put_off(a, name, "when a delivery-control or a new bind permits it");
        p->awaits_control = !p->has_new_terms;
        offer_drop(&p->offer);
        start_over(p);
        break;
    case P3_SECURITY_ERROR:
    case P3_UNSUPPORTED_CRITICAL_FUNCTION: fail_offer(a, ATTEMPTS, name); break;
    default: try_again_later(a, p, name); break;
    }
}

static void entry_deleted(struct user_assoc *a)
{
    struct port *p = port_of(a);

    if (p->taken->step == OFFER_DELETED || a->has_ended)
        offer_drop(&p->taken);
    else
        pause_for(a, PAUSE_MS);
    if (a->has_ended)
        delivery_turn_leave(turn_of(a), a);
    user_wake(a);
}

/* We use nothing of a result. Either operation may have a SET or NULL, depending on the year. */
static bool is_result(struct slice value)
{
    struct ber_tlv tlv;

    return !slice_present(value) || (ber_single(value, &tlv) == X4_OK &&
                                     tlv.tag == (tlv.constructed ? BER_T_SET : BER_T_NULL));
}

static void on_result(struct user_assoc *a, struct port *p, const struct rose_event *event)
{
    if (!is_result(event->value)) {
        user_reject(a, event->invocation, ROSE_MISTYPED_RESULT,
                    "the result is neither a SET nor NULL");
        try_again_later(a, p, "an unreadable result");
        return;
    }
    user_count(a, USER_DELIVERED, 1);
    /* The agent is working, so an earlier failed login needs no alert. */
    mta_flow_succeeded(a->mta, mta_flow_of(a->mta, a->mailbox->dn, MTA_WAY_IN), MTA_STAGE_BIND);
    p->taken = p->offer;
    p->offer = NULL;
    p->taken->step = OFFER_TAKEN;
    p->idle_at = mta_now(a->mta) + IDLE_MS;
}

/* Without the lease, another node may have given the turn to somebody else. */
static void send_more(struct user_assoc *a, struct port *p)
{
    int error;

    if (p->offer->is_wanted && !mta_has_lease(a->mta)) {
        pause_for(a, LEASE_POLL_MS);
        return;
    }
    /* The rest of this turn of the loop may outlast the lease. */
    if (mta_node_ops(a->mta)->settles_in_store)
        link_no_collecting(&a->link);
    if (p->offer->is_wanted)
        p->quiet_since = mta_now(a->mta);
    error = offer_send(p->offer);
    if (error == X4_ETIMEOUT || error == X4_ENOMEM) {
        pause_for(a, PAUSE_MS);
    } else if (error == X4_ENOTFOUND) {
        user_abort(a, "an entry was deleted while it was being delivered");
    } else if (error) {
        user_abort(a, "the content of an entry cannot be read");
        if (error == X4_EDAMAGED)
            fail_damaged(a, p);
    }
}

static void on_event(struct user_assoc *a, void *state, const struct rose_event *event)
{
    struct port *p = state;

    if (event->type == ROSE_EV_INVOKE && delivery_controls_set(a, event, &p->controls)) {
        p->unanswered[p->unanswered_count++] = event->invocation;
        follow_terms(p);
    }
    if (!p->offer)
        return;
    switch (event->type) {
    case ROSE_EV_SEND:
        p->offer->is_wanted = true;
        send_more(a, p);
        break;
    case ROSE_EV_RESULT: on_result(a, p, event); break;
    case ROSE_EV_ERROR: on_error(a, p, event); break;
    case ROSE_EV_REJECT: try_again_later(a, p, rose_problem_name(event->problem)); break;
    default: break;
    }
}

static void mailbox_changed(void *association, unsigned changes)
{
    struct port *p = port_of(association);

    if (changes & STORE_MAILBOX_BOUND && p->awaits_echo)
        p->awaits_echo = false;
    else if (changes & STORE_MAILBOX_BOUND)
        p->has_successor = true;
    if (changes & STORE_MAILBOX_ROLL_CALL && !p->has_successor && !p->offer)
        announce(association, STORE_MAILBOX_BOUND);
    if (changes & STORE_MAILBOX_MOVED)
        start_over(p);
    else if (changes & STORE_MAILBOX_DELIVERED)
        backlog_note_arrival(&p->backlog);
    else if (!p->has_successor)
        return;
    user_wake(association);
}

/* ---- the next step --------------------------------------------------------------------------- */

/* The controls apply despite the error, and the user agent may safely repeat them. */
static void reject_controls(struct user_assoc *a, struct port *p)
{
    while (p->unanswered_count)
        rose_reject(user_rose(a), p->unanswered[--p->unanswered_count], ROSE_RESOURCE_LIMITATION);
}

static void answer_controls(struct user_assoc *a, struct port *p)
{
    struct arena arena;
    struct buf result;
    int error = backlog_survey(&p->backlog);

    arena_init(&arena, DELIVERY_CONTROLS_ARENA);
    buf_init(&result, DELIVERY_CONTROLS_OCTETS);
    if (!error)
        error = p3_put_waiting(&p->backlog.found.held, &arena, &result);
    for (size_t i = 0; !error && i < p->unanswered_count; i++)
        rose_result(user_rose(a), p->unanswered[i], buf_view(&result));
    if (!error)
        p->unanswered_count = 0;
    else if (error != X4_EAGAIN)
        reject_controls(a, p);
    buf_free(&result);
    arena_free(&arena);
}

/* An association keeps the turn while it takes everything. What its controls hold back, another
 * one may want. */
static void rest(struct user_assoc *a, const struct port *p, bool holds_back)
{
    if (p->taken)
        return;
    if (holds_back)
        delivery_turn_leave(turn_of(a), a);
    else if (mta_now(a->mta) >= p->idle_at)
        delivery_turn_release_row(turn_of(a), a);
}

static bool is_to_be_offered(struct user_assoc *a, struct port *p, int64_t entry)
{
    const struct delivery_failure f = delivery_failures_get(failures_of(a), entry);

    if (p->taken && p->taken->entry.id == entry)
        return false;
    if (f.attempts >= ATTEMPTS)
        leave_aside(p, f);
    return f.attempts < ATTEMPTS;
}

static int load(struct user_assoc *a, struct port *p, int64_t entry)
{
    p->has_new_terms = false;
    p->offer = offer_load(a, entry);
    return p->offer ? X4_OK : X4_ENOMEM;
}

/* What is left aside gets its next chance only when nothing else waits. Otherwise it would be the
 * first thing on each association of a user agent that calls seldom, and break every one. */
static int review_or_rest(struct user_assoc *a, struct port *p)
{
    const int64_t now = mta_now(a->mta);
    struct delivery_failure next = {.entry = 0};
    int error;

    if (now >= p->review_at) {
        next = backlog_next_aside(&p->backlog, failures_of(a));
        p->review_at = next.entry ? next.failed_at + ASIDE_MS : INT64_MAX;
    }
    if (now < p->review_at) {
        rest(a, p, p->backlog.found.held.operations != 0);
        return X4_OK;
    }
    if ((error = delivery_turn_take(turn_of(a), a)))
        return error;
    backlog_take_aside(&p->backlog, next.entry);
    return load(a, p, next.entry);
}

/* An entry is read only once we have the turn, so we see what the last holder has deleted. */
static int load_next(struct user_assoc *a, struct port *p)
{
    int64_t entry;
    int error;

    do {
        if ((error = backlog_fill(&p->backlog)))
            return error;
        if (backlog_is_empty(&p->backlog))
            return review_or_rest(a, p);
        if ((error = delivery_turn_take(turn_of(a), a)))
            return error;
        entry = backlog_take(&p->backlog);
    } while (!is_to_be_offered(a, p, entry));
    return load(a, p, entry);
}

static int make_offer(struct user_assoc *a, struct port *p)
{
    p->quiet_since = mta_now(a->mta);
    switch (p->offer->error) {
    case X4_OK: return p->taken ? X4_OK : offer_invoke(p->offer);
    case X4_ENOTFOUND: /* Somebody else empties the mailbox, so more of the backlog may be gone. */
        start_over(p);
        return load_next(a, p);
    case X4_EDAMAGED: fail_damaged(a, p); return load_next(a, p);
    default: return X4_EBUSY;
    }
}

/* X4_EAGAIN: we will be woken. */
static int deliver(struct user_assoc *a, struct port *p)
{
    if (p->taken && p->taken->step == OFFER_TAKEN && offer_delete(p->taken, entry_deleted))
        return X4_ENOMEM;
    if (p->offer && p->offer->step == OFFER_INVOKED) {
        send_more(a, p);
        return X4_OK;
    }
    if (a->is_leaving || p->unanswered_count)
        return X4_OK;
    if (p->awaits_control) {
        rest(a, p, true);
        return X4_OK;
    }
    if (!p->offer)
        return load_next(a, p);
    return p->offer->step == OFFER_LOADED ? make_offer(a, p) : X4_OK;
}

static void recover_from(struct user_assoc *a, struct port *p, int error)
{
    if (!error || error == X4_EAGAIN)
        return;
    start_over(p);
    pause_for(a, PAUSE_MS);
}

/* A time that has passed does not count. */
static int64_t earlier_ahead(int64_t deadline, int64_t time, int64_t now)
{
    return time > now && time < deadline ? time : deadline;
}

static int64_t look(struct user_assoc *a, void *state)
{
    struct port *p = state;
    const unsigned registration = user_setting_version(a->mailbox, USER_SETTING_DELIVERY);
    const int64_t now = mta_now(a->mta);
    int64_t next;

    if (p->registration != registration)
        follow_terms(p);
    p->registration = registration;
    if (p->unanswered_count)
        answer_controls(a, p);
    if (a->takes_deliveries && now >= p->paused_until)
        recover_from(a, p, deliver(a, p));
    next = takeover_deadline(a, p, now);
    /* The newer agent may have disconnected long ago, so check before aborting. */
    if (next <= now && !p->has_sent_roll_call) {
        p->has_sent_roll_call = true;
        p->has_successor = false;
        announce(a, STORE_MAILBOX_ROLL_CALL);
        next = INT64_MAX;
    } else if (next <= now) {
        user_abort(
            a, "the user agent did not acknowledge a delivery; switching to a newer association");
        return INT64_MAX;
    }
    next = earlier_ahead(next, p->paused_until, now);
    next = earlier_ahead(next, p->review_at, now);
    return earlier_ahead(next, p->idle_at, now);
}

/* ---- beginning and end ----------------------------------------------------------------------- */

static void tell_messages_waiting(const struct backlog_findings *found, struct user_bind *bind)
{
    struct p3_messages_waiting *waiting =
        found->last_id ? arena_alloc(bind->arena, sizeof(*waiting)) : NULL;

    if (!waiting)
        return;
    waiting->urgent.messages = (int64_t)found->seen[MTA_RANK_URGENT];
    waiting->normal.messages = (int64_t)found->seen[MTA_RANK_NORMAL];
    waiting->non_urgent.messages = (int64_t)found->seen[MTA_RANK_NON_URGENT];
    bind->p3_result->messages_waiting = waiting;
}

static void backlog_fetched(struct user_assoc *a, int result)
{
    struct port *p = port_of(a);

    if (!p->bind) {
        if (result) {
            reject_controls(a, p);
            pause_for(a, PAUSE_MS);
        }
        user_wake(a);
        return;
    }
    result = result ? X4_EBUSY : backlog_survey(&p->backlog);
    if (result == X4_EAGAIN)
        return;
    if (!result)
        tell_messages_waiting(&p->backlog.found, p->bind);
    p->bind = NULL;
    user_port_opened(a, result);
}

static int open_port(struct user_assoc *a, void *state, struct user_bind *bind)
{
    struct port *p = state;

    p->bind = bind;
    p->registration = user_setting_version(a->mailbox, USER_SETTING_DELIVERY);
    p->watch = (struct store_watch){.changed = mailbox_changed, .ctx = a};
    if (a->takes_deliveries) {
        store_watch_mailbox(mta_store(a->mta), &p->watch, slice_str(a->mailbox->dn));
        announce(a, STORE_MAILBOX_BOUND);
    }
    p->backlog = (struct backlog){.a = a, .controls = &p->controls, .fetched = backlog_fetched};
    backlog_restart(&p->backlog);
    return backlog_survey(&p->backlog);
}

/* After an unbind no delivery comes a second time, unless its deletion has failed. */
static bool settle(struct user_assoc *a, void *state)
{
    const struct port *p = state;

    (void)a;
    return !p->taken || p->taken->error;
}

/* No other association may deliver until the last acknowledged entry is deleted. For other nodes,
 * the lock row is deleted in a later transaction than that entry. On this node, entry_deleted()
 * releases the lock. */
static void close_port(struct user_assoc *a, void *state)
{
    struct port *p = state;

    store_unwatch_mailbox(&p->watch);
    if (p->offer && p->offer->step == OFFER_INVOKED && p->offer->sent == p->offer->length)
        LOG_EVENT(mta_log(a->mta), mta_wall(a->mta), EVENT_USER_DELIVERY_IN_DOUBT,
                  EV_STR("mts-id", p->offer->mts_id), EV_INT("association", a->number),
                  EV_STR("mailbox", a->mailbox->dn));
    if (p->offer && offer_is_broken_off(p->offer))
        fail_offer(a, 1, "the association was lost repeatedly during delivery");
    offer_drop(&p->offer);
    if (p->taken && p->taken->step == OFFER_TAKEN && offer_delete(p->taken, entry_deleted))
        offer_drop(&p->taken);
    if (p->taken)
        delivery_turn_release_row(turn_of(a), a);
    else
        delivery_turn_leave(turn_of(a), a);
}

static void free_state(void *state)
{
    struct port *p = state;

    backlog_free(&p->backlog);
    buf_free(&p->controls);
}

static bool serves(const struct rose_operation *operation)
{
    return rose_find_operation(&p3_mdse, operation->code) == operation;
}

const struct user_port user_delivery_port = {
    .protocols = 1 << USER_P3,
    .state_size = sizeof(struct port),
    .mailbox_state_size = sizeof(struct delivery_turn),
    .node_state_size = sizeof(struct delivery_failures),
    .serves = serves,
    .open = open_port,
    .event = on_event,
    .look = look,
    .settle = settle,
    .close = close_port,
    .free_state = free_state,
    .free_node_state = delivery_failures_free,
};
