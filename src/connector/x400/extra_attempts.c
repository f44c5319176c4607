/* SPDX-License-Identifier: Apache-2.0 */
/* Makes extra connection attempts while a peer is unavailable, so that mail resumes soon after its
 * return (base/retry.h).
 *
 * The regular attempts of dispatch.c determine when mail is rerouted or bounces, and when alerts
 * are raised. Extra attempts leave those times alone: their failures are neither logged nor
 * counted, and they give way to a regular attempt. They are also made while a regular attempt waits
 * for TCP, because the kernel doubles the interval between its SYN packets.
 *
 * An extra attempt becomes an association only when TCP has connected. Otherwise many unreachable
 * peers could use up the server's max-associations. */
#include "connector/x400/x400.h"

#include "base/retry.h"
#include "base/units.h"

#include <stdlib.h>

/* A line that is slower than this is served by the regular attempts. */
enum { CONNECT_TIMEOUT_MS = 5 * SECOND_MS };

static struct x400_assoc *find_outbound(const struct x400_connector *c, enum x400_state state)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->initiator && a->state == state)
            return a;
    }
    return NULL;
}

/* An open-interval that is set is obeyed, except for our own gateways. x400ctl sets it on their
 * connectors, and they never lock us out. */
static bool are_allowed(const struct x400_profile *p)
{
    return p->opens_early || p->is_local_gateway;
}

static bool is_awaited_by_mail(struct x400_connector *c)
{
    const struct mta_queue *queue = c->base.queue;
    const bool ends_delays = !list_empty(&c->recovery.breaks) || x400_follows_mail_server(c);
    const bool awaits_resumption = queue->waiting_count && ends_delays;

    if (connector_sendable(&c->base) || x400_collect_is_due(c))
        return true;
    /* A queue is wanted if mail in other queues would take this route. */
    return (awaits_resumption || queue->wanted) && !connector_is_paused(&c->base);
}

static bool needs_extra_attempt(struct x400_connector *c)
{
    if (!are_allowed(&c->profile) || !x400_may_open(c))
        return false;
    /* A peer that has rejected us may look unreachable because it has blocked our address. */
    if (c->outage.was_rejected)
        return false;
    if (c->distress.due_at) /* A distress message causes frequent attempts of its own. */
        return false;
    if (find_outbound(c, X400_OPENING))
        return false;
    return x400_now(c->x) >= x400_break_delay_end(c) && is_awaited_by_mail(c);
}

/* ---- the TCP connection ---------------------------------------------------------------------- */

static void connected(void *ctx)
{
    struct x400_connector *c = ctx;
    struct x400_assoc *a = c->outage.connecting;
    struct x400_assoc *regular = find_outbound(c, X400_CONNECTING);
    const bool replaces_regular = regular && io_addr_same_host(&regular->peer, &a->peer);
    const bool has_room = replaces_regular || (!x400_has_open(c) && !x400_is_full(c->x));

    if (!has_room || !needs_extra_attempt(c)) {
        link_end(&a->tcp_link);
        return;
    }
    if (replaces_regular) {
        a->is_extra = false;
        a->urgent = regular->urgent;
        a->host_at = regular->host_at;
        x400_assoc_free(regular);
    }
    c->outage.connecting = NULL;
    /* A refusal of the dialogue mode or of a recovery needs a second attempt. */
    x400_outage_set_timer(c, RETRY_SHORTEST_MS);
    x400_assoc_adopt(a, c);
}

static void ended(void *ctx)
{
    x400_outage_cancel_connect(ctx);
}

static void connect_to_next_address(struct x400_connector *c)
{
    static const struct link_user user = {.connected = connected, .ended = ended};
    const unsigned addresses = x400_address_count(&c->profile);
    struct x400_assoc *a = addresses ? calloc(1, sizeof(*a)) : NULL;

    if (!a)
        return;
    c->outage.connecting = a;
    a->is_extra = true;
    a->idle_since = x400_now(c->x);
    a->host_at = c->outage.host_at++;
    a->peer = *x400_address_at(&c->profile, a->host_at % addresses);
    if (link_init(&a->tcp_link, c->x->io, &user, c) || x400_assoc_connect(a, c, CONNECT_TIMEOUT_MS))
        x400_outage_cancel_connect(c);
}

/* ---- timing ---------------------------------------------------------------------------------- */

static void attempt_is_due(void *ctx)
{
    struct x400_connector *c = ctx;
    const int64_t now = x400_now(c->x);
    const bool is_delayed = now < c->retry_at || now < c->avoided_until;
    const bool is_near_regular =
        llabs(c->retry_at - now) < X400_EXTRA_GAP_MS || now - c->called_at < X400_EXTRA_GAP_MS;

    c->outage.is_planned = false;
    x400_outage_cancel_connect(c);
    if (!is_delayed && !find_outbound(c, X400_CONNECTING))
        return; /* Any mail now causes a regular attempt. */
    x400_outage_plan(c);
    if (!needs_extra_attempt(c))
        return;
    x400_hosts_refresh(c, X400_EXTRA_GAP_MS);
    if (!is_near_regular)
        connect_to_next_address(c);
}

void x400_extra_attempts_give_way(struct x400_connector *c)
{
    x400_outage_cancel_connect(c);
    LIST_FOR_SAFE(struct x400_assoc, a, &c->associations, in_connector) {
        if (x400_is_extra_attempt(a))
            x400_assoc_free(a);
    }
}

void x400_extra_attempts_begin(struct x400_connector *c)
{
    x400_extra_attempts_give_way(c);
    if (!are_allowed(&c->profile))
        return;
    if (c->outage.timer) {
        x400_outage_plan(c);
        return;
    }
    c->outage.since = x400_now(c->x);
    c->outage.host_at = c->host_at;
    c->outage.timer = c->x->io->ops->timer_new(c->x->io, attempt_is_due, c);
    if (!c->outage.timer)
        return;
    c->x->outage_count++;
    x400_outage_set_timer(c, RETRY_SHORTEST_MS);
}
