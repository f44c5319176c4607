/* SPDX-License-Identifier: Apache-2.0 */
/* Makes HTTP requests to the API with libcurl, which is loaded at run time. libcurl works with
 * callbacks, but our callers want to write a body and read an answer step by step. So each function
 * runs libcurl only until its step is done, and the transfer is paused between the steps. The file
 * also builds the target of a request, with its parameters percent-encoded. */
#include "api/client/client.h"

#include "base/ascii.h"
#include "base/json.h"
#include "base/units.h"
#include "os/clock/clock.h"
#include "os/net/dead_peer.h"

#include <assert.h>
#include <curl/curl.h>
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    POLL_MS = 200, /* how soon a stop is noticed */
    UNREAD_ENOUGH = 64 * KIB,
    UNREAD_MAX = MIB,
    HEAD_MAX = 256 * KIB,
    JSON_MAX = 16 * MIB,
};

/* ---- libcurl --------------------------------------------------------------------------------- */

/* An older libcurl refuses this option at run time. Only a console with peers uses it. */
#if !CURL_AT_LEAST_VERSION(7, 77, 0)
#define CURLOPT_CAINFO_BLOB ((CURLoption)(CURLOPTTYPE_BLOB + 309))
#endif

/* The library is loaded when it is needed, because it depends on two dozen other libraries. x400gw
 * forks a converter for each message from a process that never needs them, and copying their
 * mappings would cost more than the conversion. */
/* clang-format off */
#define LIBCURL_FUNCTIONS(X)                                                                       \
    X(global_init) X(global_cleanup) X(getdate) X(slist_append) X(slist_free_all)                  \
    X(easy_init) X(easy_cleanup) X(easy_setopt) X(easy_getinfo) X(easy_pause)                      \
    X(easy_strerror) X(multi_init) X(multi_cleanup) X(multi_add_handle) X(multi_remove_handle)     \
    X(multi_perform) X(multi_poll) X(multi_info_read)
/* clang-format on */

static struct {
#define POINTER(name) typeof(curl_##name) *(name);
    LIBCURL_FUNCTIONS(POINTER)
} curl;

static bool find_function(void *library, const char *name, void *pointer)
{
    void *address = dlsym(library, name);

    memcpy(pointer, &address, sizeof(address));
    return address != NULL;
}

const char *api_client_start(void)
{
    void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);

#define FIND(name) &&find_function(library, "curl_" #name, &curl.name)
    if (!(library LIBCURL_FUNCTIONS(FIND)))
        return dlerror();
    return curl.global_init(CURL_GLOBAL_DEFAULT) ? "cannot initialize libcurl" : NULL;
}

void api_client_stop(void)
{
    if (curl.global_cleanup)
        curl.global_cleanup();
}

/* libcurl keeps idle connections in a multi handle, so a connection is just that. */
struct api_connection *api_connection_new(void)
{
    return curl.multi_init();
}

void api_connection_free(struct api_connection **connection)
{
    if (*connection)
        curl.multi_cleanup(*connection);
    *connection = NULL;
}

/* ---- running a call -------------------------------------------------------------------------- */

struct api_call {
    struct api_connection *connection;
    struct api_connection *own_connection; /* set if we made the connection, and must free it */
    CURL *easy;
    struct curl_slist *headers;
    const atomic_bool *stopping;
    bool (*keep_waiting)(void *ctx);
    void (*closed)(void *ctx);
    void *ctx;
    int64_t patience_ms, moved_ms;
    struct slice unsent;
    struct buf head; /* the response header lines, each as a C string */
    struct buf unread;
    struct buf text; /* a JSON body, or the current line of an event stream */
    size_t json_max;
    unsigned status;
    int connect_error;
    bool body_ended, paused, done, failed;
    char error[CURL_ERROR_SIZE];
};

