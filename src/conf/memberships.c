/* SPDX-License-Identifier: Apache-2.0 */
/* Index from the members of lists to the lists. Restrictions ask which lists a sender is in, and
 * the answer must not take a look at every list. */
#include "base/error.h"
#include "conf/conf_internal.h"

#include <stdlib.h>

static int compare(const void *a, const void *b)
{
    const struct party_key *x = a, *y = b;
    const int order = conf_dn_compare(x->text, y->text);

    return order ? order : conf_dn_compare(x->holder->dn, y->holder->dn);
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

/* The members of the lists that were added, changed or removed. */
struct gathering {
    struct sorted_change *changes; /* NULL: they are only counted */
    size_t count;
};

static void gather(struct gathering *g, const struct slot *slot, bool gone)
{
    size_t count = 0;
    struct party_key *keys = slot ? conf_member_keys(slot->entry, &count) : NULL;

    for (size_t i = 0; g->changes && i < count; i++)
        g->changes[g->count + i] = (struct sorted_change){.item = &keys[i], .gone = gone};
    g->count += count;
}

static void gather_change(void *ctx, void *before, void *after)
{
    gather(ctx, before, true);
    gather(ctx, after, false);
}

/* Of a member that stays in its list, the new key comes first and replaces the old one. */
static int compare_changes(const void *a, const void *b)
{
    const struct sorted_change *x = a, *y = b;
    const int order = compare(x->item, y->item);

    return order ? order : (int)x->gone - (int)y->gone;
}

int conf_index_memberships(const struct directory *before, struct directory *after)
{
    struct gathering g = {.changes = NULL};
    size_t kept = 0;
    int error;

    sorted_compare(&before->objects, &after->objects, gather_change, &g);
    g = (struct gathering){.changes = calloc(g.count + 1, sizeof(*g.changes))};
    if (!g.changes)
        return X4_ENOMEM;
    sorted_compare(&before->objects, &after->objects, gather_change, &g);
    qsort(g.changes, g.count, sizeof(*g.changes), compare_changes);
    for (size_t i = 0; i < g.count; i++) {
        if (kept == 0 || compare(g.changes[kept - 1].item, g.changes[i].item) != 0)
            g.changes[kept++] = g.changes[i];
    }
    error = sorted_change(&before->memberships, g.changes, kept, &after->memberships);
    free(g.changes);
    return error;
}
