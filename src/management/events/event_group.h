/* SPDX-License-Identifier: Apache-2.0 */
/* Events with the same number and connector form a group. Operators acknowledge a group up to one
 * of its events, so an acknowledgement is one note (a small value in the store) however many events
 * it covers. The functions find an event's group, write the notes that acknowledge, silence or take
 * a group, and read those notes for many events at once. */
#pragma once

#include "management/common/common.h"

/* A group is known by a text: the number in five digits, a blank, and the connector as it is
 * written in the event's JSON. Distress has the MTS identifier in its place, so that confirming one
 * message never confirms another. */
enum { EVENT_GROUP_MAX = 2 * EVENT_VALUE_MAX };
void event_group_name(int number, struct slice subject, char group[EVENT_GROUP_MAX]);
void event_group_of(const struct store_event *event, char group[EVENT_GROUP_MAX]);

enum event_note {
    EVENT_NOTE_ACKNOWLEDGED, /* {user, time-ms, comment, up-to}: one for each acknowledgement */
    EVENT_NOTE_QUIET,        /* {user, time-ms, comment, quiet-until-ms} */
    EVENT_NOTE_TAKEN,        /* {user, time-ms, comment} */
};

/* Adds a note about the group to the transaction, and takes the reference. The store keeps the note
 * until until_ms. */
void event_group_put(struct store_txn *txn, const char *group, enum event_note kind, json_t *note,
                     int64_t until_ms);
void event_group_give_back(struct store_txn *txn, const char *group);

/* Says which events of a group count as acknowledged: those up to the sequence number up_to, and
 * those that happened before quiet_until_ms. */
struct event_mark {
    int64_t up_to;
    int64_t quiet_until_ms;
};
bool event_mark_covers(const struct event_mark *mark, const struct store_event *event);

/* The notes about some events, which are read together. Begin with zeros. */
struct event_notes {
    bool for_rows; /* Also find the note that has acknowledged each event. */
    json_t *by_group, *by_seq;
};
/* Reads the notes about these events, for the functions below. Their results are borrowed, and NULL
 * if there is no such note. */
int event_notes_read(struct event_notes *notes, struct store *store,
                     const struct store_event *const *events, size_t count);
json_t *event_notes_latest(const struct event_notes *notes, const struct store_event *event,
                           enum event_note kind);
struct event_mark event_notes_mark(const struct event_notes *notes,
                                   const struct store_event *event);
json_t *event_notes_acknowledgement(const struct event_notes *notes,
                                    const struct store_event *event);
void event_notes_clear(struct event_notes *notes);
