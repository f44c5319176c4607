/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a text file that a person has saved: recognises what is not text at all, finds out the
 * encoding, and removes the differences between editors and operating systems. It also writes one
 * in the encodings that programs on Windows expect. */
#include "text/text_file.h"

#include "base/error.h"
#include "text/decoder.h"
#include "text/spelling.h"

#include <limits.h>
#include <unistr.h>

#define MARK       "\xef\xbb\xbf" /* the byte order mark in UTF-8 */
#define AS_CSV     "; use File > Save As and select CSV UTF-8"
#define AS_TEXT    "; save it as plain text"
#define AS_UTF8    "; save the file as UTF-8"
#define AS_CHOSEN  "; choose its encoding under File encoding in the console, or with --encoding"
#define DOUBTFUL   "the text is neither UTF-8 nor Windows-1252"
#define ZIP        "PK\3\4"
#define OLD_OFFICE "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"

enum { SAMPLE = 256, CTRL_Z = 0x1a, APOSTROPHE = 0x2019 };

static const char doubtful[] = DOUBTFUL AS_UTF8;

/* ---- what is no text ------------------------------------------------------------------------- */

const char *text_file_other_format(struct slice saved)
{
    static const struct {
        const char *start, *within, *why;
    } formats[] = {
        {ZIP, "xl/workbook", "the file is an Excel workbook (.xlsx), not text" AS_CSV},
        {ZIP, "opendocument.spreadsheet",
         "the file is an OpenDocument spreadsheet (.ods), not text; use File > Save As and select "
         "Text CSV"},
        {ZIP, "word/document", "the file is a Word document (.docx), not text" AS_TEXT},
        {ZIP, "opendocument.text",
         "the file is an OpenDocument document (.odt), not plain text" AS_TEXT},
        {ZIP, NULL, "the file is a ZIP archive, not text; unpack it first"},
        {OLD_OFFICE, NULL,
         "the file is in Excel or Word format (.xls, .doc), not text; save a spreadsheet as CSV "
         "UTF-8, or a document as plain text"},
        {"{\\rtf", NULL, "the file is rich text (RTF), as saved by WordPad or TextEdit" AS_TEXT},
        {"%PDF-", NULL, "the file is a PDF document, not text"},
        {"\x1f\x8b", NULL, "the file is compressed with gzip; unpack it first"},
    };

    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        if (slice_has_prefix(saved, formats[i].start) &&
            (!formats[i].within || slice_find(saved, slice_str(formats[i].within))))
            return formats[i].why;
    }
    return NULL;
}

/* ---- the encoding ---------------------------------------------------------------------------- */

/* Returns the label of UTF-16 in the file's byte order, or NULL. Without a mark it shows in the
 * zeros beside the Latin letters, which are on one side only. */
static const char *utf16_label(struct slice in)
{
    const struct slice sample = slice_sub(in, 0, SAMPLE);
    size_t zeros[2] = {0, 0};

    if (slice_has_prefix(in, "\xff\xfe") || slice_has_prefix(in, "\xfe\xff"))
        return "utf-16";
    if (in.len < 4 || in.len % 2)
        return NULL;
    for (size_t i = 0; i < sample.len; i++)
        zeros[i % 2] += sample.p[i] == 0;
    if (zeros[1] > sample.len / 4 && zeros[0] <= zeros[1] / 8)
        return "utf-16le";
    return zeros[0] > sample.len / 4 && zeros[1] <= zeros[0] / 8 ? "utf-16be" : NULL;
}

static struct text_file_fault fault_at(struct slice text, size_t offset, const char *why)
{
    const size_t line = 1 + slice_count(slice_sub(text, 0, offset), '\n');

    return (struct text_file_fault){why, line < INT_MAX ? (int)line : INT_MAX};
}

/* Returns the length of the longest prefix that is valid UTF-8. */
static size_t utf8_prefix(struct slice text)
{
    const uint8_t *bad = text.len ? u8_check(text.p, text.len) : NULL;

    return bad ? (size_t)(bad - text.p) : text.len;
}

/* Without a label, the decoder's evidence must tell Windows-1252 from other alphabets and
 * from UTF-8 that another program has damaged. A guess would give people wrong names. */
static struct text_file_fault decode_octets(struct slice in, const char *label, struct buf *out)
{
    const bool is_marked = slice_has_prefix(in, MARK);
    const size_t valid = utf8_prefix(in);
    struct text_report report;

    if (valid == in.len) {
        buf_slice(out, slice_from(in, is_marked ? strlen(MARK) : 0));
        return (struct text_file_fault){.why = NULL};
    }
    report = text_decoder_run(text_decoder_for_label(label, NULL), in, out);
    if (is_marked || report.basis == TEXT_EVIDENT)
        return fault_at(in, valid, "mixed encodings: this line is not valid UTF-8" AS_UTF8);
    if (label && (report.lost || report.basis != TEXT_AS_LABELLED))
        return fault_at(in, valid, "the text is not in the specified encoding" AS_CHOSEN);
    if (text_is_doubtful(&report))
        return fault_at(in, valid, doubtful);
    return (struct text_file_fault){.why = NULL};
}

static struct text_file_fault decode(struct slice saved, const char *label, struct buf *out)
{
    struct text_file_fault fault = {.why = text_file_other_format(saved)};
    const char *utf16 = utf16_label(saved);

