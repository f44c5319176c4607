/* SPDX-License-Identifier: Apache-2.0 */
/* Creates an object's directory entry, with index keys for its addresses and for the recipients
 * that it refers to. */
#include "conf/directory/index/index.h"
#include "conf/directory/index/served.h"
#include "conf/schema/dependent.h"
#include "conf/schema/values.h"
#include "route/route.h"

#include <assert.h>
#include <stdlib.h>

static int compare_keys(const void *a, const void *b)
{
    return conf_dn_compare(((const struct index_key *)a)->text,
                           ((const struct index_key *)b)->text);
}

static bool add_space(struct key_list *index, const char *space, size_t n)
{
    if (!index->spaces && route_table_new(&index->spaces) != X4_OK)
        return false;
    return route_table_add(index->spaces, slice_str(space), 1, (uint32_t)n, NULL) == X4_OK;
}

static bool add_item(struct entry *entry, struct key_list *index, const json_t *value, size_t n)
{
    const struct conf_attribute *a = index->attribute;
    const char *text = conf_party_item(value, n);
    const json_t *space = json_object_get(json_array_get(value, n), "space");
    char *key;

    if (space && !add_space(index, json_string_value(space), n))
        return false;
    if (a->type == CONF_SENDERS && !conf_party_is_name(text))
        return add_space(index, text, 0);
    if (index != entry->addresses && conf_party_is_name(text))
        key = strdup(text);
    else
        key = conf_oraddr_key(text);
    if (key && index == entry->addresses)
        conf_address_key(key);
    if (key && index == entry->addresses && n == 0 && entry->object.class_->id != CONF_CONTACT)
        conf_hash_personal_name(entry, text, key);
    index->keys[index->count++] = (struct index_key){key, entry, a, a->type == CONF_RECIPIENTS};
    return key != NULL;
}

static bool add_index(struct entry *entry, const struct conf_attribute *a, const json_t *value)
{
    const size_t count = json_is_array(value) ? json_array_size(value) : 1;
    struct key_list *index = calloc(1, sizeof(*index) + count * sizeof(*index->keys));
    struct key_list **first = a->flags & CONF_UNIQUE ? &entry->addresses : &entry->parties;

    if (!index)
        return false;
    assert(!(a->flags & CONF_UNIQUE) || !entry->addresses);
    if (a->type == CONF_SENDERS)
        entry->marks |= CONF_MARK_SENDERS;
    index->attribute = a;
    index->next = *first;
    *first = index;
    for (size_t n = 0; n < count && conf_party_item(value, n); n++)
        if (!add_item(entry, index, value, n))
            return false;
    if (index != entry->addresses)
        qsort(index->keys, index->count, sizeof(*index->keys), compare_keys);
    return !index->spaces || route_table_seal(index->spaces) == X4_OK;
}

/* Indexes the attributes that refer to a recipient although they do not have a recipient type. An
 * invalid address gets no key and is rejected later. */
static void index_target(struct entry *entry)
{
    static const char *const names[CONF_CLASS_COUNT] = {
        [CONF_SERVER] = "dead-letter-mailbox",    [CONF_GATEWAY] = "postmaster",
        [CONF_AFTN_GATEWAY] = "control-position", [CONF_SWIM_GATEWAY] = "control-position",
        [CONF_AFTN_USER] = "or-address",          [CONF_ALIAS] = "or-address"};
    const struct conf_class *class_ = entry->object.class_;
    const char *name = names[class_->id];
    const char *text = name ? json_string_value(json_object_get(entry->json, name)) : NULL;
    const struct conf_attribute *a;
    char *key;

    if (!text)
        return;
    a = conf_attribute_find(class_, name);
    if (!a)
        return;
    key = a->type == CONF_DN ? strdup(text) : conf_oraddr_key(text);
    entry->target = (struct index_key){key, entry, a};
}

struct entry *conf_entry_new(const struct conf_object *like, json_t *json)
{
    const struct conf_class *class_ = like->class_;
    const size_t size = strlen(like->dn) + 1;
    struct entry *entry = json ? malloc(sizeof(*entry) + size) : NULL;

    if (!entry) {
        json_decref(json);
        return NULL;
    }
    *entry = (struct entry){
        {entry->dn, class_, json, NULL, like->fallback, like->revision}, .refs = 1, .json = json};
    memcpy(entry->dn, like->dn, size);
    entry->object.fallback = entry->fallback = conf_dependent_defaults(&entry->object);
    if (!entry->fallback || !conf_hash_names(entry)) {
        conf_entry_unref(entry);
        return NULL;
    }
    for (const struct conf_attribute *a = class_->attributes;
         a < class_->attributes + class_->count; a++) {
        const bool has_keys = (a->flags & CONF_UNIQUE) || conf_type_names_parties(a->type);
        const json_t *value = has_keys ? json_object_get(json, a->name) : NULL;

        if (value && !add_index(entry, a, value)) {
            conf_entry_unref(entry);
            return NULL;
        }
    }
    index_target(entry);
    entry->marks |= 1u << class_->id;
    if (conf_served_by(&entry->object))
        entry->marks |= CONF_MARK_SERVED;
    if (class_->id == CONF_MAILBOX && conf_enum(&entry->object, "access") != CONF_ACCESS_NONE)
        entry->marks |= CONF_MARK_ACCESS;
    if (class_->id == CONF_CONNECTOR && conf_aftn_is_air_traffic(json))
        entry->marks |= CONF_MARK_AIR_TRAFFIC;
    return entry;
}
