/* SPDX-License-Identifier: Apache-2.0 */
/* The timeouts by which an association gives up on its peer, as one table: each row says when it
 * expires and what is done then. The timers of the protocol machines are not here, but in their
 * state tables; stack_deadline() returns the next of those. */
#include "connector/x400/x400.h"

#include "base/units.h"
#include "mta/config/settings.h"

/* ---- it is idle ------------------------------------------------------------------------------ */

/* An idle association waits this long for an item that is being converted. Otherwise a short
 * association-lifetime would mean one call after another. */
enum { CONVERSION_WAIT_MS = 30 * 1000 };

static bool is_idle(const struct x400_assoc *a)
{
    return a->state == X400_OPEN && !a->claim && stack_is_idle(a->stack) && !x400_is_collecting(a);
}

/* On probation, an association is a test of the link. It passes the test when the peer answers its
 * release, because a path may have stopped carrying data without closing the connection. */
static int64_t idle_until(const struct x400_assoc *a)
{
    if (!a->initiator || !is_idle(a))
        return INT64_MAX;
    if (x400_is_on_probation(a->connector))
        return x400_idle_test_end(a);
    if (a->connector->profile.lifetime_ms < CONVERSION_WAIT_MS &&
        mta_out_is_preparing(a->connector->base.queue))
        return a->idle_since + CONVERSION_WAIT_MS;
    return a->idle_since + a->connector->profile.lifetime_ms;
}

/* We cannot release an association that the peer has opened, so it only has to stay open. */
static int64_t probation_until(const struct x400_assoc *a)
{
    if (a->initiator || !a->two_way || !is_idle(a) || !x400_needs_idle_test(a->connector))
        return INT64_MAX;
    return x400_idle_test_end(a);
}

static void pass_probation(struct x400_assoc *a)
{
    x400_association_has_lasted(a);
}

/* ---- it ends, and the peer does not hand the turn over, or does not answer ------------------- */

static int64_t ending_until(const struct x400_assoc *a)
{
    int64_t timeout = a->connector ? a->connector->profile.disconnect_ms : 0;

    if (a->state != X400_CLOSING)
        return INT64_MAX;
    if (a->connector && x400_must_end(a) &&
        timeout > X400_STOP_TIMEOUT_MS) /* nothing is lost by an abort */
        timeout = X400_STOP_TIMEOUT_MS;
    return a->idle_since + timeout;
}

static void does_not_end(struct x400_assoc *a)
{
    x400_assoc_abort(a, "the association was not released in time");
}

/* ---- the peer has the turn, and neither uses it nor gives it --------------------------------- */

static int64_t turn_until(const struct x400_assoc *a)
{
    const int64_t since = a->initiator ? x400_turn_withheld_since(a) : INT64_MAX;

    return since == INT64_MAX ? INT64_MAX : since + X400_TURN_TIMEOUT_MS;
}

static void turn_withheld(struct x400_assoc *a)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TURN_WITHHELD, EV_STR("peer", a->peer_text),
              EV_INT("association", a->number), EV_STR("connector", a->connector->base.dn),
              EV_INT("seconds", X400_TURN_TIMEOUT_MS / SECOND_MS));
    x400_assoc_abort(a, "the peer held the turn to send but sent nothing");
}

/* ---- the peer began something, and does not go on -------------------------------------------- */

static void sends_too_slowly(struct x400_assoc *a)
{
    const int64_t ms = a->connector->profile.timeout_ms_per_kib[MTS_NORMAL];

    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_RECEIVE_TIMEOUT, EV_STR("peer", a->peer_text),
              EV_INT("association", a->number), EV_STR("connector", a->connector->base.dn),
              EV_INT("seconds", ms / SECOND_MS));
    x400_assoc_abort(a, "the peer stopped sending");
}

static void sends_below_rate(struct x400_assoc *a)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_RECEIVE_RATE, EV_STR("peer", a->peer_text),
              EV_INT("association", a->number), EV_STR("connector", a->connector->base.dn),
              EV_INT("rate", conf_int(mta_server(a->x->mta), "minimum-rate")),
              EV_INT("seconds", X400_RATE_WINDOW_MS / SECOND_MS));
    x400_assoc_abort(a, "the peer is sending too slowly");
}

/* ---- the peer does not read ------------------------------------------------------------------ */

static int64_t reader_timeout_ms(const struct x400_assoc *a)
{
    return mta_settings_in_force(a->x->mta)->answer_ms;
}

