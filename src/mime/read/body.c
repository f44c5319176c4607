/* SPDX-License-Identifier: Apache-2.0 */
/* Bodies as sources: transfer encoding, character set and line ends are undone block by block. Each
 * body is decoded once to learn its length, and again when it is read. */
#include "mime/read/reader.h"
#include "text/utf8.h"

#include <errno.h>
#include <iconv.h>

enum {
    BLOCK = 32 * 1024,
    BEHIND = 128 * 1024, /* a reader may go back that far for nothing */
    WINDOW_MAX = 2 * 1024 * 1024,
    BYTE_ORDER_MARK = 0xfeff,
};

struct body {
    struct mime_reader *reader;
    struct ipm_source encoded;
    GMimeContentEncoding encoding;
    const char *charset; /* NULL: octets, not text */
};

struct mime_decoder {
    const struct body *body;
    struct mime_base64 base64;
    iconv_t iconv;      /* NULL: none */
    uint64_t taken;     /* of the encoded body */
    struct buf pending; /* in the body's character set */
    struct buf window;  /* what was decoded last */
    uint64_t window_at;
    bool after_cr;
    bool malformed; /* some octets are not of the character set */
};

struct ipm_source mime_reader_run(struct mime_reader *r, const struct ipm_source *source,
                                  uint64_t from, uint64_t to)
{
    struct ipm_source run = {0};

    if (!r->error && ipm_source_run(source, from, to - from, &r->arena, &run))
        reader_fail(r, arena_error(&r->arena));
    return run;
}

/* ---- decoding -------------------------------------------------------------------------------- */

void mime_decoder_free(struct mime_decoder **decoder)
{
    struct mime_decoder *d = *decoder;

    if (!d)
        return;
    if (d->iconv)
        iconv_close(d->iconv);
    buf_free(&d->pending);
    buf_free(&d->window);
    g_free(d);
    *decoder = NULL;
}

/* X4_EUNSUPP: the character set is unknown. */
static int restart(const struct body *body)
{
    iconv_t converter = body->charset ? iconv_open("UTF-8", body->charset) : NULL;
    struct mime_decoder *d;

    if ((intptr_t)converter == -1)
        return errno == ENOMEM ? X4_ENOMEM : X4_EUNSUPP;
    mime_decoder_free(&body->reader->decoder);
    d = body->reader->decoder = g_malloc0(sizeof(*d));
    d->body = body;
    d->iconv = converter;
    buf_init(&d->pending, WINDOW_MAX);
    buf_init(&d->window, WINDOW_MAX);
    return X4_OK;
}

static void put_character(struct mime_decoder *d, uint32_t code)
{
    if (code == 0 || (code == BYTE_ORDER_MARK && d->window.len == 0))
        return;
    if (code != '\r' && code != '\n')
        utf8_put(code, &d->window);
    else if (code == '\r' || !d->after_cr)
        buf_text(&d->window, "\r\n");
    d->after_cr = code == '\r';
}

static void put_text(struct mime_decoder *d, struct slice text)
{
    while (text.len) {
        size_t plain = 0;

        while (plain < text.len && text.p[plain] >= ' ' && text.p[plain] < 0x80)
            plain++;
        if (plain == 0) {
            put_character(d, utf8_next(&text));
            continue;
        }
        buf_append(&d->window, text.p, plain);
        d->after_cr = false;
        text = slice_from(text, plain);
    }
}

/* One call of iconv(); its errno. */
static int convert_some(struct mime_decoder *d, char **in, size_t *left)
{
    char utf8[BLOCK], *out = utf8;
    size_t room = sizeof(utf8);
    const int cause = iconv(d->iconv, in, left, &out, &room) == (size_t)-1 ? errno : 0;

    put_text(d, slice_make(utf8, sizeof(utf8) - room));
    return cause;
}

static void convert(struct mime_decoder *d, bool last)
{
    char *in = (char *)d->pending.p;
    size_t left = d->pending.len;

    while (left && !d->window.error) {
        const int cause = convert_some(d, &in, &left);

        if (cause == EINVAL && !last)
            break; /* the rest of the character is in the next block */
        if (cause && cause != E2BIG && left) {
            put_character(d, UTF8_REPLACEMENT);
            d->malformed = true;
            in++;
            left--;
        }
    }
    if (last)
        (void)convert_some(d, NULL, NULL); /* a letter may be waiting for its accent */
    buf_consume(&d->pending, d->pending.len - left);
}

