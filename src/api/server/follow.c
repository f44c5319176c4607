/* SPDX-License-Identifier: Apache-2.0 */
/* /v1/events/stream: server-sent events (the EventSource format of WHATWG HTML), read from the
 * store, so that a follower who comes back with Last-Event-ID misses nothing and sees nothing
 * twice. A follower for whom there is nothing is suspended. */
#include "api/server/admin_internal.h"
#include "base/error.h"
#include "clock/clock.h"

#include <inttypes.h>
#include <stdlib.h>

enum { BLOCK = 16 * 1024 };

static bool put_event(void *ctx, const struct admin_event *event)
{
    struct follower *f = ctx;

    buf_printf(&f->out, "id: %" PRId64 "\ndata: ", event->seq);
    buf_slice(&f->out, event->json);
    buf_text(&f->out, "\n\n");
    f->after = event->seq;
    f->may_have_new = true;
    return f->out.len < ADMIN_FOLLOW_BUFFER / 2;
}

static void wake(struct follower *f)
{
    if (!f->suspended || f->reading)
        return;
    f->suspended = false;
    admin_resume(f->admin, f->connection);
}

/* After an error the next poll asks again, from the same event on. */
static void refilled(void *ctx, int error)
{
    struct follower *f = ctx;

    (void)error;
    f->reading = false;
    if (f->out.error) /* one event beyond all measure: leave it out */
        buf_reset(&f->out);
    if (f->out.len == 0 && clock_ms() - f->spoke_ms >= ADMIN_FOLLOW_ALIVE_MS)
        buf_text(&f->out, ": alive\n\n");
    if (f->out.len > 0)
        f->spoke_ms = clock_ms();
    wake(f);
}

/* The connection stays suspended until the backend has answered, so the follower cannot end. */
static void refill(struct follower *f)
{
    const struct admin_params *params = &f->admin->params;

    buf_reset(&f->out);
    f->reading = true;
    f->may_have_new = false;
    params->backend->next_events(params->backend_ctx, f->after,
                                 &(struct admin_event_reader){put_event, refilled, f});
}

static ssize_t read_events(void *ctx, uint64_t position, char *to, size_t max)
{
    struct follower *f = ctx;
    size_t len;

    (void)position;
    if (f->admin->stopping)
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (f->out.len == 0 && f->may_have_new)
        refill(f);
    if (f->out.len == 0) {
        f->suspended = true;
        MHD_suspend_connection(f->connection);
        return 0;
    }
    len = f->out.len < max ? f->out.len : max;
    memcpy(to, f->out.p, len);
    buf_consume(&f->out, len);
    return (ssize_t)len;
}

static void end_events(void *ctx)
{
    struct follower *f = ctx;

    list_remove(&f->link);
    buf_free(&f->out);
    free(f);
}

static bool note_newest(void *ctx, const struct admin_event *event)
{
    struct follower *f = ctx;

    f->after = event->seq;
    return true;
}

static void begin_stream(void *ctx, int error)
{
    struct follower *f = ctx;
    struct admin *admin = f->admin;
    struct MHD_Response *response =
        error ? NULL
              : MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK, read_events, f,
                                                  end_events);

    if (!response) {
        admin_reply_error(f->reply, error ? X4_EBUSY : X4_ENOMEM, "the events cannot be read");
        free(f);
        return;
    }
    f->spoke_ms = clock_ms();
    buf_init(&f->out, ADMIN_FOLLOW_BUFFER);
    buf_text(&f->out, "retry: 1000\n\n");
    if (list_empty(&admin->followers))
        admin->next_poll_ms = clock_ms() + ADMIN_FOLLOW_POLL_MS;
    list_push_back(&admin->followers, &f->link);
    admin_reply_response(f->reply, MHD_HTTP_OK, response, "text/event-stream");
}

void admin_follow_events(struct request *request)
{
    const struct admin_params *params = &request->reply.admin->params;
    const char *last =
        MHD_lookup_connection_value(request->reply.connection, MHD_HEADER_KIND, "Last-Event-ID");
    int64_t after = last ? strtoll(last, NULL, 10) : -1;
    struct follower *f;

    if (!request_int(request, "after", &after, 0, INT64_MAX))
        return;
    f = malloc(sizeof(*f));
    if (!f) {
        admin_reply_error(&request->reply, X4_ENOMEM, "out of memory");
        return;
    }
    *f = (struct follower){.admin = request->reply.admin,
                           .connection = request->reply.connection,
                           .after = after < 0 ? 0 : after,
                           .may_have_new = true,
                           .reply = &request->reply};
    if (after < 0)
        params->backend->next_events(params->backend_ctx, -1,
                                     &(struct admin_event_reader){note_newest, begin_stream, f});
    else
        begin_stream(f, X4_OK);
}

void admin_follow_run(struct admin *admin, bool now)
{
    int64_t clock = list_empty(&admin->followers) ? 0 : clock_ms();

    if (list_empty(&admin->followers) || (!now && clock < admin->next_poll_ms))
        return;
    admin->next_poll_ms = clock + ADMIN_FOLLOW_POLL_MS;
    LIST_EACH(it, &admin->followers)
    {
        struct follower *f = LIST_ITEM(it, struct follower, link);

        f->may_have_new = true;
        wake(f);
    }
}
