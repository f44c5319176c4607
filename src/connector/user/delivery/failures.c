/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the failed deliveries in a JSON object (failures.h), which is a hash table that remembers
 * the order of its members. A key has the octets of the entry's id. */
#include "connector/user/delivery/failures.h"

struct delivery_failure delivery_failures_get(const struct delivery_failures *all, int64_t entry)
{
    const json_t *known = json_object_getn(all->by_entry, (const char *)&entry, sizeof(entry));

    return (struct delivery_failure){entry, json_integer_value(json_array_get(known, 0)),
                                     (unsigned)json_integer_value(json_array_get(known, 1))};
}

void delivery_failures_put(struct delivery_failures *all, struct delivery_failure failure)
{
    const char *key = (const char *)&failure.entry;
    const size_t len = sizeof(failure.entry);

    if (!all->by_entry)
        all->by_entry = json_object();
    json_object_deln(all->by_entry, key, len);
    if (json_object_size(all->by_entry) == DELIVERY_FAILURES_MAX)
        json_object_deln(all->by_entry, json_object_iter_key(json_object_iter(all->by_entry)), len);
    json_object_setn_new_nocheck(
        all->by_entry, key, len,
        json_pack("[I, I]", (json_int_t)failure.failed_at, (json_int_t)failure.attempts));
}

void delivery_failures_free(void *delivery_failures)
{
    json_decref(((struct delivery_failures *)delivery_failures)->by_entry);
}
