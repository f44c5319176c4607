/* SPDX-License-Identifier: Apache-2.0 */
/* Writes JSON values as notes, which are small values in the store under a topic and a key, and
 * loads all notes of a topic when the MTA starts. */
#include "mta/core/notes.h"

#include "base/json.h"
#include "conf/document/document.h"

void mta_note_put(struct store_txn *txn, struct slice topic, struct slice key, int64_t until_ms,
                  json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);

    if (text)
        store_put_note(txn, &(struct store_note){topic, key, until_ms, slice_str(text)});
    else
        store_fail(txn, X4_ENOMEM);
    conf_json_text_free(text);
    json_decref(value);
}

struct loading {
    struct mta *mta;
    void (*each)(struct mta *mta, struct slice json);
};

static bool load_note(void *ctx, const struct store_note *note)
{
    const struct loading *l = ctx;

    l->each(l->mta, note->json);
    return true;
}

int mta_notes_load(struct mta *mta, struct slice topic,
                   void (*each)(struct mta *mta, struct slice json))
{
    const int error = store_scan_notes(mta_store(mta), &(struct store_note_range){.topic = topic},
                                       load_note, &(struct loading){mta, each});

    return error == X4_ENOTFOUND ? X4_OK : error;
}

static bool parse_note(void *out, const struct store_note *note)
{
    *(json_t **)out = x4_json_parse(note->json);
    return false;
}

int mta_note_read(struct store *reader, struct slice topic, struct slice key, json_t **out)
{
    const struct store_note_range range = {topic, key, key, false};
    json_t *value = json_null();
    const int error = store_scan_notes(reader, &range, parse_note, &value);

    *out = json_is_null(value) ? NULL : value;
    return value ? error : X4_ENOMEM;
}
