/* SPDX-License-Identifier: Apache-2.0 */
#include "control/event_group.h"

#include "base/error.h"

#include <inttypes.h>
#include <stdio.h>

enum { KEY_MAX = EVENT_GROUP_MAX + 32 };

static const char *const topics[] = {
    [EVENT_NOTE_ACKNOWLEDGED] = "events-acknowledged",
    [EVENT_NOTE_QUIET] = "events-quiet",
    [EVENT_NOTE_TAKEN] = "events-taken",
};

/* Parsing would cost many times as much as reading the event. No text in it can imitate the
 * member, because its quotes are escaped. */
static struct slice connector_of(struct slice json)
{
    const struct slice member = SLICE_LIT("\"connector\":\"");
    const uint8_t *at = slice_find(json, member);
    size_t len = 0;

    if (!at)
        return SLICE_LIT("");
    json = slice_from(json, (size_t)(at - json.p) + member.len);
    while (len < json.len && json.p[len] != '"')
        len += json.p[len] == '\\' ? 2 : 1;
    return slice_sub(json, 0, len);
}

void event_group_of(const struct store_event *event, char group[EVENT_GROUP_MAX])
{
    const struct slice connector = connector_of(event->json);

    snprintf(group, EVENT_GROUP_MAX, "%05d %.*s", event->number, SLICE_ARG(connector));
}

/* No group contains a tab, so the keys of one group lie together. */
static struct slice key_of(const char *group, int64_t up_to, char key[KEY_MAX])
{
    snprintf(key, KEY_MAX, "%s\t%019" PRId64, group, up_to);
    return slice_str(key);
}

static bool take_note(void *ctx, const struct store_note *note)
{
    *(json_t **)ctx = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    return false;
}

/* The first note that reaches up to seq; with seq 0 the last one. */
static json_t *find_note(struct store *store, const char *group, enum event_note kind, int64_t seq)
{
    char first[KEY_MAX], last[KEY_MAX];
    const struct store_note_range range = {.topic = slice_str(topics[kind]),
                                           .first = key_of(group, seq, first),
                                           .last = key_of(group, INT64_MAX, last),
                                           .backward = seq == 0};
    json_t *note = NULL;

    /* If this fails, the events count as unacknowledged, which is the safe side. */
    (void)store_scan_notes(store, &range, take_note, (void *)&note);
    return note;
}

json_t *event_group_note(struct store *store, const char *group, enum event_note kind)
{
    return find_note(store, group, kind, 0);
}

static int64_t number_in(const json_t *note, const char *name)
{
    return json_integer_value(json_object_get(note, name));
}

int event_group_put(struct store_txn *txn, const struct event_group_change *change)
{
    char key[KEY_MAX];
    char *text = json_dumps(change->note, JSON_COMPACT);
    const struct store_note note = {
        .topic = slice_str(topics[change->kind]),
        .key = key_of(change->group, number_in(change->note, "up-to"), key),
        .until_ms = change->keep_until_ms,
        .json = slice_str(text)};

    json_decref(change->note);
    if (!text)
        return X4_ENOMEM;
    store_put_note(txn, &note);
    conf_json_text_free(text);
    return X4_OK;
}

void event_group_give_back(struct store_txn *txn, const char *group)
{
    char key[KEY_MAX];

    store_delete_note(txn, slice_str(topics[EVENT_NOTE_TAKEN]), key_of(group, 0, key));
}

struct event_mark event_group_mark(struct store *store, const char *group)
{
    json_t *acknowledged = event_group_note(store, group, EVENT_NOTE_ACKNOWLEDGED);
    json_t *quiet = event_group_note(store, group, EVENT_NOTE_QUIET);
    const struct event_mark mark = {number_in(acknowledged, "up-to"),
                                    number_in(quiet, "quiet-until-ms")};

    json_decref(acknowledged);
    json_decref(quiet);
    return mark;
}

bool event_mark_covers(const struct event_mark *mark, const struct store_event *event)
{
    return event->seq <= mark->up_to || event->time_ms < mark->quiet_until_ms;
}

json_t *event_acknowledgement(struct store *store, const struct store_event *event)
{
    char group[EVENT_GROUP_MAX];
    json_t *note;

    event_group_of(event, group);
    note = find_note(store, group, EVENT_NOTE_ACKNOWLEDGED, event->seq);
    if (note)
        return note;
    note = event_group_note(store, group, EVENT_NOTE_QUIET);
    if (event->time_ms < number_in(note, "quiet-until-ms"))
        return note;
    json_decref(note);
    return NULL;
}
