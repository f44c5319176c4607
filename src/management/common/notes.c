/* SPDX-License-Identifier: Apache-2.0 */
/* A note is a small value that the store keeps under a topic and a key. This file reads all notes
 * of one topic and parses them into one JSON object, for callers that need them all at once. */
#include "management/common/notes.h"

static bool take_note(void *by_key, const struct store_note *note)
{
    json_object_setn_new_nocheck(by_key, (const char *)note->key.p, note->key.len,
                                 x4_json_parse(note->json));
    return true;
}

int control_read_notes(struct store *reader, const char *topic, json_t *by_key)
{
    return store_scan_notes(reader, &(struct store_note_range){.topic = slice_str(topic)},
                            take_note, by_key);
}
