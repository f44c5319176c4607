/* SPDX-License-Identifier: Apache-2.0 */
#include "control/event_row.h"

#include "base/error.h"
#include "control/internal.h"
#include "control/roster.h"

#include <inttypes.h>

static void add_notes(struct control *c, const struct store_event *event, json_t *row)
{
    struct store *store = control_store(c);
    json_t *note = event_acknowledgement(store, event);
    const char *name = note ? "acknowledged" : "taken";
    char group[EVENT_GROUP_MAX];
    int64_t quiet_until_ms;

    event_group_of(event, group);
    if (!note)
        note = event_group_note(store, group, EVENT_NOTE_TAKEN);
    if (note)
        json_object_set_new(row, name, note);
    quiet_until_ms = event_group_mark(store, group).quiet_until_ms;
    if (quiet_until_ms > mta_wall(c->p.mta))
        json_object_set_new(row, "quiet-until-ms", json_integer(quiet_until_ms));
}

json_t *event_row(struct control *c, const struct store_event *event)
{
    const struct event_entry *entry = event_find(event->number);
    json_t *row = json_loadb((const char *)event->json.p, event->json.len, JSON_ALLOW_NUL, NULL);
    const json_t *item = json_object_get(json_object_get(row, "fields"), "item");

    json_object_set_new(row, "seq", json_integer(event->seq));
    json_object_set_new(row, "time-ms", json_integer(event->time_ms));
    if (json_is_integer(item))
        json_object_set_new(row, "item-id", json_sprintf("%lld", json_integer_value(item)));
    if (entry && *entry->action)
        json_object_set_new(row, "action", json_string(entry->action));
    if (event->severity >= SEVERITY_WARNING)
        add_notes(c, event, row);
    return row;
}

struct wanted {
    struct control *c;
    int64_t seq;
    char *group;
    json_t *row;
};

static bool take_event(void *ctx, const struct store_event *event)
{
    struct wanted *w = ctx;

    if (event->seq == w->seq)
        w->row = event_row(w->c, event);
    if (w->group)
        event_group_of(event, w->group);
    return false;
}

json_t *event_row_at(struct control *c, int64_t seq, char *group)
{
    struct wanted w = {.c = c, .seq = seq};

    w.group = group;
    if (seq > 0)
        (void)store_scan_events(control_store(c), seq - 1, 0, take_event, &w);
    return w.row;
}

const char *event_row_field(const json_t *row, const char *name)
{
    return json_string_value(json_object_get(json_object_get(row, "fields"), name));
}

void control_event_show(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    json_t *row = event_row_at(ctx, query->id, NULL);

    if (row)
        admin_reply_json(reply, row);
    else if (!control_store_answers(ctx))
        admin_reply_error(reply, X4_EBUSY, "the store cannot be read");
    else
        admin_reply_error(reply, X4_ENOTFOUND, "the store has no event #%" PRId64, query->id);
}

void control_event_catalogue(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    size_t count;
    const struct event_entry *entries = event_catalogue(&count);
    json_t *list = json_array();

    (void)ctx;
    (void)query;
    for (const struct event_entry *e = entries; e < entries + count; e++)
        json_array_append_new(list, json_pack("{s:i, s:s, s:s, s:s, s:s, s:s*}", "number",
                                              e->number, "name", e->name, "severity",
                                              event_severity_name(e->severity), "category",
                                              event_category_name(e->category), "text", e->text,
                                              "action", *e->action ? e->action : NULL));
    admin_reply_json(reply, list);
}
