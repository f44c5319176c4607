/* SPDX-License-Identifier: Apache-2.0 */
/* Collects dependent objects; see dependents.h. References to recipients come from the reference
 * index. Only classes with few objects have other references, so these classes are taken whole. */
#include "conf/directory/index/dependents.h"

#include "conf/directory/index/parties.h"

#include <stdlib.h>

void conf_dependents_init(struct conf_dependents *d, const struct directory *directory)
{
    *d = (struct conf_dependents){.directory = directory};
    buf_init(&d->objects, SIZE_MAX / 2);
}

static unsigned classes_referring_to(enum conf_class_id id)
{
    unsigned classes = 0;

    for (const struct conf_class *class_ = NULL; (class_ = conf_next_class(class_)) != NULL;) {
        for (size_t i = 0; i < class_->count; i++) {
            if (class_->attributes[i].type == CONF_DN && class_->attributes[i].refers == id)
                classes |= 1u << class_->id;
        }
    }
    return classes;
}

static bool add_holder(void *ctx, const struct conf_object *holder,
                       const struct conf_attribute *attribute)
{
    struct conf_dependents *d = ctx;

    (void)attribute;
    buf_append(&d->objects, &holder, sizeof(holder));
    return true;
}

void conf_dependents_add(struct conf_dependents *d, const struct conf_object *object)
{
    const enum conf_class_id id = object->class_->id;

    if (!(d->added_classes & 1u << id))
        d->classes |= classes_referring_to(id);
    d->added_classes |= 1u << id;
    if (conf_is_recipient(object))
        conf_each_reference(d->directory, object, add_holder, d);
}

static int compare_objects(const void *a, const void *b)
{
    const struct conf_object *const *x = a, *const *y = b;

    return conf_dn_compare((*x)->dn, (*y)->dn);
}

int conf_dependents_visit(struct conf_dependents *d, conf_object_fn *each, void *ctx)
{
    const struct conf_object **all, *o = NULL;
    size_t count;
    int error;

    while ((o = directory_next_of(d->directory, d->classes, o)))
        add_holder(d, o, NULL);
    error = d->objects.error;
    all = (void *)d->objects.p;
    count = error ? 0 : d->objects.len / sizeof(*all);
    if (count > 1)
        qsort(all, count, sizeof(*all), compare_objects);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || all[i] != all[i - 1])
            each(ctx, all[i]);
    }
    buf_free(&d->objects);
    return error;
}
