/* SPDX-License-Identifier: Apache-2.0 */
/* A browser's request as a handler sees it, and the functions that find its handler, read its
 * headers and body, check the person's rights, and reply. If a handler replies more than once, the
 * first reply counts. */
#pragma once

#include "base/buf.h"
#include "io/io.h"
#include "prog/x400-admin/common/common.h"

enum { STREAM_BLOCK = 16 * 1024, UNSENT_MAX = 64 * 1024 * 1024 };

struct request;
/* Appends the next part of an answer to request->unsent, and may wait for it. Returns false if that
 * was the last. An error of the buffer breaks the answer off. */
typedef bool reply_more_fn(struct request *request);

struct request {
    struct console *console;
    const char *method;
    char *target; /* path and query as they were sent */
    char *path;   /* decoded */
    struct buf body;
    struct person person;
    char session[DIGEST_TEXT]; /* the key of its session; "": none */
    char from[IO_ADDR_TEXT];   /* the browser's address */
    bool by_proxy;             /* It came through a reverse proxy that we trust. */
    struct api_call *call;     /* a call to x400d or a peer, which ends with the request */

    /* For an answer that takes long. All of it is released with the request. */
    struct buf unsent;
    reply_more_fn *more;
    struct limiter_slot *slot;
    void *state;                          /* the handler's own, from malloc() */
    void (*end)(struct request *request); /* releases what that holds; may be NULL */

    const struct handler *handler;
    const struct api_route *route; /* of a request to /api/ */
    struct MHD_Connection *connection;
    struct MHD_Response *response;
    unsigned status;   /* 0: not answered yet */
    uint64_t received; /* octets of the body */
    size_t held;       /* how many of them count toward console->held */
};

/* A row of handlers.c. */
struct handler {
    const char *method; /* NULL: any */
    const char *path;   /* if it ends with '/', also all paths below it */
    unsigned rights;    /* 0: it is open to those who have not signed in */
    uint64_t body_max;
    void (*answer)(struct request *request); /* called when the whole body has come */
    /* A handler has both of these or neither. With them the body is not collected, but passed on as
     * it comes. */
    void (*begin)(struct request *request);
    void (*take)(struct request *request, struct slice piece);
};

/* Returns the first row that fits, or NULL. The table ends with a row that has no path. */
const struct handler *handler_find(const struct handler *table, const char *method,
                                   const char *target);

/* These return NULL for what the request does not have. */
const char *request_header(const struct request *request, const char *name);
const char *request_parameter(const struct request *request, const char *name);
const char *request_cookie(const struct request *request, const char *name);
/* Returns Content-Length, or -1 if the body comes in chunks. */
int64_t request_length(const struct request *request);
/* Returns the body as a new JSON object. If the body is not one, this replies with an error and
 * returns NULL. */
json_t *request_json(struct request *request);
/* If the person lacks the rights, this replies with a refusal and returns false. */
bool request_may(struct request *request, unsigned rights);

/* Takes the reference of body. */
void reply_json(struct request *request, unsigned status, json_t *body);
/* Replies with {error, message}, the form that errors of x400d have. */
void reply_error(struct request *request, unsigned status, const char *error, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));
/* Replies with 429, because there are too many of something at once. */
void reply_busy(struct request *request, const char *what);
void reply_octets(struct request *request, unsigned status, const char *type, struct slice octets);
/* Takes over fd. */
void reply_file(struct request *request, const char *type, int fd, uint64_t size);

/* Replies with 200 and what is in request->unsent. */
void reply_unsent(struct request *request, const char *type);
/* Replies with what request->unsent has, and more() adds. length is -1 if it is not known. */
void reply_stream(struct request *request, unsigned status, const char *type, int64_t length,
                  reply_more_fn *more);
/* Adds a header to the reply that one of the functions above has made. */
void reply_header(struct request *request, const char *name, const char *value);
