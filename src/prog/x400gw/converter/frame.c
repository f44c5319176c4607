/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the frames that x400gw's main process and its converter processes exchange. It
 * also packs and unpacks what they carry: SMTP envelopes, and the result for each recipient, which
 * is an SMTP reply (verdict) towards X.400 and an outcome towards the Internet. */
#include "prog/x400gw/converter/frame.h"

#include "confine/sandbox.h"

#include <stdio.h>

struct header {
    uint32_t kind, len;
};

bool frame_write(int fd, enum frame_kind kind, struct slice body)
{
    /* The body begins in the same write as the header, so that a short frame wakes its reader only
     * once. */
    struct {
        struct header header;
        uint8_t start[16 * 1024];
    } first;
    const size_t len = slice_sub(body, 0, sizeof(first.start)).len;

    first.header = (struct header){kind, (uint32_t)body.len};
    if (len)
        memcpy(first.start, body.p, len);
    return sandbox_write(fd, slice_make(&first, sizeof(first.header) + len)) &&
           sandbox_write(fd, slice_from(body, len));
}

bool frame_flush(int fd, enum frame_kind kind, struct buf *body)
{
    const bool written = !body->error && frame_write(fd, kind, buf_view(body));

    buf_reset(body);
    return written;
}

void frame_queue(struct buf *frames, enum frame_kind kind, struct buf *body)
{
    const struct header h = {kind, (uint32_t)body->len};

    if (!frames->error)
        frames->error = body->error;
    buf_append(frames, &h, sizeof(h));
    buf_slice(frames, buf_view(body));
    buf_reset(body);
}

enum frame_kind frame_read(int fd, struct buf *body)
{
    struct header h;

    buf_reset(body);
    if (!sandbox_read(fd, &h, sizeof(h)) || h.kind > FRAME_ERROR)
        return FRAME_NONE;
    if (h.len && !(buf_grow(body, h.len) && sandbox_read(fd, body->p, h.len)))
        return FRAME_NONE;
    return (enum frame_kind)h.kind;
}

/* ---- values ---------------------------------------------------------------------------------- */

static const char *unpack_required_text(struct cursor *in)
{
    const char *text = unpack_text(in);

    if (!text)
        cursor_fail(in, X4_EMISSING);
    return text ? text : "";
}

void pack_envelope(struct buf *out, const struct smtp_envelope *envelope)
{
    pack_text(out, envelope->reverse_path);
    pack_text(out, envelope->envid);
    pack_number(out, envelope->ret);
    pack_number(out, envelope->priority);
    buf_u8(out, envelope->has_priority);
    buf_u8(out, envelope->smtputf8);
    buf_u8(out, envelope->eight_bit);
    pack_number(out, (int64_t)envelope->recipient_count);
    for (size_t i = 0; i < envelope->recipient_count; i++) {
        pack_text(out, envelope->recipients[i].address);
        pack_text(out, envelope->recipients[i].orcpt);
        buf_u8(out, envelope->recipients[i].notify);
    }
}

void unpack_envelope(struct cursor *in, struct arena *arena, struct smtp_envelope *out)
{
    *out = (struct smtp_envelope){.reverse_path = unpack_required_text(in)};
    out->envid = unpack_text(in);
    out->ret = (enum smtp_ret)unpack_number(in, SMTP_RET_NONE, SMTP_RET_HDRS);
    out->priority = (int)unpack_number(in, -9, 9);
    out->has_priority = cursor_u8(in);
    out->smtputf8 = cursor_u8(in);
    out->eight_bit = cursor_u8(in);
    out->recipient_count = (size_t)unpack_number(in, 1, LIMIT_RECIPIENTS);
    out->recipients = arena_array(arena, out->recipient_count, sizeof(*out->recipients));
    if (!out->recipients)
        cursor_fail(in, X4_ENOMEM);
    for (size_t i = 0; out->recipients && i < out->recipient_count; i++) {
        out->recipients[i].address = unpack_required_text(in);
        out->recipients[i].orcpt = unpack_text(in);
        out->recipients[i].notify = cursor_u8(in);
    }
}

void pack_verdict(struct buf *out, const struct smtp_reply *verdict)
{
    pack_text(out, verdict->text);
    pack_number(out, verdict->code);
    pack_number(out, verdict->status.subject);
    pack_number(out, verdict->status.detail);
}

struct smtp_reply unpack_verdict(struct cursor *in)
{
    struct smtp_reply verdict = smtp_reply_make(451, "4.0.0", "%s", unpack_required_text(in));

    verdict.code = (unsigned)unpack_number(in, 200, 599);
    verdict.status.class = verdict.code / 100;
    verdict.status.subject = (unsigned)unpack_number(in, 0, 999);
    verdict.status.detail = (unsigned)unpack_number(in, 0, 999);
    return verdict;
}

void pack_outcome(struct buf *out, const void *outcome)
{
    const struct mixer_outcome *o = outcome;

    pack_number(out, o->fate);
    pack_number(out, o->reason);
    pack_number(out, o->diagnostic);
    pack_text(out, o->text);
}

void unpack_outcome(struct cursor *in, void *outcome)
{
    struct mixer_outcome *o = outcome;

    o->fate = (enum mixer_fate)unpack_number(in, MIXER_NOT_OURS, MIXER_DROPPED);
    o->reason = (int)unpack_number(in, 0, INT16_MAX);
    o->diagnostic = (int)unpack_number(in, MTS_NO_DIAGNOSTIC, INT16_MAX);
    snprintf(o->text, sizeof(o->text), "%s", unpack_required_text(in));
}
