/* SPDX-License-Identifier: Apache-2.0 */
/* Between the files of this room. A request is the connection's current HTTP request and, to the
 * backend, the reply. MHD has it freed (admin_completed()) when the answer has left or the client
 * has gone, which cannot happen while it is suspended: so a late answer always finds it. */
#pragma once

#include "api/server/admin.h"
#include "api/server/forwarded.h"
#include "base/list.h"
#include "clock/clock.h"
#include "io/background.h"

#include <microhttpd.h>

enum {
    ADMIN_BODY_MAX = 16 * 1024 * 1024, /* of a request; a submission's content is streamed */
    ADMIN_ENVELOPE_MAX = 8 * 1024 * 1024,
    ADMIN_TARGET_MAX = 48 * 1024, /* leaves a connection the memory for its parameters */
    ADMIN_STREAM_BLOCK = 64 * 1024,
    ADMIN_CONNECTIONS = 64,
    ADMIN_TURNED_AWAY = 16, /* besides: those that are being closed because they are too many */
    ADMIN_VIEWERS = 32,     /* of these, of clients that may only look */
    ADMIN_SILENT_MS = 30 * 1000, /* from connecting, or the last answer, to a request's head */
    ADMIN_USER_MAX = 320,        /* octets of the name of who asks */
    ADMIN_IDLE_S = 120,
    ADMIN_FOLLOW_BUFFER = 256 * 1024,
    ADMIN_FOLLOW_POLL_MS = 1000,
    ADMIN_FOLLOW_ALIVE_MS = 15000,
    ADMIN_UPLOAD_RETRY_MS = 5,
};

struct request;
typedef void admin_handler(struct request *request);

/* The function that answers a route. */
admin_handler *admin_handler_of(const struct api_route *route);
/* {schemas, routes} as JSON, which tools/api-schemas makes of api/spec/types. */
extern const char admin_schemas[];

/* What a handler is in the middle of. */
struct admin_reply {
    struct admin *admin;
    struct MHD_Connection *connection; /* NULL: a local request, see forwarded.c */
    struct MHD_Response *response;     /* the answer, when finished */
    unsigned status;
    bool finished;
    bool suspended;
    bool unconfirmed; /* the person has not lately given the password again */
    unsigned rights;  /* of who asks */
    char user[ADMIN_USER_MAX];
};

struct upload {
    struct buf line;  /* the envelope until its newline */
    void *submission; /* the backend's; NULL: none yet */
    bool waiting;     /* the backend takes no more for now */
};

struct request {
    struct admin_reply reply; /* first: admin_reply and request are cast into each other */
    const struct api_route *route;
    admin_handler *handler; /* called again if the request had to wait for another change */
    struct route_match match;
    json_t *described; /* what a local request was made from */
    struct buf body;
    struct upload upload;
    uint64_t digest; /* of envelope and content: see idempotency.c */
    bool dispatched;
    struct list link;         /* among admin->waiting, outdated or stalled */
    struct directory *before; /* of a change that runs */
    struct directory *after;
    struct {
        int64_t revision, until_ms;
    } outdated; /* while it is among admin->outdated */
};

struct admin {
    struct admin_params params;
    char *socket;
    struct MHD_Daemon *daemon;
    int epoll;            /* over MHD's own and wake: what the loop polls */
    int wake;             /* eventfd: a connection was resumed, which MHD itself does not signal */
    struct list waiting;  /* requests whose change waits for the one that runs */
    struct list outdated; /* those whose change waits for that of another node, oldest first */
    struct request *changing; /* NULL: none */
    struct background *background;
    struct list stalled; /* uploads that the backend takes no more of for now */
    int64_t next_retry_ms;
    struct list clients;
    unsigned viewers;   /* of these, may only look */
    unsigned connected; /* all clients */
    struct list followers;
    int64_t next_poll_ms;
    struct list local_requests; /* those whose answers can go on */
    admin_divert_fn *divert;
    void *divert_ctx;
    bool stopping;
};

/* The time for events, in milliseconds since 1970. */
int64_t admin_wall_ms(const struct admin *admin);
/* Resumes a connection and makes the loop come by. */
void admin_resume(struct admin *admin, struct MHD_Connection *connection);

/* ---- request.c: what handlers use ------------------------------------------------------------ */

/* NULL: not given. */
const char *request_param(const struct request *request, const char *name);
bool request_flag(const struct request *request, const char *name);
bool request_says_yes(const char *value);
/* "yes" must not pass for no. False after an error reply. */
bool request_check_flag(struct request *request, const char *name);
/* The default when absent; false after an error reply when it is not in min..max. */
bool request_int(struct request *request, const char *name, int64_t *value, int64_t min,
                 int64_t max);
/* The body as JSON (a new reference), NULL after an error reply. */
json_t *request_json(struct request *request);
/* The same, but anything else than an object is refused. */
json_t *request_json_object(struct request *request);
void request_refuse_json(struct request *request, const json_error_t *error);
bool request_is_json(const struct request *request);
void admin_request_free(struct request *request);
/* Lets stalled uploads try again, when it is time or now. */
void admin_retry_uploads(struct admin *admin, bool now);
enum MHD_Result admin_handle(void *ctx, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *data,
                             size_t *data_size, void **con_cls);
