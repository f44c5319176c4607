/* SPDX-License-Identifier: Apache-2.0 */
/* A browser's request, as a handler sees it. Each connection has a thread, so a handler may wait.
 * It answers with one reply_*(); of several the first counts. */
#pragma once

#include "base/buf.h"
#include "io/io.h"
#include "prog/x400-admin/common/common.h"

#include <sys/types.h>

struct request {
    struct console *console;
    const char *method;
    char *target; /* path and query as they were sent */
    char *path;   /* decoded */
    struct buf body;
    struct person person;
    char session[DIGEST_TEXT]; /* its key; "": none */
    char from[IO_ADDR_TEXT];   /* the browser's address */
    bool by_proxy;             /* it came through a proxy that is believed */
    struct api_call *call;     /* is ended with the request */

    const struct handler *handler;
    const struct api_route *route; /* below /api */
    struct MHD_Connection *connection;
    struct MHD_Response *response;
    unsigned status;   /* 0: not answered yet */
    uint64_t received; /* octets of the body */
    size_t held;       /* those of them that count as being in memory */
};

/* A row of handlers.c. */
struct handler {
    const char *method; /* NULL: any */
    const char *path;   /* with '/' at its end: all below */
    unsigned rights;    /* 0: also before sign-in */
    uint64_t body_max;
    void (*answer)(struct request *request); /* when the body is there */
    /* Both or none: the body is not kept, but passed on as it comes. */
    void (*begin)(struct request *request);
    void (*take)(struct request *request, struct slice piece);
};

/* NULL: none. */
const struct handler *handler_find(const struct handler *table, const char *method,
                                   const char *target);

/* NULL: absent. */
const char *request_header(const struct request *request, const char *name);
const char *request_parameter(const struct request *request, const char *name);
const char *request_cookie(const struct request *request, const char *name);
/* Content-Length; -1: the body comes in chunks. */
int64_t request_length(const struct request *request);
/* The body as an object, a new reference. NULL after a reply. */
json_t *request_json(struct request *request);
/* False after a reply and an event. */
bool request_may(struct request *request, unsigned rights);

/* Takes the reference of body. */
void reply_json(struct request *request, unsigned status, json_t *body);
/* {error, message}, as x400d's. */
void reply_error(struct request *request, unsigned status, const char *error, const char *format,
                 ...) __attribute__((format(printf, 4, 5)));
/* 429: too much of something at once. */
void reply_busy(struct request *request, const char *what);
void reply_octets(struct request *request, unsigned status, const char *type, struct slice octets);
/* Takes over fd. */
void reply_file(struct request *request, const char *type, int fd, uint64_t size);

struct reply_stream {
    int64_t length; /* -1: not known */
    /* Waits for octets and returns their number; 0: the end; negative: broken off. */
    ssize_t (*read)(void *ctx, void *to, size_t max);
    void (*end)(void *ctx);
    void *ctx;
};
void reply_stream(struct request *request, unsigned status, const char *type,
                  const struct reply_stream *stream);
/* After one of the above. */
void reply_header(struct request *request, const char *name, const char *value);
