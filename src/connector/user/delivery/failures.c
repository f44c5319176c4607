/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the failed deliveries in a sorted array (failures.h). */
#include "connector/user/delivery/failures.h"

#include "base/error.h"

static struct delivery_failure *items_of(const struct delivery_failures *all)
{
    return (struct delivery_failure *)(void *)all->sorted.p;
}

static size_t count_of(const struct delivery_failures *all)
{
    return all->sorted.len / sizeof(struct delivery_failure);
}

/* The index at which the entry is, or belongs. */
static size_t place_of(const struct delivery_failures *all, int64_t entry)
{
    size_t low = 0, high = count_of(all);

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (items_of(all)[middle].entry < entry)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct delivery_failure delivery_failures_get(const struct delivery_failures *all, int64_t entry)
{
    const size_t at = place_of(all, entry);

    if (at < count_of(all) && items_of(all)[at].entry == entry)
        return items_of(all)[at];
    return (struct delivery_failure){.entry = entry};
}

static void forget_oldest(struct delivery_failures *all)
{
    struct delivery_failure *items = items_of(all);
    size_t oldest = 0;

    for (size_t i = 1; i < count_of(all); i++) {
        if (items[i].failed_at < items[oldest].failed_at)
            oldest = i;
    }
    all->sorted.len -= sizeof(*items);
    memmove(items + oldest, items + oldest + 1, (count_of(all) - oldest) * sizeof(*items));
}

void delivery_failures_put(struct delivery_failures *all, struct delivery_failure failure)
{
    const bool is_new = !delivery_failures_get(all, failure.entry).attempts;
    size_t at;

    if (!all->sorted.max)
        buf_init(&all->sorted, DELIVERY_FAILURES_MAX * sizeof(failure));
    if (is_new && count_of(all) == DELIVERY_FAILURES_MAX)
        forget_oldest(all);
    at = place_of(all, failure.entry);
    if (is_new) {
        all->sorted.error = X4_OK; /* Memory that was lacking last time may be there now. */
        if (!buf_grow(&all->sorted, sizeof(failure)))
            return;
        memmove(items_of(all) + at + 1, items_of(all) + at,
                (count_of(all) - 1 - at) * sizeof(failure));
    }
    items_of(all)[at] = failure;
}

void delivery_failures_free(void *delivery_failures)
{
    buf_free(&((struct delivery_failures *)delivery_failures)->sorted);
}
