/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes entries whose keys have changed, as happens when a directory is reloaded from an
 * export. By their keys alone, all these people would have left, and as many would have joined.
 *
 * The objects that have just lost their row are paired with the rows that have no object. The
 * import is then repeated with the new keys. A wrong pair would give somebody another person's
 * mail, so a pair must be unambiguous, and the operator has to confirm the sync. */
#include "conf/sheet/import.h"

#include "base/hash.h"
#include "base/json.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/values.h"

#include <inttypes.h>
#include <stdlib.h>

/* A single recreated entry may well be a new person with the name of somebody who has left. */
enum { RELOAD_ENTRIES = 2 };

/* What is known about an object or a row, apart from its key. */
struct traits {
    const struct conf_class *class_;
    const char *name, *display_name;
    /* A recipient's primary O/R address, an alias's Internet address, or an account's ldap-dn */
    const char *address;
};

enum { NAME = 1, DISPLAY_NAME = 2, ADDRESS = 4 };

/* The traits that must agree, best evidence first. The name alone is not enough, because an object
 * keeps its name when its entry is renamed, and another entry may have that name by now. The
 * same goes for a generated address, whereas every sync updates the display name. */
static const unsigned comparisons[] = {NAME | DISPLAY_NAME | ADDRESS, NAME | DISPLAY_NAME,
                                       DISPLAY_NAME | ADDRESS, DISPLAY_NAME, NAME | ADDRESS};

struct pairing {
    struct import *im;
    json_t *orphans;   /* DNs of the objects that have just lost their row */
    json_t *used_keys; /* set of the new keys that have been paired */
    size_t at_stake;   /* pairs whose object could not simply be replaced by a new one */
};

/* Returns a string that is equal for equal traits, or NULL if a required trait is missing. */
static json_t *fingerprint(struct traits t, unsigned compared)
{
    const bool has_or_address = CONF_RECIPIENT_CLASSES & 1u << t.class_->id;
    char name[CONF_DN_MAX + 1] = "";
    uint64_t address = 0; /* a hash, because the key of an O/R address need not be UTF-8 */

    if (t.class_->id == CONF_ALIAS)
        compared = ADDRESS;
    if (compared == DISPLAY_NAME && !*t.display_name)
        return NULL;
    if (compared & ADDRESS && !t.address)
        return NULL;
    if (compared & NAME)
        conf_dn_key(slice_str(t.name), name);
    if (compared & ADDRESS) {
        char *key = has_or_address ? conf_oraddr_key(t.address) : NULL;

        address = hash_caseless(HASH_START, slice_str(key ? key : t.address));
        free(key);
    }
    return json_sprintf("%s\n%s\n%s\n%" PRIx64, t.class_->name, name,
                        compared & DISPLAY_NAME ? t.display_name : "", address);
}

static json_t *fingerprint_of_object(const struct conf_object *o, unsigned compared)
{
    struct traits t = {o->class_, conf_dn_leaf(o->dn), x4_json_text_or(o->json, "display-name", ""),
                       conf_recipient_address(o)};

    if (!t.address)
        t.address = conf_str(o, o->class_->id == CONF_ALIAS ? "internet-address" : "ldap-dn");
    return fingerprint(t, compared);
}

/* An invalid row has no attributes, but its object must be kept all the same. */
static const char *display_name_of(const struct import *im, const struct row *row)
{
    const char *cell =
        row_cell(im, row, sheet_column(&im->header, SHEET_ATTRIBUTE, "display-name"));

    if (row->json)
        return x4_json_text_or(row->json, "display-name", "");
    return cell && !cell_clears_attribute(cell) ? cell : "";
}

static json_t *fingerprint_of_row(struct import *im, const struct row *row, unsigned compared)
{
    struct traits t = {row->class_, row_text(im, row, SHEET_NAME), display_name_of(im, row),
                       row_main_address(row)};
    json_t *generated = NULL;
    json_t *result;

    if (row->class_->id == CONF_ALIAS) {
        t.address = conf_party_item(row->internet, 0);
    } else if (row->class_->id == CONF_ACCOUNT) {
        t.address = x4_json_text(row->json, "ldap-dn");
    } else if (!t.address && t.name && compared & ADDRESS) {
        const struct conf_person person = row_person(im, row);

        generated = conf_naming_addresses(&im->naming, row->class_, &person, NULL);
        t.address = conf_party_item(generated, 0);
    }
    /* An entry with another name that also states another address is a namesake. */
    result = compared == DISPLAY_NAME && t.address ? NULL : fingerprint(t, compared);
    json_decref(generated);
    return result;
}

