/* SPDX-License-Identifier: Apache-2.0 */
/* Requests to the daemon over its control socket, with a message and an exit status for each way in
 * which they can fail. */
#include "prog/x400ctl/request/request.h"

#include "api/spec/entry_orders.h"
#include "api/spec/headers.h"
#include "base/json.h"
#include "base/units.h"
#include "os/clock/clock.h"
#include "os/terminal/terminal.h"
#include "ua/submission.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { ANSWER_MAX = 1024 * MIB, PROGRESS_FROM = 4 * MIB, BLOCK = 64 * KIB };
/* A submission in doubt is repeated for long enough that x400d can be restarted. */
enum { DOUBT_PATIENCE_MS = 10 * SECOND_MS, DOUBT_PAUSE_US = 500 * 1000 };

/* ---- building -------------------------------------------------------------------------------- */

struct request request_begin(struct ctl *ctl, const char *method, const char *path, ...)
{
    struct request r = {.ctl = ctl, .method = method, .too_long = "an argument is too long"};
    char text[PATH_MAX_LEN + 2]; /* what is cut here is still too long for the target */

    FORMAT_ARGUMENTS(text, sizeof(text), path);
    buf_init(&r.target, PATH_MAX_LEN);
    buf_init(&r.json_body, ANSWER_MAX);
    buf_init(&r.content, ANSWER_MAX);
    buf_text(&r.target, text);
    return r;
}

void request_add(struct request *r, const char *name, const char *value)
{
    api_add_parameter(&r->target, name, value);
}

void request_add_int(struct request *r, const char *name, int64_t value)
{
    request_add(r, name, "");
    buf_printf(&r->target, "%" PRId64, value);
}

void request_add_option(struct request *r, const char *name)
{
    request_add(r, name, args_parameter(&r->ctl->args, name));
}

void request_append_dn(struct request *r, const char *kind, const char *name)
{
    api_escape(&r->target, slice_str(resolve(r->ctl, kind, name, &r->status)), "/=");
}

void request_set_json(struct request *r, json_t *body)
{
    x4_json_print_new(body, &r->json_body);
    r->upload =
        (struct upload){.content_type = "application/json", .body = buf_view(&r->json_body)};
}

const char *request_target(struct request *r)
{
    if (r->status == EXIT_DONE && !buf_cstr(&r->target))
        r->status = complain(EXIT_USAGE, "%s", r->too_long);
    return r->status == EXIT_DONE ? buf_cstr(&r->target) : NULL;
}

int request_end(struct request *r)
{
    buf_free(&r->target);
    buf_free(&r->json_body);
    buf_free(&r->content);
    x4_json_replace(&r->json, NULL);
    return r->status;
}

/* ---- sending --------------------------------------------------------------------------------- */

/* The errors of a site file, one a line, as the daemon found them. */
/* A script gets a mistake in the configuration as a compiler would tell it, with its place first.
 */
static void show_reason(const char *text, bool is_mistake)
{
    struct buf space;

    text = text_with_names(text, &space);
    if (is_mistake && !output_is_for_people())
        print_line(stderr, "%s", text);
    else
        complain(0, "%s", text);
    buf_free(&space);
}

static int show_refusal(const struct request *r, unsigned http, const json_t *answer)
{
    const char *message = x4_json_text(answer, "message");
    const json_t *errors = json_object_get(answer, "errors");
    int64_t more = x4_json_int(answer, "count") - (int64_t)json_array_size(errors);
    const bool is_ambiguous = x4_json_text_is(answer, "error", API_ERROR_AMBIGUOUS);
    int status = is_ambiguous                 ? EXIT_USAGE
                 : http == 422                ? EXIT_CONFIG
                 : http == 403                ? EXIT_DENIED
                 : http >= 502 && http <= 507 ? EXIT_TEMPORARY
                                              : EXIT_REFUSED;

    if (r->harmless_error && x4_json_text_is(answer, "error", r->harmless_error))
        return EXIT_DONE;
    if (r->is_quiet)
        return status;
    if (r->ctl->json && answer) {
        json_dumpf(answer, stderr, JSON_COMPACT);
        fputc('\n', stderr);
        return status;
    }
    if (json_array_size(errors) == 0)
        show_reason(message ? message : "the MTA rejected the request without giving a reason",
                    false);
    JSON_FOR(item, errors)
        show_reason(x4_json_text_or(item, "text", "?"), true);
    if (more > 0)
        fprintf(stderr, "... and %lld more; correct the errors above to see the rest\n",
                (long long)more);
    return status;
}

