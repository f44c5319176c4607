/* SPDX-License-Identifier: Apache-2.0 */
/* A browser's request as a handler sees it, and the functions that find its handler, read its
 * headers and body, check the person's rights, and reply. If a handler replies more than once, the
 * first reply is used. */
#pragma once

#include "base/buf.h"
#include "io/io.h"
#include "prog/x400-admin/common/common.h"

enum { STREAM_BLOCK = 16 * 1024, UNSENT_MAX = 64 * 1024 * 1024 };

struct request;
/* Appends the next part of a response to request->unsent, and may block. Returns false after the
 * last part. Setting an error on the buffer aborts the response. */
typedef bool reply_more_fn(struct request *request);

/* The last verification of a token on a connection. */
struct verification {
    json_t *token; /* NULL: none */
    char digest[DIGEST_TEXT];
    int64_t time_ms;
};

struct request {
    struct console *console;
    const char *method;
    char *target; /* path and query as they were sent */
    char *path;   /* decoded */
    struct buf body;
    struct person person;
    char session[DIGEST_TEXT];    /* session key, or "" if there is no session */
    char from[IO_ADDR_TEXT];      /* the browser's address */
    bool by_proxy;                /* The request came through a trusted reverse proxy. */
    struct api_call *call;        /* a call to x400d or a peer, which ends with the request */
    json_t *token;                /* the verified Token of an application, or NULL */
    struct verification verified; /* outlasts the request */
    bool is_token_presumed;       /* see bearer_presume() */
    struct limiter_slot *sandbox_slot, *application_sandbox_slot; /* held during a sandbox's job */

    /* The state of a streamed response. These members are released with the request. */
    struct buf unsent;
    reply_more_fn *more;
    bool needs_chunks; /* Only the chunked encoding would show that the response is complete. */
    struct limiter_slot *slot;
    void *state;                          /* the handler's private data, from malloc() */
    void (*end)(struct request *request); /* releases the resources in "state"; may be NULL */

    const struct handler *handler;
    const struct api_route *route; /* set for requests to /api/ */
    struct MHD_Connection *connection;
    struct MHD_Response *response;
    unsigned status;   /* 0: not answered yet */
    uint64_t received; /* bytes of the body received so far */
    size_t held;       /* bytes of the body that are counted in console->held */
};

/* A row of handlers.c. */
struct handler {
    const char *method; /* NULL: any */
    const char *path;   /* if it ends with '/', also all paths below it */
    unsigned rights;    /* required rights; 0: no sign-in is required */
    uint64_t body_max;
    void (*answer)(struct request *request); /* called when the whole body has arrived */
    /* Set both of these callbacks or neither. If they are set, the body is streamed to take()
     * instead of being buffered. */
    void (*begin)(struct request *request);
    void (*take)(struct request *request, struct slice piece);
    bool accepts_tokens; /* If set, a valid token replaces the required rights. */
};

/* Returns the first matching row, or NULL. The table ends with a row that has no path. */
const struct handler *handler_find(const struct handler *table, const char *method,
                                   const char *target);

/* These return NULL if the header, parameter or cookie is absent. */
const char *request_header(const struct request *request, const char *name);
const char *request_parameter(const struct request *request, const char *name);
const char *request_cookie(const struct request *request, const char *name);
/* Returns Content-Length, or -1 if the body comes in chunks. */
int64_t request_length(const struct request *request);
/* Returns the body as a new JSON object. If it is not a JSON object, sends an error reply and
 * returns NULL. */
json_t *request_json(struct request *request);
/* If the user lacks the rights, sends an error reply and returns false. */
bool request_may(struct request *request, unsigned rights);
void request_log_denial(struct request *request);
/* These take a slot for a large transfer as request->slot, unless the request already has one. They
 * return false if none is available. */
bool request_reserve_upload(struct request *request);
bool request_reserve_download(struct request *request);
/* Returns true if the client has closed the connection, or the server is stopping. */
bool request_is_abandoned(const struct request *request);

/* Takes ownership of body. */
void reply_json(struct request *request, unsigned status, json_t *body);
/* Replies with {error, message}, the same error format that x400d uses. */
void reply_error(struct request *request, unsigned status, const char *error, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));
/* Replies with status 400, 403, 404 or 413, and names the offending field or parameter in "where".
 */
void reply_field_error(struct request *request, unsigned status, const char *field,
                       const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Discards the reply that has been made, so that the handler can make another. */
void reply_discard(struct request *request);
/* Replies with 429 when a concurrency limit is reached. "what" names the limited resource. */
void reply_busy(struct request *request, const char *what);
void reply_octets(struct request *request, unsigned status, const char *type, struct slice octets);
/* Takes ownership of fd. */
void reply_file(struct request *request, const char *type, int fd, uint64_t size);

/* Replies with status 200 and the contents of request->unsent. */
void reply_unsent(struct request *request, const char *type);
/* Streams the contents of request->unsent, and calls more() to refill it. length is -1 if
 * unknown. */
void reply_stream(struct request *request, unsigned status, const char *type, int64_t length,
                  reply_more_fn *more);
/* HTTP/1.0, which nginx uses by default, has no chunks, so a truncated download would look
 * complete. This collects the stream in a file, and replaces the reply with one of known length,
 * or with an error. */
void reply_from_spool(struct request *request);
/* Adds a header to the reply that one of the functions above has made. */
void reply_header(struct request *request, const char *name, const char *value);
