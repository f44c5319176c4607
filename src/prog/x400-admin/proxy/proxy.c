/* SPDX-License-Identifier: Apache-2.0 */
/* The reverse proxy of x400-admin. It checks that the user may make an API request, forwards the
 * request to x400d or to a peer (the console of another MTA), and streams the response back with a
 * content type that the browser will not execute. */
#include "prog/x400-admin/proxy/proxy.h"

#include "api/spec/headers.h"
#include "api/spec/spec.h"
#include "conf/document/document.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/http/http.h"
#include "prog/x400-admin/upstream/upstream.h"

#include <microhttpd.h>
#include <stdlib.h>

enum { PEER_TIMEOUT_S = 10 };
/* x400d checks and compacts the whole database before it starts to send a backup. */
enum { BACKUP_TIMEOUT_S = 3600 };

bool proxy_open(struct request *r, struct api_request params)
{
    api_call_close(&r->call);
    if (!request_may(r, API_VIEW)) {
        json_decref(params.json);
        return false;
    }
    r->call = call_open(r->console, &r->person, params);
    if (!r->call)
        reply_busy(r, "requests");
    return r->call != NULL;
}

bool proxy_pass_block(struct request *r)
{
    uint8_t block[STREAM_BLOCK];
    const ssize_t got = api_call_read(r->call, block, sizeof(block));

    if (got < 0)
        buf_fail(&r->unsent, X4_ENET);
    else
        buf_append(&r->unsent, block, (size_t)got);
    return got > 0;
}

/* No browser may run or render what comes from a message or a peer, whatever type it claims.
 * Returns the type if it is a harmless one, or NULL if the answer has to be a download. */
static const char *harmless_type(const char *type)
{
    static const char *const types[] = {"application/json", "text/plain; charset=utf-8", NULL};

    for (const char *const *t = types; type && *t; t++) {
        if (strncmp(type, *t, strcspn(*t, ";")) == 0)
            return *t;
    }
    return NULL;
}

static void pass_answer(struct request *r, unsigned status)
{
    static const char *const passed[] = {"ETag",
                                         "Content-Range",
                                         "Accept-Ranges",
                                         "Retry-After",
                                         "X400-Incomplete",
                                         API_HEADER_REPLAYED,
                                         API_HEADER_IN_DOUBT};
    struct api_call *call = r->call;
    const char *type = harmless_type(api_call_header(call, "Content-Type"));
    const char *length = api_call_header(call, "Content-Length");

    if (r->status)
        return;
    reply_stream(r, status, type ? type : "application/octet-stream",
                 length ? strtoll(length, NULL, 10) : -1, proxy_pass_block);
    for (size_t i = 0; r->response && i < sizeof(passed) / sizeof(passed[0]); i++)
        reply_header(r, passed[i], api_call_header(call, passed[i]));
    if (!type)
        reply_header(r, "Content-Disposition", "attachment");
}

void proxy_answer(struct request *r)
{
    const unsigned status = api_call_status(r->call);

    /* A user expects to see the effect of an action at once. */
    if (!status || (strcmp(r->method, "GET") != 0 && !r->token))
        poller_poll_soon(r->console->poller);
    if (status)
        pass_answer(r, status);
    else
        reply_error(r, MHD_HTTP_SERVICE_UNAVAILABLE, "mta-down", "x400d is not responding: %s",
                    api_call_error(r->call));
}

void proxy_answer_change(struct request *r)
{
    struct api_result ignored;

    if (api_call_status(r->call) / 100 == 2)
        account_sync_fetch(r->console, &ignored);
    proxy_answer(r);
}

const struct api_route *proxy_find_route(struct request *r, const char *target)
{
    char *path = syntax_path(target);
    struct route_match match;
    bool other_method = false;
    const struct api_route *route =
        path ? api_route_find(r->method, path, &match, &other_method) : NULL;

    free(path);
    if (route && route->answer != API_ANSWER_EVENTS)
        return route;
    if (route) /* Each stream would occupy one of the few connections of x400d. */
        reply_error(r, MHD_HTTP_NOT_FOUND, "not-found", "events are streamed at /live");
    else if (other_method)
        reply_error(r, MHD_HTTP_METHOD_NOT_ALLOWED, "method", "method not allowed for this path");
    else
        reply_error(r, MHD_HTTP_NOT_FOUND, "not-found",
                    "unknown API path; see /api/v1%s/openapi.json",
                    r->handler->accepts_tokens ? "/mail" : "");
    return NULL;
}

