/* SPDX-License-Identifier: Apache-2.0 */
/* Limits the memory for incoming transfers. When many peers send at the same time, we stop reading
 * from those that have not begun a transfer, and TCP holds them back. Transfers that have begun go
 * on and free their memory at the end, so there is no deadlock. But they may be slow, so the others
 * wait for a limited time only. If receive-memory is exceeded after that, x400_receive_shed()
 * aborts associations. */
#include "connector/x400/transfer/transfer.h"

#include "base/units.h"

#include <assert.h>

enum {
    /* Memory that a transfer may need for data not yet on disk. It is reserved when the transfer
     * begins, because others may begin before it is really in use. */
    RECEPTION = 4 * LIMIT_CHUNK,
    QUARTERS_FULL = 3, /* new transfers wait above so many quarters of receive-memory */
    QUARTERS_FREE = 2, /* they go on when at most so many quarters are in use */
    WAIT_MS = 10 * 1000,
};

static uint64_t quarters(const struct x400 *x, unsigned count)
{
    return (uint64_t)conf_int(mta_server(x->mta), "receive-memory") * MIB / 4 * count;
}

/* Must we stop reading from this association until others have finished? */
static bool must_wait(const struct x400_assoc *a)
{
    return a->x->room == X400_NO_ROOM && a->state == X400_OPEN && !a->in && !a->unfinished &&
           !a->asked_turn && stack_is_idle(a->stack) && !stack_has_turn(a->stack);
}

void x400_assoc_room_changed(struct x400_assoc *a)
{
    link_hold(&a->tcp_link, a->paused || must_wait(a));
}

static void enter(struct x400 *x, enum x400_room room)
{
    x->room = room;
    x->io->ops->timer_set(x->room_timer, room == X400_NO_ROOM ? WAIT_MS : -1);
    LIST_FOR(struct x400_assoc, a, &x->associations, link)
        x400_assoc_room_changed(a);
}

static void waited_long_enough(void *ctx)
{
    enter(ctx, X400_ROOM_IN_DOUBT);
}

static void settle(struct x400 *x)
{
    if (x->room == X400_ROOM && x->receiving > 0 && x->receiving > quarters(x, QUARTERS_FULL))
        enter(x, X400_NO_ROOM);
    else if (x->room != X400_ROOM && x->receiving <= quarters(x, QUARTERS_FREE))
        enter(x, X400_ROOM);
}

static void set_aside(struct x400_assoc *a, size_t octets)
{
    assert(a->x->receiving >= a->set_aside);
    a->x->receiving += octets;
    a->x->receiving -= a->set_aside;
    a->set_aside = octets;
    settle(a->x);
}

void x400_room_look(struct x400_assoc *a)
{
    const bool receives = a->in || a->unfinished;

    set_aside(a, !receives ? 0 : a->memory > RECEPTION ? a->memory : RECEPTION);
}

void x400_room_leave(struct x400_assoc *a)
{
    set_aside(a, 0);
}

int x400_room_init(struct x400 *x)
{
    x->room_timer = x->io->ops->timer_new(x->io, waited_long_enough, x);
    return x->room_timer ? X4_OK : X4_ENOMEM;
}
