/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the alerts that were open at any time in a period. An occurrence of an alert is known from
 * memory while it is open, and afterwards from the event that logs its end. If x400d has stopped in
 * between, only the event that logged its start remains. */
#include "management/attention/shift/shift.h"

#include "base/duration.h"
#include "management/attention/problems.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/events/event_row.h"

#include <stdlib.h>

/* An occurrence is the API type ShiftLine, whose time-ms is the start. It also has these
 * members. */
#define ENDED_MS   "ended-ms"   /* absent if it is open, or if its end is unknown */
#define RESTART_MS "restart-ms" /* only if its end was not logged: the next restart, or 0 */

enum { OLD_LOGGING_DELAY_MS = MINUTE_MS };

static int severity_rank(const char *name)
{
    int rank = ALERT_CRITICAL;

    while (rank >= ALERT_NOTICE && !(name && strcmp(name, alert_severities[rank]) == 0))
        rank--;
    return rank;
}

static json_t *text_of(const char *headline, const char *detail)
{
    return detail ? json_sprintf("%s: %s", headline, detail) : json_string(headline);
}

static json_t *describe_end(const json_t *occurrence)
{
    const int64_t ended_ms = x4_json_int(occurrence, ENDED_MS);
    char text[DURATION_TEXT];

    if (json_object_get(occurrence, RESTART_MS))
        return json_string(ended_ms ? "until the restart" : "end not recorded");
    if (!ended_ms)
        return json_string("unresolved");
    return json_sprintf("lasted %s",
                        duration_text(ended_ms - x4_json_int(occurrence, "time-ms"), text));
}

static void add_if_in_period(struct shift *s, const json_t *occurrence)
{
    const int64_t since_ms = x4_json_int(occurrence, "time-ms");
    const int64_t ended_ms = x4_json_int(occurrence, ENDED_MS);
    const bool has_unlogged_end = json_object_get(occurrence, RESTART_MS) != NULL;
    const bool is_open = !ended_ms && !has_unlogged_end;
    const char *severity = x4_json_text(occurrence, "severity");

    if (!occurrence || since_ms >= s->to_ms)
        return;
    if (!is_open && (ended_ms ? ended_ms : since_ms) < s->from_ms)
        return;
    shift_add_line(s, SHIFT_ALERTS,
                   json_pack("{s:I, s:s*, s:s, s:s, s:o, s:b}", "time-ms", (json_int_t)since_ms,
                             "severity", severity, "subject", severity ? severity : "alert", "text",
                             x4_json_text_or(occurrence, "text", ""), "note",
                             describe_end(occurrence), "open", is_open));
}

/* Takes ownership of `earlier`. */
static void begin_occurrence(struct shift *s, const char *id, json_t *earlier)
{
    add_if_in_period(s, json_object_get(s->occurrences, id));
    json_object_set_new(s->occurrences, id, earlier);
}

void shift_alerts_begin(struct shift *s, struct control *c)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *node = &view->nodes[i];
        json_auto_t *published = NULL;

        if (node->dead || strcmp(node->name, c->p.node) == 0)
            continue;
        published = x4_json_parse(node->figures);
        json_object_update(s->occurrences, json_object_get(published, "occurrences"));
    }
    /* The evaluation may log the end of an alert, and that event reaches the store only later. */
    json_object_update_new(s->occurrences, attention_occurrences(c, false));
    attention_evaluate(c);
    json_object_update_new(s->occurrences, attention_occurrences(c, false));
}

/* ---- events ---------------------------------------------------------------------------------- */

/* Events may be kept for years, and the oldest lack the id or the severity. */
static struct problem_id id_of(const struct shift *s, const json_t *fields)
{
    return problem_current_id(
        s->directory, x4_json_text_or(fields, "matter-id", x4_json_text_or(fields, "matter", "")));
}

static json_t *occurrence_of(const json_t *fields, int64_t since_ms)
{
    return json_pack(
        "{s:I, s:s*, s:o}", "time-ms", (json_int_t)since_ms, "severity",
        x4_json_text(fields, "alert-severity"), "text",
        text_of(x4_json_text_or(fields, "matter", ""), x4_json_text(fields, "detail")));
}

