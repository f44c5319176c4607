/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/traffic: monthly totals for each partner, computed from the hourly rows of
 * series.h. Rows are recorded under the name that the connector had at the time, so this file scans
 * all current and former names, and follows renames to credit each block to the right connector. */
#include "base/json_time.h"
#include "base/quantity.h"
#include "conf/sheet/cells.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/monitor/series.h"
#include "management/storage/name_history.h"
#include "mta/core/notes.h"

#include <stdio.h>
#include <stdlib.h>

enum { DAY_HOURS = 24, MONTH_HOURS = 31 * DAY_HOURS, MONTH_LEN = sizeof("2026-11") - 1 };

struct partner {
    struct partner *next; /* sorted by DN */
    bool is_removed, is_partial;
    struct series_row sum;
    int64_t timed; /* number of sent messages whose delay is included in sum */
    int64_t by_hour[MONTH_HOURS];
    char dn[];
};

struct traffic {
    struct task task;
    const struct directory *directory;
    const struct conf_object *only; /* the requested connector, or NULL for all */
    int64_t from_ms, hours;
    json_t *dns, *histories; /* see name_history.h */
    void *dn_iterator;       /* current position in dns */
    json_t *open;            /* in-memory blocks by key; they override the stored copies */
    struct partner *partners;
    bool is_csv;
    const struct partner *unprinted; /* the next CSV row to print; NULL for the header row */
    int64_t received[MONTH_HOURS], sent[MONTH_HOURS];
};

/* Returns NULL if out of memory. */
static struct partner *find_or_add_partner(struct traffic *t, const char *dn, bool is_removed)
{
    struct partner **at = &t->partners;
    struct partner *p;

    for (; *at && strcasecmp((*at)->dn, dn) <= 0; at = &(*at)->next) {
        if ((*at)->is_removed == is_removed && conf_dn_equal((*at)->dn, dn))
            return *at;
    }
    p = calloc(1, sizeof(*p) + strlen(dn) + 1);
    if (!p)
        return NULL;
    memcpy(p->dn, dn, strlen(dn) + 1);
    p->is_removed = is_removed;
    p->next = *at;
    *at = p;
    return p;
}

static void add_row(struct traffic *t, struct partner *p, int64_t day, const json_t *stored)
{
    struct series_row row;
    const int64_t hour = day * DAY_HOURS + series_read_row(stored, &row) - t->from_ms / HOUR_MS;
    const int64_t *columns = row.column;
    const int64_t messages = columns[SERIES_RECEIVED] + columns[SERIES_SENT];

    if (hour < 0 || hour >= t->hours)
        return;
    series_row_add(&p->sum, &row);
    /* Statistics are kept for years, and the oldest rows may have no sizes or delays. */
    if (messages && !columns[SERIES_OCTETS_IN] && !columns[SERIES_OCTETS_OUT])
        p->is_partial = true;
    if (columns[SERIES_OCTETS_OUT])
        p->timed += columns[SERIES_SENT];
    p->by_hour[hour] += messages;
    t->received[hour] += columns[SERIES_RECEIVED];
    t->sent[hour] += columns[SERIES_SENT];
}

static int add_block(struct store *reader, struct traffic *t, const char *dn, const char *key,
                     const json_t *rows)
{
    int64_t opened_ms;
    const int64_t day = series_read_key(key, &opened_ms);
    const struct conf_object *connector;
    struct name_holder holder = name_history_follow(t->directory, t->histories, dn, opened_ms);
    struct partner *p;

    while (holder.is_unread) {
        const int error = name_history_read(reader, &holder.dn, 1, t->histories);

        if (error)
            return error;
        holder = name_history_follow(t->directory, t->histories, dn, opened_ms);
    }
    connector = holder.removal ? NULL : directory_find(t->directory, holder.dn);
    if (t->only && connector != t->only)
        return X4_OK;
    p = find_or_add_partner(t, holder.dn, !connector);
    if (!p)
        return X4_ENOMEM;
    if (!json_is_array(rows))
        p->is_partial = true;
    for (size_t i = 0; i < json_array_size(rows); i++)
        add_row(t, p, day, json_array_get(rows, i));
    return X4_OK;
}

