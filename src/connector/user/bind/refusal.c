/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons for which a bind is refused: what the caller is told, and when, and what the operator
 * is told. */
#include "connector/common/calls.h"
#include "connector/user/bind/binding.h"

/* A refusal leaves a whole number of these after its bind has come. That hides the small
 * differences in the work for it, and those between the costs of hashes. */
enum { REFUSAL_STEP_MS = 200 };

enum answer { NOT_AUTHENTICATED, WRONG_CONTEXT, BUSY };

static const uint8_t bind_errors[][USER_PROTOCOLS] = {
    [NOT_AUTHENTICATED] = {P3_BIND_AUTHENTICATION_ERROR, MS_BIND_AUTHENTICATION_ERROR},
    [WRONG_CONTEXT] = {P3_BIND_UNACCEPTABLE_SECURITY_CONTEXT,
                       MS_BIND_UNACCEPTABLE_SECURITY_CONTEXT},
    [BUSY] = {P3_BIND_BUSY, MS_BIND_UNABLE_TO_ESTABLISH},
};

static const struct {
    const char *name;
    enum answer answer;
    const char *text;
} refusals[USER_REFUSALS] = {
    [USER_MALFORMED] = {"malformed", NOT_AUTHENTICATED, "the bind argument cannot be decoded"},
    [USER_UNSUPPORTED] = {"unsupported", NOT_AUTHENTICATED, "this type of bind is not supported"},
    [USER_UNKNOWN] = {"unknown-user", NOT_AUTHENTICATED, "no mailbox has this address"},
    [USER_DISABLED] = {"disabled", NOT_AUTHENTICATED, "the mailbox is disabled"},
    [USER_NO_ACCESS] = {"no-access", NOT_AUTHENTICATED,
                        "the access setting of the mailbox does not allow this protocol"},
    [USER_NO_PASSWORD] = {"no-password", NOT_AUTHENTICATED, "the mailbox has no password"},
    [USER_WRONG_PASSWORD] = {"wrong-password", NOT_AUTHENTICATED, "the password is wrong"},
    [USER_SECURITY_CONTEXT] =
        {"security-context", WRONG_CONTEXT,
         "the client requested a security context, which mailboxes do not support"},
    [USER_TOO_MANY_GUESSES] = {"too-many-guesses", BUSY,
                               "too many password attempts for this user from this address"},
    [USER_TOO_MANY_ASSOCIATIONS] = {"too-many-associations", BUSY,
                                    "the mailbox has reached its max-associations limit"},
    [USER_UNAVAILABLE] = {"unavailable", BUSY, "out of memory"},
};

const char *user_refusal_name(enum user_refusal refusal)
{
    return refusals[refusal].name;
}

const char *user_refusal_text(enum user_refusal refusal)
{
    return refusals[refusal].text;
}

enum user_refusal user_admission(const struct conf_object *mailbox, enum user_protocol protocol)
{
    static const unsigned protocols[] = {[CONF_ACCESS_SUBMIT] = 1 << USER_P3,
                                         [CONF_ACCESS_P3] = 1 << USER_P3,
                                         [CONF_ACCESS_P7] = 1 << USER_P7,
                                         [CONF_ACCESS_BOTH] = 1 << USER_P3 | 1 << USER_P7};

    if (!mailbox)
        return USER_UNKNOWN;
    if (!conf_bool(mailbox, "enabled"))
        return USER_DISABLED;
    if (!(protocols[conf_enum(mailbox, "access")] & 1u << protocol))
        return USER_NO_ACCESS;
    return conf_value(mailbox, "password-hash") ? USER_NOT_REFUSED : USER_NO_PASSWORD;
}

static void log_refusal(const struct user_connection *c, const char *detail)
{
    const struct user_assoc *a = &c->base;
    const struct binding *b = c->binding;
    const enum event_number number =
        refusals[b->refusal].answer == BUSY ? EVENT_USER_BUSY : EVENT_USER_REFUSED;
    struct buf name;
    bool has_name;

    buf_init(&name, LIMIT_ORADDR_TEXT);
    has_name = b->address && or_address_print(b->address, OR_TEXT_A, &name) == X4_OK && name.len;
    LOG_EVENT(a->all->log, connectors_wall(a->all), number,
              EV_STR("protocol", user_protocol_name(a->protocol)),
              EV_STR("name", has_name ? buf_cstr(&name) : "a client without an O/R address"),
              EV_STR("peer", a->peer_text), EV_STR("cause", refusals[b->refusal].name),
              EV_STR("mailbox", a->mailbox && *a->mailbox->dn ? a->mailbox->dn : NULL),
              EV_STR("detail", detail));
    buf_free(&name);
}

/* Any client can claim a mailbox name, so a rejected bind affects the mailbox's health only if the
 * client has the correct password, or the address from which the mailbox was last bound. */
static void record_bind_failure(const struct user_connection *c, const char *why)
{
    const struct user_assoc *a = &c->base;
    struct mta_flow *in;

    if (!a->mailbox || !*a->mailbox->dn)
        return;
    /* A mailbox that has reached its association limit is evidently in use. */
    if (c->binding->refusal == USER_TOO_MANY_ASSOCIATIONS)
        return;
    /* A node that is not ready has its own alert. */
    if (a->all->draining || mta_node_state(a->mta) != MTA_NODE_READY)
        return;
    if (virtual_address_is_released(a->all, &c->local))
        return;
    in = mta_flow_of(a->mta, a->mailbox->dn, MTA_WAY_IN);
    if (c->binding->fits || mta_flow_is_known_client(in, &c->peer))
        mta_flow_failed(a->mta, in, MTA_STAGE_BIND, why);
}

void binding_refuse(struct user_connection *c, enum user_refusal refusal, const char *detail)
{
    struct binding *b = c->binding;
    const int64_t taken = connectors_now(c->base.all) - b->began_at;

    hasher_cancel(c->users->hasher, &b->job);
    b->refusal = refusal;
    b->step = BINDING_REFUSING;
    b->refuse_at = b->began_at + (taken / REFUSAL_STEP_MS + 1) * REFUSAL_STEP_MS;
    c->users->refusals[refusal]++;
    record_bind_failure(c, detail ? detail : refusals[refusal].text);
    if (calls_may_log(c->base.all, &c->ticket))
        log_refusal(c, detail ? detail : refusals[refusal].text);
}

void binding_send_refusal(struct user_connection *c)
{
    const enum answer answer = refusals[c->binding->refusal].answer;
    const uint8_t error[] = {c->base.protocol == USER_P3 ? BER_T_INTEGER : BER_T_ENUMERATED, 1,
                             bind_errors[answer][c->base.protocol]};

    rose_refuse(user_rose(&c->base), slice_make(error, sizeof(error)), answer == BUSY);
}