/* This limit is only rough, because x400d applies the exact ones. */
static uint64_t body_max(const struct api_route *route)
{
    enum { UNEXPECTED_BODY_MAX = 1024 };

    if (route->body == API_BODY_NONE)
        return UNEXPECTED_BODY_MAX;
    return route->body == API_BODY_SUBMISSION ? UINT64_MAX : CONF_FILE_MAX;
}

void proxy_begin(struct request *r)
{
    static const char *const passed[] = {"Content-Type", "If-Match", "If-None-Match", "Range",
                                         "Idempotency-Key"};
    struct api_request params = {
        .method = r->method, .target = r->target + strlen("/api"), .length = request_length(r)};

    for (size_t i = 0; i < sizeof(passed) / sizeof(passed[0]); i++)
        params.headers[i] = (struct api_header){passed[i], request_header(r, passed[i])};
    r->route = proxy_find_route(r, params.target);
    if (r->route && strcmp(r->route->path, "/v1/backup") == 0)
        params.patience_s = BACKUP_TIMEOUT_S;
    if (r->route && request_may(r, r->route->rights) && validate_length(r, body_max(r->route)))
        proxy_open(r, params);
}

void proxy_take(struct request *r, struct slice piece)
{
    if (validate_length(r, body_max(r->route)))
        api_call_write(r->call, piece);
}

void proxy_end(struct request *r)
{
    if (r->route->rights & API_CONFIGURE)
        proxy_answer_change(r);
    else
        proxy_answer(r);
}

/* step is "/NAME", percent-encoded. */
static const struct conf_object *find_peer(const struct conf_console *conf, struct slice step)
{
    char *encoded = slice_strdup(step), *name = encoded ? syntax_path(encoded) : NULL;
    const struct conf_object *peer = NULL;

    for (size_t i = 0; name && i < conf->peer_count; i++) {
        if (strcmp(conf_str(&conf->peers[i], "name"), name + 1) == 0)
            peer = &conf->peers[i];
    }
    free(name);
    free(encoded);
    return peer;
}

static void ask_peer(struct request *r, const struct conf_object *peer, const char *rest)
{
    const struct api_request request = {"GET", "/api", .suffix = rest,
                                        .patience_s = PEER_TIMEOUT_S};
    const char *name = conf_str(peer, "name");
    unsigned status;

    r->call = call_peer(r->console, &r->person, peer, request);
    status = api_call_status(r->call);
    /* Do not forward a peer's 401 or 403 unchanged: the front end would assume that it came from
     * this console, and prompt for the password. */
    if (status == MHD_HTTP_UNAUTHORIZED)
        reply_error(r, MHD_HTTP_BAD_GATEWAY, "peer-down",
                    "%s has no account for this console's certificate", name);
    else if (status == MHD_HTTP_FORBIDDEN)
        reply_error(r, status, "denied", "%s denied the request", name);
    else if (status)
        pass_answer(r, status);
    else if (!r->call)
        reply_busy(r, "requests");
    else
        reply_error(r, MHD_HTTP_BAD_GATEWAY, "peer-down", "%s is not responding: %s", name,
                    api_call_error(r->call));
}

void proxy_to_peer(struct request *r)
{
    const char *step = r->target + strlen("/peers");
    const size_t len = 1 + strcspn(step + 1, "/?");
    const struct conf_object *peer = find_peer(&r->console->conf, slice_make(step, len));
    const struct api_route *route = peer ? proxy_find_route(r, step + len) : NULL;

    if (!peer)
        reply_error(r, MHD_HTTP_NOT_FOUND, "not-found", "peer console not found");
    else if (route && route->rights != API_VIEW)
        reply_error(r, MHD_HTTP_FORBIDDEN, "denied",
                    "access to a peer console is limited to the viewer role");
    else if (route)
        ask_peer(r, peer, step + len);
}
