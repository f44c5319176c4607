/* SPDX-License-Identifier: Apache-2.0 */
/* Brings a whole configuration object into the form in which it is stored. It reports unknown and
 * missing attributes, and replaces a secret that is written as "***" by its present value. Each
 * single value is checked in value.c. */
#include "conf/schema/normal_form.h"

#include "base/json.h"
#include "conf/schema/upgrade.h"

/* The present value of a secret, if the document has "***" for it. */
static json_t *known_secret(const struct conf_spot *spot, const struct conf_attribute *attribute,
                            const json_t *old)
{
    json_t *value = json_object_get(old, attribute->name);

    if (!value)
        conf_error_add(spot, "'***' keeps the current value, but no value is set");
    return json_incref(value);
}

void conf_refuse_class(const struct conf_spot *spot, const char *name)
{
    const char *near = conf_suggest_class(name);

    if (near)
        conf_error_add(spot, "unknown class '%.64s'; did you mean %s?", name, near);
    else
        conf_error_add(spot, "unknown class '%.64s'", name);
}

void conf_refuse_attribute(const struct conf_spot *spot, const struct conf_class *class_,
                           const char *name)
{
    const char *near = conf_suggest_attribute(class_, name);

    if (near)
        conf_error_add(spot, "unknown attribute for class %s; did you mean %s?", class_->name,
                       near);
    else
        conf_error_add(spot, "unknown attribute for class %s", class_->name);
}

static void check_names(const struct conf_spot *spot, const struct conf_class *class_,
                        const json_t *object)
{
    JSON_FOR_MEMBER(key, value, object) {
        const struct conf_spot at = {spot->errors, conf_where_key(spot->where, key), spot->dn, key};

        if (strcmp(key, "class") == 0 || conf_attribute_find(class_, key))
            continue;
        if (!conf_find_upgrade(class_, CONF_REMOVED, key))
            conf_refuse_attribute(&at, class_, key);
    }
}

json_t *conf_normal_object(const struct conf_spot *spot, const struct conf_class *class_,
                           const json_t *object, const json_t *old, const char *base)
{
    json_t *result = json_object();
    size_t unmet = json_object_size(object);

    check_names(spot, class_, object);
    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const json_t *value = unmet ? json_object_get(object, a->name) : NULL;
        const char *text = json_string_value(value);
        struct conf_spot at = *spot;
        json_t *normal;

        unmet -= value != NULL;
        at.attribute = a->name;
        if (!value || json_is_null(value)) {
            if (a->flags & CONF_REQUIRED)
                conf_error_add(&at, "missing: %s", a->doc);
            continue;
        }
        at.where = spot->where ? conf_where_key(spot->where, a->name) : NULL;
        if ((a->flags & CONF_SECRET) && text && strcmp(text, "***") == 0)
            normal = known_secret(&at, a, old);
        else
            normal = conf_normal_value(&at, a, value, json_object_get(old, a->name), base);
        if (normal)
            json_object_set_new(result, a->name, normal);
    }
    return result;
}
