/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which connections use TLS, whose certificate passes for which connector, and what is
 * logged about that. It starts TLS on a connection, handles a failure of TLS that keeps an
 * association from opening, and describes the TLS in use for the API. TLS itself runs in link/ and
 * tls/. */
#include "connector/x400/security/security.h"

#include "base/error.h"

static bool is_only_1_3(const struct conf_object *stack)
{
    return !conf_bool(stack, "allow-tls12");
}

bool x400_check_certificate(struct x400 *x, const struct x400_profile *p,
                            const struct tls_bundle *shown, enum tls_role role,
                            struct tls_verdict *verdict)
{
    const char *name = conf_str(p->object, "remote-certificate-name");
    struct tls_expected expected = {.name = name ? name : p->remote_name,
                                    .domain = p->remote_gdi_known ? &p->remote_gdi : NULL,
                                    .role = role,
                                    .now_ms = x400_wall(x)};

    return trust_expect(x->all, p->object, p->stack, &expected, verdict) &&
           tls_check_peer(shown, &expected, verdict);
}

/* ---- calling --------------------------------------------------------------------------------- */

int x400_secure_call(struct x400 *x, struct link *tcp_link, const struct x400_profile *p)
{
    if (p->tls == CONF_TLS_OFF)
        return X4_OK;
    return link_secure(tcp_link, trust_client_identity(x->all, p->stack), TLS_CLIENT,
                       is_only_1_3(p->stack));
}

bool x400_tls_check_called(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict)
{
    const struct x400_assoc *a = ctx;

    if (a->connector->base.removed)
        return tls_fail(verdict, TLS_CHECK_HANDSHAKE, "the connector was removed");
    return x400_check_certificate(a->x, &a->connector->profile, shown, TLS_SERVER, verdict);
}

/* ---- being called ---------------------------------------------------------------------------- */

void x400_tls_tell_refusal(struct x400_assoc *a, const char *connector,
                           const struct tls_verdict *verdict)
{
    if (!connector)
        x400_unnamed_call_refused(a->x, &a->peer, MTA_STAGE_GREETING, verdict->text);
    if (x400_call_may_tell(a))
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TLS_CALLER_REFUSED,
                  EV_STR("peer", a->peer_text), EV_STR("local", a->local_text),
                  EV_STR("connector", connector), EV_STR("check", tls_check_name(verdict->failed)),
                  EV_STR("detail", verdict->text));
}

/* TLS begins before the T-selector is known. So the call is answered by the first stack at the
 * address that accepts calls with TLS, or without it, as the case may be. Returns NULL if none
 * does. */
static const struct connector_stack *who_answers(const struct x400_assoc *a, bool with_tls)
{
    const enum conf_tls refusing = with_tls ? CONF_TLS_OFF : CONF_TLS_REQUIRED;
    struct connector_stack *at[CONNECTOR_STACK_SHARERS];
    struct io_addr local;
    unsigned count;

    if (a->called->profile.tls != refusing)
        return a->called;
    count = link_local_addr(&a->tcp_link, &local) ? connector_stacks_at(a->called, &local, at) : 0;
    for (unsigned i = 0; i < count; i++) {
        if (at[i]->profile.tls != refusing)
            return at[i];
    }
    return NULL;
}

void x400_tls_greeted(void *ctx, bool with_tls)
{
    struct x400_assoc *a = ctx;
    const struct connector_stack *s = who_answers(a, with_tls);
    struct tls_verdict verdict;

    if (s && (!with_tls || link_secure(&a->tcp_link, trust_identity(a->x->all, s->object),
                                       TLS_SERVER, is_only_1_3(s->object)) == X4_OK))
        return;
    if (s)
        tls_fail(&verdict, TLS_CHECK_HANDSHAKE, "%s", x4_strerror(X4_ENOMEM));
    else if (with_tls)
        tls_fail(&verdict, TLS_CHECK_HANDSHAKE,
                 "the peer uses TLS, but TLS is disabled on the stack (tls: off)");
    else
        tls_fail(&verdict, TLS_CHECK_REQUIRED,
                 "the connection is unencrypted, but the stack requires TLS");
    x400_tls_tell_refusal(a, NULL, &verdict);
    x400_call_failed(a);
    if (!s)
        link_send_tls_refusal(&a->tcp_link);
    link_end(&a->tcp_link);
}

/* ---- both ------------------------------------------------------------------------------------ */

bool x400_tls_admits(const struct x400_assoc *a, const struct x400_profile *p,
                     struct tls_verdict *verdict)
{
    const struct tls_session *tls = a->tcp_link.tls;

    if (!tls)
        return (a->initiator ? p->tls == CONF_TLS_OFF : p->tls != CONF_TLS_REQUIRED) ||
               tls_fail(verdict, TLS_CHECK_REQUIRED,
                        "the connection is unencrypted, but the connector requires TLS");
    if (is_only_1_3(p->stack) && !tls_is_1_3(tls))
        return tls_fail(verdict, TLS_CHECK_VERSION, "the stack does not allow TLS 1.2");
    return x400_check_certificate(a->x, p, tls_peer(tls), a->initiator ? TLS_SERVER : TLS_CLIENT,
                                  verdict);
}

bool x400_tls_ended(struct x400_assoc *a)
{
    struct tls_verdict verdict;

    if (a->abort_why || a->refused_here || !link_tls_failed(&a->tcp_link, &verdict))
        return false;
    if (a->state != X400_OPENING) {
        a->abort_why = tls_failure(a->tcp_link.tls)->text;
        return false;
    }
    if (a->initiator) {
        if (!a->is_extra)
            LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TLS_CALL_FAILED,
                      EV_STR("peer", a->peer_text), EV_STR("connector", a->connector->base.dn),
                      EV_STR("check", tls_check_name(verdict.failed)),
                      EV_STR("detail", verdict.text));
        x400_connector_failed(a->connector, a, x400_failure_of_tls(&verdict));
    } else {
        x400_tls_tell_refusal(a, NULL, &verdict);
        x400_call_failed(a);
    }
    return true;
}

/* ---- for events and the API ------------------------------------------------------------------ */

static const char *version_of(const struct tls_session *tls)
{
    return tls_is_1_3(tls) ? "1.3" : "1.2";
}

void x400_tls_tell_open(const struct x400_assoc *a)
{
    const struct tls_session *tls = a->tcp_link.tls;
    struct tls_summary peer;

    if (!tls)
        return;
    tls_bundle_summary(tls_peer(tls), &peer);
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TLS_IN_USE, EV_INT("association", a->number),
              EV_STR("connector", a->connector->base.dn), EV_STR("version", version_of(tls)),
              EV_STR("cipher", tls_cipher(tls)), EV_STR("subject", peer.subject),
              EV_STR("fingerprint", peer.fingerprint));
}

json_t *x400_tls_json(const struct link *tcp_link)
{
    struct tls_summary peer;

    if (!tcp_link->tls || link_is_shaking(tcp_link))
        return NULL;
    tls_bundle_summary(tls_peer(tcp_link->tls), &peer);
    return json_pack("{s:s, s:s, s:s, s:s, s:s, s:I}", "version", version_of(tcp_link->tls),
                     "cipher", tls_cipher(tcp_link->tls), "subject", peer.subject, "issuer",
                     peer.issuer, "fingerprint", peer.fingerprint, "ends-ms",
                     (json_int_t)(peer.ends_ms == INT64_MAX ? 0 : peer.ends_ms));
}
