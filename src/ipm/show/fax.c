/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a G3 facsimile body part into a TIFF file that an image viewer can open. TIFF can hold
 * pages in the codes of T.4 as they are, so they are only scanned for their height and bit order,
 * and each gets a TIFF directory in front of it. */
#include "ipm/show/fax.h"

#include "base/limits.h"
#include "ipm/source/elements.h"
#include "ipm/source/filter.h"

/* The numbers of the bits in G3FacsimileNonBasicParameters. */
enum {
    TWO_DIMENSIONAL = 8,
    FINE = 9,
    A3_WIDTH = 22,
    B4_WIDTH = 23,
    T6_CODING = 25,
    UNCOMPRESSED = 30,
    RESOLUTION_400 = 45,
    RESOLUTION_300 = 46,
    RESOLUTION_8_BY_15 = 47,
    EDI = 49,
    DTM = 50,
    BFT = 51,
    MIXED_MODE = 58,
    CHARACTER_MODE = 60,
    JPEG = 68,
};

enum { EOL_ZEROS = 11, PAGES_MAX = 10000 };

/* The field types of TIFF 6.0, and the sizes of a page's directory without and with the two
 * resolutions that follow it. */
enum { SHORT = 3, LONG = 4, RATIONAL = 5 };
enum { FIELDS = 16, DIRECTORY = 2 + FIELDS * 12 + 4, PAGE_HEAD = DIRECTORY + 16 };

struct fax {
    uint32_t width, across, down; /* dots of a line; dots to the inch */
    bool two_dimensional, uncompressed;
    uint32_t pages;
    struct ipm_elements elements;
    struct ipm_pieces tiff;
};

/* The result of scanning a page in one order of bits. Lines can be counted without decoding them,
 * because eleven zeros occur only in an end of line (EOL). */
struct scan {
    bool two_dimensional, lowest_first;
    uint64_t zeros;
    bool at_tag, in_line, begun;
    bool begins_with_eol;
    uint32_t lines;
    uint32_t eols, most_eols; /* EOLs in a row, now and at most; six end the page */
};

static void scan_bit(struct scan *s, bool one)
{
    if (s->at_tag) { /* the tag bit after an EOL says how the next line is coded */
        s->at_tag = false;
        return;
    }
    if (!one) {
        s->zeros++;
        return;
    }
    if (s->zeros >= EOL_ZEROS) {
        s->begins_with_eol |= !s->begun;
        s->at_tag = s->two_dimensional;
        s->in_line = false;
        if (++s->eols > s->most_eols)
            s->most_eols = s->eols;
    } else if (!s->in_line) {
        s->in_line = true;
        s->lines++;
        s->eols = 0;
    }
    s->begun = true;
    s->zeros = 0;
}

static size_t scan_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct scan *both = state;

    (void)more;
    (void)out;
    for (size_t i = 0; i < in.len; i++) {
        for (unsigned bit = 0; bit < 8; bit++) {
            scan_bit(&both[0], in.p[i] << bit & 0x80);
            scan_bit(&both[1], in.p[i] >> bit & 1);
        }
    }
    return in.len;
}

/* T.30 counts the bits of an octet from the lowest, ASN.1 from the highest, so a page may have been
 * packed either way. In the right order it begins with an EOL, ends with six, and has more lines.
 */
static const struct scan *likelier(const struct scan *a, const struct scan *b)
{
    if (a->begins_with_eol != b->begins_with_eol)
        return a->begins_with_eol ? a : b;
    if (a->most_eols != b->most_eols)
        return a->most_eols > b->most_eols ? a : b;
    return a->lines >= b->lines ? a : b;
}

/* Each segment of a BIT STRING begins with the number of its unused bits. */
static int gather_bits(struct ipm_elements *e, const struct ipm_element *string, unsigned depth,
                       struct ipm_pieces *to)
{
    struct ipm_element segment = {.end = 0};
    int error = X4_OK;

