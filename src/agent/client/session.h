/* SPDX-License-Identifier: Apache-2.0 */
/* A blocking interface to an agent: each function returns when the server has answered. The event
 * loop runs only inside these functions. */
#pragma once

#include "agent/client/account.h"

/* The status codes of the session functions. x400ua uses the same numbers as exit statuses. */
enum {
    SESSION_DONE,
    SESSION_REFUSED,
    SESSION_UNREACHABLE = 3,
    SESSION_DENIED,
    SESSION_CONFIG,
    SESSION_TEMPORARY
};
enum { SESSION_ADDRESSES = 8 };

typedef void session_result_fn(void *ctx, const struct agent_answer *answer);

struct session {
    const struct account *account;
    struct agent *agent; /* used to make requests; valid after session_open() */
    /* The tag that is passed to content() if the operation has no tag of its own. NULL if no such
     * content is expected. */
    void *arrival;
    /* Receives the next part of a content. Returning false aborts the association. */
    bool (*content)(void *ctx, void *tag, struct slice octets);
    void (*fetched)(void *ctx, void *tag, const struct agent_answer *answer);
    /* Set before session_open() to get deliveries; see struct agent_user. */
    bool (*delivered)(void *ctx, const struct agent_object *object);
    void (*discarded)(void *ctx, const char *why);
    /* Optional. Called several times a second while a function waits. Returning false aborts the
     * association. */
    bool (*keep_waiting)(void *ctx);
    void *ctx;
    bool handles_signals;
    bool is_denied; /* The server has rejected the bind permanently. */
    bool has_tls;
    int64_t bind_ms;     /* how long it took to connect and bind */
    bool is_interrupted; /* SIGINT or SIGTERM was received. */
    bool has_ended;
    /* Only one operation may be outstanding, for example because the server has rejected a
     * concurrent fetch. */
    bool is_serial;
    char end_text[LIMIT_EVENT_TEXT];
    int64_t error_code; /* the server's error code for the last operation */
    /* The last error message, or the reason why a successful fetch returned no object. */
    char failure[LIMIT_EVENT_TEXT];

    /* The rest is private to session.c. */
    struct io *io;
    struct io_timer *timer, *tick;
    int64_t unwanted_ms; /* how long the session has been waiting since it was asked to stop */
    struct io_addr addresses[SESSION_ADDRESSES];
    unsigned address_count, addresses_tried;
    struct tls_bundle *trusted, *identity;
    struct tls_expected expected;
    char server_name[TLS_TEXT]; /* the name to send for SNI, or empty */
    struct agent_user user;
    session_result_fn *take;
    void *take_ctx;
    bool is_answered, is_notified, is_late, is_idling, is_submitting;
    int status, end_status;
};

/* Connects and binds. The caller must call session_close() even if this function fails. */
int session_open(struct session *s, enum agent_protocol protocol);
/* Binds to the same message store again after the association has ended. Returns false on failure,
 * with a message in s->failure. */
bool session_rebind(struct session *s);
/* Sends all pending requests. If *is_awaited is set, waits until the fetched() callback clears it
 * or the association ends. */
void session_await_arrival(struct session *s, bool *is_awaited);
/* Waits for the outcome of an operation. requested is the return value of the agent function that
 * started it. On success, the answer is passed to the callback, which may be NULL. Returns a status
 * code; the caller is responsible for printing s->failure. */
int session_await(struct session *s, int requested, session_result_fn *take, void *ctx);
/* Submits a message. On success, *submitted is an object with "mts-id" and "submitted-ms". */
int session_submit(struct session *s, const struct mts_envelope *envelope,
                   const struct ipm_source *content, json_t **submitted);
/* Waits for an alert or a delivery, and returns true if either has arrived. A negative ms waits
 * indefinitely. */
bool session_idle(struct session *s, int64_t ms);
void session_close(struct session *s);
