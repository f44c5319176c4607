/* SPDX-License-Identifier: Apache-2.0 */
/* Tells bound users of new entries that match their auto-alerts (X.413 8.7), and tells a user who
 * binds whether he has missed any.
 *
 * Alerts are not queued. Each association knows the last number that it has dealt with, and walks
 * on from there when mail has come. The highest such number is stored when an association ends.
 * After a crash it is too low, which at worst gives an alert-indication for an entry that is still
 * new. */
#include "connector/user/retrieval/task.h"

enum { RETRY_MS = 1000 };

struct alerting {
    struct retrieval_task task;
    struct ms_alerts alerts;
    struct slice unsent;                /* the arguments in task.out that are still to go */
    struct ms_bind_result *bind_result; /* NULL unless a bind waits for this task */
    bool is_complete;
};

static struct retrieval_mailbox *box_of(const struct user_assoc *a)
{
    return user_mailbox_state(a->mailbox, &user_retrieval_port);
}

static bool wants_alerts(const struct user_assoc *a)
{
    return ms_registration_has_alerts(user_setting(a->mailbox, USER_SETTING_RETRIEVAL));
}

static int64_t stored_alerted(const struct user_assoc *a)
{
    return (int64_t)slice_big_endian(
        slice_sub(user_setting(a->mailbox, USER_SETTING_ALERTED), 0, sizeof(int32_t)));
}

int retrieval_store_alerted(struct user_assoc *a, int64_t number, struct mta_done done)
{
    const uint8_t octets[] = {(uint8_t)(number >> 24), (uint8_t)(number >> 16),
                              (uint8_t)(number >> 8), (uint8_t)number};

    return user_store_setting(a, USER_SETTING_ALERTED, slice_make(octets, sizeof(octets)), done);
}

static void advance(int64_t *number, int64_t to)
{
    *number = to > *number ? to : *number;
}

/* ---- the task -------------------------------------------------------------------------------- */

static int visit(struct retrieval_task *t, struct retrieval_entry *entry)
{
    const struct alerting *w = (struct alerting *)t;
    const int error = ms_alerts_put(&w->alerts, &entry->ms, &t->out);

    t->walk.is_done = w->bind_result && t->out.len;
    /* An entry that is too much for a filter must not keep back the alerts for those after it. */
    return entry->ms.error == X4_ELIMIT || entry->ms.arena->full ? X4_OK : error;
}

static retrieval_step walked;

static void end_portion(struct alerting *w)
{
    struct retrieval_task *t = &w->task;

    advance(&t->session->alerted, t->walk.is_done ? t->last_number : t->walk.passed);
    if (w->bind_result)
        w->bind_result->alert_indication = t->out.len > 0;
    else
        advance(&t->box->alerted, t->session->alerted);
    buf_reset(&t->out);
    w->is_complete = t->walk.is_done;
    if (w->is_complete)
        retrieval_end(t);
    else
        retrieval_walk_on(t, walked);
}

/* An alert that the user agent refuses is not repeated, so its outcome is ignored. */
static void send_next(struct retrieval_task *t, const struct rose_event *outcome)
{
    struct alerting *w = (struct alerting *)t;
    struct ber_tlv argument;

    (void)outcome;
    t->awaits_user = false;
    if (w->bind_result || !wants_alerts(t->a) || ber_next(&w->unsent, &argument))
        end_portion(w);
    else if (t->a->is_leaving || rose_invoke(user_rose(t->a), &ms_alert, argument.raw, NULL))
        retrieval_end(t);
    else
        t->awaits_user = true;
}

static void walked(struct retrieval_task *t, int result)
{
    if (retrieval_has_failed(t, result))
        return;
    ((struct alerting *)t)->unsent = buf_view(&t->out);
    send_next(t, NULL);
}

static void has_turn(struct retrieval_task *t, int result)
{
    struct alerting *w = (struct alerting *)t;
    const struct slice registered = user_setting(t->a->mailbox, USER_SETTING_RETRIEVAL);
    const struct slice copy = arena_dup(&t->arena, registered);
    struct ms_query *query = &t->request.query;

    ms_registration_alerts(&t->check, copy, &w->alerts);
    if (retrieval_has_failed(t, copy.len < registered.len ? X4_ENOMEM : result))
        return;
    *query = ms_query_all();
    query->first = t->session->alerted + 1;
    query->last = t->last_number;
    if (w->bind_result)
        query->statuses = 1U << MS_NEW;
    retrieval_walk_on(t, walked);
}

static void end(struct retrieval_task *t)
{
    const struct alerting *w = (struct alerting *)t;

    if (t->a->has_ended)
        return;
    if (w->is_complete)
        t->session->alerted_arrivals = t->arrivals;
    if (!w->is_complete || t->box->numbering_error)
        t->session->alert_again_at = mta_now(t->a->mta) + RETRY_MS;
    if (w->bind_result)
        user_port_opened(t->a, w->is_complete ? X4_OK : X4_EBUSY);
}

static void start(struct user_assoc *a, struct retrieval_session *session,
                  struct ms_bind_result *bind_result)
{
    static const struct retrieval_kind kind = {
        .size = sizeof(struct alerting), .visit = visit, .event = send_next, .end = end};

    session->alerting = retrieval_task_new(a, &kind);
    if (!session->alerting) {
        session->alert_again_at = mta_now(a->mta) + RETRY_MS;
        return;
    }
    ((struct alerting *)session->alerting)->bind_result = bind_result;
    retrieval_await_turn(session->alerting, has_turn);
}

/* ---- the port -------------------------------------------------------------------------------- */

static bool follow_registration(struct user_assoc *a, struct retrieval_session *session)
{
    const bool had_alerts = session->has_alerts;

    session->has_alerts = wants_alerts(a) && rose_has_syntax(a->link.rose, &ms_retrieval_syntax);
    if (session->has_alerts && !had_alerts)
        advance(&session->alerted, stored_alerted(a));
    return session->has_alerts;
}

int retrieval_alerts_open(struct user_assoc *a, struct retrieval_session *session,
                          struct ms_bind_result *result)
{
    session->alerted = box_of(a)->alerted;
    if (!follow_registration(a, session))
        return X4_OK;
    start(a, session, result);
    return session->alerting ? X4_EAGAIN : X4_EBUSY;
}

int64_t retrieval_alerts_look(struct user_assoc *a, struct retrieval_session *session)
{
    struct retrieval_mailbox *box = box_of(a);

    advance(&box->alerted, session->alerted); /* An indication counts once the bind is answered. */
    if (!follow_registration(a, session) || session->alerting || a->is_leaving ||
        session->alerted_arrivals == box->arrivals)
        return INT64_MAX;
    if (mta_now(a->mta) >= session->alert_again_at)
        start(a, session, NULL);
    return session->alerting ? INT64_MAX : session->alert_again_at;
}

void retrieval_alerts_close(struct user_assoc *a)
{
    if (wants_alerts(a) && box_of(a)->alerted > stored_alerted(a))
        (void)retrieval_store_alerted(a, box_of(a)->alerted, MTA_NO_CALLBACK);
}
