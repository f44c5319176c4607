/* SPDX-License-Identifier: Apache-2.0 */
/* The text of a header: encoded words (RFC 2047), and octets that stand there raw. Words count
 * wherever they are, also within quotes or other words, as mail programs have it. */
#include "base/ascii.h"
#include "mime/read/reader.h"
#include "text/ascii_text.h"

enum { LABEL_MAX = 64, UTF8_GROWTH = 3, OCTETS_IN_A_WORD = 16 };

struct word {
    const char *begin, *end;
    struct slice label, text;
    bool is_base64;
};

struct words {
    struct mime_reader *reader;
    GString *octets;           /* that wait to be decoded together */
    char label[LABEL_MAX + 1]; /* theirs */
    struct buf text;
};

/* ---- finding words --------------------------------------------------------------------------- */

/* false: there is no further one. */
static bool find_word(const char *from, struct word *out)
{
    for (const char *at = from; (at = strstr(at, "=?")); at++) {
        const char *label = at + 2, *mark = label, *end;

        while (*mark && *mark != '?' && mark - label < LABEL_MAX)
            mark++;
        if (*mark != '?' || !mark[1] || !strchr("BbQq", mark[1]) || mark[2] != '?' ||
            memchr(label, '=', (size_t)(mark - label)))
            continue;
        end = strstr(mark + 3, "?=");
        if (!end)
            return false;
        *out = (struct word){at, end + 2, slice_make(label, (size_t)(mark - label)),
                             slice_make(mark + 3, (size_t)(end - mark - 3)),
                             ascii_lower((uint8_t)mark[1]) == 'b'};
        return true;
    }
    return false;
}

static void add_octets(const struct word *word, GString *out)
{
    const struct slice text = word->text;
    const size_t start = out->len;

    if (word->is_base64) {
        g_string_append_len(out, (const char *)text.p, (gssize)text.len);
        g_string_truncate(out, start + mime_undo_base64(&(struct mime_base64){0},
                                                        (uint8_t *)out->str + start, text.len));
        return;
    }
    for (size_t i = 0; i < text.len; i++) {
        const int high = text.p[i] == '=' && i + 2 < text.len ? ascii_hex_value(text.p[i + 1]) : -1;
        const int low = high >= 0 ? ascii_hex_value(text.p[i + 2]) : -1;
        const int octet = low >= 0 ? high * 16 + low : text.p[i] == '_' ? ' ' : text.p[i];

        g_string_append_c(out, (char)octet);
        i += low >= 0 ? 2 : 0;
    }
}

/* ---- decoding -------------------------------------------------------------------------------- */

static struct text_report decode(struct mime_reader *r, struct slice octets, const char *label,
                                 struct buf *out)
{
    const char *fallback = r->header_fallback ? r->header_fallback : r->fallback;
    const struct text_report report =
        text_decoder_run(text_decoder_for_label(label, fallback), octets, out);

    r->doubts += text_is_doubtful(&report);
    return report;
}

/* Takes the buffer. Each word of UTF-16 may have begun with a byte order mark. */
static const char *keep_text(struct mime_reader *r, struct buf *text)
{
    const struct slice mark = SLICE_LIT("\xef\xbb\xbf");
    const char *kept;
    size_t len = 0;

    for (size_t i = 0; i < text->len; i++) {
        if (text->p[i] == mark.p[0] && slice_eq(slice_sub(buf_view(text), i, mark.len), mark))
            i += mark.len - 1;
        else
            text->p[len++] = text->p[i] ? text->p[i] : ' ';
    }
    text->len = len;
    kept = mime_reader_text(r, buf_cstr(text));
    reader_fail(r, text->error);
    buf_free(text);
    return kept;
}

const char *mime_reader_value(struct mime_reader *r, struct slice octets, const char *charset)
{
    struct buf text;

    buf_init(&text, UTF8_GROWTH * octets.len + 1);
    (void)decode(r, octets, charset, &text);
    return keep_text(r, &text);
}

static void flush(struct words *w)
{
    if (w->octets->len)
        (void)decode(w->reader, slice_make(w->octets->str, w->octets->len), w->label, &w->text);
    g_string_truncate(w->octets, 0);
}

