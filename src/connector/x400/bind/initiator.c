/* SPDX-License-Identifier: Apache-2.0 */
/* MTABind when we are the caller: makes the request, checks that the result is from the MTA that we
 * wanted, and then starts the sending. */
#include "connector/x400/bind/bind.h"

#include "base/error.h"

#include <stdlib.h>

int x400_start_open(struct x400 *x, struct link *tcp_link, const struct x400_profile *p,
                    const struct x400_opening *opening)
{
    const struct conf_object *server = mta_server(x->mta);
    const struct connector_stack *own = connector_stack_find(x->all, p->stack_dn);
    const struct stack_selectors none = {.tsel = SLICE_NONE};
    char reference[LIMIT_SESSION_REF];
    char utctime[MTS_UTCTIME_LEN + 1];
    const struct stack_params params = {
        .initiator = true,
        .mode = p->mode,
        .calling = own ? x400_selectors(&own->profile.called, p->mode) : none,
        .called = x400_selectors(&p->outgoing, p->mode),
        .max_tpdu = own ? own->profile.max_tpdu : LIMIT_TPDU_DEFAULT,
        .checkpoint_kib = p->checkpoint_kib,
        .window = opening->window ? opening->window : p->window,
        .two_way_alternate = opening->two_way,
        .open_timeout_ms = (uint32_t)conf_int(server, "open-timeout") * 1000,
        .answer_timeout_ms = (uint32_t)conf_int(server, "answer-timeout") * 1000,
        .connection_number = opening->number,
        .user_reference = reference,
        .resumes = true,
        .recover = opening->recovers ? &opening->lost : NULL,
        .turn_there = opening->turn_there,
        .utctime = utctime,
    };
    struct buf bind;
    int error;

    x400_user_reference(p->local_name, reference);
    mts_utctime_print(x400_wall(x), utctime);
    buf_init(&bind, X400_BIND_MEMORY);
    error = x400_bind_build(x, p, P1_CREDENTIALS_IA5, true, &bind);
    if (!error)
        error = link_open(tcp_link, &params, buf_view(&bind));
    buf_wipe(&bind);
    return error;
}

/* ---- the result, as initiator ---------------------------------------------------------------- */

static struct x400_failure wrong_name(struct slice name, struct buf *space)
{
    static const char lead[] = "the responding MTA identified itself as ";
    struct x400_failure f =
        x400_failure(X400_CAUSE_THEIR_NAME, "the responding MTA sent an unexpected name");

    buf_text(space, lead);
    event_escape(space, name);
    if (name.len == 0) {
        f.text = "the responding MTA sent no name; it may not be configured for this MTA";
    } else if (buf_cstr(space)) {
        f.text = buf_cstr(space);
        f.got = f.text + strlen(lead);
    }
    return f;
}

static struct x400_failure undecodable_result(struct slice bind, struct arena *arena,
                                              struct buf *space)
{
    static const char summary[] = "the bind result cannot be decoded";

    buf_text(space, p1_bind_explain(arena, summary, bind));
    return x400_failure(X400_CAUSE_RESULT, space->error ? summary : buf_cstr(space));
}

struct x400_failure x400_result_problem(struct x400 *x, const struct x400_profile *p,
                                        struct slice bind, struct buf *space,
                                        struct x400_proof *proof)
{
    const bool needs_password = x400_password(p, x400_wall(x)) != NULL;
    struct arena arena;
    struct p1_bind got = {.credentials = P1_CREDENTIALS_NONE}; /* RTOAC may have no user data */
    struct x400_failure problem = x400_failure(X400_CAUSE_THEIR_PASSWORD, NULL);

    arena_init(&arena, X400_BIND_MEMORY);
    *proof = (struct x400_proof){.check = NULL};
    if (slice_present(bind) && p1_bind_parse(bind, &arena, &got))
        problem = undecodable_result(bind, &arena, space);
    else if (got.credentials != P1_CREDENTIALS_NONE &&
             !p1_name_equal(got.mta_name, slice_str(p->remote_name), false))
        problem = wrong_name(got.mta_name, space);
    else if (p->strong)
        problem = x400_strong_verify(x, p, &got, proof) ? problem : x400_failure_of_proof(proof);
    else if (got.credentials == P1_CREDENTIALS_STRONG && needs_password)
        problem =
            x400_failure(X400_CAUSE_AUTHENTICATION, "the responding MTA sent strong credentials, "
                                                    "but the connector uses simple authentication");
    else if (got.credentials == P1_CREDENTIALS_NONE)
        problem.text = needs_password ? "the bind result carries no credentials" : NULL;
    else if (needs_password && !x400_password_matches(p, got.password, x400_wall(x)))
        problem.text = "the responding MTA sent the wrong password (passwords are case-sensitive)";
    else
        x400_note_password(x, p, got.password);
    arena_wipe(&arena);
    problem.permanent = true;
    return problem;
}

