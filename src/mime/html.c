/* SPDX-License-Identifier: Apache-2.0 */
/* No tree is built, so that tags need not be balanced. A tag only notes what is owed before the
 * next visible character: empty elements leave no trace, and no line ends in a blank. */
#include "mime/html.h"

#include "base/ascii.h"
#include "base/error.h"
#include "mime/html_token.h"
#include "text/utf8.h"

#include <stdlib.h>

enum {
    LEVELS = 16,                    /* of lists and quotations that are shown */
    OWED_MAX = 200,                 /* blanks, or ends of lines */
    TOKEN_MAX = 5 * HTML_VALUE_MAX, /* octets of text that one token makes */
    NUMBER_DIGITS = 6,
    TAB_WIDTH = 8,
    NO_BREAK_SPACE = 0xa0,
};

enum { INLINE, LINE, PARAGRAPH }; /* ends of lines around an element */

struct layout {
    struct html_reader reader;
    struct buf out;
    /* What is owed */
    unsigned breaks, blanks;
    bool space, cell, item;

    size_t column;
    size_t quotes, quotes_before; /* now, and in the last line */
    size_t lists, preformatted;
    struct html_list {
        bool ordered;
        unsigned next;
    } list[LEVELS + 1]; /* the first is for items outside of any */
    bool tight;         /* the paragraph */
    bool row_has_text;
    struct html_value link; /* that is open */
    bool link_has_text;
    size_t link_text;             /* where it begins */
    const struct element *hidden; /* the outermost */
    size_t hidden_depth;
};

struct element {
    const char *name;
    unsigned breaks;
    void (*act)(struct layout *l, bool opening);
    bool may_hide; /* its closing tag cannot be left out */
};

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* ---- text ------------------------------------------------------------------------------------ */

static void repeat(struct layout *l, char c, size_t count)
{
    while (count--)
        buf_u8(&l->out, (uint8_t)c);
}

static void begin_line(struct layout *l)
{
    const size_t quotes = least(l->quotes, LEVELS), level = least(l->lists, LEVELS);
    const size_t breaks = l->out.len ? least(l->breaks, l->preformatted ? OWED_MAX : PARAGRAPH) : 0;

    for (size_t i = 0; i < breaks; i++) {
        repeat(l, '>', i ? least(quotes, l->quotes_before) : 0);
        buf_text(&l->out, "\r\n");
    }
    repeat(l, '>', quotes);
    repeat(l, ' ', (quotes ? 1 : 0) + 2 * (l->item && level ? level - 1 : level));
    if (l->item && l->list[level].ordered)
        buf_printf(&l->out, "%u. ", l->list[level].next++);
    else if (l->item)
        buf_text(&l->out, "* ");
    l->quotes_before = quotes;
    l->column = 0;
}

static void put_visible(struct layout *l, uint32_t code)
{
    if (l->cell && !l->item)
        buf_text(&l->out, " | ");
    else if (l->breaks || !l->out.len)
        begin_line(l);
    else if (l->space)
        buf_u8(&l->out, ' ');
    repeat(l, ' ', least(l->blanks, OWED_MAX));
    if (!l->link_has_text)
        l->link_text = l->out.len;
    utf8_put(code, &l->out);
    l->column += l->blanks + 1;
    l->breaks = l->blanks = 0;
    l->space = l->cell = l->item = false;
    l->row_has_text = l->link_has_text = true;
}

static void break_line(struct layout *l)
{
    l->breaks += l->breaks < OWED_MAX;
    l->column = l->blanks = 0;
}

static void owe_breaks(struct layout *l, unsigned count)
{
    if (l->blanks) /* "<div>&nbsp;</div>" is an empty line */
        break_line(l);
    if (l->breaks < count)
        l->breaks = count;
    l->column = 0;
}

/* Controls, and what newsletters pad their previews with. Within a word, joiners are spelling. */
static bool is_invisible(const struct layout *l, uint32_t code)
{
    if (code == 0x200c || code == 0x200d || code == 0x34f)
        return l->space || l->blanks || l->breaks || !l->out.len;
    return code < ' ' || (code >= 0x7f && code < 0xa0) || code == 0xad || code == 0x200b ||
           code == 0xfeff;
}

static void put_character(struct layout *l, uint32_t code)
{
    if (!l->preformatted && (code == ' ' || (code >= '\t' && code <= '\r')))
        l->space = true;
    else if (code == '\n')
        break_line(l);
    else if (code == '\t')
        l->blanks += TAB_WIDTH - (unsigned)((l->column + l->blanks) % TAB_WIDTH);
    else if (code == ' ' || code == NO_BREAK_SPACE)
        l->blanks++;
    else if (!is_invisible(l, code))
        put_visible(l, code);
}

