/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers of /decode, which give the browser a message as readable JSON or as a tree of BER
 * values, one of its attachments, or the subjects for a list. They pass the content from x400d to a
 * sandbox (a confined child process) that decodes it. The result then waits in memory, so that a
 * slow browser does not occupy one of the few sandboxes. */
#include "prog/x400-admin/mail/mail.h"

#include "api/spec/spec.h"
#include "confine/sandbox.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/mail/sandbox_job.h"

#include <unistd.h>

/* Of a content that exceeds JOB_INPUT_MAX, only the beginning is decoded. */
enum { BEGINNING = 1024 * 1024, TEXT_MAX = 4096 };
enum { SHORT_RESULT = 320 * 1024 }; /* enough for the longest text that is shown */

static bool is_source(const char *path, enum job_kind kind)
{
    struct route_match match;
    bool other_method;
    const struct api_route *route = api_route_find("GET", path, &match, &other_method);

    if (kind == JOB_SUBJECTS || kind == JOB_RECEIPTS)
        return route == API_ROUTE(entry_heads);
    return route == API_ROUTE(mailbox_content) || route == API_ROUTE(item_content) ||
           route == API_ROUTE(item_envelope) || route == API_ROUTE(archive_content) ||
           route == API_ROUTE(archive_apdu);
}

/* Reserves memory for a result, and a download slot if the result is large. Returns false if either
 * is unavailable. */
static bool reserve(struct request *request, size_t length)
{
    if (length > SHORT_RESULT) {
        request->slot = limiter_acquire(&request->console->downloads, request->person.account);
        if (!request->slot)
            return false;
    }
    buf_init(&request->unsent, length + 1);
    return !length || buf_grow(&request->unsent, length);
}

/* Names the file (RFC 6266). The name is escaped here, so that not even a sandbox that was taken
 * over can write a header. */
static void name_download(struct request *request, const char *name)
{
    struct buf value;

    buf_init(&value, TEXT_MAX);
    buf_text(&value, "attachment; filename*=UTF-8''");
    api_escape(&value, slice_str(name), "/");
    reply_header(request, "Content-Disposition",
                 buf_cstr(&value) ? buf_cstr(&value) : "attachment");
    buf_free(&value);
}

static void answer(struct request *request, int fd, bool is_file)
{
    struct job_result result;

    job_next_result(fd, &result);
    if (result.error || result.length > JOB_INPUT_MAX) {
        job_refuse(request, result.error ? &result : &job_over_limit);
    } else if (!reserve(request, (size_t)result.length)) {
        reply_busy(request, "large downloads");
    } else if (!sandbox_read(fd, request->unsent.p, request->unsent.len)) {
        job_refuse(request, &job_over_limit);
    } else {
        reply_unsent(request, is_file ? "application/octet-stream" : "application/json");
        if (is_file)
            name_download(request, result.text);
    }
}

static void decode(struct request *request, enum job_kind kind, const char *argument,
                   const char *ids)
{
    const char *source = request_parameter(request, "of");
    struct job job;
    int fd;

    if (!source || !is_source(source, kind)) {
        reply_error(request, 400, "invalid", "of: expected the API path of a message's content");
        return;
    }
    fd = job_open(request);
    if (fd < 0)
        return;
    memset(&job, 0, sizeof(job)); /* The padding goes to the sandbox too. */
    job.kind = kind;
    job.now_ms = clock_wall_ms();
    snprintf(job.argument, sizeof(job.argument), "%s", argument ? argument : "");
    if (job_fetch(request, (struct api_request){"GET", "", source, .parameters = {{"ids", ids}}})) {
        job.length = job_fetched_length(request);
        sandbox_write(fd, slice_make(&job, sizeof(job)));
        if (job_pass_input(request, fd, job.length > JOB_INPUT_MAX ? BEGINNING : JOB_INPUT_MAX))
            answer(request, fd, kind == JOB_PART);
    }
    close(fd);
}

void decode_tree(struct request *request)
{
    decode(request, JOB_TREE, request_parameter(request, "syntax"), NULL);
}

void decode_reading(struct request *request)
{
    decode(request, JOB_READING, NULL, NULL);
}

void decode_part(struct request *request)
{
    decode(request, JOB_PART, request_parameter(request, "path"), NULL);
}

void decode_subjects(struct request *request)
{
    const char *ids = request_parameter(request, "ids");

    decode(request, JOB_SUBJECTS, NULL, ids ? ids : "");
}

void decode_receipts(struct request *request)
{
    const char *ids = request_parameter(request, "ids");

    decode(request, JOB_RECEIPTS, NULL, ids ? ids : "");
}
