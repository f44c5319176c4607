/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/shift-report, as JSON or as CSV. It chooses the period, reads the figures and the
 * events, and puts the lines in order. */
#include "management/attention/shift/shift.h"

#include "base/compare.h"
#include "base/json_time.h"
#include "conf/sheet/cells.h"
#include "management/common/context.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/monitor/series.h"

#include <stdlib.h>

enum { DEFAULT_PERIOD_MS = 8 * HOUR_MS, LINES_MAX = 1000, EVENTS_AT_ONCE = 4096 };

static const struct {
    const char *name, *title;
    const char *filter; /* finds the events that the part's lines are made from */
} parts[SHIFT_PARTS] = {
    [SHIFT_ALERTS] = {"alerts", "Alerts and restarts", "number:9298,9299,20190,20191"},
    [SHIFT_WARNINGS] = {"warnings", "Errors and warnings", "-severity:info"},
    [SHIFT_ACTIONS] = {"actions", "Operator actions", "user:*"},
    [SHIFT_COMMENTS] = {"comments", "Comments", "number:20192,20200,20201,20202"},
};

struct report {
    struct task task;
    struct shift shift;
    struct series_total total;
    bool is_csv;
    int64_t before;  /* The events from this sequence number on have been read. */
    int events_left; /* in this batch */
};

void shift_add_line(struct shift *s, enum shift_part part, json_t *line)
{
    if (json_array_size(s->lines[part]) < LINES_MAX || x4_json_flag(line, "open"))
        json_array_append(s->lines[part], line);
    else
        s->is_cut[part] = true;
    json_decref(line);
}

/* ---- the answer ------------------------------------------------------------------------------ */

/* A printed report has room for only the first lines of a part, so what is still open comes
 * first. */
static int weight_of(const json_t *line)
{
    const bool is_critical = x4_json_text_is(line, "severity", "critical");

    if (x4_json_text_is(line, "severity", "notice"))
        return -1;
    return 2 * x4_json_flag(line, "open") + is_critical;
}

static int compare_lines(const void *x, const void *y)
{
    const json_t *a = *(json_t *const *)x, *b = *(json_t *const *)y;
    const int64_t a_ms = x4_json_int(a, "time-ms"), b_ms = x4_json_int(b, "time-ms");

    if (weight_of(a) != weight_of(b))
        return weight_of(b) - weight_of(a);
    if (a_ms != b_ms)
        return compare_int64(&b_ms, &a_ms);
    return strcmp(x4_json_text_or(a, "text", ""), x4_json_text_or(b, "text", ""));
}

static json_t *sorted_lines(struct report *r, json_t *lines)
{
    const size_t count = json_array_size(lines);
    json_t **order = arena_array(&r->task.arena, count + 1, sizeof(json_t *));
    json_t *sorted = order ? json_array() : NULL;

    for (size_t i = 0; order && i < count; i++)
        order[i] = json_array_get(lines, i);
    if (order)
        qsort(order, count, sizeof(json_t *), compare_lines);
    for (size_t i = 0; order && i < count; i++)
        json_array_append(sorted, order[i]);
    return sorted;
}

static json_t *parts_json(struct report *r)
{
    const struct shift *s = &r->shift;
    json_t *list = json_array();

    for (int i = 0; i < SHIFT_PARTS; i++) {
        json_t *filter = json_sprintf("%s since:%s until:%s", parts[i].filter,
                                      utc_text(s->from_ms).text, utc_text(s->to_ms).text);

        json_array_append_new(list, json_pack("{s:s, s:s, s:o, s:o, s:b}", "name", parts[i].name,
                                              "title", parts[i].title, "filter", filter, "lines",
                                              sorted_lines(r, s->lines[i]), "cut", s->is_cut[i]));
    }
    return list;
}

static json_t *figures_json(const int64_t *total)
{
    const struct {
        const char *name, *title;
        int64_t value;
    } figures[] = {
        {"received", "Received", total[SERIES_RECEIVED]},
        {"submitted", "Submitted", total[SERIES_SUBMITTED]},
        {"sent", "Sent", total[SERIES_SENT]},
        {"delivered", "Delivered", total[SERIES_DELIVERED]},
        {"not-delivered", "Not delivered", total[SERIES_NON_DELIVERED] + total[SERIES_BOUNCED]},
        {"bounced-here", "Bounced here", total[SERIES_NON_DELIVERED]},
        {"bounced-at-partners", "Bounced at partners", total[SERIES_BOUNCED]},
        {"most-queued", "Most queued", total[SERIES_QUEUED + SERIES_MAX]},
    };
    json_t *list = json_array();

    for (size_t i = 0; i < sizeof(figures) / sizeof(*figures); i++)
        json_array_append_new(list,
                              json_pack("{s:s, s:s, s:I}", "name", figures[i].name, "title",
                                        figures[i].title, "value", (json_int_t)figures[i].value));
    return list;
}

/* Returns NULL if the report is complete. */
static json_t *caveat_json(const struct report *r)
{
    struct mta *mta = control_mta(r->task.c);
    const long long days = conf_int(mta_server(mta), "event-retention");
    const char *uncounted = "\"Bounced at partners\" and \"Not delivered\" lack the bounces at "
                            "partners from before the upgrade to 0.9.";

    if (r->shift.from_ms >= mta_wall(mta) - days * DAY_MS)
        return r->shift.precedes_upgrade ? json_string(uncounted) : NULL;
    if (r->shift.precedes_upgrade)
        return json_sprintf("Events are kept for %lld days. %s", days, uncounted);
    return json_sprintf("Events are kept for %lld days, so only the figures are complete.", days);
}

