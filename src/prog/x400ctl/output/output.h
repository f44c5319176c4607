/* SPDX-License-Identifier: Apache-2.0 */
/* Prints for people: tables, objects, times and complaints. On a terminal the output is fitted
 * to its width and times carry their zone; into a pipe everything goes whole, so that scripts
 * can rely on it. Nothing here knows the command line or asks the daemon. */
#pragma once

#include "base/json.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Exit status, documented in x400ctl(1). */
enum ctl_exit {
    EXIT_DONE = 0,
    EXIT_REFUSED = 1,   /* the MTA said no, or there is no such thing */
    EXIT_USAGE = 2,     /* the command line is wrong */
    EXIT_NO_DAEMON = 3, /* nobody answers on the control socket */
    EXIT_DENIED = 4,    /* the user may not */
    EXIT_CONFIG = 5,    /* the configuration given is wrong; nothing was changed */
    EXIT_TEMPORARY = 6, /* busy, full, too late: try again */
    EXIT_PROBLEMS = 7,  /* status --check, node ready: the MTA runs, and something is wrong */
};

enum { TABLE_COLUMNS = 16 };
/* What becomes of a column where a row is too long for the terminal. */
enum table_kind {
    TABLE_CUT,     /* text of which the beginning tells enough */
    TABLE_RIGHT,   /* '>': a number, whole, aligned to the right */
    TABLE_WHOLE,   /* '=': a time, or what a command wants to be given */
    TABLE_WRAPPED, /* '~': text that goes on in the next line, in its column */
    TABLE_SECOND,  /* '+': goes below the row, whole when it is the only one */
};
struct table {
    size_t columns;
    enum table_kind kind[TABLE_COLUMNS];
    char **cell;
    size_t count, cap; /* cells */
};

/* Begins a table. titles has one title for each column, after the sign of its kind:
 * "ITEM|=STATE|>SIZE". */
void table_begin(struct table *table, const char *titles);
/* A cell; control characters are shown as '?'. NULL and "" show as "-". */
void table_add(struct table *table, const char *text);
/* The member of an object as text, whatever its type. */
void table_add_member(struct table *table, const json_t *object, const char *name);
/* A time; on a terminal "19:30:05" when it is today, else "11-21 19:30", with the year when it is
 * another, and the title tells the zone. */
void table_add_time(struct table *table, const json_t *object, const char *name);
/* An MTS identifier; on a terminal its last part, which is enough to ask with. */
void table_add_mts_id(struct table *table, const json_t *object, const char *name);
/* The last value of a DN. */
void table_add_leaf(struct table *table, const json_t *object, const char *name);
/* A column of show_list(), which prints a table with one row for each object of a list. */
struct column {
    const char *name;  /* of the member; NULL ends the columns */
    const char *title; /* as above; NULL: not shown; after '?': only if the first row has it */
    void (*cell)(struct table *table, const json_t *object, const char *name);
};
void show_list(const json_t *list, const struct column *columns, const char *empty);
/* Prints and frees it; empty is printed when there are no rows. On a terminal a row that is too
 * long takes two lines, and its texts are cut; to anything else all of it goes. */
void table_end(struct table *table, const char *empty);
/* Prints a text and ends the line, of which indent columns are already used. On a terminal it is
 * broken at blanks, and further lines get the same indent. */
void print_wrapped(const char *text, int indent);
/* Two columns: every member of an object, nested ones indented. */
void print_object(const json_t *object, unsigned indent);
void show_members(const json_t *object); /* the same without an indent */
/* A value in one line, as people read it. */
void value_text(const json_t *value, struct buf *out);
/* "2026-11-22 19:30:05", local time; "-" for 0 */
void time_text(int64_t ms, char text[32]);
/* The same; on a terminal with its zone, "2026-11-22 19:30:05 CET". */
void zoned_time_text(int64_t ms, char text[32]);
/* An event's time, "2026-11-22T18:30:05.123Z"; on a terminal as above. */
void event_time_text(const char *utc, char text[32]);
/* The name of the local zone at that time, such as "CET". */
enum { ZONE_MAX = 12 };
void time_zone(int64_t ms, char zone[ZONE_MAX]);
/* "19:30", with the date unless that is today. */
void short_time_text(int64_t ms, char text[32]);
void print_json(const json_t *json);
/* A value that must stay within its line: line feeds and tabs become '?', as other control
 * characters do in all output (terminal/terminal.h). */
void print_safe(FILE *to, const char *text);
/* Prints a formatted text in the same way, and ends the line. */
void print_line(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prints a label and a text member of the object, or nothing if there is no such member. */
void print_labelled(const char *label, const json_t *object, const char *name);
/* The free space in an answer of /v1/status; -1: the store is a database without a limit. */
int64_t free_mib(const json_t *status);
/* "x400ctl: text" on stderr; gives back status. */
int complain(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Reads a file, "-" is standard input; false after a message. */
bool read_file(const char *path, struct buf *out);
