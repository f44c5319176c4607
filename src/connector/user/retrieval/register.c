/* SPDX-License-Identifier: Apache-2.0 */
/* The operation register-MS (X.413 8.6). The whole argument is checked first. Then the password is
 * changed, which is the only step that the user can still get wrong, and then the rest is stored.
 */
#include "connector/user/retrieval/task.h"

#include "p3/p3.h"

struct registering {
    struct retrieval_task task;
    struct ms_register_argument change;
    struct slice changed; /* what is registered afterwards */
};

static struct slice registered(const struct retrieval_task *t)
{
    return user_setting(t->a->mailbox, USER_SETTING_RETRIEVAL);
}

static struct mta_done resuming(struct retrieval_task *t, retrieval_step *then)
{
    t->then = then;
    return (struct mta_done){.fn = retrieval_resume, .ctx = t};
}

static void succeed(struct retrieval_task *t)
{
    rose_result(user_rose(t->a), t->invocation, P3_NULL);
    retrieval_end(t);
}

static void stored(struct retrieval_task *t, int result)
{
    struct ms_alerts alerts;

    if (retrieval_has_failed(t, result))
        return;
    ms_registration_alerts(&t->check, registered(t), &alerts);
    LOG_EVENT(mta_log(t->a->mta), mta_wall(t->a->mta), EVENT_USER_STORE_REGISTERED,
              EV_INT("association", t->a->number), EV_SLICE("mailbox", t->dn),
              EV_INT("alerts", alerts.count));
    succeed(t);
}

static void store_registration(struct retrieval_task *t, int result)
{
    if (!result)
        result = user_store_setting(t->a, USER_SETTING_RETRIEVAL,
                                    ((struct registering *)t)->changed, resuming(t, stored));
    retrieval_has_failed(t, result);
}

/* Another association may have registered something since the check, so the change is applied anew.
 */
static void has_turn(struct retrieval_task *t, int result)
{
    struct registering *r = (struct registering *)t;

    retrieval_become_writer(t);
    r->changed = ms_registration_change(&t->check, registered(t), &r->change);
    if (retrieval_has_failed(t, result))
        return;
    if (ms_registration_has_alerts(registered(t)) || !ms_registration_has_alerts(r->changed)) {
        store_registration(t, X4_OK);
        return;
    }
    /* Alerts are only for what arrives from now on. */
    retrieval_has_failed(
        t, retrieval_store_alerted(t->a, t->last_number, resuming(t, store_registration)));
}

static void has_password(struct retrieval_task *t, int result)
{
    const struct ms_register_argument *change = &((struct registering *)t)->change;

    if (result == X4_EDENIED)
        ms_refuse(&t->check, MS_OLD_CREDENTIALS_ERROR);
    if (result == X4_EINVAL)
        ms_refuse(&t->check, MS_NEW_CREDENTIALS_ERROR);
    if (retrieval_has_failed(t, result))
        return;
    if (change->registrations.count || change->deregistrations.count ||
        change->list_defaults.items || change->fetch_defaults.items)
        retrieval_await_turn(t, has_turn);
    else
        succeed(t);
}

static void begin(struct retrieval_task *t)
{
    struct registering *r = (struct registering *)t;
    const struct ms_change_credentials *credentials;
    int error = X4_OK;

    if (ms_check_decode(&t->check, &ms_type_register_argument, t->argument, &r->change))
        r->changed = ms_registration_change(&t->check, registered(t), &r->change);
    if (retrieval_has_failed(t, X4_OK))
        return;
    credentials = r->change.change_credentials;
    if (credentials)
        error =
            user_change_password(t->a, credentials->old_credentials.password,
                                 credentials->new_credentials.password, resuming(t, has_password));
    if (!credentials || error)
        has_password(t, error);
}

static void wipe_passwords(struct retrieval_task *t)
{
    arena_wipe(&t->arena);
}

const struct retrieval_kind retrieval_register = {
    .size = sizeof(struct registering), .begin = begin, .end = wipe_passwords};
