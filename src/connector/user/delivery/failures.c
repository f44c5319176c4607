/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the failed deliveries in a JSON object (failures.h), which is a hash table that remembers
 * the order of its members. A key is the entry's id in hexadecimal. */
#include "connector/user/delivery/failures.h"

#include <inttypes.h>
#include <stdio.h>

struct key {
    char text[sizeof("0123456789abcdef")];
};

static struct key key_of(int64_t entry)
{
    struct key key;

    snprintf(key.text, sizeof(key.text), "%" PRIx64, (uint64_t)entry);
    return key;
}

struct delivery_failure delivery_failures_get(const struct delivery_failures *all, int64_t entry)
{
    const json_t *known = all->by_entry ? json_object_get(all->by_entry, key_of(entry).text) : NULL;

    return (struct delivery_failure){entry, json_integer_value(json_array_get(known, 0)),
                                     (unsigned)json_integer_value(json_array_get(known, 1))};
}

void delivery_failures_put(struct delivery_failures *all, struct delivery_failure failure)
{
    const struct key key = key_of(failure.entry);

    if (!all->by_entry)
        all->by_entry = json_object();
    json_object_del(all->by_entry, key.text);
    if (json_object_size(all->by_entry) == DELIVERY_FAILURES_MAX)
        json_object_del(all->by_entry, json_object_iter_key(json_object_iter(all->by_entry)));
    json_object_set_new_nocheck(
        all->by_entry, key.text,
        json_pack("[I, I]", (json_int_t)failure.failed_at, (json_int_t)failure.attempts));
}

void delivery_failures_free(void *delivery_failures)
{
    json_decref(((struct delivery_failures *)delivery_failures)->by_entry);
}
