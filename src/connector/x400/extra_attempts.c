/* SPDX-License-Identifier: Apache-2.0 */
/* Makes extra connection attempts while a peer is unavailable, so that mail resumes soon after its
 * return. retry/retry.h decides when they are due.
 *
 * The regular attempts of dispatch.c determine when mail is rerouted or bounces, and when alerts
 * are raised. Extra attempts leave those times alone: their failures are neither logged nor
 * counted, and they give way to a regular attempt. They are also made while a regular attempt waits
 * for TCP, because the kernel doubles the interval between its SYN packets.
 *
 * An extra attempt becomes an association only when TCP has connected. Otherwise many unreachable
 * peers could use up the server's max-associations. */
#include "connector/x400/x400.h"

#include "base/units.h"

#include <stdlib.h>

/* A line that is slower than this is served by the regular attempts. */
enum { CONNECT_TIMEOUT_MS = 5 * SECOND_MS };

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
    const struct x400_retry_input in = x400_situation(c);

    if (!x400_retry_allows_extra(&c->retry, &in) || !x400_may_open(c))
        return false;
    return !x400_find_outbound(c, X400_OPENING) && is_awaited_by_mail(c);
}

/* ---- the TCP connection ---------------------------------------------------------------------- */

static void connected(void *ctx)
{
    struct x400_connector *c = ctx;
    struct x400_assoc *a = c->extra.connecting;
    struct x400_assoc *regular = x400_find_outbound(c, X400_CONNECTING);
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
    c->extra.connecting = NULL;
    x400_note_event(c, X400_EV_EXTRA_CONNECTED);
    x400_assoc_adopt(a, c);
}

static void ended(void *ctx)
{
    x400_outage_cancel_connect(ctx);
}

static void connect_to_next_address(struct x400_connector *c)
{
    static const struct link_user user = {.connected = connected, .ended = ended};
    struct x400_assoc *a = x400_address_count(&c->profile) ? calloc(1, sizeof(*a)) : NULL;

    if (!a)
        return;
    c->extra.connecting = a;
    a->is_extra = true;
    a->idle_since = x400_now(c->x);
    a->host_at = x400_next_attempt(c, X400_EXTRA).address;
    x400_note_event(c, X400_EV_EXTRA_BEGAN);
    if (link_init(&a->tcp_link, c->x->io, &user, c) || x400_assoc_connect(a, c, CONNECT_TIMEOUT_MS))
        x400_outage_cancel_connect(c);
}

/* ---- timing ---------------------------------------------------------------------------------- */

static void attempt_is_due(void *ctx)
{
    struct x400_connector *c = ctx;
    bool may_connect;

    c->extra.timer_at = 0;
    x400_outage_cancel_connect(c);
    may_connect = x400_take_attempt(c, X400_EXTRA);
    if (x400_next_attempt(c, X400_EXTRA).reason == X400_NOT_PLANNED || !needs_extra_attempt(c))
        return;
    x400_hosts_refresh(c, X400_EXTRA_GAP_MS);
    if (may_connect)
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
    if (c->extra.timer || !c->retry.outage.is_tracked)
        return;
    c->extra.timer = c->x->io->ops->timer_new(c->x->io, attempt_is_due, c);
    if (!c->extra.timer)
        return;
    c->x->outage_count++;
    x400_outage_follow(c);
}
