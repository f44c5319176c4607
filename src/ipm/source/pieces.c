/* SPDX-License-Identifier: Apache-2.0 */
/* Builds a content as a list of pieces, each either new octets or a range of another source, and
 * reads any range of that list back. The basic sources over memory are here too. */
#include "ipm/source/pieces.h"

#include "base/error.h"
#include "ber/ber.h"
#include "text/transfer.h"

#include <assert.h>

enum {
    ROOM_AT_FIRST = 4,
    LINES_AT_ONCE = 64,
    HEADER_MAX = 16,
};

enum kind { OWN, RUN, BASE64, OTHER };

struct ipm_piece {
    enum kind kind;
    const uint8_t *octets; /* OWN */
    const struct ipm_source *other;
    uint64_t from, taken; /* RUN, BASE64: of the source */
    uint64_t at, len;     /* the place of the piece in the result */
};

void ipm_pieces_init(struct ipm_pieces *p, const struct ipm_source *source, struct arena *arena)
{
    *p = (struct ipm_pieces){.source = *source, .arena = arena};
}

void ipm_pieces_fail(struct ipm_pieces *p, int error)
{
    if (!p->error)
        p->error = error;
}

static void add(struct ipm_pieces *p, struct ipm_piece piece)
{
    if (p->count == p->room && !p->error) {
        const size_t room = p->room ? p->room * 2 : ROOM_AT_FIRST;
        struct ipm_piece *items = arena_grow(p->arena, p->items, p->count, room, sizeof(*items));

        if (!items) {
            ipm_pieces_fail(p, arena_error(p->arena));
            return;
        }
        p->items = items;
        p->room = room;
    }
    if (p->error)
        return;
    piece.at = p->len;
    p->items[p->count++] = piece;
    p->len += piece.len;
}

void ipm_pieces_put(struct ipm_pieces *p, struct slice octets)
{
    struct slice own = p->error ? SLICE_NONE : arena_dup(p->arena, octets);

    if (slice_present(own))
        add(p, (struct ipm_piece){.kind = OWN, .octets = own.p, .len = own.len});
    else
        ipm_pieces_fail(p, arena_error(p->arena));
}

void ipm_pieces_run(struct ipm_pieces *p, uint64_t from, uint64_t len)
{
    add(p, (struct ipm_piece){.kind = RUN, .from = from, .taken = len, .len = len});
}

void ipm_pieces_base64(struct ipm_pieces *p, uint64_t from, uint64_t len)
{
    const uint64_t rest = len % BASE64_LINE_IN;
    const uint64_t out =
        len / BASE64_LINE_IN * BASE64_LINE_OUT + (rest ? (rest + 2) / 3 * 4 + 2 : 0);

    add(p, (struct ipm_piece){.kind = BASE64, .from = from, .taken = len, .len = out});
}

void ipm_pieces_other(struct ipm_pieces *p, const struct ipm_source *other)
{
    struct ipm_source *kept = arena_alloc(p->arena, sizeof(*kept));

    if (kept)
        *kept = *other;
    else
        ipm_pieces_fail(p, arena_error(p->arena));
    add(p, (struct ipm_piece){.kind = OTHER, .other = kept, .len = other->len});
}

void ipm_pieces_append(struct ipm_pieces *p, const struct ipm_pieces *more)
{
    for (size_t i = 0; i < more->count; i++)
        add(p, more->items[i]);
}

/* ---- TLVs ------------------------------------------------------------------------------------ */

size_t ipm_pieces_open(struct ipm_pieces *p)
{
    add(p, (struct ipm_piece){.kind = OWN, .octets = (const uint8_t *)""});
    return p->count - 1;
}

void ipm_pieces_close(struct ipm_pieces *p, size_t opened, uint32_t tag, bool constructed)
{
    struct ipm_piece *head;
    struct buf header;

    if (p->error)
        return;
    assert(opened < p->count);
    head = &p->items[opened];
    buf_init(&header, HEADER_MAX);
    ber_put_header(&header, tag, constructed, (size_t)(p->len - head->at));
    head->len = header.len;
    head->octets = arena_keep(p->arena, &header).p;
    p->len += head->len;
    if (!head->octets)
        ipm_pieces_fail(p, arena_error(p->arena));
    for (size_t i = opened + 1; i < p->count; i++)
        p->items[i].at += head->len;
}

