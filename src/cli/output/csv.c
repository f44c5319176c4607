/* SPDX-License-Identifier: Apache-2.0 */
/* Prints listings as CSV. Users' text stays text in a spreadsheet (conf/sheet/cells.h). */
#include "cli/output/output.h"

#include "base/json_time.h"
#include "conf/sheet/cells.h"

void csv_print_cell(const char *text, bool is_last)
{
    struct buf cell;

    buf_init(&cell, SIZE_MAX / 2);
    sheet_write_cell(slice_str(text), &cell);
    buf_u8(&cell, is_last ? '\n' : ',');
    fwrite(cell.p, 1, cell.len, stdout);
    buf_free(&cell);
}

void csv_print_header(const struct csv_column *columns)
{
    for (const struct csv_column *c = columns; c->title; c++)
        csv_print_cell(c->title, !c[1].title);
}

void csv_print_row(const struct csv_column *columns, const json_t *row, const json_t *part)
{
    for (const struct csv_column *c = columns; c->title; c++) {
        const json_t *value = json_object_get(c->is_of_part ? part : row, c->member);
        const bool is_last = !c[1].title;

        if (!json_is_integer(value))
            csv_print_cell(json_string_value(value), is_last);
        else if (strcmp(c->member, "time-ms") == 0)
            csv_print_cell(utc_text(json_integer_value(value)).text, is_last);
        else
            csv_print_cell(phrase_of("%lld", json_integer_value(value)).text, is_last);
    }
}
