/* SPDX-License-Identifier: Apache-2.0 */
/* The handler of /live: streams the MTA's state and events to one browser as server-sent events,
 * for as long as its session lasts. */
#include "prog/x400-admin/proxy/proxy.h"

#include "prog/x400-admin/accounts/sessions.h"
#include "prog/x400-admin/http/identity.h"
#include "prog/x400-admin/upstream/live_feed.h"
#include "prog/x400-admin/upstream/upstream.h"

#include <microhttpd.h>
#include <stdlib.h>

enum { UNSENT_MAX = 64 * 1024 * 1024, WAIT_MS = 500 };

struct reader {
    struct console *console;
    struct request *request; /* valid in read_frames(), but not in end_frames() */
    struct limiter_slot *slot;
    uint64_t id;
    struct buf unsent;
    bool over;
};

static void say_signed_out(struct reader *reader)
{
    json_t *session;
    char *text;

    reader->request->person.rights = 0;
    session = identity_session_json(reader->request);
    text = json_dumps(session, JSON_COMPACT);
    if (text)
        buf_printf(&reader->unsent, "event: session\ndata: %s\n\n", text);
    reader->over = true;
    json_decref(session);
    free(text);
}

static ssize_t read_frames(void *ctx, void *to, size_t max)
{
    struct reader *reader = ctx;
    struct console *c = reader->console;
    struct slice piece;

    while (reader->unsent.len == 0 && !reader->unsent.error && !reader->over && !c->stopping) {
        json_t *session = sessions_get(c->sessions, reader->request->session);

        if (session)
            feed_read(c->feed, &reader->id, &reader->unsent, WAIT_MS);
        else
            say_signed_out(reader);
        json_decref(session);
    }
    if (reader->unsent.error)
        return -1;
    piece = slice_sub(buf_view(&reader->unsent), 0, max);
    memcpy(to, piece.p, piece.len);
    buf_consume(&reader->unsent, piece.len);
    if (reader->unsent.len == 0) { /* Free the buffer, because only a snapshot makes it large. */
        buf_free(&reader->unsent);
        buf_init(&reader->unsent, UNSENT_MAX);
    }
    return (ssize_t)piece.len;
}

static void end_frames(void *ctx)
{
    struct reader *reader = ctx;

    poller_remove_reader(reader->console->poller);
    limiter_release(reader->slot);
    buf_free(&reader->unsent);
    free(reader);
}

void proxy_live_stream(struct request *r)
{
    const char *last = request_header(r, "Last-Event-ID");
    struct limiter_slot *slot = limiter_acquire(&r->console->streams, r->person.account);
    struct reader *reader = slot ? malloc(sizeof(*reader)) : NULL;

    if (!reader) {
        limiter_release(slot);
        reply_busy(r, "browsers");
        return;
    }
    *reader = (struct reader){r->console, r, slot, last ? strtoull(last, NULL, 10) : 0};
    poller_add_reader(r->console->poller);
    buf_init(&reader->unsent, UNSENT_MAX);
    buf_text(&reader->unsent, "retry: 1000\n\n");
    reply_stream(r, MHD_HTTP_OK, "text/event-stream",
                 &(struct reply_stream){-1, read_frames, end_frames, reader});
    reply_header(r, "X-Accel-Buffering", "no"); /* Otherwise nginx would hold the stream back. */
}
