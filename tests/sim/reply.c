/* SPDX-License-Identifier: Apache-2.0 */
#include "reply.h"

#include "api/server/server.h"
#include "api/server/token_stamp.h"
#include "api/spec/rights.h"
#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

struct admin_reply *sim_reply_new(const struct admin_reply *from)
{
    struct admin_reply *r = malloc(sizeof(*r));

    if (!r)
        abort();
    *r = *from;
    return r;
}

void admin_reply_json(struct admin_reply *r, json_t *body)
{
    if (r->done)
        r->done(r->ctx, body ? X4_OK : X4_ENOMEM, body, "");
    json_decref(body);
    free(r);
}

void admin_reply_error(struct admin_reply *r, int error, const char *format, ...)
{
    char text[512];
    va_list args;

    va_start(args, format);
    vsnprintf(text, sizeof(text), format, args);
    va_end(args);
    if (r->done)
        r->done(r->ctx, error, NULL, text);
    free(r);
}

void admin_reply_json_status(struct admin_reply *r, unsigned status, json_t *body)
{
    if (!body || status < 400) {
        admin_reply_json(r, body);
        return;
    }
    admin_reply_error(r, X4_EINVAL, "%s", json_string_value(json_object_get(body, "message")));
    json_decref(body);
}

static int read_collected(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct slice part = slice_sub(buf_view(ctx), (size_t)offset, len);

    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static void collect_octets(struct admin_reply *r)
{
    uint8_t piece[4096];
    size_t got;
    int error;

    while (!(error = r->octets.read(r->octets.ctx, r->collected.len, piece, sizeof(piece), &got)) &&
           got)
        buf_append(&r->collected, piece, got);
    if (error == X4_EAGAIN)
        return;
    r->octets.done(r->octets.ctx);
    if (r->stream)
        r->stream(r->ctx, &(struct admin_stream){.length = r->octets.length,
                                                 .read = read_collected,
                                                 .ctx = &r->collected});
    buf_free(&r->collected);
    free(r);
}

void admin_reply_stream(struct admin_reply *r, const struct admin_stream *stream)
{
    r->octets = *stream;
    buf_init(&r->collected, SIZE_MAX / 2);
    collect_octets(r);
}

uint64_t admin_reply_range(const struct admin_reply *r, uint64_t length, uint64_t *end)
{
    (void)r;
    *end = length;
    return 0;
}

/* A text that is no JSON nobody asks for here. */
static void collect_pieces(struct admin_reply *r)
{
    struct buf *text = &r->collected;
    json_t *body;
    int error;

    for (size_t len = text->len; r->pieces.more(r->pieces.ctx, text) && !text->error;
         len = text->len) {
        if (text->len == len)
            return;
    }
    r->pieces.done(r->pieces.ctx);
    error = text->error;
    body = error ? NULL : json_loadb((const char *)buf_view(text).p, text->len, 0, NULL);
    buf_free(text);
    if (error)
        admin_reply_error(r, error, "the answer is broken off");
    else
        admin_reply_json(r, body);
}

void admin_reply_pieces(struct admin_reply *r, const struct admin_pieces *pieces)
{
    r->pieces = *pieces;
    buf_init(&r->collected, SIZE_MAX / 2);
    collect_pieces(r);
}

const char *admin_reply_key(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

const char *admin_reply_mailbox(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

void admin_reply_set_flag(struct admin_reply *reply, const char *header)
{
    (void)reply;
    (void)header;
}

bool admin_reply_digest_json(struct admin_reply *reply, const json_t *subject)
{
    (void)reply;
    (void)subject;
    return true;
}

const char *admin_reply_memo(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

uint64_t admin_reply_digest(const struct admin_reply *reply)
{
    (void)reply;
    return 0;
}

/* No request here presents a stamp. */
void admin_reply_token_stamp(const struct admin_reply *reply, char stamp[ADMIN_STAMP_TEXT])
{
    (void)reply;
    stamp[0] = '\0';
}

void admin_reply_note_revocation(const struct admin_reply *reply)
{
    (void)reply;
}

const char *admin_reply_user(const struct admin_reply *r)
{
    (void)r;
    return "simulator";
}

unsigned admin_reply_rights(const struct admin_reply *r)
{
    return (API_EVERYTHING | API_CONSOLE) & ~r->withheld;
}

void admin_reply_resume(struct admin_reply *r)
{
    if (r->pieces.more)
        collect_pieces(r);
    else if (r->octets.read)
        collect_octets(r);
    else if (r->resume)
        r->resume(r->ctx);
}

/* Nobody asks for metrics or follows events here. */
void admin_metric(struct admin_metrics *out, enum admin_metric_type type, const char *name,
                  const char *help)
{
    (void)out;
    (void)type;
    (void)name;
    (void)help;
}

void admin_metric_labelled(struct admin_metrics *out, const char *const *labels, double value)
{
    (void)out;
    (void)labels;
    (void)value;
}

void admin_metric_value(struct admin_metrics *out, const char *label, const char *label_value,
                        double value)
{
    (void)out;
    (void)label;
    (void)label_value;
    (void)value;
}

void admin_work(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx)
{
    (void)admin;
    run(ctx);
    if (done)
        done(ctx);
}

bool admin_work_alone(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx),
                      void *ctx)
{
    admin_work(admin, run, done, ctx);
    return true;
}

void admin_events_changed(struct admin *admin)
{
    (void)admin;
}

void admin_reply_change_outdated(struct admin_reply *reply)
{
    admin_reply_error(reply, X4_ESTALE, "the configuration was changed meanwhile at another node");
}
