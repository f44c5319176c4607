/* SPDX-License-Identifier: Apache-2.0 */
/* Walks backward through the configuration history. Each revision that was not made by applying a
 * configuration file is checked to see whether the new file would undo it. */
#include "management/config/later_edits.h"

#include "management/common/task.h"
#include "mta/core/notes.h"

/* A revision with more parts is an import of many thousands of objects. Such revisions are skipped,
 * because reading them would add seconds each time a file is applied. */
enum { PARTS_MAX = 64 };

void later_edits_init(struct later_edits *edits, const struct control *c,
                      const struct admin_change *change, struct impact *impact)
{
    *edits = (struct later_edits){
        .impact = impact, .difference = change->diff, .removes_unnamed = change->removes_unnamed};
    revision_reader_init(&edits->reader, c, true);
    edits->reverts = change->reverts;
    edits->next = change->is_file ? edits->reader.head.revision : 0;
}

void later_edits_free(struct later_edits *edits)
{
    revision_reader_free(&edits->reader);
}

/* A record without "by-file" may come from a file, and is passed over too. */
static int read_revision(struct later_edits *edits)
{
    struct admin_difference d = {.changes = NULL};
    json_t *record;
    int error = revision_find(&edits->reader, edits->next, &record, &d);
    const bool is_edit =
        json_is_false(json_object_get(record, "by-file")) && d.end - d.next <= PARTS_MAX;

    if (is_edit && edits->difference) {
        impact_begin_history(edits->impact, edits->difference, edits->removes_unnamed);
        edits->difference = NULL;
    }
    while (!error && is_edit && d.next < d.end) {
        error = revision_read_part(&edits->reader, &d);
        impact_check_revision(edits->impact, record, d.changes);
    }
    edits->next = error ? 0 : d.revision - 1;
    json_decref(d.changes);
    json_decref(record);
    return error;
}

static int read_erasures(struct later_edits *edits, struct store *store)
{
    json_t *notes, *note;
    const int error =
        mta_notes_scan(store, (struct store_note_range){.topic = ERASED_TOPIC}, &notes);
    const char *key;

    json_object_foreach(notes, key, note)
    {
        if (x4_json_int(note, "revision") >= edits->reverts)
            impact_check_erased(edits->impact, edits->difference, x4_json_text_or(note, "dn", "/"));
    }
    json_decref(notes);
    edits->reverts = 0;
    return error;
}

int later_edits_read(struct later_edits *edits, struct store *store)
{
    int error = edits->reverts ? read_erasures(edits, store) : X4_OK;

    edits->reader.store = store;
    edits->reader.work = 0;
    while (!later_edits_are_read(edits) && edits->reader.work < REVISION_BATCH_SIZE)
        error = read_revision(edits);
    return control_is_unanswered(error) ? error : X4_OK;
}
