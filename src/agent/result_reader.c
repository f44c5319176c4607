/* SPDX-License-Identifier: Apache-2.0 */
/* Separates the content from the rest of a fetch result. */
#include "agent/result_reader.h"

#include "ms/attribute.h"

/* How deep they lie in SET { [0] { entry { attributes { attribute { type, values { value }}}}}}. */
enum { MEMBER = 1, ATTRIBUTE = 4, TYPE = 5, VALUE = 6 };

void result_reader_init(struct result_reader *r, struct buf *rest, p1_sink sink, void *ctx)
{
    *r = (struct result_reader){.rest = rest, .sink = sink, .ctx = ctx};
}

static void begin(struct result_reader *r, const struct ber_token *token)
{
    r->begins[token->depth] = r->rest->len;
    if (token->depth == MEMBER)
        r->in_entry = token->tag == BER_CONTEXT(0);
    if (r->in_content && token->depth == VALUE) {
        if (r->has_content)
            buf_fail(r->rest, X4_EDUP);
        r->has_content = true;
    } else if (token->depth == VALUE) {
        ber_stream_pass_raw(&r->stream);
    }
}

/* Only now is the length known, so the header is written behind the contents and moved in front. */
static void end(struct result_reader *r, const struct ber_token *token)
{
    struct buf *rest = r->rest;
    const size_t from = r->begins[token->depth], len = rest->len - from;
    uint8_t header[BER_STREAM_HEADER];
    size_t header_len;

    /* Segments of the content are left out, and other values have come with their headers. */
    if (token->depth > VALUE || (token->depth == VALUE && !r->in_content))
        return;
    if (token->depth == TYPE && token->tag == BER_T_OID)
        r->in_content = r->in_entry && slice_eq(slice_from(buf_view(rest), from),
                                                ms_attribute_oid(MS_ATTR_CONTENT));
    else if (token->depth == ATTRIBUTE)
        r->in_content = false;
    ber_put_header(rest, token->tag, token->constructed, len);
    if (rest->error)
        return;
    header_len = rest->len - from - len;
    memcpy(header, rest->p + from + len, header_len);
    memmove(rest->p + from + header_len, rest->p + from, len);
    memcpy(rest->p + from, header, header_len);
}

static void take(struct result_reader *r, const struct ber_token *token)
{
    if (!r->in_content || token->depth < VALUE) {
        buf_slice(r->rest, token->octets);
        return;
    }
    r->content_len += token->octets.len;
    if (r->sink)
        r->sink(r->ctx, token->octets);
}

void result_reader_put(struct result_reader *r, struct slice octets)
{
    while (!r->rest->error) {
        struct ber_token token;
        const int error = ber_stream_next(&r->stream, &octets, &token);

        if (error == X4_EAGAIN)
            return;
        if (error)
            buf_fail(r->rest, error);
        else if (token.kind == BER_TOKEN_BEGIN)
            begin(r, &token);
        else if (token.kind == BER_TOKEN_END)
            end(r, &token);
        else
            take(r, &token);
    }
}