static size_t give_body(char *to, size_t size, size_t count, void *ctx)
{
    struct api_call *call = ctx;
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

/* Collects one response header. The status is set only at the empty line that ends the headers, so
 * that a caller who sees the status can read all of them. */
static size_t take_header(const char *line, size_t size, size_t count, void *ctx)
{
    struct api_call *call = ctx;
    long status = 0;

    curl.easy_getinfo(call->easy, CURLINFO_RESPONSE_CODE, &status);
    if (status < 200 || call->status) /* Skip 1xx responses and trailers. */
        return size * count;
    buf_slice(&call->head, slice_trim(slice_make(line, size * count), " \t\r\n"));
    buf_u8(&call->head, '\0');
    if (call->head.error)
        return 0;
    if (*line == '\r' || *line == '\n')
        call->status = (unsigned)status;
    return size * count;
}

static size_t take_answer(const char *octets, size_t size, size_t count, void *ctx)
{
    struct api_call *call = ctx;

    if (call->unread.len >= UNREAD_ENOUGH) {
        call->paused = true;
        return CURL_WRITEFUNC_PAUSE;
    }
    buf_append(&call->unread, octets, size * count);
    return call->unread.error ? 0 : size * count;
}

/* Marks the call as failed. An earlier error text is kept, including one that libcurl has
 * written. */
static void fail(struct api_call *call, const char *why)
{
    call->done = call->failed = true;
    if (!*call->error)
        snprintf(call->error, sizeof(call->error), "%.*s", (int)sizeof(call->error) - 1, why);
}

static void finish(struct api_call *call)
{
    int left;
    const CURLMsg *message = curl.multi_info_read(call->connection, &left);
    const CURLcode code = message ? message->data.result : CURLE_OUT_OF_MEMORY;
    long cause = 0;

    call->done = true;
    if (code == CURLE_COULDNT_CONNECT) { /* libcurl would speak of port 80 even for a Unix socket */
        curl.easy_getinfo(call->easy, CURLINFO_OS_ERRNO, &cause);
        call->connect_error = cause ? (int)cause : ECONNREFUSED;
        snprintf(call->error, sizeof(call->error), "%s", strerror(call->connect_error));
    }
    if (code != CURLE_OK)
        fail(call, curl.easy_strerror(code));
}

static bool is_stopping(const struct api_call *call)
{
    if (call->stopping && *call->stopping)
        return true;
    return call->keep_waiting && !call->keep_waiting(call->ctx);
}

static void run_until(struct api_call *call, bool (*enough)(const struct api_call *))
{
    call->moved_ms = clock_ms();
    if (call->paused && !call->done && !enough(call)) {
        call->paused = false;
        curl.easy_pause(call->easy, CURLPAUSE_CONT);
    }
    while (!call->done && !enough(call)) {
        int running = 0;

        if (curl.multi_perform(call->connection, &running) != CURLM_OK || !running)
            finish(call);
        else if (enough(call))
            break;
        else if (is_stopping(call))
            fail(call, "the program is stopping");
        else if (call->patience_ms && clock_ms() - call->moved_ms > call->patience_ms)
            fail(call, "timed out waiting for a response");
        else
            curl.multi_poll(call->connection, NULL, 0, POLL_MS, NULL);
    }
}

/* ---- opening and closing --------------------------------------------------------------------- */

static void add_header(struct api_call *call, struct api_header header)
{
    struct curl_slist *list = NULL;
    char *line;

    if (!strpbrk(header.value, "\r\n") &&
        asprintf(&line, "%s: %s", header.name, header.value) >= 0) {
        list = curl.slist_append(call->headers, line);
        free(line);
    }
    if (list)
        call->headers = list;
    else
        fail(call, "cannot add a request header");
}

static bool set_pem(CURL *easy, CURLoption option, struct slice pem)
{
    struct curl_blob blob = {(void *)(uintptr_t)pem.p, pem.len, CURL_BLOB_COPY};

    return curl.easy_setopt(easy, option, &blob) == CURLE_OK;
}

static int prepare_socket(void *ctx, curl_socket_t fd, curlsocktype purpose)
{
    (void)ctx;
    (void)purpose;
    net_keep_alive_unwatched(fd, net_timing_for(NET_DEAD_MS));
    return CURL_SOCKOPT_OK;
}

static bool load_certificates(CURL *easy, const struct api_remote *remote)
{
    if (remote->certificates.len) {
        if (!set_pem(easy, CURLOPT_SSLCERT_BLOB, remote->certificates))
            return false;
        if (!set_pem(easy, CURLOPT_SSLKEY_BLOB, remote->key))
            return false;
    }
    return !remote->trusted.len || set_pem(easy, CURLOPT_CAINFO_BLOB, remote->trusted);
}

/* Certificates are passed to libcurl in memory. If it were given file names, it could read contents
 * other than those that we have checked. */
static void set_remote_options(struct api_call *call, const struct api_remote *remote)
{
    CURL *easy = call->easy;
    const long lowest = remote->only_tls_1_3 ? CURL_SSLVERSION_TLSv1_3 : CURL_SSLVERSION_TLSv1_2;

    curl.easy_setopt(easy, CURLOPT_URL, remote->url);
    curl.easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, prepare_socket);
    curl.easy_setopt(easy, CURLOPT_SSLVERSION, lowest);
    curl.easy_setopt(easy, CURLOPT_PROXY_SSLVERSION, lowest);
    if (!load_certificates(easy, remote))
        fail(call, "libcurl cannot load the certificates");
    if (remote->trusted.len) {
        curl.easy_setopt(easy, CURLOPT_CAINFO, NULL);
        curl.easy_setopt(easy, CURLOPT_CAPATH, NULL);
    }
    if (remote->is_pinned)
        curl.easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
}

