/* SPDX-License-Identifier: Apache-2.0 */
/* Streams a large binary answer, such as a content or a backup, from the store to a client. The
 * API's server asks for small pieces on the event loop, which must not wait for the store. So a
 * reading thread fetches one large portion at a time, and the pieces are served from that. */
#include "management/common/octet_stream.h"

struct sending {
    struct task task;
    struct task *owner;
    struct control_octets how;
    uint64_t end; /* of what the client has asked for */
    int error;
    bool is_whole;   /* the last octet has been given */
    uint64_t offset; /* of the portion in octets[] */
    size_t len;
    uint8_t octets[];
};

static size_t portion_of(uint64_t left)
{
    return left < CONTROL_OCTETS_AT_ONCE ? (size_t)left : CONTROL_OCTETS_AT_ONCE;
}

static int read_octets(struct store *reader, void *ctx)
{
    struct sending *s = ctx;

    return s->how.read(reader, s->owner, s->offset, s->octets, s->len);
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

    if (s->how.ended)
        s->how.ended(s->owner, s->is_whole);
    task_free(s);
}

static void clear(void *ctx)
{
    struct sending *s = ctx;

    if (s->error == X4_EDAMAGED && s->how.damaged)
        s->how.damaged(s->owner);
    task_free(s->owner);
}

void task_send(void *task, const struct control_octets *how)
{
    struct task *owner = task;
    struct sending *s =
        task_new(owner->c, owner->reply, sizeof(*s) + portion_of(how->length), clear);

    if (!s) {
        task_free(owner);
        return;
    }
    s->owner = owner;
    s->how = *how;
    s->end = how->length;
    if (how->ranges)
        admin_reply_range(owner->reply, how->length, &s->end);
    admin_reply_stream(owner->reply,
                       &(struct admin_stream){how->content_type, how->length, give_octets,
                                              end_sending, s, how->ranges});
}
