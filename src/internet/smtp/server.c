/* SPDX-License-Identifier: Apache-2.0 */
/* The state machine of the LMTP and SMTP server, by which the gateway takes mail from the local
 * mail server. A table says which command is allowed in which state. The caller moves the octets
 * and decides on senders, recipients and messages; see server.h. */
#include "internet/smtp/server.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/scan.h"
#include "internet/smtp/command.h"
#include "internet/smtp/wire.h"
#include "text/ascii_text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum state {
    CONNECTED, /* these four read commands */
    IDLE,
    HAS_SENDER,
    HAS_RECIPIENT,
    IN_MESSAGE,
    ASKED_SENDER, /* these three wait for smtp_server_answer() */
    ASKED_RECIPIENT,
    ASKED_MESSAGE,
    CLOSING,
    CLOSED,
};

struct smtp_server {
    enum state state;
    enum smtp_server_event event; /* not yet fetched */
    struct slice event_data;
    char name[256];
    uint64_t max_size;
    size_t max_recipients;
    bool lmtp, distrusts_source;
    enum smtp_source source; /* applies only to the next transaction */
    unsigned errors;
    struct wire_input in;
    struct buf out;

    struct arena arena; /* of the transaction */
    struct smtp_envelope envelope;
    struct wire_message message;
    uint64_t size;
    size_t answers;
    struct smtp_recipient recipients[];
};

static const char TOO_LONG[] = "552 5.3.4 The message is too large";
static const char NEEDS_UTF8[] = "553 5.6.7 Non-ASCII addresses require SMTPUTF8";

static void enter(struct smtp_server *s, enum state state, enum smtp_server_event event)
{
    s->state = state;
    s->event = event;
}

static void say(struct smtp_server *s, const char *reply)
{
    buf_printf(&s->out, "%s\r\n", reply);
}

static void say_last(struct smtp_server *s, const char *reply)
{
    say(s, reply);
    enter(s, CLOSING, SMTP_SERVER_NOTHING);
}

static const char *refusal(int error, const char *of_address)
{
    switch (error) {
    case X4_EINVAL: return of_address;
    case X4_EUNSUPP: return "555 5.5.4 Unknown parameter";
    case X4_ESYNTAX: return "501 5.5.4 Bad command or parameter syntax";
    default: return "452 4.3.1 Out of memory";
    }
}

static void greet(struct smtp_server *s, struct slice client, bool lmtp, bool extended)
{
    if (!client.len) {
        say(s, "501 5.5.4 A host name is required");
        return;
    }
    buf_printf(&s->out, "250%c%s\r\n", extended ? '-' : ' ', s->name);
    if (extended)
        buf_printf(&s->out,
                   "250-PIPELINING\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250-DSN\r\n"
                   "250-XFORWARD SOURCE\r\n"
                   "250-ENHANCEDSTATUSCODES\r\n250-MT-PRIORITY MIXER\r\n250 SIZE %" PRIu64 "\r\n",
                   s->max_size);
    s->lmtp = lmtp;
    s->source = SMTP_SOURCE_UNKNOWN;
    enter(s, IDLE, SMTP_SERVER_NOTHING);
}

static void on_lhlo(struct smtp_server *s, struct slice text)
{
    greet(s, text, true, true);
}

static void on_ehlo(struct smtp_server *s, struct slice text)
{
    greet(s, text, false, true);
}

static void on_helo(struct smtp_server *s, struct slice text)
{
    greet(s, text, false, false);
}

static void on_xforward(struct smtp_server *s, struct slice text)
{
    const bool is_local = scan_is(text, "SOURCE=LOCAL") && !s->distrusts_source;

    s->source = is_local ? SMTP_SOURCE_LOCAL : SMTP_SOURCE_REMOTE;
    say(s, "250 2.0.0 Ok");
}

static bool too_long(const struct smtp_server *s, uint64_t size)
{
    return s->max_size && size > s->max_size;
}

static void on_mail(struct smtp_server *s, struct slice text)
{
    int rc;

    arena_reset(&s->arena);
    rc = smtp_mail_parse(text, &s->arena, &s->envelope);
    s->envelope.recipients = s->recipients;
    s->envelope.source = s->source;
    s->source = SMTP_SOURCE_UNKNOWN;
    if (rc)
        say(s, refusal(rc, "501 5.1.7 Bad sender address syntax"));
    else if (!s->envelope.smtputf8 && !text_is_ascii(slice_str(s->envelope.reverse_path)))
        say(s, NEEDS_UTF8);
    else if (too_long(s, s->envelope.size))
        say(s, TOO_LONG);
    else
        enter(s, ASKED_SENDER, SMTP_SERVER_SENDER);
}

