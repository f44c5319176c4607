/* SPDX-License-Identifier: Apache-2.0 */
/* Requests to the daemon over its control socket, with a message and an exit status for each way in
 * which they can fail. */
#include "prog/x400ctl/request/request.h"

#include "base/json.h"
#include "base/units.h"
#include "terminal/terminal.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ANSWER_MAX = 1024 * MIB, LINE_MAX_LEN = MIB, PROGRESS_FROM = 4 * MIB, BLOCK = 64 * KIB };

void answer_free(struct answer *answer)
{
    buf_free(&answer->body);
    json_decref(answer->json);
    answer->json = NULL;
}

/* The errors of a site file, one a line, as the daemon found them. */
static int show_refusal(const struct ctl *ctl, const struct answer *answer)
{
    const char *message = text_member(answer->json, "message");
    const json_t *errors = json_object_get(answer->json, "errors");
    int64_t more = int_member(answer->json, "count") - (int64_t)json_array_size(errors);
    int status = answer->status == 422                            ? EXIT_CONFIG
                 : answer->status == 403                          ? EXIT_DENIED
                 : answer->status >= 502 && answer->status <= 507 ? EXIT_TEMPORARY
                                                                  : EXIT_REFUSED;

    if (ctl->json && answer->json) {
        char *text = json_dumps(answer->json, JSON_COMPACT);

        fprintf(stderr, "%s\n", text ? text : "");
        free(text);
        return status;
    }
    if (json_array_size(errors) == 0)
        return complain(status, "%s",
                        message ? message : "the MTA refused the request without giving a reason");
    for (size_t i = 0; i < json_array_size(errors); i++) {
        const char *text = text_member(json_array_get(errors, i), "text");

        print_safe(stderr, text ? text : "?");
        fputc('\n', stderr);
    }
    if (more > 0)
        fprintf(stderr, "... and %lld more\n", (long long)more);
    return status;
}

static int no_answer(const struct ctl *ctl, const struct api_call *call)
{
    const int error = api_call_connect_error(call);

    if (error == EACCES || error == EPERM)
        return complain(EXIT_DENIED,
                        "permission denied: only root and members of its group may use %s (see id, "
                        "and socket-group in x400d.conf(5))",
                        ctl->socket);
    if (error)
        return complain(EXIT_NO_DAEMON,
                        "no x400d answers on %s: %s; is it running (systemctl status x400d)? Use "
                        "--socket PATH for another socket",
                        ctl->socket, api_call_error(call));
    return complain(EXIT_NO_DAEMON, "the connection to x400d was lost: %s", api_call_error(call));
}

static int unreadable(void)
{
    return complain(EXIT_REFUSED, "the answer of x400d cannot be read, so nothing is shown of it");
}

static int64_t upload_length(const struct upload *upload)
{
    return upload ? (int64_t)(upload->head.len + upload->body.len) + upload->file_len : 0;
}

static struct api_call *open_call(const struct ctl *ctl, const char *method, const char *path,
                                  const struct upload *upload)
{
    return api_call_open(
        &(struct api_request){.socket = ctl->socket,
                              .connection = ctl->connection,
                              .method = method,
                              .target = path,
                              .headers = {{"Content-Type", upload ? upload->content_type : NULL}},
                              .length = upload_length(upload)});
}

/* A long upload tells how far it is, to whoever looks at a terminal. */
static void send_upload(struct api_call *call, const struct upload *upload)
{
    const int64_t total = upload_length(upload);
    const bool shows_progress = total >= PROGRESS_FROM && isatty(STDERR_FILENO);
    struct slice body = upload->body, piece = upload->head;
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
        if (piece.len == 0 && upload->file && sent < total)
            piece = slice_make(block, fread(block, 1, BLOCK, upload->file));
        if (piece.len == 0)
            break;
    }
    if (shown >= 0)
        terminal_command(stderr, "\r\033[K");
}

static int read_answer(const struct ctl *ctl, struct api_call *call, struct answer *answer)
{
    static const char json[] = "application/json";
    const bool is_whole =
        (answer->status = api_call_status(call)) != 0 && api_call_read_all(call, &answer->body);
    const char *type = api_call_header(call, "Content-Type");
    const bool is_json = type && strncmp(type, json, strlen(json)) == 0;

    answer->incomplete =
        slice_eq(slice_str(api_call_header(call, "X400-Incomplete")), SLICE_LIT("yes"));
    answer->json = is_json ? x4_json_parse(buf_view(&answer->body)) : NULL;
    if (answer->status >= 400)
        return show_refusal(ctl, answer);
    if (!is_whole)
        return no_answer(ctl, call);
    return is_json && !answer->json ? unreadable() : EXIT_DONE;
}

