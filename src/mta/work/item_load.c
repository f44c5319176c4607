/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the rows of a queued item into a work (work.h), so that it can be sent or decided on. */
#include "mta/work/work.h"

#include "base/error.h"

/* Items of older versions have no seal, and an index must not lead out of the envelope. */
static bool has_its_recipients(const struct mta_work *w)
{
    if (w->kind != STORE_MESSAGE && w->kind != STORE_PROBE)
        return true;
    for (size_t i = 0; i < w->recipients.count; i++) {
        if (w->recipients.index[i] >= mta_work_envelope(w)->recipients.count)
            return false;
    }
    return true;
}

static int read_item(struct mta_work *w)
{
    struct mta *mta = w->mta;
    struct store_item row;
    bool is_decoded;
    int error = mta_rows_get(mta, w->replaced, &w->rows);

    if (error || (error = mta_rows_error(w->rows)))
        return error;
    is_decoded = mta_envelope_cache_lend(&mta->envelopes, w->rows->envelope, w);
    w->source = arena_str(w->arena, w->shared->object->source);
    error = w->source ? mta_item_read(mta, w->replaced, w->arena, &row, &w->recipients) : X4_ENOMEM;
    w->next_history = w->recipients.history;
    if (error || w->kind == STORE_QUARANTINE)
        return error;
    if (is_decoded)
        return mta_work_set_mts_id(w);
    error = mta_damage_of_decoding(mta_work_decode(w, NULL));
    if (!error)
        mta_envelope_cache_offer(&mta->envelopes, w);
    return error;
}

/* Loads the object and the recipients of an item. X4_EDAMAGED, without an event: the object is
 * missing, or its envelope is not what was stored. */
int mta_work_load(struct mta *mta, struct mta_item *item, struct mta_work **out)
{
    struct mta_work *w = mta_work_new(mta, item->object_id);
    int error;

    if (!w)
        return X4_ENOMEM;
    w->replaced = item;
    error = read_item(w);
    if (!error && !has_its_recipients(w))
        error = X4_EDAMAGED;
    if (error && error != X4_EDAMAGED && error != X4_EBUSY && error != X4_EIO)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_INTERNAL_ERROR,
                  EV_STR("where", "reading a queued item"), EV_INT("item", item->id),
                  EV_STR("detail", x4_strerror(error)));
    if (error)
        mta_work_free(&w);
    *out = w;
    return error;
}
