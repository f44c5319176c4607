/* SPDX-License-Identifier: Apache-2.0 */
/* Serves a connection on which the mail server hands over mail for X.400. It drives the LMTP server
 * of smtp/, spools each mail, and answers for each recipient. */
#include "prog/x400gw/to_x400/to_x400.h"

#include "gateway/core/connection.h"
#include "gateway/core/observations.h"
#include "gateway/settings/in_force.h"
#include "internet/mime/guard.h"
#include "internet/smtp/server.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

enum { SILENCE_MS = 300 * SECOND_MS }; /* RFC 5321 4.5.3.2.7 */

struct session {
    const struct gateway *gateway;
    int fd;
    struct smtp_server *server;
    struct spool data;
    struct mime_guard *guard;
    struct smtp_reply refusal;  /* of the whole transaction, if its code is set */
    struct smtp_reply *put_off; /* refusals that wait for the data, by recipient; or NULL */
    enum mail_stage stage;
};

/* s->guard is set only from the start of DATA until the last reply, so it indicates the stage of
 * the rejection. */
static void log_refusal(const struct session *s, bool permanent, const char *recipient,
                        struct slice reply)
{
    const struct slice id = s->guard ? mime_guard_message_id(s->guard) : SLICE_NONE;

    if (!permanent)
        observe_suspicion(s->gateway, FAULT_INBOUND);
    GATEWAY_EVENT(s->gateway, permanent ? EVENT_GATEWAY_MAIL_REFUSED : EVENT_GATEWAY_MAIL_DEFERRED,
                  EV_STR("sender", smtp_server_envelope(s->server)->reverse_path),
                  EV_STR("recipient", recipient), EV_SLICE("reply", reply),
                  EV_STR("stage", s->guard ? "after the data" : "before the data"),
                  EV_SLICE("message-id", id.len ? id : SLICE_NONE));
}

static void answer(struct session *s, const char *recipient, struct smtp_reply reply)
{
    if (!smtp_reply_positive(&reply)) {
        struct buf text;

        buf_init(&text, LIMIT_SMTP_LINE);
        smtp_reply_write(&reply, &text);
        log_refusal(s, smtp_reply_permanent(&reply), recipient, buf_view(&text));
        buf_free(&text);
    }
    smtp_server_answer(s->server, &reply);
}

static void on_sender(struct session *s)
{
    static atomic_flag has_warned = ATOMIC_FLAG_INIT;
    const struct smtp_envelope *e = smtp_server_envelope(s->server);

    if (e->source == SMTP_SOURCE_UNKNOWN && !atomic_flag_test_and_set(&has_warned))
        GATEWAY_EVENT(s->gateway, EVENT_GATEWAY_SOURCE_UNTOLD,
                      EV_STR("lmtp", conf_str(&s->gateway->node, "lmtp")));
    s->refusal.code = 0;
    free(s->put_off);
    s->put_off = NULL;
    answer(s, "anybody", to_x400_check_sender(s->gateway, e));
}

static struct smtp_reply reply_to_last_recipient(struct session *s, const struct smtp_envelope *e)
{
    const size_t last = e->recipient_count - 1;
    const struct recipient_answer got =
        to_x400_check_recipient(s->gateway, e, e->recipients[last].address, s->stage);

    if (*got.address && smtp_server_readdress(s->server, got.address))
        return smtp_reply_make(451, "4.3.0", "out of memory");
    if (!got.after_data)
        return got.reply;
    if (!s->put_off)
        s->put_off = calloc(LIMIT_SMTP_RECIPIENTS, sizeof(*s->put_off));
    if (!s->put_off)
        return smtp_reply_make(451, "4.3.0", "out of memory");
    s->put_off[last] = got.reply;
    return smtp_reply_make(250, "2.1.5", "ok");
}

/* If one recipient has to wait, all do, so that an MTA that does not answer is not asked a thousand
 * times. */
static void on_recipient(struct session *s)
{
    const struct smtp_envelope *e = smtp_server_envelope(s->server);
    const char *recipient = e->recipients[e->recipient_count - 1].address;
    const struct smtp_reply reply = s->refusal.code ? s->refusal : reply_to_last_recipient(s, e);

    if (!smtp_reply_positive(&reply) && !smtp_reply_permanent(&reply))
        s->refusal = reply;
    answer(s, recipient, reply);
}

