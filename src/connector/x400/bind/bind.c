/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/x400/bind/bind.h"

#include "base/error.h"
#include "base/limits.h"
#include "connector/common/traces.h"

int x400_bind_build(struct x400 *x, const struct x400_profile *p, enum p1_credentials kind,
                    bool roomy, struct buf *out)
{
    struct p1_bind bind = {.credentials = kind, .mta_name = slice_str(p->local_name)};
    struct buf strong;
    int error;

    if (!p->strong) {
        bind.password = p->local_password ? slice_str(p->local_password) : SLICE_LIT("");
        return p1_bind_build(&bind, out);
    }
    buf_init(&strong, LIMIT_CN_USER_DATA);
    error = x400_strong_sign(x, p, roomy && conf_bool(p->object, "send-certificate"), &strong);
    bind.credentials = P1_CREDENTIALS_STRONG;
    bind.strong = buf_view(&strong);
    if (!error)
        error = p1_bind_build(&bind, out);
    buf_free(&strong);
    return error;
}

/* ---- callers --------------------------------------------------------------------------------- */

struct judgement {
    struct x400_connector *connector;     /* of the caller, or NULL */
    unsigned fitness;                     /* of this connector */
    struct x400_connector *nearest;       /* the one that the caller most likely means */
    unsigned mismatches;                  /* of the nearest */
    struct buf candidates;                /* rejected connectors, with reasons */
    struct x400_connector *but_for_stack; /* one on another stack that has the caller's name */
    struct x400_connector *but_for_tls;   /* one that only TLS or the certificate rules out */
    struct tls_verdict tls;               /* why */
    struct x400_connector *but_for_proof; /* likewise for strong authentication */
    struct x400_proof disproof;
    struct x400_proof proof; /* that connector has accepted, if it is strong */
};

/* A wrong name counts for slightly more than any other mismatch. */
static unsigned weight(unsigned mismatches)
{
    return 2 * (unsigned)__builtin_popcount(mismatches) + !!(mismatches & X400_NAME);
}

static unsigned incoming(const struct x400_connector *c)
{
    unsigned n = 0;

    LIST_FOR(const struct x400_assoc, a, &c->associations, in_connector)
        n += !a->initiator && a->state == X400_OPEN;
    return n;
}

/* A peer may have several connectors, for example one for each protocol or T-selector. Its call
 * goes to the one that can accept it and fits it best. The most important criterion comes first. */
static unsigned fitness(const struct x400_connector *c, const struct x400_evidence *e)
{
    const struct x400_profile *p = &c->profile;
    const bool wanted[] = {
        p->enabled && p->schedule != CONF_NEVER,
        p->two_way || !e->two_way,
        incoming(c) < x400_incoming_limit(c),
        p->mode == e->mode,
        p->two_way == e->two_way,
        x400_calls_as_configured(p, e),
    };
    unsigned sum = 1;

    for (size_t i = 0; i < sizeof(wanted) / sizeof(wanted[0]); i++)
        sum = sum * 2 + wanted[i];
    return sum;
}

/* Of connectors that fit equally well, the first one is chosen. */
static void prefer(struct judgement *j, struct x400_connector *c, const struct x400_evidence *e)
{
    const unsigned fit = fitness(c, e);

    if (j->connector && fit <= j->fitness)
        return;
    j->connector = c;
    j->fitness = fit;
}

/* A wrong name or pin may only mean that it is the peer of another connector: any other reason says
 * more. */
static bool passes_tls(const struct x400_assoc *a, struct x400_connector *c, struct judgement *j)
{
    struct tls_verdict verdict;

    if (x400_tls_admits(a, &c->profile, &verdict))
        return true;
    if (!j->but_for_tls || j->tls.failed == TLS_CHECK_NAME || j->tls.failed == TLS_CHECK_PIN) {
        j->but_for_tls = c;
        j->tls = verdict;
    }
    return false;
}

static bool is_named(const struct x400_connector *c, const struct p1_bind *bind)
{
    return p1_name_equal(bind->mta_name, slice_str(c->profile.remote_name), false);
}

static bool has_given_name(const struct x400_connector *c, const struct p1_bind *bind)
{
    return c && bind->mta_name.len && is_named(c, bind);
}

static bool is_nearer(const struct judgement *j, const struct x400_connector *c,
                      unsigned mismatches, const struct p1_bind *bind)
{
    if (!j->nearest)
        return true;
    if (has_given_name(c, bind) != has_given_name(j->nearest, bind))
        return has_given_name(c, bind);
    return weight(mismatches) < weight(j->mismatches);
}

