/* SPDX-License-Identifier: Apache-2.0 */
/* Indexes the recipients of a tracked message by number and by address (recipient_index.h). */
#include "management/tracking/recipient_index.h"

#include "base/json.h"
#include "base/limits.h"

#include <inttypes.h>
#include <stdio.h>

struct number_key {
    char text[sizeof("-9223372036854775808")];
};

static struct number_key number_key(int64_t number)
{
    struct number_key key;

    snprintf(key.text, sizeof(key.text), "%" PRId64, number);
    return key;
}

void recipient_index_set(struct recipient_index *index, int64_t number, json_t *address)
{
    if (!index->by_number)
        index->by_number = json_object();
    if (number > 0)
        json_object_set(index->by_number, number_key(number).text, address);
}

void recipient_index_add_arrival(struct recipient_index *index, const json_t *detail)
{
    const json_t *numbers = json_object_get(detail, "numbers");

    JSON_FOR_AT(i, address, json_object_get(detail, "recipients")) {
        const int64_t number =
            numbers ? json_integer_value(json_array_get(numbers, i)) : ++index->last_position;

        recipient_index_set(index, number, address);
    }
}

/* Returns NULL if the address cannot be read. */
static const char *address_key(const json_t *text, struct arena *arena)
{
    struct or_address address;
    struct buf key;

    if (or_address_parse(slice_str(json_string_value(text)), arena, &address, NULL))
        return NULL;
    buf_init(&key, LIMIT_ORADDR_TEXT);
    buf_fail(&key, or_address_key(&address, &key));
    return arena_keep_str(arena, &key);
}

/* Each recipient is also entered under its text, which tells equal addresses apart in old records
 * that have no number. */
static void add_new_keys(struct recipient_index *index, const json_t *recipients,
                         struct arena *scratch)
{
    if (!index->by_key)
        index->by_key = json_object();
    for (; index->keyed_count < json_array_size(recipients); index->keyed_count++) {
        json_t *address =
            json_object_get(json_array_get(recipients, index->keyed_count), "address");
        const char *key = address_key(address, scratch);

        json_object_set(index->by_key, json_string_value(address), address);
        if (!json_object_get(index->by_key, key))
            json_object_set(index->by_key, key, address);
        arena_reset(scratch);
    }
}

json_t *recipient_index_match(struct recipient_index *index, const json_t *recipients,
                              json_t *reported, int64_t number, enum mts_membership membership)
{
    enum { BY_ADDRESS, BY_NUMBER, CANDIDATES };
    const char *text = json_string_value(reported);
    json_t *addresses[CANDIDATES];
    struct mts_numbered_address candidates[CANDIDATES];
    struct arena arena;
    size_t match;

    addresses[BY_NUMBER] = json_object_get(index->by_number, number_key(number).text);
    if (!text || json_equal(addresses[BY_NUMBER], reported))
        return reported;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    add_new_keys(index, recipients, &arena);
    addresses[BY_ADDRESS] = json_object_get(index->by_key, text);
    if (!addresses[BY_ADDRESS])
        addresses[BY_ADDRESS] = json_object_get(index->by_key, address_key(reported, &arena));
    for (size_t i = 0; i < CANDIDATES; i++)
        candidates[i] = mts_numbered_address_parse(json_string_value(addresses[i]), 0, &arena);
    if (addresses[BY_NUMBER])
        candidates[BY_NUMBER].number = number;
    match = mts_match_recipient(candidates, CANDIDATES,
                                mts_numbered_address_parse(text, number, &arena), membership);
    arena_free(&arena);
    return match < CANDIDATES ? addresses[match] : reported;
}

void recipient_index_clear(struct recipient_index *index)
{
    json_decref(index->by_number);
    json_decref(index->by_key);
    *index = (struct recipient_index){.by_number = NULL};
}
