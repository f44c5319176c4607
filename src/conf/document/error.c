/* SPDX-License-Identifier: Apache-2.0 */
#include "conf/document/error.h"

#include "conf/document/misplaced_secret.h"
#include "text/control.h"
#include "text/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void conf_errors_init(struct conf_errors *errors, const char *file)
{
    *errors = (struct conf_errors){.file = file};
}

static size_t kept(const struct conf_errors *errors)
{
    return errors->count < CONF_ERRORS ? errors->count : CONF_ERRORS;
}

void conf_errors_free(struct conf_errors *errors)
{
    for (size_t i = 0; i < kept(errors); i++) {
        free(errors->item[i].where);
        free(errors->item[i].attribute);
        free(errors->item[i].message);
        free(errors->item[i].place);
    }
    errors->count = 0;
}

/* One number, because a tree has a position for each of up to millions of values. */
json_t *conf_where_new(int line, int column)
{
    return json_integer((json_int_t)line << 32 | column);
}

static json_int_t position_of(const json_t *where)
{
    return json_integer_value(json_is_array(where) ? json_array_get(where, 0) : where);
}

int conf_where_line(const json_t *where)
{
    return (int)(position_of(where) >> 32);
}

int conf_where_column(const json_t *where)
{
    return (int)(position_of(where) & INT32_MAX);
}

const json_t *conf_where_key(const json_t *where, const char *key)
{
    return json_object_get(json_array_get(where, 1), key);
}

const json_t *conf_where_item(const json_t *where, size_t index)
{
    return json_array_get(json_array_get(where, 1), index);
}

const char *conf_where_null(const json_t *where)
{
    return json_string_value(json_array_get(where, 1));
}

/* A copy that is valid UTF-8 and safe for terminals. Requests to the API may contain anything, and
 * a message may be cut in the middle of a character. */
static char *printable(const char *text)
{
    struct slice rest = slice_str(text ? text : "");
    char *copy = malloc(rest.len + 1), *p = copy;
    uint32_t code;

    while (copy && rest.len) {
        if (!utf8_take(&rest, &code)) {
            rest = slice_from(rest, 1);
            code = 0;
        }
        p += utf8_write(text_is_control(code) ? '?' : code, (uint8_t *)p);
    }
    if (copy)
        *p = '\0';
    return copy;
}

/* A missing space or a wrong indentation makes a password part of a key, or of another attribute's
 * value. Errors quote those, and errors go into logs and support bundles. */
static char *printable_key(const char *key)
{
    const char *secret = key ? conf_find_secret(key) : NULL;
    char masked[CONF_ERROR_TEXT];

    if (!secret)
        return printable(key);
    snprintf(masked, sizeof(masked), "%.*s***", (int)(secret - key), key);
    return printable(masked);
}

/* A message quotes text in apostrophes, and a mapping in braces. The secret is masked up to the
 * last closing character, because it may contain that character itself. */
static char *printable_message(const char *message)
{
    const char *quotation = strpbrk(message, "'{");
    const char *secret = quotation ? conf_find_secret(quotation) : NULL;
    const char *rest;
    char masked[CONF_ERROR_TEXT];

    if (!secret)
        return printable(message);
    rest = strrchr(secret, *quotation == '{' ? '}' : '\'');
    snprintf(masked, sizeof(masked), "%.*s***%s", (int)(secret - message), message,
             rest ? rest : "");
    return printable(masked);
}

static void add(const struct conf_spot *spot, int line, int column, const char *text)
{
    const size_t n = spot->errors->count++;

    if (n < CONF_ERRORS)
        spot->errors->item[n] =
            (struct conf_error){line, column, printable(spot->dn), printable_key(spot->attribute),
                                printable_message(text)};
}

void conf_error_add(const struct conf_spot *spot, const char *format, ...)
{
    char text[CONF_ERROR_TEXT];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    if (spot)
        add(spot, conf_where_line(spot->where), conf_where_column(spot->where), text);
}

void conf_error_at(struct conf_errors *errors, int line, int column, const char *format, ...)
{
    char text[CONF_ERROR_TEXT];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    add(&(struct conf_spot){errors}, line, column, text);
}

void conf_error_append(struct conf_errors *errors, size_t n, const char *format, ...)
{
    char more[CONF_ERROR_TEXT], *longer;

    FORMAT_ARGUMENTS(more, sizeof(more), format);
    if (errors->item[n].message && asprintf(&longer, "%s%s", errors->item[n].message, more) >= 0) {
        free(errors->item[n].message);
        errors->item[n].message = longer;
    }
}

void conf_error_name_place(struct conf_errors *errors, size_t n, const char *place)
{
    free(errors->item[n].place);
    errors->item[n].place = printable(place);
}

void conf_error_print(const struct conf_errors *errors, size_t n, char text[CONF_ERROR_TEXT])
{
    const struct conf_error *error = &errors->item[n];
    char line[32] = "";

    if (error->place) {
        snprintf(text, CONF_ERROR_TEXT, "%s%s%s: %s", errors->file ? errors->file : "",
                 errors->file ? ": " : "", error->place,
                 error->message ? error->message : "out of memory");
        return;
    }
    if (error->line > 0)
        snprintf(line, sizeof(line), ":%d", error->line);
    snprintf(text, CONF_ERROR_TEXT, "%s%s%s%s%s%s%s%s", errors->file ? errors->file : "",
             errors->file ? line : "", errors->file ? ": " : "", error->where ? error->where : "",
             error->where && *error->where ? ": " : "", error->attribute ? error->attribute : "",
             error->attribute && *error->attribute ? ": " : "",
             error->message ? error->message : "out of memory");
}

json_t *conf_errors_json(const struct conf_errors *errors)
{
    json_t *list = json_array();
    char text[CONF_ERROR_TEXT];

    for (size_t i = 0; i < kept(errors); i++) {
        const struct conf_error *error = &errors->item[i];

        conf_error_print(errors, i, text);
        json_array_append_new(list,
                              json_pack("{s:s?, s:i, s:i, s:s, s:s, s:s, s:s, s:s*}", "file",
                                        errors->file, "line", error->line, "column", error->column,
                                        "object", error->where ? error->where : "", "attribute",
                                        error->attribute ? error->attribute : "", "message",
                                        error->message ? error->message : "out of memory", "text",
                                        text, "place", error->place));
    }
    return list;
}

void conf_errors_print(const struct conf_errors *errors)
{
    char line[CONF_ERROR_TEXT];
    size_t shown = errors->count < CONF_ERRORS ? errors->count : CONF_ERRORS;

    for (size_t i = 0; i < shown; i++) {
        conf_error_print(errors, i, line);
        fprintf(stderr, "%s\n", line);
    }
    if (errors->count > shown)
        fprintf(stderr, "and %zu more\n", errors->count - shown);
}
