/* SPDX-License-Identifier: Apache-2.0 */
/* Adds up the rows of the whole MTA's time series for a period, at the finest stored resolution. */
#include "base/units.h"
#include "management/common/context.h"
#include "management/monitor/series.h"

static void add_row(struct series_total *t, int64_t block, int64_t index,
                    const struct series_row *row)
{
    const struct series_scale *scale = &series_scales[t->scale];
    const int64_t row_s = (block * scale->rows + index) * scale->row_s;

    if (row_s >= t->from_ms / SECOND_MS && row_s < t->to_ms / SECOND_MS)
        series_row_add(&t->sum, row);
}

static void add_open_block(void *ctx, const struct series_block *block)
{
    struct series_total *t = ctx;

    memcpy(t->open_key, block->key, sizeof(t->open_key));
    for (int64_t i = 0; i < series_scales[t->scale].rows; i++)
        add_row(t, block->number, i, &block->row[i]);
}

bool series_total_begin(struct series_total *t, struct control *c, int64_t from_ms, int64_t to_ms)
{
    const int64_t now_ms = mta_wall(control_mta(c));
    const int64_t age_s = now_ms / SECOND_MS - from_ms / SECOND_MS;
    const int scale = age_s <= series_scales[SERIES_MINUTES].kept_s ? SERIES_MINUTES : SERIES_HOURS;
    const int64_t row_ms = series_scales[scale].row_s * SECOND_MS;
    const int64_t end_ms = to_ms > now_ms ? now_ms + row_ms : to_ms;

    *t = (struct series_total){from_ms - from_ms % row_ms, end_ms - end_ms % row_ms, scale};
    if (age_s > series_scales[scale].kept_s || t->from_ms >= t->to_ms)
        return false;
    series_each_open(c->series, scale, "", add_open_block, t);
    return true;
}

static bool add_stored_block(void *ctx, const struct store_note *note)
{
    struct series_total *t = ctx;
    char key[SERIES_KEY];
    json_auto_t *rows = NULL;
    int64_t block, opened_ms;

    if (slice_eq(note->key, slice_str(t->open_key)))
        return true;
    snprintf(key, sizeof(key), "%.*s", SLICE_ARG(note->key));
    block = series_read_key(key, &opened_ms);
    rows = x4_json_parse(note->json);
    JSON_FOR(stored, rows) {
        struct series_row row;

        add_row(t, block, series_read_row(stored, &row), &row);
    }
    return true;
}

int series_total_read(struct series_total *t, struct store *reader)
{
    const struct series_scale *scale = &series_scales[t->scale];
    const int64_t block_ms = scale->rows * scale->row_s * SECOND_MS;
    char first[SERIES_KEY], last[SERIES_KEY];

    series_key(t->scale, "", t->from_ms / block_ms, 0, first);
    series_key(t->scale, "", t->to_ms / block_ms + 1, 0, last);
    return store_scan_notes(
        reader, &(struct store_note_range){SERIES_TOPIC, slice_str(first), slice_str(last)},
        add_stored_block, t);
}
