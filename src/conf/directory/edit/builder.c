/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a new snapshot from the one before and the objects of a document. */
#include "base/json.h"
#include "conf/directory/check/check.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/served.h"
#include "conf/directory/index/typed_address.h"
#include "conf/schema/values.h"

#include <assert.h>
#include <stdlib.h>

static int compare_built(const void *a, const void *b)
{
    const struct built *x = a, *y = b;
    int order = conf_dn_compare(x->entry->dn, y->entry->dn);

    return order ? order : (x->order > y->order) - (x->order < y->order);
}

/* Sorts the objects, and refuses duplicates. */
static void put_in_order(struct builder *b, struct conf_errors *errors)
{
    if (b->count > 1)
        qsort(b->items, b->count, sizeof(*b->items), compare_built);
    for (size_t i = 1; i < b->count; i++) {
        const struct entry *entry = b->items[i].entry;

        if (conf_dn_equal(b->items[i - 1].entry->dn, entry->dn)) {
            struct conf_spot spot = {errors, entry->where, b->items[i - 1].entry->dn, NULL};

            conf_error_add(&spot, "duplicate object");
        }
    }
}

static void take_over(struct builder *b)
{
    const struct conf_object *old =
        b->replaces ? directory_next(b->from, CONF_CLASS_COUNT, NULL) : NULL;
    struct buf changes;

    buf_init(&changes, SIZE_MAX / 2);
    for (const struct built *item = b->items; item < b->items + b->count; item++) {
        for (int order; old && (order = conf_dn_compare(old->dn, item->entry->dn)) <= 0;) {
            if (order < 0)
                sorted_note(&changes, conf_entry_of(old), true);
            old = directory_next(b->from, CONF_CLASS_COUNT, old);
        }
        if (item->state != BUILT_SAME)
            sorted_note(&changes, item->entry, item->state == BUILT_GONE);
        if (item->state == BUILT_NEW)
            b->failed |= conf_note_added_name(b->from, b->directory, &item->entry->object) != X4_OK;
    }
    for (; old; old = directory_next(b->from, CONF_CLASS_COUNT, old))
        sorted_note(&changes, conf_entry_of(old), true);
    b->failed |= sorted_change(&b->from->objects, &changes, &b->directory->objects) != X4_OK;
}

/* ---- what objects have from others ----------------------------------------------------------- */

/* Returns the entry that is to take the place of this one, or NULL. It may complete a new entry as
 * it is, but an existing one belongs to older snapshots too, and so it needs a copy. */
typedef struct entry *link_fn(struct builder *b, struct entry *entry, bool is_new);

/* Takes over json. */
static struct entry *copy_of(struct builder *b, const struct entry *entry, json_t *json)
{
    struct entry *copy = conf_entry_new(&entry->object, json);

    b->failed |= !copy;
    return copy;
}

static void link_new(struct builder *b, enum conf_class_id id, link_fn *link)
{
    for (const struct built *item = b->items; !b->failed && item < b->items + b->count; item++)
        if (item->state == BUILT_NEW && item->entry->object.class_->id == id)
            link(b, item->entry, true);
}

static void link_all(struct builder *b, unsigned marks, link_fn *link)
{
    struct sorted old = b->directory->objects;
    const struct conf_object *o = NULL;
    struct entry *copies = NULL, *copy;
    struct buf changes;

    buf_init(&changes, SIZE_MAX / 2);
    while (!b->failed && (o = directory_next_of(b->directory, marks, o))) {
        if ((copy = link(b, conf_entry_of(o), false))) {
            assert(copy->refs == 1);
            sorted_note(&changes, copy, false);
            copy->next = copies;
            copies = copy;
        }
    }
    if (!copies)
        return;
    b->failed |= sorted_change(&old, &changes, &b->directory->objects) != X4_OK;
    sorted_free(&old);
    while ((copy = copies)) {
        copies = copy->next;
        conf_entry_unref(copy);
    }
}

static struct entry *link_defaults(struct builder *b, struct entry *entry, bool is_new)
{
    const struct conf_object *defaults = conf_site_defaults(b->directory, &entry->object);

    if (entry->object.defaults == defaults ||
        (!is_new && !(entry = copy_of(b, entry, json_incref(entry->json)))))
        return NULL;
    assert(!entry->object.defaults);
    entry->object.defaults = defaults;
    conf_entry_ref(conf_entry_of(defaults));
    return entry;
}

/* An originator's address is the one that a gateway gives to the person's own mail, so restrictions
 * recognise the contact by it. NULL after an error was added. */
