/* SPDX-License-Identifier: Apache-2.0 */
/* Streams a large binary answer, such as a content or a backup, from the store to a client. The
 * API's server asks for small pieces on the event loop, which must not wait for the store. So a
 * reading thread fetches one large portion at a time, and the pieces are served from that. */
#include "management/common/octet_stream.h"

static size_t portion_of(uint64_t left)
{
    return left < CONTROL_OCTETS_AT_ONCE ? (size_t)left : CONTROL_OCTETS_AT_ONCE;
}

static int read_octets(struct store *reader, void *ctx)
{
    struct sending *s = ctx;

    return s->how.read(reader, s, s->offset, s->octets, s->len);
}

static void octets_fetched(void *ctx, int result)
{
    struct sending *s = ctx;

    s->error = result;
    admin_reply_resume(s->task.reply);
}

static int give_octets(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct sending *s = ctx;
    struct slice part;

    *got = 0;
    if (s->error)
        return X4_EIO; /* The error itself may be X4_EAGAIN, which would mean to wait. */
    if (offset >= s->end)
        return X4_OK;
    if (offset < s->offset || offset - s->offset >= s->len) {
        s->offset = offset;
        s->len = portion_of(s->end - offset);
        task_try_read(s, read_octets, octets_fetched);
        return X4_EAGAIN;
    }
    part = slice_sub(slice_make(s->octets, s->len), (size_t)(offset - s->offset), len);
    memcpy(to, part.p, part.len);
    *got = part.len;
    s->is_whole = offset + part.len == s->end;
    return X4_OK;
}

static void end_sending(void *ctx)
{
    struct sending *s = ctx;

    if (s->error == X4_EDAMAGED && s->how.damaged)
        s->how.damaged(s);
    if (s->how.ended)
        s->how.ended(s, s->is_whole);
    task_free(s);
}

void task_send(struct sending *s, const struct control_octets *how)
{
    s->octets = arena_alloc(&s->task.arena, portion_of(how->length));
    if (!s->octets) {
        task_finish(s, X4_ENOMEM);
        return;
    }
    s->how = *how;
    s->end = how->length;
    if (how->ranges)
        admin_reply_range(s->task.reply, how->length, &s->end);
    admin_reply_stream(s->task.reply,
                       &(struct admin_stream){how->content_type, how->length, give_octets,
                                              end_sending, s, how->ranges});
}
