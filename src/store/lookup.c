/* SPDX-License-Identifier: Apache-2.0 */
/* An engine without round trips needs no functions for this: it is asked for one after the other.
 */
#include "store/lookup.h"

#include "store/batch.h"
#include "store/front.h"

int store_find_digests(struct store *store, struct store_digests digests, bool *stored)
{
    struct engine *engine = engine_to_read(store);
    const size_t count = store_digests_count(digests);
    int rc = X4_OK;

    if (count && engine->ops->find_digests)
        return engine->ops->find_digests(engine, digests, stored);
    for (size_t n = 0; n < count && !rc; n++)
        rc = engine->ops->has_digest(engine, store_digests_at(digests, n), &stored[n]);
    return rc;
}

int store_count_deliveries(struct store *store, struct store_count *counts, size_t count)
{
    struct engine *engine = engine_to_read(store);
    int rc = X4_OK;

    if (count && engine->ops->count_deliveries)
        return engine->ops->count_deliveries(engine, counts, count);
    for (size_t n = 0; n < count && !rc; n++) {
        struct store_tally tally = {.entries = 0};

        while (!tally.complete && tally.entries < counts[n].enough)
            rc = store_tally_step(store, counts[n].mailbox, &tally);
        counts[n].entries = tally.entries;
    }
    return rc;
}

struct finder {
    store_found_fn *found;
    void *ctx;
};

static void give_first(void *finder, size_t n, const struct store_note *note)
{
    const struct finder *f = finder;

    f->found(f->ctx, n, note->json);
}

int store_find_notes(struct store *store, const struct store_note_range *ranges, size_t count,
                     store_found_fn *found, void *ctx)
{
    return store_scan_note_ranges(store, &(struct store_notes_wanted){ranges, count, 1}, give_first,
                                  &(struct finder){found, ctx});
}
