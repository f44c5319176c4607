/* SPDX-License-Identifier: Apache-2.0 */
/* Replaces placeholders such as {item} in SQL statements by the columns of that record
 * (sql_template.h). Templates are constants of the program, so a mistake in one fails an
 * assertion. */
#include "store/sql_template.h"

#include "base/buf.h"
#include "store/totals.h"

#include <assert.h>
#include <stdlib.h>

static const struct record_shape *const tables[] = {
    &record_object, &record_item, &record_delivery, &record_track,   &record_event,
    &record_entry,  &record_note, &record_numbered, &record_counter, NULL};

/* A brace before a digit belongs to a regular expression. */
static const char *find_list(const char *sql)
{
    while ((sql = strchr(sql, '{')) != NULL && sql[1] < 'a')
        sql++;
    return sql;
}

/* Finds the record of that name, and the number of the last parameter before its columns. */
static const struct record_shape *find_record(const struct sql_template *t, struct slice name,
                                              long *parameter)
{
    const struct record_shape *const *table = tables;

    *parameter = 0;
    for (const char *at = strchr(t->sql, '$'); at; at = strchr(at + 1, '$')) {
        if (strtol(at + 1, NULL, 10) > *parameter)
            *parameter = strtol(at + 1, NULL, 10);
    }
    for (size_t i = 0; t->records && i < SQL_TEMPLATE_RECORDS && t->records[i]; i++) {
        if (slice_eq(name, slice_str(t->records[i]->name)))
            return t->records[i];
        for (const struct record_field *f = t->records[i]->fields; f->size; f++)
            *parameter += f->use == RECORD_COLUMN;
    }
    while (*table && !slice_eq(name, slice_str((*table)->name)))
        table++;
    assert(*table);
    return *table;
}

/* The pattern ends with a brace. */
static void append_column(struct buf *text, const char *pattern, const char *column, long parameter)
{
    for (const char *at = pattern; *at != '}'; at++) {
        if (*at != '#')
            buf_append(text, at, 1);
        else if (at > pattern && at[-1] == '$')
            buf_printf(text, "%ld", parameter);
        else
            buf_text(text, column);
    }
}

static void append_list(struct buf *text, const struct sql_template *t, const char *list)
{
    const char *form = list + strcspn(list, ":*}");
    const size_t before = text->len;
    long parameter;
    const struct record_shape *record =
        find_record(t, slice_make(list + 1, (size_t)(form - list - 1)), &parameter);

    for (const struct record_field *f = record->fields; f->size; f++) {
        const bool exists = f->since <= t->schema;

        parameter += f->use == RECORD_COLUMN;
        if (f->use != RECORD_COLUMN || (!exists && *form != '*'))
            continue;
        if (text->len > before)
            buf_text(text, ", ");
        append_column(text,
                      *form == ':' ? form + 1
                      : exists     ? "#}"
                                   : "'' AS #}",
                      f->column, parameter);
    }
}

char *sql_template_expand(const struct sql_template *template)
{
    const char *sql = template->sql;
    struct buf text;

    buf_init(&text, SIZE_MAX); /* the program's constants limit it */
    for (const char *list; (list = find_list(sql)) != NULL; sql = list + strcspn(list, "}") + 1) {
        buf_append(&text, sql, (size_t)(list - sql));
        if (strncmp(list, "{totals}", strlen("{totals}")) != 0)
            append_list(&text, template, list);
        else if (template->schema >= SQL_SHARED_TOTALS_SCHEMA)
            buf_text(&text, "totals");
        else
            buf_text(&text, "(" SQL_SHARES("deliveries") ")");
    }
    buf_append(&text, sql, strlen(sql) + 1);
    if (text.error)
        buf_free(&text);
    return (char *)text.p;
}
