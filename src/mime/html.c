/* SPDX-License-Identifier: Apache-2.0 */
/* What the elements of HTML do to the text. No tree is built, and tags need not be balanced: a
 * stack holds the open elements, and one that ends takes those within it along. */
#include "mime/html.h"

#include "base/error.h"
#include "mime/html_page.h"
#include "mime/html_style.h"

#include <stdlib.h>

enum {
    TOKEN_MAX = 5 * HTML_VALUE_MAX, /* octets of text that one token makes */
    DEPTH_MAX = 128,
    COLUMNS = 32,
    COUNTDOWNS = 64,
};

/* An element whose closing tag may be left out is ended by the next of its rank or a higher one. */
enum rank { PHRASE, PARAGRAPH, DIVISION, ITEM, LIST, CELL, ROW, TABLE, VOID };

struct layout;

struct element {
    const char *name;
    enum rank rank;
    unsigned breaks;
    void (*act)(struct layout *l, bool opening);
    unsigned traits; /* unless a style says otherwise */
    unsigned marks;  /* as 1 << enum html_mark */
};

struct open_element {
    const struct element *element;
    uint64_t tag;
    unsigned breaks, marks, children;
    enum html_gap gap;
    unsigned traits; /* with the inherited ones */
    bool is_hidden;
};

/* What only a first reading can tell. */
struct foresight {
    bool is_needed;
    bool has_endless_span; /* a hidden one, which must not swallow the message */
    long items[COUNTDOWNS];
};

struct layout {
    struct html_page page;
    struct foresight known, found;
    struct html_sheet sheet;
    struct html_style style;                 /* of the tag that was read */
    struct open_element open[DEPTH_MAX + 1]; /* the first is the document */
    size_t depth;
    struct html_list {
        char numbering;
        long next, step;
        long *items;
    } list[HTML_LEVELS + 1]; /* the first is for items outside of any */
    size_t countdowns;
    struct {
        size_t column;
        unsigned span;
        bool has_columns; /* some row had text in two cells, so their places matter */
        unsigned rows_taken[COLUMNS];
    } table;
    bool is_partial;
    struct html_reader reader; /* last, since it need not be zeroed */
};

static struct slice attribute(const struct layout *l, enum html_attribute which)
{
    return html_attribute(&l->reader, which);
}

static bool attribute_is(const struct layout *l, enum html_attribute which, const char *value)
{
    return slice_eq_nocase(attribute(l, which), slice_str(value));
}

static void count_level(size_t *level, bool opening)
{
    if (opening)
        ++*level;
    else if (*level)
        --*level;
}

/* ---- lists ----------------------------------------------------------------------------------- */

static char numbering(const struct layout *l, char otherwise)
{
    const struct slice type = attribute(l, HTML_TYPE);

    if (l->style.numbering)
        return l->style.numbering;
    if (type.len == 1 && strchr("1aAiI", type.p[0]))
        return (char)type.p[0];
    return otherwise;
}

static void on_list(struct layout *l, bool opening)
{
    const bool reversed = slice_present(attribute(l, HTML_REVERSED));
    struct html_list *list;

    count_level(&l->page.lists, opening);
    if (l->page.lists == (opening ? 1 : 0))
        html_owe_breaks(&l->page, HTML_PARAGRAPH);
    l->page.label[0] = '\0';
    if (!opening || l->page.lists > HTML_LEVELS)
        return;
    list = &l->list[l->page.lists];
    *list = (struct html_list){numbering(l, strcmp(l->reader.name, "ol") == 0 ? '1' : '*'),
                               html_number(&l->reader, HTML_START, 1), reversed ? -1 : 1, NULL};
    if (!reversed || slice_present(attribute(l, HTML_START)))
        return;
    if (l->countdowns == COUNTDOWNS) { /* no number is better than a wrong one */
        list->numbering = '*';
        return;
    }
    list->next = l->known.items[l->countdowns];
    list->items = &l->found.items[l->countdowns++];
    l->found.is_needed = true;
}

