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
 * The functions wait, so they are not for an event loop. They hold only a piece of either body in
 * memory. A call belongs to one thread; different threads may have calls at the same time. Most
 * callers need only api_json(), which takes all these steps. */
#pragma once

#include "base/buf.h"

#include <jansson.h>
#include <stdatomic.h>
#include <sys/types.h>

/* Loads libcurl; call it once, before the first call and before any thread uses the client. Returns
 * NULL, or what went wrong. */
const char *api_client_start(void);
void api_client_stop(void);

/* Keeps a connection open from one call to the next. It serves one call at a time. */
struct api_connection;
struct api_connection *api_connection_new(void);
void api_connection_free(struct api_connection **connection);

/* An x400-admin of another site, or a webhook. Certificates and key are in PEM. */
struct api_remote {
    const char *url;
    const char *proxy;              /* the URL of one; NULL: none */
    struct slice certificates, key; /* empty: we show none */
    struct slice trusted;           /* empty: the system's authorities */
    bool is_pinned;    /* trusted is the server's own certificate, good under any name */
    bool only_tls_1_3; /* Pass on tls_machine_needs_1_3(), since libcurl overrides the machine. */
};

enum { API_HEADERS = 10, API_PARAMETERS = 3 };
struct api_header {
    const char *name, *value; /* without a value it is left out */
};

/* Of all that this points to, only the members connection and stopping have to outlive
 * api_call_open(). */
struct api_request {
    const char *method;
    const char *target; /* "/v1/queue?limit=5", percent-encoded; NULL: as in a remote's URL */
    /* These are appended to the target if they are set, and encoded here except for the suffix. */
    const char *dn, *suffix;
    struct api_header parameters[API_PARAMETERS];
    json_t *json;                      /* the whole body, or NULL; the call takes the reference */
    size_t json_max;                   /* octets of an answer that is read as JSON; 0: 16 MiB */
    const char *socket;                /* of x400d, or */
    const struct api_remote *remote;   /* else the x400-admin to call */
    struct api_connection *connection; /* NULL: the call has one of its own */
    struct api_header headers[API_HEADERS];
    int64_t length;              /* of any other body; -1: not known */
    int patience_s;              /* how long the server may be silent; 0: for ever */
    const atomic_bool *stopping; /* ends the waiting when it becomes true; may be NULL */
    const char *problem;         /* not NULL: nothing is sent, and the call fails with this text */
    void (*closed)(void *ctx);   /* called by api_call_close(); may be NULL */
    void *ctx;
};

struct api_call;
/* NULL: out of memory. Every failure, that one too, shows in api_call_status(). */
struct api_call *api_call_open(const struct api_request *request);
/* Returns false if the rest of the body is of no use, because the call has failed or the server has
 * answered already. */
bool api_call_write(struct api_call *call, struct slice piece);
/* Ends the body, and waits for the head of the answer. Returns its HTTP status, or 0 if none came.
 */
unsigned api_call_status(struct api_call *call);
/* A header of the answer, valid until the next function is called; NULL: absent. */
const char *api_call_header(struct api_call *call, const char *name);
/* Returns the server's time from the header Date, in seconds since 1970, or -1 without that
 * header. */
int64_t api_call_date(struct api_call *call);
/* Returns the number of octets, 0 at the end of the answer, or -1 if it was broken off. */
ssize_t api_call_read(struct api_call *call, void *to, size_t max);
/* Appends the rest of the answer. Returns false if it was broken off or does not fit. */
bool api_call_read_all(struct api_call *call, struct buf *to);
/* The rest of the answer. NULL: it was broken off, is too long, or is not JSON. */
json_t *api_call_read_json(struct api_call *call);
/* Waits for the next server-sent event, and sets *id. Returns its data, which is empty if it is too
 * long, or NULL when api_call_read() has no more. */
const char *api_call_read_event(struct api_call *call, int64_t *id);
/* Why one of the functions above has failed, for people. */
const char *api_call_error(const struct api_call *call);
/* Returns the errno of a failure to connect, or 0 if there was no such failure. */
int api_call_connect_error(const struct api_call *call);
void api_call_close(struct api_call **call);

struct api_result {
    unsigned status; /* 0: no answer has come, or none in JSON */
    bool is_unsent;  /* The server certainly has not got the request. */
    char error[32];  /* of a refusal, such as "not-found" */
    char why[1024];  /* its message, or why there is no answer */
};
/* Waits for the answer, and closes the call. Returns the answer if it is a success, or else NULL.
 */
json_t *api_call_finish(struct api_call **call, struct api_result *result);
/* Opens a call and finishes it. */
json_t *api_json(const struct api_request *request, struct api_result *result);

/* Appends text to a target, percent-encoded except for letters, digits, "-._" and those in keep. */
void api_escape(struct buf *target, struct slice text, const char *keep);
/* Appends "?name=value" or "&name=value" to a target; nothing if the value is NULL. */
void api_add_parameter(struct buf *target, const char *name, const char *value);