static int64_t reader_until(const struct x400_assoc *a)
{
    if (a->tcp_link.unread_since == INT64_MAX)
        return INT64_MAX;
    return a->tcp_link.unread_since + reader_timeout_ms(a);
}

static void does_not_read(struct x400_assoc *a)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_UNREAD, EV_STR("peer", a->peer_text),
              EV_INT("association", a->number), EV_STR("connector", x400_assoc_dn(a)),
              EV_INT("seconds", reader_timeout_ms(a) / SECOND_MS));
    x400_assoc_abort(a, "the peer has stopped reading data");
}

/* ---- a transfer takes too long --------------------------------------------------------------- */

static int64_t transfer_until(const struct x400_assoc *a)
{
    return a->out ? a->out_deadline : INT64_MAX;
}

static void discard_transfer(struct x400_assoc *a)
{
    LOG_EVENT(a->x->log, x400_wall(a->x), EVENT_TRANSFER_TIMEOUT,
              EV_STR("mts-id", mta_out_mts_id(a->out)), EV_INT("association", a->number),
              EV_STR("connector", a->connector->base.dn),
              EV_INT("seconds", a->out_limit_ms / SECOND_MS));
    a->out_deadline = INT64_MAX;
    stack_discard(a->stack, x400_now(a->x));
}

/* ---- a distress message is not confirmed ----------------------------------------------------- */

/* An association that is older than the message may have died unnoticed. A newer one gets the usual
 * time, unless the peer has another address to try. A gateway gets the usual time too, because it
 * confirms only when its slow circuit has taken the message. */
static int64_t distress_until(const struct x400_assoc *a)
{
    const struct mta_item *item = a->out ? mta_out_item(a->out) : NULL;
    struct x400_connector *c = a->connector;

    if (!item || !item->is_distress || a->put_off || a->abort_why)
        return INT64_MAX;
    if (c->profile.is_air_gateway || !x400_may_open(c))
        return INT64_MAX;
    if (a->opened_ms >= item->arrival_ms && !x400_distress_may_skip_address(c))
        return INT64_MAX;
    return (a->idle_since > a->out_since ? a->idle_since : a->out_since) + x400_stall_ms(c);
}

/* Idle associations with the same address have probably died too, and each would be tried in turn.
 */
static void seems_dead(struct x400_assoc *a)
{
    a->is_skipped = x400_distress_may_skip_address(a->connector);
    /* The address of a stale association may still work, so it does not count as tried. */
    if (a->opened_ms >= mta_out_item(a->out)->arrival_ms)
        a->connector->distress.addresses_skipped++;
    x400_prefer_next_address(a->connector, a);
    LIST_FOR(struct x400_assoc, other, &a->connector->associations, in_connector) {
        const bool is_idle_on_same_path = other->initiator && x400_assoc_can_send(other) &&
                                          io_addr_same_host(&other->peer, &a->peer);

        if (other == a || is_idle_on_same_path)
            x400_assoc_abort(other, "the peer is not responding, and a distress message is queued");
    }
}

/* ---- all of it ------------------------------------------------------------------------------- */

static const struct timeout {
    int64_t (*until)(const struct x400_assoc *a); /* monotonic; INT64_MAX: does not apply now */
    void (*give_up)(struct x400_assoc *a);
} timeouts[] = {
    {reader_until, does_not_read},
    {turn_until, turn_withheld},
    {x400_collect_quiet_until, x400_recall_turn},
    {x400_receive_deadline, sends_too_slowly},
    {x400_receive_rate_deadline, sends_below_rate},
    {transfer_until, discard_transfer},
    {distress_until, seems_dead},
    {ending_until, does_not_end},
    {probation_until, pass_probation},
    {idle_until, x400_assoc_finish},
};

enum { TIMEOUT_COUNT = sizeof(timeouts) / sizeof(timeouts[0]) };

int64_t x400_timeouts_next(const struct x400_assoc *a)
{
    int64_t least = INT64_MAX;

    for (size_t i = 0; i < TIMEOUT_COUNT; i++) {
        int64_t until = timeouts[i].until(a);

        least = until < least ? until : least;
    }
    return least;
}

void x400_timeouts_check(struct x400_assoc *a)
{
    int64_t now = x400_now(a->x);

    for (size_t i = 0; i < TIMEOUT_COUNT; i++) {
        if (timeouts[i].until(a) <= now) {
            timeouts[i].give_up(a);
            return;
        }
    }
}
