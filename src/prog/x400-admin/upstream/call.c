/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/upstream/call.h"

#include "base/json_member.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/common/limiter.h"
#include "prog/x400-admin/https/https.h"

#include "base/json.h"
#include "clock/clock.h"

#include <curl/curl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    PATIENCE_S = 120,
    POLL_MS = 200, /* how soon a stop is noticed */
    UNREAD_ENOUGH = 64 * 1024,
    UNREAD_MAX = 1024 * 1024,
    JSON_MAX = 16 * 1024 * 1024,
};

struct call {
    struct console *console;
    struct limiter *limiter; /* in which it has a place */
    char owner[ROUTE_DN_MAX + 1];
    CURLM *multi;
    CURL *easy;
    struct curl_slist *headers;
    int64_t patience_ms, moved_ms;
    struct slice unsent;
    struct buf unread;
    unsigned status;
    bool body_ended, paused, done, failed;
    char error[CURL_ERROR_SIZE];
};

static size_t give_body(char *to, size_t size, size_t count, void *ctx)
{
    struct call *call = ctx;
    const struct slice piece = slice_sub(call->unsent, 0, size * count);

    if (piece.len == 0) {
        call->paused |= !call->body_ended;
        return call->body_ended ? 0 : CURL_READFUNC_PAUSE;
    }
    memcpy(to, piece.p, piece.len);
    call->unsent = slice_from(call->unsent, piece.len);
    call->moved_ms = clock_ms();
    return piece.len;
}

static size_t take_header(const char *line, size_t size, size_t count, void *ctx)
{
    struct call *call = ctx;
    long status = 0;

    curl_easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
    if ((*line == '\r' || *line == '\n') && status >= 200)
        call->status = (unsigned)status;
    return size * count;
}

static size_t take_answer(const char *octets, size_t size, size_t count, void *ctx)
{
    struct call *call = ctx;

    if (call->unread.len >= UNREAD_ENOUGH) {
        call->paused = true;
        return CURL_WRITEFUNC_PAUSE;
    }
    buf_append(&call->unread, octets, size * count);
    return call->unread.error ? 0 : size * count;
}

static void fail(struct call *call, const char *why)
{
    call->done = call->failed = true;
    if (!*call->error)
        snprintf(call->error, sizeof(call->error), "%.*s", (int)sizeof(call->error) - 1, why);
}

static void finish(struct call *call)
{
    int left;
    const CURLMsg *message = curl_multi_info_read(call->multi, &left);
    const CURLcode code = message ? message->data.result : CURLE_OUT_OF_MEMORY;
    long cause = 0;

    call->done = true;
    curl_easy_getinfo(call->easy, CURLINFO_OS_ERRNO, &cause);
    /* libcurl's own sentence speaks of port 80 even for a Unix socket. */
    if (code == CURLE_COULDNT_CONNECT)
        snprintf(call->error, sizeof(call->error), "%s",
                 cause ? strerror((int)cause) : "cannot connect");
    if (code != CURLE_OK)
        fail(call, curl_easy_strerror(code));
}

static void run_until(struct call *call, bool (*enough)(const struct call *))
{
    call->moved_ms = clock_ms();
    if (call->paused && !call->done && !enough(call)) {
        call->paused = false;
        curl_easy_pause(call->easy, CURLPAUSE_CONT);
    }
    while (!call->done && !enough(call)) {
        int running = 0;

        if (curl_multi_perform(call->multi, &running) != CURLM_OK || !running)
            finish(call);
        else if (enough(call))
            break;
        else if (call->console->stopping)
            fail(call, "x400-admin is stopping");
        else if (clock_ms() - call->moved_ms > call->patience_ms)
            fail(call, "no answer in time");
        else
            curl_multi_poll(call->multi, NULL, 0, POLL_MS, NULL);
    }
}

static void add_header(struct call *call, const char *name, const char *value)
{
    struct curl_slist *list = NULL;
    char *line;

    if (value && !strpbrk(value, "\r\n") && asprintf(&line, "%s: %s", name, value) >= 0) {
        list = curl_slist_append(call->headers, line);
        free(line);
    }
    if (list)
        call->headers = list;
    else
        fail(call, "a header cannot be sent");
}

