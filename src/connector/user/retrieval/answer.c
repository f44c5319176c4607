/* SPDX-License-Identifier: Apache-2.0 */
/* What the operations have in common at their two ends: taking the argument, and sending the result
 * or the error. Results are remembered, because user agents ask the same every few seconds. */
#include "connector/user/retrieval/task.h"

#include "connector/user/frame/rejection.h"
#include "mta/core/node.h"

enum {
    REMEMBERED_OCTETS = 16 * 1024, /* of an argument with its result */
    MARKED_AT_ONCE = 512,
    INTEGER_MAX = 16, /* octets of its TLV */
};

void retrieval_take_request(struct retrieval_task *t, retrieval_step *then)
{
    t->registered = user_setting_version(t->a->mailbox, USER_SETTING_RETRIEVAL);
    t->request = ms_request_of(&t->check, (enum ms_operation_code)t->invocation->operation->code,
                               t->argument, user_setting(t->a->mailbox, USER_SETTING_RETRIEVAL));
    if (!retrieval_has_failed(t, mta_node_state(t->a->mta) >= MTA_NODE_FROZEN ? X4_ELOST : X4_OK))
        retrieval_await_turn(t, then);
}

static void log_failure(struct retrieval_task *t, int error)
{
    const char *detail = x4_strerror(error == X4_EAGAIN ? X4_ELOST : error);

    if (!t->session->has_logged_failure)
        LOG_EVENT(mta_log(t->a->mta), mta_wall(t->a->mta), EVENT_USER_RETRIEVAL_FAILED,
                  EV_INT("association", t->a->number), EV_SLICE("mailbox", t->dn),
                  EV_STR("detail", detail));
    t->session->has_logged_failure = true;
}

static void log_left_out(struct retrieval_task *t)
{
    char type[LIMIT_EVENT_TEXT];

    if (ber_oid_print(t->check.left_out, type, sizeof(type)) > 0)
        LOG_EVENT(mta_log(t->a->mta), mta_wall(t->a->mta), EVENT_USER_ATTRIBUTE_LEFT_OUT,
                  EV_INT("association", t->a->number), EV_SLICE("mailbox", t->dn),
                  EV_STR("type", type));
    t->session->has_logged_left_out = true;
}

bool retrieval_has_failed(struct retrieval_task *t, int error)
{
    const struct ms_refusal *refusal = &t->check.refusal;

    if (t->check.left_out.len && t->invocation && !t->session->has_logged_left_out)
        log_left_out(t);
    if (error && error != X4_ELIMIT && !refusal->code)
        log_failure(t, error);
    ms_refuse_failure(&t->check, error);
    if (!refusal->code)
        return false;
    if (t->is_streaming)
        user_abort(t->a, "the rest of a result could not be read from the store");
    else if (t->invocation && refusal->code == MS_MISTYPED)
        user_reject(t->a, t->invocation, ROSE_MISTYPED_ARGUMENT, refusal->why);
    else if (t->invocation)
        rose_error(user_rose(t->a), t->invocation, refusal->code, refusal->parameter);
    retrieval_end(t);
    return true;
}

void retrieval_put_number(struct buf *out, uint32_t tag, int64_t number)
{
    struct buf integer;

    if (!number)
        return;
    buf_init(&integer, INTEGER_MAX);
    ber_put_integer(&integer, BER_T_INTEGER, number);
    buf_fail(out, integer.error);
    ber_put_tlv(out, tag, true, buf_view(&integer));
    buf_free(&integer);
}

/* ---- remembered answers ---------------------------------------------------------------------- */

static void remember(struct retrieval_task *t, struct slice result)
{
    struct retrieval_session *s = t->session;
    struct retrieval_answer *answer = &s->answers[s->next_answer++ % RETRIEVAL_REMEMBERED];

    for (size_t i = 0; i < RETRIEVAL_REMEMBERED; i++) {
        if (&s->answers[i] == answer || s->answers[i].version != t->version) {
            buf_free(&s->answers[i].octets);
            s->answers[i].version = 0;
        }
    }
    buf_init(&answer->octets, t->argument.len + result.len);
    buf_slice(&answer->octets, t->argument);
    buf_slice(&answer->octets, result);
    answer->operation = t->invocation->operation->code;
    answer->argument_len = t->argument.len;
    answer->registered = t->registered;
    answer->version = answer->octets.error ? 0 : t->version;
}

bool retrieval_answer(struct retrieval_task *t, struct slice result)
{
    if (t->version == t->box->version && !t->listed.len &&
        t->argument.len + result.len <= REMEMBERED_OCTETS)
        remember(t, result);
    return rose_result(user_rose(t->a), t->invocation, result) == X4_OK;
}

bool retrieval_answer_again(struct user_assoc *a, struct retrieval_session *session,
                            struct rose_invocation *invocation, struct slice argument)
{
    const struct retrieval_mailbox *box = user_mailbox_state(a->mailbox, &user_retrieval_port);

    /* A node that is cut off from the database would not hear of a change. */
    if (box->writers || !mta_has_lease(a->mta))
        return false;
    for (size_t i = 0; i < RETRIEVAL_REMEMBERED; i++) {
        const struct retrieval_answer *known = &session->answers[i];
        const struct slice octets = buf_view(&known->octets);

        if (known->version == box->version && known->operation == invocation->operation->code &&
            known->registered == user_setting_version(a->mailbox, USER_SETTING_RETRIEVAL) &&
            slice_eq(slice_sub(octets, 0, known->argument_len), argument)) {
            rose_result(user_rose(a), invocation, slice_from(octets, known->argument_len));
            return true;
        }
    }
    return false;
}

/* ---- the status "listed" --------------------------------------------------------------------- */

void retrieval_note_listed(struct retrieval_task *t, const struct ms_entry *entry)
{
    const int32_t number = (int32_t)entry->number;

    if (entry->status == MS_NEW)
        buf_append(&t->listed, &number, sizeof(number));
}

static void mark_some(struct retrieval_task *t, struct store_txn *txn)
{
    for (size_t i = 0; i < MARKED_AT_ONCE && t->listed.len; i++) {
        int32_t number;

        t->listed.len -= sizeof(number);
        memcpy(&number, t->listed.p + t->listed.len, sizeof(number));
        store_raise_status(txn, t->dn, number, STORE_LISTED);
    }
}

/* After a failure the entries stay new, which costs their user only a second look. */
static void mark_on(struct retrieval_task *t, int result)
{
    if (result || !t->listed.len) {
        retrieval_end(t);
        return;
    }
    retrieval_become_writer(t);
    retrieval_commit(t, mark_some, mark_on);
}

void retrieval_finish(struct retrieval_task *t)
{
    t->awaits_user = false;
    t->serves_mailbox = true;
    mark_on(t, X4_OK);
}