void admin_completed(void *ctx, struct MHD_Connection *connection, void **con_cls,
                     enum MHD_RequestTerminationCode why);

/* ---- clients.c ------------------------------------------------------------------------------- */

void admin_client_changed(void *ctx, struct MHD_Connection *connection, void **context,
                          enum MHD_ConnectionNotificationCode what);
/* A request has begun, or has been answered. */
void admin_client_asks(struct MHD_Connection *connection, bool asks);
/* MHD's URI callback, and whether the target that it saw last is beyond the limits. */
void *admin_client_names_target(void *ctx, const char *target, struct MHD_Connection *connection);
bool admin_client_target_is_too_long(struct MHD_Connection *connection);
/* Ends connections on which nothing is asked. */
void admin_clients_check(struct admin *admin);
/* When that is next to be done, clock_ms(); INT64_MAX: no connections. */
int64_t admin_clients_next_ms(const struct admin *admin);

/* ---- peer.c ---------------------------------------------------------------------------------- */

/* Whether the process on the other end can only look, whatever it asks. */
bool admin_peer_is_viewer(const struct admin *admin, struct MHD_Connection *connection);
/* Finds out who asks, for reply->user. False, with a reason for the caller: they lack one of these
 * rights. */
bool admin_peer_may(struct admin_reply *reply, unsigned rights, char *why, size_t size);
/* The same; false after an event and an error reply. */
bool request_admit(struct request *request, unsigned rights, const char *method, const char *path);

/* ---- programs.c ------------------------------------------------------------------------------ */

/* Whether the program that asks (API_PROGRAM) needs this request. If not, why says so. */
bool admin_program_may(const struct request *request, char *why, size_t size);
/* Checks that whoever asks may submit this envelope; false after an event and an error reply. */
bool admin_admit_originator(struct request *request, const json_t *envelope);

/* ---- reply.c --------------------------------------------------------------------------------- */

void admin_reply_response(struct admin_reply *reply, unsigned status, struct MHD_Response *response,
                          const char *content_type);
void admin_reply_text(struct admin_reply *reply, const char *content_type, struct slice text);
/* 422 with the list of errors. */
void admin_reply_errors(struct admin_reply *reply, const struct conf_errors *errors);
void admin_reply_status(struct admin_reply *reply, unsigned status, const char *error,
                        const char *message);

/* ---- forwarded.c ----------------------------------------------------------------------------- */

/* Finishes the reply of a request without a connection: with pieces, or else with text. */
void admin_local_finish(struct admin_reply *reply, unsigned status, const char *text,
                        const struct admin_pieces *pieces);
void admin_local_resume(struct admin_reply *reply);
/* Moves one such request on by one step, so that a long answer does not hold up the loop. */
void admin_local_run(struct admin *admin);

/* ---- change.c -------------------------------------------------------------------------------- */

/* True: another change runs. The request waits, and its handler is called again afterwards. */
bool admin_change_must_wait(struct request *request);
/* The change that ran is answered: the next one may. */
void admin_change_ended(struct request *request);
/* Lets outdated changes begin anew, or refuses them when their time is up. */
void admin_repeat_outdated(struct admin *admin);
/* Milliseconds until that is next to be done; INT64_MAX: there are none. */
int64_t admin_outdated_wait_ms(const struct admin *admin);

/* ---- etag.c ---------------------------------------------------------------------------------- */

/* The snapshot in force. */
struct directory *request_directory(const struct request *request);
/* The object that the path names, of the class that the route wants. NULL after 404. */
const struct conf_object *request_find_object(struct request *request);
/* The class in the parameter "class", or NULL if there is none. False after an error reply. */
bool request_class(struct request *request, const struct conf_class **class_);
/* If-Match and If-None-Match, about the object of the path or else the directory. False after 412.
 */
bool request_conditions_hold(struct request *request);

/* ---- submit.c -------------------------------------------------------------------------------- */

/* Octets of a submission; takes what it can and says how much is left in *size. */
void admin_upload_data(struct request *request, const char *data, size_t *size);
void admin_upload_abandon(struct request *request);

/* ---- idempotency.c --------------------------------------------------------------------------- */

/* Checks the header Idempotency-Key, and begins the digest. False after an error reply. */
bool admin_digest_envelope(struct request *request, const json_t *envelope);
void admin_digest_content(struct request *request, struct slice octets);

/* ---- follow.c -------------------------------------------------------------------------------- */

/* Wakes followers for which there is something. */
void admin_follow_run(struct admin *admin, bool now);

/* ---- handlers -------------------------------------------------------------------------------- */

#define ROUTE(method, path, right, body, answer, handler, ...) admin_handler handler;
#define CALL(...)
#include "api/spec/routes.inc"

/* False after the reply that the password must be given again. */
bool admin_confirm_request(struct request *request);
bool admin_confirm_change(struct request *request, const struct admin_change *change);

/* Starts the change that fn makes of the JSON body. fn runs beside the event loop. */
typedef int change_fn(const struct directory *from, const char *dn, const json_t *json,
                      struct directory **out, struct conf_errors *errors);
void admin_change_by_body(struct request *request, change_fn *fn);
