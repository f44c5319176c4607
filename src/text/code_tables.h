/* SPDX-License-Identifier: Apache-2.0 */
/* Which character stands where in each set. make_code_tables.c asks iconv when the program is
 * built. At run time iconv would have to load modules, which a confined process cannot, and its
 * state could not be copied to read a text from the middle. Private to text/. */
#pragma once

#include <stdint.h>

#define OCTETS(id, name)                            TABLE_##id,
#define TABLE(id, shape, name, second_name, prefix) TABLE_##id,
enum code_table_id {
    TABLE_NONE, /* it has no characters */
#include "text/code_tables.inc"
    TABLE_COUNT
};
#undef OCTETS
#undef TABLE

/* Row and cell are the two octets of a character, with their high bits set in a set of 94 by 94.
 * A set of single octets has only row 0. Four octets of GB 18030 are two numbers of two digits. */
struct code_table {
    unsigned first_row, rows, first_cell, cells;
    const uint32_t *codes;
};

extern const struct code_table code_tables[TABLE_COUNT];

/* A few places hold a letter and its accent, as letter << 16 | accent, which is more than this. */
enum { CODE_TABLE_SINGLE_MAX = 0x10ffff };

/* 0: nothing is there. */
static inline uint32_t code_table_at(enum code_table_id id, unsigned row, unsigned cell)
{
    const struct code_table *t = &code_tables[id];

    row -= t->first_row;
    cell -= t->first_cell;
    return row < t->rows && cell < t->cells ? t->codes[row * t->cells + cell] : 0;
}
