/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a failed outgoing call from the refusal, abort or TLS error, and turns it into
 * advice for the operator. For each cause a table has the layer, the side that refused, a summary,
 * and the attributes to check at both ends. */
#include "connector/x400/profile/open_failure.h"

#include "p1/p1_bind.h"

enum { FIELDS = 3 };

static const struct cause {
    const char *layer;
    const char *side;    /* who said no */
    const char *summary; /* follows the name of the peer */
    const char *fields[FIELDS];
    const char *peer_fields[FIELDS]; /* their counterparts at the other end */
} causes[] = {
    /* clang-format off */
    [X400_CAUSE_LOCAL] = {"this MTA", "here", "cannot be contacted because of a local problem",
        {NULL}, {NULL}},
    [X400_CAUSE_NO_ADDRESS] = {"names", "here", "has no known address", {"remote-hosts"}, {NULL}},
    [X400_CAUSE_TCP] = {"TCP", "network", "cannot be reached",
        {"remote-hosts", "remote-port", "local-address"}, {"local-addresses", "port"}},
    [X400_CAUSE_TLS] = {"TLS", "there", "did not complete the TLS handshake",
        {"tls", "remote-port"}, {"tls", "certificate", "bind-failures"}},
    [X400_CAUSE_TLS_VERSION] = {"TLS", "there", "does not support any TLS version that our stack "
                                                "allows",
        {"stack"}, {"allow-tls12"}},
    [X400_CAUSE_TLS_OWN] = {"TLS", "there", "did not receive an acceptable certificate from our "
                                            "stack",
        {"stack"}, {"trust-anchors", "remote-certificates"}},
    [X400_CAUSE_TLS_NAME] = {"TLS", "here", "presented a certificate for a different name",
        {"remote-certificate-name", "remote-mta-name", "remote-hosts"}, {"certificate"}},
    [X400_CAUSE_TLS_PIN] = {"TLS", "here", "presented a certificate that is not pinned",
        {"remote-certificates"}, {"certificate"}},
    [X400_CAUSE_TLS_CHAIN] = {"TLS", "here", "presented an untrusted certificate",
        {"trust-anchors", "remote-certificates"}, {"certificate"}},
    [X400_CAUSE_TLS_UNFIT] = {"TLS", "here", "presented an invalid certificate",
        {NULL}, {"certificate"}},
    [X400_CAUSE_TLS_LIST] = {"TLS", "here", "cannot be checked against our stack's revocation-lists",
        {"stack"}, {NULL}},
    [X400_CAUSE_TLS_WANTED] = {"MTA", "there", "requires TLS", {"tls"}, {"tls"}},
    [X400_CAUSE_TLS_CREDENTIALS] = {"MTA", "there", "rejected our name, password or certificate",
        {"local-mta-password", "local-mta-name", "stack"},
        {"remote-mta-password", "remote-mta-name", "trust-anchors"}},
    [X400_CAUSE_NO_ANSWER] = {"association", "there", "did not send a valid response",
        {"remote-port", "conformance"}, {"port"}},
    [X400_CAUSE_HANGS_UP] = {"transport", "there", "closed the connection without responding; it "
                                                   "may require TLS",
        {"tls", "remote-port", "outgoing-t-selector"}, {"tls", "bind-failures", "t-selector"}},
    [X400_CAUSE_TRANSPORT] = {"transport", "there", "closed the transport connection",
        {"outgoing-t-selector", "remote-port", "tls"}, {"t-selector", "bind-failures"}},
    [X400_CAUSE_SESSION] = {"session", "there", "rejected the session",
        {"outgoing-s-selector", "conformance"}, {"s-selector"}},
    [X400_CAUSE_PRESENTATION] = {"presentation", "there", "rejected the presentation connection",
        {"outgoing-p-selector", "conformance"}, {"p-selector"}},
    [X400_CAUSE_ACSE] = {"ACSE", "there", "rejected the application context",
        {"conformance"}, {NULL}},
    [X400_CAUSE_RTSE] = {"RTSE", "there", "rejected our reliable transfer (RTSE) parameters",
        {"conformance", "checkpoint-size", "window-size"}, {NULL}},
    [X400_CAUSE_BUSY] = {"MTA", "there", "is busy, or has disabled its connector",
        {"max-associations"}, {"enabled", "schedule", "max-associations"}},
    [X400_CAUSE_CREDENTIALS] = {"MTA", "there", "rejected our name or password",
        {"local-mta-password", "local-mta-name"},
        {"remote-mta-password", "remote-mta-name", "remote-hosts"}},
    [X400_CAUSE_DIALOGUE] = {"MTA", "there", "rejected the dialogue mode",
        {"two-way-alternate"}, {"two-way-alternate"}},
    [X400_CAUSE_BIND] = {"MTA", "there", "rejected the bind", {"conformance"}, {NULL}},
    [X400_CAUSE_RESULT] = {"MTA", "here", "sent a malformed bind result",
        {"conformance"}, {NULL}},
    [X400_CAUSE_THEIR_NAME] = {"MTA", "here", "responded with an unexpected MTA name",
        {"remote-mta-name", "remote-hosts"}, {"local-mta-name", "mta-name"}},
    [X400_CAUSE_THEIR_PASSWORD] = {"MTA", "here", "did not respond with the expected password",
        {"remote-mta-password"}, {"local-mta-password", "mta-password"}},
    [X400_CAUSE_AUTHENTICATION] = {"MTA", "here", "responded with the wrong type of credentials",
        {"authentication"}, {"authentication"}},
    [X400_CAUSE_STRONG_OWN] = {"this MTA", "here", "cannot be contacted because our stack has no "
                                                   "signing key",
        {"stack"}, {NULL}},
    [X400_CAUSE_STRONG_SIZE] = {"this MTA", "here", "cannot be contacted because our "
                                                    "certificates are too large for the bind",
        {"send-certificate", "stack"}, {"remote-certificates"}},
    [X400_CAUSE_STRONG_CREDENTIALS] = {"MTA", "there", "rejected our name or strong credentials",
        {"authentication", "local-mta-name", "remote-mta-name"},
        {"authentication", "trust-anchors", "clock-tolerance"}},
    [X400_CAUSE_STRONG_TOKEN] = {"MTA", "here", "responded with an invalid bind token",
        {NULL}, {"certificate", "private-key"}},
    [X400_CAUSE_STRONG_BARE] = {"MTA", "here", "signed its bind token with an unknown certificate",
        {"remote-certificates"}, {"send-certificate"}},
    [X400_CAUSE_STRONG_RECIPIENT] = {"MTA", "here", "responded with a bind token for a different "
                                                    "MTA",
        {"local-mta-name"}, {"remote-mta-name", "remote-gdi"}},
    [X400_CAUSE_STRONG_TIME] = {"MTA", "here", "has a clock that differs too much from ours",
        {"clock-tolerance"}, {NULL}},
    [X400_CAUSE_STRONG_SESSION] = {"session", "there", "rejected the session, possibly because "
                                                       "the connect request is too large",
        {"send-certificate", "outgoing-s-selector", "conformance"}, {"s-selector"}},
    /* clang-format on */
};

