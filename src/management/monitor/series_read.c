/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/series with traffic and queue lengths over time, as series.c has recorded them. It
 * chooses the resolution (10 seconds, minutes or hours) that suits the wanted period, reads those
 * rows from the store and from memory, and adds them up to the few hundred points of a plot. */
#include "base/error.h"
#include "base/json.h"
#include "base/units.h"
#include "conf/directory/former_names.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/monitor/series.h"
#include "management/storage/name_history.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { PERIOD_S = 6 * 3600, POINTS = 300, BLOCKS_AT_ONCE = 100, SLACK_S = 2 };
#define VALUE_MAX (INT64_C(1) << 44) /* More can only be damage, and might overflow. */

struct period {
    int scale;
    int64_t from_s, step_s, points, now_s;
};

struct reading {
    struct task task;
    json_t *names; /* dn and the connector's former DNs; each is dropped when it has been read */
    json_t *histories; /* of these names, see name_history.h */
    unsigned kinds;    /* bits, by index in series_kinds */

    /* What the request asks for. */
    int64_t from_s, to_s, now_s, least_step_s;
    int64_t started_ms;
    bool in_memory; /* SERIES_RECENT may have all of the period */

    /* What is answered, once the scale has been chosen. */
    struct period period;
    char next[SERIES_KEY + 1], last[SERIES_KEY];
    char open[SERIES_KEY]; /* the block that was taken from memory */
    int left;              /* blocks of this portion */
    struct series_row *point;
    char dn[]; /* of the connector; "": the whole MTA */
};

static void add_row(struct reading *r, int64_t block, int64_t index, const struct series_row *row)
{
    const struct series_scale *scale = &series_scales[r->period.scale];
    const int64_t after_s = (block * scale->rows + index) * scale->row_s - r->period.from_s;

    if (after_s >= 0 && after_s / r->period.step_s < r->period.points)
        series_row_add(&r->point[after_s / r->period.step_s], row);
}

static int64_t number_at(const json_t *list, size_t at, int64_t limit)
{
    const int64_t value = json_integer_value(json_array_get(list, at));

    return value > 0 && value < limit ? value : 0;
}

int64_t series_read_row(const json_t *stored, struct series_row *row)
{
    for (size_t k = 0; k < SERIES_COLUMNS; k++)
        row->column[k] = number_at(stored, k + 1, k == SERIES_DELAY_MS ? INT64_MAX : VALUE_MAX);
    return number_at(stored, 0, VALUE_MAX);
}

int64_t series_read_key(const char *key, int64_t *opened_ms)
{
    char *end;
    const int64_t block = (int32_t)strtol(strchr(key + 2, '/') + 1, &end, 10);

    *opened_ms = *end ? strtoll(end + 1, NULL, 10) : 0;
    return block;
}

static bool add_note(void *ctx, const struct store_note *note)
{
    struct reading *r = ctx;
    json_t *rows = slice_eq(note->key, slice_str(r->open)) ? NULL : x4_json_parse(note->json);
    struct name_holder holder;
    int64_t block, opened_ms;

    snprintf(r->next, sizeof(r->next), "%.*s~", SLICE_ARG(slice_sub(note->key, 0, SERIES_KEY - 1)));
    /* The key is within the scanned range, so it has the same prefix as r->last. */
    block = series_read_key(r->next, &opened_ms);
    holder = name_history_follow(r->task.directory, r->histories,
                                 json_string_value(json_array_get(r->names, 0)), opened_ms);
    if (holder.removal || !conf_dn_equal(holder.dn, r->dn))
        json_array_clear(rows);
    for (size_t i = 0; i < json_array_size(rows); i++) {
        struct series_row row;

        add_row(r, block, series_read_row(json_array_get(rows, i), &row), &row);
    }
    json_decref(rows);
    return --r->left > 0;
}

/* A level was zero during the time that no row covers. Free disk space is unknown for that time. */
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
    const struct period p = r->period;
    const int64_t block_s = series_scales[p.scale].rows * series_scales[p.scale].row_s;
    const char *dn = json_string_value(json_array_get(r->names, 0));
    char first[sizeof(r->next)];
    struct store_note_range range = {.topic = SERIES_TOPIC};

    /* Continue after a full batch. Otherwise, start reading the next name. */
    if (!*r->next || r->left)
        series_key(p.scale, dn, p.from_s / block_s, 0, r->next);
    series_key(p.scale, dn, (p.from_s + p.points * p.step_s) / block_s + 1, 0, r->last);
    memcpy(first, r->next, sizeof(first));
    range.first = slice_str(first);
    range.last = slice_str(r->last);
    r->left = BLOCKS_AT_ONCE;
    return r->period.scale == SERIES_RECENT ? X4_OK : store_scan_notes(reader, &range, add_note, r);
}

