/* SPDX-License-Identifier: Apache-2.0 */
/* The index from recipients to the objects that name them, above all from the members of
 * distribution lists to those lists. Restrictions on senders ask which lists a sender is in, and
 * operators what depends on a person. Neither answer may need a search through all objects. */
#include "base/error.h"
#include "conf/directory/conf_internal.h"

#include <stdlib.h>

static int compare(const void *a, const void *b)
{
    const struct party_key *x = a, *y = b;
    int order = conf_dn_compare(x->text, y->text);

    if (!order)
        order = (int)y->is_member - (int)x->is_member;
    if (!order)
        order = conf_dn_compare(x->holder->dn, y->holder->dn);
    return order ? order : strcmp(x->attribute->name, y->attribute->name);
}

static void take(void *item)
{
    conf_entry_ref(((struct party_key *)item)->holder);
}

static void drop(void *item)
{
    conf_entry_unref(((struct party_key *)item)->holder);
}

const struct sorted_kind conf_memberships = {compare, take, drop, NULL};

/* A member that stays in a changed list is both removed and added. The addition sorts first, so
 * that it is the one kept, and replaces the old key. */
static int compare_changes(const void *a, const void *b)
{
    const struct sorted_change *x = a, *y = b;
    const int order = compare(x->item, y->item);

    return order ? order : (int)x->gone - (int)y->gone;
}

int conf_index_memberships(const struct directory *before, struct directory *after)
{
    size_t count, kept = 0;
    struct sorted_change *changes = conf_changed_keys(before, after, conf_member_key, &count);
    int error;

    if (!changes)
        return X4_ENOMEM;
    qsort(changes, count, sizeof(*changes), compare_changes);
    for (size_t i = 0; i < count; i++) {
        if (kept == 0 || compare(changes[kept - 1].item, changes[i].item) != 0)
            changes[kept++] = changes[i];
    }
    error = sorted_change(&before->memberships, changes, kept, &after->memberships);
    free(changes);
    return error;
}
