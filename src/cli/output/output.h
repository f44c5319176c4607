/* SPDX-License-Identifier: Apache-2.0 */
/* The output of x400ctl and x400ua: tables, objects, times and error messages, and also their exit
 * statuses and a helper that reads an input file. On a terminal the output is fitted to its width
 * and times carry their zone. A pipe gets every value in full, so that scripts can rely on it.
 * This module does not use the command line or contact the daemon. */
#pragma once

#include "base/json.h"
#include "text/text_file.h"

#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

extern const char program_name[]; /* Each program defines it. */

/* Exit status, documented in x400ctl(1) and x400ua(1). */
enum ctl_exit {
    EXIT_DONE = 0,
    EXIT_REFUSED = 1,   /* the MTA rejected the request, or the object does not exist */
    EXIT_USAGE = 2,     /* invalid command line */
    EXIT_NO_DAEMON = 3, /* the server cannot be reached */
    EXIT_DENIED = 4,    /* permission denied */
    EXIT_CONFIG = 5,    /* invalid configuration; nothing was changed */
    EXIT_TEMPORARY = 6, /* temporary failure (busy, full or timed out); try again */
    EXIT_PROBLEMS = 7,  /* status --check, node ready: the MTA is running but has a problem */
    EXIT_IN_DOUBT = 8,  /* a message may have been submitted, so a retry could duplicate it */
};

/* Returns true if the output goes to a terminal, or after output_expect_people(). That function
 * makes a pipe get the terminal format too, with the width from $COLUMNS. */
bool output_is_for_people(void);
void output_expect_people(void);
/* Returns the term that a terminal shows for a caption of piped output. Column titles and the
 * labels of print_fact() pass through this automatically. */
const char *caption(const char *piped);
/* Returns the maximum line width in columns, or 0 if there is no limit. */
int output_width(void);
/* On a terminal, rewrites every O/R address in the text to the display form "G=Ann; S=Smith;
 * P=ACME; A= ; C=GB". Scripts get the API's form. Tables, print_line() and print_wrapped() do this
 * automatically. The result may point into "space", which the caller frees. */
const char *text_for_reader(const char *text, struct buf *space);
/* Formats a message that begins with a DN. On a terminal, DNs within that site are shortened to the
 * objects' names; scripts get the text unchanged. The caller frees "space". */
const char *text_with_names(const char *text, struct buf *space);
/* Returns the length of the site prefix of a DN, such as "/o=ACME/ou=London". */
size_t site_length(const char *dn);
/* A short string that is returned by value, for use within one statement, as in
 * person_text(address).text. */