/* Only for a caller that fits otherwise: strangers cost no signature check. */
static void prefer_if_proven(struct judgement *j, struct x400_connector *c,
                             const struct x400_evidence *e)
{
    struct x400_proof proof;

    if (!x400_strong_verify(c->x, &c->profile, e->bind, &proof)) {
        if (!j->but_for_proof || is_named(c, e->bind)) {
            j->but_for_proof = c;
            j->disproof = proof;
        }
        return;
    }
    prefer(j, c, e);
    tls_bundle_free(j->connector == c ? &j->proof.signer : &proof.signer);
    if (j->connector == c)
        j->proof = proof;
}

static void judge(struct x400_assoc *a, const struct x400_evidence *e, struct judgement *j)
{
    LIST_FOR(struct x400_connector, c, &a->x->connectors, link) {
        unsigned m;

        if (c->base.removed)
            continue;
        m = x400_mismatches(&c->profile, &a->called->profile, e);
        if (m & X400_OTHER_STACK) {
            if (has_given_name(c, e->bind))
                j->but_for_stack = c;
            continue;
        }
        if (m == 0 && !passes_tls(a, c, j))
            continue;
        if (m == 0 && c->profile.strong) {
            prefer_if_proven(j, c, e);
            continue;
        }
        if (m == 0)
            prefer(j, c, e);
        if (is_nearer(j, c, m, e->bind)) {
            j->nearest = c;
            j->mismatches = m;
        }
        if (m) {
            buf_text(&j->candidates, j->candidates.len ? "; " : "");
            x400_explain(&c->profile, m, e, &j->candidates);
        }
    }
}

/* The event names what the operator should correct first: the address, then the MTA name, then the
 * password. */
static enum event_number event_of(const struct judgement *j)
{
    if (!j->nearest || j->mismatches & X400_ADDRESS)
        return EVENT_NO_CONNECTOR;
    if (j->mismatches & X400_NAME)
        return EVENT_UNKNOWN_MTA;
    if (j->mismatches & X400_PASSWORD)
        return EVENT_BAD_CREDENTIALS;
    return EVENT_NO_CONNECTOR;
}

static void tell_refusal(struct x400_assoc *a, const struct x400_evidence *e,
                         const struct judgement *j)
{
    if (!x400_call_may_tell(a))
        return;
    LOG_EVENT(a->x->log, x400_wall(a->x), event_of(j), EV_STR("peer", a->peer_text),
              EV_STR("local", a->local_text), EV_STR("stack", e->stack_dn),
              EV_HEX("called-tsel", e->called.tsel), EV_HEX("called-ssel", e->called.ssel),
              EV_HEX("called-psel", e->called.psel), EV_HEX("calling-tsel", e->calling.tsel),
              EV_HEX("calling-ssel", e->calling.ssel), EV_HEX("calling-psel", e->calling.psel),
              EV_SLICE("mta-name", e->bind->mta_name),
              EV_STR("connector", j->nearest ? j->nearest->base.dn : NULL),
              EV_SLICE("candidates", buf_view(&j->candidates)),
              EV_SLICE("detail", buf_view(&j->candidates)));
}

/* The reason has been logged already. bind may be NULL if the association has a connector. why is
 * NULL if the peer is not shut out, as when it is refused only a further association. */
static void refuse_bind(struct x400_assoc *a, const struct p1_bind *bind, int bind_error,
                        const char *why)
{
    if (why)
        x400_bind_refused(a, bind, why);
    a->refused_here = true;
    if (bind_error == P1_BIND_AUTHENTICATION_ERROR ||
        bind_error == P1_BIND_INADEQUATE_CONFIDENTIALITY)
        x400_call_failed(a);
    if (a->connector)
        a->connector->base.refused++;
    stack_refuse(a->stack, bind_error, x400_now(a->x));
}

static void tell_limit(const struct x400_connector *c)
{
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_ASSOCIATION_LIMIT,
              EV_INT("limit", x400_incoming_limit(c)), EV_STR("connector", c->base.dn),
              EV_STR("direction", "incoming"));
}