static void set_target(struct api_call *call, const struct api_request *request)
{
    struct buf target;

    buf_init(&target, HEAD_MAX);
    buf_slice(&target, slice_str(request->target));
    api_escape(&target, slice_str(request->dn), "/=");
    buf_slice(&target, slice_str(request->suffix));
    for (size_t i = 0; i < API_PARAMETERS; i++)
        api_add_parameter(&target, request->parameters[i].name, request->parameters[i].value);
    if (!target.len || !buf_cstr(&target) || strpbrk(buf_cstr(&target), " \r\n") ||
        curl.easy_setopt(call->easy, CURLOPT_REQUEST_TARGET, buf_cstr(&target)))
        fail(call, "invalid request path");
    buf_free(&target);
}

/* Returns the length of the body. */
static int64_t set_json(struct api_call *call, const json_t *json)
{
    buf_init(&call->text, JSON_MAX);
    x4_json_print(json, &call->text);
    if (call->text.error)
        fail(call, "the request is too long");
    add_header(call, (struct api_header){"Content-Type", "application/json"});
    call->unsent = buf_view(&call->text);
    return (int64_t)call->unsent.len;
}

static void prepare(struct api_call *call, const struct api_request *request)
{
    const int64_t length = request->json ? set_json(call, request->json) : request->length;
    CURL *easy = call->easy;

    if (request->remote)
        set_remote_options(call, request->remote);
    else if (curl.easy_setopt(easy, CURLOPT_URL, "http://localhost") ||
             curl.easy_setopt(easy, CURLOPT_UNIX_SOCKET_PATH, request->socket))
        fail(call, "libcurl cannot use Unix sockets");
    if (request->target || !request->remote)
        set_target(call, request);
    add_header(call, (struct api_header){"Expect", ""}); /* an empty value suppresses the header */
    for (size_t i = 0; i < API_HEADERS; i++) {
        if (request->headers[i].value)
            add_header(call, request->headers[i]);
    }
    curl.easy_setopt(easy, CURLOPT_UPLOAD, (long)(length != 0));
    curl.easy_setopt(easy, CURLOPT_INFILESIZE_LARGE, (curl_off_t)length);
    curl.easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request->method);
    curl.easy_setopt(easy, CURLOPT_HTTPHEADER, call->headers);
    curl.easy_setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl.easy_setopt(easy, CURLOPT_PROXY,
                     request->remote && request->remote->proxy ? request->remote->proxy : "");
    curl.easy_setopt(easy, CURLOPT_NOPROXY, ""); /* Ignore no_proxy in the environment. */
    curl.easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl.easy_setopt(easy, CURLOPT_ERRORBUFFER, call->error);
    curl.easy_setopt(easy, CURLOPT_READFUNCTION, give_body);
    curl.easy_setopt(easy, CURLOPT_READDATA, call);
    curl.easy_setopt(easy, CURLOPT_HEADERFUNCTION, take_header);
    curl.easy_setopt(easy, CURLOPT_HEADERDATA, call);
    curl.easy_setopt(easy, CURLOPT_WRITEFUNCTION, take_answer);
    curl.easy_setopt(easy, CURLOPT_WRITEDATA, call);
    if (!call->failed) /* Adding the handle would clear the error message. */
        curl.multi_add_handle(call->connection, easy);
}

struct api_call *api_call_open(const struct api_request *request)
{
    struct api_call *call = malloc(sizeof(*call));

    assert(curl.easy_init && !(request->json && request->length));
    if (call) {
        *call =
            (struct api_call){.own_connection = request->connection ? NULL : api_connection_new(),
                              .easy = curl.easy_init(),
                              .stopping = request->stopping,
                              .keep_waiting = request->keep_waiting,
                              .closed = request->closed,
                              .ctx = request->ctx,
                              .patience_ms = (int64_t)request->patience_s * SECOND_MS,
                              .json_max = request->json_max ? request->json_max : JSON_MAX};
        call->connection = request->connection ? request->connection : call->own_connection;
        buf_init(&call->head, HEAD_MAX);
        buf_init(&call->unread, UNREAD_MAX);
        buf_init(&call->text, UNREAD_MAX);
        if (request->problem || !call->connection || !call->easy)
            fail(call, request->problem ? request->problem : "out of memory");
        else
            prepare(call, request);
    }
    json_decref(request->json);
    return call;
}

void api_call_close(struct api_call **call)
{
    struct api_call *c = *call;

    if (!c)
        return;
    curl.multi_remove_handle(c->connection, c->easy);
    curl.easy_cleanup(c->easy);
    curl.slist_free_all(c->headers);
    api_connection_free(&c->own_connection);
    if (c->closed)
        c->closed(c->ctx);
    buf_free(&c->head);
    buf_free(&c->unread);
    buf_free(&c->text);
    free(c);
    *call = NULL;
}

