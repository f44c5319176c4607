/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a handler of x400-admin have a message decoded or composed in a sandbox (a confined child
 * process). It starts the sandbox, passes it a content from x400d, reads its results without
 * trusting them, and turns its errors into HTTP replies. */
#include "prog/x400-admin/mail/sandbox_job.h"

#include "base/error.h"
#include "confine/sandbox.h"
#include "prog/x400-admin/mail/kept_sandboxes.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "ua/json_text.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

const struct job_result job_over_limit = {.error = X4_ELIMIT,
                                          .text =
                                              "processing this message exceeds the web console's "
                                              "time or memory limit; use x400ctl or x400dump"};

bool job_write(int fd, const struct slice *pieces, size_t count)
{
    uint8_t joined[JOB_PIECE];
    size_t len = 0, i = 0;
    bool is_written;

    for (; i < count && pieces[i].len <= sizeof(joined) - len; i++) {
        if (pieces[i].len)
            memcpy(joined + len, pieces[i].p, pieces[i].len);
        len += pieces[i].len;
    }
    is_written = sandbox_write(fd, slice_make(joined, len));
    for (; is_written && i < count; i++)
        is_written = sandbox_write(fd, pieces[i]);
    return is_written;
}

static bool reserve_slots(struct request *request)
{
    struct console *console = request->console;
    const char *account = request->person.account;

    if (request->token) {
        request->application_sandbox_slot =
            limiter_acquire(&console->application_sandboxes, account);
        if (!request->application_sandbox_slot)
            return false;
    }
    request->sandbox_slot = limiter_acquire(&console->sandboxes, account);
    return request->sandbox_slot != NULL;
}

int job_open(struct request *request)
{
    const int fd = reserve_slots(request) ? sandbox_open(SANDBOX_NO_FILE) : X4_EBUSY;

    if (fd >= 0)
        return fd;
    job_close(request, fd);
    if (fd == X4_EBUSY)
        reply_busy(request, "messages");
    else
        reply_error(request, 500, "internal",
                    "cannot start a sandbox process for this message; restart x400-admin");
    return -1;
}

int job_resume(struct request *request, const char *subject, size_t *size)
{
    int fd = -1;

    if (reserve_slots(request))
        fd = kept_sandbox_take(request->person.account, subject, size);
    else
        reply_busy(request, "messages");
    if (fd < 0)
        job_close(request, fd);
    return fd;
}

void job_keep(struct request *request, int fd, const char *subject, size_t size)
{
    kept_sandbox_put(fd, request->person.account, subject, size);
    job_close(request, -1);
}

void job_close(struct request *request, int fd)
{
    if (fd >= 0)
        close(fd);
    limiter_release(request->sandbox_slot);
    limiter_release(request->application_sandbox_slot);
    request->sandbox_slot = request->application_sandbox_slot = NULL;
}

/* The error is not streamed, because the handler may need the call's slot for another call. */
static void forward_error(struct request *request)
{
    const unsigned status = api_call_status(request->call);
    json_t *error = status ? api_call_read_json(request->call) : NULL;

    if (error) {
        reply_json(request, status, error);
        reply_header(request, "Retry-After", api_call_header(request->call, "Retry-After"));
    } else {
        reply_error(request, 503, "mta-down", "x400d is not responding: %s",
                    api_call_error(request->call));
    }
    api_call_close(&request->call);
}

bool job_fetch(struct request *request, struct api_request wanted)
{
    if (proxy_open(request, wanted) && api_call_status(request->call) / 100 != 2)
        forward_error(request);
    return !request->status;
}

json_t *job_fetch_json(struct request *request, struct api_request wanted)
{
    json_t *json;

    if (!job_fetch(request, wanted))
        return NULL;
    json = api_call_read_json(request->call);
    api_call_close(&request->call);
    if (!json)
        reply_error(request, 502, "network", "x400d aborted its response; try again");
    return json;
}

uint64_t job_fetched_length(struct request *request)
{
    const char *text = api_call_header(request->call, "Content-Length");

    return text ? strtoull(text, NULL, 10) : 0;
}

/* If the sandbox stops reading, that is no failure here; its result will show why. */
bool job_pass_input(struct request *request, int fd, uint64_t max)
{
    uint8_t piece[JOB_PIECE];
    ssize_t got = 0;

    for (; max > 0; max -= (uint64_t)got) {
        got =
            api_call_read(request->call, piece, max < sizeof(piece) ? (size_t)max : sizeof(piece));
        if (got <= 0 || !sandbox_write(fd, slice_make(piece, (size_t)got)))
            break;
    }
    api_call_close(&request->call);
    if (got < 0)
        reply_error(request, 502, "network",
                    "x400d aborted the transfer of the content; the message may no longer exist");
    return got >= 0;
}

void job_next_result(int fd, enum job_kind kind, struct job_result *result)
{
    if (!job_has_exact_input(kind))
        shutdown(fd, SHUT_WR);
    if (!sandbox_read(fd, result, sizeof(*result)) || result->length > INT32_MAX ||
        result->error == X4_ENOMEM)
        *result = job_over_limit;
    result->field[sizeof(result->field) - 1] = '\0';
    result->text[sizeof(result->text) - 1] = '\0';
    result->charset[sizeof(result->charset) - 1] = '\0';
}

void job_refuse(struct request *request, const struct job_result *result)
{
    const bool missing = result->error == X4_ENOTFOUND, large = result->error == X4_ELIMIT;

    reply_json(request,
               missing ? 404
               : large ? 413
                       : 400,
               json_pack("{s:s, s:o, s:o}", "error",
                         missing ? "not-found"
                         : large ? "too-large"
                                 : "invalid",
                         "message", ua_text(slice_str(result->text)), "where",
                         ua_text(slice_str(result->field))));
}