const char *x400_layer_name(enum stack_layer layer)
{
    return layer == STACK_LAYER_LOCAL ? "this MTA" : stack_layer_name(layer);
}

struct x400_failure x400_failure(enum x400_cause cause, const char *text)
{
    return (struct x400_failure){.cause = cause, .text = text};
}

static struct x400_failure of_layer(enum stack_layer layer, const char *text)
{
    static const enum x400_cause by_layer[] = {[STACK_LAYER_TRANSPORT] = X400_CAUSE_TRANSPORT,
                                               [STACK_LAYER_SESSION] = X400_CAUSE_SESSION,
                                               [STACK_LAYER_PRESENTATION] = X400_CAUSE_PRESENTATION,
                                               [STACK_LAYER_ACSE] = X400_CAUSE_ACSE,
                                               [STACK_LAYER_RTSE] = X400_CAUSE_RTSE,
                                               [STACK_LAYER_MTA] = X400_CAUSE_BIND,
                                               [STACK_LAYER_LOCAL] = X400_CAUSE_NO_ANSWER};

    return (struct x400_failure){
        .cause = by_layer[layer], .text = text, .layer = x400_layer_name(layer)};
}

struct x400_failure x400_failure_of_refusal(const struct stack_refusal *r, bool with_tls)
{
    struct x400_failure f = of_layer(r->layer, r->text);

