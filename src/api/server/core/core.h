/* SPDX-License-Identifier: Apache-2.0 */
/* What all of the server works with: a request, how it is read and answered, and its turn to change
 * the configuration. Nothing here calls a handler by name. Read reply.c first.
 *
 * A request is the connection's current HTTP request and, to the backend, the reply. MHD has it
 * freed (admin_completed()) when the answer has left or the client has gone, which cannot happen
 * while it is suspended: so a late answer always finds it. */
#pragma once

#include "api/server/core/backend.h"
#include "api/spec/spec.h"
#include "base/list.h"
#include "io/background.h"
#include "os/clock/clock.h"

#include <microhttpd.h>

enum {
    ADMIN_BODY_MAX = 16 * 1024 * 1024, /* of a request; a submission's content is streamed */
    ADMIN_ENVELOPE_MAX = 8 * 1024 * 1024,
    ADMIN_TARGET_MAX = 48 * 1024, /* leaves a connection the memory for its parameters */
    ADMIN_ANSWER_MAX = 1024 * 1024 * 1024,
    ADMIN_PIECE_MAX = 64 * 1024 * 1024,
    ADMIN_STREAM_BLOCK = 64 * 1024,
    ADMIN_CONNECTIONS = 64,
    ADMIN_VIEWERS = 32,     /* of these, of clients that may only look */
    ADMIN_TURNED_AWAY = 32, /* besides: those that are being closed because they are too many */
    ADMIN_REFUSED = 16,     /* of those, the newest, which are told why */
    ADMIN_SILENT_MS = 30 * 1000, /* from connecting, or the last answer, to a request's head */
    ADMIN_USER_MAX = 320,        /* octets of the name of who asks */
    /* Within a request. A client may write to a pager, or relay a download over a slow link. */
    ADMIN_IDLE_S = 3600,
    ADMIN_FOLLOW_BUFFER = 256 * 1024,
    ADMIN_FOLLOW_POLL_MS = 1000,
    ADMIN_FOLLOW_ALIVE_MS = 15000,
    ADMIN_UPLOAD_RETRY_MS = 5,
};

struct request;
typedef void admin_handler(struct request *request);

/* What a handler is in the middle of. */
struct admin_reply {
    struct admin *admin;
    struct MHD_Connection *connection; /* NULL: a local request, see forwarded.c */
    struct MHD_Response *response;     /* the answer, when finished */
    const char *flag;                  /* see admin_reply_set_flag(); may be NULL */
    unsigned status;
    bool finished;
    bool suspended;
    bool unconfirmed; /* the person has not lately given the password again */
    unsigned rights;  /* of who asks */
    char user[ADMIN_USER_MAX];
    char mailbox[ROUTE_DN_MAX + 1]; /* with API_TOKEN: the only mailbox that may be accessed */
};

struct upload {
    struct buf line;    /* the envelope until its newline */
    json_t *envelope;   /* the parsed line, until the backend has it */
    json_error_t error; /* why there is none */
    void *submission;   /* the backend's; NULL: none yet */
    bool waiting;       /* the backend takes no more for now */
};

struct request {
    struct admin_reply reply; /* first: admin_reply and request are cast into each other */
    const struct api_route *route;
    admin_handler *handler; /* called again if the request had to wait for another change */
    struct route_match match;
    json_t *described; /* what a local request was made from */
    struct buf body;
    struct admin_query query; /* A handler that needs its JSON later takes a reference. */
    struct buf answer;        /* as far as it is made, and not sent yet */
    /* Its done(), which is also that of a stream, is called when the request is freed. */
    struct admin_pieces pieces;
    struct admin_stream stream;
    uint64_t range_start, range_end; /* of the stream */
    struct upload upload;
    uint64_t digest; /* of envelope and content: see idempotency.c */
    bool dispatched;
    struct list link;         /* among admin->waiting, stalled or local_requests */
    struct directory *before; /* of a change that runs */
    struct directory *after;
    struct conf_errors errors; /* These two are the outcome of work on the thread. */
    int result;
    struct {
        int64_t revision, until_ms;
    } outdated; /* while it waits for the change of another node */
};

