/* SPDX-License-Identifier: Apache-2.0 */
/* Drives the SMTP client of smtp/, which has no I/O of its own, over a socket to the mail
 * server. */
#include "prog/x400gw/to_internet/smtp_connection.h"

#include "gateway/core/connection.h"
#include "gateway/core/node.h"
#include "prog/x400gw/to_internet/late_greeting.h"

#include <unistd.h>

static void hang_up(struct smtp_connection *c)
{
    if (c->client)
        close(c->fd);
    smtp_client_free(&c->client);
}

static int lost(struct smtp_connection *c, struct why *why)
{
    hang_up(c);
    why_set(why, X4_ENET, "the mail server is not available: %s", why->text);
    return why_blame(why, X4_ENET,
                     c->fd == X4_EDENIED ? FAULT_MAIL_SERVER_DENIED : FAULT_MAIL_SERVER_DOWN);
}

static int stop_of(const struct smtp_connection *c)
{
    return c->stop ? *c->stop : CONNECTION_NO_STOP;
}

/* The timeout applies to each step of a transaction (RFC 5321 4.5.3.2). A limit for the whole
 * transaction would stop a long message to a slow server on every attempt. */
static int send_step(struct smtp_connection *c)
{
    struct buf *output = smtp_client_output(c->client);
    const bool is_new_step = c->step_ms && output->len > 0;
    const int error = connection_flush(c->fd, output, c->deadline);

    if (is_new_step)
        c->deadline = clock_ms() + c->step_ms;
    return error;
}

static int send_and_receive(struct smtp_connection *c)
{
    uint8_t buffer[PIECE];
    const int error = send_step(c);
    const int got = error ? error : connection_read(c->fd, stop_of(c), buffer, c->deadline);

    if (got < 0)
        return got;
    smtp_client_feed(c->client, slice_make(buffer, (size_t)got));
    return X4_OK;
}

static int send_data(struct smtp_connection *c, struct run data)
{
    uint8_t buffer[PIECE];

    while (data.len > 0) {
        const struct slice piece = run_take(&data, buffer, sizeof(buffer));
        const int error = piece.p ? send_step(c) : X4_EIO;

        if (error)
            return error;
        smtp_client_data(c->client, piece);
    }
    smtp_client_end(c->client);
    return X4_OK;
}

static int run_until(struct smtp_connection *c, enum smtp_client_event wanted, struct run data,
                     struct why *why)
{
    enum smtp_client_event event;
    int error = X4_OK;

    while (!error && (event = smtp_client_next(c->client)) != wanted) {
        if (event == SMTP_CLIENT_CLOSE)
            return why_set(why, X4_ENET, "%s", smtp_client_reason(c->client)->text);
        error = event == SMTP_CLIENT_SEND ? send_data(c, data) : send_and_receive(c);
    }
    if (error == X4_ENET)
        return why_set(why, error, "it has closed the connection");
    return error ? why_set(why, error, "%s", x4_strerror(error)) : X4_OK;
}

/* Waits until the server is ready for a transaction. That is done before the next one and not at
 * the end of the last, because the last one's result counts even if the connection ends right after
 * it. */
static int get_ready(struct smtp_connection *c, struct why *why)
{
    const int error = c->ready ? X4_OK : run_until(c, SMTP_CLIENT_READY, (struct run){NULL}, why);

    c->ready = !error;
    return error;
}

static int await_greeting(struct smtp_connection *c, const struct gateway *g, struct why *why)
{
    const int error = get_ready(c, why);

    if (error == X4_ETIMEOUT) {
        smtp_client_free(&c->client);
        c->is_slow_to_greet = late_greeting_watch(c->fd, gateway_deadline(g));
    } else {
        late_greeting_stop_watching();
    }
    return error ? lost(c, why) : X4_OK;
}

int smtp_connection_open(struct smtp_connection *c, const struct gateway *g, const char *name,
                         struct why *why)
{
    if (c->client && get_ready(c, why) == X4_OK && connection_is_quiet(c->fd, 0))
        return X4_OK;
    hang_up(c);
    c->ready = c->is_slow_to_greet = false;
    c->fd = connection_open(node_address(g, "smtp"), NULL, stop_of(c), c->deadline, why);
    if (c->fd < 0)
        return lost(c, why);
    c->client = smtp_client_new(name);
    if (!c->client) {
        close(c->fd);
        return why_no_memory(why);
    }
    return await_greeting(c, g, why);
}

int smtp_connection_send(struct smtp_connection *c, const struct smtp_envelope *envelope,
                         struct run data, int64_t step_ms, struct why *why)
{
    int error = smtp_client_begin(c->client, envelope);

    c->ready = false;
    c->step_ms = step_ms;
    if (error)
        why_set(why, error, "%s", x4_strerror(error));
    else
        error = run_until(c, SMTP_CLIENT_DONE, data, why);
    c->step_ms = 0;
    return error ? lost(c, why) : X4_OK;
}

void smtp_connection_close(struct smtp_connection *c)
{
    struct why why;

    c->deadline = clock_ms() + SECOND_MS;
    if (c->client && get_ready(c, &why) == X4_OK) {
        smtp_client_quit(c->client);
        run_until(c, SMTP_CLIENT_CLOSE, (struct run){NULL}, &why);
    }
    hang_up(c);
}