static void on_item(struct layout *l, bool opening)
{
    struct html_list *list = &l->list[l->page.lists <= HTML_LEVELS ? l->page.lists : 0];

    l->page.label[0] = '\0';
    if (!opening)
        return;
    list->next = html_number(&l->reader, HTML_VALUE, list->next);
    html_owe_label(&l->page, numbering(l, list->numbering), list->next);
    list->next += list->step;
    if (list->items)
        ++*list->items;
}

/* ---- tables ---------------------------------------------------------------------------------- */

static void on_row(struct layout *l, bool opening)
{
    l->page.row_has_text = false;
    l->page.bars = l->table.span = 0;
    l->table.column = 0;
    for (size_t i = 0; opening && i < COLUMNS; i++)
        l->table.rows_taken[i] -= l->table.rows_taken[i] > 0;
}

static void on_table(struct layout *l, bool opening)
{
    memset(&l->table, 0, sizeof(l->table));
    on_row(l, opening);
}

static unsigned span(const struct layout *l, enum html_attribute which, long max)
{
    const long n = html_number(&l->reader, which, 1);

    return (unsigned)(n < 1 ? 1 : n > max ? max : n);
}

/* Cells that are empty, or covered by another, keep the next one in its column. */
static void on_cell(struct layout *l, bool opening)
{
    unsigned passed = l->table.span;

    l->page.blanks = 0;
    if (!opening) {
        l->table.has_columns |= l->page.row_has_text && !l->page.bars && l->table.column > 0;
        return;
    }
    while (l->table.column + passed < COLUMNS && l->table.rows_taken[l->table.column + passed])
        passed++;
    l->table.column += passed;
    l->table.span = span(l, HTML_COLSPAN, COLUMNS);
    for (size_t i = l->table.column; i < l->table.column + l->table.span && i < COLUMNS; i++)
        l->table.rows_taken[i] = span(l, HTML_ROWSPAN, UINT16_MAX);
    /* Tables that only arrange a page begin their rows with empty cells too. */
    if (l->page.row_has_text || l->table.has_columns || strcmp(l->reader.name, "th") == 0)
        l->page.bars += l->page.bars < COLUMNS ? passed : 0;
}

/* ---- other elements -------------------------------------------------------------------------- */

static void on_link(struct layout *l, bool opening)
{
    html_set_link(&l->page, opening ? attribute(l, HTML_HREF) : SLICE_NONE);
}

static void on_quotation(struct layout *l, bool opening)
{
    count_level(&l->page.quotes, opening);
}

static void on_preformatted(struct layout *l, bool opening)
{
    (void)opening;
    if (l->page.breaks > HTML_PARAGRAPH)
        l->page.breaks = HTML_PARAGRAPH;
}

static void on_break(struct layout *l, bool opening)
{
    if (opening)
        html_break_line(&l->page);
}

static void on_rule(struct layout *l, bool opening)
{
    if (opening)
        html_put_words(&l->page, SLICE_LIT("--------------------"));
}

static void put_bracketed(struct layout *l, struct slice text)
{
    if (!text.len)
        return;
    html_put_character(&l->page, '[');
    html_put_words(&l->page, text);
    html_put_character(&l->page, ']');
}

static void on_image(struct layout *l, bool opening)
{
    if (opening)
        put_bracketed(l, attribute(l, HTML_ALT));
}

static void on_input(struct layout *l, bool opening)
{
    if (!opening || attribute_is(l, HTML_TYPE, "hidden"))
        return;
    if (attribute_is(l, HTML_TYPE, "checkbox") || attribute_is(l, HTML_TYPE, "radio"))
        put_bracketed(l, slice_str(slice_present(attribute(l, HTML_CHECKED)) ? "x" : " "));
    else
        put_bracketed(l, attribute(l, HTML_VALUE));
}

