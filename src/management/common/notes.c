/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between JSON values and the notes in which the store keeps them. */
#include "management/common/notes.h"

#include "base/error.h"

void control_put_note(struct store_txn *txn, const char *topic, struct slice key, int64_t until_ms,
                      json_t *json)
{
    char *text = json_dumps(json, JSON_COMPACT | JSON_ENCODE_ANY);

    if (text)
        store_put_note(txn, &(struct store_note){slice_str(topic), key, until_ms, slice_str(text)});
    else
        store_fail(txn, X4_ENOMEM);
    conf_json_text_free(text);
    json_decref(json);
}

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
