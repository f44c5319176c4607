/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/damage.h"

#include "base/error.h"
#include "mta/work.h"

#include <stdio.h>

/* False: it was known. */
static bool remember(struct mta_damage *d, int64_t object_id)
{
    for (size_t i = 0; i < STORE_CUT_NAMED; i++) {
        if (d->object_ids[i] == object_id)
            return false;
    }
    d->object_ids[d->next++ % STORE_CUT_NAMED] = object_id;
    return true;
}

static void tell(struct mta *mta, int64_t object_id, const char *what)
{
    struct store_object object;
    struct arena arena;

    arena_init(&arena, MTA_ARENA);
    if (store_get_object(mta->store, object_id, &arena, &object))
        object.mts_id = SLICE_LIT("-");
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_CONTENT_DAMAGED, EV_SLICE("mts-id", object.mts_id),
              EV_STR("detail", what));
    arena_free(&arena);
}

void mta_damage_found(struct mta *mta, int64_t object_id, const char *what)
{
    if (remember(&mta->damage, object_id))
        tell(mta, object_id, what);
}

void mta_damage_load(struct mta *mta)
{
    const struct store_cut *cut = store_cut(mta->store);

    if (cut->count)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_CONTENTS_CUT, EV_STR("store", mta->store_name),
                  EV_INT("count", (int64_t)cut->count));
    for (size_t i = 0; i < cut->count && i < STORE_CUT_NAMED; i++)
        mta_damage_found(mta, cut->object_ids[i], "the file of contents ends before it");
}

/* If the hold cannot be stored, the next start finds the damage again. An item in quarantine keeps
 * its reason for being there. */
void mta_damage_hold(struct mta *mta, struct mta_item *item)
{
    static const char reason[] = "its content is damaged in the store";
    struct store_txn *txn;
    char what[sizeof("item -9223372036854775808 is held")];

    snprintf(what, sizeof(what), "item %lld is held", (long long)item->id);
    remember(&mta->damage, item->object_id);
    tell(mta, item->object_id, what);
    if (item->queue != mta->quarantine &&
        mta_item_rewrite(mta, item, STORE_HELD, reason, &txn) == X4_OK)
        store_commit(&txn, NULL, NULL);
    mta_queue_move(item, MTA_PLACE_HELD);
}

bool mta_damage_remains(struct mta *mta)
{
    for (size_t i = 0; i < STORE_CUT_NAMED; i++) {
        int64_t *id = &mta->damage.object_ids[i];
        size_t got;

        if (*id && store_read_content(mta->store, *id, 0, NULL, 0, &got) != X4_ENOTFOUND)
            return true;
        *id = 0;
    }
    return false;
}
