/* SPDX-License-Identifier: Apache-2.0 */
/* Attaches a link, and sends or receives one message at a time on it. A message passes through
 * Proton in pieces, so that Proton never holds a copy of all of it. */
#include "gateway/core/connection.h"
#include "prog/x400swim/broker/failover.h"
#include "prog/x400swim/broker/initial_addresses.h"
#include "prog/x400swim/broker/rabbitmq.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

/* Each check makes RabbitMQ 3 log an error, so a sender does not repeat it for every message. */
enum { QUEUE_CHECK_MS = 10 * SECOND_MS };

enum {
    /* With the default settings, the gateway still answers within the answer-timeout of x400d. */
    SLOW_BROKER_TIMEOUTS = 3,
    PROGRESS_CHECK_MS = 250,
};

struct broker_link {
    struct engine engine;
    pn_link_t *link;
    struct terminus terminus;
    bool has_carried_message;
    /* for a sender */
    uint64_t last_tag;
    bool is_slow; /* see broker_link_expect_slow() */
    int64_t queue_checked_ms;
    /* for a receiver: the message that is arriving, or that awaits broker_link_settle() */
    struct buf octets;
    uint64_t size;
    int64_t last_piece_ms;
};

static int64_t deadline_of(const struct broker_link *l)
{
    return clock_ms() + l->engine.broker->timeout_ms;
}

static int timeout_s(const struct broker_link *l)
{
    return (int)(l->engine.broker->timeout_ms / SECOND_MS);
}

/* Gives the caller the reason for an error. */
static int report(const struct broker_link *l, int error, struct why *why)
{
    if (error == X4_ESTATE)
        return why_set(why, error, "the gateway is stopping");
    if (error)
        *why = l->engine.why;
    return error;
}

/* ---- input ----------------------------------------------------------------------------------- */

static void forget_message(struct broker_link *l)
{
    if (l->octets.cap > PIECE)
        buf_free(&l->octets);
    buf_reset(&l->octets);
    l->size = 0;
}

/* Takes what Proton has received of the current message, and discards what exceeds the limit. */
static void collect_message(struct broker_link *l)
{
    pn_delivery_t *delivery = pn_link_current(l->link);
    char piece[16 * KIB];
    ssize_t count;

    if (delivery && pn_delivery_aborted(delivery)) {
        pn_delivery_settle(delivery);
        forget_message(l);
        return;
    }
    while ((count = pn_link_recv(l->link, piece, sizeof(piece))) > 0) {
        const bool has_room = l->size == l->octets.len && l->octets.len < l->octets.max;

        if (has_room)
            buf_slice(&l->octets, slice_sub(slice_make(piece, (size_t)count), 0,
                                            l->octets.max - l->octets.len));
        l->size += (size_t)count;
        l->last_piece_ms = clock_ms();
    }
    if (l->octets.error && !l->engine.error)
        l->engine.error = why_no_memory(&l->engine.why);
}

static int exchange(struct broker_link *l, int stop, int64_t until)
{
    struct engine *e = &l->engine;
    const int error = engine_exchange(e, stop, until);

    if (l->terminus.role == BROKER_RECEIVER)
        collect_message(l);
    return error ? error : e->error;
}

/* ---- opening and closing --------------------------------------------------------------------- */

static int await_credit(struct broker_link *l, int stop)
{
    const int64_t deadline = deadline_of(l);
    int error = X4_OK;

    while (!error && pn_link_credit(l->link) <= 0) {
        if (clock_ms() >= deadline)
            return engine_fail(&l->engine,
                               "has given no credit to send for %d s; check whether the queue is "
                               "full, or the broker is short of memory or disk space",
                               timeout_s(l));
        error = exchange(l, stop, deadline);
    }
    return error;
}

static int check_queue(struct broker_link *l, int stop)
{
    l->queue_checked_ms = clock_ms();
    return rabbitmq_check_queue(&l->engine, &l->terminus, stop);
}