static int no_answer(const struct ctl *ctl, const struct api_call *call)
{
    const int error = api_call_connect_error(call);

    if (error == EACCES || error == EPERM)
        return complain(EXIT_DENIED,
                        "permission denied: only root and members of the socket's group may use %s "
                        "(see id(1), and socket-group in x400d.conf(5))",
                        ctl->socket);
    if (error && ctl->follows_events)
        return complain(EXIT_NO_DAEMON, "x400d has stopped, so there are no more events to follow");
    if (error)
        return complain(EXIT_NO_DAEMON,
                        "cannot connect to x400d on %s: %s; is it running (systemctl status "
                        "x400d)? Use --socket PATH for another socket",
                        ctl->socket, api_call_error(call));
    return complain(EXIT_NO_DAEMON, "the connection to x400d was lost: %s", api_call_error(call));
}

static int unreadable(void)
{
    return complain(EXIT_REFUSED, "cannot parse the response from x400d");
}

static int64_t upload_length(const struct upload *upload)
{
    return (int64_t)(upload->body.len + upload->rest.len);
}

static bool keep_waiting(void *progress)
{
    progress_show(progress);
    return true;
}

/* NULL: the request has failed. */
static struct api_call *open_call(struct request *r)
{
    const struct api_request request = {.socket = r->ctl->socket,
                                        .connection = r->ctl->connection,
                                        .method = r->method,
                                        .target = request_target(r),
                                        .headers = {{"Content-Type", r->upload.content_type},
                                                    {"Idempotency-Key", r->idempotency_key}},
                                        .length = upload_length(&r->upload),
                                        .patience_s = r->patience_s,
                                        .keep_waiting = keep_waiting,
                                        .ctx = &r->progress};
    struct api_call *call = request.target ? api_call_open(&request) : NULL;

    if (request.target && !call)
        r->status = complain(EXIT_TEMPORARY, "out of memory");
    return call;
}

/* A long upload tells how far it is, to whoever looks at a terminal. False: it cannot be read. */
static bool send_upload(struct api_call *call, const struct upload *upload)
{
    const int64_t total = upload_length(upload);
    const bool shows_progress = total >= PROGRESS_FROM && isatty(STDERR_FILENO);
    struct slice body = upload->body, piece = SLICE_NONE;
    int64_t sent = 0, shown = -1;
    uint8_t block[BLOCK];

    while (api_call_write(call, piece)) {
        sent += (int64_t)piece.len;
        if (shows_progress && sent / MIB != shown) {
            shown = sent / MIB;
            terminal_command(stderr, "\r");
            fprintf(stderr, "%ld of %ld MiB ", (long)shown, (long)(total / MIB));
        }
        piece = slice_sub(body, 0, BLOCK);
        body = slice_from(body, piece.len);
        if (piece.len == 0 && sent < total) {
            piece = slice_make(block, total - sent < BLOCK ? (size_t)(total - sent) : BLOCK);
            if (ipm_source_read(&upload->rest, (uint64_t)sent - upload->body.len, block, piece.len))
                return complain(false, "cannot finish reading an input file for the message");
        }
        if (piece.len == 0)
            break;
    }
    if (shown >= 0)
        terminal_command(stderr, "\r\033[K");
    return true;
}

static int read_answer(struct request *r, struct api_call *call)
{
    static const char json[] = "application/json";
    const unsigned http = api_call_status(call);
    const bool is_whole = http != 0 && api_call_read_all(call, &r->content);
    const char *type = api_call_header(call, "Content-Type");
    const bool is_json = type && strncmp(type, json, strlen(json)) == 0;

    progress_hide(&r->progress);
    r->is_incomplete =
        slice_eq(slice_str(api_call_header(call, "X400-Incomplete")), SLICE_LIT("yes"));
    x4_json_replace(&r->json, is_json ? x4_json_parse(buf_view(&r->content)) : NULL);
    if (http >= 400)
        return show_refusal(r, http, r->json);
    if (!is_whole)
        return no_answer(r->ctl, call);
    return is_json && !r->json ? unreadable() : EXIT_DONE;
}

bool request_send(struct request *r)
{
    struct api_call *call = open_call(r);

    if (!call)
        return false;
    buf_reset(&r->content);
    r->is_sent = true;
    r->status = !r->upload.content_type || send_upload(call, &r->upload) ? read_answer(r, call)
                                                                         : EXIT_USAGE;
    api_call_close(&call);
    return r->status == EXIT_DONE;
}

/* Returns true if it is unknown after this request whether x400d has stored the message. An earlier
 * doubt is ended only by the responses that x400d gives after it has looked up the key. */
