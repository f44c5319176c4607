/* SPDX-License-Identifier: Apache-2.0 */
/* An authenticated AMQP connection: Proton's protocol engine on a stream. Its user creates sessions
 * and links with Proton's functions, and calls engine_exchange() until their state has changed. */
#pragma once

#include "prog/x400swim/broker/stream.h"

#include <proton/connection_driver.h>
#include <proton/engine.h>

struct engine {
    struct broker *broker;
    struct stream stream;
    pn_connection_driver_t driver;
    /* The user sets this to its link. The end of that link or its session is then a failure. A
     * sender gives each of its deliveries a context, to tell them from those of the broker. */
    pn_link_t *link;
    int64_t next_timer_ms;    /* when Proton has to send a heartbeat; 0 if unknown */
    int64_t heard_at;         /* when the broker last sent anything */
    int64_t partial_frame_at; /* when input last arrived that did not complete a frame */
    /* The first failure. It is permanent, and nothing is read or written afterwards. */
    int error;
    struct why why;
    /* While the connection is open, a failure concerns only the address. Its cause is then
     * FAULT_TARGET, for a source too. */
    bool is_open;
    bool is_unresponsive; /* The user sets this if the broker has left a request unanswered. */
};

/* These three return e->error. Call engine_close() even if engine_open() has failed. If the
 * container-id is empty, a random one is used. */
int engine_open(struct engine *e, struct endpoint endpoint, const char *container);
/* Writes what Proton has to send. */
int engine_flush(struct engine *e);
/* Flushes, waits until `until` for input, processes at most PIECE octets of it, and attends to the
 * heartbeats. It is not an error if nothing arrives. Returns X4_ESTATE if `stop` is readable; this
 * is not a failure of the connection. */
int engine_exchange(struct engine *e, int stop, int64_t until);
/* Closes the connection, and waits briefly for the broker's reply. */
void engine_close(struct engine *e);
/* Returns true once the broker has accepted the address of e->link. */
bool engine_is_attached(const struct engine *e);

/* Records a failure, unless there is one already, and returns e->error. The text continues the
 * words "the broker HOST:PORT". */
int engine_fail(struct engine *e, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* The same for an AMQP error. `event` says what the broker has done. The advice applies unless the
 * kind of error suggests a better one. */
int engine_fail_with(struct engine *e, const char *event, pn_condition_t *condition,
                     const char *advice);

/* Returns a text from the properties of the broker's open frame, such as "product", or nothing. */
struct slice engine_broker_property(const struct engine *e, const char *name);
