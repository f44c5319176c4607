/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the calls of space.h on to the engines that manage a disk. */
#include "store/space.h"

#include "store/state.h"

int64_t store_required_space(const struct store *store, int64_t reserve)
{
    const int64_t step = store->engine->ops->allocation_step;

    return reserve + (reserve < step ? reserve : step);
}

int64_t store_stranded_space(struct store *store)
{
    const struct engine_ops *ops = store->engine->ops;

    return ops->stranded_space ? ops->stranded_space(store->engine) : 0;
}

void store_review_space(struct store *store, int64_t reserve, int64_t now_ms)
{
    const struct engine_ops *ops = store->engine->ops;
    struct store_txn *txn;

    if (!ops->review_space || !ops->review_space(store->engine, reserve, now_ms))
        return;
    /* An empty transaction writes nothing, but is followed by the engine's upkeep. */
    txn = store_begin(store);
    if (txn)
        store_commit(&txn, NULL, NULL);
}