static bool leaves_doubt(struct api_call *call, bool was_in_doubt)
{
    const unsigned http = api_call_status(call);

    if (was_in_doubt)
        return http != 200 && http != 400 && http != 413 && http != 507;
    if (http == 0)
        return !api_call_connect_error(call);
    return api_call_header(call, API_HEADER_IN_DOUBT) != NULL;
}

/* Returns true if the result is in doubt. Otherwise the request has its result. */
static bool attempt_submission(struct request *r, bool was_in_doubt)
{
    struct api_call *call = open_call(r);
    bool is_in_doubt = was_in_doubt;

    if (call && !send_upload(call, &r->upload)) {
        r->status = EXIT_USAGE;
    } else if (call) {
        is_in_doubt = leaves_doubt(call, was_in_doubt);
        buf_reset(&r->content);
        if (!is_in_doubt)
            r->status = read_answer(r, call);
        /* The response that confirms the submission was cut off. */
        if (r->status != EXIT_DONE && api_call_status(call) == 200) {
            r->status = EXIT_DONE;
            is_in_doubt = true;
        }
    }
    api_call_close(&call);
    return is_in_doubt;
}

bool request_submit(struct request *r)
{
    char key[UA_IDENTIFIER_MAX + 1];
    bool is_in_doubt;
    int64_t deadline_ms;

    ua_new_identifier(key);
    r->idempotency_key = key;
    is_in_doubt = attempt_submission(r, false);
    deadline_ms = clock_ms() + DOUBT_PATIENCE_MS;
    while (is_in_doubt && r->status == EXIT_DONE && clock_ms() < deadline_ms) {
        usleep(DOUBT_PAUSE_US);
        is_in_doubt = attempt_submission(r, true);
    }
    r->idempotency_key = NULL;
    if (is_in_doubt)
        r->status = complain(EXIT_IN_DOUBT,
                             "the message may or may not have been submitted, because x400d has "
                             "not confirmed it; look for it with x400ctl track before you send it "
                             "again");
    return r->status == EXIT_DONE;
}

void print_result(const struct ctl *ctl, const json_t *json, show_fn *show)
{
    if (ctl->json)
        print_json(json);
    else if (show)
        show(json);
}

bool request_print(struct request *r, show_fn *show)
{
    if (request_send(r))
        print_result(r->ctl, r->json, show);
    return r->status == EXIT_DONE;
}

void complain_of_missing_nodes(void)
{
    complain(0,
             "the results are incomplete: some nodes could not be queried; see x400ctl node list");
}

int request_show(struct request *r, show_fn *show)
{
    request_print(r, show);
    if (r->is_incomplete)
        complain_of_missing_nodes();
    return request_end(r);
}

int get_and_show(struct ctl *ctl, const char *path, show_fn *show)
{
    struct request r = request_begin(ctl, "GET", "%s", path);

    return request_show(&r, show);
}

/* ---- streams --------------------------------------------------------------------------------- */

/* Opens a call whose answer is read as it comes. A refusal is shown, and sets r->status. */
static struct api_call *begin_stream(struct request *r)
{
    struct api_call *call = open_call(r);

    if (api_call_status(call) >= 400)
        r->status = read_answer(r, call);
    return call;
}

/* last is the result of the last api_call_read(). */
static int end_stream(struct request *r, struct api_call *call, ssize_t last)
{
    if (last < 0)
        r->status = no_answer(r->ctl, call);
    api_call_close(&call);
    return request_end(r);
}

int request_download(struct request *r, FILE *to)
{
    struct api_call *call = begin_stream(r);
    uint8_t block[BLOCK];
    ssize_t got = 0;

    while (r->status == EXIT_DONE && (got = api_call_read(call, block, sizeof(block))) > 0) {
        if (fwrite(block, (size_t)got, 1, to) != 1)
            r->status = complain(EXIT_REFUSED, "cannot write the output");
    }
    return end_stream(r, call, got);
}

int request_follow(struct request *r, bool (*each)(void *ctx, int64_t seq, const json_t *event),
                   void *ctx)
{
    struct api_call *call = begin_stream(r);
    bool wants_more = r->status == EXIT_DONE;
    const char *data;
    int64_t seq = 0;
    char octet;

    while (wants_more && (data = api_call_read_event(call, &seq))) {
        json_t *event = x4_json_parse(slice_str(data));

        r->status = event ? EXIT_DONE : unreadable();
        wants_more = event && each(ctx, seq, event);
        json_decref(event);
    }
    return end_stream(r, call, wants_more ? api_call_read(call, &octet, 1) : 0);
}
