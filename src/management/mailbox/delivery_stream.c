/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/mailboxes/stream, which notifies x400-admin of new mailbox entries on any node.
 * One such stream serves all the applications that wait for mail.
 *
 * The data of each server-sent event is the hash_caseless() of a mailbox's DN in hexadecimal, or 0
 * if any mailbox may have new entries. */
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/mailbox/mailbox.h"
#include "store/mailbox_watch.h"

#include <inttypes.h>

#define ANY_MAILBOX "data: 0\n\n"

enum { UNSENT_MAX = 64 * 1024, HEARTBEAT_MS = 10000 };

struct delivery_stream {
    struct task task;
    struct list link; /* in control.delivery_streams */
    struct store_watch watch;
    struct buf unsent;
};

static void clear(void *ctx)
{
    struct delivery_stream *stream = ctx;

    list_remove(&stream->link);
    store_unwatch_mailbox(&stream->watch);
    buf_free(&stream->unsent);
}

static void mailbox_changed(void *ctx, unsigned changes)
{
    struct delivery_stream *stream = ctx;

    if (!(changes & STORE_MAILBOX_DELIVERED))
        return;
    buf_printf(&stream->unsent, "data: %" PRIx64 "\n\n", (uint64_t)stream->watch.mailbox_hash);
    admin_reply_resume(stream->task.reply);
}

/* The server notices that a client has disconnected only when it writes to it. */
static void send_heartbeat(void *ctx)
{
    struct delivery_stream *stream = ctx;

    buf_text(&stream->unsent, ": alive\n\n");
    admin_reply_resume(stream->task.reply);
    task_wake_in(stream, HEARTBEAT_MS);
}

static bool send_unsent(void *ctx, struct buf *out)
{
    struct delivery_stream *stream = ctx;
    const bool has_overflowed = stream->unsent.error != X4_OK;

    buf_slice(out, has_overflowed ? SLICE_LIT(ANY_MAILBOX) : buf_view(&stream->unsent));
    buf_reset(&stream->unsent);
    return true;
}

void control_delivery_stream(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    struct delivery_stream *stream =
        task_new_with_timer(c, reply, sizeof(*stream), clear, send_heartbeat);

    (void)query;
    if (!stream)
        return;
    list_push_back(&c->delivery_streams, &stream->link);
    stream->watch = (struct store_watch){.changed = mailbox_changed, .ctx = stream};
    store_watch_all_mailboxes(control_store(c), &stream->watch);
    buf_init(&stream->unsent, UNSENT_MAX);
    buf_text(&stream->unsent, ANY_MAILBOX); /* covers the time before the client connected */
    task_wake_in(stream, HEARTBEAT_MS);
    admin_reply_pieces(reply, &(struct admin_pieces){"text/event-stream", send_unsent, task_free,
                                                     stream, .is_endless = true});
}

void control_end_delivery_streams(struct control *c)
{
    LIST_FOR_SAFE(struct delivery_stream, stream, &c->delivery_streams, link) {
        clear(stream);
        task_end_timer(stream);
        admin_reply_resume(stream->task.reply);
    }
}
