/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/to_internet/smtp_connection.h"

#include "gateway/connection.h"

#include <unistd.h>

static void hang_up(struct mailer *m)
{
    if (m->client)
        close(m->fd);
    smtp_client_free(&m->client);
}

static int lost(struct mailer *m, struct why *why)
{
    hang_up(m);
    return why_set(why, X4_ENET, "the mail server is not available: %s", why->text);
}

static int exchange(struct mailer *m)
{
    uint8_t room[PIECE];
    const int error = wire_flush(m->fd, smtp_client_output(m->client), m->deadline);
    const int got = error ? error : wire_read(m->fd, WIRE_NO_STOP, room, m->deadline);

    if (got < 0)
        return got;
    smtp_client_feed(m->client, slice_make(room, (size_t)got));
    return X4_OK;
}

static int send_data(struct mailer *m, struct run data)
{
    uint8_t room[PIECE];

    while (data.len > 0) {
        const struct slice piece = run_take(&data, room, sizeof(room));
        const int error =
            piece.p ? wire_flush(m->fd, smtp_client_output(m->client), m->deadline) : X4_EIO;

        if (error)
            return error;
        smtp_client_data(m->client, piece);
    }
    smtp_client_end(m->client);
    return X4_OK;
}

static int run_until(struct mailer *m, enum smtp_client_event wanted, struct run data,
                     struct why *why)
{
    enum smtp_client_event event;
    int error = X4_OK;

    while (!error && (event = smtp_client_next(m->client)) != wanted) {
        if (event == SMTP_CLIENT_CLOSE)
            return why_set(why, X4_ENET, "%s", smtp_client_reason(m->client)->text);
        error = event == SMTP_CLIENT_SEND ? send_data(m, data) : exchange(m);
    }
    if (error == X4_ENET)
        return why_set(why, error, "it has closed the connection");
    return error ? why_set(why, error, "%s", x4_strerror(error)) : X4_OK;
}

/* Not at the end of a transaction, whose result counts even if the connection ends after it. */
static int get_ready(struct mailer *m, struct why *why)
{
    const int error = m->ready ? X4_OK : run_until(m, SMTP_CLIENT_READY, (struct run){NULL}, why);

    m->ready = !error;
    return error;
}

int mailer_open(struct mailer *m, const struct gateway *g, const char *name, struct why *why)
{
    if (m->client && get_ready(m, why) == X4_OK && wire_is_quiet(m->fd, 0))
        return X4_OK;
    hang_up(m);
    m->ready = false;
    m->fd = wire_connect(&g->node.smtp, NULL, m->deadline, why);
    if (m->fd < 0)
        return lost(m, why);
    m->client = smtp_client_new(name);
    if (!m->client) {
        close(m->fd);
        return why_no_memory(why);
    }
    return get_ready(m, why) ? lost(m, why) : X4_OK;
}

int mailer_send(struct mailer *m, const struct smtp_envelope *envelope, struct run data,
                struct why *why)
{
    const int error = smtp_client_begin(m->client, envelope);

    m->ready = false;
    if (error)
        why_set(why, error, "%s", x4_strerror(error));
    return error || run_until(m, SMTP_CLIENT_DONE, data, why) ? lost(m, why) : X4_OK;
}

void mailer_close(struct mailer *m)
{
    struct why why;

    m->deadline = monotonic_ms() + SECOND_MS;
    if (m->client && get_ready(m, &why) == X4_OK) {
        smtp_client_quit(m->client);
        run_until(m, SMTP_CLIENT_CLOSE, (struct run){NULL}, &why);
    }
    hang_up(m);
}
