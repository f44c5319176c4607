/* SPDX-License-Identifier: Apache-2.0 */
/* The SMTP client of one connection, without I/O.
 *
 * After each call: call smtp_client_next() until SMTP_CLIENT_NOTHING, then send the output. */
#pragma once

#include "smtp/envelope.h"

struct smtp_client;

enum smtp_client_event {
    SMTP_CLIENT_NOTHING,
    SMTP_CLIENT_READY, /* after the greetings, and after each DONE: begin or quit, now or later */
    SMTP_CLIENT_SEND,  /* the message is wanted: smtp_client_data(), then smtp_client_end() */
    SMTP_CLIENT_DONE,  /* each recipient has its reply: smtp_client_result() */
    SMTP_CLIENT_CLOSE, /* close; comes once. A transaction without DONE is to be tried again. */
};

/* Bits. */
enum smtp_extension {
    SMTP_PIPELINING = 1,
    SMTP_8BITMIME = 2,
    SMTP_SMTPUTF8 = 4,
    SMTP_DSN = 8,
    SMTP_SIZE = 16,
    SMTP_MT_PRIORITY = 32,
};

/* name: of this host; is copied. NULL: out of memory. */
struct smtp_client *smtp_client_new(const char *name);
void smtp_client_free(struct smtp_client **client);

/* Copies what was received. */
void smtp_client_feed(struct smtp_client *client, struct slice octets);
enum smtp_client_event smtp_client_next(struct smtp_client *client);
/* To be sent; the caller removes what it has sent. It holds LIMIT_SMTP_BUFFER. */
struct buf *smtp_client_output(struct smtp_client *client);

/* Known from READY on. Without SMTP_DSN no notice of success will come. */
bool smtp_client_offers(const struct smtp_client *client, enum smtp_extension extension);
/* The envelope is borrowed until DONE. Parameters that the server does not know are left out. What
 * cannot be said to it (a bad address, 8 bits) gets a permanent reply from here.
 * X4_ESTATE; X4_EINVAL: no recipient; X4_ENOMEM. */
int smtp_client_begin(struct smtp_client *client, const struct smtp_envelope *envelope);
/* A piece of the message, up to a quarter of LIMIT_SMTP_BUFFER. Each CR, LF or CRLF goes as CRLF,
 * and dots are doubled. To give a message up, close the connection. */
void smtp_client_data(struct smtp_client *client, struct slice piece);
void smtp_client_end(struct smtp_client *client);
void smtp_client_quit(struct smtp_client *client);

/* From DONE to the next begin: the reply that decided for a recipient. */
const struct smtp_reply *smtp_client_result(const struct smtp_client *client, size_t recipient);
/* After CLOSE: why. It says nothing about any recipient, even if its code is 5xx. */
const struct smtp_reply *smtp_client_reason(const struct smtp_client *client);
