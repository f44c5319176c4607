/* SPDX-License-Identifier: Apache-2.0 */
/* POST /v1/messages: the envelope as one line of JSON, a line feed, then the content octet for
 * octet, streamed to the backend as it comes. For small messages and for people at a shell: one
 * JSON object (Content-Type: application/json), the envelope with a member "content" in base64.
 * A mailbox entry from a backup is uploaded in the same way. */
#include "api/server/handlers/handlers.h"
#include "api/spec/body.h"
#include "base/error.h"
#include "text/transfer.h"

static const struct admin_backend *backend(const struct request *request)
{
    return request->reply.admin->params.backend;
}

static void *backend_ctx(const struct request *request)
{
    return request->reply.admin->params.backend_ctx;
}

static struct admin_receiver receiver(const struct request *request)
{
    const struct admin_backend *b = backend(request);

    if (request->route == API_ROUTE(admin_restore_entry))
        return b->restore;
    return (struct admin_receiver){b->submit_begin, b->submit_data, b->submit_end,
                                   b->submit_abandon};
}

/* Hands the envelope to the backend; the reply is finished when there is no submission after. */
static void begin_submission(struct request *request, const json_t *envelope)
{
    if (!receiver(request).begin) {
        admin_reply_error(&request->reply, X4_EUNSUPP, "%s", x4_strerror(X4_EUNSUPP));
        return;
    }
    if (!json_is_object(envelope)) {
        admin_reply_error(&request->reply, X4_ESYNTAX, "the envelope must be a JSON object");
        return;
    }
    if (admin_admit_originator(request, envelope) && admin_digest_envelope(request, envelope))
        request->upload.submission =
            receiver(request).begin(backend_ctx(request), envelope, &request->reply);
}

static void parse_line(void *request)
{
    struct upload *u = &((struct request *)request)->upload;

    u->envelope = api_body_parse(buf_view(&u->line), &u->error);
    buf_free(&u->line);
}

static void resume_upload(void *request)
{
    ((struct request *)request)->upload.waiting = true;
    admin_reply_resume(request);
}

/* False: the line is long, and the request is suspended until another thread has parsed it. */
static bool begin_with_line(struct request *request)
{
    enum { LONG_LINE = 256 * 1024 };
    struct upload *u = &request->upload;

    if (u->line.len > LONG_LINE &&
        background_try(request->reply.admin->background, parse_line, resume_upload, request)) {
        request_suspend(request);
        return false;
    }
    if (!u->envelope && !*u->error.text)
        parse_line(request);
    if (u->envelope)
        begin_submission(request, u->envelope);
    else
        admin_reply_error(&request->reply, X4_ESYNTAX,
                          "the first line must be the envelope as JSON: %s", u->error.text);
    x4_json_replace(&u->envelope, NULL);
    return true;
}

void admin_upload_abandon(struct request *request)
{
    if (request->upload.submission)
        receiver(request).abandon(request->upload.submission);
    request->upload.submission = NULL;
}

static void give_content(struct request *request, struct slice octets, size_t *left)
{
    int result = receiver(request).data(request->upload.submission, octets);

    *left = 0;
    if (result == X4_EAGAIN) {
        *left = octets.len;
        request->upload.waiting = true;
    } else if (result == X4_OK) {
        admin_digest_content(request, octets);
    } else {
        admin_upload_abandon(request);
        admin_reply_error(&request->reply, result, "the content was not accepted: %s",
                          x4_strerror(result));
    }
}

void admin_upload_data(struct request *request, const char *data, size_t *size)
{
    struct slice octets = slice_make(data, *size);

    *size = 0;
    if (!request->upload.submission) {
        const char *end = memchr(data, '\n', octets.len);
        size_t take = end ? (size_t)(end - data) : octets.len;

        buf_append(&request->upload.line, data, take);
        if (request->upload.line.error)
            admin_reply_error(&request->reply, X4_ELIMIT, "the envelope is longer than %d bytes",
                              ADMIN_ENVELOPE_MAX);
        if (!end || request->reply.finished)
            return;
        if (!begin_with_line(request))
            *size = octets.len - take; /* We are called again, from the line feed on. */
        octets = slice_from(octets, take + 1);
    }
    if (request->upload.submission && octets.len > 0)
        give_content(request, octets, size);
}

static void submit_json(struct request *request)
{
    json_t *envelope = request_json(request);
    const char *text = json_string_value(json_object_get(envelope, "content"));
    struct buf content;
    size_t left = 0;

    buf_init(&content, ADMIN_BODY_MAX);
    if (envelope && (!text || !base64_decode_strict(slice_str(text), &content))) {
        admin_reply_error(&request->reply, X4_ESYNTAX, "content is missing or is not valid base64");
    } else if (envelope) {
        json_object_del(envelope, "content");
        begin_submission(request, envelope);
        if (request->upload.submission && content.len > 0)
            give_content(request, buf_view(&content), &left);
    }
    if (request->upload.waiting) {
        request->upload.waiting = false;
        admin_upload_abandon(request);
        admin_reply_error(&request->reply, X4_EBUSY, "the store is busy; try again");
    }
    buf_free(&content);
    json_decref(envelope);
}

void admin_upload_end(struct request *request)
{
    void *submission;

    if (request_is_json(request))
        submit_json(request);
    if (request->reply.finished)
        return;
    submission = request->upload.submission;
    request->upload.submission = NULL;
    if (submission)
        receiver(request).end(submission);
    else
        admin_reply_error(
            &request->reply, X4_ESYNTAX,
            "the request body must be the envelope as one line of JSON, followed by the content");
}

void admin_restore_entry(struct request *request)
{
    admin_upload_end(request);
}

void admin_post_probe(struct request *request)
{
    const json_t *envelope = request->query.body;

    if (admin_admit_originator(request, envelope) && admin_digest_envelope(request, envelope))
        backend(request)->probe(backend_ctx(request), envelope, &request->reply);
}
