/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps what a connector remembers of transfers that broke. For each there is a resume point, the
 * last confirmed checkpoint from which it can go on. If connections keep breaking, later calls get
 * a smaller RTSE window, so that checkpoints are confirmed sooner. A peer that keeps refusing to
 * recover or resume is not asked again for an hour. */
#include "connector/x400/transfer/transfer.h"

#include "base/units.h"

#include <stdlib.h>

enum {
    BREAKS_MAX = 256,
    WINDOW_MIN = 3,
    WINDOWS_PER_BREAK = 10,
    NARROWING = 3, /* divides the window with each further break without progress */
    /* A narrowed window is remembered for this long beyond the next attempt. */
    NARROW_MS = 60 * 1000,
    /* A single refusal may only mean that the peer has lost this transfer. */
    REFUSALS_THAT_TELL = 2,
    NOT_ASKED_S = 3600,
};

struct mta_item *x400_resume_point_item(const struct x400_connector *c,
                                        const struct x400_resume_point *b)
{
    struct mta_item *item = mta_find_item(c->x->mta, b->item);

    return item && item->queue == c->base.queue ? item : NULL;
}

struct x400_resume_point *x400_resume_point_of(const struct x400_connector *c, int64_t item)
{
    LIST_FOR(struct x400_resume_point, b, &c->recovery.breaks, link) {
        if (item && b->item == item)
            return b;
    }
    return NULL;
}

void x400_resume_point_free(struct x400_resume_point *b)
{
    if (b)
        list_remove(&b->link);
    free(b);
}

void x400_resume_point_end(struct x400_connector *c, struct x400_resume_point *b)
{
    if (b && b->item)
        x400_checkpoint_note_delete(c, b->item);
    x400_resume_point_free(b);
}

void x400_resume_points_free(struct x400_connector *c)
{
    LIST_FOR_SAFE(struct x400_resume_point, b, &c->recovery.breaks, link)
        x400_resume_point_free(b);
}

static void make_room(struct x400_connector *c)
{
    unsigned count = 0;

    LIST_EACH(it, &c->recovery.breaks)
    {
        count++;
    }
    if (count >= BREAKS_MAX)
        x400_resume_point_free(LIST_ITEM(c->recovery.breaks.next, struct x400_resume_point, link));
}

/* A break wastes up to a window of octets, so the window should be a small part of what a
 * connection carries before it breaks. */
static unsigned suitable_window(const struct x400_assoc *a)
{
    const uint64_t kib = (a->tcp_link.sent + a->tcp_link.received) / KIB / WINDOWS_PER_BREAK;
    const uint64_t window = a->checkpoint_kib ? kib / a->checkpoint_kib : LIMIT_WINDOW;

    return window < WINDOW_MIN     ? WINDOW_MIN
           : window < LIMIT_WINDOW ? (unsigned)window
                                   : LIMIT_WINDOW;
}

/* A fast connection can break before the receiver has finished its first flush. Only a window that
 * makes the sender wait for that flush leaves a confirmed checkpoint. One break may be chance, so
 * the window shrinks from the second on. */
void x400_window_narrow(const struct x400_assoc *a)
{
    struct x400_connector *c = a->connector;
    const unsigned suitable = suitable_window(a), part = (a->window + NARROWING - 1) / NARROWING;

    if (!a->initiator || !x400_may_ask(c, X400_RESUME))
        return;
    if ((a->tcp_link.sent + a->tcp_link.received) / KIB >=
        (uint64_t)2 * a->window * a->checkpoint_kib)
        return; /* the connection carried two windows, or has no checkpoints */
    if (x400_now(c->x) >= c->recovery.window_until)
        c->recovery.window = 0;
    else
        c->recovery.window = suitable < part ? suitable : part;
    c->recovery.window_until = x400_now(c->x) + c->profile.open_interval_ms +
                               c->profile.recovery_ms + (a->out ? 0 : c->collect.interval_ms) +
                               NARROW_MS;
}

unsigned x400_window_for(const struct x400_connector *c, const struct x400_resume_point *b)
{
    unsigned window = x400_now(c->x) < c->recovery.window_until ? c->recovery.window : 0;

    if (b && (!window || b->window < window))
        window = b->window;
    return window < c->profile.window ? window : 0;
}

void x400_resume_point_move(struct x400_resume_point *b, const struct x400_assoc *a)
{
    b->initiator = a->initiator;
    b->origin = *stack_origin(a->stack);
    b->last = *stack_connection(a->stack);
    memcpy(b->stamp, a->resuming.stamp, sizeof(b->stamp));
}

struct x400_resume_point x400_resume_point_now(const struct x400_assoc *a, int64_t item)
{
    struct x400_resume_point b = {.item = item, .mode = a->mode, .window = suitable_window(a)};

    x400_resume_point_move(&b, a);
    return b;
}

struct x400_resume_point *x400_resume_point_add(struct x400_connector *c,
                                                const struct x400_resume_point *from)
{
    struct x400_resume_point *b = x400_resume_point_of(c, from->item);

    if (b) {
        list_remove(&b->link);
    } else {
        make_room(c);
        b = malloc(sizeof(*b));
    }
    if (!b)
        return NULL;
    *b = *from;
    list_push_back(&c->recovery.breaks, &b->link);
    return b;
}

struct x400_resume_point *x400_resume_point_new(struct x400_assoc *a, int64_t item)
{
    const struct x400_resume_point b = x400_resume_point_now(a, item);

    return x400_resume_point_add(a->connector, &b);
}

void x400_resume_point_release(struct x400_connector *c, const struct x400_resume_point *b)
{
    struct mta_item *item = x400_resume_point_item(c, b);

    if (!item || item->place != MTA_PLACE_WAITING || item->next_ms != b->held_until)
        return;
    mta_queue_move(item, MTA_PLACE_READY);
    connector_kick(&c->base);
}

/* ---- the peer -------------------------------------------------------------------------------- */

bool x400_may_ask(const struct x400_connector *c, enum x400_request request)
{
    return !c->base.removed && c->profile.resumes &&
           x400_now(c->x) >= c->recovery.history[request].not_before;
}

void x400_peer_granted(struct x400_connector *c, enum x400_request request)
{
    c->recovery.history[request] = (struct x400_peer_history){.granted = true};
}

void x400_peer_refused(struct x400_connector *c, enum x400_request request)
{
    struct x400_peer_history *e = &c->recovery.history[request];

    e->granted = false;
    if (++e->refusals < REFUSALS_THAT_TELL || !x400_may_ask(c, request))
        return;
    e->not_before = x400_now(c->x) + (int64_t)NOT_ASKED_S * SECOND_MS;
    LOG_EVENT(c->x->log, x400_wall(c->x), EVENT_PEER_DOES_NOT_RESUME,
              EV_STR("connector", c->base.dn),
              EV_STR("what", request == X400_RECOVER ? "recover associations" : "resume transfers"),
              EV_INT("seconds", NOT_ASKED_S));
}