static json_t *read_target(const struct builder *b, const struct entry *contact,
                           struct conf_meant *out)
{
    const struct conf_spot spot = conf_spot_of(&contact->object, "target", b->errors);
    const struct conf_typed target = {conf_str(&contact->object, "target"), ADDRESS_ORIGINATOR,
                                      .is_address = true};
    char why[CONF_WHY];

    *out = (struct conf_meant){.address = target.text};
    if (conf_is_oraddr(target.text, why))
        return json_incref(json_object_get(contact->json, "target"));
    if (conf_typed_kind(target.text) == CONF_TYPED_INTERNET)
        return conf_meant_value(b->directory, target, &spot, out);
    if (strchr(target.text, '='))
        conf_error_add(&spot, "'%.100s' is not an O/R address: %s", target.text, why);
    else
        conf_error_add(&spot,
                       "'%.100s' is neither an Internet address such as carol@example.org nor an "
                       "O/R address such as S=Dupont; P=BISTRO; A= ; C=FR",
                       target.text);
    return NULL;
}

/* A contact's target may be an Internet address, whose O/R address depends on the aliases and
 * mappings of a gateway. So it is mapped here once, and again when these change, and no message
 * waits for that. A change that would leave a contact without an address is refused. */
static struct entry *link_target(struct builder *b, struct entry *entry, bool is_new)
{
    struct conf_meant meant;
    json_t *address = is_new || entry->is_mapped ? read_target(b, entry, &meant) : NULL;

    if (!address)
        return NULL;
    if (!is_new)
        entry = strcmp(meant.address, entry->address) == 0
                    ? NULL
                    : copy_of(b, entry, json_incref(entry->json));
    if (entry) {
        assert(!entry->address);
        entry->address = strdup(meant.address);
        entry->is_mapped = meant.gateway != NULL;
        entry->target = (struct index_key){conf_oraddr_key(meant.address), entry,
                                           conf_attribute_find(entry->object.class_, "target"),
                                           .is_member = true};
        b->failed |= !entry->address || !entry->target.text;
    }
    if (entry && !b->failed) {
        conf_hash_personal_name(entry, entry->address, entry->target.text);
        if (is_new)
            sorted_rehash(&b->directory->objects, entry);
    }
    json_decref(address);
    return entry;
}

/* A gateway that names no connector keeps the one that it had, or else gets the implied one. What
 * is loaded must not depend on the snapshot before, or the nodes of a cluster could differ. */
static struct entry *link_connector(struct builder *b, struct entry *entry, bool is_new)
{
    const struct conf_object *o = &entry->object;
    const struct conf_object *old = b->is_loading ? NULL : directory_find(b->from, o->dn);
    const char *dn = old ? x4_json_text(old->json, "connector") : NULL;

    (void)is_new;
    if (!conf_is_gateway(o->class_) || conf_str(o, "connector"))
        return NULL;
    if (!dn || !directory_find(b->directory, dn))
        dn = conf_implied_connector(b->directory, o);
    if (!dn || !(entry = copy_of(b, entry, json_deep_copy(o->json))))
        return NULL;
    b->failed |= json_object_set_new(entry->json, "connector", json_string(dn)) != 0;
    if (old && json_equal(old->json, entry->json))
        entry->object.revision = old->revision;
    return entry;
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void build_indexes(struct builder *b, enum conf_index_id id, enum conf_index_id end)
{
    for (; !b->failed && id < end; id++)
        b->failed = conf_build_index(id, b->from, b->directory, b->errors) != X4_OK;
}

static bool touches_defaults(const struct builder *b)
{
    for (size_t i = 0; i < b->count; i++)
        if (b->items[i].entry->object.class_->id == CONF_MTA_DEFAULTS)
            return true;
    return b->replaces;
}

void conf_build(struct builder *b)
{
    assert(directory_size(b->directory) == 0);
    put_in_order(b, b->errors);
    if (b->errors->count > 0)
        return;
    take_over(b);
    link_new(b, CONF_CONNECTOR, link_defaults);
    if (touches_defaults(b))
        link_all(b, 1u << CONF_CONNECTOR, link_defaults);
    build_indexes(b, INDEX_GATEWAYS, INDEX_ADDRESSES);
    if (b->errors->count == 0) { /* a gateway that is wrong may have no map */
        /* The old contacts come first, so that no new one is mapped twice. */
        if (b->directory->indexes[INDEX_GATEWAYS] != b->from->indexes[INDEX_GATEWAYS])
            link_all(b, 1u << CONF_CONTACT, link_target);
        link_new(b, CONF_CONTACT, link_target);
    }
    if (!b->failed)
        conf_check_changes(b->from, b->directory, b->errors);
    build_indexes(b, INDEX_ADDRESSES, INDEXES);
    if (b->errors->count == 0)
        link_all(b, CONF_MARK_SERVED, link_connector);
}
