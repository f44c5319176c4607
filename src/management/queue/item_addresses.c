/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the envelopes of selected items, and counts their addresses; see item_addresses.h. */
#include "management/queue/item_addresses.h"

#include "management/queue/item_texts.h"

#include <stdlib.h>

static bool count_addresses(struct search *s, void *row, const struct store_row *stored)
{
    struct queue_addresses *a = (struct queue_addresses *)s;
    const struct queue_texts *t;

    (void)row;
    arena_reset(&a->texts);
    t = stored->error ? NULL : queue_texts_make(s, NULL, stored, &a->texts);
    if (!t || t->count == 0)
        return search_skip(s);
    a->examined++;
    search_check(s, tally_count(&a->senders, t->originator ? t->originator : "", 1));
    for (size_t i = 0; i < t->count; i++)
        search_check(s, tally_count(&a->recipients, t->recipients[i], 1));
    s->work += t->count;
    return search_skip(s);
}

static void clear(struct search *s)
{
    arena_free(&((struct queue_addresses *)s)->texts);
    free(s->array.rows);
}

struct queue_addresses *queue_addresses_new(struct control *c, const void *items, size_t count,
                                            size_t size)
{
    static const struct search_source source = {sizeof(struct queue_addresses), search_no_fields,
                                                clear};
    static const struct search_pass reading = {.load = search_load_stored};
    struct queue_addresses *a = search_new(c, &source, NULL, NULL);
    int64_t *ids;

    if (!a)
        return NULL;
    arena_init(&a->texts, CONTROL_ARENA);
    ids = calloc(count + 1, sizeof(*ids));
    if (!ids) {
        task_free(a);
        return NULL;
    }
    for (size_t i = 0; i < count; i++)
        memcpy(&ids[i], (const char *)items + i * size, sizeof(*ids));
    a->search.array = (struct search_array){ids, count, sizeof(*ids)};
    a->search.pass = &reading;
    a->search.stored = (struct store_rows_wanted){STORE_OF_ITEMS, .part = STORE_PART_OBJECT};
    a->search.offer_stored = count_addresses;
    a->senders = (struct tally){task_keep(a, json_object()), task_keep(a, json_object())};
    a->recipients = (struct tally){task_keep(a, json_object()), task_keep(a, json_object())};
    return a;
}
