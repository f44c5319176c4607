/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the TLVs of a content by reading only their headers from its source, through a small
 * window. The depth and the number of headers are limited, so that a hostile content cannot keep
 * the thread busy for long. */
#include "ipm/source/elements.h"

#include "base/error.h"
#include "base/limits.h"

enum { HEADER_MAX = 32 };

/* Gives the octets from offset at on: enough for one header, unless the source ends sooner. */
static int peek(struct ipm_elements *e, uint64_t at, struct slice *out)
{
    const uint64_t left = at < e->source->len ? e->source->len - at : 0;
    const size_t want = left < HEADER_MAX ? (size_t)left : HEADER_MAX;
    int error = X4_OK;

    if (at < e->window_at || at + want > e->window_at + e->window_len) {
        e->window_at = at;
        error = e->source->read(e->source->ctx, at, e->window,
                                left < IPM_WINDOW ? (size_t)left : IPM_WINDOW, &e->window_len);
        if (error)
            e->window_len = 0;
    }
    *out = slice_make(e->window + (at - e->window_at), (size_t)(e->window_at + e->window_len - at));
    return error;
}

static int find(struct ipm_elements *e, uint64_t at, uint64_t limit, unsigned depth,
                struct ipm_element *out);

/* Finds the end-of-contents octets of a TLV of indefinite length. */
static int find_end(struct ipm_elements *e, uint64_t limit, unsigned depth, struct ipm_element *out)
{
    uint64_t at = out->value;

    for (;;) {
        struct ipm_element child;
        struct slice octets;
        int error = peek(e, at, &octets);

        if (!error && (octets.len < 2 || limit - at < 2))
            error = X4_ETRUNC;
        if (error)
            return error;
        if (octets.p[0] == 0 && octets.p[1] == 0) {
            out->value_end = at;
            out->end = at + 2;
            return X4_OK;
        }
        error = find(e, at, limit, depth + 1, &child);
        if (error)
            return error;
        at = child.end;
    }
}

static int find(struct ipm_elements *e, uint64_t at, uint64_t limit, unsigned depth,
                struct ipm_element *out)
{
    struct ber_header header;
    struct slice octets;
    int error = peek(e, at, &octets);

    if (depth > (e->patient ? LIMIT_BER_DEPTH : LIMIT_BER_STREAM_DEPTH) ||
        ++e->looked_at > LIMIT_BER_MEMBERS + (e->patient ? e->source->len : 0))
        return X4_ELIMIT;
    if (!error)
        error = ber_header(octets, &header);
    if (error)
        return error == X4_EAGAIN ? X4_ETRUNC : error;
    *out = (struct ipm_element){.tag = header.tag,
                                .constructed = header.constructed,
                                .at = at,
                                .value = at + header.header_len};
    if (out->value > limit)
        return X4_ETRUNC;
    if (header.indefinite)
        return find_end(e, limit, depth, out);
    if (header.len > limit - out->value)
        return X4_ETRUNC;
    out->end = out->value_end = out->value + header.len;
    return X4_OK;
}

int ipm_element_at(struct ipm_elements *e, uint64_t at, uint64_t limit, struct ipm_element *out)
{
    return at < limit ? find(e, at, limit, 0, out) : X4_ETRUNC;
}

int ipm_element_only(struct ipm_elements *e, struct ipm_element *out)
{
    const int error = ipm_element_at(e, 0, e->source->len, out);

    return !error && out->end != e->source->len ? X4_ESYNTAX : error;
}

int ipm_element_next(struct ipm_elements *e, const struct ipm_element *parent,
                     struct ipm_element *child)
{
    const uint64_t at = child->end ? child->end : parent->value;

    if (!parent->constructed)
        return X4_ESYNTAX;
    return at < parent->value_end ? find(e, at, parent->value_end, 0, child) : X4_ENOTFOUND;
}

int ipm_element_load(struct ipm_elements *e, const struct ipm_element *element, size_t max,
                     struct arena *arena, struct slice *out)
{
    const uint64_t len = element->end - element->at;
    uint8_t *octets;

    if (len > max)
        return X4_ELIMIT;
    octets = arena_alloc(arena, (size_t)len);
    if (!octets)
        return arena_error(arena);
    *out = slice_make(octets, (size_t)len);
    return ipm_source_read(e->source, element->at, octets, out->len);
}

bool ipm_is_malformed(int error)
{
    return error == X4_ETRUNC || error == X4_ESYNTAX || error == X4_ELIMIT || error == X4_EUNSUPP ||
           error == X4_EMISSING || error == X4_EDUP || error == X4_EBOUNDS;
}
