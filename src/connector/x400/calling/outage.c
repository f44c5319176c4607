/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the timer and the pending connection of extra attempts; see outage.h. */
#include "connector/x400/calling/calling.h"

#include <stdlib.h>

void x400_outage_check(struct x400_connector *c)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator && !a->out)
            x400_assoc_finish(a);
    }
    c->recovery.calls_due = 1;
}

void x400_outage_follow(struct x400_connector *c)
{
    const int64_t at = c->retry.outage.next_at;
    int64_t delay_ms = -1;

    if (!c->retry.outage.is_tracked)
        x400_outage_end(c);
    if (!c->extra.timer || c->extra.timer_at == at)
        return;
    if (at)
        delay_ms = at > x400_now(c->x) ? at - x400_now(c->x) : 0;
    c->extra.timer_at = at;
    c->x->io->ops->timer_set(c->extra.timer, delay_ms);
}

/* This excludes a peer that hangs up after reading our bind. It also excludes a frozen peer, which
 * would later find all our abandoned connections. */
bool x400_is_unavailable(const struct x400_assoc *a, const struct x400_failure *failure)
{
    switch (failure->cause) {
    case X400_CAUSE_NO_ADDRESS:
    case X400_CAUSE_TCP:
    case X400_CAUSE_BUSY: return true;
    case X400_CAUSE_HANGS_UP:
    case X400_CAUSE_TLS:
        /* A proxy whose server is down closes the connection without sending anything. */
        return a && !a->tcp_link.conn && !a->tcp_link.received && !failure->is_tls_mismatch;
    default: return false;
    }
}

void x400_outage_cancel_connect(struct x400_connector *c)
{
    if (!c->extra.connecting)
        return;
    link_free(&c->extra.connecting->tcp_link);
    free(c->extra.connecting);
    c->extra.connecting = NULL;
}

void x400_outage_end(struct x400_connector *c)
{
    if (!c->extra.timer)
        return;
    x400_outage_cancel_connect(c);
    c->x->outage_count--;
    c->x->io->ops->timer_free(&c->extra.timer);
    c->extra.timer_at = 0;
}