/* May the peer of this connector open an association now? -1: yes, else the bind error. */
static int admission(struct x400_assoc *a, struct x400_connector *c, const struct stack_open *open)
{
    const struct x400_profile *p = &c->profile;

    if (!p->enabled || p->schedule == CONF_NEVER) {
        if (x400_may_log_busy(c))
            LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_CONNECTOR_SUSPENDED,
                      EV_STR("peer", a->peer_text), EV_STR("connector", c->base.dn),
                      EV_STR("schedule", conf_str(p->object, "schedule")),
                      EV_BOOL("enabled", p->enabled));
        return P1_BIND_BUSY;
    }
    if (open->two_way_alternate && !p->two_way) {
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_WRONG_DIALOGUE_MODE,
                  EV_STR("peer", a->peer_text), EV_STR("connector", c->base.dn),
                  EV_STR("offered", "two-way alternate"), EV_STR("allowed", "monologue"));
        return P1_BIND_UNACCEPTABLE_DIALOGUE_MODE;
    }
    if (x400_is_full(a->x) && !x400_end_idle_incoming(a->x, NULL)) {
        if (x400_may_log_busy(c))
            x400_tell_full(c, "incoming");
        return P1_BIND_BUSY;
    }
    if (incoming(c) >= x400_incoming_limit(c) && !x400_end_idle_incoming(a->x, c)) {
        if (x400_may_log_busy(c))
            tell_limit(c);
        return P1_BIND_BUSY;
    }
    return -1;
}

static int answer(struct x400_assoc *a, enum p1_credentials kind, bool roomy)
{
    struct buf bind;
    int error;

    buf_init(&bind, X400_BIND_MEMORY);
    error = x400_bind_build(a->x, &a->connector->profile, kind, roomy, &bind);
    if (!error)
        error = stack_accept(a->stack, buf_view(&bind), x400_now(a->x));
    buf_wipe(&bind);
    return error;
}

static void tell_busy(const struct x400_assoc *a, const struct x400_connector *c, int error)
{
    const char *state = error == X4_ESTATE ? x400_why_binds_are_refused(a) : NULL;

    if (error == X4_EBUSY)
        tell_limit(c);
    else
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_NODE_BUSY, EV_STR("peer", a->peer_text),
                  EV_STR("connector", c->base.dn),
                  EV_STR("detail", state ? state : x4_strerror(error)));
}

static void refuse_proof(struct x400_assoc *a, const struct p1_bind *bind,
                         const struct x400_connector *c, const struct x400_proof *proof)
{
    if (x400_call_may_tell(a))
        x400_strong_tell(a, c, proof);
    refuse_bind(a, bind,
                proof->cause == X400_CAUSE_LOCAL ? P1_BIND_BUSY : P1_BIND_AUTHENTICATION_ERROR,
                proof->verdict.text);
}

void x400_answer_bind(struct x400_assoc *a, const struct x400_caller *caller, int error)
{
    struct x400_connector *c = a->connector;

    if (error == X4_EEXIST && caller->token) {
        struct x400_proof proof = {.signer = NULL};

        x400_strong_spent(&proof, error);
        refuse_proof(a, NULL, c, &proof);
        return;
    }
    if (error) {
        const bool is_intended = error == X4_EBUSY || x400_why_binds_are_refused(a);

        if (x400_may_log_busy(c))
            tell_busy(a, c, error);
        refuse_bind(a, NULL, P1_BIND_BUSY, is_intended ? NULL : x4_strerror(error));
        return;
    }
    stack_choose_checkpoint(a->stack, c->profile.checkpoint_kib);
    error = answer(a, caller->kind, caller->open.offers_version_2);
    if (error) {
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_CANNOT_ANSWER, EV_STR("peer", a->peer_text),
                  EV_STR("connector", c->base.dn),
                  EV_STR("detail", x400_failure_to_bind(&c->profile, error).text));
        refuse_bind(a, NULL, P1_BIND_BUSY, x400_failure_to_bind(&c->profile, error).text);
        return;
    }
    x400_bound(a, &caller->open);
    x400_connector_opened(c, a);
    if (a->two_way)
        mta_want_queue(a->x->mta, c->base.queue, false);
    else if (!mta_is_home(c->base.queue) && c->base.queue->open_retry)
        mta_notify_about(a->x->mta, c->base.queue, STORE_NOTIFY_CALLED, 0);
    if (a->two_way && caller->open.recover)
        x400_send_next(a);
}