/* Up to release 0.8, the event lacked the time of the end. */
static void add_end(struct shift *s, const json_t *fields, int64_t logged_ms)
{
    const int64_t ended_ms = json_object_get(fields, "ended-ms") ? x4_json_int(fields, "ended-ms")
                                                                 : logged_ms - OLD_LOGGING_DELAY_MS;
    const int64_t since_ms = ended_ms - x4_json_int(fields, "seconds") * SECOND_MS;
    const json_t *known = json_object_get(s->occurrences, id_of(s, fields).text);
    json_t *occurrence = occurrence_of(fields, since_ms);

    if (llabs(x4_json_int(known, "time-ms") - since_ms) < SECOND_MS) /* It was still in memory. */
        json_object_del(s->occurrences, id_of(s, fields).text);
    json_object_set_new(occurrence, ENDED_MS, json_integer(ended_ms));
    begin_occurrence(s, id_of(s, fields).text, occurrence);
}

/* An alert is logged again when it escalates, so an occurrence may have several starts. */
static bool is_start_of(const json_t *occurrence, int64_t logged_ms, int64_t restart_ms)
{
    if (json_object_get(occurrence, RESTART_MS))
        return x4_json_int(occurrence, RESTART_MS) == restart_ms;
    /* The logged duration is rounded down to whole seconds. */
    return occurrence &&
           (!restart_ms || logged_ms + SECOND_MS > x4_json_int(occurrence, "time-ms"));
}

/* A start says more if it was more severe, or if only the headline is known. */
static bool says_more(const json_t *start, const json_t *known)
{
    const int difference = severity_rank(x4_json_text(start, "severity")) -
                           severity_rank(x4_json_text(known, "severity"));

    if (difference != 0)
        return difference > 0;
    return slice_has_prefix(slice_str(x4_json_text_or(start, "text", "")),
                            x4_json_text_or(known, "text", ""));
}

static void add_start(struct shift *s, const json_t *event, int64_t logged_ms)
{
    const json_t *fields = json_object_get(event, "fields");
    const int64_t restart_ms = x4_json_int(s->restarts, x4_json_text_or(event, "node", ""));
    json_t *known = json_object_get(s->occurrences, id_of(s, fields).text);
    json_auto_t *start = occurrence_of(fields, logged_ms);

    if (!is_start_of(known, logged_ms, restart_ms)) {
        json_object_set_new(start, RESTART_MS, json_integer(restart_ms));
        if (restart_ms)
            json_object_set_new(start, ENDED_MS, json_integer(restart_ms));
        begin_occurrence(s, id_of(s, fields).text, json_incref(start));
        return;
    }
    if (logged_ms < x4_json_int(known, "time-ms"))
        json_object_set_new(known, "time-ms", json_integer(logged_ms));
    if (says_more(start, known)) {
        json_object_set(known, "severity", json_object_get(start, "severity"));
        json_object_set(known, "text", json_object_get(start, "text"));
    }
}

static void add_restart(struct shift *s, const json_t *event, int64_t time_ms)
{
    /* Release 0.8 logged its version at a start, but not at a stop. */
    const char *version = x4_json_text(json_object_get(event, "fields"), "version");

    if (time_ms >= s->from_ms && (!version || strverscmp(version, "0.9") < 0))
        s->precedes_upgrade = true;
    json_object_set_new(s->restarts, x4_json_text_or(event, "node", ""), json_integer(time_ms));
    if (time_ms >= s->from_ms && time_ms < s->to_ms)
        shift_add_line(s, SHIFT_ALERTS,
                       json_pack("{s:I, s:s, s:s, s:s}", "time-ms", (json_int_t)time_ms, "subject",
                                 "x400d", "text", x4_json_text_or(event, "text", ""), "note", ""));
}

/* An alert from before the period may have lasted until a restart, which logs no end for it. So the
 * events of the run before a restart are all needed. */
static bool needs_earlier_events(const struct shift *s, int64_t reached_ms)
{
    if (reached_ms >= s->from_ms)
        return true;
    JSON_FOR_MEMBER(node, restart, s->restarts) {
        if (json_integer_value(restart) >= s->from_ms)
            return true;
    }
    return false;
}

bool shift_alerts_add(struct shift *s, const struct store_event *event)
{
    const bool is_restart = event->number == EVENT_STARTED || event->number == EVENT_STOPPED;

    if (is_restart || event->number == EVENT_ATTENTION || event->number == EVENT_ATTENTION_SOLVED) {
        json_auto_t *row = event_row_plain(event);

        if (is_restart)
            add_restart(s, row, event->time_ms);
        else if (event->number == EVENT_ATTENTION)
            add_start(s, row, event->time_ms);
        else
            add_end(s, json_object_get(row, "fields"), event->time_ms);
    }
    return needs_earlier_events(s, event->time_ms);
}

void shift_alerts_end(struct shift *s)
{
    JSON_FOR_MEMBER(id, occurrence, s->occurrences)
        add_if_in_period(s, occurrence);
}
