/* SPDX-License-Identifier: Apache-2.0 */
/* The attributes that a release has removed or given another default (upgrade.h). A row stays for
 * good, because the data of every release must load. */
#include "conf/schema/upgrade.h"

#include "base/json.h"
#include "conf/schema/values.h"

static bool makes_connections(const json_t *stack)
{
    return !x4_json_text_is(stack, "serves", "users");
}

static const struct conf_upgrade upgrades[] = {
    {"0.9", CONF_REMOVED, "gateway", "rewrite-senders", "true"},
    {"0.9", CONF_NEW_DEFAULT, "swim-gateway", "default-kind", "\"unspecified\""},
    {"0.9", CONF_REMOVED, "connector", "convert-relayed", "true"},
    {"0.9", CONF_REMOVED, "server", "backup-routes", "\"equally-specific\""},
    {"0.9", CONF_NEW_DEFAULT, "stack", "connect-from", "\"system\"", makes_connections},
};

const struct conf_upgrade *conf_next_upgrade(const struct conf_class *class_,
                                             enum conf_upgrade_kind kind,
                                             const struct conf_upgrade *after)
{
    const struct conf_upgrade *const end = upgrades + sizeof(upgrades) / sizeof(*upgrades);

    for (const struct conf_upgrade *row = after ? after + 1 : upgrades; row < end; row++) {
        if (row->kind == kind && strcmp(row->class_name, class_->name) == 0)
            return row;
    }
    return NULL;
}

const struct conf_upgrade *conf_find_upgrade(const struct conf_class *class_,
                                             enum conf_upgrade_kind kind, const char *attribute)
{
    for (const struct conf_upgrade *row = NULL; (row = conf_next_upgrade(class_, kind, row));) {
        if (strcmp(row->attribute, attribute) == 0)
            return row;
    }
    return NULL;
}

bool conf_upgrade_has_value(const struct conf_upgrade *row, const json_t *value)
{
    json_t *own = x4_json_parse(slice_str(row->value));
    const char *text = json_string_value(value);
    bool is_equal = json_equal(own, value), truth;

    if (text && json_is_boolean(own) && conf_parse_bool(text, &truth))
        is_equal = truth == json_is_true(own);
    json_decref(own);
    return is_equal;
}

static bool lacks_value(const json_t *object, const struct conf_upgrade *row)
{
    const json_t *value = json_object_get(object, row->attribute);

    if (row->applies && !row->applies(object))
        return false;
    return !value || json_is_null(value);
}

/* Replaces *object by a copy with the value, which it takes over, or by NULL if out of memory. */
static void add_value(json_t **object, const char *attribute, json_t *value)
{
    x4_json_replace(object, json_is_object(*object) ? json_copy(*object) : json_object());
    if (json_object_set_new(*object, attribute, value) != 0)
        x4_json_replace(object, NULL);
}

json_t *conf_complete_stored(const struct conf_class *class_, json_t *object)
{
    const struct conf_upgrade *row = NULL;
    json_t *complete = json_incref(object);

    while (complete && (row = conf_next_upgrade(class_, CONF_NEW_DEFAULT, row))) {
        if (!lacks_value(object, row))
            continue;
        add_value(&complete, row->attribute, x4_json_parse(slice_str(row->value)));
        if (complete && row->adapt && !row->adapt(complete))
            x4_json_replace(&complete, NULL);
    }
    return complete;
}

json_t *conf_complete_given(const struct conf_class *class_, json_t *object, const json_t *old)
{
    const struct conf_upgrade *row = NULL;
    json_t *complete = json_incref(object);

    while (complete && (row = conf_next_upgrade(class_, CONF_NEW_DEFAULT, row))) {
        const char *schema_default = conf_attribute_find(class_, row->attribute)->def;
        json_t *present = json_object_get(old, row->attribute);

        if (!lacks_value(object, row))
            continue;
        if (present && !json_object_get(object, row->attribute))
            add_value(&complete, row->attribute, json_incref(present));
        else
            add_value(&complete, row->attribute, x4_json_parse(slice_str(schema_default)));
    }
    return complete;
}
