/* SPDX-License-Identifier: Apache-2.0 */
/* Adds the rows of a period up to a few points, some blocks at a time. */
#include "management/monitor/series.h"

#include "base/error.h"
#include "base/json.h"
#include "base/units.h"
#include "management/common/fetch.h"
#include "management/common/handlers.h"
#include "management/storage/name_history.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { PERIOD_S = 6 * 3600, POINTS = 300, BLOCKS_AT_ONCE = 100, SLACK_S = 2 };
#define VALUE_MAX (INT64_C(1) << 44) /* more can only be damage, and might overflow */

struct period {
    int scale;
    int64_t from_s, step_s, points, now_s;
};

struct reading {
    json_t *history; /* of the name of the connector; NULL: the whole MTA */
    struct period period;
    unsigned kinds; /* bits, by index in series_kinds */
    char next[SERIES_KEY + 1], last[SERIES_KEY];
    char open[SERIES_KEY]; /* the block that was taken from memory */
    int left;              /* blocks of this portion */
    struct series_row point[];
};

static void add_row(struct reading *r, int64_t block, int64_t index, const struct series_row *row)
{
    const struct series_scale *scale = &series_scales[r->period.scale];
    const int64_t after_s = (block * scale->rows + index) * scale->row_s - r->period.from_s;

    if (after_s >= 0 && after_s / r->period.step_s < r->period.points)
        series_row_add(&r->point[after_s / r->period.step_s], row);
}

static int64_t number_at(const json_t *list, size_t at)
{
    const int64_t value = json_integer_value(json_array_get(list, at));

    return value > 0 && value < VALUE_MAX ? value : 0;
}

static bool add_note(void *ctx, const struct store_note *note)
{
    struct reading *r = ctx;
    json_t *rows = slice_eq(note->key, slice_str(r->open)) ? NULL : x4_json_parse(note->json);
    int64_t block, opened_ms;
    char *end;

    snprintf(r->next, sizeof(r->next), "%.*s~", SLICE_ARG(slice_sub(note->key, 0, SERIES_KEY - 1)));
    block = (int32_t)strtol(strchr(r->next + 2, '/') + 1, &end, 10); /* it begins like r->last */
    opened_ms = *end ? strtoll(end + 1, NULL, 10) : 0;
    if (namesakes_removal(r->history, opened_ms))
        json_array_clear(rows);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct series_row row;

        for (size_t k = 0; k < SERIES_COLUMNS; k++)
            row.column[k] = number_at(json_array_get(rows, i), k + 1);
        add_row(r, block, number_at(json_array_get(rows, i), 0), &row);
    }
    json_decref(rows);
    return --r->left > 0;
}

/* In the time that no row covers, a level was zero; of the disk nothing is known then. */
static void print_level(const struct reading *r, int64_t at, enum series_column column, int part,
                        struct buf *out)
{
    const struct period *p = &r->period;
    const int64_t *level = &r->point[at].column[column];
    const int64_t covered = r->point[at].column[SERIES_SECONDS];
    const int64_t so_far = p->now_s - (p->from_s + at * p->step_s);
    int64_t length = so_far < p->step_s ? so_far : p->step_s;

    if (column == SERIES_DISK_FREE || length <= covered + SLACK_S)
        length = covered;
    if (column == SERIES_DISK_FREE && !level[SERIES_MAX])
        buf_text(out, "null");
    else if (part == SERIES_MAX || length == 0)
        buf_printf(out, "%" PRId64, level[SERIES_MAX]);
    else if (part == SERIES_MIN)
        buf_printf(out, "%" PRId64, covered < length ? 0 : level[SERIES_MIN]);
    else
        buf_printf(out, "%.7g", (double)level[SERIES_AREA] / (double)length);
}

static void print_values(const struct reading *r, const struct series_kind *kind, int part,
                         struct buf *out)
{
    for (int64_t i = 0; i < r->period.points; i++) {
        buf_text(out, i ? "," : "[");
        if (kind->is_level)
            print_level(r, i, kind->column, part, out);
        else
            buf_printf(out, "%" PRId64, r->point[i].column[kind->column]);
    }
    buf_text(out, "]");
}