static void on_rcpt(struct smtp_server *s, struct slice text)
{
    struct smtp_recipient recipient;
    int rc = smtp_rcpt_parse(text, &s->arena, &recipient);

    if (rc) {
        say(s, refusal(rc, "501 5.1.3 Bad recipient address syntax"));
    } else if (!s->envelope.smtputf8 && !text_is_ascii(slice_str(recipient.address))) {
        say(s, NEEDS_UTF8);
    } else if (s->envelope.recipient_count == (s->lmtp ? s->max_recipients : 1)) {
        say(s, "452 4.5.3 Too many recipients for one transaction");
    } else {
        s->recipients[s->envelope.recipient_count++] = recipient;
        enter(s, ASKED_RECIPIENT, SMTP_SERVER_RECIPIENT);
    }
}

static void on_data(struct smtp_server *s, struct slice text)
{
    assert(s->envelope.recipient_count > 0);
    if (text.len) {
        say(s, "501 5.5.4 DATA does not accept parameters");
        return;
    }
    s->message = (struct wire_message){0};
    s->size = 0;
    s->answers = 0;
    say(s, "354 End with <CR><LF>.<CR><LF>");
    enter(s, IN_MESSAGE, SMTP_SERVER_BEGIN);
}

static void on_rset(struct smtp_server *s, struct slice text)
{
    (void)text;
    say(s, "250 2.0.0 Ok");
    s->source = SMTP_SOURCE_UNKNOWN;
    enter(s, IDLE, SMTP_SERVER_NOTHING);
}

static void on_quit(struct smtp_server *s, struct slice text)
{
    (void)text;
    say_last(s, "221 2.0.0 Bye");
}

/* An HTTP request ends the session, because a web page can make a browser post a form with SMTP
 * commands in it to a port on loopback. */
static void on_http(struct smtp_server *s, struct slice text)
{
    (void)text;
    say_last(s, "421 4.7.0 This is a mail server");
}

/* RFC 5321 4.1.4, RFC 2033 4.2. An empty cell gives the reply at the end of its row. */
static const struct command {
    const char *verb;
    void (*cell[HAS_RECIPIENT + 1])(struct smtp_server *s, struct slice text);
    const char *otherwise;
} COMMANDS[] = {
    /* clang-format off */
    /*        CONNECTED IDLE     HAS_SENDER HAS_RECIPIENT */
    {"LHLO", {on_lhlo,  on_lhlo, on_lhlo,   on_lhlo}},
    {"EHLO", {on_ehlo,  on_ehlo, on_ehlo,   on_ehlo}},
    {"HELO", {on_helo,  on_helo, on_helo,   on_helo}},
    {"MAIL", {NULL,     on_mail, NULL,      NULL},    "503 5.5.1 Nested MAIL command, or missing "
                                                      "LHLO or EHLO"},
    {"RCPT", {NULL,     NULL,    on_rcpt,   on_rcpt}, "503 5.5.1 No sender was accepted"},
    {"DATA", {NULL,     NULL,    NULL,      on_data}, "503 5.5.1 No recipient was accepted"},
    {"RSET", {NULL,     on_rset, on_rset,   on_rset}, "250 2.0.0 Ok"},
    {"NOOP", {NULL,     NULL,    NULL,      NULL},    "250 2.0.0 Ok"},
    {"VRFY", {NULL,     NULL,    NULL,      NULL},    "252 2.0.0 Try RCPT"},
    {"QUIT", {on_quit,  on_quit, on_quit,   on_quit}},
    {"XFORWARD", {NULL, on_xforward, NULL,  NULL},    "503 5.5.1 XFORWARD must be sent after "
                                                      "LHLO or EHLO and before MAIL"},
    {"POST", {on_http,  on_http, on_http,   on_http}},
    {NULL,   {NULL,     NULL,    NULL,      NULL},    "500 5.5.2 Unknown command"},
    /* clang-format on */
};

/* These two return false if they need more input. */
static bool read_command(struct smtp_server *s)
{
    const struct command *c = COMMANDS;
    struct slice line, verb;
    int rc = wire_line(&s->in, &line);

    assert(s->state <= HAS_RECIPIENT);
    if (rc == X4_EAGAIN)
        return false;
    if (rc) {
        say_last(s, rc == X4_ELIMIT ? "421 4.5.2 The line is too long"
                                    : "421 4.5.2 Lines must end with <CR><LF>");
        return true;
    }
    verb = slice_take_until(&line, ' ');
    while (c->verb && !scan_is(verb, c->verb))
        c++;
    /* Only unknown commands count as errors. If refused recipients did, a mail with many of them
     * would never reach its good ones. */
    if (!c->verb && ++s->errors > LIMIT_SMTP_ERRORS)
        say_last(s, "421 4.7.0 Too many errors");
    else if (c->cell[s->state])
        c->cell[s->state](s, line);
    else
        say(s, c->otherwise);
    return true;
}

