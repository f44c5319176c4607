/* SPDX-License-Identifier: Apache-2.0 */
/* Postpones a bind or a recovery that cannot be judged without reading the store, because the event
 * loop must not wait. The request or result is kept until the store has answered, and is then
 * judged again from the start. So the judgement always uses the configuration and the certificates
 * of the moment. */
#include "connector/x400/state/state.h"

#include "base/error.h"

#include <stdlib.h>

struct answer {
    struct x400_assoc *a;
    enum { NOT_ASKED, ASKED, ANSWERED } step;
    int result;
};

struct x400_postponed {
    struct stack_open open;
    struct buf bind;
    bool again; /* the last judgement has postponed it */
    struct answer token, partials;
    uint8_t digest[TLS_DIGEST]; /* of the token that was asked about */
    struct x400_spending spending;
    struct mta_refresh_wait partials_wait;
};

static void answered(void *ctx, int result)
{
    struct answer *answer = ctx;

    answer->step = ANSWERED;
    answer->result = result;
    link_wake(&answer->a->tcp_link);
}

static struct x400_postponed *postponed_new(struct x400_assoc *a, const struct stack_open *open)
{
    struct x400_postponed *p = calloc(1, sizeof(*p));

    if (!p)
        return NULL;
    buf_init(&p->bind, open->bind.len + 1);
    buf_slice(&p->bind, open->bind);
    if (p->bind.error) {
        free(p);
        return NULL;
    }
    p->open = *open;
    p->open.bind = open->bind.len ? buf_view(&p->bind) : SLICE_NONE;
    p->open.recover = open->recover ? stack_origin(a->stack) : NULL;
    p->token.a = p->partials.a = a;
    p->spending = (struct x400_spending){.done = answered, .ctx = &p->token};
    p->partials_wait = (struct mta_refresh_wait){.done = answered, .ctx = &p->partials};
    return p;
}

/* A peer that calls us has to wait for our answer. But a peer that we have called has already
 * answered and may go on sending, so its events are held back. */
bool x400_postpone(struct x400_assoc *a, const struct stack_open *open)
{
    if (!a->postponed)
        a->postponed = postponed_new(a, open);
    if (!a->postponed)
        return false;
    a->postponed->again = true;
    if (a->initiator)
        link_defer_events(&a->tcp_link, true);
    return true;
}

void x400_postponed_free(struct x400_assoc *a)
{
    struct x400_postponed *p = a->postponed;

    if (!p)
        return;
    a->postponed = NULL;
    x400_cancel_spending(&p->spending);
    mta_refresh_cancel(&p->partials_wait);
    buf_wipe(&p->bind);
    free(p);
    link_defer_events(&a->tcp_link, false);
}

/* After a change of the configuration another key may verify the token, which changes the digest.
 */
bool x400_await_token(struct x400_assoc *a, const struct stack_open *open,
                      const uint8_t digest[TLS_DIGEST], int *result)
{
    struct x400_postponed *p = a->postponed;

    if (p && p->token.step == ANSWERED && memcmp(p->digest, digest, TLS_DIGEST) == 0) {
        *result = p->token.result;
        return false;
    }
    *result = X4_ENOMEM;
    if (!x400_postpone(a, open))
        return false;
    p = a->postponed;
    memcpy(p->digest, digest, TLS_DIGEST);
    p->token.result = x400_spend_token(&a->x->replay, a->x->mta, digest, &p->spending);
    p->token.step = ASKED;
    if (p->token.result)
        answered(&p->token, p->token.result);
    return true;
}

bool x400_await_partials(struct x400_assoc *a, const struct stack_open *open, int *result)
{
    struct x400_postponed *p = a->postponed;

    if (!mta_node_ops(a->x->mta)->shares_partials || (p && p->partials.step == ANSWERED)) {
        *result = p ? p->partials.result : X4_OK;
        return false;
    }
    *result = X4_ENOMEM;
    if (!x400_postpone(a, open))
        return false;
    a->postponed->partials.step = ASKED;
    mta_in_refresh_partials(a->x->mta, &a->postponed->partials_wait);
    return true;
}

void x400_postponed_poll(struct x400_assoc *a,
                         void (*judge)(struct x400_assoc *a, const struct stack_open *open))
{
    struct x400_postponed *p = a->postponed;

    if (p->token.step == ASKED || p->partials.step == ASKED)
        return;
    p->again = false;
    judge(a, &p->open);
    if (a->postponed && !a->postponed->again)
        x400_postponed_free(a);
    if (!a->postponed)
        link_wake(&a->tcp_link);
}
