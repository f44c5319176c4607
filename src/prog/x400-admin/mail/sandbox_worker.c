/* SPDX-License-Identifier: Apache-2.0 */
/* The code that runs inside a sandbox (a confined child process) of x400-admin. It reads a job,
 * decodes or composes a message with src/ua, and writes the results back. */
#include "prog/x400-admin/mail/sandbox_job.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/json.h"
#include "confine/sandbox.h"
#include "ua/form.h"
#include "ua/reading.h"

#include <unistd.h>

enum { OUTPUT_MAX = 2 * JOB_INPUT_MAX, ARENA_MAX = 4 * JOB_INPUT_MAX };

static bool send_result(int fd, struct job_result result, const char *text, struct slice octets)
{
    const struct slice output[] = {slice_make(&result, sizeof(result)), octets};

    result.length = result.error ? 0 : octets.len;
    snprintf(result.text, sizeof(result.text), "%s", text);
    return job_write(fd, output, result.error ? 1 : 2) && !result.error;
}

static void send_json(int fd, json_t *json)
{
    struct buf text;

    buf_init(&text, OUTPUT_MAX);
    x4_json_print_new(json, &text);
    send_result(fd, (struct job_result){.error = text.error ? X4_ENOMEM : X4_OK}, "",
                buf_view(&text));
    buf_free(&text);
}

static json_t *tree_json(const struct job *job, struct slice in)
{
    enum ua_syntax syntax = UA_ANY;

    if (strcmp(job->argument, "ipm") == 0)
        syntax = UA_IPM;
    else if (strcmp(job->argument, "apdu") == 0)
        syntax = UA_APDU;
    return json_pack("{s:o, s:I, s:I}", "nodes", ua_tree(in, job->length, syntax, job->now_ms),
                     "length", (json_int_t)job->length, "decoded", (json_int_t)in.len);
}

/* Returns true for a receipt, false for a non-receipt, and null for any other content. */
static json_t *received_json(struct slice head)
{
    json_t *reading = ua_reading(head, 0);
    json_t *received = json_incref(json_object_get(reading, "received"));

    json_decref(reading);
    return received ? received : json_null();
}

static json_t *describe_heads(struct slice in, json_t *(*describe)(struct slice head))
{
    json_t *heads = x4_json_parse(in);
    struct buf octets;

    buf_init(&octets, JOB_INPUT_MAX);
    JSON_FOR_MEMBER(id, head, heads) {
        const struct slice hex = slice_str(json_string_value(head));

        buf_reset(&octets);
        for (size_t i = 0; i + 1 < hex.len; i += 2)
            buf_u8(&octets,
                   (uint8_t)(ascii_hex_value(hex.p[i]) * 16 + ascii_hex_value(hex.p[i + 1])));
        json_object_set_new(heads, id, describe(buf_view(&octets)));
    }
    buf_free(&octets);
    return heads;
}

/* The file is sent piece by piece, because a sandbox has no memory for a second copy of the
 * content. */
static void send_file(int fd, const struct ua_download *download)
{
    const struct ipm_source *file = &download->data.octets;
    struct job_result result = {.length = file->len};
    uint8_t piece[4 * JOB_PIECE];
    bool sent;

    snprintf(result.text, sizeof(result.text), "%s", download->name);
    if (download->data.charset)
        snprintf(result.charset, sizeof(result.charset), "%s", download->data.charset);
    sent = sandbox_write(fd, slice_make(&result, sizeof(result)));
    for (uint64_t at = 0; sent && at < file->len; at += sizeof(piece)) {
        const size_t len =
            file->len - at < sizeof(piece) ? (size_t)(file->len - at) : sizeof(piece);

        sent = ipm_source_read(file, at, piece, len) == X4_OK &&
               sandbox_write(fd, slice_make(piece, len));
    }
}

/* A content whose parts are being downloaded one after the other. */
struct open_content {
    struct slice octets;
    struct arena arena;
    struct ua_part found;
    char found_path[LIMIT_ORADDR_TEXT]; /* empty if no part has been found */
};