/* A text cannot do or show what it does. */
static void on_foreign(struct layout *l, bool opening)
{
    l->is_partial |= opening;
}

/* In the order of strcmp() */
static const struct element elements[] = {
    {"a", PHRASE, HTML_IN_LINE, on_link},
    {"address", DIVISION, HTML_LINE},
    {"area", VOID, HTML_IN_LINE, on_foreign},
    {"article", DIVISION, HTML_LINE},
    {"aside", DIVISION, HTML_LINE},
    {"base", VOID},
    {"bdo", .traits = HTML_OVERRIDE},
    {"blockquote", DIVISION, HTML_PARAGRAPH, on_quotation},
    {"br", VOID, HTML_IN_LINE, on_break},
    {"button", .traits = HTML_BOX},
    {"caption", CELL, HTML_LINE},
    {"center", DIVISION, HTML_LINE},
    {"col", VOID},
    {"dd", ITEM, HTML_LINE},
    {"del", .traits = HTML_STRUCK},
    {"details", DIVISION, HTML_LINE},
    {"dir", LIST, HTML_LINE, on_list},
    {"div", DIVISION, HTML_LINE},
    {"dl", LIST, HTML_PARAGRAPH},
    {"dt", ITEM, HTML_LINE},
    {"embed", VOID},
    {"fieldset", DIVISION, HTML_LINE},
    {"figcaption", DIVISION, HTML_LINE},
    {"figure", DIVISION, HTML_LINE},
    {"footer", DIVISION, HTML_LINE},
    {"form", DIVISION, HTML_LINE, on_foreign},
    {"h1", DIVISION, HTML_PARAGRAPH},
    {"h2", DIVISION, HTML_PARAGRAPH},
    {"h3", DIVISION, HTML_PARAGRAPH},
    {"h4", DIVISION, HTML_PARAGRAPH},
    {"h5", DIVISION, HTML_PARAGRAPH},
    {"h6", DIVISION, HTML_PARAGRAPH},
    {"header", DIVISION, HTML_LINE},
    {"hgroup", DIVISION, HTML_LINE},
    {"hr", VOID, HTML_LINE, on_rule},
    {"img", VOID, HTML_IN_LINE, on_image, HTML_PADDED},
    {"input", VOID, HTML_IN_LINE, on_input, HTML_PADDED},
    {"ins", .marks = 1 << HTML_INSERTED},
    {"legend", DIVISION, HTML_LINE},
    {"li", ITEM, HTML_LINE, on_item},
    {"link", VOID},
    {"listing", DIVISION, HTML_LINE, on_preformatted, HTML_KEEPS_BLANKS},
    {"main", DIVISION, HTML_LINE},
    {"math", PHRASE, HTML_IN_LINE, on_foreign, HTML_BOX},
    {"menu", LIST, HTML_LINE, on_list},
    {"meta", VOID},
    {"mfrac", .traits = HTML_BOX},
    {"mn", .traits = HTML_PADDED},
    {"msub", PHRASE},
    {"msup", PHRASE},
    {"nav", DIVISION, HTML_LINE},
    {"object", PHRASE, HTML_IN_LINE, on_foreign},
    {"ol", LIST, HTML_LINE, on_list},
    {"option", ITEM, HTML_LINE},
    {"p", PARAGRAPH, HTML_PARAGRAPH},
    {"pre", DIVISION, HTML_LINE, on_preformatted, HTML_KEEPS_BLANKS},
    {"q", .marks = 1 << HTML_QUOTED},
    {"rp", .traits = HTML_UNDISPLAYED},
    {"rt", .marks = 1 << HTML_ASIDE},
    {"s", .traits = HTML_STRUCK},
    {"section", DIVISION, HTML_LINE},
    {"select", LIST, HTML_LINE},
    {"source", VOID},
    {"strike", .traits = HTML_STRUCK},
    {"sub", .traits = HTML_LOWERED},
    {"summary", DIVISION, HTML_LINE},
    {"sup", .traits = HTML_RAISED},
    {"svg", PHRASE, HTML_IN_LINE, on_foreign, HTML_BOX},
    {"table", TABLE, HTML_LINE, on_table},
    {"td", CELL, HTML_IN_LINE, on_cell, HTML_BOX},
    {"template", .traits = HTML_UNDISPLAYED},
    {"text", .traits = HTML_BOX},
    {"textarea", DIVISION, HTML_LINE, on_preformatted, HTML_KEEPS_BLANKS},
    {"th", CELL, HTML_IN_LINE, on_cell, HTML_BOX},
    {"tr", ROW, HTML_LINE, on_row},
    {"ul", LIST, HTML_LINE, on_list},
    {"wbr", VOID},
    {"xmp", DIVISION, HTML_LINE, on_preformatted, HTML_KEEPS_BLANKS},
};
static const struct element other_element = {"", PHRASE};