static bool finished(const struct mime_decoder *d)
{
    return d->taken == d->body->encoded.len;
}

static struct slice undo_encoding(struct mime_decoder *d, uint8_t *in, size_t got)
{
    size_t len = got;

    if (d->body->encoding == GMIME_CONTENT_ENCODING_BASE64)
        len = mime_undo_base64(&d->base64, in, got);
    else if (d->body->encoding == GMIME_CONTENT_ENCODING_QUOTEDPRINTABLE)
        len = mime_undo_quoted(in, &got, d->taken + got < d->body->encoded.len);
    d->taken += got;
    return slice_make(in, len);
}

static int decode_block(struct mime_decoder *d)
{
    uint8_t in[BLOCK];
    const size_t len = MIN(d->body->encoded.len - d->taken, sizeof(in));
    const int error = ipm_source_read(&d->body->encoded, d->taken, in, len);

    if (error)
        return error;
    if (d->window.len / 4 > BEHIND) {
        d->window_at += d->window.len - BEHIND;
        buf_consume(&d->window, d->window.len - BEHIND);
    }
    buf_slice(d->iconv ? &d->pending : &d->window, undo_encoding(d, in, len));
    if (d->iconv)
        convert(d, finished(d));
    return d->pending.error ? d->pending.error : d->window.error;
}

static int read_body(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct body *body = ctx;
    struct mime_decoder *d = body->reader->decoder;
    int error = d->body != body || offset < d->window_at ? restart(body) : X4_OK;

    d = body->reader->decoder;
    for (*got = 0; !error && *got < len;) {
        const struct slice have =
            slice_sub(buf_view(&d->window), offset + *got - d->window_at, len - *got);

        memcpy((uint8_t *)to + *got, have.p, have.len);
        *got += have.len;
        if (*got == len || finished(d))
            break;
        error = decode_block(d);
    }
    return error;
}

/* Decodes all of it. false: the character set is unknown, or the reader has failed. */
static bool measure(struct body wanted, struct ipm_source *out)
{
    struct mime_reader *r = wanted.reader;
    struct body *body = reader_alloc(r, 1, sizeof(*body));
    int error;

    if (!body)
        return false;
    *body = wanted;
    error = restart(body);
    if (error == X4_EUNSUPP)
        return false;
    while (!error && !finished(r->decoder))
        error = decode_block(r->decoder);
    reader_fail(r, error);
    if (!error)
        *out = (struct ipm_source){read_body, body, r->decoder->window_at + r->decoder->window.len};
    return !error;
}

/* ---- character sets -------------------------------------------------------------------------- */

/* The name for iconv; NULL: the label says nothing about octets above 127. Programs that write
 * Microsoft's supersets give them the names of the standards. */
static const char *labelled_charset(const struct mime_entity *leaf)
{
    const char *name = mime_label_parameter(&leaf->type, "charset");

    if (!name || !g_ascii_isalpha(*name) || strpbrk(name, "/,") ||
        mime_name_in(name, "us-ascii|ascii|ansi_x3.4*"))
        return NULL;
    if (mime_name_in(name, "iso-8859-1|latin1"))
        return "windows-1252";
    if (mime_name_in(name, "ks_c_5601*|euc-kr"))
        return "cp949";
    if (mime_name_in(name, "shift_jis|shift-jis"))
        return "cp932";
    if (mime_name_in(name, "unicode-1-1-utf-7"))
        return "utf-7";
    return g_mime_charset_iconv_name(name);
}

static void make_text(struct body body, struct mime_entity *leaf)
{
    body.charset = labelled_charset(leaf);
    if (body.charset && measure(body, &leaf->text))
        return;
    body.charset = "UTF-8";
    if (measure(body, &leaf->text) && body.reader->decoder->malformed) {
        body.charset = body.reader->fallback;
        (void)measure(body, &leaf->text);
    }
}

void mime_reader_body(struct mime_reader *r, GMimeContentEncoding encoding,
                      struct mime_entity *leaf)
{
    const struct body body = {r, leaf->encoded, encoding, NULL};

    leaf->body = leaf->encoded;
    if (encoding == GMIME_CONTENT_ENCODING_BASE64 ||
        encoding == GMIME_CONTENT_ENCODING_QUOTEDPRINTABLE)
        (void)measure(body, &leaf->body);
    if (mime_is(leaf, "text/*|message/*"))
        make_text(body, leaf);
}
