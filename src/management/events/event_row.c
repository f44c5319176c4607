/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a stored event into the JSON that the API shows, with its acknowledgement and the advice
 * from the catalogue. It also answers the request for the catalogue. */
#include "management/events/event_row.h"

#include "base/json.h"
#include "management/common/handlers.h"
#include "management/events/event_summary.h"

static void add_notes(const struct store_event *event, const struct event_notes *notes,
                      int64_t now_ms, json_t *row)
{
    json_t *acknowledged = event_notes_acknowledgement(notes, event);
    json_t *taken = event_notes_latest(notes, event, EVENT_NOTE_TAKEN);
    const int64_t quiet_until_ms = event_notes_mark(notes, event).quiet_until_ms;

    if (acknowledged || taken)
        json_object_set(row, acknowledged ? "acknowledged" : "taken",
                        acknowledged ? acknowledged : taken);
    if (quiet_until_ms > now_ms)
        json_object_set_new(row, "quiet-until-ms", json_integer(quiet_until_ms));
}

/* One damaged event must neither end a list nor be missing from it. */
static json_t *damaged_row(const struct store_event *event)
{
    const struct event_entry *entry = event_find(event->number);

    return json_pack("{s:s, s:i, s:s, s:s, s:s, s:{}, s:s}", "time", "", "number", event->number,
                     "name", entry ? entry->name : "", "severity",
                     event_severity_name(entry ? entry->severity : SEVERITY_ERROR), "category",
                     entry ? event_category_name(entry->category) : "", "fields", "text",
                     "(the stored event is damaged)");
}

json_t *event_row_plain(const struct store_event *event)
{
    json_t *row = x4_json_parse(event->json);

    if (!json_is_object(row))
        x4_json_replace(&row, damaged_row(event));
    json_object_set_new(row, "seq", json_integer(event->seq));
    return row;
}

json_t *event_row(const struct directory *directory, const struct store_event *event,
                  const struct event_notes *notes, int64_t now_ms)
{
    const struct event_entry *entry = event_find(event->number);
    json_t *row = event_row_plain(event);
    const json_t *item = json_object_get(json_object_get(row, "fields"), "item");

    json_object_set_new(row, "time-ms", json_integer(event->time_ms));
    json_object_set_new(row, "summary", event_summary(directory, row));
    if (json_is_integer(item))
        json_object_set_new(row, "item-id", json_sprintf("%lld", json_integer_value(item)));
    if (entry && *entry->action)
        json_object_set_new(row, "action", json_string(entry->action));
    if (event->severity >= SEVERITY_WARNING)
        add_notes(event, notes, now_ms, row);
    return row;
}

const char *event_row_field(const json_t *row, const char *name)
{
    return x4_json_text(json_object_get(row, "fields"), name);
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