static int compare(const void *name, const void *element)
{
    return strcmp(name, ((const struct element *)element)->name);
}

static const struct element *element_of(const char *name)
{
    const struct element *e =
        bsearch(name, elements, sizeof(elements) / sizeof(*elements), sizeof(*elements), compare);

    return e ? e : &other_element;
}

/* ---- the stack ------------------------------------------------------------------------------- */

static void put_edge(struct layout *l, const struct open_element *o, bool opening)
{
    if (o->breaks != HTML_IN_LINE)
        html_owe_breaks(&l->page, o->breaks);
    html_owe_gap(&l->page, o->gap);
    if (o->element->act)
        o->element->act(l, opening);
}

static void close_from(struct layout *l, size_t depth)
{
    while (l->depth >= depth) {
        const struct open_element *o = &l->open[l->depth--];

        for (unsigned i = 0; i < o->marks; i++)
            html_close_mark(&l->page);
        if (!o->is_hidden)
            put_edge(l, o, false);
    }
    l->page.preformatted = l->open[l->depth].traits & HTML_KEEPS_BLANKS;
}

static void close_implied(struct layout *l, const struct element *e)
{
    const enum rank rank = e->rank;
    size_t outermost = l->depth + 1;

    for (size_t i = l->depth; rank != PHRASE && rank != VOID && i > 0; i--) {
        const struct open_element *o = &l->open[i];
        const enum rank other = o->element->rank;

        if (other > rank || other == TABLE || (other > PARAGRAPH && rank < CELL && rank != ITEM))
            break;
        if (other == PARAGRAPH || (other == rank && rank != DIVISION && rank != LIST) ||
            (other == PHRASE && o->is_hidden && l->known.has_endless_span))
            outermost = i;
        if (other > PARAGRAPH && rank == TABLE)
            break;
    }
    close_from(l, outermost);
}

static void forget(struct layout *l, size_t i)
{
    memmove(&l->open[i], &l->open[i + 1], (l->depth - i) * sizeof(*l->open));
    l->depth--;
}

static bool has_effect(const struct layout *l, size_t i)
{
    return l->open[i].marks || l->open[i].is_hidden != l->open[i - 1].is_hidden;
}

/* Tags that are never closed must not keep later ones from having their effect. */
static void make_room(struct layout *l)
{
    size_t i = 1;

    while (i < l->depth && (has_effect(l, i) || l->open[i].element->act))
        i++;
    if (i == l->depth)
        close_from(l, i);
    else
        forget(l, i);
}