    if (fault.why)
        return fault;
    if (slice_starts_with(saved, SLICE_LIT("\xff\xfe\0\0")) ||
        slice_starts_with(saved, SLICE_LIT("\0\0\xfe\xff")))
        return (struct text_file_fault){.why = "the text is in UTF-32" AS_UTF8};
    buf_reserve(out, saved.len); /* growing would leave copies behind */
    if (utf16 && text_decoder_run(text_decoder_for_label(utf16, NULL), saved, out).lost)
        fault.why = "invalid UTF-16, possibly because another program appended to the file" AS_UTF8;
    else if (!utf16 && saved.len && memchr(saved.p, 0, saved.len) && !utf8_valid(saved))
        fault.why = "the file contains binary data, not UTF-8 text";
    else if (!utf16)
        fault = decode_octets(saved, label, out);
    return out->error ? (struct text_file_fault){.why = x4_strerror(out->error)} : fault;
}

struct text_file_fault text_file_decode(struct slice saved, struct buf *out)
{
    return decode(saved, NULL, out);
}

bool text_file_needs_label(struct slice saved)
{
    return !utf16_label(saved) && utf8_prefix(saved) < saved.len;
}

/* ---- lines and accents ----------------------------------------------------------------------- */

/* Files that were joined have a mark at the beginning of a later line. CR CR LF comes from a
 * program that has written CR LF to a stream which converts line ends itself. */
static void tidy_lines(struct buf *text)
{
    struct slice rest = buf_view(text);
    size_t len = 0;

    while (rest.len) {
        const uint8_t c = rest.p[0];
        size_t taken = 1;

        if (c == (uint8_t)MARK[0] && (!len || text->p[len - 1] == '\n') &&
            slice_has_prefix(rest, MARK)) {
            taken = strlen(MARK);
        } else if (c == '\r') {
            taken = slice_has_prefix(rest, "\r\r\n") ? 3 : slice_has_prefix(rest, "\r\n") ? 2 : 1;
            text->p[len++] = '\n';
        } else {
            text->p[len++] = c;
        }
        rest = slice_make(rest.p + taken, rest.len - taken);
    }
    if (len > 1 && text->p[len - 1] == '\n' && text->p[len - 2] == CTRL_Z)
        len--;
    while (len && text->p[len - 1] == CTRL_Z)
        len--;
    text->len = len;
}

/* A Mac writes some accents as characters of their own. */
static void compose_accents(struct buf *text)
{
    struct buf composed;

    buf_init(&composed, text->max);
    buf_reserve(&composed, text->len);
    spelling_normalize(buf_view(text), &composed);
    buf_wipe(text);
    *text = composed;
}

struct text_file_fault text_file_read_literally(struct slice saved, struct buf *out)
{
    const struct text_file_fault fault = decode(saved, NULL, out);

    if (!fault.why)
        tidy_lines(out);
    return fault;
}

static struct text_file_fault read_tidily(struct slice saved, const char *label, struct buf *out)
{
    const struct text_file_fault fault = decode(saved, label, out);

    if (fault.why)
        return fault;
    tidy_lines(out);
    compose_accents(out);
    return (struct text_file_fault){.why = out->error ? x4_strerror(out->error) : NULL};
}

struct text_file_fault text_file_read_as(struct slice saved, const char *label, struct buf *out)
{
    struct text_file_fault fault = read_tidily(saved, label, out);

    if (fault.why == doubtful)
        fault.why = DOUBTFUL AS_CHOSEN;
    return fault;
}

struct text_file_fault text_file_read(struct slice saved, struct buf *out)
{
    return read_tidily(saved, NULL, out);
}

struct slice text_file_first_line(struct slice text)
{
    size_t len = 0;

    while (len < text.len && text.p[len] && text.p[len] != '\r' && text.p[len] != '\n')
        len++;
    return slice_sub(text, 0, len);
}

static bool is_curly_quote(uint32_t code)
{
    return code >= 0x2018 && code <= 0x201f && code != APOSTROPHE;
}

/* A text such as “Bob” Smith has its closing mark inside. */
bool text_has_curly_quotes(struct slice value)
{
    uint32_t code;

    if (!utf8_take(&value, &code) || !is_curly_quote(code))
        return false;
    while (utf8_take(&value, &code) && !is_curly_quote(code))
        continue;
    return !value.len;
}

/* ---- writing --------------------------------------------------------------------------------- */

/* False: a character is missing there, or the octets would be taken for another encoding. */
static bool write_windows_1252(struct slice utf8, struct buf *out)
{
    struct buf again;
    bool fits = true;

    for (struct slice rest = utf8; fits && rest.len;) {
        const uint32_t code = utf8_next(&rest);
        unsigned octet = code < 0x80 ? code : 0x80;

        while (code >= 0x80 && octet <= UINT8_MAX && charset_windows_1252((uint8_t)octet) != code)
            octet++;
        fits = octet <= UINT8_MAX;
        buf_u8(out, octet & UINT8_MAX);
    }
    buf_init(&again, TEXT_FILE_ROOM(out->len));
    fits = fits && !text_file_decode(buf_view(out), &again).why && slice_eq(buf_view(&again), utf8);
    buf_free(&again);
    return fits;
}

static void put_unit(uint32_t unit, struct buf *out)
{
    buf_u8(out, unit & UINT8_MAX);
    buf_u8(out, unit >> 8);
}

void text_file_write(struct slice utf8, enum text_file_encoding encoding, struct buf *out)
{
    if (encoding == TEXT_FILE_MARKED) {
        buf_text(out, MARK);
        buf_slice(out, utf8);
        return;
    }
    if (write_windows_1252(utf8, out))
        return;
    buf_reset(out);
    put_unit(0xfeff, out);
    while (utf8.len) {
        const uint32_t code = utf8_next(&utf8);

        if (code > 0xffff)
            put_unit(0xd800 + ((code - 0x10000) >> 10), out);
        put_unit(code > 0xffff ? 0xdc00 + (code & 0x3ff) : code, out);
    }
}