static int find_part(struct open_content *content, const char *path)
{
    int error = X4_OK;

    if (!*content->found_path || !ua_find_sibling(&content->found, content->found_path, path)) {
        arena_reset(&content->arena);
        error = ua_find_part(content->octets, path, &content->arena, &content->found);
    }
    snprintf(content->found_path, sizeof(content->found_path), "%s", error ? "" : path);
    return error;
}

static void send_part(int fd, struct open_content *content, const char *path)
{
    struct ua_download download;
    struct arena arena;
    int error = find_part(content, path);

    arena_init(&arena, ARENA_MAX);
    if (!error)
        error = ua_extract(&content->found, &arena, &download);
    if (error)
        send_result(fd, (struct job_result){.error = error}, "body part not found", SLICE_NONE);
    else
        send_file(fd, &download);
    arena_free(&arena);
}

static void send_parts(int fd, struct job *job, struct slice in)
{
    struct open_content content = {in};

    arena_init(&content.arena, ARENA_MAX);
    do
        send_part(fd, &content, job->argument);
    while (sandbox_read(fd, job, sizeof(*job)));
    arena_free(&content.arena);
}

static void send_copies(int fd, const struct ua_form *form)
{
    const size_t count = ua_form_copies(form);
    struct buf out;

    buf_init(&out, OUTPUT_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct job_result result = {.error = ua_form_write(form, i, &out)};

        if (!send_result(fd, result, result.error ? x4_strerror(result.error) : form->warnings,
                         buf_view(&out)))
            break;
        buf_reset(&out);
    }
    buf_free(&out);
}

static void compose(int fd, const struct job *job, struct slice in)
{
    struct arena arena;
    const struct ats answered = {.priority = ats_priority_find(slice_str(job->answered_priority)),
                                 .is_extended = job->is_answered_extended};
    struct ua_form form = {.arena = &arena,
                           .originator = job->argument,
                           .identifier = job->identifier,
                           .now_ms = job->now_ms,
                           .answered = &answered,
                           .delivered_ms = job->delivered_ms};
    struct job_result refusal = {.error = X4_EINVAL};

    arena_init(&arena, ARENA_MAX);
    form.json = ua_form_split(in, &form.octets);
    if (ua_form_read(&form)) {
        send_copies(fd, &form);
    } else {
        char why[sizeof(refusal.text)];

        snprintf(why, sizeof(why), "%s%s", form.why,
                 form.needs_extended ? " (set 'extended')" : "");
        snprintf(refusal.field, sizeof(refusal.field), "%s", form.field);
        send_result(fd, refusal, why, SLICE_NONE);
    }
    json_decref(form.json);
    arena_free(&arena);
}

static bool read_input(int fd, const struct job *job, struct buf *in)
{
    uint8_t piece[JOB_PIECE];
    ssize_t got;

    buf_reset(in);
    if (job_has_exact_input(job->kind)) {
        buf_grow(in, (size_t)job->length);
        return !in->error && sandbox_read(fd, in->p, in->len);
    }
    while ((got = read(fd, piece, sizeof(piece))) > 0 && !in->error)
        buf_append(in, piece, (size_t)got);
    return got == 0 && !in->error;
}

void job_serve(int fd)
{
    struct job job;
    struct buf in;

    buf_init(&in, JOB_INPUT_MAX);
    while (sandbox_read(fd, &job, sizeof(job)) && read_input(fd, &job, &in)) {
        switch (job.kind) {
        case JOB_TREE: send_json(fd, tree_json(&job, buf_view(&in))); break;
        case JOB_READING: send_json(fd, ua_reading(buf_view(&in), job.now_ms)); break;
        case JOB_SUBJECTS: send_json(fd, describe_heads(buf_view(&in), ua_subject)); break;
        case JOB_RECEIPTS: send_json(fd, describe_heads(buf_view(&in), received_json)); break;
        case JOB_PART: send_parts(fd, &job, buf_view(&in)); break;
        case JOB_COMPOSE_AND_STAY:
        case JOB_COMPOSE: compose(fd, &job, buf_view(&in)); break;
        }
    }
    buf_free(&in);
}