static void read_style(struct layout *l, const struct open_element *o, unsigned inherited)
{
    const unsigned own = o->element->traits |
                         (slice_present(attribute(l, HTML_HIDDEN)) ? HTML_UNDISPLAYED : 0) |
                         (attribute_is(l, HTML_DIR, "rtl") ? HTML_RIGHT_TO_LEFT : 0);

    l->style =
        (struct html_style){.traits = own | (inherited & (HTML_INVISIBLE | HTML_KEEPS_BLANKS))};
    html_sheet_apply(&l->sheet, o->tag, attribute(l, HTML_CLASS), attribute(l, HTML_ID), &l->style);
    html_style_read(attribute(l, HTML_STYLE), &l->style);
    /* Blocks get letters of no size to close the gaps between their parts, which set it again. */
    if (o->element->rank != PHRASE)
        l->style.traits &= ~(unsigned)HTML_TINY;
    else if (!(l->style.stated & HTML_TINY))
        l->style.traits |= inherited & HTML_TINY;
}

static bool has_all(unsigned traits, unsigned wanted)
{
    return (traits & wanted) == wanted;
}

static unsigned breaks_of(const struct layout *l, const struct element *e)
{
    struct slice class = attribute(l, HTML_CLASS);

    if (e->rank <= DIVISION && (l->style.traits & HTML_INLINE))
        return HTML_IN_LINE;
    if (e->rank == PHRASE && (l->style.traits & HTML_BLOCK))
        return HTML_LINE;
    /* Word makes a paragraph without margins of each line. */
    return e->rank == PARAGRAPH && html_take_prefix(&class, "Mso") ? HTML_LINE : e->breaks;
}

static unsigned marks_of(const struct open_element *o, const struct open_element *parent)
{
    const char *formula = parent->children == 2 ? parent->element->name : "";
    const bool is_phrase = o->element->rank == PHRASE;
    unsigned marks = o->element->marks;

    if (o->traits & ~parent->traits & HTML_STRUCK)
        marks |= 1 << HTML_DELETED;
    if ((is_phrase && (o->traits & HTML_RAISED)) || strcmp(formula, "msup") == 0)
        marks |= 1 << HTML_POWER;
    if ((is_phrase && (o->traits & HTML_LOWERED)) || strcmp(formula, "msub") == 0)
        marks |= 1 << HTML_INDEX;
    if (strcmp(formula, "mfrac") == 0)
        marks |= 1 << HTML_DIVISOR;
    if (has_all(o->traits, HTML_OVERRIDE | HTML_RIGHT_TO_LEFT))
        marks |= 1 << HTML_BACKWARDS;
    return marks;
}

static void show(struct layout *l, struct open_element *o, const struct open_element *parent)
{
    const unsigned marks = marks_of(o, parent);

    o->breaks = breaks_of(l, o->element);
    o->gap = o->traits & HTML_BOX      ? HTML_GAP_IN_WORD
             : o->traits & HTML_PADDED ? HTML_GAP_IN_NUMBER
                                       : HTML_NO_GAP;
    if (marks) /* they keep it apart */
        o->gap = l->page.gap = HTML_NO_GAP;
    put_edge(l, o, true);
    for (enum html_mark mark = HTML_DELETED; mark <= HTML_BACKWARDS; mark++)
        o->marks += (marks & 1u << mark) && html_open_mark(&l->page, mark);
    l->page.preformatted = o->traits & HTML_KEEPS_BLANKS;
}

static void open_tag(struct layout *l, const struct element *e, uint64_t tag)
{
    struct slice source = attribute(l, HTML_SRC);
    struct open_element *parent, *o;

    html_sheet_read(buf_view(&l->reader.css), &l->sheet);
    l->is_partial |= source.len && !html_take_prefix(&source, "cid:");
    l->is_partial |= e->act != on_link && attribute(l, HTML_HREF).len && e->rank != VOID;
    close_implied(l, e);
    if (l->depth == DEPTH_MAX)
        make_room(l);
    parent = &l->open[l->depth];
    parent->children++;
    o = &l->open[++l->depth];
    *o = (struct open_element){.element = e, .tag = tag};
    read_style(l, o, parent->traits);
    o->traits = l->style.traits | (parent->traits & HTML_STRUCK);
    o->is_hidden = parent->is_hidden || (o->traits & (HTML_UNDISPLAYED | HTML_TRANSPARENT)) ||
                   has_all(o->traits, HTML_FLAT | HTML_CLIPPED);
    if (o->is_hidden)
        l->is_partial |= attribute(l, HTML_HREF).len > 0;
    else
        show(l, o, parent);
    if (e->rank == VOID || (l->reader.is_empty && e == &other_element))
        close_from(l, l->depth);
}

