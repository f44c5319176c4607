/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the cells of CSV (RFC 4180, and what spreadsheets make of it), and the several
 * values that one cell can have. The text is clean UTF-8 with LF between its lines. */
#pragma once

#include "base/buf.h"

/* The caller sets rest and separator, initialises room, and zeroes the others. */
struct sheet_reader {
    struct slice rest;
    uint8_t separator;
    struct buf room; /* for the text of one cell */

    /* Of the cell that was read last. Rows and columns count from 1, as a spreadsheet shows them,
     * so a cell with several lines does not begin a new row. */
    int row, column;
    bool has_more;     /* another cell of the same row follows */
    struct slice text; /* tidied; valid until the next cell is read */
    const char *fault; /* what is wrong with it, or NULL */
};

/* False: the text has ended, or room has an error. */
bool sheet_read_cell(struct sheet_reader *r);
/* Appends a text as the reader would give it: without blanks around it, and with plain spaces for
 * tabs and no-break spaces. */
void sheet_tidy(struct slice text, struct buf *out);

/* Appends one cell, without a separator. A spreadsheet would run a text that begins with "=" or the
 * like as a formula, so that gets an apostrophe in front, which the reader removes. */
void sheet_write_cell(struct slice text, struct buf *out);

/* "A" for 1, "AA" for 27. */
enum { SHEET_LETTERS = 8 };
const char *sheet_column_letters(int column, char letters[SHEET_LETTERS]);

/* ---- several values in one cell -------------------------------------------------------------- */

/* Exchange separates them by "%". In a plain sheet a line end does so too; and if the cell has
 * neither, nor any O/R address, then a semicolon or else a comma does. A backslash makes a
 * separator, or itself, a part of the value. */
struct sheet_values {
    struct slice rest;
    const char *separators;
    bool has_types; /* A value also ends before "SMTP:" or the like. */
};
struct sheet_values sheet_values_of(const char *cell, bool is_plain);
/* Replaces the content of the buffer by the next value that is not empty. False: no more. */
bool sheet_next_value(struct sheet_values *values, struct buf *out);
/* Appends a value to a cell, after a "%" unless it is the first. */
void sheet_put_value(const char *value, bool is_plain, struct buf *cell);
