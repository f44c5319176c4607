/* SPDX-License-Identifier: Apache-2.0 */
/* Compares snapshots, and shows them as JSON. */
#include "conf/directory/conf_internal.h"

#include "base/json.h"
#include "conf/directory/former_names.h"

typedef void diff_fn(void *ctx, enum directory_change change, const struct conf_object *before,
                     const struct conf_object *after);

struct comparison {
    diff_fn *each;
    void *ctx;
    struct entry *removed; /* a list, in reverse order */
};

static void note_removed(void *ctx, void *before, void *after)
{
    struct comparison *c = ctx;
    struct entry *entry = before;

    if (after)
        return;
    entry->next = c->removed;
    c->removed = entry;
}

/* Over several revisions an object can have been changed, and changed back. */
static void tell_others(void *ctx, void *before, void *after)
{
    const struct comparison *c = ctx;
    const struct conf_object *old = before, *now = after;

    if (!old || (now && (old->revision != now->revision || !json_equal(old->json, now->json))))
        c->each(c->ctx, old ? DIRECTORY_CHANGED : DIRECTORY_ADDED, old, now);
}

void directory_diff(const struct directory *before, const struct directory *after, diff_fn *each,
                    void *ctx)
{
    struct comparison c = {.each = each, .ctx = ctx};

    sorted_compare(&before->objects, &after->objects, note_removed, &c);
    while (c.removed) {
        struct entry *entry = c.removed;

        c.removed = entry->next;
        entry->next = NULL;
        each(ctx, DIRECTORY_REMOVED, &entry->object, NULL);
    }
    sorted_compare(&before->objects, &after->objects, tell_others, &c);
}

/* The value, or "***" for a secret; a new reference. */
static json_t *visible(const struct conf_attribute *attribute, const json_t *value, bool secrets)
{
    if (!value)
        return json_null();
    if ((attribute->flags & CONF_SECRET) && !secrets)
        return json_string("***");
    return json_incref((json_t *)(uintptr_t)value);
}

static json_t *changed_attributes(const struct conf_object *before, const struct conf_object *after)
{
    const struct conf_class *class_ = (before ? before : after)->class_;
    json_t *result = json_object();

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];
        const json_t *from = before ? json_object_get(before->json, a->name) : NULL;
        const json_t *to = after ? json_object_get(after->json, a->name) : NULL;
        const json_t *instead = NULL;

        if ((!from && !to) || (from && to && json_equal(from, to)))
            continue;
        if (before && after && !(from && to))
            instead = conf_value(from ? after : before, a->name);
        json_object_set_new(result, a->name,
                            json_pack("{s:o, s:o, s:O*, s:s}", "from", visible(a, from, false),
                                      "to", visible(a, to, false), "default", instead, "reload",
                                      conf_reload_name(a->reload)));
    }
    return result;
}

static void append_change(void *ctx, enum directory_change change, const struct conf_object *before,
                          const struct conf_object *after)
{
    static const char *const names[] = {"added", "changed", "removed"};
    const struct conf_object *object = after ? after : before;

    json_array_append_new(ctx, json_pack("{s:s, s:s, s:s, s:o}", "change", names[change], "object",
                                         object->dn, "class", object->class_->name, "attributes",
                                         changed_attributes(before, after)));
}

/* A revision that renames an object removes no other, so that one comes first. */
static void mark_rename(json_t *list, const struct directory *after)
{
    json_t *first = json_array_get(list, 0), *item;
    const char *to =
        directory_renamed_in(after, x4_json_text_or(first, "object", ""), after->revision);
    size_t i;

    if (!to)
        return;
    json_object_set_new(first, "renamed-to", json_string(to));
    json_array_foreach(list, i, item)
    {
        if (x4_json_text_is(item, "object", to))
            json_object_set(item, "renamed-from", json_object_get(first, "object"));
    }
}

json_t *directory_diff_json(const struct directory *before, const struct directory *after)
{
    json_t *list = json_array();

    if (list)
        directory_diff(before, after, append_change, list);
    mark_rename(list, after);
    return list;
}

json_t *conf_object_json(const struct conf_object *object, bool secrets, bool effective)
{
    json_t *result = json_pack("{s:s}", "class", object->class_->name);
    json_t *defaults = json_object();

    for (size_t i = 0; i < object->class_->count; i++) {
        const struct conf_attribute *a = &object->class_->attributes[i];
        const json_t *own = json_object_get(object->json, a->name);
        const json_t *value = conf_value(object, a->name);

        if (own)
            json_object_set_new(result, a->name, visible(a, own, secrets));
        else if (value)
            json_object_set_new(defaults, a->name, visible(a, value, secrets));
    }
    if (effective)
        json_object_set(result, "defaults", defaults);
    json_decref(defaults);
    return result;
}

json_t *conf_effective_json(const struct conf_object *object)
{
    json_t *result = json_object();

    for (size_t i = 0; i < object->class_->count; i++) {
        const struct conf_attribute *a = &object->class_->attributes[i];
        const struct conf_object *from;
        const json_t *own = json_object_get(object->json, a->name);
        const json_t *value = conf_default(object, a, &from);
        json_t *json = NULL;

        if (value)
            json = json_pack("{s:o, s:s}", "value", visible(a, value, false), "from",
                             from ? from->dn : "built-in");
        if (own)
            json = json_pack("{s:o, s:s, s:o*}", "value", visible(a, own, false), "from",
                             object->dn, "otherwise", json);
        if (json)
            json_object_set_new(result, a->name, json);
    }
    return result;
}

json_t *directory_json(const struct directory *directory, bool secrets)
{
    json_t *objects = json_object();

    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_CLASS_COUNT, o));)
        json_object_set_new(objects, o->dn, conf_object_json(o, secrets, false));
    return json_pack("{s:o}", "objects", objects);
}
