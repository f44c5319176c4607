/* SPDX-License-Identifier: Apache-2.0 */
/* Formats and parses mailbox cursors, and stores the generations of mailboxes (cursor.h). A
 * generation combines the mailbox's identity, a note about the last move into the mailbox, and the
 * floor of the sequence numbers, which every restore or loss of commits raises. */
#include "management/mailbox/cursor.h"

#include "base/hash.h"
#include "base/scan.h"
#include "conf/directory/former_names.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "mta/core/notes.h"
#include "os/clock/clock.h"
#include "store/deliver.h"
#include "store/numbered.h"

#include <inttypes.h>

#define TOPIC           SLICE_LIT("moved-in")
#define COLLECTED_TOPIC SLICE_LIT("collected")

enum { ID_DIGITS = 19, KEY_TEXT = 17 };

bool mailbox_cursor_parse(const char *text, struct mailbox_cursor *out)
{
    struct slice rest = slice_str(text);
    uint8_t generation[sizeof(out->generation)];
    uint64_t after = 0;

    if (!scan_number(&rest, ID_DIGITS, &after) || after > INT64_MAX || !scan_skip(&rest, "-"))
        return false;
    if (rest.len != 2 * sizeof(generation) || !scan_hex(rest, generation))
        return false;
    out->after = (int64_t)after;
    out->generation = slice_big_endian(slice_make(generation, sizeof(generation)));
    return true;
}

json_t *mailbox_cursor_json(struct mailbox_cursor cursor)
{
    return json_sprintf("%" PRId64 "-%016" PRIx64, cursor.after, cursor.generation);
}

/* The key survives a rename. It is a hash, because the note outlives the erasure of a person. */
static struct slice note_key(const struct directory *directory, const char *dn, char key[KEY_TEXT])
{
    snprintf(key, KEY_TEXT, "%016" PRIx64,
             hash_caseless(HASH_START, slice_str(directory_lasting_name(directory, dn))));
    return slice_str(key);
}

int mailbox_read_generation(struct store *reader, const struct directory *directory, const char *dn,
                            uint64_t *generation)
{
    char text[KEY_TEXT];
    const struct slice key = note_key(directory, dn, text);
    json_t *note = NULL;
    struct store_unnumbered floor;
    int error = store_find_unnumbered(reader, SLICE_LIT(""), &floor);

    if (error)
        return error;
    error = mta_note_read(reader, TOPIC, key, &note);
    *generation = hash_unit(hash_octets(HASH_START, key), (uint64_t)x4_json_int(note, "move"));
    *generation = hash_unit(*generation, (uint64_t)floor.counter.last_number);
    json_decref(note);
    return error;
}

void mailbox_move_in(struct store_txn *txn, const struct directory *directory, struct slice from,
                     const char *dn)
{
    const uint64_t move = hash_unit(hash_octets(HASH_START, from), (uint64_t)clock_wall_ms());
    char key[KEY_TEXT];

    store_move_deliveries(txn, from, slice_str(dn));
    mta_note_put(txn, TOPIC, note_key(directory, dn, key), INT64_MAX,
                 json_pack("{s:I}", "move", (json_int_t)move));
}

void mailbox_note_collected(struct control *c, const struct conf_object *mailbox,
                            struct mailbox_cursor cursor)
{
    char key[KEY_TEXT];

    if (!cursor.after)
        return;
    if (!c->unsaved_cursors)
        c->unsaved_cursors = json_object();
    note_key(mta_directory(control_mta(c)), mailbox->dn, key);
    json_object_set_new(c->unsaved_cursors, key,
                        json_pack("{s:o}", "cursor", mailbox_cursor_json(cursor)));
}

void mailbox_save_collected(struct control *c)
{
    if (control_commits_wait(c))
        return;
    JSON_FOR_MEMBER(key, note, c->unsaved_cursors)
        mta_note_save(control_mta(c), COLLECTED_TOPIC, slice_str(key), INT64_MAX,
                      json_incref(note));
    json_object_clear(c->unsaved_cursors);
}

int mailbox_read_collected(struct store *reader, const struct directory *directory, const char *dn,
                           int64_t *after)
{
    char key[KEY_TEXT];
    struct mailbox_cursor cursor;
    uint64_t generation = 0;
    json_t *note = NULL;
    int error = mta_note_read(reader, COLLECTED_TOPIC, note_key(directory, dn, key), &note);
    const bool has_cursor = mailbox_cursor_parse(x4_json_text_or(note, "cursor", ""), &cursor);

    json_decref(note);
    *after = 0;
    if (!has_cursor)
        return error;
    error = mailbox_read_generation(reader, directory, dn, &generation);
    if (!error && generation == cursor.generation)
        *after = cursor.after;
    return error;
}
