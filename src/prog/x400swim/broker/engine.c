/* SPDX-License-Identifier: Apache-2.0 */
/* Moves octets between the stream and Proton, and explains why a connection has ended. */
#include "prog/x400swim/broker/engine.h"

#include "gateway/core/connection.h"

#include <proton/codec.h>
#include <proton/sasl.h>
#include <sys/random.h>

enum {
    /* Proton holds a whole frame in memory, and refuses a larger one. The limit also bounds the
     * recursion of its decoder. */
    FRAME_MAX = 32 * KIB,
    /* If only our packets are lost on an idle link, the broker's retransmissions keep TCP from
     * noticing. Two intervals of silence must then end the link as soon as any dead one. */
    HEARTBEAT_MAX_MS = NET_DEAD_MS / 2,
    CLOSE_MS = 2 * SECOND_MS,
    QUOTE_MAX = 150, /* characters of the broker's own description of an error */
};

/* ---- failures -------------------------------------------------------------------------------- */

int engine_fail(struct engine *e, const char *format, ...)
{
    struct why rest;

    if (e->error)
        return e->error;
    FORMAT_ARGUMENTS(rest.text, sizeof(rest.text), format);
    for (char *c = rest.text; *c; c++) { /* Parts of the text come from the broker. */
        if (*c < ' ' || *c > '~')
            *c = ' ';
    }
    e->error = why_set(&e->why, X4_ENET, "the broker %s %s", e->stream.server->name, rest.text);
    e->why.cause = e->is_open ? FAULT_TARGET : FAULT_BROKER;
    return e->error;
}

int engine_fail_with(struct engine *e, const char *event, pn_condition_t *condition,
                     const char *advice)
{
    static const struct {
        const char *name, *advice;
    } known[] = {
        {"amqp:not-found", "check the address, and that its queue exists"},
        {"amqp:resource-deleted", "check that the queue exists"},
        {"amqp:unauthorized-access",
         "check the spelling of the address, the user's permissions, and broker-virtual-host"},
        {"amqp:resource-limit-exceeded",
         "check whether the queue is full, and the broker's limits"},
    };
    const char *name = pn_condition_get_name(condition);
    const char *description = pn_condition_get_description(condition);

    if (!name)
        return engine_fail(e, "%s without giving a reason; %s", event, advice);
    for (size_t i = 0; i < sizeof(known) / sizeof(*known); i++) {
        if (strcmp(name, known[i].name) == 0)
            advice = known[i].advice;
    }
    return engine_fail(e, "%s (%.40s%s%.*s); %s", event, name, description ? ": " : "", QUOTE_MAX,
                       description ? description : "", advice);
}

static const char *credentials_advice(const struct broker *b)
{
    if (conf_str(&b->g->node, "broker-user"))
        return "check broker-user and broker-password";
    if (b->own.source.path)
        return "check that the broker has a user for broker-certificate, or set broker-user";
    return "set broker-user and broker-password, or broker-certificate";
}

/* Proton keeps the result of SASL for us. Some brokers refuse a user by just closing the
 * connection, so a mechanism without an outcome counts as a refusal. */
static int fail_in_sasl(struct engine *e, pn_sasl_t *sasl)
{
    const struct broker *b = e->broker;
    const pn_sasl_outcome_t outcome = pn_sasl_outcome(sasl);

    if (outcome == PN_SASL_SYS || outcome == PN_SASL_TEMP)
        return engine_fail(e, "cannot authenticate users at the moment; check the broker's log");
    if (pn_sasl_get_mech(sasl))
        return engine_fail(e, "refused authentication with SASL %s; %s", b->mechanism,
                           credentials_advice(b));
    if (outcome != PN_SASL_NONE)
        return engine_fail(e, "does not offer authentication with SASL %s; %s", b->mechanism,
                           credentials_advice(b));
    return engine_fail(e,
                       "did not answer with AMQP 1.0 and SASL; unless it is stopping or starting, "
                       "check that AMQP 1.0 is enabled on this port, and %s",
                       e->stream.tls ? "whether the broker requires a client certificate"
                                     : "use amqps:// if the port requires TLS");
}

