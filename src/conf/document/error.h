/* SPDX-License-Identifier: Apache-2.0 */
/* What is wrong with a configuration: a list of messages that name file, line, object, attribute
 * and what is allowed. */
#pragma once

#include <jansson.h>
#include <stddef.h>

enum { CONF_ERRORS = 25, CONF_ERROR_TEXT = 1024 };

struct conf_error {
    int line; /* 1.., 0: not from a file */
    int column;
    char *where;     /* DN, "" = the file as a whole */
    char *attribute; /* "" = the object as a whole */
    char *message;   /* "0 is not allowed, 1..64" */
    char *place; /* NULL; or what is printed for line, object and attribute: "row 4, column C" */
};

/* The first CONF_ERRORS errors; count goes on beyond. */
struct conf_errors {
    const char *file; /* borrowed; NULL: not from a file */
    struct conf_error item[CONF_ERRORS];
    size_t count;
};

void conf_errors_init(struct conf_errors *errors, const char *file);
void conf_errors_free(struct conf_errors *errors);
/* Adds words to the message of error n. */
void conf_error_append(struct conf_errors *errors, size_t n, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Error n as one line: "site.yaml:14: /o=Acme/.../cn=to Paris: window-size: 0 is not allowed" */
void conf_error_print(const struct conf_errors *errors, size_t n, char text[CONF_ERROR_TEXT]);
/* All of them, on standard error. */
void conf_errors_print(const struct conf_errors *errors);
/* [{file, line, column, object, attribute, message, text, place}], NULL: out of memory */
json_t *conf_errors_json(const struct conf_errors *errors);

/* Where an error is: file position (NULL: none), object and attribute ("" or NULL: none). */
struct conf_spot {
    struct conf_errors *errors;
    const json_t *where;
    const char *dn;
    const char *attribute;
};

/* The spot is NULL if nobody is to be told. */
void conf_error_add(const struct conf_spot *spot, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void conf_error_at(struct conf_errors *errors, int line, int column, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* Gives error n a place in the words of its source, such as a spreadsheet's rows and columns. */
void conf_error_name_place(struct conf_errors *errors, size_t n, const char *place);

/* The tree of positions: a node is [line, column, children]. All take and give NULL for "none". */
const json_t *conf_where_key(const json_t *where, const char *key);
const json_t *conf_where_item(const json_t *where, size_t index);
json_t *conf_where_new(int line, int column);
/* From 1; 0: where is NULL. */
int conf_where_line(const json_t *where);
int conf_where_column(const json_t *where);
/* How a null was written: "" for nothing at all, "~" or "null"; NULL: it is not from a text. */
const char *conf_where_null(const json_t *where);