static int attach(struct broker_link *l, int stop)
{
    struct engine *e = &l->engine;
    const int64_t deadline = deadline_of(l);
    const bool is_sender = l->terminus.role == BROKER_SENDER;
    const char *name = pn_connection_get_container(e->driver.connection);
    pn_session_t *session = pn_session(e->driver.connection);
    int error = X4_OK;

    if (session)
        l->link = is_sender ? pn_sender(session, name) : pn_receiver(session, name);
    if (!l->link)
        return e->error = why_no_memory(&e->why);
    e->link = l->link;
    terminus_request(&l->terminus, l->link);
    pn_link_set_snd_settle_mode(l->link, PN_SND_UNSETTLED);
    pn_session_open(session);
    pn_link_open(l->link);
    while (!error && !engine_is_attached(e)) {
        e->is_unresponsive = clock_ms() >= deadline;
        if (e->is_unresponsive)
            return engine_fail(e, "did not attach the address within %d s; check the broker's log",
                               timeout_s(l));
        error = exchange(l, stop, deadline);
    }
    return error ? error : terminus_check_reply(&l->terminus, e);
}

static void disconnect(struct broker_link *l)
{
    if (l->engine.broker)
        engine_close(&l->engine);
    l->link = NULL;
    forget_message(l);
}

static const struct engine *connect_to(void *ctx, struct endpoint endpoint)
{
    struct broker_link *l = ctx;
    struct engine *e = &l->engine;
    const int stop = endpoint.server->broker->g->stop;
    int error;

    disconnect(l);
    error = engine_open(e, endpoint, l->terminus.subscription);
    if (!error)
        error = rabbitmq_check_address(e, &l->terminus);
    if (!error)
        error = terminus_check_address(&l->terminus, e);
    if (!error)
        error = attach(l, stop);
    if (!error)
        error = check_queue(l, stop);
    if (!error && l->terminus.role == BROKER_SENDER)
        error = await_credit(l, stop);
    e->error = report(l, error, &e->why);
    return e;
}

int broker_link_open(struct broker *broker, enum broker_role role, const char *address,
                     struct broker_link **out, struct why *why)
{
    struct broker_link *l = calloc(1, sizeof(*l));
    int error;

    *out = NULL;
    if (!l)
        return why_no_memory(why);
    l->terminus.role = role;
    snprintf(l->terminus.address, sizeof(l->terminus.address), "%s", address);
    if (initial_addresses_compare(broker->g->state, address, &l->terminus.is_added))
        error = why_no_state(why);
    else
        error = terminus_read_settings(&l->terminus, broker->g, why);
    if (!error)
        error = failover_connect(broker, connect_to, l, why);
    if (error)
        broker_link_close(&l);
    *out = l;
    return error;
}

void broker_link_close(struct broker_link **link)
{
    struct broker_link *l = *link;

    *link = NULL;
    if (!l)
        return;
    if (!l->has_carried_message)
        failover_note_unproven(&l->engine);
    disconnect(l);
    buf_free(&l->octets);
    free(l);
}

bool broker_link_is_outdated(const struct broker_link *link)
{
    struct terminus wanted = link->terminus;
    struct why why;

    if (terminus_read_settings(&wanted, link->engine.broker->g, &why))
        return false;
    return wanted.kind != link->terminus.kind ||
           strcmp(wanted.subscription, link->terminus.subscription) != 0;
}

int64_t broker_link_heard_at(const struct broker_link *link)
{
    return link->engine.heard_at;
}

const char *broker_link_standby(const struct broker_link *link)
{
    const struct broker_server *server = link->engine.stream.server;

    return server == &server->broker->servers[0] ? NULL : server->name;
}

const char *broker_link_warning(const struct broker_link *link)
{
    return rabbitmq_warning(&link->engine);
}

int broker_link_idle(struct broker_link *link, int64_t until, struct why *why)
{
    int error;

    do {
        error = exchange(link, link->engine.broker->g->stop, until);
    } while (!error && clock_ms() < until);
    return report(link, error, why);
}

/* ---- sending --------------------------------------------------------------------------------- */

static bool has_outcome(pn_delivery_t *delivery)
{
    const uint64_t state = pn_delivery_remote_state(delivery);

    return pn_delivery_settled(delivery) || (state != 0 && state != PN_RECEIVED);
}

void broker_link_expect_slow(struct broker_link *link)
{
    link->is_slow = true;
}

