/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the outage of a peer; see outage.h. */
#include "connector/x400/calling/calling.h"

#include "base/retry.h"

#include <stdlib.h>

/* One attempt a second for each of many peers would slow down the mail to the healthy ones. The
 * longer delay still finds a peer within 3 s, even if an attempt gives way to a regular one. */
enum { MANY_OUTAGES = 100, MANY_OUTAGES_DELAY_MS = 2400 };

void x400_outage_check(struct x400_connector *c)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator && !a->out)
            x400_assoc_finish(a);
    }
    c->recovery.calls_due = 1;
}

void x400_outage_set_timer(struct x400_connector *c, int64_t delay_ms)
{
    c->outage.is_planned = delay_ms >= 0;
    c->x->io->ops->timer_set(c->outage.timer, delay_ms);
}

/* The addresses are tried in turn, and share the delay, because any of them may return. */
void x400_outage_plan(struct x400_connector *c)
{
    const unsigned addresses = x400_address_count(&c->profile);
    int64_t delay_ms = retry_delay_ms(x400_now(c->x) - c->outage.since, INT64_MAX);

    if (c->outage.is_planned)
        return;
    if (addresses > 1)
        delay_ms /= addresses;
    else if (c->x->outage_count > MANY_OUTAGES && delay_ms < MANY_OUTAGES_DELAY_MS)
        delay_ms = MANY_OUTAGES_DELAY_MS;
    if (delay_ms < X400_EXTRA_GAP_MS)
        delay_ms = X400_EXTRA_GAP_MS;
    x400_outage_set_timer(c, delay_ms);
}

/* Returns true if the peer is unreachable or is shutting down, and has no reason to count the
 * attempt as a failed login. That excludes a peer that hangs up after reading our bind. It also
 * excludes a frozen peer, which would later find all our abandoned connections. */
static bool is_unavailable(const struct x400_assoc *a, const struct x400_failure *failure)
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

void x400_outage_note_failure(struct x400_connector *c, const struct x400_assoc *a,
                              const struct x400_failure *failure)
{
    if (!c->outage.timer)
        return;
    if (x400_has_open(c)) { /* The peer has refused only a further association. */
        x400_outage_end(c);
        return;
    }
    if (failure->permanent)
        c->outage.was_rejected = true;
    if (a && a->is_extra) /* The timer was set for a second attempt, which is not needed. */
        c->outage.is_planned = false;
    if (is_unavailable(a, failure))
        x400_outage_plan(c);
    else
        x400_outage_set_timer(c, -1);
}

/* This happens once in an outage, because some name servers give a new answer each time. */
void x400_outage_note_new_address(struct x400_connector *c)
{
    if (!c->outage.is_planned || c->outage.has_new_address)
        return;
    c->outage.has_new_address = true;
    x400_outage_set_timer(c, X400_EXTRA_GAP_MS);
}

void x400_outage_cancel_connect(struct x400_connector *c)
{
    if (!c->outage.connecting)
        return;
    link_free(&c->outage.connecting->tcp_link);
    free(c->outage.connecting);
    c->outage.connecting = NULL;
}

void x400_outage_end(struct x400_connector *c)
{
    x400_outage_cancel_connect(c);
    if (c->outage.timer)
        c->x->outage_count--;
    c->x->io->ops->timer_free(&c->outage.timer);
    c->outage = (struct x400_outage){.timer = NULL};
}