/* On one line */
static void put_words(struct layout *l, struct slice text)
{
    while (text.len) {
        const uint32_t code = utf8_next(&text);

        put_character(l, code < ' ' ? ' ' : code);
    }
}

/* ---- links ----------------------------------------------------------------------------------- */

static bool take_prefix(struct slice *text, const char *prefix)
{
    const struct slice wanted = slice_str(prefix);
    const bool found = slice_eq_nocase(slice_sub(*text, 0, wanted.len), wanted);

    if (found)
        *text = slice_from(*text, wanted.len);
    return found;
}

/* Leaves what people write of a URL. False: it leads nowhere from a text, like "#top" or "cid:". */
static bool shorten(struct slice *url)
{
    static const char *const schemes[] = {"https://", "http://", "mailto:", "tel:",     "ftp://",
                                          "sftp://",  "file:",   "sip:",    "webcal://"};

    if (url->len && url->p[url->len - 1] == '/')
        url->len--;
    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++) {
        if (take_prefix(url, schemes[i]))
            return true;
    }
    return false;
}

static void close_link(struct layout *l)
{
    struct slice url = slice_make(l->link.octets, l->link.len), target = url;
    struct slice text = slice_from(buf_view(&l->out), l->link_text);

    l->link.len = 0;
    shorten(&text);
    if (!shorten(&target) || (l->link_has_text && slice_eq(text, target)))
        return;
    if (l->link_has_text) {
        buf_text(&l->out, " <");
    } else {
        l->space = true;
        put_visible(l, '<');
    }
    for (size_t i = 0; i < url.len; i++) {
        if (url.p[i] >= 0x7f || strchr(" <>", url.p[i]))
            buf_printf(&l->out, "%%%02X", url.p[i]);
        else
            buf_u8(&l->out, url.p[i]);
    }
    buf_u8(&l->out, '>');
}

/* ---- elements -------------------------------------------------------------------------------- */

static void on_link(struct layout *l, bool opening)
{
    const struct slice href = html_attribute(&l->reader, HTML_HREF);

    close_link(l);
    l->link_has_text = false;
    for (size_t i = 0; opening && i < href.len; i++) {
        if (href.p[i] > ' ' || (href.p[i] == ' ' && l->link.len))
            l->link.octets[l->link.len++] = href.p[i];
    }
    while (l->link.len && l->link.octets[l->link.len - 1] == ' ')
        l->link.len--;
}

static void count_level(size_t *level, bool opening)
{
    if (opening)
        ++*level;
    else if (*level)
        --*level;
}

static void on_quotation(struct layout *l, bool opening)
{
    count_level(&l->quotes, opening);
}

static void on_preformatted(struct layout *l, bool opening)
{
    count_level(&l->preformatted, opening);
    l->breaks = (unsigned)least(l->breaks, PARAGRAPH);
}

/* Word makes a paragraph without margins of each line. */
static void on_paragraph(struct layout *l, bool opening)
{
    struct slice class = html_attribute(&l->reader, HTML_CLASS);

    if (opening)
        l->tight = take_prefix(&class, "Mso");
    owe_breaks(l, l->tight ? LINE : PARAGRAPH);
}

static void on_list(struct layout *l, bool opening)
{
    const struct slice start = html_attribute(&l->reader, HTML_START);
    unsigned first = start.len && ascii_is_digit(start.p[0]) ? 0 : 1;

    for (size_t i = 0; i < least(start.len, NUMBER_DIGITS) && ascii_is_digit(start.p[i]); i++)
        first = first * 10 + (unsigned)(start.p[i] - '0');
    count_level(&l->lists, opening);
    if (l->lists == (opening ? 1 : 0))
        owe_breaks(l, PARAGRAPH);
    if (opening && l->lists <= LEVELS)
        l->list[l->lists] = (struct html_list){strcmp(l->reader.name, "ol") == 0, first};
    l->item = false;
}

static void on_item(struct layout *l, bool opening)
{
    l->item = opening;
}

static void on_row(struct layout *l, bool opening)
{
    (void)opening;
    l->row_has_text = l->cell = false;
}

static void on_cell(struct layout *l, bool opening)
{
    if (opening && l->cell) /* an empty one keeps the next in its column */
        buf_text(&l->out, " |");
    if (opening)
        l->cell = l->row_has_text;
    l->blanks = 0;
}