/* ---- the steps of a call --------------------------------------------------------------------- */

static bool has_head(const struct api_call *call)
{
    return call->status != 0;
}

static bool has_sent(const struct api_call *call)
{
    return call->unsent.len == 0 || has_head(call);
}

static bool has_unread(const struct api_call *call)
{
    return call->unread.len > 0;
}

bool api_call_write(struct api_call *call, struct slice piece)
{
    assert(!call->unsent.len);
    call->unsent = piece;
    run_until(call, has_sent);
    call->unsent = SLICE_NONE;
    return !call->done && !has_head(call);
}

unsigned api_call_status(struct api_call *call)
{
    if (!call)
        return 0;
    call->body_ended = true;
    run_until(call, has_head);
    return call->status;
}

const char *api_call_header(struct api_call *call, const char *name)
{
    const size_t len = strlen(name);

    for (size_t at = 0; call->status && at < call->head.len;) {
        const char *line = (const char *)call->head.p + at;

        if (strncasecmp(line, name, len) == 0 && line[len] == ':')
            return line + len + 1 + strspn(line + len + 1, " \t");
        at += strlen(line) + 1;
    }
    return NULL;
}

int64_t api_call_date(struct api_call *call)
{
    const char *date = api_call_header(call, "Date");

    return date ? curl.getdate(date, NULL) : -1;
}

ssize_t api_call_read(struct api_call *call, void *to, size_t max)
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

bool api_call_read_all(struct api_call *call, struct buf *to)
{
    char block[CURL_MAX_WRITE_SIZE];
    ssize_t got;

    while ((got = api_call_read(call, block, sizeof(block))) > 0 && !to->error)
        buf_append(to, block, (size_t)got);
    if (to->error)
        fail(call, "the response is too long");
    return got == 0 && !to->error;
}

json_t *api_call_read_json(struct api_call *call)
{
    struct buf text;
    json_t *json;

    buf_init(&text, call->json_max);
    json = api_call_read_all(call, &text) ? x4_json_parse(buf_view(&text)) : NULL;
    buf_free(&text);
    return json;
}

const char *api_call_read_event(struct api_call *call, int64_t *id)
{
    buf_reset(&call->text);
    for (run_until(call, has_unread); has_unread(call); run_until(call, has_unread)) {
        struct slice rest = buf_view(&call->unread);
        const struct slice piece = slice_take_until(&rest, '\n');
        const bool ends_line = piece.len < call->unread.len;
        const char *line;

        buf_slice(&call->text, piece);
        buf_consume(&call->unread, ends_line ? piece.len + 1 : piece.len);
        if (!ends_line)
            continue;
        line = buf_cstr(&call->text);
        if (!line)
            return "";
        if (slice_has_prefix(slice_str(line), "data:"))
            return line + strlen("data:");
        if (slice_has_prefix(slice_str(line), "id:"))
            *id = strtoll(line + strlen("id:"), NULL, 10);
        buf_reset(&call->text);
    }
    return NULL;
}

const char *api_call_error(const struct api_call *call)
{
    if (!call)
        return "out of memory";
    return *call->error ? call->error : "the response is malformed";
}

int api_call_connect_error(const struct api_call *call)
{
    return call->connect_error;
}

json_t *api_call_finish(struct api_call **call, struct api_result *result)
{
    json_t *answer = api_call_status(*call) ? api_call_read_json(*call) : NULL;

    result->status = answer ? (*call)->status : 0;
    result->is_unsent = !*call || (*call)->connect_error;
    snprintf(result->error, sizeof(result->error), "%s", x4_json_text_or(answer, "error", ""));
    snprintf(result->why, sizeof(result->why), "%s",
             answer ? x4_json_text_or(answer, "message", "") : api_call_error(*call));
    api_call_close(call);
    if (result->status / 100 == 2)
        return answer;
    json_decref(answer);
    return NULL;
}

json_t *api_json(const struct api_request *request, struct api_result *result)
{
    struct api_call *call = api_call_open(request);

    return api_call_finish(&call, result);
}

/* ---- targets --------------------------------------------------------------------------------- */

void api_escape(struct buf *target, struct slice text, const char *keep)
{
    for (size_t i = 0; i < text.len; i++) {
        const uint8_t c = text.p[i];

        if (ascii_is_alnum(c) || (c && (strchr("-._", c) || strchr(keep, c))))
            buf_u8(target, c);
        else
            buf_printf(target, "%%%02X", c);
    }
}

void api_add_parameter(struct buf *target, const char *name, const char *value)
{
    if (!value)
        return;
    buf_printf(target, "%c%s=", target->len && memchr(target->p, '?', target->len) ? '&' : '?',
               name);
    api_escape(target, slice_str(value), "");
}
