/* SPDX-License-Identifier: Apache-2.0 */
/* Prints tables. On a terminal, columns are cut, wrapped or moved to a second line
 * until a row fits; a pipe or file gets every value whole. It also wraps running text to the width
 * of the terminal. */
#include "cli/output/output.h"

#include "base/json_key.h"
#include "conf/directory/directory.h"
#include "mts/identifier_text.h"
#include "os/clock/clock.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { CELL_MAX = 64 * 1024 };
enum { GAP = 2, NARROW = 8, CUT_WIDTH = 3, INDENT = 4 }; /* columns on the screen */
enum { NOTED_SHARE = 3 }; /* A TABLE_NOTED column may be this many times as wide as the others. */

static char *cell_copy(const char *text)
{
    struct buf readable;
    char *copy;

    text = text_for_reader(text, &readable);
    copy = strdup(text && *text ? text : "-");
    buf_free(&readable);
    for (char *p = copy; p && *p; p++)
        if ((unsigned char)*p < 0x20 || *p == 0x7F)
            *p = '?';
    return copy;
}

void table_add(struct table *table, const char *text)
{
    if (table->count == table->cap) {
        size_t cap = table->cap ? table->cap * 2 : 64;
        char **cell = realloc(table->cell, cap * sizeof(*cell));

        if (!cell)
            return;
        table->cell = cell;
        table->cap = cap;
    }
    table->cell[table->count++] = cell_copy(text);
}

void table_add_format(struct table *table, const char *format, ...)
{
    char text[CELL_MAX];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    table_add(table, text);
}

static enum table_kind kind_of(char prefix)
{
    switch (prefix) {
    case '>': return TABLE_RIGHT;
    case '=': return TABLE_WHOLE;
    case '~': return TABLE_WRAPPED;
    case '+': return TABLE_SECOND;
    case '*': return TABLE_NOTED;
    default: return TABLE_CUT;
    }
}

static void add_column(struct table *table, const char *title)
{
    const enum table_kind kind = kind_of(*title);
    const bool marked = kind != TABLE_CUT;

    assert(table->columns < TABLE_COLUMNS);
    table->kind[table->columns] = kind;
    table_add(table, title[marked] ? caption(title + marked) : " ");
    table->columns++;
}

void table_begin(struct table *table, const char *titles)
{
    *table = (struct table){.columns = 0};
    for (struct slice rest = slice_str(titles); rest.len;) {
        const struct slice title = slice_take_until(&rest, '|');

        add_column(table, phrase_of("%.*s", SLICE_ARG(title)).text);
    }
}

static const json_t *outer_member(const json_t *item, const struct column *c)
{
    const struct slice name = slice_make(c->name, strcspn(c->name, "."));

    return json_object_get(item, x4_json_key(name).text);
}

static const char *title_of(const struct column *c, const json_t *list)
{
    if (!c->title || *c->title != '?')
        return c->title;
    return outer_member(json_array_get(list, 0), c) ? c->title + 1 : NULL;
}

void show_list(const json_t *list, const struct column *columns, const char *empty)
{
    struct table table = {.columns = 0};
    const struct column *c;

    for (c = columns; c->name; c++) {
        if (title_of(c, list))
            add_column(&table, title_of(c, list));
    }
    JSON_FOR(item, list) {
        for (c = columns; c->name; c++) {
            const char *dot = strchr(c->name, '.');

            if (!title_of(c, list))
                continue;
            if (dot)
                c->cell(&table, outer_member(item, c), dot + 1);
            else
                c->cell(&table, item, c->name);
        }
    }
    table_end(&table, empty);
}

