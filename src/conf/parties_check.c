/* SPDX-License-Identifier: Apache-2.0 */
/* Checks values that name recipients and senders. */
#include "conf/conf_internal.h"
#include "conf/parties.h"
#include "conf/values.h"
#include "route/route.h"

#include <stdio.h>
#include <stdlib.h>

#define REFUSE(spot, ...) (conf_error_add((spot), __VA_ARGS__), (json_t *)NULL)

static json_t *normal_space(const struct conf_spot *spot, const char *text)
{
    struct route_table *table = NULL;
    char why[CONF_WHY];
    struct buf reason;
    bool good = conf_is_space(text, why);

    buf_init(&reason, CONF_WHY - 1);
    if (good) {
        good = route_table_new(&table) == X4_OK &&
               route_table_add(table, slice_str(text), 1, 0, &reason) == X4_OK;
        snprintf(why, sizeof(why), "%.*s", SLICE_ARG(buf_view(&reason)));
    }
    route_table_free(&table);
    buf_free(&reason);
    return good ? json_string(text)
                : REFUSE(spot, "'%.100s' is not an address space: %s", text, why);
}

static json_t *normal_assignment(const struct conf_spot *spot, const json_t *value,
                                 const char *base)
{
    const char *text = json_string_value(json_object_get(value, "space"));
    json_t *space, *to;

    if (!text || !json_object_get(value, "to") || json_object_size(value) != 2)
        return REFUSE(spot, "an item must be like {space: \"C=GB; P=ACME\", to: postmaster}");
    space = normal_space(spot, text);
    to = conf_normal_party(spot, CONF_RECIPIENT, json_object_get(value, "to"), base);
    if (space && to)
        return json_pack("{s:o, s:o}", "space", space, "to", to);
    json_decref(space);
    json_decref(to);
    return NULL;
}

json_t *conf_normal_party(const struct conf_spot *spot, enum conf_type type, const json_t *value,
                          const char *base)
{
    const char *text = json_string_value(value);
    char why[CONF_WHY];

    if (type == CONF_ASSIGNMENTS)
        return normal_assignment(spot, value, base);
    if (!text || !*text)
        return REFUSE(spot, "must be the name of a mailbox or list, or an O/R address");
    if (conf_dn_has_shape(text, "cn=*/cn=*") || (*text == '/' && conf_party_is_name(text))) {
        char *dn = conf_dn_normal(spot, base, text);
        json_t *result = dn && conf_party_is_name(dn) ? json_string(dn) : NULL;

        if (dn && !result)
            conf_error_add(spot, "%s is not the name of a mailbox or list", dn);
        free(dn);
        return result;
    }
    if (conf_party_is_name(text))
        return json_string(text);
    if (type == CONF_SENDERS)
        return normal_space(spot, text);
    if (!conf_is_oraddr(text, why))
        return REFUSE(spot, "'%.100s' is not an O/R address: %s", text, why);
    return json_string(text);
}

static void check_names(const struct directory *before, const struct directory *directory,
                        const struct conf_object *holder, const struct conf_spot *spot)
{
    const json_t *value = json_object_get(holder->json, spot->attribute);
    const char *item;

    for (size_t n = 0; (item = conf_party_item(value, n)); n++) {
        const struct conf_object *removed;

        if (!conf_party_is_name(item) || conf_party_object(directory, holder, item))
            continue;
        removed = conf_party_object(before, holder, item);
        if (removed)
            conf_error_add(spot, "it needs %s, which would be removed", removed->dn);
        else
            conf_error_add(spot, "there is no mailbox or list '%.200s'", item);
    }
}

void conf_check_parties(const struct directory *before, const struct directory *directory,
                        const struct slot *slot, struct conf_errors *errors)
{
    const struct conf_object *o = &slot->object;
    const struct conf_object *twin =
        conf_class_receives(o->class_) ? conf_find_in_site(directory, o->dn, conf_dn_leaf(o->dn), o)
                                       : NULL;
    struct conf_spot spot = {errors, slot->entry->where, o->dn, NULL};

    if (twin)
        conf_error_add(&spot, "the site already has a %s of this name", twin->class_->name);
    for (size_t i = 0; slot->entry->parties && i < o->class_->count; i++) {
        if (!conf_type_names_parties(o->class_->attributes[i].type))
            continue;
        spot.attribute = o->class_->attributes[i].name;
        spot.where = conf_where_key(slot->entry->where, spot.attribute);
        check_names(before, directory, o, &spot);
    }
}
