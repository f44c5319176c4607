/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the events of a period into lines of the shift report: errors and warnings, counted in
 * groups, and the actions and comments of operators. */
#include "management/attention/shift/shift.h"

#include "base/units.h"
#include "management/events/event_row.h"
#include "management/events/event_summary.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    RUN_GAP_MS = MINUTE_MS, /* Similar actions share a line unless they are further apart. */
    SAME_ACTION_MS = 5 * SECOND_MS, /* between the events that one acknowledgement logs */
};

static json_t *line_of(const struct shift *s, const json_t *event, int64_t time_ms)
{
    return json_pack("{s:I, s:s, s:o, s:s, s:s*}", "time-ms", (json_int_t)time_ms, "subject",
                     event_row_field(event, "user") ? event_row_field(event, "user") : "", "text",
                     event_summary(s->directory, event), "note", "", "mts-id",
                     event_row_field(event, "mts-id"));
}

/* ---- errors and warnings --------------------------------------------------------------------- */

static void count_warning(struct shift *s, const struct store_event *event)
{
    char group[EVENT_GROUP_MAX];
    const json_t *place;

    event_group_of(event, group);
    place = json_object_get(s->warning_places, group);
    if (place) {
        s->warning_counts[json_integer_value(place)]++;
    } else if (s->warnings.count == EVENT_BATCH_MAX) {
        s->is_cut[SHIFT_WARNINGS] = true;
    } else {
        json_object_set_new_nocheck(s->warning_places, group,
                                    json_integer((json_int_t)s->warnings.count));
        s->warning_counts[s->warnings.count] = 1;
        event_batch_add(&s->warnings, event);
    }
}

static void add_warning(struct shift *s, const struct store_event *last, json_int_t count)
{
    const struct event_mark mark = event_notes_mark(&s->warnings.notes, last);
    const bool is_open = !event_mark_covers(&mark, last);
    json_auto_t *event = event_row_plain(last);
    json_t *line = line_of(s, event, last->time_ms);

    json_object_update_new(line,
                           json_pack("{s:s, s:o, s:s, s:b}", "severity",
                                     last->severity == SEVERITY_WARNING ? "warning" : "critical",
                                     "subject", json_sprintf("%d × %lld", last->number, count),
                                     "note", is_open ? "open" : "acknowledged", "open", is_open));
    shift_add_line(s, SHIFT_WARNINGS, line);
}

/* ---- operators ------------------------------------------------------------------------------- */

/* These events name a user, but change nothing. */
static bool is_passive(int number)
{
    switch (number) {
    case EVENT_SUBMITTED:
    case EVENT_ADMIN_DENIED:
    case EVENT_SIGNED_IN:
    case EVENT_SIGN_IN_REFUSED:
    case EVENT_SIGNED_OUT:
    case EVENT_TOKEN_REFUSED:
    case EVENT_CONTENT_READ:
    case EVENT_HEADS_READ:
    case EVENT_SUBJECTS_SEARCHED:
    case EVENT_ARCHIVE_SEARCHED:
    case EVENT_AFTN_TEXTS_SEARCHED:
    case EVENT_PROTOCOL_TRACE_READ: return true;
    default: return false;
    }
}

/* A command on many messages logs an event for each. Returns true if an existing line counts the
 * event. Otherwise `line` will count the earlier ones. */
static bool continues_run(struct shift *s, int number, json_t *line)
{
    char key[EVENT_GROUP_MAX];
    const int64_t time_ms = x4_json_int(line, "time-ms");
    json_t *run;

    snprintf(key, sizeof(key), "%d %s", number, x4_json_text_or(line, "subject", ""));
    run = json_object_get(s->runs, key);
    if (!run || x4_json_int(run, "time-ms") - time_ms > RUN_GAP_MS) {
        json_object_set_new_nocheck(
            s->runs, key,
            json_pack("{s:O, s:I, s:i}", "line", line, "time-ms", (json_int_t)time_ms, "more", 0));
        return false;
    }
    control_count(run, "more", 1);
    json_object_set_new(run, "time-ms", json_integer(time_ms));
    json_object_set_new(json_object_get(run, "line"), "note",
                        json_sprintf("and %lld more", x4_json_int(run, "more")));
    return true;
}