static int read_blocks_of_name(struct store *reader, void *ctx)
{
    struct traffic *t = ctx;
    const char *dn = json_string_value(json_object_iter_value(t->dn_iterator));
    const char *key;
    char first[SERIES_KEY], last[SERIES_KEY];
    json_t *blocks, *rows;
    int error;

    series_key(SERIES_HOURS, dn, t->from_ms / DAY_MS, 0, first);
    series_key(SERIES_HOURS, dn, t->from_ms / DAY_MS + (t->hours - 1) / DAY_HOURS + 1, 0, last);
    error = mta_notes_scan(
        reader, (struct store_note_range){SERIES_TOPIC, slice_str(first), slice_str(last)},
        &blocks);
    json_object_foreach(t->open, key, rows)
    {
        if (strcmp(key, first) >= 0 && strcmp(key, last) < 0)
            json_object_set(blocks, key, rows);
    }
    json_object_foreach(blocks, key, rows)
    {
        if (!error)
            error = add_block(reader, t, dn, key, rows);
    }
    json_decref(blocks);
    return error;
}

/* Of several equally busy days, the first is reported. */
static void add_peak_day(const struct traffic *t, const int64_t *by_hour, json_t *json)
{
    int64_t by_day[MONTH_HOURS / DAY_HOURS] = {0};
    int64_t peak = 0;

    for (int64_t hour = 0; hour < t->hours; hour++) {
        const int64_t day = hour / DAY_HOURS;

        by_day[day] += by_hour[hour];
        if (by_day[day] > by_day[peak])
            peak = day;
    }
    json_object_set_new(json, "peak-day-messages", json_integer(by_day[peak]));
    if (by_day[peak])
        json_object_set_new(
            json, "peak-day",
            json_stringn(utc_text(t->from_ms + peak * DAY_MS).text, strlen("2026-11-30")));
}

static json_t *partner_json(const struct traffic *t, const struct partner *p)
{
    static const char *const names[SERIES_COLUMNS] = {[SERIES_RECEIVED] = "received",
                                                      [SERIES_SENT] = "sent",
                                                      [SERIES_OCTETS_IN] = "octets-in",
                                                      [SERIES_OCTETS_OUT] = "octets-out",
                                                      [SERIES_FAILURES_IN] = "failures-in",
                                                      [SERIES_FAILURES_OUT] = "failures-out",
                                                      [SERIES_REJECTED] = "rejected",
                                                      [SERIES_RETURNED] = "returned",
                                                      [SERIES_BOUNCED] = "bounced",
                                                      [SERIES_URGENT_IN] = "urgent-in",
                                                      [SERIES_NORMAL_IN] = "normal-in",
                                                      [SERIES_NON_URGENT_IN] = "non-urgent-in",
                                                      [SERIES_URGENT_OUT] = "urgent-out",
                                                      [SERIES_NORMAL_OUT] = "normal-out",
                                                      [SERIES_NON_URGENT_OUT] = "non-urgent-out"};
    json_t *json =
        json_pack("{s:s, s:s, s:b, s:b}", "connector", p->dn, "name", conf_dn_leaf(p->dn),
                  "removed", p->is_removed, "partial", p->is_partial);
    int64_t peak = 0;

    for (int i = 0; i < SERIES_COLUMNS; i++) {
        if (names[i])
            json_object_set_new(json, names[i], json_integer(p->sum.column[i]));
    }
    if (p->timed) {
        json_object_set_new(json, "mean-delay-ms",
                            json_integer(p->sum.column[SERIES_DELAY_MS] / p->timed));
        json_object_set_new(json, "longest-delay-ms",
                            json_integer(p->sum.column[SERIES_LONGEST_DELAY_MS]));
    }
    for (int64_t hour = 1; hour < t->hours; hour++) {
        if (p->by_hour[hour] > p->by_hour[peak])
            peak = hour;
    }
    json_object_set_new(json, "peak-messages", json_integer(p->by_hour[peak]));
    if (p->by_hour[peak])
        json_object_set_new(json, "peak-hour", time_json(t->from_ms + peak * HOUR_MS));
    add_peak_day(t, p->by_hour, json);
    return json;
}