    if (string->tag != BER_T_BIT_STRING || string->value == string->value_end ||
        depth > LIMIT_BER_STREAM_DEPTH)
        return X4_ESYNTAX;
    if (!string->constructed) {
        ipm_pieces_run(to, string->value + 1, string->value_end - string->value - 1);
        return to->error;
    }
    while (!error && (error = ipm_element_next(e, string, &segment)) == X4_OK)
        error = gather_bits(e, &segment, depth + 1, to);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int put_directory(struct fax *f, uint32_t number, const struct scan *page, uint32_t len)
{
    const uint32_t at = (uint32_t)f->tiff.len;
    const struct {
        uint32_t tag, type, count, value;
    } fields[FIELDS] = {
        {254, LONG, 1, 2},                                         /* NewSubfileType: a page */
        {256, LONG, 1, f->width},                                  /* ImageWidth */
        {257, LONG, 1, page->lines},                               /* ImageLength */
        {258, SHORT, 1, 1},                                        /* BitsPerSample */
        {259, SHORT, 1, 3},                                        /* Compression: T.4 */
        {262, SHORT, 1, 0},                                        /* PhotometricInterpretation */
        {266, SHORT, 1, page->lowest_first ? 2 : 1},               /* FillOrder */
        {273, LONG, 1, at + PAGE_HEAD},                            /* StripOffsets */
        {277, SHORT, 1, 1},                                        /* SamplesPerPixel */
        {278, LONG, 1, page->lines},                               /* RowsPerStrip */
        {279, LONG, 1, len},                                       /* StripByteCounts */
        {282, RATIONAL, 1, at + DIRECTORY},                        /* XResolution */
        {283, RATIONAL, 1, at + DIRECTORY + 8},                    /* YResolution */
        {292, LONG, 1, f->two_dimensional + 2u * f->uncompressed}, /* T4Options */
        {296, SHORT, 1, 2},                                        /* ResolutionUnit: inch */
        {297, SHORT, 2, number << 16 | f->pages},                  /* PageNumber */
    };
    struct buf head;
    int error;

    buf_init(&head, PAGE_HEAD);
    buf_be16(&head, FIELDS);
    for (size_t i = 0; i < FIELDS; i++) {
        const bool half = fields[i].type == SHORT && fields[i].count == 1;

        buf_be16(&head, fields[i].tag);
        buf_be16(&head, fields[i].type);
        buf_be32(&head, fields[i].count);
        buf_be32(&head, half ? fields[i].value << 16 : fields[i].value);
    }
    buf_be32(&head, number + 1 < f->pages ? at + PAGE_HEAD + len + len % 2 : 0);
    buf_be32(&head, f->across);
    buf_be32(&head, 1);
    buf_be32(&head, f->down);
    buf_be32(&head, 1);
    ipm_pieces_put(&f->tiff, buf_view(&head));
    error = head.error;
    buf_free(&head);
    return error;
}

static int put_page(struct fax *f, uint32_t number, const struct ipm_element *string)
{
    struct scan both[] = {{.two_dimensional = f->two_dimensional},
                          {.two_dimensional = f->two_dimensional, .lowest_first = true}};
    const struct scan *page;
    struct ipm_source strip;
    struct ipm_pieces bits;
    int error;

    ipm_pieces_init(&bits, f->elements.source, f->tiff.arena);
    error = gather_bits(&f->elements, string, 0, &bits);
    if (!error)
        error = ipm_pieces_source(&bits, &strip);
    if (!error)
        error = ipm_filter_scan(&(struct ipm_filter){scan_block, both, 0}, &strip);
    if (error)
        return error;
    page = likelier(&both[0], &both[1]);
    if (!page->begins_with_eol || !page->lines)
        return X4_EUNSUPP;
    error = put_directory(f, number, page, (uint32_t)strip.len);
    ipm_pieces_other(&f->tiff, &strip);
    if (strip.len % 2) /* directories begin at even offsets */
        ipm_pieces_put(&f->tiff, SLICE_LIT("\0"));
    return error;
}

static int read_parameters(struct fax *f, struct slice tlv)
{
    static const uint8_t no_t4[] = {T6_CODING, EDI, DTM, BFT, MIXED_MODE, CHARACTER_MODE, JPEG};
    struct ipm_fax_parameters p = {.raw = SLICE_NONE};
    const struct ber_bits *bits = &p.non_basic;
    const int error = slice_present(tlv)
                          ? ber_decode(&ipm_type_fax_parameters, tlv, f->tiff.arena, &p, NULL, NULL)
                          : X4_OK;

    if (error)
        return error;
    for (size_t i = 0; i < sizeof(no_t4); i++) {
        if (ber_bit(bits, no_t4[i]))
            return X4_EUNSUPP;
    }
    f->two_dimensional = ber_bit(bits, TWO_DIMENSIONAL);
    f->uncompressed = ber_bit(bits, UNCOMPRESSED);
    f->width = ber_bit(bits, A3_WIDTH) ? 2432 : ber_bit(bits, B4_WIDTH) ? 2048 : 1728;
    f->across = 204;
    f->down = ber_bit(bits, RESOLUTION_8_BY_15) ? 391 : ber_bit(bits, FINE) ? 196 : 98;
    if (ber_bit(bits, RESOLUTION_400) || ber_bit(bits, RESOLUTION_300)) {
        f->across = f->down = ber_bit(bits, RESOLUTION_400) ? 400 : 300;
        f->width = f->width * f->across / 200;
    }
    return X4_OK;
}

static int put_pages(struct fax *f)
{
    struct ipm_element all, page = {.end = 0};
    int error = ipm_element_only(&f->elements, &all);

    while (!error && (error = ipm_element_next(&f->elements, &all, &page)) == X4_OK)
        f->pages++;
    if (error != X4_ENOTFOUND)
        return error;
    error = f->pages && f->pages <= PAGES_MAX ? X4_OK : X4_EUNSUPP;
    page.end = 0;
    for (uint32_t number = 0; number < f->pages && !error; number++) {
        error = ipm_element_next(&f->elements, &all, &page);
        if (!error)
            error = put_page(f, number, &page);
    }
    return error;
}

int ipm_fax_to_tiff(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_source *tiff)
{
    struct fax f = {.elements = {.source = &part->data, .patient = true}};
    int error;

    if (part->type != IPM_EXT_G3_FACSIMILE || part->about.problem || part->data.len > INT32_MAX)
        return X4_EUNSUPP;
    ipm_pieces_init(&f.tiff, &part->data, arena);
    ipm_pieces_put(&f.tiff, SLICE_LIT("MM\0*\0\0\0\x08"));
    error = read_parameters(&f, part->parameters);
    if (!error)
        error = put_pages(&f);
    if (ipm_is_malformed(error) && !arena->full)
        return X4_EUNSUPP;
    return error ? error : ipm_pieces_source(&f.tiff, tiff);
}