/* RabbitMQ 4 closes the connection without a reason if it denies access to the virtual host.
 * RabbitMQ 3 lets SASL ANONYMOUS succeed even if it admits no anonymous users. */
static int fail_before_open(struct engine *e)
{
    const struct broker *b = e->broker;
    const char *advice = "check broker-virtual-host, and the user's permissions for that host";

    if (strcmp(b->mechanism, "ANONYMOUS") == 0)
        advice = credentials_advice(b);
    return engine_fail(e, "did not open the connection after SASL %s; %s", b->mechanism, advice);
}

/* Either the stream has ended, or Proton has found an error. */
static int fail_in_transport(struct engine *e)
{
    pn_sasl_t *sasl = pn_sasl(e->driver.transport);
    pn_condition_t *condition = pn_transport_condition(e->driver.transport);

    e->is_open = false;
    if (pn_sasl_outcome(sasl) != PN_SASL_OK)
        return fail_in_sasl(e, sasl);
    if (pn_connection_state(e->driver.connection) & PN_REMOTE_UNINIT)
        return fail_before_open(e);
    if (pn_condition_is_set(condition))
        return engine_fail_with(e, "violated the AMQP protocol", condition,
                                "check the broker's log");
    return engine_fail(e, "dropped the connection without giving a reason; check the broker's log "
                          "for a restart or a full queue");
}

/* ---- input and output ------------------------------------------------------------------------ */

/* Proton would keep whatever a broker opens or sends, even if we have not asked for it. */
static bool is_unsolicited(pn_event_t *event)
{
    pn_link_t *link = pn_event_link(event);

    switch (pn_event_type(event)) {
    case PN_SESSION_REMOTE_OPEN: return pn_session_state(pn_event_session(event)) & PN_LOCAL_UNINIT;
    case PN_LINK_REMOTE_OPEN: return pn_link_state(link) & PN_LOCAL_UNINIT;
    case PN_DELIVERY:
        if (pn_link_is_sender(link))
            return pn_delivery_get_context(pn_event_delivery(event)) == NULL;
        return pn_link_queued(link) > pn_link_credit(link);
    default: return false;
    }
}

/* A broker refuses an address by attaching without a terminus, and then detaching. */
bool engine_is_attached(const struct engine *e)
{
    pn_terminus_t *terminus = pn_link_is_sender(e->link) ? pn_link_remote_target(e->link)
                                                         : pn_link_remote_source(e->link);

    return pn_terminus_get_type(terminus) != PN_UNSPECIFIED;
}

/* Returns the broker's reason if the event ends our link or its session, and otherwise NULL. */
static pn_condition_t *link_end_in(const struct engine *e, pn_event_t *event)
{
    const pn_event_type_t type = pn_event_type(event);
    const bool is_detach = type == PN_LINK_REMOTE_CLOSE || type == PN_LINK_REMOTE_DETACH;

    if (!e->link)
        return NULL;
    if (is_detach && pn_event_link(event) == e->link)
        return pn_link_remote_condition(e->link);
    if (type == PN_SESSION_REMOTE_CLOSE && pn_event_session(event) == pn_link_session(e->link))
        return pn_session_remote_condition(pn_event_session(event));
    return NULL;
}

static void handle_events(struct engine *e)
{
    pn_connection_t *connection = e->driver.connection;

    for (pn_event_t *event; (event = pn_connection_driver_next_event(&e->driver));) {
        pn_condition_t *reason = link_end_in(e, event);

        if (reason && engine_is_attached(e))
            engine_fail_with(e, "closed the link", reason,
                             "check the address and the broker's log");
        else if (reason)
            engine_fail_with(e, "refused the address", reason,
                             "check the address and the broker's log, and list it in the gateway's "
                             "topics if it is a topic");
        else if (is_unsolicited(event))
            engine_fail(e, "violated the AMQP protocol: it sent a message without credit, or "
                           "opened a session or link of its own; check the broker's log");
    }
    e->is_open = pn_connection_state(connection) & PN_REMOTE_ACTIVE;
    if (pn_connection_state(connection) & PN_REMOTE_CLOSED)
        engine_fail_with(e, "closed the connection", pn_connection_remote_condition(connection),
                         "check the broker's log");
    else if (pn_connection_driver_read_closed(&e->driver))
        fail_in_transport(e);
}

