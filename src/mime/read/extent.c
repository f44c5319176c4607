/* SPDX-License-Identifier: Apache-2.0 */
/* Where the body of a multipart lies. GMime says that of leaves only, and a signature holds only
 * for the very octets that came. */
#include "mime/read/reader.h"

enum { BLOCK = 16 * 1024, LINE = 1000 };

struct lines {
    struct mime_reader *reader;
    uint64_t at; /* of the next octet */
    uint8_t block[BLOCK];
    size_t taken, have;
    uint8_t text[LINE]; /* the beginning of the line that was read, without its end */
    size_t len;
    uint64_t end; /* where its CR LF begins */
};

static bool next_line(struct lines *l)
{
    struct mime_reader *r = l->reader;
    const uint64_t begin = l->at;
    uint8_t octet = 0, before = 0;

    while (octet != '\n' && l->at < r->source.len) {
        if (l->taken == l->have) {
            l->taken = 0;
            reader_fail(r, r->source.read(r->source.ctx, l->at, l->block, BLOCK, &l->have));
            if (r->error || l->have == 0)
                return false;
        }
        before = octet;
        octet = l->block[l->taken++];
        if (l->at - begin < LINE)
            l->text[l->at - begin] = octet;
        l->at++;
    }
    l->end = octet == '\n' ? l->at - 1 - (before == '\r') : l->at;
    l->len = MIN(l->end - begin, LINE);
    return l->at > begin;
}

static bool is_delimiter(const struct lines *l, const struct mime_enclosure *within)
{
    struct slice line = slice_make(l->text, l->len);

    if (!slice_eq(slice_sub(line, 0, 2), SLICE_LIT("--")))
        return false;
    while (g_ascii_isspace(line.p[line.len - 1]))
        line.len--;
    for (; within; within = within->outer) {
        const struct slice boundary = slice_str(within->boundary);
        const struct slice rest = slice_from(line, 2 + boundary.len);

        if (within->boundary && slice_eq(slice_sub(line, 2, boundary.len), boundary) &&
            (rest.len == 0 || slice_eq(rest, SLICE_LIT("--"))))
            return true;
    }
    return false;
}

struct ipm_source mime_reader_extent(struct mime_reader *r, uint64_t field,
                                     const struct mime_enclosure *within)
{
    struct lines l = {.reader = r, .at = field};
    uint64_t from = r->source.len, to = 0;

    while (next_line(&l)) {
        if (is_delimiter(&l, within))
            return mime_reader_run(r, &r->source, MIN(from, to), to);
        if (l.len == 0)
            from = MIN(from, l.at);
        to = l.end; /* the line end before a delimiter is part of it (RFC 2046 5.1.1) */
    }
    return mime_reader_run(r, &r->source, from, r->source.len);
}