    f.permanent = !r->transient && r->bind_error != P1_BIND_BUSY;
    switch (r->bind_error) {
    case P1_BIND_BUSY: f.cause = X400_CAUSE_BUSY; break;
    case P1_BIND_AUTHENTICATION_ERROR:
        f.cause = with_tls ? X400_CAUSE_TLS_CREDENTIALS : X400_CAUSE_CREDENTIALS;
        break;
    case P1_BIND_INADEQUATE_CONFIDENTIALITY: f.cause = X400_CAUSE_TLS_WANTED; break;
    case P1_BIND_UNACCEPTABLE_DIALOGUE_MODE: f.cause = X400_CAUSE_DIALOGUE; break;
    default: break;
    }
    return f;
}

struct x400_failure x400_failure_of_abort(const struct stack_abort *abort)
{
    return of_layer(abort->layer, abort->text);
}

struct x400_failure x400_failure_unanswered(struct x400_failure failure)
{
    if (failure.cause == X400_CAUSE_TRANSPORT)
        failure.cause = X400_CAUSE_HANGS_UP;
    return failure;
}

struct x400_failure x400_failure_of_tls(const struct tls_verdict *verdict)
{
    static const enum x400_cause by_check[TLS_CHECKS] = {
        [TLS_CHECK_HANDSHAKE] = X400_CAUSE_TLS,       [TLS_CHECK_VERSION] = X400_CAUSE_TLS_VERSION,
        [TLS_CHECK_REQUIRED] = X400_CAUSE_TLS_WANTED, [TLS_CHECK_OWN] = X400_CAUSE_TLS_OWN,
        [TLS_CHECK_PRESENT] = X400_CAUSE_TLS,         [TLS_CHECK_NAME] = X400_CAUSE_TLS_NAME,
        [TLS_CHECK_PIN] = X400_CAUSE_TLS_PIN,         [TLS_CHECK_CHAIN] = X400_CAUSE_TLS_CHAIN,
        [TLS_CHECK_VALIDITY] = X400_CAUSE_TLS_UNFIT,  [TLS_CHECK_USAGE] = X400_CAUSE_TLS_UNFIT,
        [TLS_CHECK_REVOKED] = X400_CAUSE_TLS_UNFIT,   [TLS_CHECK_LIST] = X400_CAUSE_TLS_LIST,
    };

    return x400_failure(by_check[verdict->failed], verdict->text);
}

const char *x400_failure_layer(const struct x400_failure *f)
{
    return f->layer ? f->layer : causes[f->cause].layer;
}

static json_t *names_json(const char *const names[FIELDS])
{
    json_t *list = json_array();

    for (size_t i = 0; i < FIELDS && names[i]; i++)
        json_array_append_new(list, json_string(names[i]));
    return list;
}

/* With strong authentication, a refusal of the credentials or of the session needs other advice.
 * Such a bind is long, and may need version 2 of the session protocol. */
static enum x400_cause when_strong(enum x400_cause cause)
{
    switch (cause) {
    case X400_CAUSE_CREDENTIALS:
    case X400_CAUSE_TLS_CREDENTIALS: return X400_CAUSE_STRONG_CREDENTIALS;
    case X400_CAUSE_SESSION: return X400_CAUSE_STRONG_SESSION;
    default: return cause;
    }
}

