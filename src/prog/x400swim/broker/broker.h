/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's AMQP 1.0 client, built on Qpid Proton's protocol engine.
 *
 * A broker_link is a connection with one session and one link, which either sends to a target or
 * receives from a source. Brokers end the session or the whole connection when one queue is missing
 * or full, so separate connections keep a fault from spreading to the other addresses.
 *
 * All calls block, and only one thread at a time may use a link. Each call gives up if the broker
 * makes no progress, or if the TCP peer is dead. Error texts are complete clauses that name the
 * broker and say what to check, because operators read them in alerts.
 *
 * From the bottom up: settings.c has the URL and the certificates, stream.c has TCP and TLS,
 * engine.c runs Proton and SASL on that stream, failover.c chooses between the primary and the
 * standby brokers, and link.c transfers the messages. terminus.c asks for a queue or a topic. That
 * file and rabbitmq.c reject the addresses at which messages would be lost. */
#pragma once

#include "base/lifetime.h"
#include "gateway/core/core.h"

/* The broker's address and our credentials, from the keys "broker" and "broker-*" of the node
 * configuration file. Any thread may use it. */
struct broker;
struct broker_link;

/* Validates the keys and reads the certificate files, without connecting. Returns X4_ECONFIG for
 * invalid settings. */
int broker_new(const struct gateway *g, struct broker **out, struct why *why);
void broker_free(struct broker **broker);
/* Returns the validity of our client certificate, and sets *file to its path. Without a
 * certificate, the lifetime has no end and *file is NULL. */
struct lifetime broker_certificate_lifetime(struct broker *broker, const char **file);

enum broker_role { BROKER_SENDER, BROKER_RECEIVER };

/* Connects, authenticates, and attaches to the address. A sender also waits for credit. Returns
 * early when g->stop becomes readable. Returns X4_ELOST if no broker has answered, so that none
 * has rejected anything. */
int broker_link_open(struct broker *broker, enum broker_role role, const char *address,
                     struct broker_link **out, struct why *why);
/* A received message that has not been accepted returns to the broker. *link may be NULL. */
void broker_link_close(struct broker_link **link);
/* Returns true if the address's kind or subscription in the settings has changed since the link was
 * opened. */
bool broker_link_is_outdated(const struct broker_link *link);
/* Returns the clock_ms() value at which the broker last sent anything, such as a heartbeat. */
int64_t broker_link_heard_at(const struct broker_link *link);
/* Returns the broker's "HOST:PORT" if it is a standby, or NULL for the primary. The text is valid
 * until broker_free(). */
const char *broker_link_standby(const struct broker_link *link);
/* Returns a sentence if this broker is known to lose messages, and otherwise NULL. */
const char *broker_link_warning(const struct broker_link *link);
/* Exchanges heartbeats until the clock_ms() value `until`; with 0 it does not wait. Call it every
 * second while the link is not otherwise used. Returns X4_ESTATE when g->stop becomes readable.
 * After any error, close the link. */
int broker_link_idle(struct broker_link *link, int64_t until, struct why *why);

/* Sends an encoded message and waits for its outcome. It does not end early for g->stop. Returns:
 *
 *   X4_OK      The broker has accepted the message, and is responsible for it.
 *   X4_ELIMIT  The message exceeds the broker's size limit. The link remains usable.
 *   X4_ESYNTAX The broker has rejected the message as invalid. The link remains usable.
 *   X4_EAGAIN  The broker has rejected or released the message. The link remains usable.
 *   X4_EBUSY   The broker certainly does not have the message. Close the link.
 *   otherwise  The broker may or may not have the message. Close the link. */
int broker_link_send(struct broker_link *link, struct slice message, struct why *why);
/* Makes broker_link_send() wait several times as long for an outcome, until one arrives within
 * broker-timeout again. The additional wait ends when g->stop becomes readable. */
void broker_link_expect_slow(struct broker_link *link);

/* Returns true if no retry can change this result of broker_link_send(). */
static inline bool broker_is_permanent(int error)
{
    return error == X4_ELIMIT || error == X4_ESYNTAX;
}

struct broker_delivery {
    struct slice octets; /* valid until broker_link_settle() or broker_link_close() */
    uint64_t size;       /* larger than octets.len if the rest was discarded */
};
/* Gives credit for one message, and waits for it. Keeps at most `max` of its octets. Returns
 * X4_ETIMEOUT if no complete message has arrived by `until`; the link then remains usable. Returns
 * X4_ESTATE when g->stop becomes readable. After any other error, close the link. */
int broker_link_receive(struct broker_link *link, size_t max, int64_t until,
                        struct broker_delivery *out, struct why *why);

/* The broker deletes an accepted message. It moves a rejected one to its dead-letter queue, if it
 * has one. */
enum broker_outcome { BROKER_ACCEPTED, BROKER_REJECTED };
/* Settles the received message. The credit for the next message goes out in the same write. */
int broker_link_settle(struct broker_link *link, enum broker_outcome outcome, struct why *why);