static void close_tag(struct layout *l, const struct element *e, uint64_t tag)
{
    bool has_block = false;

    for (size_t i = l->depth; i > 0; i--) {
        if (l->open[i].tag != tag) {
            if (l->open[i].element->rank == TABLE) /* a stray tag in a cell does not end it */
                break;
            has_block |= l->open[i].element->rank != PHRASE;
        } else if (e->rank == PHRASE && has_block && !has_effect(l, i)) {
            if (!l->open[i].is_hidden)
                put_edge(l, &l->open[i], false);
            forget(l, i); /* "<b><ol><li></b>" does not end the list */
            return;
        } else {
            close_from(l, i);
            return;
        }
    }
    if (l->open[l->depth].is_hidden)
        return;
    if (e->act == on_break)
        html_break_line(&l->page);
    else if (e->breaks != HTML_IN_LINE)
        html_owe_breaks(&l->page, e->breaks);
}

static void put_token(struct layout *l, enum html_token token)
{
    const struct open_element *o = &l->open[l->depth];
    const char *name = l->reader.name;

    if (token == HTML_OPENING)
        open_tag(l, element_of(name), html_hash(slice_str(name)));
    else if (token == HTML_CLOSING)
        close_tag(l, element_of(name), html_hash(slice_str(name)));
    else if (!o->is_hidden && !(o->traits & (HTML_INVISIBLE | HTML_TINY)))
        html_put_character(&l->page, l->reader.code);
    else if (l->reader.code > ' ')
        l->is_partial = true;
    else if (!o->is_hidden)
        l->page.space = true;
}

static void lay_out(struct layout *l, const struct ipm_source *html, struct foresight known)
{
    enum html_token token;

    memset(l, 0, offsetof(struct layout, reader));
    l->known = known;
    l->open[0].element = &other_element;
    buf_init(&l->page.out, MIME_HTML_TEXT_MAX);
    html_reader_init(&l->reader, html);
    while ((token = html_next(&l->reader)) != HTML_END && l->reader.effort < MIME_HTML_EFFORT_MAX &&
           l->page.out.len < MIME_HTML_TEXT_MAX - 2 * TOKEN_MAX)
        put_token(l, token);
    for (size_t i = 1; i <= l->depth; i++) {
        if (l->open[i].is_hidden && l->open[i].element->rank == PHRASE)
            l->found.is_needed = l->found.has_endless_span = true;
    }
    close_from(l, 1);
    if (l->page.out.len)
        buf_text(&l->page.out, token == HTML_END ? "\r\n" : "\r\n[...]\r\n");
    l->is_partial |= token != HTML_END || l->reader.has_skipped || l->page.has_lost_link;
    html_reader_free(&l->reader);
}

int mime_html_to_text(const struct ipm_source *html, struct arena *arena,
                      struct mime_rendition *out)
{
    struct layout *l = malloc(sizeof(*l));
    int error;

    *out = (struct mime_rendition){.is_partial = true};
    if (!l)
        return X4_ENOMEM;
    lay_out(l, html, (struct foresight){0});
    if (l->found.is_needed && !l->reader.error) {
        buf_free(&l->page.out);
        lay_out(l, html, l->found);
    }
    error = l->reader.error ? l->reader.error : l->page.out.error;
    if (!error)
        *out = (struct mime_rendition){arena_dup(arena, buf_view(&l->page.out)), l->is_partial,
                                       l->reader.effort};
    buf_free(&l->page.out);
    free(l);
    return error || slice_present(out->text) ? error : arena_error(arena);
}
