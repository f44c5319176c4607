/* SPDX-License-Identifier: Apache-2.0 */
/* A deferred message of a user agent has a note, which leads from its mailbox and identifier to its
 * item. To cancel the message is to delete that item.
 *
 * This is the only change of an item that need not be made at the home of its queue. A deferred
 * item is never sent: it is first replaced by others, in a transaction that fails if the item is
 * gone. So exactly one of release and cancellation succeeds, and the home only has to be told. */
#include "mta/accept/cancel.h"

#include "base/json.h"
#include "conf/directory/former_names.h"
#include "mta/accept/reception.h"
#include "mta/core/notes.h"
#include "mta/retain/track.h"
#include "store/fetch.h"
#include "store/shared.h"

#include <stdlib.h>

#define TOPIC SLICE_LIT("deferred")

/* An operator may hold the item beyond its time. */
static const int64_t NOTE_OUTLASTS_MS = 30LL * 24 * 3600 * 1000;

struct cancellation {
    struct mta *mta;
    struct mta_user_agent agent;
    struct mta_done done;
    struct store_fetch fetch;
    json_t *note;           /* or NULL */
    json_t *submitted;      /* without a note: the detail of its tracking record, or NULL */
    struct mta_item *taken; /* the item, if it is in our memory */
    char mts_id[];
};

static const char *owner_name(const struct mta *mta, const char *mailbox)
{
    return directory_lasting_name(mta_directory(mta), mailbox);
}

void mta_cancel_prepare(struct mta_work *w, const char *mailbox)
{
    LIST_FOR(const struct mta_item, item, &w->items, in_place) {
        /* An item that a mail rule holds is in the same queue, but has no delivery time. */
        if (item->queue == w->mta->deferred && item->next_ms)
            mta_note_put(w->txn, TOPIC, slice_str(w->mts_id), item->next_ms + NOTE_OUTLASTS_MS,
                         json_pack("{s:s, s:I, s:I}", "owner", owner_name(w->mta, mailbox), "item",
                                   (json_int_t)item->id, "object", (json_int_t)item->object_id));
    }
}

/* An item that is being processed (MTA_PLACE_TAKEN) is not dropped here, but later, when its commit
 * fails. */
void mta_cancel_follow(struct mta *mta, int64_t id)
{
    struct mta_item *item = mta_find_item(mta, id);

    if (!item && mta->node.ops->item_dropped)
        mta->node.ops->item_dropped(mta, id);
    else if (item && item->place != MTA_PLACE_TAKEN)
        mta_item_drop(mta, &item);
}

/* ---- deleting the item ----------------------------------------------------------------------- */

static void finish(struct cancellation *c, int result)
{
    c->done.fn(c->done.ctx, result);
    json_decref(c->note);
    json_decref(c->submitted);
    free(c);
}

static void deleted(void *cancellation, int result)
{
    struct cancellation *c = cancellation;

    if (c->taken) {
        mta_queue_move(c->taken, c->taken->taken_from);
        mta_housekeeping_by(c->mta, c->taken->next_ms);
    }
    if (result == X4_OK || result == X4_ENOTFOUND)
        mta_cancel_follow(c->mta, x4_json_int(c->note, "item"));
    if (result == X4_OK)
        LOG_EVENT(c->mta->log, mta_wall(c->mta), EVENT_DEFERRED_CANCELLED,
                  EV_STR("mts-id", c->mts_id), EV_STR("mailbox", c->agent.mailbox),
                  EV_INT("association", c->agent.association));
    finish(c, result == X4_ENOTFOUND ? X4_ETIMEOUT : result);
}

static int delete_item(struct cancellation *c)
{
    const int64_t id = x4_json_int(c->note, "item");
    struct mta_item *item = mta_find_item(c->mta, id);
    /* The arrival of an item at another node is unknown, so any restore counts. */
    const bool is_in_doubt = mta_is_restored(c->mta, item ? item->arrival_ms : 0);
    struct store_txn *txn;

    if (item ? item->place == MTA_PLACE_TAKEN : !c->mta->node.ops->shares_queues)
        return X4_ETIMEOUT;
    txn = store_begin(c->mta->store);
    if (!txn)
        return X4_ENOMEM;
    if (item)
        mta_queue_move(item, MTA_PLACE_TAKEN);
    c->taken = item;
    store_end_item(txn, id, x4_json_int(c->note, "object"));
    store_delete_note(txn, TOPIC, slice_str(c->mts_id));
    mta_keyed_finish(c->mta, txn, slice_str(c->mts_id));
    store_notify(txn, STORE_NOTIFY_CANCELLED, id, 0);
    mta_track(c->mta, txn, c->mts_id, "cancelled",
              json_pack("{s:s, s:s, s:o*}", "user", conf_dn_leaf(c->agent.mailbox), "protocol",
                        c->agent.protocol, "in-doubt", is_in_doubt ? json_true() : NULL));
    store_commit(&txn, deleted, c);
    return X4_OK;
}

/* ---- finding it ------------------------------------------------------------------------------ */

static bool read_record(void *cancellation, const struct store_track *record)
{
    struct cancellation *c = cancellation;

    if (!slice_eq(record->mts_id, slice_str(c->mts_id)))
        return true;
    if (slice_eq(record->action, SLICE_LIT("submitted"))) {
        if (!c->submitted)
            c->submitted = x4_json_parse(record->detail);
    } else if (slice_eq(record->action, SLICE_LIT("cancelled"))) {
        x4_json_replace(&c->submitted, NULL);
    }
    return true;
}

/* Tracking tells a message that was never deferred from one that is not the user's. */
static int find(struct store *reader, void *cancellation)
{
    struct cancellation *c = cancellation;
    const int error = mta_note_read(reader, TOPIC, slice_str(c->mts_id), &c->note);

    if (error || c->note)
        return error;
    return store_scan_track_after(reader, slice_str(c->mts_id), 0, read_record, c);
}

static void found(void *cancellation, int result)
{
    struct cancellation *c = cancellation;

    if (!result && x4_json_text_is(c->note, "owner", owner_name(c->mta, c->agent.mailbox)))
        result = delete_item(c);
    else if (!result)
        result =
            x4_json_text_is(c->submitted, "mailbox", c->agent.mailbox) ? X4_ETIMEOUT : X4_ENOTFOUND;
    if (result)
        finish(c, result);
}

int mta_cancel_deferred(struct mta *mta, const struct mta_user_agent *agent, const char *mts_id,
                        struct mta_done done)
{
    const size_t size = strlen(mts_id) + 1;
    struct cancellation *c = calloc(1, sizeof(*c) + size);

    if (!c)
        return X4_ENOMEM;
    c->mta = mta;
    c->agent = *agent;
    c->done = done;
    memcpy(c->mts_id, mts_id, size);
    c->fetch = (struct store_fetch){STORE_FETCH_ADMIN, find, found, c};
    store_fetch(mta->store, &c->fetch);
    return X4_OK;
}