static void process_input(struct engine *e)
{
    const uint64_t frames = pn_transport_get_frames_input(e->driver.transport);
    struct slice input = buf_view(&e->stream.input);

    while (input.len > 0 && !e->error) {
        const pn_rwbytes_t room = pn_connection_driver_read_buffer(&e->driver);
        const struct slice piece = slice_sub(input, 0, room.size);

        if (piece.len == 0) {
            fail_in_transport(e);
            return;
        }
        memcpy(room.start, piece.p, piece.len);
        pn_connection_driver_read_done(&e->driver, piece.len);
        input = slice_from(input, piece.len);
        handle_events(e);
    }
    e->heard_at = clock_ms();
    if (pn_transport_get_frames_input(e->driver.transport) == frames)
        e->partial_frame_at = e->heard_at;
}

/* Returns the result of stream_read(). */
static int read_input(struct engine *e, int stop, int64_t until)
{
    const int result = stream_read(&e->stream, stop, until, &e->why);

    if (result == X4_OK)
        process_input(e);
    else if (result == X4_ELOST)
        fail_in_transport(e);
    else if (result == X4_ENET)
        e->error = result;
    return result;
}

int engine_flush(struct engine *e)
{
    while (!e->error) {
        const pn_bytes_t output = pn_connection_driver_write_buffer(&e->driver);
        int result;

        if (output.size == 0) {
            handle_events(e);
            break;
        }
        result = stream_write(&e->stream, slice_make(output.start, output.size), &e->why);
        pn_connection_driver_write_done(&e->driver, output.size);
        if (result == X4_ELOST) {
            /* The broker may have given its reason before it closed the connection. */
            read_input(e, CONNECTION_NO_STOP, 0);
            fail_in_transport(e);
        } else {
            e->error = result;
        }
    }
    return e->error;
}

static int64_t longest_silence_ms(const struct broker *b)
{
    return 2 * (b->timeout_ms < HEARTBEAT_MAX_MS ? b->timeout_ms : HEARTBEAT_MAX_MS);
}

/* Returns the clock_ms() value at which the broker will have been silent for too long. */
static int64_t silence_deadline(const struct engine *e)
{
    if (!e->is_open)
        return INT64_MAX;
    return clock_ms() + longest_silence_ms(e->broker) - net_silent_ms(e->stream.fd);
}

/* The timers run only after a read. Otherwise a caller that was busy for a long time would
 * find the broker silent although its heartbeats are waiting in the socket. */
int engine_exchange(struct engine *e, int stop, int64_t until)
{
    const int64_t silent_at = silence_deadline(e);
    int result;

    if (engine_flush(e))
        return e->error;
    if (e->next_timer_ms > 0 && e->next_timer_ms < until)
        until = e->next_timer_ms;
    result = read_input(e, stop, silent_at < until ? silent_at : until);
    if (result == X4_ESTATE)
        return result;
    if (result == X4_ETIMEOUT && clock_ms() >= silence_deadline(e)) {
        e->is_open = false;
        engine_fail(e, "has sent no heartbeat for %d s; check the broker and the network",
                    (int)(longest_silence_ms(e->broker) / SECOND_MS));
    }
    if (!e->error)
        e->next_timer_ms = pn_transport_tick(e->driver.transport, clock_ms());
    return engine_flush(e);
}

/* ---- opening and closing --------------------------------------------------------------------- */

/* Some brokers refuse a second connection with the same container-id. */
static void set_random_container(struct engine *e)
{
    unsigned long long number;
    char id[64];

    if (getrandom(&number, sizeof(number), GRND_NONBLOCK) < 0)
        number = (unsigned long long)clock_wall_ms();
    snprintf(id, sizeof(id), "%s-%016llx", e->broker->g->program->name, number);
    pn_connection_set_container(e->driver.connection, id);
}

