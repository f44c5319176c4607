/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the certificates of open associations again after files or attributes have changed whom we
 * trust, and aborts those that would be refused now. Otherwise a revoked peer could stay for as
 * long as it keeps its association open. After files have been renewed, failing connectors also
 * call again at once. */
#include "connector/x400/security/security.h"

static void withdraw(struct x400_assoc *a, const struct tls_verdict *verdict, const char *why)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TLS_WITHDRAWN, EV_INT("association", a->number),
              EV_STR("connector", a->connector->base.dn),
              EV_STR("check", tls_check_name(verdict->failed)), EV_STR("detail", verdict->text));
    if (a->state == X400_OPENING)
        a->state = X400_CLOSING; /* so that it does not count as a failed attempt */
    x400_assoc_abort(a, why);
}

static void recheck(struct x400_assoc *a)
{
    const struct x400_connector *c = a->connector;
    struct tls_verdict verdict;

    a->recheck_due = false;
    if (!c || c->base.removed || a->abort_why)
        return;
    if (a->stack && !link_is_shaking(&a->tcp_link) && !x400_tls_admits(a, &c->profile, &verdict))
        withdraw(a, &verdict, "the connection no longer meets the TLS requirements");
    else if (a->state >= X400_OPEN && c->profile.strong &&
             !x400_check_certificate(a->x, &c->profile, a->signer, TLS_SIGNER, &verdict))
        withdraw(a, &verdict,
                 "the peer's certificate is no longer valid for strong authentication");
}

bool x400_trust_holds(struct x400_assoc *a)
{
    if (a->recheck_due)
        recheck(a);
    return !a->abort_why;
}

void x400_recheck_all(struct x400 *x)
{
    LIST_FOR(struct x400_assoc, a, &x->associations, link)
        recheck(a);
}

void x400_recheck_next(void *ctx)
{
    struct x400 *x = ctx;

    LIST_FOR(struct x400_assoc, a, &x->associations, link) {
        if (a->recheck_due) {
            recheck(a);
            x->io->ops->timer_set(x->recheck_timer, 0);
            return;
        }
    }
}

/* Each check hashes the issuer's revocation list, so with a large list one association is checked
 * in each turn of the loop, and mail goes on between them. The new files may also have removed the
 * reason why connectors fail, so those call again. */
void x400_trust_renewed(void *state, bool gradually)
{
    struct x400 *x = state;

    if (gradually) {
        LIST_FOR(struct x400_assoc, a, &x->associations, link)
            a->recheck_due = true;
        x->io->ops->timer_set(x->recheck_timer, 0);
    } else {
        x400_recheck_all(x);
    }
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (c->base.removed || !c->failure || !conf_value(c->profile.stack, "certificate"))
            continue;
        x400_note_event(c, X400_EV_TRY_NOW);
        connector_kick(&c->base);
    }
}