/* Maps a fingerprint to a position, or to null if it occurs twice. Takes ownership of `print`. */
static void index_fingerprint(struct import *im, json_t *index, json_t *print, size_t position)
{
    const char *key = json_string_value(print);

    if (key)
        import_set(im, index, key,
                   json_object_get(index, key) ? json_null() : json_integer((json_int_t)position));
    json_decref(print);
}

static const struct conf_object *orphan_at(const struct pairing *p, size_t position)
{
    return directory_find(p->im->from, json_string_value(json_array_get(p->orphans, position)));
}

static bool is_object_paired(const struct import *im, const struct conf_object *o)
{
    return x4_json_text(im->new_keys, x4_json_text(o->json, "source")) != NULL;
}

static bool is_row_unpaired(const struct pairing *p, const struct row *row)
{
    if (row->is_keyless || !row->source || json_object_get(p->used_keys, row->source))
        return false;
    return !row->old && !source_alias_address(p->im, row);
}

/* All objects of an entry share its key, so one pair also links its aliases and its account. */
static void pair(struct pairing *p, const struct conf_object *o, const struct row *row)
{
    const enum conf_class_id id = o->class_->id;

    if (is_object_paired(p->im, o) || !is_row_unpaired(p, row))
        return;
    import_set(p->im, p->im->new_keys, conf_str(o, "source"), json_string(row->source));
    import_set(p->im, p->used_keys, row->source, json_true());
    if (id == CONF_MAILBOX || id == CONF_ACCOUNT || source_has_local_settings(o))
        p->at_stake++;
}

static void pair_by(struct pairing *p, unsigned compared)
{
    struct import *im = p->im;
    json_t *objects = json_object();
    json_t *rows = json_object();

    for (size_t i = 0; i < json_array_size(p->orphans); i++) {
        if (!is_object_paired(im, orphan_at(p, i)))
            index_fingerprint(im, objects, fingerprint_of_object(orphan_at(p, i), compared), i);
    }
    for (size_t i = 0; json_object_size(objects) && i < im->count; i++) {
        if (is_row_unpaired(p, &im->rows[i]))
            index_fingerprint(im, rows, fingerprint_of_row(im, &im->rows[i], compared), i);
    }
    JSON_FOR_MEMBER(print, row, rows) {
        const json_t *object = json_object_get(objects, print);

        if (json_is_integer(object) && json_is_integer(row))
            pair(p, orphan_at(p, (size_t)json_integer_value(object)),
                 &im->rows[json_integer_value(row)]);
    }
    json_decref(objects);
    json_decref(rows);
}

static bool is_alias_of_recipient(const struct import *im, const struct conf_object *o)
{
    return o->class_->id == CONF_ALIAS && conf_recipient_at(im->from, conf_str(o, "or-address"));
}

bool source_find_new_keys(struct import *im)
{
    struct pairing p = {im, json_array(), json_object()};
    const struct conf_object *o = NULL;

    while ((o = directory_next_of(im->from, SOURCE_CLASSES, o))) {
        if (source_key_has_vanished(im, o) && !is_alias_of_recipient(im, o))
            import_append(im, p.orphans, json_string(o->dn));
    }
    for (size_t i = 0; i < sizeof(comparisons) / sizeof(comparisons[0]); i++)
        pair_by(&p, comparisons[i]);
    json_decref(p.orphans);
    json_decref(p.used_keys);
    if (im->failed || p.at_stake < RELOAD_ENTRIES)
        json_object_clear(im->new_keys);
    return json_object_size(im->new_keys) > 0;
}

void source_store_new_keys(struct import *im)
{
    const struct conf_object *o = NULL;

    while (json_object_size(im->new_keys) && (o = directory_next_of(im->from, SOURCE_CLASSES, o))) {
        const struct row *row;
        const char *name;
        json_t *draft;

        if (!is_object_paired(im, o) || !source_keeps(im, o))
            continue;
        draft = conf_draft_of(im->objects, o);
        if (x4_json_text_is(draft, "source", conf_str(o, "source")))
            import_set(im, draft, "source",
                       json_incref(json_object_get(im->new_keys, conf_str(o, "source"))));
        row = o->class_->id == CONF_MAILBOX ? source_row_of(im, o) : NULL;
        name = row ? row_text(im, row, SHEET_NAME) : NULL;
        if (name && !conf_dn_equal(name, row->name)) {
            char both[2 * CONF_DN_MAX];

            snprintf(both, sizeof(both), "%s to %s", row->name, name);
            import_report_ignored(im, "These mailboxes are linked to entries with other names",
                                  both);
        }
    }
}