int api(struct ctl *ctl, const char *request, const struct upload *upload, struct answer *answer)
{
    const size_t len = strcspn(request, " ");
    struct api_call *call;
    char method[16];
    int status;

    *answer = (struct answer){.status = 0};
    buf_init(&answer->body, ANSWER_MAX);
    snprintf(method, sizeof(method), "%.*s", (int)len, request);
    call = open_call(ctl, method, request + len + 1, upload);
    if (!call)
        return complain(EXIT_TEMPORARY, "out of memory");
    if (upload)
        send_upload(call, upload);
    status = read_answer(ctl, call, answer);
    api_call_close(&call);
    return status;
}

/* What take() returns while it wants more; anything else is an exit status. */
enum { GO_ON = -1 };

/* GET of an answer that is handed to take() as it comes. A refusal is shown instead. */
static int get_in_pieces(struct ctl *ctl, const char *path,
                         int (*take)(void *ctx, struct slice piece), void *ctx)
{
    struct api_call *call = open_call(ctl, "GET", path, NULL);
    struct answer refusal = {.status = 0};
    uint8_t block[BLOCK];
    int status = GO_ON;

    if (!call)
        return complain(EXIT_TEMPORARY, "out of memory");
    buf_init(&refusal.body, LINE_MAX_LEN);
    if (api_call_status(call) >= 400)
        status = read_answer(ctl, call, &refusal);
    while (status == GO_ON) {
        const ssize_t got = api_call_read(call, block, sizeof(block));

        if (got > 0)
            status = take(ctx, slice_make(block, (size_t)got));
        else
            status = got == 0 ? EXIT_DONE : no_answer(ctl, call);
    }
    answer_free(&refusal);
    api_call_close(&call);
    return status;
}

static int write_piece(void *file, struct slice piece)
{
    if (fwrite(piece.p, 1, piece.len, file) != piece.len)
        return complain(EXIT_REFUSED, "the output cannot be written");
    return GO_ON;
}

int api_download(struct ctl *ctl, const char *path, FILE *to)
{
    return get_in_pieces(ctl, path, write_piece, to);
}

struct following {
    struct buf line;
    int64_t seq;
    bool (*each)(void *ctx, int64_t seq, const json_t *event);
    void *ctx;
};

/* One line of server-sent events; NULL: it was too long. */
static int take_line(struct following *f, const char *line)
{
    json_t *event;
    int status;

    if (!line)
        return unreadable();
    if (strncmp(line, "id: ", 4) == 0)
        f->seq = strtoll(line + 4, NULL, 10);
    if (strncmp(line, "data: ", 6) != 0)
        return GO_ON;
    event = x4_json_parse(slice_str(line + 6));
    status = !event ? unreadable() : f->each(f->ctx, f->seq, event) ? GO_ON : EXIT_DONE;
    json_decref(event);
    return status;
}

static int take_lines(void *ctx, struct slice piece)
{
    struct following *f = ctx;
    int status = GO_ON;

    for (size_t i = 0; i < piece.len && status == GO_ON; i++) {
        if (piece.p[i] != '\n') {
            buf_u8(&f->line, piece.p[i]);
            continue;
        }
        status = take_line(f, buf_cstr(&f->line));
        buf_reset(&f->line);
    }
    return status;
}

int api_follow(struct ctl *ctl, const char *path,
               bool (*each)(void *ctx, int64_t seq, const json_t *event), void *ctx)
{
    struct following f = {.each = each, .ctx = ctx};
    int status;

    buf_init(&f.line, LINE_MAX_LEN);
    status = get_in_pieces(ctl, path, take_lines, &f);
    buf_free(&f.line);
    return status;
}

void path_dn(struct buf *path, const char *dn)
{
    api_escape(path, slice_str(dn), "/=");
}

int finish(struct ctl *ctl, const json_t *json, void (*show)(const json_t *json))
{
    if (ctl->json)
        print_json(json);
    else
        show(json);
    return EXIT_DONE;
}

int get_and_show(struct ctl *ctl, const char *path, void (*show)(const json_t *json))
{
    struct answer answer;
    char request[8192];
    int status;

    snprintf(request, sizeof(request), "GET %s", path);
    status = api(ctl, request, NULL, &answer);
    if (status == EXIT_DONE)
        status = finish(ctl, answer.json, show);
    if (answer.incomplete)
        complain(0, "this is incomplete: not all nodes could be asked; see x400ctl node list");
    answer_free(&answer);
    return status;
}
