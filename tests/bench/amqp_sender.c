/* SPDX-License-Identifier: Apache-2.0 */
/* A plain Qpid Proton client, with which the benchmark "swim" compares x400swim.
 *
 *     amqp_sender HOST:PORT USER PASSWORD ADDRESS COUNT WINDOW <TEXT
 *
 * It sends COUNT durable messages that x400swim can convert, and keeps at most WINDOW of them
 * unsettled. It prints the seconds from the first transfer until the broker has accepted the last
 * one. It shares no code with the gateway. */
#include <proton/connection.h>
#include <proton/delivery.h>
#include <proton/link.h>
#include <proton/message.h>
#include <proton/proactor.h>
#include <proton/sasl.h>
#include <proton/session.h>
#include <proton/transport.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { TEXT_MAX = 64 * 1024, ID_MAX = 64 };

struct sender {
    const char *broker, *user, *password, *address;
    long count, window;
    long sent, accepted;
    double began;
    pn_message_t *message;
    pn_rwbytes_t buffer;
};

[[noreturn]] static void fail(const char *what, const char *reason)
{
    fprintf(stderr, "amqp_sender: %s: %s\n", what, reason ? reason : "no reason was given");
    exit(1);
}

static double seconds(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void put_property(pn_data_t *map, const char *name, const char *value)
{
    pn_data_put_string(map, pn_bytes(strlen(name), name));
    pn_data_put_string(map, pn_bytes(strlen(value), value));
}

static pn_message_t *new_message(pn_bytes_t text)
{
    pn_message_t *message = pn_message();
    pn_data_t *properties = pn_message_properties(message);

    pn_message_set_durable(message, true);
    pn_message_set_content_type(message, "text/plain; charset=\"utf-8\"");
    pn_message_set_creation_time(message, (pn_timestamp_t)(seconds(CLOCK_REALTIME) * 1000));
    pn_data_put_map(properties);
    pn_data_enter(properties);
    put_property(properties, "amhs_originator", "BAAAZPZX");
    put_property(properties, "amhs_recipients", "IUTAZTZX");
    put_property(properties, "amhs_ats_pri", "FF");
    put_property(properties, "amhs_bodypart_type", "ia5-text");
    put_property(properties, "amhs_content_encoding", "IA5");
    pn_data_exit(properties);
    pn_data_put_string(pn_message_body(message), text);
    return message;
}

static void send_more(struct sender *s, pn_link_t *link)
{
    while (s->sent < s->count && s->sent - s->accepted < s->window && pn_link_credit(link) > 0) {
        char id[ID_MAX];

        if (s->sent == 0)
            s->began = seconds(CLOCK_MONOTONIC);
        snprintf(id, sizeof(id), "bench-%ld-%ld", (long)getpid(), s->sent);
        pn_message_set_id(s->message,
                          (pn_msgid_t){.type = PN_STRING, .u.as_bytes = pn_bytes(strlen(id), id)});
        pn_delivery(link, pn_dtag((const char *)&s->sent, sizeof(s->sent)));
        if (pn_message_send(s->message, link, &s->buffer) < 0)
            fail("cannot encode a message", pn_error_text(pn_message_error(s->message)));
        s->sent++;
    }
}

static void open_link(const struct sender *s, pn_connection_t *connection)
{
    pn_session_t *session = pn_session(connection);
    pn_link_t *link = pn_sender(session, "bench");

    pn_connection_set_container(connection, "amqp_sender");
    pn_connection_open(connection);
    pn_session_open(session);
    pn_terminus_set_address(pn_link_target(link), s->address);
    pn_link_set_snd_settle_mode(link, PN_SND_UNSETTLED);
    pn_link_open(link);
}

static void take_outcome(struct sender *s, pn_delivery_t *delivery)
{
    if (pn_delivery_remote_state(delivery) != PN_ACCEPTED)
        fail("the broker did not accept a message",
             pn_disposition_type_name(pn_delivery_remote_state(delivery)));
    pn_delivery_settle(delivery);
    s->accepted++;
}

static void handle(struct sender *s, pn_event_t *event)
{
    const pn_event_type_t type = pn_event_type(event);
    const bool has_closed = type == PN_LINK_REMOTE_CLOSE || type == PN_SESSION_REMOTE_CLOSE ||
                            type == PN_CONNECTION_REMOTE_CLOSE || type == PN_TRANSPORT_CLOSED;

    if (has_closed) {
        pn_condition_t *condition = pn_event_condition(event);

        fail("the link has closed", condition ? pn_condition_get_description(condition) : NULL);
    }
    if (type == PN_CONNECTION_INIT)
        open_link(s, pn_event_connection(event));
    if (type == PN_DELIVERY)
        take_outcome(s, pn_event_delivery(event));
    if (type == PN_DELIVERY || type == PN_LINK_FLOW)
        send_more(s, pn_event_link(event));
}

static void run(struct sender *s)
{
    pn_proactor_t *proactor = pn_proactor();
    pn_connection_t *connection = pn_connection();
    pn_transport_t *transport = pn_transport();

    pn_connection_set_user(connection, s->user);
    pn_connection_set_password(connection, s->password);
    /* The benchmark uses PLAIN without TLS, on loopback. */
    pn_sasl_set_allow_insecure_mechs(pn_sasl(transport), true);
    pn_sasl_allowed_mechs(pn_sasl(transport), "PLAIN");
    pn_proactor_connect2(proactor, connection, transport, s->broker);
    while (s->accepted < s->count) {
        pn_event_batch_t *batch = pn_proactor_wait(proactor);

        for (pn_event_t *event; (event = pn_event_batch_next(batch));)
            handle(s, event);
        pn_proactor_done(proactor, batch);
    }
    printf("%.6f\n", seconds(CLOCK_MONOTONIC) - s->began);
    pn_proactor_free(proactor);
}

int main(int argc, char **argv)
{
    static char text[TEXT_MAX];
    struct sender s = {0};

    if (argc != 7)
        fail("usage", "amqp_sender HOST:PORT USER PASSWORD ADDRESS COUNT WINDOW <TEXT");
    s = (struct sender){.broker = argv[1],
                        .user = argv[2],
                        .password = argv[3],
                        .address = argv[4],
                        .count = strtol(argv[5], NULL, 10),
                        .window = strtol(argv[6], NULL, 10)};
    if (s.count < 1 || s.window < 1)
        fail("usage", "COUNT and WINDOW must be positive numbers");
    s.message = new_message(pn_bytes(fread(text, 1, sizeof(text), stdin), text));
    run(&s);
    pn_message_free(s.message);
    free(s.buffer.start);
    return 0;
}
