/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the rename history of DNs (former_names.h). Each record is stored as JSON, with these
 * optional members:
 *
 *     renames   [{revision, to}]: each time that an object with this DN was renamed
 *     former    the original spelling of the DN; removed when the DN is reused
 *     lasting   see directory_lasting_name() */
#include "conf/directory/former_names.h"

#include "base/json.h"
#include "conf/directory/conf_internal.h"

#include <assert.h>

/* ---- reading the records --------------------------------------------------------------------- */

json_t *directory_name_record(const struct directory *directory, const char *dn)
{
    char key[CONF_DN_MAX + 1];

    if (!json_object_size(directory->names))
        return NULL;
    conf_dn_key(slice_str(dn), key);
    return json_object_get(directory->names, key);
}

bool directory_was_renamed(const struct directory *directory, const char *dn)
{
    return json_object_get(directory_name_record(directory, dn), "renames") != NULL;
}

/* Returns the first rename of this DN after the given revision, or NULL. */
static const json_t *next_rename(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    const json_t *renames = json_object_get(directory_name_record(directory, dn), "renames");

    JSON_FOR(rename, renames)
        if (x4_json_int(rename, "revision") > revision)
            return rename;
    return NULL;
}

const char *directory_renamed_in(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    const json_t *step = next_rename(directory, dn, revision - 1);

    return x4_json_int(step, "revision") == revision ? x4_json_text(step, "to") : NULL;
}

/* The loop terminates because each step leads to a later revision. */
const char *directory_name_since(const struct directory *directory, const char *dn,
                                 int64_t revision)
{
    for (const json_t *step; (step = next_rename(directory, dn, revision));) {
        dn = x4_json_text_or(step, "to", "");
        revision = x4_json_int(step, "revision");
    }
    return dn;
}

const struct conf_object *directory_successor(const struct directory *directory, const char *dn)
{
    const json_t *record = directory_name_record(directory, dn);
    const json_t *renames = json_object_get(record, "renames");
    const json_t *last = json_array_get(renames, json_array_size(renames) - 1);

    if (!x4_json_text(record, "former"))
        return NULL;
    return directory_find(directory,
                          directory_name_since(directory, x4_json_text_or(last, "to", ""),
                                               x4_json_int(last, "revision")));
}

void directory_each_former_name(const struct directory *directory,
                                void (*each)(void *ctx, const char *dn,
                                             const struct conf_object *successor),
                                void *ctx)
{
    JSON_FOR_MEMBER(key, record, directory->names) {
        const struct conf_object *successor = directory_successor(directory, key);

        if (successor)
            each(ctx, x4_json_text(record, "former"), successor);
    }
}

const char *directory_lasting_name(const struct directory *directory, const char *dn)
{
    return x4_json_text_or(directory_name_record(directory, dn), "lasting", dn);
}

/* ---- writing the records --------------------------------------------------------------------- */

/* Returns a writable record in the new snapshot, copied so that the old snapshot is not affected.
 * Returns NULL if out of memory. */
static json_t *writable_record(const struct directory *before, struct directory *after,
                               const char *dn)
{
    const json_t *old = directory_name_record(after, dn);
    json_t *record = old ? json_deep_copy(old) : json_object();
    char key[CONF_DN_MAX + 1];

    assert(after->refs == 1);
    if (after->names == before->names)
        x4_json_replace(&after->names, before->names ? json_copy(before->names) : json_object());
    conf_dn_key(slice_str(dn), key);
    return json_object_set_new(after->names, key, record) == 0 ? record : NULL;
}

int conf_note_added_name(const struct directory *before, struct directory *after,
                         const struct conf_object *added)
{
    json_t *record, *lasting;

    if (!directory_name_record(before, added->dn) || directory_find(before, added->dn))
        return X4_OK;
    record = writable_record(before, after, added->dn);
    json_object_del(record, "former");
    lasting = json_sprintf("%s|%lld", added->dn, (long long)after->revision);
    return json_object_set_new(record, "lasting", lasting) ? X4_ENOMEM : X4_OK;
}

int conf_note_rename(const struct directory *before, struct directory *after,
                     const struct conf_object *object, const char *to)
{
    json_t *record = writable_record(before, after, object->dn);
    const json_int_t revision = after->revision;

    if (json_object_update_missing_new(record, json_pack("{s:[]}", "renames")) ||
        json_array_append_new(json_object_get(record, "renames"),
                              json_pack("{s:I, s:s}", "revision", revision, "to", to)) ||
        json_object_set_new(record, "former", json_string(object->dn)))
        return X4_ENOMEM;
    if (object->class_->id != CONF_CONNECTOR && object->class_->id != CONF_MAILBOX &&
        object->class_->id != CONF_RULE)
        return X4_OK;
    if (json_object_set_new(writable_record(before, after, to), "lasting",
                            json_string(directory_lasting_name(before, object->dn))))
        return X4_ENOMEM;
    return X4_OK;
}