struct phrase {
    char text[512];
};
struct phrase phrase_of(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Returns just the personal name of an address, such as "Ann Smith". address may be NULL. */
struct phrase person_text(const char *address);
/* On a terminal, party_text() returns the Internet address that is embedded in an O/R address,
 * using "text" as the buffer. Otherwise it returns the address unchanged. */
enum { PERSON_MAX = 512 };
const char *party_text(const char *address, char text[PERSON_MAX]);

enum { TABLE_COLUMNS = 16 };
/* How a column is laid out when a row is too wide for the terminal. */
enum table_kind {
    TABLE_CUT,     /* text that may be cut off */
    TABLE_RIGHT,   /* '>': a number, right-aligned and never truncated */
    TABLE_WHOLE,   /* '=': never truncated; for times and command arguments */
    TABLE_WRAPPED, /* '~': text that wraps within its column */
    TABLE_SECOND,  /* '+': moves to a second line, where a lone cell is not truncated */
    TABLE_NOTED,   /* '*': gets most of the width; a text that is cut is repeated below the table */
};
struct table {
    size_t columns;
    enum table_kind kind[TABLE_COLUMNS];
    char **cell;
    size_t count, cap; /* cells */
};

/* Begins a table. titles has one title for each column, separated by '|'. A title may begin with
 * the prefix for its enum table_kind: "ITEM|=STATE|>SIZE". */
void table_begin(struct table *table, const char *titles);
/* Adds the next cell. Control characters are shown as '?', and NULL and "" as "-". */
void table_add(struct table *table, const char *text);
void table_add_format(struct table *table, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Adds a cell with the member of an object as text, whatever its type. */
void table_add_member(struct table *table, const json_t *object, const char *name);
/* Adds a cell with a time. On a terminal it is short: "19:30:05" for today, else "11-21 19:30",
 * with the year only if that is not the current one. The column's title then shows the zone. */
void table_add_time(struct table *table, const json_t *object, const char *name);
/* Adds a cell with an MTS identifier. A terminal gets only its last part, which is enough for
 * "x400ctl track". */
void table_add_mts_id(struct table *table, const json_t *object, const char *name);
/* Adds a cell with the last value of a DN. */
void table_add_leaf(struct table *table, const json_t *object, const char *name);
/* Like table_add_leaf(), but scripts get the whole DN. */
void table_add_name(struct table *table, const json_t *object, const char *name);
/* Adds a cell with an O/R address. A terminal gets only the personal name. */
void table_add_person(struct table *table, const json_t *object, const char *name);
/* A column of show_list(), which prints a table with one row for each object of a list. */
struct column {
    const char *name; /* JSON member, or "last.seq" for a nested one; NULL ends the list */
    /* See table_begin(). NULL hides the column. With the prefix '?', the column is shown only if
     * the first row has the member. */
    const char *title;
    void (*cell)(struct table *table, const json_t *object, const char *name);
};
void show_list(const json_t *list, const struct column *columns, const char *empty);
/* Prints and frees the table. If there are no rows, prints the message "empty" instead, unless it
 * is NULL. On a terminal, a row that is too wide uses two lines and is truncated. Output to a pipe
 * or file is never truncated. */
void table_end(struct table *table, const char *empty);
/* A column of a CSV listing. The member "time-ms" is written in UTC, as 2030-12-24T18:00:00Z. */
struct csv_column {
    const char *title; /* NULL ends the list */
    const char *member;
    bool is_of_part; /* The member belongs to a part of the row's object, such as a recipient. */
};
void csv_print_header(const struct csv_column *columns);
void csv_print_row(const struct csv_column *columns, const json_t *row, const json_t *part);
/* Prints a text, which may be NULL, and then a comma or the end of the row. */
void csv_print_cell(const char *text, bool is_last);
/* Prints a text and a newline, with the cursor already at column "indent". On a terminal the text
 * is wrapped at spaces, and continuation lines get the same indent. */
void print_wrapped(const char *text, int indent);
/* Prints every member of an object as a name and a value, with nested members indented. */
enum { VALUE_COLUMN = 23 }; /* where the values begin */
void print_object(const json_t *object, unsigned indent);
void show_members(const json_t *object); /* print_object() without an indent */
/* Like show_members(), but omits the members in names ("a|b"). Also omits the causes of a report's
 * results, which are printed separately. */
void show_members_except(const json_t *object, const char *names);
/* Returns the first object in an array whose member equals the text, or NULL. If member is NULL,
 * searches an array of strings instead. */
json_t *find_item(const json_t *array, const char *member, const char *text);
/* Appends a JSON value as one line of text for people. */
void value_text(const json_t *value, struct buf *out);
/* "2026-11-22 19:30:05", local time; "-" for 0 */
struct phrase time_text(int64_t ms);
/* Like time_text(), but on a terminal with the zone: "2026-11-22 19:30:05 CET". */
struct phrase zoned_time_text(int64_t ms);
/* The name of the local zone at that time, such as "CET". */
struct phrase time_zone(int64_t ms);
/* "19:30", with the date unless that is today. */
struct phrase short_time_text(int64_t ms);
/* Formats a time for a table: "19:30:05" for today, otherwise "11-21 19:30". With may_have_year,
 * the year is added if it is not the current year. */
struct phrase column_time_text(int64_t ms, bool may_have_year);
void print_json(const json_t *json);
/* Prints a text that must stay within its line. Line feeds and tabs become '?', as other control
 * characters do in all output (os/terminal/terminal.h). */
void print_safe(FILE *to, const char *text);
/* Prints a formatted text like print_safe(), and ends the line. */
void print_line(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prints a label and a text member of the object, or nothing if there is no such member. */
void print_labelled(const char *label, const json_t *object, const char *name);
/* Returns the free space from an answer of /v1/status, or -1 if the store is a database without a
 * limit. */
int64_t free_mib(const json_t *status);
/* Prints the program's name and the text on standard error, and returns status. */
int complain(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Reports on standard error that a listing omits some rows, such as "events", and how to get
 * them, such as "increase --limit". count is the number omitted, or 0 if it is not known. */
void report_truncation(long long count, const char *rows, const char *advice);
/* Reads a file, or standard input for "-". Returns false after printing an error. */
bool read_file(const char *path, struct buf *out);
/* Like read_file(), but converts a text file to valid UTF-8 (text/text_file.h). */
bool read_text_file(const char *path, struct buf *out);
void complain_of_text(const char *path, struct text_file_fault fault, const char *advice);
/* ask() prompts on the terminal, and reads one line without its newline. Returns false at the end
 * of input. */
enum { ANSWER_SIZE = 1024 };
bool ask(const char *question, char line[ANSWER_SIZE]);
/* Like ask(), but with echo turned off. Without a terminal it only reads a line. */
bool ask_password(const char *question, char line[ANSWER_SIZE]);
