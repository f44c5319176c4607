/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the cached rows of a queued item into a struct mta_work (work.h), so that the item can be
 * sent or decided upon again. The items of one message share its decoded envelope where that saves
 * time. */
#include "mta/work/work.h"

enum {
    MANY_RECIPIENTS = 256,        /* fewer are decoded in less time than a transfer takes anyway */
    INHERITED_OCTETS = 16 * 1024, /* of a reception's arena, at most */
};

/* ---- sharing a decoded envelope -------------------------------------------------------------- */

/* The work gets its own array of names, because it adds those that are missing. */
static void lend_decoded(const struct mta_envelope *e, struct mta_work *w)
{
    w->apdu = e->apdu;
    w->stored = e->stored;
    w->memo.originator = e->originator;
    if (e->names) {
        const size_t count = mta_work_envelope(w)->recipients.count;

        w->memo.names = arena_array(w->arena, count, sizeof(*w->memo.names));
        if (w->memo.names)
            memcpy(w->memo.names, e->names, count * sizeof(*w->memo.names));
    }
}

/* The work must be one of the envelope's users. */
static void take_decoded(struct mta_envelope *e, struct mta_work *w)
{
    e->is_decoded = true;
    e->apdu = w->apdu;
    e->stored = w->stored;
    e->arena = w->memory;
    arena_init(&w->memory, MTA_ARENA); /* what it had is the envelope's now */
}

/* Attaches the stored object to a new work, using the cached envelope if available. */
static void borrow_envelope(struct mta_envelope_cache *all, struct mta_envelope *e,
                            struct mta_work *w)
{
    struct mta_envelope *cached = mta_envelope_cache_find(all, w->object_id);

    if (cached) {
        mta_envelope_cache_put(all, cached, mta_now(w->mta));
        e = cached;
    }
    w->object_exists = true;
    w->kind = e->object->kind;
    w->arrival_ms = e->object->arrival_ms;
    w->content_len = e->object->content_len;
    w->stored = e->object->envelope;
    w->mta->works->loaded_octets += w->stored.len;
    if (e->is_decoded)
        lend_decoded(e, w);
    w->shared = mta_envelope_use(e);
}

/* Caches the decoded envelope if other items are likely to need it: the message has many
 * recipients, and this item covers at most half of them. */
static void share_envelope(struct mta_envelope_cache *all, struct mta_work *w)
{
    const bool has_recipients = w->kind == STORE_MESSAGE || w->kind == STORE_PROBE;
    const size_t count = has_recipients ? mta_work_envelope(w)->recipients.count : 0;
    struct mta_envelope *e = w->shared;

    if (count < MANY_RECIPIENTS || w->recipients.count > count / 2)
        return;
    if (!e->is_decoded)
        take_decoded(e, w);
    mta_envelope_cache_put(all, e, mta_now(w->mta));
}

void mta_envelope_inherit(struct mta_envelope *e, struct mta_work *w)
{
    if (!w->owns_stored || w->shared || e->object->id != w->object_id ||
        e->object->kind != STORE_MESSAGE || w->memory.used > INHERITED_OCTETS)
        return;
    w->shared = mta_envelope_use(e);
    take_decoded(e, w);
    e->originator = w->memo.originator;
    e->names = w->memo.names;
}

/* ---- loading --------------------------------------------------------------------------------- */

/* Items of older releases have no checksum, so their indices are checked against the envelope. */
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
    struct mta_envelope_cache *cache = &w->mta->spool->envelopes;
    int error = mta_item_is_cached(w->replaced) ? mta_rows_error(w->replaced->rows) : X4_EBUSY;

    if (error)
        return error;
    w->rows = mta_rows_use(w->replaced->rows);
    borrow_envelope(cache, w->rows->envelope, w);
    w->source = arena_str(w->arena, w->shared->object->source);
    error = w->source ? mta_item_read(w->replaced, w->arena, &w->recipients) : X4_ENOMEM;
    w->next_history = w->recipients.history;
    if (w->replaced->in_doubt || mta_is_restored(w->mta, w->arrival_ms))
        w->next_history.was_in_doubt = true;
    if (error || w->kind == STORE_QUARANTINE)
        return error;
    error = w->shared->is_decoded ? mta_work_set_mts_id(w)
                                  : mta_damage_of_decoding(mta_work_decode(w, NULL));
    if (!error)
        share_envelope(cache, w);
    return error;
}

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