static int64_t transfer_timeout_ms(const struct broker_link *l)
{
    const struct broker *b = l->engine.broker;

    if (l->is_slow && connection_is_quiet(b->g->stop, 0))
        return SLOW_BROKER_TIMEOUTS * b->timeout_ms;
    return b->timeout_ms;
}

/* Returns true if all of the message was given to Proton, and so may have reached the broker. On a
 * slow line much of it is then still in our socket, so TCP's acknowledgements count as progress. */
static bool transfer(struct broker_link *l, pn_delivery_t *delivery, struct slice rest)
{
    struct engine *e = &l->engine;
    bool is_complete = false;
    int64_t progress_at = clock_ms();
    int64_t least_in_transit = INT64_MAX;

    while (!e->error && !has_outcome(delivery)) {
        const int64_t in_transit = net_unacknowledged(e->stream.fd);

        if (in_transit < least_in_transit) {
            least_in_transit = in_transit;
            progress_at = clock_ms();
        }
        if (!is_complete && pn_delivery_pending(delivery) == 0) {
            const struct slice piece = slice_sub(rest, 0, PIECE);

            pn_link_send(l->link, (const char *)piece.p, piece.len);
            rest = slice_from(rest, piece.len);
            is_complete = rest.len == 0;
            if (is_complete)
                pn_link_advance(l->link);
            engine_flush(e);
            least_in_transit = INT64_MAX;
            if (!is_complete)
                exchange(l, CONNECTION_NO_STOP, 0);
        } else if (clock_ms() - progress_at < transfer_timeout_ms(l)) {
            exchange(l, CONNECTION_NO_STOP, clock_ms() + PROGRESS_CHECK_MS);
        } else {
            e->is_unresponsive = true;
            engine_fail(e,
                        "has not accepted a message within %d s; check whether the broker is short "
                        "of memory or disk space",
                        timeout_s(l));
        }
    }
    /* The kernel would otherwise deliver the rest when the line returns, as a further copy. */
    if (!has_outcome(delivery))
        net_discard_on_close(e->stream.fd);
    l->is_slow = clock_ms() - progress_at >= e->broker->timeout_ms;
    return is_complete;
}

static bool is_named(pn_condition_t *condition, const char *name)
{
    return slice_eq(slice_str(pn_condition_get_name(condition)), slice_str(name));
}

/* Returns X4_ELIMIT or X4_ESYNTAX if the broker objects to the message itself, and otherwise X4_OK.
 * Brokers use all other conditions for faults that an administrator can fix. */
static int find_permanent_rejection(const struct engine *e, pn_delivery_t *delivery)
{
    pn_condition_t *rejection = pn_disposition_condition(pn_delivery_remote(delivery));
    pn_condition_t *reasons[] = {rejection, pn_link_remote_condition(e->link),
                                 pn_session_remote_condition(pn_link_session(e->link)),
                                 pn_connection_remote_condition(e->driver.connection)};

    for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++) {
        if (is_named(reasons[i], "amqp:link:message-size-exceeded") ||
            rabbitmq_is_size_error(e, reasons[i]))
            return X4_ELIMIT;
    }
    if (is_named(rejection, "amqp:decode-error") || is_named(rejection, "amqp:invalid-field"))
        return X4_ESYNTAX;
    return X4_OK;
}

/* An outcome counts even if the connection failed right after it. */
static int judge_outcome(struct engine *e, pn_delivery_t *delivery, bool is_complete)
{
    const uint64_t outcome = pn_delivery_remote_state(delivery);
    const bool is_refused = outcome == PN_REJECTED || outcome == PN_RELEASED;
    const bool is_usable = is_complete && !e->error;
    const int permanent = find_permanent_rejection(e, delivery);

    if (outcome == PN_ACCEPTED && is_complete)
        return X4_OK;
    if (outcome == PN_REJECTED)
        engine_fail_with(e, "rejected a message",
                         pn_disposition_condition(pn_delivery_remote(delivery)),
                         "check whether the queue is full");
    else if (outcome == PN_RELEASED)
        engine_fail(e, "released a message instead of storing it; check that the address leads to "
                       "a queue");
    else
        engine_fail(e, "settled a message without accepting it; check the broker's log");
    if (is_refused && is_usable) {
        e->error = X4_OK; /* Only this message has failed. e->why keeps the reason. */
        return permanent ? permanent : X4_EAGAIN;
    }
    if (permanent)
        return permanent;
    return is_refused || !is_complete ? X4_EBUSY : e->error;
}