static bool read_message(struct smtp_server *s)
{
    struct slice piece = wire_message_read(&s->message, &s->in);
    const char *refused = NULL;

    s->size += piece.len;
    if (too_long(s, s->size))
        refused = TOO_LONG;
    else if (s->message.bare_line_end)
        refused = "554 5.6.0 The message contains a bare <CR> or <LF>";

    if (!s->message.complete) {
        s->event_data = piece;
        enter(s, IN_MESSAGE, piece.len && !refused ? SMTP_SERVER_DATA : SMTP_SERVER_NOTHING);
        return piece.len > 0;
    }
    s->errors = 0;
    if (refused) {
        for (size_t i = 0; i < s->envelope.recipient_count; i++)
            say(s, refused);
        s->event_data = slice_str(refused);
        enter(s, IDLE, SMTP_SERVER_DISCARD);
    } else {
        enter(s, ASKED_MESSAGE, SMTP_SERVER_END);
    }
    return true;
}

static bool step(struct smtp_server *s)
{
    if (s->state == CLOSED)
        return false;
    if (s->state == CLOSING)
        enter(s, CLOSED, SMTP_SERVER_CLOSE);
    else if (s->in.octets.error || s->out.error)
        say_last(s, "421 4.3.1 Too much pipelined data");
    else if (s->state == IN_MESSAGE)
        return read_message(s);
    else
        return s->state <= HAS_RECIPIENT && read_command(s);
    return true;
}

enum smtp_server_event smtp_server_next(struct smtp_server *s, struct slice *data)
{
    s->event = SMTP_SERVER_NOTHING;
    do
        s->event_data = SLICE_NONE;
    while (step(s) && s->event == SMTP_SERVER_NOTHING);
    *data = s->event_data;
    return s->event;
}

void smtp_server_answer(struct smtp_server *s, const struct smtp_reply *reply)
{
    size_t *count = &s->envelope.recipient_count;
    enum state next;

    if (s->state >= CLOSING)
        return;
    assert(s->state >= ASKED_SENDER);
    smtp_reply_write(reply, &s->out);
    say(s, "");
    if (s->state == ASKED_SENDER) {
        next = smtp_reply_positive(reply) ? HAS_SENDER : IDLE;
    } else if (s->state == ASKED_RECIPIENT) {
        *count -= !smtp_reply_positive(reply);
        next = *count ? HAS_RECIPIENT : HAS_SENDER;
    } else {
        assert(s->answers < *count);
        next = ++s->answers == *count ? IDLE : ASKED_MESSAGE;
    }
    enter(s, next, SMTP_SERVER_NOTHING);
}

int smtp_server_readdress(struct smtp_server *s, const char *address)
{
    struct smtp_recipient *r = &s->recipients[s->envelope.recipient_count - 1];
    const char *orcpt = r->orcpt ? r->orcpt : arena_printf(&s->arena, "rfc822;%s", r->address);
    const char *kept = arena_str(&s->arena, slice_str(address));

    assert(s->state == ASKED_RECIPIENT);
    if (!orcpt || !kept)
        return X4_ENOMEM;
    *r = (struct smtp_recipient){kept, r->notify, orcpt};
    return X4_OK;
}

void smtp_server_shut(struct smtp_server *s, const struct smtp_reply *reply)
{
    if (s->state >= CLOSING)
        return;
    smtp_reply_write(reply, &s->out);
    say_last(s, "");
}

struct smtp_server *smtp_server_new(const struct smtp_server_settings *settings)
{
    size_t room = settings->max_recipients;
    struct smtp_server *s;

    if (!room || room > LIMIT_SMTP_RECIPIENTS)
        room = LIMIT_SMTP_RECIPIENTS;
    s = calloc(1, sizeof *s + room * sizeof *s->recipients);
    if (!s)
        return NULL;
    snprintf(s->name, sizeof s->name, "%s", settings->name);
    s->max_size = settings->max_size;
    s->max_recipients = room;
    s->distrusts_source = settings->distrusts_source;
    buf_init(&s->in.octets, LIMIT_SMTP_BUFFER);
    buf_init(&s->out, LIMIT_SMTP_BUFFER);
    arena_init(&s->arena, LIMIT_SMTP_BUFFER);
    buf_printf(&s->out, "220 %s LMTP and ESMTP\r\n", s->name);
    return s;
}

void smtp_server_free(struct smtp_server **server)
{
    struct smtp_server *s = *server;

    if (!s)
        return;
    buf_free(&s->in.octets);
    buf_free(&s->out);
    arena_free(&s->arena);
    free(s);
    *server = NULL;
}

void smtp_server_feed(struct smtp_server *s, struct slice octets)
{
    wire_feed(&s->in, octets);
}

struct buf *smtp_server_output(struct smtp_server *s)
{
    return &s->out;
}

const struct smtp_envelope *smtp_server_envelope(const struct smtp_server *s)
{
    return &s->envelope;
}