void ipm_pieces_undo(struct ipm_pieces *p, size_t opened)
{
    if (p->error)
        return;
    assert(opened < p->count);
    p->len = p->items[opened].at;
    p->count = opened;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* Encodes several lines, beginning with the one that holds offset. *got is the number of octets
 * wanted, and may become smaller. */
static int read_base64(const struct ipm_pieces *p, const struct ipm_piece *piece, uint64_t offset,
                       uint8_t *to, size_t *got)
{
    uint8_t in[LINES_AT_ONCE * BASE64_LINE_IN], out[LINES_AT_ONCE * BASE64_LINE_OUT];
    const uint64_t line = offset / BASE64_LINE_OUT;
    const size_t skip = (size_t)(offset % BASE64_LINE_OUT);
    const uint64_t left = piece->taken - line * BASE64_LINE_IN;
    const size_t have = left < sizeof(in) ? (size_t)left : sizeof(in);
    const int error = ipm_source_read(&p->source, piece->from + line * BASE64_LINE_IN, in, have);
    size_t made = 0;

    if (error)
        return error;
    for (size_t at = 0; at < have; at += BASE64_LINE_IN) {
        const size_t len = have - at < BASE64_LINE_IN ? have - at : BASE64_LINE_IN;

        made += base64_write_line(slice_make(in + at, len), out + made);
    }
    if (*got > made - skip)
        *got = made - skip;
    memcpy(to, out + skip, *got);
    return X4_OK;
}

/* *got octets of the piece are wanted, and may become fewer. */
static int read_piece(const struct ipm_pieces *p, const struct ipm_piece *piece, uint64_t offset,
                      uint8_t *to, size_t *got)
{
    const size_t want = *got;

    switch (piece->kind) {
    case OWN: memcpy(to, piece->octets + offset, want); return X4_OK;
    case RUN: return p->source.read(p->source.ctx, piece->from + offset, to, want, got);
    case OTHER: return piece->other->read(piece->other->ctx, offset, to, want, got);
    case BASE64: return read_base64(p, piece, offset, to, got);
    }
    return X4_EINVAL;
}

/* Returns the piece that holds the octet at offset, which must be within the result. */
static const struct ipm_piece *find(const struct ipm_pieces *p, uint64_t offset)
{
    size_t low = 0, high = p->count;

    assert(offset < p->len);
    while (high - low > 1) {
        const size_t middle = low + (high - low) / 2;

        if (p->items[middle].at <= offset)
            low = middle;
        else
            high = middle;
    }
    return &p->items[low];
}

int ipm_pieces_read(const struct ipm_pieces *p, uint64_t offset, void *to, size_t len, size_t *got)
{
    const uint64_t left = offset < p->len ? p->len - offset : 0;

    *got = 0;
    len = left < len ? (size_t)left : len;
    while (*got < len) {
        const struct ipm_piece *piece = find(p, offset + *got);
        const uint64_t within = offset + *got - piece->at;
        size_t n = len - *got;
        int error;

        if (piece->len - within < n)
            n = (size_t)(piece->len - within);
        error = read_piece(p, piece, within, (uint8_t *)to + *got, &n);
        if (!error && n == 0)
            error = X4_ETRUNC;
        if (error)
            return error;
        *got += n;
    }
    return X4_OK;
}

/* ---- sources --------------------------------------------------------------------------------- */

static int read_pieces(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    return ipm_pieces_read(ctx, offset, to, len, got);
}

int ipm_pieces_source(const struct ipm_pieces *p, struct ipm_source *out)
{
    struct ipm_pieces *kept = p->error ? NULL : arena_alloc(p->arena, sizeof(*kept));

    if (!kept)
        return p->error ? p->error : arena_error(p->arena);
    *kept = *p;
    *out = (struct ipm_source){.read = read_pieces, .ctx = kept, .len = p->len};
    return X4_OK;
}

static int read_memory(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct slice part = slice_sub(*(const struct slice *)ctx, (size_t)offset, len);

    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

struct ipm_source ipm_source_of(struct slice *octets)
{
    return (struct ipm_source){.read = read_memory, .ctx = octets, .len = octets->len};
}

int ipm_source_borrow(struct slice octets, struct arena *arena, struct ipm_source *out)
{
    struct slice *kept = arena_alloc(arena, sizeof(*kept));

    if (!kept)
        return arena_error(arena);
    *kept = octets;
    *out = ipm_source_of(kept);
    return X4_OK;
}

int ipm_source_run(const struct ipm_source *whole, uint64_t from, uint64_t len, struct arena *arena,
                   struct ipm_source *out)
{
    struct ipm_pieces p;

    ipm_pieces_init(&p, whole, arena);
    ipm_pieces_run(&p, from, len);
    return ipm_pieces_source(&p, out);
}

int ipm_source_read(const struct ipm_source *source, uint64_t offset, void *to, size_t len)
{
    size_t got = 0;
    const int error = len ? source->read(source->ctx, offset, to, len, &got) : X4_OK;

    return !error && got < len ? X4_ETRUNC : error;
}

int ipm_source_append(const struct ipm_source *source, struct buf *out)
{
    const size_t before = out->len, len = source->len < SIZE_MAX ? (size_t)source->len : SIZE_MAX;
    uint8_t *to = buf_grow(out, len);
    const int error = out->error ? out->error : ipm_source_read(source, 0, to, len);

    if (error)
        out->len = before;
    return error;
}

int ipm_source_load(const struct ipm_source *source, size_t max, struct arena *arena,
                    struct slice *out)
{
    uint8_t *octets;

    if (source->len > max)
        return X4_ELIMIT;
    octets = arena_alloc(arena, (size_t)source->len);
    if (!octets)
        return arena_error(arena);
    *out = slice_make(octets, (size_t)source->len);
    return ipm_source_read(source, 0, octets, out->len);
}