static void print_kinds(const struct reading *r, bool levels, struct buf *out)
{
    static const char *const parts[] = {
        [SERIES_MIN] = "{\"min\":", [SERIES_MAX] = ",\"max\":", [SERIES_AREA] = ",\"mean\":"};
    const char *comma = "";

    for (unsigned i = 0; i < SERIES_KINDS; i++) {
        if (!(r->kinds & 1u << i) || series_kinds[i].is_level != levels)
            continue;
        buf_printf(out, "%s\"%s\":", comma, series_kinds[i].name);
        comma = ",";
        for (int part = 0; part < (levels ? SERIES_LEVEL : 1); part++) {
            buf_text(out, levels ? parts[part] : "");
            print_values(r, &series_kinds[i], part, out);
        }
        buf_text(out, levels ? "}" : "");
    }
}

static int read_more(struct store *reader, void *ctx)
{
    struct reading *r = ctx;
    char first[sizeof(r->next)];
    struct store_note_range range = {.topic = SERIES_TOPIC, .last = slice_str(r->last)};

    memcpy(first, r->next, sizeof(first));
    range.first = slice_str(first);
    r->left = BLOCKS_AT_ONCE;
    return r->period.scale == SERIES_RECENT ? X4_OK : store_scan_notes(reader, &range, add_note, r);
}

static bool print_when_read(void *ctx, struct buf *out)
{
    const struct reading *r = ctx;

    if (r->left == 0)
        return true;
    buf_printf(
        out, "{\"from-ms\":%" PRId64 ",\"step-s\":%" PRId64 ",\"points\":%" PRId64 ",\"counts\":{",
        r->period.from_s * SECOND_MS, r->period.step_s, r->period.points);
    print_kinds(r, false, out);
    buf_text(out, "},\"levels\":{");
    print_kinds(r, true, out);
    buf_text(out, "}}");
    return false;
}

/* A divisor or a multiple of an hour, or of a day. */
static int64_t round_step(const struct series_scale *scale, int64_t least_s)
{
    int64_t rows = (least_s - 1) / scale->row_s + 1;

    while (scale->rows % rows && rows % scale->rows)
        rows++;
    return rows * scale->row_s;
}

static bool scale_fits(int scale, int coarser, int64_t age_s, int64_t step_s)
{
    return age_s <= series_scales[scale].kept_s && step_s <= series_scales[coarser].row_s / 2;
}

/* A request, until its scale has been chosen. */
struct question {
    struct control *c;
    struct admin_reply *reply;
    unsigned kinds;
    int64_t from_s, to_s, now_s, least_step_s;
    int64_t started_ms;
    bool in_memory;  /* SERIES_RECENT may have all of the period */
    json_t *history; /* as in struct reading */
    char dn[];
};

/* False: no part of the period is kept. */
static bool read_period(const struct admin_query *query, struct question *q)
{
    const int64_t kept_s = series_scales[SERIES_HOURS].kept_s;
    const int64_t now_ms = mta_wall(q->c->p.mta);
    const int64_t wanted_to = admin_query_int(query, "to", now_ms);
    const int64_t steps = admin_query_int(query, "points", POINTS) - 1;

    q->now_s = now_ms / SECOND_MS;
    q->to_s = (wanted_to < now_ms ? wanted_to : now_ms) / SECOND_MS;
    q->from_s = admin_query_int(query, "from", (q->to_s - PERIOD_S) * SECOND_MS) / SECOND_MS;
    if (q->from_s < q->now_s - kept_s)
        q->from_s = q->now_s - kept_s;
    if (q->from_s < 0 || q->from_s >= q->to_s)
        return false;
    q->least_step_s = (q->to_s - q->from_s - 1) / steps + 1;
    q->in_memory = !q->c->cluster_view &&
                   scale_fits(SERIES_RECENT, SERIES_MINUTES, q->now_s - q->from_s, q->least_step_s);
    return true;
}

static bool note_earlier_run(void *ctx, const struct store_note *note)
{
    (void)note;
    ((struct question *)ctx)->in_memory = false;
    return false;
}

/* Memory lacks what an earlier run, or an earlier connector of that name, has recorded. */
static int read_past(struct store *reader, void *ctx)
{
    struct question *q = ctx;
    const int error = *q->dn ? namesakes_read(reader, q->dn, &q->history) : X4_OK;
    char first[SERIES_KEY], last[SERIES_KEY];

    q->in_memory &= q->from_s > namesakes_last_ms(q->history) / SECOND_MS;
    if (error || !q->in_memory || q->from_s * SECOND_MS >= q->started_ms)
        return error;
    series_key(SERIES_MINUTES, q->dn, q->from_s / HOUR_S, 0, first);
    series_key(SERIES_MINUTES, q->dn, q->started_ms / SECOND_MS / HOUR_S, q->started_ms - 1, last);
    return store_scan_notes(
        reader, &(struct store_note_range){SERIES_TOPIC, slice_str(first), slice_str(last)},
        note_earlier_run, q);
}