struct admin {
    struct admin_params params;
    char *socket;
    struct MHD_Daemon *daemon;
    int epoll;           /* over MHD's own and wake: what the loop polls */
    int wake;            /* eventfd: a connection was resumed, which MHD itself does not signal */
    struct list waiting; /* requests whose change waits for the one that runs */
    struct request *changing; /* NULL: none */
    struct background *background;
    struct list stalled; /* uploads that the backend takes no more of for now */
    int64_t next_retry_ms;
    int64_t next_due_request_ms; /* when to call the backend's due_request() again */
    struct list clients;
    unsigned viewers;   /* of these, may only look */
    unsigned connected; /* all clients that are served */
    struct list followers;
    int64_t next_poll_ms;
    struct list local_requests; /* those whose answers can go on */
    bool (*divert)(void *ctx, const struct api_route *route, struct admin_reply *reply);
    void *divert_ctx;
    int64_t token_epoch; /* the time of the start, plus the number of revocations since */
    bool stopping;
};

/* The time for events, in milliseconds since 1970. */
int64_t admin_wall_ms(const struct admin *admin);
/* Makes the loop come by. Any thread may call it. */
void admin_wake(void *admin);

/* ---- query.c: what handlers use -------------------------------------------------------------- */

/* The snapshot in force. */
struct directory *request_directory(const struct request *request);
/* The object that the path names, of the class that the route wants. NULL after 404. */
const struct conf_object *request_find_object(struct request *request);
/* The class in the parameter "class", or NULL if there is none. False after an error reply. */
bool request_class(struct request *request, const struct conf_class **class_);
/* NULL: not given. */
const char *request_param(const struct request *request, const char *name);
bool request_flag(const struct request *request, const char *name);
/* "yes" must not pass for no. False after an error reply. */
bool request_check_flag(struct request *request, const char *name);
/* The default when absent; false after an error reply when it is not in min..max. */
bool request_int(struct request *request, const char *name, int64_t *value, int64_t min,
                 int64_t max);
/* The body as JSON (a new reference), NULL after an error reply. */
json_t *request_json(struct request *request);
void request_refuse_json(struct request *request, const json_error_t *error);
bool request_is_json(const struct request *request);

/* ---- reply.c --------------------------------------------------------------------------------- */

void admin_reply_response(struct admin_reply *reply, unsigned status, struct MHD_Response *response,
                          const char *content_type);
/* Finishes with what is in request->answer. After an error of that, the connection is closed. */
void request_answer(struct request *request, unsigned status, const char *content_type);
void request_suspend(struct request *request);
/* The change that ran is answered: the next one may. */
void admin_change_ended(struct request *request);
/* 422 with the list of errors. */
void admin_reply_errors(struct admin_reply *reply, const struct conf_errors *errors);
void admin_reply_status(struct admin_reply *reply, unsigned status, const char *error,
                        const char *message);

/* ---- turns.c --------------------------------------------------------------------------------- */

/* True: another change runs. The request waits, and its handler is called again afterwards. */
bool admin_change_must_wait(struct request *request);
/* Lets the changes whose turn it is begin, and refuses those whose time is up. */
void admin_run_waiting(struct admin *admin);
/* Milliseconds until that is next to be done; INT64_MAX: there are none. */
int64_t admin_waiting_ms(const struct admin *admin);

/* ---- idempotency.c --------------------------------------------------------------------------- */

/* Checks the header Idempotency-Key, and begins the digest. False after an error reply. */
bool admin_digest_envelope(struct request *request, const json_t *envelope);
void admin_digest_content(struct request *request, struct slice octets);

/* ---- metrics.c ------------------------------------------------------------------------------- */

admin_handler admin_get_metrics;
