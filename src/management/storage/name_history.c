/* SPDX-License-Identifier: Apache-2.0 */
/* Records and reads when a mailbox or connector was removed, or brought back by a revert, so that a
 * later one of the same name does not inherit its archived mail or its statistics (name_history.h).
 * Each such moment is a note (a small value in the store) with the key "DN|REVISION" and the JSON
 * {"dn", "time-ms", "removed" or "reverts": revision}. */
#include "management/storage/name_history.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "conf/directory/former_names.h"
#include "mta/core/notes.h"
#include "store/batch.h"

#include <inttypes.h>
#include <stdio.h>

#define TOPIC SLICE_LIT("namesakes")

enum { KEY_MAX = CONF_DN_MAX + sizeof("|9223372036854775807") };
static_assert((int)KEY_MAX <= (int)LIMIT_ORADDR_TEXT, "the store takes the key");

static struct slice key_of(const char *dn, int64_t revision, char key[KEY_MAX])
{
    snprintf(key, KEY_MAX, "%s|%019" PRId64, dn, revision);
    for (char *c = key; *c; c++)
        *c = (char)ascii_lower((uint8_t)*c);
    return slice_str(key);
}

void name_history_record(struct store_txn *txn, const struct admin_change *change, const char *dn,
                         bool is_removed)
{
    const int64_t revision = directory_revision(change->after);
    char key[KEY_MAX];

    if (!is_removed && !change->reverts)
        return;
    mta_note_put(txn, TOPIC, key_of(dn, revision, key), INT64_MAX,
                 json_pack("{s:s, s:I, s:I}", "dn", dn, "time-ms", (json_int_t)change->time_ms,
                           is_removed ? "removed" : "reverts",
                           (json_int_t)(is_removed ? revision : change->reverts)));
}

/* A note without "dn" has the DN only in its key, in lower case. */
static bool add_if_connector(void *dns, const struct store_note *note)
{
    char key[KEY_MAX], *end;

    snprintf(key, sizeof(key), "%.*s", SLICE_ARG(note->key));
    end = strrchr(key, '|');
    if (end && strstr(key, "/cn=configuration/")) {
        json_t *json = x4_json_parse(note->json);

        *end = '\0';
        json_object_update_missing_new(dns,
                                       json_pack("{s:s}", key, x4_json_text_or(json, "dn", key)));
        json_decref(json);
    }
    return true;
}

int name_history_add_connectors(struct store *store, json_t *dns)
{
    return store_scan_notes(store, &(struct store_note_range){.topic = TOPIC}, add_if_connector,
                            dns);
}

struct reading {
    json_t *history;
    size_t key_len; /* The key of a longer DN may lie in the range too. */
};

static void take_note_of(void *ctx, size_t index, const struct store_note *note)
{
    const struct reading *r = (struct reading *)ctx + index;

    if (note->key.len == r->key_len)
        json_array_append_new(r->history, x4_json_parse(note->json));
}

int name_history_read(struct store *store, const char *const *dns, size_t count, json_t *histories)
{
    struct store_notes_wanted wanted = {.most = INT64_MAX};
    struct store_note_range *ranges;
    struct reading *readings;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    wanted.ranges = ranges = arena_array(&arena, count, sizeof(*ranges));
    readings = arena_array(&arena, count, sizeof(*readings));
    error = ranges && readings ? X4_OK : X4_ENOMEM;
    for (size_t i = 0; i < count && !error; i++) {
        char *keys;

        if (json_object_get(histories, dns[i]))
            continue;
        keys = arena_array(&arena, 2, KEY_MAX);
        if (!keys || json_object_set_new(histories, dns[i], json_array())) {
            error = X4_ENOMEM;
            break;
        }
        ranges[wanted.count] = (struct store_note_range){TOPIC, key_of(dns[i], 0, keys),
                                                         key_of(dns[i], INT64_MAX, keys + KEY_MAX)};
        readings[wanted.count++] =
            (struct reading){json_object_get(histories, dns[i]), strlen(keys)};
    }
    if (!error)
        error = store_scan_note_ranges(store, &wanted, take_note_of, readings);
    arena_free(&arena);
    return error;
}

static int64_t member(const json_t *history, size_t i, const char *name)
{
    return x4_json_int(json_array_get(history, i), name);
}

int64_t name_history_removal(const json_t *history, int64_t time_ms)
{
    int64_t removal = 0;

    for (size_t i = 0; i < json_array_size(history); i++) {
        if (!removal && member(history, i, "time-ms") >= time_ms)
            removal = member(history, i, "removed");
        else if (member(history, i, "reverts") == removal)
            removal = 0;
    }
    return removal;
}

static int64_t time_of_removal(const json_t *history, int64_t revision)
{
    size_t i = 0;

    while (i < json_array_size(history) && member(history, i, "removed") != revision)
        i++;
    return member(history, i, "time-ms");
}

/* A rename has the note of a removal too. A record that is later than the last of these was made
 * while the rename was being committed. Revisions must grow, because a clock that was set back
 * could lead in a circle. */
struct name_holder name_history_follow(const struct directory *directory, const json_t *histories,
                                       const char *dn, int64_t time_ms)
{
    for (int64_t last = 0;;) {
        const json_t *history = json_object_get(histories, dn);
        const int64_t removal = name_history_removal(history, time_ms);
        const char *to = removal > last ? directory_renamed_in(directory, dn, removal) : NULL;

        if (!history)
            return (struct name_holder){dn, 0, true};
        if (removal <= last) {
            const struct conf_object *late = directory_successor(directory, dn);

            return (struct name_holder){late ? late->dn : dn, 0, false};
        }
        if (!to)
            return (struct name_holder){dn, removal, false};
        time_ms = time_of_removal(history, removal) + 1;
        last = removal;
        dn = to;
    }
}

/* Returns the first removal after a revision that has not been reverted, or 0. */
static int64_t removal_after(const json_t *history, int64_t revision)
{
    int64_t removal = 0;

    JSON_FOR(note, history) {
        if (!removal && x4_json_int(note, "removed") > revision)
            removal = x4_json_int(note, "removed");
        else if (x4_json_int(note, "reverts") == removal)
            removal = 0;
    }
    return removal;
}

struct name_holder name_history_since(const struct directory *directory, const json_t *histories,
                                      const char *dn, int64_t revision)
{
    for (;;) {
        const json_t *history = json_object_get(histories, dn);
        const int64_t removal = removal_after(history, revision);
        const char *to = removal ? directory_renamed_in(directory, dn, removal) : NULL;

        if (!to)
            return (struct name_holder){dn, removal, .is_unread = !history};
        revision = removal;
        dn = to;
    }
}

int64_t name_history_last_ms(const json_t *history)
{
    return member(history, json_array_size(history) - 1, "time-ms");
}