static void configure(struct engine *e, const char *container)
{
    const struct broker *b = e->broker;
    const char *virtual_host = conf_str(&b->g->node, "broker-virtual-host");
    pn_connection_t *connection = e->driver.connection;
    pn_transport_t *transport = e->driver.transport;

    if (*container)
        pn_connection_set_container(connection, container);
    else
        set_random_container(e);
    pn_connection_set_hostname(connection,
                               virtual_host ? virtual_host : e->stream.server->url.host);
    if (conf_str(&b->g->node, "broker-user")) {
        pn_connection_set_user(connection, conf_str(&b->g->node, "broker-user"));
        pn_connection_set_password(connection, conf_str(&b->g->node, "broker-password"));
    }
    pn_sasl_allowed_mechs(pn_sasl(transport), b->mechanism);
    /* Proton does not know that the stream has TLS or stays on this host. */
    pn_sasl_set_allow_insecure_mechs(pn_sasl(transport), true);
    pn_transport_set_max_frame(transport, FRAME_MAX);
    /* Proton announces half of this time (AMQP 1.0 part 2, 2.4.5). */
    pn_transport_set_idle_timeout(transport, (pn_millis_t)longest_silence_ms(b));
}

int engine_open(struct engine *e, struct endpoint endpoint, const char *container)
{
    struct broker *broker = endpoint.server->broker;
    int64_t deadline;

    *e = (struct engine){.broker = broker};
    e->error = stream_open(&e->stream, endpoint, &e->why);
    if (!e->error && pn_connection_driver_init(&e->driver, NULL, NULL) != 0)
        e->error = why_no_memory(&e->why);
    if (e->error)
        return e->error;
    configure(e, container);
    pn_connection_open(e->driver.connection);
    handle_events(e); /* The driver binds the transport after the first event. */
    deadline = clock_ms() + broker->timeout_ms;
    while (!e->error && pn_connection_state(e->driver.connection) & PN_REMOTE_UNINIT) {
        if (clock_ms() >= deadline)
            return engine_fail(e,
                               "did not open an AMQP connection within %d s; check the port, "
                               "and the broker's log",
                               (int)(broker->timeout_ms / SECOND_MS));
        e->error = engine_exchange(e, broker->g->stop, deadline);
    }
    /* The timeout has been announced, and engine_exchange() enforces it. Proton would count the
     * time that a TLS record needs on a slow line as silence. */
    pn_transport_set_idle_timeout(e->driver.transport, 0);
    return e->error;
}

/* If the socket simply closes, a broker may discard a settlement that it has not yet processed, and
 * deliver that message again. The broker's reply is recorded as a failure, and ends the wait.
 * The link is never closed, because that would delete a durable subscription. */
void engine_close(struct engine *e)
{
    const int64_t deadline = clock_ms() + CLOSE_MS;

    if (!e->error)
        pn_connection_close(e->driver.connection);
    while (!e->error && clock_ms() < deadline)
        engine_exchange(e, CONNECTION_NO_STOP, deadline);
    pn_connection_driver_destroy(&e->driver);
    stream_close(&e->stream);
}

static struct slice current_text(pn_data_t *data)
{
    const pn_bytes_t text = pn_data_get_bytes(data);

    return slice_make(text.start, text.size);
}

struct slice engine_broker_property(const struct engine *e, const char *name)
{
    pn_data_t *properties = pn_connection_remote_properties(e->driver.connection);

    if (!properties)
        return SLICE_NONE;
    pn_data_rewind(properties);
    if (!pn_data_next(properties) || pn_data_type(properties) != PN_MAP)
        return SLICE_NONE;
    pn_data_enter(properties);
    while (pn_data_next(properties)) {
        const bool is_wanted = slice_eq(current_text(properties), slice_str(name));

        if (pn_data_next(properties) && is_wanted)
            return current_text(properties);
    }
    return SLICE_NONE;
}