bool x400_result_has_name(struct slice bind, bool *has_password)
{
    struct p1_bind got = {.credentials = P1_CREDENTIALS_NONE};
    struct arena arena;
    bool has_name;

    arena_init(&arena, X400_BIND_MEMORY);
    has_name = slice_present(bind) && p1_bind_parse(bind, &arena, &got) == X4_OK &&
               got.credentials != P1_CREDENTIALS_NONE;
    *has_password = has_name && got.password.len > 0;
    arena_wipe(&arena);
    return has_name;
}

static void reject(struct x400_assoc *a, const struct x400_proof *proof,
                   struct x400_failure problem)
{
    if (proof->check)
        x400_strong_tell(a, a->connector, proof);
    else
        LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_BAD_CREDENTIALS,
                  EV_STR("mta-name", a->connector->profile.remote_name),
                  EV_STR("peer", a->peer_text), EV_STR("connector", a->connector->base.dn),
                  EV_STR("detail", problem.text));
    x400_connector_failed(a->connector, a, problem);
    a->state = X400_CLOSING; /* so that the failed attempt is not counted twice */
    a->abort_why = "the responding MTA failed authentication";
    stack_abort(a->stack, RT_ABORT_LOCAL_SYSTEM_PROBLEM, x400_now(a->x));
}

static void begin_work(struct x400_assoc *a)
{
    x400_connector_opened(a->connector, a);
    x400_collect_if_due(a->connector);
    x400_send_next(a);
}

/* Goes on when the commit of claim_token() has ended. A full store is no reason to refuse the peer,
 * because only sending can empty the store, and the earlier lookup has not found the token
 * there. */
static void after_claim(struct x400_assoc *a, int result)
{
    struct x400_proof proof = {.signer = NULL};

    a->claim = NULL;
    if (a->state != X400_OPEN || !stack_is_open(a->stack))
        return;
    if (result == X4_EFULL || x400_strong_spent(&proof, result))
        begin_work(a);
    else
        reject(a, &proof, x400_failure_of_proof(&proof));
    link_wake(&a->tcp_link);
}

static void claimed(void *claim, int result)
{
    struct x400_assoc *a = *(struct x400_assoc **)claim; /* NULL: it has ended */

    free(claim);
    if (a)
        after_claim(a, result);
}

/* The peer gets neither mail nor the turn until it is certain that no other node accepts the same
 * token. */
static void claim_token(struct x400_assoc *a, const uint8_t digest[TLS_DIGEST])
{
    struct store_txn *txn = store_begin(mta_store(a->x->mta));

    a->claim = txn ? malloc(sizeof(struct x400_assoc *)) : NULL;
    if (!a->claim) {
        store_abandon(&txn);
        after_claim(a, X4_ENOMEM);
        return;
    }
    *a->claim = a;
    x400_claim_token(txn, a->x->mta, digest);
    store_commit(&txn, claimed, a->claim);
}

void x400_opened(struct x400_assoc *a, const struct stack_open *open)
{
    struct x400_failure problem = {.text = NULL};
    struct x400_proof proof = {.check = NULL};
    struct buf space;
    int spent = X4_OK;

    buf_init(&space, LIMIT_EVENT_TEXT);
    /* A recovery has no bind result, but the connector may have become strong since the call. */
    if (!open->recover || a->connector->profile.strong)
        problem = x400_result_problem(a->x, &a->connector->profile, open->bind, &space, &proof);
    if (proof.signer && x400_await_token(a, open, proof.digest, &spent)) {
        tls_bundle_free(&proof.signer);
        buf_free(&space);
        return;
    }
    if (proof.signer && !x400_strong_spent(&proof, spent)) {
        problem = x400_failure_of_proof(&proof);
        problem.permanent = true;
    }
    a->signer = proof.signer;
    if (problem.text) {
        reject(a, &proof, problem);
    } else {
        x400_bound(a, open);
        if (a->signer && mta_node_ops(a->x->mta)->settles_in_store)
            claim_token(a, proof.digest);
        else
            begin_work(a);
    }
    buf_free(&space);
}