/* An MTA that does not know our address rejects the bind, or closes the connection earlier. */
static bool may_be_due_to_source(enum x400_cause cause)
{
    switch (cause) {
    case X400_CAUSE_CREDENTIALS:
    case X400_CAUSE_TLS_CREDENTIALS:
    case X400_CAUSE_BIND:
    case X400_CAUSE_RTSE:
    case X400_CAUSE_ACSE:
    case X400_CAUSE_TLS:
    case X400_CAUSE_TRANSPORT:
    case X400_CAUSE_HANGS_UP: return true;
    default: return false;
    }
}

/* Whether an outage or a restart of the partner would explain the failure. */
static bool is_transient(const struct x400_failure *f)
{
    if (f->is_tls_mismatch)
        return false;
    switch (f->cause) {
    case X400_CAUSE_LOCAL:
    case X400_CAUSE_NO_ADDRESS:
    case X400_CAUSE_TCP:
    case X400_CAUSE_TLS:
    case X400_CAUSE_NO_ANSWER:
    case X400_CAUSE_HANGS_UP:
    case X400_CAUSE_BUSY: return true;
    case X400_CAUSE_TRANSPORT:
    case X400_CAUSE_SESSION:
    case X400_CAUSE_PRESENTATION:
    case X400_CAUSE_ACSE:
    case X400_CAUSE_RTSE: return !f->permanent;
    default: return false;
    }
}

static void put_first(json_t *names, const char *name)
{
    for (size_t i = 0; i < json_array_size(names); i++) {
        if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
            json_array_remove(names, i);
    }
    json_array_insert_new(names, 0, json_string(name));
}

/* Presents the source address as the most likely cause. The other attributes remain listed, because
 * the rejection does not state a reason. */
static void name_source_first(json_t *refusal, const struct x400_source_mismatch *mismatch,
                              const char *partner)
{
    const char *relation = mismatch->is_public_expected ? ", which is not our public address"
                                                        : "; it last accepted us from";

    json_object_set_new(refusal, "summary",
                        json_sprintf("%s rejected our connection from %s%s %s", partner,
                                     mismatch->used, relation, mismatch->expected));
    json_object_set_new(refusal, "fix", json_string(mismatch->fix));
    put_first(json_object_get(refusal, "fields"), "local-address");
    put_first(json_object_get(refusal, "peer-fields"), "remote-hosts");
}

/* Nothing points to a particular cause, so the source address is only mentioned as one of them. */
static void mention_source(json_t *refusal, const char *source)
{
    json_object_set_new(refusal, "summary",
                        json_sprintf("%s; the cause may also be our source address %s",
                                     x4_json_text_or(refusal, "summary", ""), source));
}

static bool is_bind_rejected(enum x400_cause cause)
{
    return cause == X400_CAUSE_CREDENTIALS || cause == X400_CAUSE_TLS_CREDENTIALS ||
           cause == X400_CAUSE_BIND;
}

json_t *x400_failure_json(const struct x400_failure *f, const struct x400_profile *p)
{
    const struct cause *cause = &causes[p->strong ? when_strong(f->cause) : f->cause];
    json_t *refusal = json_pack(
        "{s:s, s:s, s:s++, s:o, s:o, s:s*, s:s*, s:s}", "layer", x400_failure_layer(f), "side",
        cause->side, "summary", p->remote_name, " ", cause->summary, "fields",
        names_json(cause->fields), "peer-fields", names_json(cause->peer_fields), "expected",
        f->got ? p->remote_name : NULL, "got", f->got, "text", f->text ? f->text : "-");
    const bool suspects_source =
        f->mismatch && *f->mismatch->expected && may_be_due_to_source(f->cause);

    if (suspects_source)
        name_source_first(refusal, f->mismatch, p->remote_name);
    else if (f->mismatch && is_bind_rejected(f->cause))
        mention_source(refusal, f->mismatch->used);
    /* A partner that accepts all addresses of a cluster may just be restarting. */
    if (is_transient(f) && !(suspects_source && f->mismatch->is_public_expected))
        json_object_set_new(refusal, "transient", json_true());
    return refusal;
}