/* The header row starts with a byte order mark, which Excel needs to recognize UTF-8. */
static bool print_csv_row(void *ctx, struct buf *out)
{
    static const char *const members[] = {
        "name",           "received",         "sent",
        "octets-in",      "octets-out",       "failures-in",
        "failures-out",   "rejected",         "returned",
        "mean-delay-ms",  "longest-delay-ms", "peak-hour",
        "peak-messages",  "removed",          "partial",
        "bounced",        "urgent-in",        "normal-in",
        "non-urgent-in",  "urgent-out",       "normal-out",
        "non-urgent-out", "peak-day",         "peak-day-messages"};
    struct traffic *t = ctx;
    json_t *row = t->unprinted ? partner_json(t, t->unprinted) : NULL;

    if (t->unprinted && !row)
        buf_fail(out, X4_ENOMEM);
    buf_slice(out, row ? slice_make(utc_text(t->from_ms).text, MONTH_LEN)
                       : SLICE_LIT("\xef\xbb\xbfmonth"));
    for (size_t i = 0; i < sizeof(members) / sizeof(*members); i++) {
        const json_t *value = json_object_get(row, members[i]);

        buf_u8(out, ',');
        if (!row || json_is_string(value))
            sheet_write_cell(slice_str(x4_json_text_or(row, members[i], members[i])), out);
        else if (json_is_boolean(value))
            buf_text(out, json_is_true(value) ? "yes" : "no");
        else if (value)
            buf_printf(out, "%lld", json_integer_value(value));
    }
    buf_text(out, "\r\n");
    json_decref(row);
    t->unprinted = t->unprinted ? t->unprinted->next : t->partners;
    return t->unprinted != NULL;
}

static void answer(struct traffic *t)
{
    json_t *partners = json_array();
    json_t *received = json_array();
    json_t *sent = json_array();
    int64_t both_ways[MONTH_HOURS];
    json_t *json;

    for (const struct partner *p = t->partners; p; p = p->next)
        json_array_append_new(partners, partner_json(t, p));
    for (int64_t hour = 0; hour < t->hours; hour++) {
        json_array_append_new(received, json_integer(t->received[hour]));
        json_array_append_new(sent, json_integer(t->sent[hour]));
        both_ways[hour] = t->received[hour] + t->sent[hour];
    }
    json = json_pack("{s:s#, s:o, s:{s:o, s:o}}", "month", utc_text(t->from_ms).text, MONTH_LEN,
                     "partners", partners, "hours", "received", received, "sent", sent);
    add_peak_day(t, both_ways, json);
    task_answer(t, json);
}

/* Each name is read separately, so that other requests can run in between. */
static void next_name(void *ctx)
{
    struct traffic *t = ctx;

    if (t->dn_iterator)
        t->dn_iterator = json_object_iter_next(t->dns, t->dn_iterator);
    else
        t->dn_iterator = json_object_iter(t->dns);
    if (t->dn_iterator)
        task_read(t, read_blocks_of_name, next_name);
    else if (t->is_csv)
        admin_reply_pieces(t->task.reply,
                           &(struct admin_pieces){"text/csv", print_csv_row, task_free, t});
    else
        answer(t);
}

static int read_former_names(struct store *reader, void *traffic)
{
    return name_history_add_connectors(reader, ((struct traffic *)traffic)->dns);
}