static void admit(struct x400_assoc *a, struct x400_connector *c, const struct x400_caller *caller)
{
    const int bind_error = admission(a, c, &caller->open);

    x400_assoc_join(a, c);
    traces_offer_for_connector(a->x->all, &a->tcp_link, c->base.dn);
    trace_tap_settle(&a->tcp_link);
    if (bind_error >= 0)
        refuse_bind(a, NULL, bind_error,
                    bind_error != P1_BIND_BUSY
                        ? "the peer requested two-way alternate mode, which is not allowed"
                    : incoming(c) ? NULL
                                  : "the server has reached its max-associations limit");
    else if (x400_why_binds_are_refused(a))
        x400_answer_bind(a, caller, X4_ESTATE);
    else if (!mta_node_ops(a->x->mta)->settles_in_store)
        x400_answer_bind(a, caller, X4_OK);
    else if (x400_reservation_ask(a, caller))
        x400_answer_bind(a, caller, X4_ENOMEM);
}

/* A connector that goes by the certificate alone nearly fits every caller. It must not hide the
 * wrong password of another peer. */
static bool is_meant(const struct x400_connector *c, const struct judgement *j,
                     const struct p1_bind *bind)
{
    return c && (!j->nearest || j->mismatches & X400_NAME || is_named(c, bind));
}

/* X.228 lets peers try to recover their old associations: from them it is no failed bind. */
static void recover(struct x400_assoc *a, const struct stack_open *open,
                    const struct x400_evidence *e)
{
    const struct x400_connector *barred;
    struct tls_verdict verdict;
    struct x400_connector *c;
    const int error = x400_recover_identify(a, e, open, &c);

    if (error == X4_EBUSY)
        return;
    if (error == X4_EAGAIN) { /* after any other refusal the peer would send all anew */
        if (x400_call_may_tell(a))
            tell_busy(a, c, error);
        refuse_bind(a, NULL, P1_BIND_BUSY, NULL);
        return;
    }
    if (!error) {
        admit(a, c, &(struct x400_caller){.open = *open, .kind = P1_CREDENTIALS_NONE});
        return;
    }
    barred = x400_recover_barred(a, e, &verdict);
    if (barred)
        x400_tls_tell_refusal(a, barred->base.dn, &verdict);
    else if (x400_call_may_tell(a))
        LOG_EVENT(
            a->x->log, x400_wall(a->x), EVENT_REMOTE_OPEN_REFUSED, EV_INT("association", a->number),
            EV_STR("connector", "-"), EV_STR("peer", a->peer_text), EV_STR("local", a->local_text),
            EV_STR("layer", x400_layer_name(STACK_LAYER_LOCAL)),
            EV_STR(
                "detail",
                "the peer tried to recover an association, but no matching recovery state exists"));
    if (!a->ticket.known)
        x400_call_failed(a);
    a->refused_here = true;
    stack_refuse(a->stack, P1_BIND_AUTHENTICATION_ERROR, x400_now(a->x));
}

/* If a connector has the caller's MTA name, the mismatches of the other connectors are irrelevant,
 * and an operator would mistake them for the cause. */
static void narrow_candidates(struct judgement *j, const struct x400_evidence *e)
{
    if (has_given_name(j->nearest, e->bind)) {
        buf_reset(&j->candidates);
        x400_explain(&j->nearest->profile, j->mismatches, e, &j->candidates);
    } else if (j->but_for_stack) {
        j->nearest = NULL;
        buf_reset(&j->candidates);
        buf_printf(&j->candidates, "%s: the connector uses the stack %s",
                   conf_dn_leaf(j->but_for_stack->base.dn),
                   conf_dn_leaf(j->but_for_stack->profile.stack_dn));
    } else if (!j->nearest) {
        buf_text(&j->candidates, "none (no connector uses this stack)");
    }
}

static void refuse_unknown(struct x400_assoc *a, const struct x400_evidence *e, struct judgement *j)
{
    const char *why =
        "no connector is configured for the remote MTA on the stack that it connected to";
    struct buf mismatches;

    narrow_candidates(j, e);
    tell_refusal(a, e, j);
    buf_init(&mismatches, LIMIT_EVENT_TEXT);
    if (j->nearest)
        x400_list_mismatches(&j->nearest->profile, j->mismatches, e, &mismatches);
    refuse_bind(a, e->bind, P1_BIND_AUTHENTICATION_ERROR,
                mismatches.len ? buf_cstr(&mismatches) : why);
    buf_free(&mismatches);
}