/* The field "events" has the form "289 of DN up to #12", where the connector is optional. */
static json_t *name_events(const char *events)
{
    const char *connector = strstr(events, " of /");
    const char *name = connector ? conf_dn_leaf(connector) : NULL;
    const char *end = name ? strstr(name, " up to #") : NULL;
    const long number = strtol(events, NULL, 10);

    if (!end)
        return json_sprintf("event %ld", number);
    return json_sprintf("event %ld, %.*s", number, (int)(end - name), name);
}

static void add_action(struct shift *s, const struct store_event *stored)
{
    json_auto_t *event = event_row_plain(stored);
    json_auto_t *line = line_of(s, event, stored->time_ms);
    const json_t *fields = json_object_get(event, "fields");
    const char *alert = x4_json_text(fields, "matter"), *events = x4_json_text(fields, "events");
    const char *comment = x4_json_text_or(fields, "comment", "");
    const bool is_about_message =
        x4_json_text(fields, "mts-id") || json_object_get(fields, "entry");

    if (!x4_json_text(fields, "user") || x4_json_flag(fields, "collected"))
        return;
    if (alert || events) {
        json_array_append_new(alert ? s->alert_actions : s->event_actions,
                              json_pack("{s:O, s:s, s:o}", "line", line, "comment", comment,
                                        "about", alert ? json_string(alert) : name_events(events)));
    } else if (!is_about_message || !continues_run(s, stored->number, line)) {
        shift_add_line(s, SHIFT_ACTIONS, json_incref(line));
    }
}

/* Acknowledging an alert also acknowledges its events, with the same comment. */
static bool is_part_of_alert_action(const struct shift *s, const json_t *action)
{
    const json_t *line = json_object_get(action, "line");

    JSON_FOR(other, s->alert_actions) {
        const json_t *earlier = json_object_get(other, "line");
        const int64_t delay_ms = x4_json_int(line, "time-ms") - x4_json_int(earlier, "time-ms");

        if (delay_ms >= 0 && delay_ms <= SAME_ACTION_MS &&
            x4_json_text_is(earlier, "subject", x4_json_text_or(line, "subject", "")) &&
            x4_json_text_is(other, "comment", x4_json_text_or(action, "comment", "")))
            return true;
    }
    return false;
}

static void add_comment_or_action(struct shift *s, const json_t *action)
{
    json_t *line = json_object_get(action, "line");
    const bool has_comment = *x4_json_text_or(action, "comment", "") != '\0';

    if (has_comment) {
        json_object_set(line, "text", json_object_get(action, "comment"));
        json_object_set(line, "note", json_object_get(action, "about"));
    }
    shift_add_line(s, has_comment ? SHIFT_COMMENTS : SHIFT_ACTIONS, json_incref(line));
}

/* ---- all events ------------------------------------------------------------------------------ */

void shift_events_add(struct shift *s, const struct store_event *event)
{
    if (event->time_ms < s->from_ms || event->time_ms >= s->to_ms)
        return;
    if (event->severity >= SEVERITY_WARNING)
        count_warning(s, event);
    if (!is_passive(event->number) && slice_find(event->json, SLICE_LIT("\"user\"")))
        add_action(s, event);
}

int shift_events_end(struct shift *s, struct store *reader)
{
    const int error = event_batch_read_notes(&s->warnings, reader);

    for (size_t i = 0; !error && i < s->warnings.count; i++)
        add_warning(s, s->warnings.events[i], s->warning_counts[i]);
    JSON_FOR(action, s->event_actions) {
        if (!is_part_of_alert_action(s, action))
            add_comment_or_action(s, action);
    }
    JSON_FOR(action, s->alert_actions)
        add_comment_or_action(s, action);
    return error;
}