int broker_link_send(struct broker_link *l, struct slice message, struct why *why)
{
    const int cancel = l->engine.broker->g->cancel;
    pn_delivery_t *delivery;
    uint64_t max;
    int error;

    if (l->engine.error)
        return report(l, X4_EBUSY, why);
    max = pn_link_remote_max_message_size(l->link);
    if (max > 0 && message.len > max)
        return why_set(why, X4_ELIMIT,
                       "the message has %zu bytes, but the broker %s accepts at most %" PRIu64,
                       message.len, l->engine.stream.server->name, max);
    /* If the connection has ended in the meantime, it is better to know before sending. */
    error = exchange(l, CONNECTION_NO_STOP, 0);
    if (!error && clock_ms() - l->queue_checked_ms >= QUEUE_CHECK_MS)
        error = check_queue(l, cancel);
    if (error || await_credit(l, cancel))
        return report(l, X4_EBUSY, why);
    l->last_tag++;
    delivery = pn_delivery(l->link, pn_dtag((const char *)&l->last_tag, sizeof(l->last_tag)));
    if (!delivery)
        return why_set(why, X4_EBUSY, "out of memory");
    pn_delivery_set_context(delivery, l);
    error = judge_outcome(&l->engine, delivery, transfer(l, delivery, message));
    pn_delivery_settle(delivery);
    engine_flush(&l->engine);
    report(l, error, why);
    l->has_carried_message |= !error;
    /* A broker may end the link because of one message, which is no fault of the target. If the new
     * connection fails, the next call reports that. */
    if (broker_is_permanent(error) && l->engine.error)
        failover_connect(l->engine.broker, connect_to, l, &(struct why){""});
    return error;
}

/* ---- receiving ------------------------------------------------------------------------------- */

static bool has_message(const struct broker_link *l)
{
    pn_delivery_t *delivery = pn_link_current(l->link);

    return delivery && !pn_delivery_partial(delivery);
}

/* Proton counts a message against the credit only when we settle it. */
static void give_credit(const struct broker_link *l)
{
    if (pn_link_credit(l->link) <= 0)
        pn_link_flow(l->link, 1);
}

/* Proton passes on only whole frames, which can take minutes on a slow line. A heartbeat is a whole
 * frame, and so does not count as progress. */
static bool has_message_stalled(const struct broker_link *l)
{
    const int64_t since = clock_ms() - l->engine.broker->timeout_ms;

    return l->size > 0 && l->last_piece_ms <= since && l->engine.partial_frame_at <= since;
}

int broker_link_receive(struct broker_link *l, size_t max, int64_t until,
                        struct broker_delivery *out, struct why *why)
{
    int error = l->engine.error;

    l->octets.max = max;
    while (!error && !has_message(l)) {
        give_credit(l);
        error = exchange(l, l->engine.broker->g->stop, until);
        if (error || has_message(l))
            break;
        l->engine.is_unresponsive = has_message_stalled(l);
        if (l->engine.is_unresponsive)
            error = engine_fail(&l->engine,
                                "stopped for %d s in the middle of a message; check the broker and "
                                "the network",
                                timeout_s(l));
        else if (clock_ms() >= until)
            return why_set(why, X4_ETIMEOUT, "no message has arrived");
    }
    *out = (struct broker_delivery){.octets = buf_view(&l->octets), .size = l->size};
    return report(l, error, why);
}

int broker_link_settle(struct broker_link *l, enum broker_outcome outcome, struct why *why)
{
    pn_delivery_t *delivery = pn_link_current(l->link);

    assert(has_message(l));
    l->has_carried_message = true;
    pn_delivery_update(delivery, outcome == BROKER_REJECTED ? PN_REJECTED : PN_ACCEPTED);
    pn_delivery_settle(delivery);
    forget_message(l);
    give_credit(l);
    return report(l, engine_flush(&l->engine), why);
}
