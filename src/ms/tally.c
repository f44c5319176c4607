/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the values of attributes by their octets, and lists them in the order of their first
 * occurrence. */
#include "ms/tally.h"

#include "base/hash.h"
#include "ber/strict.h"

enum { BUCKETS = 256 };

struct counted {
    struct counted *in_bucket;
    struct slice value;
    size_t position;
    int64_t count;
    int64_t last_entry; /* An entry that has the value twice counts once. */
};

struct ms_tally_column {
    int64_t absent;
    size_t different;
    struct counted *buckets[BUCKETS];
};

static struct counted *find_or_add(struct ms_tally_column *column, struct slice value,
                                   struct arena *arena)
{
    struct counted **at = &column->buckets[hash32(value) % BUCKETS];

    while (*at && !slice_eq((*at)->value, value))
        at = &(*at)->in_bucket;
    if (*at)
        return *at;
    value = arena_dup(arena, value);
    *at = slice_present(value) ? arena_alloc(arena, sizeof(**at)) : NULL;
    if (*at)
        **at = (struct counted){.value = value, .position = column->different++};
    return *at;
}

int ms_tally_add(struct ms_tally *tally, struct ms_entry *entry, int64_t count, int64_t highest)
{
    const size_t columns = tally->wanted->count;
    struct ms_values values[MS_UB_SUMMARIES];

    for (size_t i = 0; i < columns; i++)
        values[i] = ms_entry_values(entry, tally->wanted->items[i].id);
    if (entry->error)
        return entry->error;
    if (!tally->columns)
        tally->columns = arena_array(tally->arena, columns, sizeof(*tally->columns));
    if (!tally->columns)
        return arena_error(tally->arena);
    for (size_t i = 0; i < columns; i++) {
        tally->columns[i].absent += values[i].count ? 0 : count;
        for (size_t k = 0; k < values[i].count; k++) {
            struct counted *c =
                find_or_add(&tally->columns[i], values[i].items[k].octets, tally->arena);

            if (!c || c->position == MS_UB_ATTRIBUTE_VALUES)
                return c ? X4_ELIMIT : arena_error(tally->arena);
            c->count += c->last_entry == entry->number ? 0 : count;
            c->last_entry = entry->number;
        }
    }
    if (!tally->count || entry->number < tally->span.lowest)
        tally->span.lowest = entry->number;
    if (highest > tally->span.highest)
        tally->span.highest = highest;
    tally->count += count;
    return X4_OK;
}

static int make_summary(const struct ms_tally *tally, size_t index, struct ms_summary *out)
{
    const struct ms_tally_column *column = &tally->columns[index];
    const struct slice type = ms_attribute_oid(tally->wanted->items[index].id);
    struct ms_value_count *present = arena_array(tally->arena, column->different, sizeof(*present));

    if (!present)
        return arena_error(tally->arena);
    for (size_t i = 0; i < BUCKETS; i++) {
        for (const struct counted *c = column->buckets[i]; c; c = c->in_bucket)
            present[c->position] =
                (struct ms_value_count){.type = type, .value = c->value, .count = c->count};
    }
    *out = (struct ms_summary){.absent = {column->absent > 0, column->absent},
                               .present = {column->different ? present : NULL, column->different}};
    return X4_OK;
}

int ms_tally_put(const struct ms_tally *tally, int64_t next, struct buf *out)
{
    const size_t columns = tally->count ? tally->wanted->count : 0;
    struct ms_summary summaries[MS_UB_SUMMARIES];
    struct ms_span span = tally->span;
    const struct ms_summarize_result result = {.next = {next != 0, next},
                                               .count = tally->count,
                                               .span = tally->count ? &span : NULL,
                                               .summaries = {columns ? summaries : NULL, columns}};

    for (size_t i = 0; i < columns; i++) {
        const int error = make_summary(tally, i, &summaries[i]);

        if (error)
            return error;
    }
    /* The values are quoted from received messages, which may break their bounds. */
    return ber_encode_unchecked(&ms_type_summarize_result, &result, out);
}
