/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes for /decode and the mail API, which give the client a message as readable JSON or as a
 * tree of BER values, one of its attachments, or the subjects for a list. They pass the content
 * from x400d to a sandbox (a confined child process) that decodes it. The result then waits in
 * memory, so that a slow browser does not occupy one of the few sandboxes. */
#include "prog/x400-admin/mail/mail.h"

#include "api/spec/body.h"
#include "api/spec/spec.h"
#include "confine/sandbox.h"
#include "prog/x400-admin/common/http_syntax.h"
#include "prog/x400-admin/mail/sandbox_job.h"
#include "ua/inbox.h"

/* Of a content that exceeds JOB_INPUT_MAX, only the beginning is decoded. */
enum { BEGINNING = 1024 * 1024, TEXT_MAX = 4096, READING_TREE_MAX = 8 * 1024 * 1024 };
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
    if (length > SHORT_RESULT && !request_reserve_download(request))
        return false;
    buf_free(&request->unsent);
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

/* Reads the sandbox's result into request->unsent, or sends an error reply. */
static void collect(struct request *request, int fd, enum job_kind kind, struct job_result *result)
{
    job_next_result(fd, kind, result);
    if (result->error || result->length > JOB_INPUT_MAX)
        job_refuse(request, result->error ? result : &job_over_limit);
    else if (!reserve(request, (size_t)result->length))
        reply_busy(request, "large downloads");
    else if (!sandbox_read(fd, request->unsent.p, request->unsent.len))
        job_refuse(request, &job_over_limit);
}

static void init_job(struct job *job, enum job_kind kind, const char *argument)
{
    memset(job, 0, sizeof(*job)); /* The padding goes to the sandbox too. */
    job->kind = kind;
    job->now_ms = clock_wall_ms();
    snprintf(job->argument, sizeof(job->argument), "%s", argument ? argument : "");
}

static bool give_input(struct request *request, int fd, struct job *job)
{
    const uint64_t length = job_fetched_length(request);
    const bool is_shortened = length > JOB_INPUT_MAX;

    /* An application could take the beginning for the whole message, and then delete it. */
    if (is_shortened && request->token) {
        reply_error(request, 413, "too-large",
                    "the message exceeds %d MiB and cannot be decoded here; download the entry's "
                    "/content, or use drop folders",
                    JOB_INPUT_MAX >> 20);
        return false;
    }
    job->length = is_shortened && job_has_exact_input(job->kind) ? BEGINNING : length;
    sandbox_write(fd, slice_make(job, sizeof(*job)));
    return job_pass_input(request, fd, is_shortened ? BEGINNING : JOB_INPUT_MAX);
}

/* Decodes a response of x400d into request->unsent, in a new sandbox. Returns the sandbox, or -1
 * after an error reply. */
static int start_job(struct request *request, struct job *job, struct api_request source,
                     struct job_result *result)
{
    const int fd = job_open(request);

    if (fd >= 0 && job_fetch(request, source) && give_input(request, fd, job))
        collect(request, fd, job->kind, result);
    if (!request->status)
        return fd;
    job_close(request, fd);
    return -1;
}

/* Like start_job(), but ends the sandbox. Returns false after an error reply. */
static bool run_job(struct request *request, enum job_kind kind, const char *argument,
                    struct api_request source)
{
    struct job_result result;
    struct job job;

    init_job(&job, kind, argument);
    job_close(request, start_job(request, &job, source, &result));
    return !request->status;
}

/* ---- body parts ------------------------------------------------------------------------------ */

/* x400d checks the rights, and logs the access, for each part. One byte is enough for that. */
static bool check_access(struct request *request, struct api_request source)
{
    uint8_t ignored;

    source.headers[0] = (struct api_header){"Range", "bytes=0-0"};
    if (!job_fetch(request, source))
        return false;
    while (api_call_read(request->call, &ignored, sizeof(ignored)) > 0)
        continue;
    api_call_close(&request->call);
    return true;
}

/* Like start_job(), with a kept sandbox that already has the content. Returns -1 without a reply
 * if a new sandbox is needed. */
static int resume_job(struct request *request, struct job *job, const char *subject,
                      struct api_request source, struct job_result *result)
{
    size_t size = 0;
    const int fd = job_resume(request, subject, &size);

    job->length = size;
    if (fd >= 0 && check_access(request, source)) {
        sandbox_write(fd, slice_make(job, sizeof(*job)));
        collect(request, fd, job->kind, result);
        if (!request->status)
            return fd;
        if (request->status == 413)
            reply_discard(request);
    }
    job_close(request, fd);
    return -1;
}

/* A client usually downloads all parts in turn. The sandbox is therefore kept with the content,
 * which would otherwise be read and parsed again for each part. */
static void answer_part(struct request *request, const char *path, struct api_request source)
{
    char subject[ENTRY_PATH_TEXT + 32];
    struct job_result result = {.length = 0};
    struct job job;
    int fd;
    const int len = snprintf(subject, sizeof(subject), "%u %s%s", request->console->mta_epoch,
                             source.dn, source.suffix ? source.suffix : "");
    /* The entries of mailboxes and of the archive never change, but a queued item may. */
    const bool can_keep =
        (size_t)len < sizeof(subject) && !slice_has_prefix(slice_str(source.dn), "/v1/queue/");

    init_job(&job, JOB_PART, path);
    fd = can_keep ? resume_job(request, &job, subject, source, &result) : -1;
    if (fd < 0 && !request->status)
        fd = start_job(request, &job, source, &result);
    if (fd < 0)
        return;
    if (can_keep)
        job_keep(request, fd, subject, (size_t)job.length);
    else
        job_close(request, fd);
    reply_unsent(request, "application/octet-stream");
    name_download(request, result.text);
    if (*result.charset && slice_is_visible(slice_str(result.charset)))
        reply_header(request, "X400-Charset", result.charset);
}

/* ---- the handlers ---------------------------------------------------------------------------- */

static void add_content(struct request *request, const char *path, json_t *entry)
{
    const struct api_request content = {"GET", "", path, "/content"};
    json_t *reading;

    if (!run_job(request, JOB_READING, NULL, content))
        return;
    reading = api_body_parse_within(buf_view(&request->unsent), READING_TREE_MAX, NULL);
    buf_free(&request->unsent);
    buf_init(&request->unsent, UNSENT_MAX);
    if (ua_inbox_add_content(entry, reading))
        job_refuse(request, &job_over_limit);
}

json_t *decode_entry(struct request *request, const char *entry)
{
    json_t *stored = job_fetch_json(request, (struct api_request){"GET", "", entry});
    json_t *decoded = stored ? ua_inbox_entry(stored) : NULL;
    const bool is_bare_report =
        x4_json_text_is(decoded, "kind", "report") && x4_json_int(decoded, "content-length") == 0;

    if (stored && !is_bare_report)
        add_content(request, entry, decoded);
    if (request->status)
        x4_json_replace(&decoded, NULL);
    json_decref(stored);
    return decoded;
}

void decode_entry_part(struct request *request, const char *entry, const char *part)
{
    answer_part(request, part, (struct api_request){"GET", "", entry, "/content"});
}

static void decode(struct request *request, enum job_kind kind, const char *argument,
                   const char *ids)
{
    const char *source = request_parameter(request, "of");
    const struct api_request content = {"GET", "", source, .parameters = {{"ids", ids}}};

    if (!source || !is_source(source, kind))
        reply_error(request, 400, "invalid", "of: expected the API path of a message's content");
    else if (kind == JOB_PART)
        answer_part(request, argument, content);
    else if (run_job(request, kind, argument, content))
        reply_unsent(request, "application/json");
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
