/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the API calls of x400-admin to x400d and to peers (the consoles of other MTAs). It tells
 * x400d on whose behalf a call is made, and limits how many calls are under way for one person or
 * to one peer. */
#include "prog/x400-admin/upstream/call.h"

#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/https/https.h"

#include <assert.h>
#include <stdlib.h>

enum { USER_TIMEOUT_S = 120, OWN_TIMEOUT_S = 5, IDLE_MAX = 16 };

/* The resources that a call holds until it is closed. Either may be NULL. */
struct call_resources {
    struct limiter_slot *slot;
    struct api_connection *connection;
};

/* A connection is opened only if none is idle, so the limits on calls also limit connections. */
static struct {
    pthread_mutex_t lock;
    struct api_connection *connections[IDLE_MAX];
    size_t count;
} idle = {PTHREAD_MUTEX_INITIALIZER};

static struct api_connection *take_connection(void)
{
    struct api_connection *connection;

    pthread_mutex_lock(&idle.lock);
    connection = idle.count ? idle.connections[--idle.count] : NULL;
    pthread_mutex_unlock(&idle.lock);
    return connection ? connection : api_connection_new();
}

static void return_connection(struct api_connection *connection)
{
    pthread_mutex_lock(&idle.lock);
    if (connection && idle.count < IDLE_MAX)
        idle.connections[idle.count++] = connection;
    else
        api_connection_free(&connection);
    pthread_mutex_unlock(&idle.lock);
}

void call_close_idle_connections(void)
{
    pthread_mutex_lock(&idle.lock);
    while (idle.count)
        api_connection_free(&idle.connections[--idle.count]);
    pthread_mutex_unlock(&idle.lock);
}

static void release_resources(void *ctx)
{
    struct call_resources *held = ctx;

    return_connection(held->connection);
    limiter_release(held->slot);
    free(held);
}

/* limiter is NULL for the console's own requests. They are small, and must not queue behind the
 * requests of users. */
static struct api_call *open_limited(struct console *console, struct limiter *limiter,
                                     const char *owner, struct api_request request)
{
    struct call_resources *held = calloc(1, sizeof(*held));
    struct api_call *call;

    if (held && limiter)
        held->slot = limiter_acquire(limiter, owner);
    if (!held || (limiter && !held->slot)) {
        json_decref(request.json);
        free(held);
        return NULL;
    }
    if (limiter == &console->application_calls)
        request.connection = held->connection = take_connection();
    if (!request.patience_s)
        request.patience_s = limiter ? USER_TIMEOUT_S : OWN_TIMEOUT_S;
    request.stopping = &console->stopping;
    request.closed = release_resources;
    request.ctx = held;
    call = api_call_open(&request);
    if (!call)
        release_resources(held);
    return call;
}

/* The X400-As header selects the user whose rights x400d applies. Without it, x400d would apply the
 * rights of our Unix account, so the call must fail if the header cannot be built. */
struct api_call *call_open(struct console *console, const struct person *as,
                           struct api_request request)
{
    static const struct person self = {.name = "x400-admin", .role = "console"};
    const struct person *who = as ? as : &self;
    const bool is_application = who->rights & API_TOKEN;
    struct limiter *limiter = is_application ? &console->application_calls : &console->mta_calls;
    struct api_call *call;
    struct buf text;

    buf_init(&text, TARGET_MAX);
    buf_text(&text, "name=");
    api_escape(&text, slice_str(who->name), "/");
    buf_printf(&text, "; role=%s; contents=%s; confirmed=%s", who->role,
               who->rights & API_CONTENTS ? "yes" : "no", who->confirmed ? "yes" : "no");
    if (is_application) {
        buf_text(&text, "; mailbox=");
        api_escape(&text, slice_str(who->mailbox), "/");
    }
    if (*who->name) {
        assert(!request.headers[API_HEADERS - 1].name);
        request.headers[API_HEADERS - 1] = (struct api_header){"X400-As", buf_cstr(&text)};
        request.problem = buf_cstr(&text) ? NULL : "cannot build the X400-As request header";
    }
    request.socket = conf_str(&console->conf.top, "control");
    call = open_limited(console, as ? limiter : NULL, who->account, request);
    buf_free(&text);
    return call;
}

struct api_call *call_peer(struct console *console, const struct person *as,
                           const struct conf_object *peer, struct api_request request)
{
    struct https_caller caller;
    struct api_call *call;

    if (https_caller_begin(console, peer, &caller))
        request.remote = &caller.remote;
    else
        request.problem = caller.problem;
    call = open_limited(console, as ? &console->peer_calls : NULL, conf_str(peer, "name"), request);
    https_caller_end(&caller);
    return call;
}

json_t *call_json(struct console *console, struct api_request request, struct api_result *result)
{
    struct api_call *call = call_open(console, NULL, request);

    return api_call_finish(&call, result);
}

json_t *call_check_token(struct console *console, const char *token, const char *from,
                         struct api_result *result)
{
    const struct api_request check = {"POST", "/v1/tokens/check",
                                      .json = json_pack("{s:s, s:s}", "token", token, "from", from),
                                      .connection = take_connection()};
    json_t *verified = call_json(console, check, result);

    return_connection(check.connection);
    return verified;
}
