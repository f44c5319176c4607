/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/to_internet/smtp_connection.h"

#include "base/units.h"
#include "clock/clock.h"
#include "gateway/connection.h"

#include <unistd.h>

static void hang_up(struct smtp_connection *m)
{
    if (m->client)
        close(m->fd);
    smtp_client_free(&m->client);
}

static int lost(struct smtp_connection *m, struct why *why)
{
    hang_up(m);
    return why_set(why, X4_ENET, "the mail server is not available: %s", why->text);
}

static int send_and_receive(struct smtp_connection *m)
{
    uint8_t room[PIECE];
    const int error = connection_flush(m->fd, smtp_client_output(m->client), m->deadline);
    const int got = error ? error : connection_read(m->fd, CONNECTION_NO_STOP, room, m->deadline);

    if (got < 0)
        return got;
    smtp_client_feed(m->client, slice_make(room, (size_t)got));
    return X4_OK;
}

static int send_data(struct smtp_connection *m, struct run data)
{
    uint8_t room[PIECE];

    while (data.len > 0) {
        const struct slice piece = run_take(&data, room, sizeof(room));
        const int error =
            piece.p ? connection_flush(m->fd, smtp_client_output(m->client), m->deadline) : X4_EIO;

        if (error)
            return error;
        smtp_client_data(m->client, piece);
    }
    smtp_client_end(m->client);
    return X4_OK;
}

static int run_until(struct smtp_connection *m, enum smtp_client_event wanted, struct run data,
                     struct why *why)
{
    enum smtp_client_event event;
    int error = X4_OK;

    while (!error && (event = smtp_client_next(m->client)) != wanted) {
        if (event == SMTP_CLIENT_CLOSE)
            return why_set(why, X4_ENET, "%s", smtp_client_reason(m->client)->text);
        error = event == SMTP_CLIENT_SEND ? send_data(m, data) : send_and_receive(m);
    }
    if (error == X4_ENET)
        return why_set(why, error, "it has closed the connection");
    return error ? why_set(why, error, "%s", x4_strerror(error)) : X4_OK;
}

/* Not at the end of a transaction, whose result counts even if the connection ends after it. */
static int get_ready(struct smtp_connection *m, struct why *why)
{
    const int error = m->ready ? X4_OK : run_until(m, SMTP_CLIENT_READY, (struct run){NULL}, why);

    m->ready = !error;
    return error;
}

int smtp_connection_open(struct smtp_connection *m, const struct gateway *g, const char *name,
                         struct why *why)
{
    if (m->client && get_ready(m, why) == X4_OK && connection_is_quiet(m->fd, 0))
        return X4_OK;
    hang_up(m);
    m->ready = false;
    m->fd = connection_open(&g->node.smtp, NULL, m->deadline, why);
    if (m->fd < 0)
        return lost(m, why);
    m->client = smtp_client_new(name);
    if (!m->client) {
        close(m->fd);
        return why_no_memory(why);
    }
    return get_ready(m, why) ? lost(m, why) : X4_OK;
}

int smtp_connection_send(struct smtp_connection *m, const struct smtp_envelope *envelope,
                         struct run data, struct why *why)
{
    const int error = smtp_client_begin(m->client, envelope);

    m->ready = false;
    if (error)
        why_set(why, error, "%s", x4_strerror(error));
    return error || run_until(m, SMTP_CLIENT_DONE, data, why) ? lost(m, why) : X4_OK;
}

void smtp_connection_close(struct smtp_connection *m)
{
    struct why why;

    m->deadline = clock_ms() + SECOND_MS;
    if (m->client && get_ready(m, &why) == X4_OK) {
        smtp_client_quit(m->client);
        run_until(m, SMTP_CLIENT_CLOSE, (struct run){NULL}, &why);
    }
    hang_up(m);
}