static void print_csv_row(const char *part, const json_t *line, struct buf *out)
{
    static const char *const members[] = {"subject", "text", "note", "mts-id"};
    const int64_t time_ms = x4_json_int(line, "time-ms");

    buf_printf(out, "%s,%s", part, time_ms ? utc_text(time_ms).text : "");
    for (size_t i = 0; i < sizeof(members) / sizeof(*members); i++) {
        buf_u8(out, ',');
        sheet_write_cell(slice_str(x4_json_text_or(line, members[i], "")), out);
    }
    buf_text(out, "\r\n");
}

static bool print_csv(void *ctx, struct buf *out)
{
    const struct report *r = ctx;
    const json_t *report = r->task.answer;

    buf_printf(out,
               "\xef\xbb\xbfpart,time,subject,text,note,mts-id\r\n"
               "Period,%s,From,,,\r\nPeriod,%s,To,",
               utc_text(r->shift.from_ms).text, utc_text(r->shift.to_ms).text);
    sheet_write_cell(slice_str(x4_json_text_or(report, "caveat", "")), out);
    buf_text(out, ",,\r\n");
    JSON_FOR(figure, json_object_get(report, "figures"))
        buf_printf(out, "Traffic,,%s,%lld,,\r\n", x4_json_text_or(figure, "title", ""),
                   x4_json_int(figure, "value"));
    JSON_FOR(part, json_object_get(report, "parts")) {
        const char *title = x4_json_text_or(part, "title", "");

        JSON_FOR(line, json_object_get(part, "lines"))
            print_csv_row(title, line, out);
        if (x4_json_flag(part, "cut"))
            buf_printf(out, "%s,,,More in the event log,,\r\n", title);
    }
    return false;
}

static void answer(void *ctx)
{
    struct report *r = ctx;

    r->task.answer =
        json_pack("{s:I, s:I, s:o, s:o, s:o*}", "from-ms", (json_int_t)r->shift.from_ms, "to-ms",
                  (json_int_t)r->shift.to_ms, "figures", figures_json(r->total.sum.column), "parts",
                  parts_json(r), "caveat", caveat_json(r));
    if (r->task.answer && r->is_csv)
        admin_reply_pieces(r->task.reply,
                           &(struct admin_pieces){"text/csv", print_csv, task_free, r});
    else
        task_finish(r, r->task.answer ? X4_OK : X4_ENOMEM);
}

/* ---- reading --------------------------------------------------------------------------------- */

static int read_rest(struct store *reader, void *ctx)
{
    struct report *r = ctx;
    const int error = shift_events_end(&r->shift, reader);

    shift_alerts_end(&r->shift);
    return error ? error : series_total_read(&r->total, reader);
}

static bool take_event(void *ctx, const struct store_event *event)
{
    struct report *r = ctx;

    r->before = event->seq;
    shift_events_add(&r->shift, event);
    return shift_alerts_add(&r->shift, event) && --r->events_left > 0;
}

static int read_events(struct store *reader, void *ctx)
{
    struct report *r = ctx;
    const struct store_event_filter range = {.least = SEVERITY_DEBUG, .before = r->before};

    r->events_left = EVENTS_AT_ONCE;
    return store_scan_events_of(reader, &range, take_event, r);
}

/* The events are read in batches, so that other requests can run in between. */
static void read_more(void *ctx)
{
    struct report *r = ctx;

    if (r->events_left == 0)
        task_read(r, read_events, read_more);
    else
        task_read(r, read_rest, answer);
}

static void clear(void *ctx)
{
    event_batch_clear(&((struct report *)ctx)->shift.warnings);
}

/* Returns false if out of memory. */
static bool prepare(struct report *r)
{
    struct shift *s = &r->shift;
    bool has_all = true;

    s->from_ms = r->total.from_ms;
    s->to_ms = r->total.to_ms;
    s->directory = task_directory(r);
    for (int i = 0; i < SHIFT_PARTS; i++) {
        s->lines[i] = task_keep(r, json_array());
        has_all = has_all && s->lines[i];
    }
    s->occurrences = task_keep(r, json_object());
    s->restarts = task_keep(r, json_object());
    s->warning_places = task_keep(r, json_object());
    s->runs = task_keep(r, json_object());
    s->alert_actions = task_keep(r, json_array());
    s->event_actions = task_keep(r, json_array());
    return has_all && s->occurrences && s->restarts && s->warning_places && s->runs &&
           s->alert_actions && s->event_actions;
}

static void begin(struct control *c, const struct admin_query *query, struct admin_reply *reply,
                  bool is_csv)
{
    const int64_t now_ms = mta_wall(control_mta(c));
    const int64_t to_ms = admin_query_int(query, "to", now_ms + MINUTE_MS);
    const int64_t from_ms = admin_query_int(query, "from", to_ms - DEFAULT_PERIOD_MS);
    struct report *r = task_new(c, reply, sizeof(*r), clear);

    if (!r)
        return;
    r->is_csv = is_csv;
    r->before = INT64_MAX;
    event_batch_init(&r->shift.warnings, false);
    if (!series_total_begin(&r->total, c, from_ms, to_ms)) {
        task_refuse(r, X4_EINVAL,
                    "the period must end after it begins, and must begin within the last 400 days");
    } else if (!prepare(r)) {
        task_finish(r, X4_ENOMEM);
    } else {
        shift_alerts_begin(&r->shift, c);
        read_more(r);
    }
}

void control_shift_report(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, query, reply, false);
}

void control_shift_report_csv(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, query, reply, true);
}
