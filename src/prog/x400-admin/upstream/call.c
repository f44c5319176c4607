/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the API calls of x400-admin to x400d and to peers (the consoles of other MTAs). It tells
 * x400d on whose behalf a call is made, and limits how many calls are under way for one person or
 * to one peer. */
#include "prog/x400-admin/upstream/call.h"

#include "base/json.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/https/https.h"

#include <stdio.h>
#include <stdlib.h>

enum { PERSON_PATIENCE_S = 120, OWN_PATIENCE_S = 5 };

static void release_slot(void *slot)
{
    limiter_release(slot);
}

static struct limiter_slot *acquire_slot(struct console *c, const struct call_params *params)
{
    return params->peer ? limiter_acquire(&c->peer_calls, conf_str(params->peer, "name"))
                        : limiter_acquire(&c->mta_calls, params->as->account);
}

/* The header X400-As tells x400d whose rights apply. Without it those of our uid would, so a call
 * whose header cannot be made must fail. */
static struct api_call *call_mta(const struct console *console, const struct person *as,
                                 struct api_request request)
{
    static const struct person self = {.name = "x400-admin", .role = "console"};
    const struct person *who = as ? as : &self;
    struct api_call *call;
    struct buf text;

    buf_init(&text, TARGET_MAX);
    buf_text(&text, "name=");
    api_escape(&text, slice_str(who->name), "/");
    buf_printf(&text, "; role=%s; contents=%s; confirmed=%s", who->role,
               who->rights & API_CONTENTS ? "yes" : "no", who->confirmed ? "yes" : "no");
    if (*who->name) {
        request.headers[CALL_HEADERS] = (struct api_header){"X400-As", buf_cstr(&text)};
        request.problem = buf_cstr(&text) ? NULL : "a header cannot be sent";
    }
    request.socket = conf_str(&console->conf.top, "control");
    call = api_call_open(&request);
    buf_free(&text);
    return call;
}

static struct api_call *call_peer(struct console *console, const struct conf_object *peer,
                                  struct api_request request)
{
    struct https_caller caller;
    struct api_call *call;

    if (https_caller_begin(console, peer, &caller))
        request.remote = &caller.remote;
    else
        request.problem = caller.problem;
    call = api_call_open(&request);
    https_caller_end(&caller);
    return call;
}

struct api_call *call_open(struct console *console, const struct call_params *params)
{
    const int usual_s = params->as ? PERSON_PATIENCE_S : OWN_PATIENCE_S;
    struct api_request request = {.method = params->method,
                                  .length = params->length,
                                  .patience_s = params->patience_s ? params->patience_s : usual_s,
                                  .stopping = &console->stopping,
                                  .closed = release_slot};
    struct api_call *call = NULL;
    struct buf target;

    /* What x400-admin asks for itself is little and needs no slot, so it never waits behind
     * people. */
    if (params->as && !(request.ctx = acquire_slot(console, params)))
        return NULL;
    buf_init(&target, 2 * TARGET_MAX);
    buf_text(&target, params->target);
    api_escape(&target, slice_str(params->dn), "/");
    request.target = buf_cstr(&target);
    memcpy(request.headers, params->headers, sizeof(params->headers));
    if (request.target)
        call = params->peer ? call_peer(console, params->peer, request)
                            : call_mta(console, params->as, request);
    buf_free(&target);
    if (!call)
        release_slot(request.ctx);
    return call;
}

json_t *call_json(struct console *console, struct call_params params, json_t *body,
                  struct call_result *result)
{
    char *text = json_dumps(body, JSON_COMPACT);
    json_t *answer = NULL;
    struct api_call *call;

    params.length = (int64_t)slice_str(text).len;
    params.headers[CALL_HEADERS - 1] = (struct api_header){"Content-Type", "application/json"};
    call = call_open(console, &params);
    *result = (struct call_result){.why = "too many requests at once"};
    if (call) {
        api_call_write(call, slice_str(text));
        answer = api_call_status(call) ? api_call_read_json(call) : NULL;
        result->status = answer ? api_call_status(call) : 0;
        snprintf(result->why, sizeof(result->why), "%s",
                 answer ? x4_json_text_or(answer, "message", "") : api_call_error(call));
    }
    api_call_close(&call);
    json_decref(body);
    free(text);
    if (result->status == 200)
        return answer;
    json_decref(answer);
    return NULL;
}