static void copy_open_block(void *open, const struct series_block *block)
{
    struct buf text;

    buf_init(&text, SERIES_BLOCK_TEXT);
    series_print_block(block, &text);
    json_object_set_new(open, block->key, x4_json_parse(buf_view(&text)));
    buf_free(&text);
}

static bool add_current_connectors(struct traffic *t)
{
    for (const struct mta_queue *q = NULL; (q = mta_next_queue(t->task.c->p.mta, q)) != NULL;) {
        const struct conf_object *connector = directory_find(t->directory, q->dn);
        char key[CONF_DN_MAX + 1] = "";

        series_each_open(t->task.c->series, SERIES_HOURS, q->dn, copy_open_block, t->open);
        if (!connector)
            continue;
        if (t->only && connector != t->only)
            continue;
        conf_dn_key(slice_str(q->dn), key);
        if (json_object_set_new(t->dns, key, json_string(q->dn)) ||
            !find_or_add_partner(t, connector->dn, false))
            return false;
    }
    return t->dns && t->histories && t->open;
}

/* Parses the YYYY-MM prefix of text. Returns the start of that month, or 0 if it is invalid. */
static int64_t month_start(const char *text)
{
    char day[sizeof("2026-11-01")];

    snprintf(day, sizeof(day), "%.*s-01", MONTH_LEN, text);
    return instant_read(day, 0, 0).is_valid ? instant_read(day, 0, 0).ms : 0;
}

/* Rejects a month whose earliest data has expired, because its totals would be too low. */
static bool choose_month(struct traffic *t, const char *month, int64_t now_ms)
{
    int64_t end_ms, last_ms;

    t->from_ms = month_start(utc_text(now_ms).text);
    if (month && strcmp(month, "last") == 0)
        t->from_ms = month_start(utc_text(t->from_ms - DAY_MS).text);
    else if (month)
        t->from_ms = strlen(month) == MONTH_LEN ? month_start(month) : 0;
    end_ms = month_start(utc_text(t->from_ms + (int64_t)MONTH_HOURS * HOUR_MS).text);
    last_ms = end_ms <= now_ms ? end_ms - 1 : now_ms;
    t->hours = (last_ms - t->from_ms) / HOUR_MS + 1;
    return t->from_ms <= now_ms &&
           (now_ms - t->from_ms) / SECOND_MS <= series_scales[SERIES_HOURS].kept_s;
}

static void clear(void *traffic)
{
    for (struct partner *p = ((struct traffic *)traffic)->partners, *next; p; p = next) {
        next = p->next;
        free(p);
    }
}

static void sum_up(void *ctx, const struct admin_query *query, struct admin_reply *reply, bool csv)
{
    const char *dn = admin_query_text(query, "connector");
    struct traffic *t = task_new(ctx, reply, sizeof(*t), clear);

    if (!t)
        return;
    t->is_csv = csv;
    t->directory = task_directory(t);
    t->only = dn ? directory_find(t->directory, dn) : NULL;
    t->dns = task_keep(t, json_object());
    t->histories = task_keep(t, json_object());
    t->open = task_keep(t, json_object());
    if (dn && (!t->only || !mta_find_queue(control_mta(ctx), dn)))
        task_refuse(t, X4_ENOTFOUND, "%s: no such connector on this server", dn);
    else if (!choose_month(t, admin_query_text(query, "month"), mta_wall(control_mta(ctx))))
        task_refuse(
            t, X4_EINVAL,
            "month: must be \"last\", or a month (YYYY-MM) that began within the last 400 days");
    else if (!add_current_connectors(t))
        task_finish(t, X4_ENOMEM);
    else
        task_read(t, read_former_names, next_name);
}

void control_traffic(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    sum_up(ctx, query, reply, false);
}

void control_traffic_csv(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    sum_up(ctx, query, reply, true);
}