static void on_break(struct layout *l, bool opening)
{
    (void)opening;
    break_line(l);
}

static void on_rule(struct layout *l, bool opening)
{
    if (opening)
        put_words(l, SLICE_LIT("--------------------"));
    owe_breaks(l, LINE);
}

static void on_image(struct layout *l, bool opening)
{
    const struct slice alt = html_attribute(&l->reader, HTML_ALT);

    if (!opening || !alt.len)
        return;
    put_visible(l, '[');
    put_words(l, alt);
    put_visible(l, ']');
}

/* In the order of strcmp() */
static const struct element elements[] = {
    {"a", INLINE, on_link},
    {"address", LINE},
    {"article", LINE},
    {"aside", LINE},
    {"blockquote", PARAGRAPH, on_quotation},
    {"br", INLINE, on_break},
    {"caption", LINE},
    {"center", LINE},
    {"dd", LINE},
    {"details", LINE},
    {"div", LINE, NULL, true},
    {"dl", PARAGRAPH},
    {"dt", LINE},
    {"fieldset", LINE},
    {"figcaption", LINE},
    {"figure", LINE},
    {"footer", LINE},
    {"form", LINE},
    {"h1", PARAGRAPH},
    {"h2", PARAGRAPH},
    {"h3", PARAGRAPH},
    {"h4", PARAGRAPH},
    {"h5", PARAGRAPH},
    {"h6", PARAGRAPH},
    {"header", LINE},
    {"hr", LINE, on_rule},
    {"img", INLINE, on_image},
    {"li", LINE, on_item},
    {"main", LINE},
    {"nav", LINE},
    {"ol", LINE, on_list},
    {"option", LINE},
    {"p", LINE, on_paragraph},
    {"pre", LINE, on_preformatted},
    {"section", LINE},
    {"span", INLINE, NULL, true},
    {"summary", LINE},
    {"table", LINE, on_row, true},
    {"td", INLINE, on_cell},
    {"th", INLINE, on_cell},
    {"tr", LINE, on_row},
    {"ul", LINE, on_list},
};

static bool is_hidden(struct slice style)
{
    for (size_t i = 0; i < style.len; i++) {
        struct slice rest = slice_from(style, i);

        if ((i == 0 || style.p[i - 1] <= ' ' || style.p[i - 1] == ';') &&
            (take_prefix(&rest, "display:none") || take_prefix(&rest, "display: none")))
            return true;
    }
    return false;
}

static int compare(const void *name, const void *element)
{
    return strcmp(name, ((const struct element *)element)->name);
}

static void put_tag(struct layout *l, bool opening)
{
    const struct element *e =
        bsearch(l->reader.name, elements, sizeof(elements) / sizeof(elements[0]),
                sizeof(elements[0]), compare);

    if (!e)
        return;
    /* A span that is never closed must not swallow the message. */
    if (l->hidden_depth && l->hidden->breaks == INLINE && e->breaks != INLINE)
        l->hidden_depth = 0;
    if (l->hidden_depth) {
        if (e == l->hidden)
            count_level(&l->hidden_depth, opening);
        return;
    }
    if (opening && e->may_hide && is_hidden(html_attribute(&l->reader, HTML_STYLE))) {
        l->hidden = e;
        l->hidden_depth = 1;
        return;
    }
    if (e->breaks != INLINE)
        owe_breaks(l, e->breaks);
    if (e->act)
        e->act(l, opening);
}

static void lay_out(struct layout *l)
{
    enum html_token token;

    while ((token = html_next(&l->reader)) != HTML_END &&
           l->out.len < MIME_HTML_TEXT_MAX - 2 * TOKEN_MAX) {
        if (token != HTML_CHARACTER)
            put_tag(l, token == HTML_OPENING);
        else if (!l->hidden_depth)
            put_character(l, l->reader.code);
    }
    close_link(l);
    if (l->out.len)
        buf_text(&l->out, token == HTML_END ? "\r\n" : "\r\n[...]\r\n");
}

int mime_html_to_text(const struct ipm_source *html, struct arena *arena, struct slice *text)
{
    struct layout *l = calloc(1, sizeof(*l));
    int error;

    if (!l)
        return X4_ENOMEM;
    l->reader.source = html;
    buf_init(&l->out, MIME_HTML_TEXT_MAX);
    lay_out(l);
    error = l->reader.error ? l->reader.error : l->out.error;
    *text = error ? SLICE_NONE : arena_dup(arena, buf_view(&l->out));
    buf_free(&l->out);
    free(l);
    return error || slice_present(*text) ? error : arena_error(arena);
}
