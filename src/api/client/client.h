/* SPDX-License-Identifier: Apache-2.0 */
/* The client of the API, for x400ctl, x400-admin and the gateways. A call is one HTTP request, to
 * the control socket of x400d or to the x400-admin of another site:
 *
 *     call = api_call_open(&request);
 *     api_call_write(call, piece);      for each piece of the body
 *     status = api_call_status(call);
 *     api_call_read(call, to, max);     until the answer ends
 *     api_call_close(&call);
 *
 * The functions block, so an event loop must not use them. Only part of each body is held in
 * memory. A call belongs to one thread; different threads may have calls at the same time. Most
 * callers need only api_json(), which performs all these steps. */
#pragma once

#include "base/buf.h"

#include <jansson.h>
#include <stdatomic.h>
#include <sys/types.h>

/* Loads libcurl. Call it once, before any thread uses the client. Returns NULL on success, or an
 * error message. */
const char *api_client_start(void);
void api_client_stop(void);

/* Keeps a connection open from one call to the next. It serves one call at a time. */
struct api_connection;
struct api_connection *api_connection_new(void);
void api_connection_free(struct api_connection **connection);

/* An x400-admin of another site, or a webhook. Certificates and key are in PEM. */
struct api_remote {
    const char *url;
    const char *proxy;              /* proxy URL; NULL: no proxy */
    struct slice certificates, key; /* empty: no client certificate */
    struct slice trusted;           /* CA certificates; empty: use the system's CAs */
    /* "trusted" is the server's own certificate, so the host name is not checked. */
    bool is_pinned;
    /* Set this from tls_machine_needs_1_3(), because libcurl overrides the host's TLS policy. */
    bool only_tls_1_3;
};

enum { API_HEADERS = 10, API_PARAMETERS = 3 };
struct api_header {
    const char *name, *value; /* omitted from the request if value is NULL */
};

/* Of the data that a request points to, only "connection" and "stopping" must remain valid after
 * api_call_open() returns. */
struct api_request {
    const char *method;
    /* Percent-encoded, such as "/v1/queue?limit=5". NULL: use the path in remote->url. */
    const char *target;
    /* If set, these are appended to the target. The client percent-encodes dn and parameters, but
     * not suffix. */
    const char *dn, *suffix;
    struct api_header parameters[API_PARAMETERS];
    json_t *json;                      /* the whole body, or NULL; the call takes the reference */
    size_t json_max;                   /* size limit of a JSON response; 0: 16 MiB */
    const char *socket;                /* path of x400d's control socket */
    const struct api_remote *remote;   /* if set, used instead of the socket */
    struct api_connection *connection; /* NULL: the call opens its own connection */
    struct api_header headers[API_HEADERS];
    int64_t length;              /* length of a body other than "json"; -1: unknown */
    int patience_s;              /* inactivity timeout; 0: no timeout */
    const atomic_bool *stopping; /* aborts the call when it becomes true; may be NULL */
    const char *problem;         /* not NULL: nothing is sent, and the call fails with this text */
    /* Called repeatedly while the call waits; returning false aborts it. May be NULL. */
    bool (*keep_waiting)(void *ctx);
    void (*closed)(void *ctx); /* called by api_call_close(); may be NULL */
    void *ctx;
};

struct api_call;
/* Returns NULL if out of memory. Callers need not check, because api_call_status() reports every
 * failure, including this one. */
struct api_call *api_call_open(const struct api_request *request);
/* Sends part of the body. Returns false if the call has failed or the server has already responded;
 * the caller should then stop writing. */
bool api_call_write(struct api_call *call, struct slice piece);
/* Ends the request body and waits for the response headers. Returns the HTTP status, or 0 if there
 * was no response. */
unsigned api_call_status(struct api_call *call);
/* Returns a response header, or NULL if it is absent. The value is valid until the next operation
 * on the call. */
const char *api_call_header(struct api_call *call, const char *name);
/* Returns the server's time from the header Date, in seconds since 1970, or -1 without that
 * header. */
int64_t api_call_date(struct api_call *call);
/* Returns the number of bytes read, 0 at the end of the response, or -1 if it was truncated. */
ssize_t api_call_read(struct api_call *call, void *to, size_t max);
/* Appends the rest of the response to a buffer. Returns false if the response was truncated or does
 * not fit. */
bool api_call_read_all(struct api_call *call, struct buf *to);
/* Parses the rest of the response. Returns NULL if it is truncated, too long or not JSON. */
json_t *api_call_read_json(struct api_call *call);
/* Waits for the next server-sent event, and sets *id. Returns the event's data (an empty string if
 * it is too long), or NULL at the end of the stream. */
const char *api_call_read_event(struct api_call *call, int64_t *id);
/* Returns the error message after one of the functions above has failed. */
const char *api_call_error(const struct api_call *call);
/* Returns the errno of a failure to connect, or 0 if there was no such failure. */
int api_call_connect_error(const struct api_call *call);
void api_call_close(struct api_call **call);

struct api_result {
    unsigned status; /* HTTP status; 0: no JSON response was received */
    bool is_unsent;  /* The request definitely did not reach the server. */
    char error[32];  /* the API's error code, such as "not-found" */
    char why[1024];  /* error message from the server, or the reason why there is no response */
};
/* Waits for the response and closes the call. Returns the body of a 2xx response, or NULL. */
json_t *api_call_finish(struct api_call **call, struct api_result *result);
/* Performs a whole request: api_call_open() followed by api_call_finish(). */
json_t *api_json(const struct api_request *request, struct api_result *result);

/* Appends text to a target, percent-encoded except for letters, digits, "-._" and those in keep. */
void api_escape(struct buf *target, struct slice text, const char *keep);
/* Appends "?name=value" or "&name=value" to a target; nothing if the value is NULL. */
void api_add_parameter(struct buf *target, const char *name, const char *value);
