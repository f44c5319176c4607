/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the notes of a topic from the store as JSON values. */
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