static bool print_when_read(void *ctx, struct buf *out)
{
    struct reading *r = ctx;

    if (r->left == 0 || (json_array_remove(r->names, 0) == 0 && json_array_size(r->names)))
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

/* Rounds a step up to a divisor or a multiple of a block, which is an hour or a day. */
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

/* Returns false if no part of the period is kept. */
static bool read_period(const struct admin_query *query, struct reading *r)
{
    const int64_t kept_s = series_scales[SERIES_HOURS].kept_s;
    const int64_t now_ms = mta_wall(r->task.c->p.mta);
    const int64_t wanted_to = admin_query_int(query, "to", now_ms);
    const int64_t steps = admin_query_int(query, "points", POINTS) - 1;

    r->now_s = now_ms / SECOND_MS;
    r->to_s = (wanted_to < now_ms ? wanted_to : now_ms) / SECOND_MS;
    r->from_s = admin_query_int(query, "from", (r->to_s - PERIOD_S) * SECOND_MS) / SECOND_MS;
    if (r->from_s < r->now_s - kept_s)
        r->from_s = r->now_s - kept_s;
    if (r->from_s < 0 || r->from_s >= r->to_s)
        return false;
    r->least_step_s = (r->to_s - r->from_s - 1) / steps + 1;
    r->in_memory = !r->task.c->cluster_view &&
                   scale_fits(SERIES_RECENT, SERIES_MINUTES, r->now_s - r->from_s, r->least_step_s);
    return true;
}

static bool note_earlier_run(void *ctx, const struct store_note *note)
{
    (void)note;
    ((struct reading *)ctx)->in_memory = false;
    return false;
}

/* Checks whether the in-memory 10-second rows cover the whole period. They do not if an earlier run
 * of x400d recorded data in the period, or if the connector's name has been reassigned since the
 * period began. */
static int check_memory_coverage(struct store *reader, void *ctx)
{
    struct reading *r = ctx;
    int error = X4_OK;
    char first[SERIES_KEY], last[SERIES_KEY];

    for (size_t i = 0; *r->dn && !error && i < json_array_size(r->names); i++) {
        const char *dn = json_string_value(json_array_get(r->names, i));

        error = name_history_read(reader, &dn, 1, r->histories);
        if (r->from_s <= name_history_last_ms(json_object_get(r->histories, dn)) / SECOND_MS)
            r->in_memory = false;
    }
    if (error || !r->in_memory || r->from_s * SECOND_MS >= r->started_ms)
        return error;
    series_key(SERIES_MINUTES, r->dn, r->from_s / HOUR_S, 0, first);
    series_key(SERIES_MINUTES, r->dn, r->started_ms / SECOND_MS / HOUR_S, r->started_ms - 1, last);
    return store_scan_notes(
        reader, &(struct store_note_range){SERIES_TOPIC, slice_str(first), slice_str(last)},
        note_earlier_run, r);
}

/* Steps begin at multiples of their length, so a plot keeps its shape while it moves on. */
static struct period choose_period(const struct reading *r)
{
    struct period p = {.scale = SERIES_HOURS, .now_s = r->now_s};

    if (r->in_memory)
        p.scale = SERIES_RECENT;
    else if (scale_fits(SERIES_MINUTES, SERIES_HOURS, r->now_s - r->from_s, r->least_step_s))
        p.scale = SERIES_MINUTES;
    p.step_s = round_step(&series_scales[p.scale], r->least_step_s);
    p.from_s = r->from_s - r->from_s % p.step_s;
    p.points = (r->to_s - p.from_s) / p.step_s + 1;
    return p;
}

/* Turns a list of names into bits. Returns 0 if a name is not known. */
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

static void answer(void *ctx)
{
    struct reading *r = ctx;
    const struct period p = r->period = choose_period(r);

    r->point = arena_array(&r->task.arena, (size_t)p.points, sizeof(*r->point));
    if (!r->point || !r->names) {
        task_finish(r, X4_ENOMEM);
        return;
    }
    series_each_open(r->task.c->series, p.scale, r->dn, add_open, r);
    task_print(r, "", read_more, print_when_read);
}

static void add_former_name(void *ctx, const char *dn, const struct conf_object *successor)
{
    struct reading *r = ctx;

    if (conf_dn_equal(successor->dn, r->dn) && !conf_dn_equal(dn, r->dn))
        json_array_append_new(r->names, json_string(dn));
}

void control_series(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const char *dn = admin_query_text(query, "connector");
    const size_t dn_len = dn ? strlen(dn) : 0;
    struct reading *r = task_new(c, reply, sizeof(*r) + dn_len + 1, NULL);

    if (!r)
        return;
    r->histories = task_keep(r, json_object());
    r->kinds = choose_kinds(admin_query_text(query, "of"), !dn);
    r->started_ms = series_started_ms(c->series);
    memcpy(r->dn, dn ? dn : "", dn_len);
    r->names = task_keep(r, json_pack("[s]", r->dn));
    directory_each_former_name(task_directory(r), add_former_name, r);
    if (dn && (*dn != '/' || !mta_find_queue(c->p.mta, dn)))
        task_refuse(r, X4_ENOTFOUND, "%s: no such connector on this server", dn);
    else if (!r->kinds)
        task_refuse(r, X4_EINVAL,
                    "of: expected received, sent, associations or queued; without a connector, "
                    "submitted, delivered, non-delivered, bounced and disk-free are also valid");
    else if (!read_period(query, r))
        task_refuse(r, X4_EINVAL, "from: must be earlier than 'to' and within the last 400 days");
    else
        task_read(r, check_memory_coverage, answer);
}