/* Steps begin at multiples of their length, so a plot keeps its shape while it moves on. */
static struct period choose_period(const struct question *q)
{
    struct period p = {.scale = SERIES_HOURS, .now_s = q->now_s};

    if (q->in_memory)
        p.scale = SERIES_RECENT;
    else if (scale_fits(SERIES_MINUTES, SERIES_HOURS, q->now_s - q->from_s, q->least_step_s))
        p.scale = SERIES_MINUTES;
    p.step_s = round_step(&series_scales[p.scale], q->least_step_s);
    p.from_s = q->from_s - q->from_s % p.step_s;
    p.points = (q->to_s - p.from_s) / p.step_s + 1;
    return p;
}

/* 0: a name is not known. */
static unsigned choose_kinds(const char *names, bool whole)
{
    unsigned kinds = 0;

    do {
        const size_t len = names ? strcspn(names, ",") : 0;
        unsigned named = 0;

        for (unsigned i = 0; i < SERIES_KINDS; i++) {
            if ((whole || series_kinds[i].column < SERIES_SUBMITTED) &&
                (!names || slice_eq(slice_make(names, len), slice_str(series_kinds[i].name))))
                named |= 1u << i;
        }
        if (!named)
            return 0;
        kinds |= named;
        names = names && names[len] ? names + len + 1 : NULL;
    } while (names);
    return kinds;
}

static void add_open(void *ctx, const struct series_block *block)
{
    struct reading *r = ctx;

    memcpy(r->open, block->key, sizeof(r->open));
    for (int64_t i = 0; i < series_scales[r->period.scale].rows; i++)
        add_row(r, block->number, i, &block->row[i]);
}

static void end_reading(void *ctx)
{
    struct reading *r = ctx;

    json_decref(r->history);
    free(r);
}

static void begin(struct control *c, const char *dn, struct reading *r)
{
    const struct period *p = &r->period;
    const struct series_scale *scale = &series_scales[p->scale];
    const int64_t block_s = scale->rows * scale->row_s;

    series_key(p->scale, dn, p->from_s / block_s, 0, r->next);
    series_key(p->scale, dn, (p->from_s + p->points * p->step_s) / block_s + 1, 0, r->last);
    series_each_open(c->series, p->scale, dn, add_open, r);
}

static void question_free(void *ctx)
{
    struct question *q = ctx;

    json_decref(q->history);
    free(q);
}

static void answer(void *ctx)
{
    struct question *q = ctx;
    const struct period period = choose_period(q);
    struct reading *r = calloc(1, sizeof(*r) + (size_t)period.points * sizeof(*r->point));

    if (r) {
        r->period = period;
        r->kinds = q->kinds;
        r->history = json_incref(q->history);
        begin(q->c, q->dn, r);
        control_reply_in_portions(
            q->c, q->reply, &(struct control_portions){read_more, print_when_read, end_reading, r});
    } else {
        admin_reply_error(q->reply, X4_ENOMEM, "out of memory");
    }
    question_free(q);
}

void control_series(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const char *dn = admin_query_text(query, "connector");
    const size_t dn_len = dn ? strlen(dn) : 0;
    struct question *q = calloc(1, sizeof(*q) + dn_len + 1);

    if (!q) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    q->c = c;
    q->reply = reply;
    q->kinds = choose_kinds(admin_query_text(query, "of"), !dn);
    q->started_ms = series_started_ms(c->series);
    memcpy(q->dn, dn ? dn : "", dn_len);
    if (dn && (*dn != '/' || !mta_find_queue(c->p.mta, dn))) {
        admin_reply_error(reply, X4_ENOTFOUND, "%s: no such connector of this server", dn);
    } else if (!q->kinds) {
        admin_reply_error(reply, X4_EINVAL,
                          "of: there are received, sent, associations and queued; of the whole MTA "
                          "also submitted, delivered, non-delivered and disk-free");
    } else if (!read_period(query, q)) {
        admin_reply_error(reply, X4_EINVAL, "from: must be before to, within the last 400 days");
    } else {
        control_fetch(c, reply, &(struct control_read){read_past, answer, question_free, q});
        return;
    }
    question_free(q);
}