static void aim_at_mta(struct call *call, const struct person *as)
{
    static const struct person self = {.name = "x400-admin", .role = "console"};
    const struct person *who = as ? as : &self;
    struct buf text;

    curl_easy_setopt(call->easy, CURLOPT_URL, "http://localhost");
    if (curl_easy_setopt(call->easy, CURLOPT_UNIX_SOCKET_PATH,
                         conf_str(&call->console->conf.top, "control")))
        fail(call, "libcurl cannot use Unix sockets");
    if (!*who->name)
        return;
    buf_init(&text, TARGET_MAX);
    buf_text(&text, "name=");
    syntax_escape(&text, who->name);
    buf_printf(&text, "; role=%s; contents=%s; confirmed=%s", who->role,
               who->rights & API_CONTENTS ? "yes" : "no", who->confirmed ? "yes" : "no");
    add_header(call, "X400-As", buf_cstr(&text));
    buf_free(&text);
}

static bool set_pem(struct call *call, CURLoption option, const struct buf *pem)
{
    struct curl_blob blob = {.data = pem->p, .len = pem->len, .flags = CURL_BLOB_COPY};

    return curl_easy_setopt(call->easy, option, &blob) == CURLE_OK;
}

/* libcurl gets no file names: it would use whatever is in the files, tried or not. */
static void aim_at_peer(struct call *call, const struct conf_object *peer)
{
    struct https_caller caller;

    if (!https_caller_begin(call->console, peer, &caller)) {
        fail(call, caller.problem);
        return;
    }
    curl_easy_setopt(call->easy, CURLOPT_URL, conf_str(peer, "url"));
    curl_easy_setopt(call->easy, CURLOPT_SSLVERSION,
                     (long)(caller.only_1_3 ? CURL_SSLVERSION_TLSv1_3 : CURL_SSLVERSION_TLSv1_2));
    if (!set_pem(call, CURLOPT_SSLCERT_BLOB, &caller.own->certificates) ||
        !set_pem(call, CURLOPT_SSLKEY_BLOB, &caller.own->key) ||
        (caller.trusted.len && !set_pem(call, CURLOPT_CAINFO_BLOB, &caller.trusted)))
        fail(call, "libcurl does not take the certificates");
    if (caller.trusted.len) {
        curl_easy_setopt(call->easy, CURLOPT_CAINFO, NULL);
        curl_easy_setopt(call->easy, CURLOPT_CAPATH, NULL);
    }
    /* The peer's very own certificate identifies it under any name. */
    if (caller.is_pinned)
        curl_easy_setopt(call->easy, CURLOPT_SSL_VERIFYHOST, 0L);
    https_caller_end(&caller);
}

static void prepare(struct call *call, const struct call_params *params)
{
    CURL *easy = call->easy;

    if (params->peer)
        aim_at_peer(call, params->peer);
    else
        aim_at_mta(call, params->as);
    add_header(call, "Expect", ""); /* none */
    for (size_t i = 0; i < CALL_HEADERS; i++) {
        if (params->headers[i].value)
            add_header(call, params->headers[i].name, params->headers[i].value);
    }
    curl_easy_setopt(easy, CURLOPT_UPLOAD, (long)(params->length != 0));
    curl_easy_setopt(easy, CURLOPT_INFILESIZE_LARGE, (curl_off_t)params->length);
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, params->method);
    curl_easy_setopt(easy, CURLOPT_REQUEST_TARGET, params->target);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, call->headers);
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(easy, CURLOPT_PROXY, "");
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, call->error);
    curl_easy_setopt(easy, CURLOPT_READFUNCTION, give_body);
    curl_easy_setopt(easy, CURLOPT_READDATA, call);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, take_header);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, call);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_answer);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, call);
    curl_multi_add_handle(call->multi, easy);
}

