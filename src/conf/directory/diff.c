/* SPDX-License-Identifier: Apache-2.0 */
/* Compares snapshots, and shows them as JSON. */
#include "conf/directory/conf_internal.h"

#include "conf/directory/former_names.h"
#include "conf/directory/unchanged.h"
#include "conf/document/compact_json.h"

#include <stdlib.h>

const char *const directory_change_names[] = {"added", "changed", "removed"};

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

void directory_diff(const struct directory *before, const struct directory *after, unsigned classes,
                    diff_fn *each, void *ctx)
{
    struct comparison c = {.each = each, .ctx = ctx};

    sorted_compare(&before->objects, &after->objects, classes, note_removed, &c);
    while (c.removed) {
        struct entry *entry = c.removed;

        c.removed = entry->next;
        entry->next = NULL;
        each(ctx, DIRECTORY_REMOVED, &entry->object, NULL);
    }
    sorted_compare(&before->objects, &after->objects, classes, tell_others, &c);
}

static void note_difference(void *is_unchanged, void *, void *)
{
    *(bool *)is_unchanged = false;
}

bool directory_is_unchanged(const struct directory *before, const struct directory *after,
                            unsigned classes)
{
    bool is_unchanged = before != NULL;

    if (before)
        sorted_compare(&before->objects, &after->objects, classes, note_difference, &is_unchanged);
    return is_unchanged;
}

/* The value, or "***" for a secret; a new reference. */
static json_t *visible(const struct conf_attribute *attribute, const json_t *value, bool secrets)
{
    if ((attribute->flags & CONF_SECRET) && !secrets)
        return json_string("***");
    return json_incref((json_t *)(uintptr_t)value);
}

static void append_item(void *items, enum directory_change change, const struct conf_object *before,
                        const struct conf_object *after)
{
    const struct conf_object *o = after ? after : before;
    const struct conf_diff_item item = {change, o->class_, o->dn, before, after};

    buf_append(items, &item, sizeof(item));
}

struct conf_diff *conf_diff_new(const struct directory *before, const struct directory *after)
{
    struct conf_diff *diff;
    struct buf items;
    const char *to;

    buf_init(&items, SIZE_MAX / 2);
    directory_diff(before, after, 0, append_item, &items);
    diff = items.error ? NULL : malloc(sizeof(*diff));
    if (!diff) {
        buf_free(&items);
        return NULL;
    }
    *diff = (struct conf_diff){1, directory_ref((void *)(uintptr_t)before),
                               directory_ref((void *)(uintptr_t)after),
                               .count = items.len / sizeof(*diff->items), .items = (void *)items.p};
    for (size_t i = 0; i < diff->count; i++)
        diff->counts[diff->items[i].change]++;
    to = diff->count ? directory_renamed_in(after, diff->items->dn, after->revision) : NULL;
    diff->renamed = to ? directory_find(after, to) : NULL;
    return diff;
}

void conf_diff_unref(void *diff)
{
    struct conf_diff *d = diff;

    if (!d || --d->refs > 0)
        return;
    directory_unref(&d->before);
    directory_unref(&d->after);
    free(d->items);
    free(d);
}

static const json_t *own_value(const struct conf_object *object, const char *attribute)
{
    return object ? json_object_get(object->json, attribute) : NULL;
}

bool conf_diff_alters(const struct conf_diff_item *item, const char *attribute)
{
    const json_t *from = own_value(item->before, attribute),
                 *to = own_value(item->after, attribute);

    return from != to && !json_equal(from, to);
}

static void print_value(const char *prefix, const struct conf_attribute *a, const json_t *value,
                        struct buf *out)
{
    buf_text(out, prefix);
    if (!value || (a->flags & CONF_SECRET))
        buf_text(out, value ? "\"***\"" : "null");
    else
        compact_json_print(value, out);
}

static void print_attribute(const struct conf_diff_item *item, const struct conf_attribute *a,
                            struct buf *out)
{
    const json_t *from = own_value(item->before, a->name), *to = own_value(item->after, a->name);
    const struct conf_object *without = from ? item->after : item->before;

    print_value(":{\"from\":", a, from, out);
    print_value(",\"to\":", a, to, out);
    if (without && !(from && to) && conf_value(without, a->name))
        print_value(",\"default\":", a, conf_value(without, a->name), out);
    compact_json_string(",\"reload\":", slice_str(conf_reload_name(a->reload)), out);
    buf_u8(out, '}');
}

void conf_diff_print(const struct conf_diff *diff, size_t index, struct buf *out)
{
    const struct conf_diff_item *item = &diff->items[index];
    const struct conf_attribute *a = item->class_->attributes;
    const size_t most = item->before ? SIZE_MAX : json_object_size(item->after->json);

    compact_json_string("{\"change\":", slice_str(directory_change_names[item->change]), out);
    compact_json_string(",\"object\":", slice_str(item->dn), out);
    compact_json_string(",\"class\":", slice_str(item->class_->name), out);
    buf_text(out, ",\"attributes\":{");
    for (size_t i = 0, printed = 0; i < item->class_->count && printed < most; i++, a++) {
        if (!conf_diff_alters(item, a->name))
            continue;
        compact_json_string(printed++ ? "," : "", slice_str(a->name), out);
        print_attribute(item, a, out);
    }
    buf_u8(out, '}');
    if (diff->renamed && index == 0)
        compact_json_string(",\"renamed-to\":", slice_str(diff->renamed->dn), out);
    if (diff->renamed && item->after == diff->renamed)
        compact_json_string(",\"renamed-from\":", slice_str(diff->items->dn), out);
    buf_u8(out, '}');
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