static void on_begin(struct session *s)
{
    spool_open(&s->data, s->gateway);
    s->guard = mime_guard_new();
    if (!s->guard)
        s->refusal = smtp_reply_make(451, "4.3.0", "out of memory");
}

static void on_data(struct session *s, struct slice piece)
{
    const char *fault = s->refusal.code ? NULL : mime_guard_feed(s->guard, piece);

    if (fault)
        s->refusal = smtp_reply_make(554, "5.6.0", "%s", fault);
    if (!s->refusal.code)
        spool_write(&s->data, piece);
}

static void forget_message(struct session *s)
{
    spool_close(&s->data);
    mime_guard_free(&s->guard);
}

static void on_end(struct session *s)
{
    const struct smtp_envelope *e = smtp_server_envelope(s->server);
    const size_t count = e->recipient_count;
    struct smtp_reply *verdicts = s->refusal.code ? NULL : calloc(count, sizeof(*verdicts));

    if (verdicts)
        to_x400_pass(s->gateway, e, &s->data, s->put_off, verdicts);
    else if (!s->refusal.code)
        s->refusal = smtp_reply_make(451, "4.3.0", "out of memory");
    for (size_t i = 0; i < count; i++)
        answer(s, e->recipients[i].address, verdicts ? verdicts[i] : s->refusal);
    free(verdicts);
    s->stage = MAIL_BACKLOGGED;
    forget_message(s);
}

static void on_discard(struct session *s, struct slice reply)
{
    const struct smtp_envelope *e = smtp_server_envelope(s->server);

    for (size_t i = 0; i < e->recipient_count; i++)
        log_refusal(s, true, e->recipients[i].address, reply);
    forget_message(s);
}

static bool send_replies(struct session *s)
{
    return connection_flush(s->fd, smtp_server_output(s->server), clock_ms() + SILENCE_MS) == X4_OK;
}

static bool await_input(struct session *s)
{
    uint8_t buffer[PIECE];
    const int got = connection_read(s->fd, s->gateway->stop, buffer, clock_ms() + SILENCE_MS);

    if (got > 0) {
        smtp_server_feed(s->server, slice_make(buffer, (size_t)got));
    } else if (got != X4_ENET) {
        const struct smtp_reply last =
            got == X4_ETIMEOUT ? smtp_reply_make(421, "4.4.2", "timeout")
                               : smtp_reply_make(421, "4.3.2", "the gateway is stopping");

        smtp_server_shut(s->server, &last);
    }
    return got != X4_ENET;
}

/* Returns false when the session is over. */
static bool step(struct session *s)
{
    struct slice data;

    switch (smtp_server_next(s->server, &data)) {
    case SMTP_SERVER_NOTHING: return send_replies(s) && await_input(s);
    case SMTP_SERVER_SENDER: on_sender(s); break;
    case SMTP_SERVER_RECIPIENT: on_recipient(s); break;
    case SMTP_SERVER_BEGIN: on_begin(s); break;
    case SMTP_SERVER_DATA: on_data(s, data); break;
    case SMTP_SERVER_END: on_end(s); return send_replies(s);
    case SMTP_SERVER_DISCARD: on_discard(s, data); break;
    case SMTP_SERVER_CLOSE: send_replies(s); return false;
    }
    return true;
}

void serve_lmtp(const struct gateway *g, int fd)
{
    struct session s = {.gateway = g, .fd = fd, .stage = MAIL_QUEUED};
    struct why why;
    struct settings *settings = in_force_get(g, &why);

    s.server = smtp_server_new(&(struct smtp_server_settings){
        .name = settings ? settings->name : "localhost",
        .max_size = gateway_max_size(g),
        .distrusts_source = postfix_trusts_mynetworks(g),
    });
    settings_unref(&settings);
    while (s.server && step(&s))
        continue;
    forget_message(&s);
    free(s.put_off);
    smtp_server_free(&s.server);
    close(fd);
}
