/* SPDX-License-Identifier: Apache-2.0 */
#include "management/common/fetch.h"

#include "base/error.h"

#include <stdlib.h>

enum { OCTETS_AT_ONCE = 1024 * 1024 };

void control_reply_unread(struct admin_reply *reply, int error)
{
    if (error == X4_ESTATE)
        admin_reply_error(reply, X4_EBUSY, "the MTA is stopping");
    else if (error == X4_ENOMEM)
        admin_reply_error(reply, error, "out of memory");
    else
        admin_reply_error(reply, error, "the store cannot be read");
}

/* ---- one read -------------------------------------------------------------------------------- */

struct waiting {
    struct store_fetch fetch;
    struct admin_reply *reply;
    struct control_read how;
};

static int read_once(struct store *reader, void *ctx)
{
    const struct waiting *w = ctx;

    return w->how.read(reader, w->how.ctx);
}

static void answer_or_fail(struct admin_reply *reply, const struct control_read *how, int result)
{
    if (result) {
        control_reply_unread(reply, result);
        how->drop(how->ctx);
    } else {
        how->answer(how->ctx);
    }
}

static void read_done(void *ctx, int result)
{
    struct waiting *w = ctx;

    answer_or_fail(w->reply, &w->how, result);
    free(w);
}

void control_fetch(struct control *c, struct admin_reply *reply, const struct control_read *how)
{
    struct waiting *w = malloc(sizeof(*w));

    if (!w) {
        answer_or_fail(reply, how, X4_ENOMEM);
        return;
    }
    *w = (struct waiting){{STORE_FETCH_ADMIN, read_once, read_done, w}, reply, *how};
    store_fetch(control_store(c), &w->fetch);
}

/* ---- JSON in portions ------------------------------------------------------------------------ */

struct printing {
    struct store_fetch fetch;
    struct store *store;
    struct admin_reply *reply;
    struct control_portions how;
    bool begun;   /* the answer */
    bool fetched; /* a portion waits to be printed, */
    int error;    /* or has failed */
};

static int read_portion(struct store *reader, void *ctx)
{
    const struct printing *p = ctx;

    return p->how.read(reader, p->how.ctx);
}

static bool print_portion(void *ctx, struct buf *out)
{
    struct printing *p = ctx;
    const size_t before = out->len;
    bool more;

    if (!p->fetched) {
        store_fetch(p->store, &p->fetch);
        return true;
    }
    p->fetched = false;
    if (p->error) {
        out->error = p->error == X4_ESTATE ? X4_EBUSY : p->error;
        return false;
    }
    more = p->how.print(p->how.ctx, out);
    if (more && out->len == before) /* to append nothing would mean to wait */
        buf_u8(out, ' ');
    return more;
}

static void printing_free(void *ctx)
{
    struct printing *p = ctx;

    p->how.drop(p->how.ctx);
    free(p);
}

static void portion_fetched(void *ctx, int result)
{
    struct printing *p = ctx;

    p->fetched = true;
    p->error = result;
    if (p->begun) {
        admin_reply_resume(p->reply);
    } else if (result) {
        control_reply_unread(p->reply, result);
        printing_free(p);
    } else {
        p->begun = true;
        admin_reply_pieces(
            p->reply, &(struct admin_pieces){"application/json", print_portion, printing_free, p});
    }
}

void control_reply_in_portions(struct control *c, struct admin_reply *reply,
                               const struct control_portions *how)
{
    struct printing *p = malloc(sizeof(*p));

    if (!p) {
        control_reply_unread(reply, X4_ENOMEM);
        how->drop(how->ctx);
        return;
    }
    *p = (struct printing){.fetch = {STORE_FETCH_ADMIN, read_portion, portion_fetched, p},
                           .store = control_store(c),
                           .reply = reply,
                           .how = *how};
    store_fetch(p->store, &p->fetch);
}

/* ---- octets ---------------------------------------------------------------------------------- */

struct sending {
    struct store_fetch fetch;
    struct store *store;
    struct admin_reply *reply;
    struct control_octets how;
    uint64_t end; /* of what the client has asked for */
    int error;
    uint64_t offset; /* of the portion at hand */
    size_t len;
    uint8_t octets[];
};

static size_t portion_of(uint64_t left)
{
    return left < OCTETS_AT_ONCE ? (size_t)left : OCTETS_AT_ONCE;
}

static int read_octets(struct store *reader, void *ctx)
{
    struct sending *s = ctx;

    return s->how.read(reader, s->how.ctx, s->offset, s->octets, s->len);
}

static void octets_fetched(void *ctx, int result)
{
    struct sending *s = ctx;

    s->error = result;
    admin_reply_resume(s->reply);
}

static int give_octets(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct sending *s = ctx;
    struct slice part;

    *got = 0;
    if (s->error)
        return X4_EIO; /* not its own, because X4_EAGAIN would mean to wait */
    if (offset >= s->end)
        return X4_OK;
    if (offset < s->offset || offset - s->offset >= s->len) {
        s->offset = offset;
        s->len = portion_of(s->end - offset);
        store_fetch(s->store, &s->fetch);
        return X4_EAGAIN;
    }
    part = slice_sub(slice_make(s->octets, s->len), (size_t)(offset - s->offset), len);
    memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static void sending_free(void *ctx)
{
    struct sending *s = ctx;

    s->how.end(s->how.ctx, s->error);
    free(s);
}

void control_reply_octets(struct control *c, struct admin_reply *reply,
                          const struct control_octets *how)
{
    struct sending *s = malloc(sizeof(*s) + portion_of(how->length));

    if (!s) {
        control_reply_unread(reply, X4_ENOMEM);
        how->end(how->ctx, X4_ENOMEM);
        return;
    }
    *s = (struct sending){.fetch = {STORE_FETCH_ADMIN, read_octets, octets_fetched, s},
                          .store = control_store(c),
                          .reply = reply,
                          .how = *how,
                          .end = how->length};
    if (how->ranges)
        admin_reply_range(reply, how->length, &s->end);
    admin_reply_stream(reply, &(struct admin_stream){how->content_type, how->length, give_octets,
                                                     sending_free, s, how->ranges});
}

/* ---- waiting for the disk -------------------------------------------------------------------- */

struct control_wait {
    struct admin_reply *reply;
    json_t *body;
};

struct control_wait *control_wait_new(struct admin_reply *reply, json_t *body)
{
    struct control_wait *w = calloc(1, sizeof(*w));

    if (!w) {
        json_decref(body);
        return NULL;
    }
    w->reply = reply;
    w->body = body;
    return w;
}

void control_wait_done(void *ctx, int result)
{
    struct control_wait *w = ctx;

    if (result) {
        admin_reply_error(w->reply, result, "%s", x4_strerror(result));
        json_decref(w->body);
    } else {
        admin_reply_json(w->reply, w->body);
    }
    free(w);
}

void control_wait_cancel(struct control_wait *w)
{
    json_decref(w->body);
    free(w);
}