/* What x400-admin asks for itself is little, and never waits behind people. */
static bool take_place(struct call *call, const struct call_params *params)
{
    struct limiter *limiter = params->peer ? call->console->peer_calls : call->console->mta_calls;

    if (!params->as || !limiter)
        return true;
    snprintf(call->owner, sizeof(call->owner), "%s",
             params->peer ? conf_str(params->peer, "name") : params->as->account);
    call->limiter = limiter_acquire(limiter, call->owner) ? limiter : NULL;
    return call->limiter != NULL;
}

struct call *call_open(struct console *console, const struct call_params *params)
{
    struct call *call = calloc(1, sizeof(*call));

    if (!call)
        return NULL;
    call->console = console;
    call->patience_ms = (int64_t)(params->patience_s ? params->patience_s : PATIENCE_S) * 1000;
    buf_init(&call->unread, UNREAD_MAX);
    if (take_place(call, params)) {
        call->multi = curl_multi_init();
        call->easy = curl_easy_init();
    }
    if (call->multi && call->easy)
        prepare(call, params);
    else
        call_close(&call);
    return call;
}

void call_close(struct call **call)
{
    struct call *c = *call;

    if (!c)
        return;
    curl_multi_remove_handle(c->multi, c->easy);
    curl_easy_cleanup(c->easy);
    curl_multi_cleanup(c->multi);
    curl_slist_free_all(c->headers);
    if (c->limiter)
        limiter_release(c->limiter, c->owner);
    buf_free(&c->unread);
    free(c);
    *call = NULL;
}

static bool has_head(const struct call *call)
{
    return call->status != 0;
}

static bool has_sent(const struct call *call)
{
    return call->unsent.len == 0 || has_head(call);
}

static bool has_unread(const struct call *call)
{
    return call->unread.len > 0;
}

void call_write(struct call *call, struct slice piece)
{
    call->unsent = piece;
    run_until(call, has_sent);
    call->unsent = SLICE_NONE;
}

unsigned call_status(struct call *call)
{
    call->body_ended = true;
    run_until(call, has_head);
    return call->status;
}

const char *call_error(const struct call *call)
{
    return *call->error ? call->error : "the answer is malformed";
}

const char *call_header(struct call *call, const char *name)
{
    struct curl_header *header;

    return curl_easy_header(call->easy, name, 0, CURLH_HEADER, -1, &header) ? NULL : header->value;
}

ssize_t call_read(struct call *call, void *to, size_t max)
{
    struct slice piece;

    run_until(call, has_unread);
    piece = slice_sub(buf_view(&call->unread), 0, max);
    if (piece.len == 0)
        return call->failed ? -1 : 0;
    memcpy(to, piece.p, piece.len);
    buf_consume(&call->unread, piece.len);
    return (ssize_t)piece.len;
}

json_t *call_read_json(struct call *call)
{
    char block[CURL_MAX_WRITE_SIZE];
    json_t *json = NULL;
    struct buf text;
    ssize_t got;

    buf_init(&text, JSON_MAX);
    while ((got = call_read(call, block, sizeof(block))) > 0 && !text.error)
        buf_append(&text, block, (size_t)got);
    if (got == 0 && !text.error)
        json = x4_json_parse(buf_view(&text));
    buf_free(&text);
    return json;
}

json_t *call_json(struct console *console, const struct call_params *params, json_t *body,
                  struct call_result *result)
{
    char *text = json_dumps(body, JSON_COMPACT);
    struct call_params with_body = *params;
    json_t *answer = NULL;
    struct call *call;

    with_body.length = (int64_t)slice_str(text).len;
    with_body.headers[CALL_HEADERS - 1] = (struct call_header){"Content-Type", "application/json"};
    call = call_open(console, &with_body);
    *result = (struct call_result){.why = "too many requests at once"};
    if (call) {
        call_write(call, slice_str(text));
        answer = call_status(call) ? call_read_json(call) : NULL;
        result->status = answer ? call->status : 0;
        snprintf(result->why, sizeof(result->why), "%s",
                 answer ? member_text(answer, "message") : call_error(call));
    }
    call_close(&call);
    json_decref(body);
    free(text);
    if (result->status == 200)
        return answer;
    json_decref(answer);
    return NULL;
}
