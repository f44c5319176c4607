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

/* False: the object is not there. */
static bool tell(struct mta *mta, int64_t object_id, const char *what)
{
    struct store_object object;
    struct arena arena;
    int error;

    arena_init(&arena, MTA_ARENA);
    error = store_get_object(mta->store, object_id, &arena, &object);
    if (error && error != X4_EDAMAGED)
        object.mts_id = SLICE_LIT("-");
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_CONTENT_DAMAGED, EV_SLICE("mts-id", object.mts_id),
              EV_STR("detail", what));
    arena_free(&arena);
    return error != X4_ENOTFOUND;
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
        mta_damage_found(mta, cut->object_ids[i], "the file of contents is too short");
}

/* If the hold cannot be stored, as for an item without its object, the next start finds the damage
 * again. An item in quarantine keeps its reason for being there. */
static void hold(struct mta *mta, struct mta_item *item, const char *part)
{
    struct store_txn *txn;
    char reason[64], what[64];

    snprintf(reason, sizeof(reason), "its %s is damaged in the store", part);
    snprintf(what, sizeof(what), "item %lld is held for its %s", (long long)item->id, part);
    remember(&mta->damage, item->object_id);
    if (tell(mta, item->object_id, what) && item->queue != mta->quarantine &&
        mta_item_rewrite(mta, item, STORE_HELD, reason, &txn) == X4_OK)
        store_commit(&txn, NULL, NULL);
    mta_queue_move(item, MTA_PLACE_HELD);
}

void mta_damage_hold(struct mta *mta, struct mta_item *item)
{
    hold(mta, item, "content");
}

/* Without an envelope nobody can be told, so the item stays when its time is over. Waiting puts its
 * expiry off, and leaves a held item held. */
void mta_damage_set_aside(struct mta *mta, struct mta_item *item, int error)
{
    if (error == X4_EDAMAGED && item->taken_from != MTA_PLACE_HELD) {
        hold(mta, item, "envelope");
        return;
    }
    if (error == X4_EDAMAGED && !item->told_damaged)
        mta_damage_found(mta, item->object_id, "without its envelope it stays held");
    item->told_damaged |= error == X4_EDAMAGED;
    mta_item_retry_later(mta, item);
}

int mta_damage_of_decoding(int error)
{
    return error && error != X4_ENOMEM ? X4_EDAMAGED : error;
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