void table_add_member(struct table *table, const json_t *object, const char *name)
{
    struct buf text;

    buf_init(&text, CELL_MAX);
    value_text(json_object_get(object, name), &text);
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

/* Adds the current time zone to the title of the column, as in "TIME (CET)". A time in another
 * zone, such as one from last summer, gets its own zone appended. */
void table_add_time(struct table *table, const json_t *object, const char *name)
{
    const int64_t ms = x4_json_int(object, name);
    const struct phrase now = time_zone(clock_wall_ms());
    const struct phrase then = time_zone(ms);
    const bool is_other_zone = strcmp(now.text, then.text) != 0;
    char **title = &table->cell[table->count % table->columns];
    char *plain = *title;

    if (!ms || !output_is_for_people()) {
        table_add(table, time_text(ms).text);
        return;
    }
    if (plain && !strchr(plain, '(')) {
        *title = cell_copy(phrase_of("%s (%s)", plain, now.text).text);
        free(plain);
    }
    table_add_format(table, "%s%s%s", column_time_text(ms, true).text, is_other_zone ? " " : "",
                     is_other_zone ? then.text : "");
}

void table_add_mts_id(struct table *table, const json_t *object, const char *name)
{
    const struct slice id = slice_str(x4_json_text_or(object, name, ""));
    const struct slice shown = output_is_for_people() ? mts_identifier_local_text(id) : id;

    table_add_format(table, "%.*s", SLICE_ARG(shown));
}

void table_add_leaf(struct table *table, const json_t *object, const char *name)
{
    const char *dn = x4_json_text(object, name);

    table_add(table, dn ? conf_dn_leaf(dn) : NULL);
}

void table_add_name(struct table *table, const json_t *object, const char *name)
{
    (output_is_for_people() ? table_add_leaf : table_add_member)(table, object, name);
}

void table_add_person(struct table *table, const json_t *object, const char *name)
{
    const char *address = x4_json_text(object, name);

    table_add(table, address && output_is_for_people() ? person_text(address).text : address);
}

/* Returns the width on the screen of the first len octets. It counts code points, which is right
 * for all but wide scripts. */
static int width_of_head(const char *text, size_t len)
{
    int width = 0;

    for (size_t i = 0; text && i < len && text[i]; i++)
        width += ((unsigned char)text[i] & 0xC0) != 0x80;
    return width;
}

static int width_of(const char *text)
{
    return width_of_head(text, SIZE_MAX);
}

/* Prints as much of a text as fits, with "..." for the rest. It returns "", because unlike
 * print_head() it leaves nothing for the next line. */
static const char *print_cut(const char *text, int width)
{
    const int shown = width_of(text) > width ? width - CUT_WIDTH : width;
    int done = 0;

    for (; *text; text++) {
        if (((unsigned char)*text & 0xC0) != 0x80 && done++ == shown) {
            fputs("...", stdout);
            return "";
        }
        putchar(*text);
    }
    return "";
}

/* Returns how many octets of a text go into a line of this width. The line is broken at its last
 * blank, if it has one. */
static size_t head_of(const char *text, int width)
{
    size_t end = 0, blank = 0;

    for (int done = 0; text[end]; end++) {
        if (((unsigned char)text[end] & 0xC0) != 0x80 && done++ == width)
            break;
        if (text[end] == ' ')
            blank = end;
    }
    return text[end] && text[end] != ' ' && blank ? blank : end;
}

/* Prints the first len octets of a text, and returns the rest. */
static const char *print_head(const char *text, size_t len)
{
    char *head = strndup(text, len);

    print_safe(stdout, head ? head : "?");
    free(head);
    return text + len + (text[len] == ' ');
}

void print_wrapped(const char *text, int indent)
{
    const int available = output_width() - indent;
    struct buf space;

    text = text_for_reader(text, &space);
    while (available > NARROW && width_of(text) > available) {
        text = print_head(text, head_of(text, available));
        printf("\n%*s", indent, "");
    }
    print_safe(stdout, text);
    printf("\n");
    buf_free(&space);
}

/* Some columns of a table, printed side by side. */
struct line {
    size_t count;
    size_t column[TABLE_COLUMNS];
    int width[TABLE_COLUMNS];
};

static void line_add(struct line *line, const struct table *table, size_t column)
{
    int width = 0;

    for (size_t i = column; i < table->count; i += table->columns) {
        const int w = width_of(table->cell[i]);

        width = w > width ? w : width;
    }
    line->column[line->count] = column;
    line->width[line->count++] = width;
}

static int line_length(const struct line *line)
{
    int all = line->count ? (int)(line->count - 1) * GAP : 0;

    for (size_t i = 0; i < line->count; i++)
        all += line->width[i];
    return all;
}

/* Narrows the widest text column until the line fits, or until nothing useful would be left of it.
 */
static void fit(const struct table *table, struct line *line, int available)
{
    for (int over = line_length(line) - available; over > 0; over--) {
        int *widest = NULL;
        int most = NARROW;

        for (size_t i = 0; i < line->count; i++) {
            const enum table_kind kind = table->kind[line->column[i]];
            const int width = kind == TABLE_NOTED ? line->width[i] / NOTED_SHARE : line->width[i];

            if (kind != TABLE_WHOLE && kind != TABLE_RIGHT && width > most) {
                most = width;
                widest = &line->width[i];
            }
        }
        if (!widest)
            return;
        --*widest;
    }
}

/* Prints the cells of a row. Wrapped cells continue on as many further lines as they need. */
static void print_cells(const struct table *table, const struct line *line, char *const *row)
{
    const char *rest[TABLE_COLUMNS];
    bool more = true;

    for (size_t i = 0; i < line->count; i++)
        rest[i] = row[line->column[i]] ? row[line->column[i]] : "?";
    while (more) {
        more = false;
        for (size_t i = 0; i < line->count; i++) {
            const enum table_kind kind = table->kind[line->column[i]];
            const size_t len = head_of(rest[i], line->width[i]);
            const int width =
                kind == TABLE_WRAPPED ? width_of_head(rest[i], len) : width_of(rest[i]);
            const int pad = line->width[i] > width ? line->width[i] - width : 0;

            printf("%*s", kind == TABLE_RIGHT ? pad : 0, "");
            if (kind == TABLE_WRAPPED)
                rest[i] = print_head(rest[i], len);
            else
                rest[i] = print_cut(rest[i], line->width[i]);
            more |= *rest[i] != '\0';
            if (i + 1 < line->count)
                printf("%*s", (kind == TABLE_RIGHT ? 0 : pad) + GAP, "");
        }
        putchar('\n');
    }
}

static bool is_empty(const struct line *line, char *const *row)
{
    for (size_t i = 0; i < line->count; i++)
        if (row[line->column[i]] && strcmp(row[line->column[i]], "-") != 0)
            return false;
    return true;
}

/* Narrows the line to fit. Returns false if that has narrowed a column which should rather move to
 * a second line. */
static bool takes_one_line(const struct table *table, struct line *line, int available)
{
    const struct line whole = *line;

    if (!available)
        return true;
    fit(table, line, available);
    for (size_t i = 0; i < line->count; i++)
        if (table->kind[i] == TABLE_SECOND && line->width[i] < whole.width[i])
            return false;
    return true;
}

/* Prints the first few texts of a column that were cut to this width. Many rows usually share a
 * text, so each is printed once, with the first cell of the first row that has it. */
static void print_notes(const struct table *table, size_t column, int width)
{
    enum { NOTES_MAX = 5 };
    json_t *notes = json_object();

    for (size_t row = table->columns; row + column < table->count; row += table->columns) {
        const char *text = table->cell[row + column];
        json_t *others;

        if (width_of(text) <= width)
            continue;
        others = json_object_get(json_object_get(notes, text), "others");
        if (others)
            json_integer_set(others, json_integer_value(others) + 1);
        else if (json_object_size(notes) < NOTES_MAX)
            json_object_set_new_nocheck(
                notes, text, json_pack("{s:s, s:i}", "first", table->cell[row], "others", 0));
    }
    if (json_object_size(notes))
        putchar('\n');
    JSON_FOR_MEMBER(text, note, notes) {
        fputs(x4_json_text(note, "first"), stdout);
        if (x4_json_int(note, "others"))
            printf(" and %lld more", x4_json_int(note, "others"));
        printf(":\n%*s", INDENT, "");
        print_wrapped(text, INDENT);
    }
    json_decref(notes);
}

static void print_rows(const struct table *table)
{
    const int available = output_width();
    struct line first = {.count = 0}, second = {.count = 0};

    for (size_t i = 0; i < table->columns; i++)
        line_add(&first, table, i);
    if (!takes_one_line(table, &first, available)) {
        first.count = 0;
        for (size_t i = 0; i < table->columns; i++)
            line_add(table->kind[i] == TABLE_SECOND ? &second : &first, table, i);
        fit(table, &first, available);
        fit(table, &second, available - INDENT);
    }
    for (size_t i = 0; i + table->columns <= table->count; i += table->columns) {
        print_cells(table, &first, table->cell + i);
        if (is_empty(&second, table->cell + i))
            continue;
        printf("%*s", INDENT, "");
        if (second.count == 1)
            print_wrapped(table->cell[i + second.column[0]], INDENT);
        else
            print_cells(table, &second, table->cell + i);
    }
    for (size_t i = 0; i < first.count; i++) {
        if (table->kind[first.column[i]] == TABLE_NOTED)
            print_notes(table, first.column[i], first.width[i]);
    }
}

void table_end(struct table *table, const char *empty)
{
    assert(table->columns > 0);
    if (table->count > table->columns)
        print_rows(table);
    else if (empty)
        printf("%s\n", empty);
    for (size_t i = 0; i < table->count; i++)
        free(table->cell[i]);
    free(table->cell);
    *table = (struct table){.columns = 0};
}