/* A bind that is refused belongs in the trace of each connector whose MTA name it has. */
static void offer_to_traces(struct x400_assoc *a, const struct p1_bind *bind)
{
    if (!a->tcp_link.observer)
        return;
    LIST_FOR(const struct x400_connector, c, &a->x->connectors, link) {
        if (!c->base.removed && is_named(c, bind))
            traces_offer_for_connector(a->x->all, &a->tcp_link, c->base.dn);
    }
}

static void identify(struct x400_assoc *a, const struct stack_open *open,
                     const struct p1_bind *bind)
{
    const struct x400_evidence e = {
        .stack_dn = a->called->dn,
        .peer = &a->peer,
        .calling = open->calling,
        .called = open->called,
        .bind = bind,
        .now_ms = x400_wall(a->x),
        .mode = open->mode,
        .two_way = open->two_way_alternate,
    };
    struct judgement j = {.connector = NULL};
    int spent = X4_OK;

    if (open->recover) {
        recover(a, open, &e);
        return;
    }
    buf_init(&j.candidates, LIMIT_EVENT_TEXT);
    judge(a, &e, &j);
    if (!j.connector)
        offer_to_traces(a, bind);
    if (j.proof.signer && x400_await_token(a, open, j.proof.digest, &spent)) {
        tls_bundle_free(&j.proof.signer);
    } else if (j.proof.signer && !x400_strong_spent(&j.proof, spent)) {
        refuse_proof(a, bind, j.connector, &j.proof);
    } else if (j.connector) {
        const struct x400_caller caller = {
            .open = *open,
            .kind = bind->credentials == P1_CREDENTIALS_OCTETS ? P1_CREDENTIALS_OCTETS
                                                               : P1_CREDENTIALS_IA5,
            .token = j.proof.signer ? j.proof.digest : NULL,
        };

        a->signer = j.proof.signer;
        x400_note_password(a->x, &j.connector->profile, bind->password);
        admit(a, j.connector, &caller);
    } else if (is_meant(j.but_for_proof, &j, bind)) {
        refuse_proof(a, bind, j.but_for_proof, &j.disproof);
    } else if (is_meant(j.but_for_tls, &j, bind)) {
        x400_tls_tell_refusal(a, j.but_for_tls->base.dn, &j.tls);
        refuse_bind(a, bind,
                    j.tls.failed == TLS_CHECK_REQUIRED && open->mode == STACK_NORMAL
                        ? P1_BIND_INADEQUATE_CONFIDENTIALITY
                        : P1_BIND_AUTHENTICATION_ERROR,
                    j.tls.text);
    } else {
        refuse_unknown(a, &e, &j);
    }
    buf_free(&j.candidates);
}

/* Why this bind is refused whoever the caller is; NULL: it is acceptable. */
static const char *bind_problem(const struct p1_bind *bind)
{
    if (bind->security_context)
        return "the peer offered a security context, which is not supported";
    if (bind->credentials == P1_CREDENTIALS_PROTECTED)
        return "a protected password is not allowed between MTAs";
    return NULL;
}

/* If several stacks listen at the address, the called T-selector decides. */
static void settle_stack(struct x400_assoc *a, struct slice tsel)
{
    struct io_addr local;

    if (link_local_addr(&a->tcp_link, &local))
        a->called = connector_stack_called(a->called, &local, tsel);
}

void x400_accept(struct x400_assoc *a, const struct stack_open *open)
{
    struct p1_bind bind = {.credentials = P1_CREDENTIALS_NONE};
    const char *problem;
    struct arena arena;
    int error = X4_OK;

    settle_stack(a, open->called.tsel);
    arena_init(&arena, X400_BIND_MEMORY);
    if (slice_present(open->bind))
        error = p1_bind_parse(open->bind, &arena, &bind);
    if (error)
        problem = p1_bind_explain(&arena, "the bind argument cannot be decoded", open->bind);
    else
        problem = bind_problem(&bind);
    if (problem) {
        if (x400_call_may_tell(a))
            LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_BAD_CREDENTIALS,
                      EV_SLICE("mta-name", bind.mta_name), EV_STR("peer", a->peer_text),
                      EV_STR("connector", "-"), EV_STR("detail", problem));
        refuse_bind(a, &bind,
                    !error && bind.security_context ? P1_BIND_UNACCEPTABLE_SECURITY_CONTEXT
                                                    : P1_BIND_AUTHENTICATION_ERROR,
                    problem);
    } else {
        identify(a, open, &bind);
    }
    arena_wipe(&arena);
}
