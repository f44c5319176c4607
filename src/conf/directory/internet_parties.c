/* SPDX-License-Identifier: Apache-2.0 */
/* Lets people write an Internet address where the configuration asks for a recipient or a sender,
 * such as a member or a deputy. It is replaced by the O/R address that a gateway maps it to, before
 * the object is checked. So the directory itself has only names and O/R addresses. */
#include "base/limits.h"
#include "conf/directory/conf_internal.h"
#include "conf/directory/typed_address.h"

#include <string.h>

static bool is_internet(const json_t *item)
{
    const char *text = json_string_value(item);

    return text && strchr(text, '@') && conf_typed_kind(text) == CONF_TYPED_INTERNET;
}

/* An item of the type ASSIGNMENTS has its recipient in a member. */
static json_t *party_of(json_t *item)
{
    return json_is_object(item) ? json_object_get(item, "to") : item;
}

static bool has_internet_item(json_t *value)
{
    for (size_t i = 0; i < json_array_size(value); i++)
        if (is_internet(party_of(json_array_get(value, i))))
            return true;
    return is_internet(value);
}

/* Changes the text of the party in place. False: the item is to be left out. */
static bool map_party(const struct directory *mapping, const struct conf_spot *spot,
                      enum conf_type type, json_t *party)
{
    const struct conf_typed typed = {json_string_value(party),
                                     type == CONF_SENDERS ? ADDRESS_ORIGINATOR : ADDRESS_HEADING};
    struct conf_meant meant;
    struct arena arena;
    struct buf why;
    bool is_mapped;

    if (!is_internet(party))
        return true;
    if (!mapping)
        return false;
    if (conf_find_in_site(mapping, spot->dn, typed.text, NULL))
        return true; /* it is the name of an object */
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, CONF_ERROR_TEXT);
    is_mapped = conf_map_internet_address(mapping, typed, &arena, &meant, &why) == X4_OK &&
                json_string_set(party, meant.address) == 0;
    if (!is_mapped)
        conf_error_add(spot, "%.*s",
                       SLICE_ARG(why.len ? buf_view(&why) : SLICE_LIT("out of memory")));
    buf_free(&why);
    arena_free(&arena);
    return is_mapped;
}

/* Returns the new value. A single party cannot be left out while the gateways are not known,
 * because other attributes may depend on it. So an address that means nobody stands in for it. */
static json_t *map_value(const struct directory *mapping, const struct conf_spot *spot,
                         enum conf_type type, const json_t *value)
{
    json_t *copy = json_deep_copy(value), *result, *item;
    size_t i;

    if (!json_is_array(copy) && !mapping) {
        result = json_string("S=not yet mapped; A= ; C=ZZ");
    } else if (!json_is_array(copy)) {
        result = !copy || map_party(mapping, spot, type, copy) ? json_incref(copy) : json_null();
    } else {
        result = json_array();
        json_array_foreach(copy, i, item)
        {
            if (map_party(mapping, spot, type, party_of(item)) && json_array_append(result, item)) {
                json_decref(result);
                result = NULL;
                break;
            }
        }
    }
    json_decref(copy);
    return result;
}

json_t *conf_map_internet_parties(const struct directory *mapping, const struct conf_spot *spot,
                                  const struct conf_class *class_, json_t *object)
{
    json_t *result = json_incref(object);

    for (size_t i = 0; result && i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        json_t *value = conf_type_names_parties(a->type) ? json_object_get(object, a->name) : NULL;
        struct conf_spot at = *spot;

        if (!has_internet_item(value))
            continue;
        if (result == object) {
            json_decref(result);
            result = json_copy(object);
        }
        at.attribute = a->name;
        at.where = conf_where_key(spot->where, a->name);
        if (json_object_set_new(result, a->name, map_value(mapping, &at, a->type, value))) {
            json_decref(result);
            result = NULL;
        }
    }
    return result;
}
