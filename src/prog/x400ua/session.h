/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a command use its association like a function that returns when the answer is there. The
 * event loop runs only within these functions. */
#pragma once

#include "prog/x400ua/profile.h"

/* The exit statuses beyond those that x400ctl has too. */
enum { EXIT_NOTHING = 7, EXIT_IN_DOUBT = 8 };
enum { SESSION_ADDRESSES = 8 };

typedef void session_take_fn(void *ctx, const struct agent_answer *answer);

struct session {
    struct profile *profile;
    struct agent *agent;     /* for requests, after session_open() */
    struct arrival *arrival; /* that contents go to; NULL: none is expected */
    /* Set before session_open() to get deliveries; see struct agent_user. */
    bool (*delivered)(void *ctx, const struct agent_object *object);
    void *ctx;
    bool has_tls;
    bool is_interrupted; /* by SIGINT or SIGTERM */
    bool has_ended;
    bool is_serial; /* Operations must not overlap, as when the server has turned one down. */
    char end_text[LIMIT_EVENT_TEXT];
    int64_t error_code; /* of the last operation */
    char failure[LIMIT_EVENT_TEXT];

    /* The rest is private to session.c. */
    struct io *io;
    struct io_timer *timer;
    struct io_addr addresses[SESSION_ADDRESSES];
    unsigned address_count, addresses_tried;
    struct tls_bundle *trusted;
    struct tls_expected expected;
    struct agent_user user;
    session_take_fn *take;
    void *take_ctx;
    bool is_answered, is_notified, is_late, is_idling, is_denied;
    int status, end_status;
};

/* Binds, unless that has been done. Returns the exit status, after a message if it has failed. */
int session_open(struct session *s, enum agent_protocol protocol);
/* Binds to the same message store again after the end. False: see s->failure. */
bool session_rebind(struct session *s);
/* Lets all requests leave, and waits until the fetch with this tag, if there is one, is over. */
void session_await_arrival(struct session *s, struct arrival *tag);
/* Waits for the outcome of a request to the agent, whose return value is passed in. take, which may
 * be NULL, gets the answer if it is a success. Returns an exit status, and leaves it to the caller
 * to print s->failure. */
int session_await(struct session *s, int requested, session_take_fn *take, void *ctx);
/* Prints the failure of an operation that must not be repeated blindly: that subject, "the
 * message", was not done, "submitted", or that it may have been. Returns status or EXIT_IN_DOUBT.
 */
int session_complain(const struct session *s, int status, const char *subject, const char *done);
/* Waits for an alert or a delivery, and returns whether one has come. A negative time has no end,
 * and none runs out in the middle of a delivery. */
bool session_idle(struct session *s, int64_t ms);
void session_close(struct session *s);
