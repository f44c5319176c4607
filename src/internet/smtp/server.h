/* SPDX-License-Identifier: Apache-2.0 */
/* The server with which the gateway receives mail from the mail server. It is a state machine for
 * one connection, and does no I/O itself. It speaks LMTP (RFC 2033) after LHLO, and SMTP after EHLO
 * or HELO. It checks syntax, command order and limits; the caller accepts or rejects senders,
 * recipients and messages.
 *
 * After creating the server, feeding it input or answering an event, call smtp_server_next() until
 * it returns SMTP_SERVER_NOTHING, and then send the output. */
#pragma once

#include "internet/smtp/envelope.h"

struct smtp_server;

struct smtp_server_settings {
    const char *name;      /* the local host name; the server copies it */
    uint64_t max_size;     /* maximum message size; 0 is unlimited */
    size_t max_recipients; /* per transaction; 0 means LIMIT_SMTP_RECIPIENTS */
    bool distrusts_source; /* treat XFORWARD SOURCE=LOCAL as REMOTE */
};

enum smtp_server_event {
    SMTP_SERVER_NOTHING, /* waiting for input or for the caller's answer */
    SMTP_SERVER_SENDER,  /* MAIL was received; the caller must answer */
    /* RCPT was received; the caller must answer. The recipient has been appended to the envelope,
     * and is removed again if rejected. */
    SMTP_SERVER_RECIPIENT,
    SMTP_SERVER_BEGIN,   /* a message begins; END or DISCARD follows */
    SMTP_SERVER_DATA,    /* a piece of the message, with CRLF endings and no dot-stuffing */
    SMTP_SERVER_END,     /* the message is complete; answer once per recipient, in order */
    SMTP_SERVER_DISCARD, /* the message was rejected for its size or for a bare CR or LF */
    SMTP_SERVER_CLOSE,   /* send the output and close the connection; reported only once */
};

/* Creates a server with the greeting in its output buffer. Returns NULL if out of memory. */
struct smtp_server *smtp_server_new(const struct smtp_server_settings *settings);
void smtp_server_free(struct smtp_server **server);

/* Copies received octets into the input buffer. The session is closed if more than
 * LIMIT_SMTP_BUFFER octets are unprocessed, so the caller should stop reading while an answer is
 * pending. */
void smtp_server_feed(struct smtp_server *server, struct slice octets);
/* Returns the next event. *data is a piece of the message for SMTP_SERVER_DATA, and the reply sent
 * to the client for SMTP_SERVER_DISCARD. It is valid until the next call. */
enum smtp_server_event smtp_server_next(struct smtp_server *server, struct slice *data);
/* Returns the octets to be sent. The caller removes what it has sent. */
struct buf *smtp_server_output(struct smtp_server *server);

/* Valid from SENDER until the next MAIL command is read. */
const struct smtp_envelope *smtp_server_envelope(const struct smtp_server *server);
/* Answers an event, immediately or later. Unlike LMTP, SMTP has only one reply after the data, and
 * cannot reject individual recipients at that stage. An SMTP transaction therefore accepts only one
 * recipient; further recipients get a 452 reply. */
void smtp_server_answer(struct smtp_server *server, const struct smtp_reply *reply);
/* Rewrites the address of the recipient whose RCPT is pending. The old address becomes the ORCPT,
 * unless ORCPT is already set. Error: X4_ENOMEM. */
int smtp_server_readdress(struct smtp_server *server, const char *address);
/* Ends the session with a 421 reply, for example after a timeout. Allowed in any state.
 * SMTP_SERVER_CLOSE follows. */
void smtp_server_shut(struct smtp_server *server, const struct smtp_reply *reply);
