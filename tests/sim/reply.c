/* SPDX-License-Identifier: Apache-2.0 */
#include "reply.h"

#include "admin/idempotency.h"
#include "admin/inner.h"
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

void admin_reply_stream(struct admin_reply *r, const struct admin_stream *stream)
{
    if (r->stream)
        r->stream(r->ctx, stream);
    stream->done(stream->ctx);
    free(r);
}

uint64_t admin_reply_range(const struct admin_reply *r, uint64_t length, uint64_t *end)
{
    (void)r;
    *end = length;
    return 0;
}

/* All of it at once: a text that is no JSON nobody asks for here. */
void admin_reply_pieces(struct admin_reply *r, const struct admin_pieces *pieces)
{
    struct buf text;
    json_t *body;

    buf_init(&text, SIZE_MAX / 2);
    while (pieces->more(pieces->ctx, &text) && !text.error)
        ;
    pieces->done(pieces->ctx);
    body = json_loadb((const char *)buf_view(&text).p, text.len, 0, NULL);
    buf_free(&text);
    admin_reply_json(r, body);
}

const char *admin_reply_key(const struct admin_reply *reply)
{
    (void)reply;
    return NULL;
}

uint64_t admin_reply_digest(const struct admin_reply *reply)
{
    (void)reply;
    return 0;
}

const char *admin_reply_user(const struct admin_reply *r)
{
    (void)r;
    return "simulator";
}

void admin_reply_resume(struct admin_reply *r)
{
    if (r->resume)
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

void admin_metric_value(struct admin_metrics *out, const char *label, const char *label_value,
                        double value)
{
    (void)out;
    (void)label;
    (void)label_value;
    (void)value;
}

void admin_aside(struct admin *admin, void (*run)(void *ctx), void *ctx)
{
    (void)admin;
    run(ctx);
}

bool admin_work_alone(struct admin *admin, void (*run)(void *ctx), void (*done)(void *ctx),
                      void *ctx)
{
    admin_aside(admin, run, ctx);
    done(ctx);
    return true;
}

void admin_events_changed(struct admin *admin)
{
    (void)admin;
}
