/* SPDX-License-Identifier: Apache-2.0 */
/* Validates a change of the configuration. It checks only the objects that have changed and those
 * that may depend on them, because checking all would make every change to a large directory
 * slow. */
#include "conf/directory/conf_internal.h"

struct checking {
    const struct directory *before, *directory;
    struct conf_errors *errors;
    struct entry *checked; /* a list, linked by entry->next */
    unsigned changed;      /* classes with added, removed or changed objects */
    unsigned removed;      /* classes with removed objects */
};

static void check(struct checking *c, struct slot *slot)
{
    struct entry *entry = slot->entry;

    if (entry->is_checked)
        return;
    entry->is_checked = true;
    entry->next = c->checked;
    c->checked = entry;
    conf_check_object(c->before, c->directory, slot, c->errors);
}

/* Checks the objects below a removed one. */
static void check_below(struct checking *c, const char *dn)
{
    const struct sorted *objects = &c->directory->objects;
    struct sorted_at at;
    struct slot *slot;

    sorted_find(objects, dn, conf_slot_compare, &at);
    for (; (slot = sorted_get(objects, at)) && conf_dn_is_below(slot->object.dn, dn);
         sorted_next(objects, &at, ~0u))
        check(c, slot);
}

static void check_change(void *ctx, void *before, void *after)
{
    struct checking *c = ctx;
    const struct slot *slot = before ? before : after;
    const unsigned class_ = 1u << slot->object.class_->id;

    c->changed |= class_;
    if (after) {
        check(c, after);
    } else {
        c->removed |= class_;
        check_below(c, slot->object.dn);
    }
}

/* Classes whose objects must all be checked, because they may depend on those that have changed. */
static unsigned dependent_classes(const struct checking *c)
{
    unsigned classes = c->changed & (1u << CONF_MTA_DEFAULTS | 1u << CONF_STACK);

    if (c->changed & 1u << CONF_SITE)
        classes |= 1u << CONF_SERVER;
    if (c->changed & 1u << CONF_STACK) /* connectors use their stack's certificates */
        classes |= 1u << CONF_CONNECTOR;
    for (const struct conf_class *class_ = NULL; (class_ = conf_next_class(class_)) != NULL;) {
        if ((c->removed & 1u << class_->id) && conf_class_receives(class_))
            classes |= CONF_MARK_PARTIES;
        for (size_t i = 0; i < class_->count; i++) {
            const struct conf_attribute *a = &class_->attributes[i];

            if (a->type == CONF_DN && (c->removed & 1u << a->refers))
                classes |= 1u << class_->id;
        }
    }
    return classes;
}

void conf_check_changes(const struct directory *before, const struct directory *after,
                        struct conf_errors *errors)
{
    struct checking c = {.before = before, .directory = after, .errors = errors};
    unsigned classes;

    sorted_compare(&before->objects, &after->objects, check_change, &c);
    if (c.changed & 1u << CONF_ACCOUNT)
        conf_check_administrators(before, after, errors);
    classes = dependent_classes(&c);
    for (struct sorted_at at = sorted_first(&after->objects, classes);
         sorted_get(&after->objects, at); sorted_next(&after->objects, &at, classes))
        check(&c, sorted_get(&after->objects, at));
    while (c.checked) {
        struct entry *entry = c.checked;

        c.checked = entry->next;
        entry->next = NULL;
        entry->is_checked = false;
    }
}