static void add_raw(struct words *w, struct slice raw)
{
    if (!raw.len)
        return;
    flush(w);
    if (text_is_ascii(raw) && !memchr(raw.p, '\x1b', raw.len))
        buf_slice(&w->text, raw);
    else
        (void)decode(w->reader, raw, NULL, &w->text);
}

/* Programs cut words in the middle of a character, so neighbours of one set are decoded together.
 * Not in UTF-7, where the end of a word ends a run of base64. */
static void add_word(struct words *w, const struct word *word)
{
    char label[sizeof(w->label)];
    const char *name;

    g_snprintf(label, sizeof(label), "%.*s", SLICE_ARG(word->label));
    name = text_label_name(label);
    if (name != text_label_name(w->label) || g_strcmp0(name, "utf-7") == 0)
        flush(w);
    memcpy(w->label, label, sizeof(label));
    add_octets(word, w->octets);
}

const char *mime_reader_words(struct mime_reader *r, const char *raw)
{
    struct words w = {.reader = r};
    const char *at = raw;
    struct word word;

    if (!strstr(raw, "=?") && !strchr(raw, '\x1b') && g_str_is_ascii(raw))
        return mime_reader_text(r, raw);
    w.octets = g_string_new("");
    buf_init(&w.text, UTF8_GROWTH * strlen(raw) + 1);
    for (; find_word(at, &word); at = word.end) {
        const struct slice between = slice_make(at, (size_t)(word.begin - at));

        if (at == raw || strspn(at, " \t") < between.len) /* blanks between words are no text */
            add_raw(&w, between);
        add_word(&w, &word);
    }
    add_raw(&w, slice_str(at));
    flush(&w);
    g_string_free(w.octets, TRUE);
    return keep_text(r, &w.text);
}

/* ---- the original, in ASCII ------------------------------------------------------------------ */

static bool needs_encoding(uint8_t octet)
{
    return octet >= 0x7f || (octet < ' ' && octet != '\t');
}

static void put_as_words(struct mime_reader *r, struct slice octets, GString *out)
{
    struct buf text;
    const char *charset;

    buf_init(&text, UTF8_GROWTH * octets.len + 1);
    charset = decode(r, octets, NULL, &text).charset;
    buf_free(&text);
    for (size_t at = 0; at < octets.len; at += OCTETS_IN_A_WORD) {
        g_string_append_printf(out, "%s=?%s?Q?", at ? " " : "", charset);
        for (size_t i = at; i < octets.len && i < at + OCTETS_IN_A_WORD; i++)
            g_string_append_printf(out, "=%02X", octets.p[i]);
        g_string_append(out, "?=");
    }
}

/* The signs that give addresses and parameters their structure stay outside of the words, unless
 * they may be octets of ISO 2022. */
static void put_raw(struct mime_reader *r, struct slice raw, GString *out)
{
    const char *signs = memchr(raw.p, '\x1b', raw.len) ? "" : "\"<>(),;:=";

    while (raw.len) {
        size_t len = 0;
        struct slice inner;
        bool needed = false;

        for (; len < raw.len && !strchr(signs, raw.p[len]); len++)
            needed |= needs_encoding(raw.p[len]);
        inner = slice_sub(raw, 0, len);
        while (inner.len && inner.p[0] == ' ')
            inner = slice_from(inner, 1);
        while (inner.len && inner.p[inner.len - 1] == ' ')
            inner.len--;
        if (needed) {
            g_string_append_len(out, (const char *)raw.p, inner.p - raw.p);
            put_as_words(r, inner, out);
            len = (size_t)(inner.p - raw.p) + inner.len;
        } else {
            len = MIN(len + 1, raw.len);
            g_string_append_len(out, (const char *)raw.p, (gssize)len);
        }
        raw = slice_from(raw, len);
    }
}

const char *mime_reader_original(struct mime_reader *r, const char *raw)
{
    GString *out = g_string_new("");
    const char *kept;
    struct word word;

    for (; find_word(raw, &word); raw = word.end) {
        put_raw(r, slice_make(raw, (size_t)(word.begin - raw)), out);
        for (const char *c = word.begin; c < word.end; c++)
            g_string_append_printf(out, needs_encoding((uint8_t)*c) ? "=%02X" : "%c", (uint8_t)*c);
    }
    put_raw(r, slice_str(raw), out);
    kept = mime_reader_text(r, out->str);
    g_string_free(out, TRUE);
    return kept;
}
