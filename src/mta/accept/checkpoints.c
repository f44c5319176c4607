/* SPDX-License-Identifier: Apache-2.0 */
/* Saves an incoming transfer in the store before its checkpoints are confirmed, because the peer
 * may discard what we have confirmed and resumes from there after a broken connection
 * (resumption.c). Saving is delayed a little, so that a message that arrives without a pause is not
 * written twice. This file also suspends a broken transfer, and records a completed one for a peer
 * that misses our acknowledgement. */
#include "mta/accept/resumable.h"

#include "mta/core/clock.h"
#include "store/bulk.h"

#include <stdlib.h>

enum {
    SAVE_DELAY_MS =
        10, /* a checkpoint waits so long for the end of the APDU, or for further ones */
    UNCOMPARED_MAX = 4 * LIMIT_CHUNK, /* the peer has to wait while more octets await comparison */
};

/* These errors mean that a shared store does not answer, or that another node has taken over the
 * reception first. The peer should then try again. */
static bool is_transient(int error)
{
    return error == X4_EAGAIN || error == X4_ESTALE;
}

void mta_resumable_fail(struct mta_in *in, int error)
{
    if (in->error)
        return;
    if (is_transient(error) && in->resumable->partial)
        mta_resumable_leave(in);
    in->error = is_transient(error) ? X4_EBUSY : error;
}

void mta_resumable_refuse(struct mta_in *in, const char *why)
{
    if (!in->error)
        LOG_EVENT(in->mta->log, mta_wall(in->mta), EVENT_RECEPTION_MISFIT,
                  EV_STR("connector", in->source), EV_INT("association", in->association),
                  EV_STR("detail", why));
    mta_resumable_fail(in, X4_EINVAL);
}

/* ---- beginning and leaving ------------------------------------------------------------------- */

static struct slice copy_name(struct mta_resumable *r, struct slice name)
{
    uint8_t *copy = r->names + r->names_len;

    r->is_unsavable |= name.len > MTA_IN_NAME;
    if (r->is_unsavable || !name.len)
        return slice_make(copy, 0);
    memcpy(copy, name.p, name.len);
    r->names_len += name.len;
    return slice_make(copy, name.len);
}

struct mta_in_key mta_resumable_copy_key(struct mta_resumable *r, const struct mta_in_key *key)
{
    return (struct mta_in_key){copy_name(r, key->connection), copy_name(r, key->activity)};
}

static void delay_over(void *ctx)
{
    struct mta_in *in = ctx;

    in->resumable->eager = true;
    mta_resumable_save_if_due(in);
}

/* Without memory no checkpoint is confirmed, and the transfer fails at its end or times out. */
void mta_in_make_resumable(struct mta_in *in, const struct mta_in_resumable *how)
{
    struct mta_resumable *r = malloc(sizeof(*r));

    if (!r) {
        mta_resumable_fail(in, X4_ENOMEM);
        return;
    }
    memset(r, 0, offsetof(struct mta_resumable, names));
    in->resumable = r;
    r->secured = how->secured;
    r->on_resumed = how->resumed;
    r->ctx = how->ctx;
    r->window = how->window;
    buf_init(&r->frame, MTA_PARTIAL_FRAME);
    buf_init(&r->repeated, SIZE_MAX); /* UNCOMPARED_MAX and one TSDU */
    r->state.kind = MTA_PARTIAL_OPEN;
    r->state.connector = slice_make(in->source, strlen(in->source) + 1);
    r->state.keys[MTA_KEY_LAST] = mta_resumable_copy_key(r, &how->key);
    r->state.keys[MTA_KEY_FIRST] = r->state.keys[MTA_KEY_NAMED] = r->state.keys[MTA_KEY_LAST];
    r->state.note = copy_name(r, how->note);
}

static void stop_confirming(struct mta_in *in)
{
    in->resumable->secured = NULL;
    in->resumable->on_resumed = NULL;
    in->mta->io->ops->timer_free(&in->resumable->timer);
}

/* The error that is set here keeps the reception from writing anything more to the store. */
void mta_resumable_leave(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    r->partial->chunks = in->chunks;
    r->partial->owner = NULL;
    r->partial->ending = false;
    r->partial = in->pending->partial = NULL;
    r->left = true;
    in->error = X4_ESTATE;
}

void mta_resumable_drop(struct mta_in *in)
{
    if (!in->resumable)
        return;
    stop_confirming(in);
    mta_partial_lose(in->mta, &in->resumable->partial);
}

void mta_resumable_free(struct mta_in *in)
{
    if (!in->resumable)
        return;
    mta_replay_free(&in->resumable->replay);
    buf_free(&in->resumable->frame);
    buf_free(&in->resumable->repeated);
    free(in->resumable);
}

bool mta_in_is_in_store(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return r ? !r->left && (r->partial || in->chunks) : in->chunks > 0;
}

size_t mta_resumable_memory(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    if (!r)
        return 0;
    return r->frame.cap + r->repeated.cap + (r->replay ? mta_replay_memory(r->replay) : 0);
}

void mta_in_suspend(struct mta_in **handle)
{
    struct mta_in *in = *handle;

    if (in && in->resumable && in->resumable->partial && !in->error) {
        mta_resumable_leave(in);
        mta_partials_trim(in->mta, 0);
    }
    mta_in_drop(handle);
}

/* ---- octets ---------------------------------------------------------------------------------- */

uint64_t mta_in_offset(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return in->split.position - (r ? r->to_repeat : 0);
}

/* A peer that goes on at the wrong place sends too much or too little. So an APDU that was resumed
 * must be framed without any flaw. */
bool mta_resumable_put(struct mta_in *in, struct slice octets)
{
    struct mta_resumable *r = in->resumable;

    if (!r)
        return false;
    if (r->resumed)
        octets = mta_resumption_put(in, octets);
    else
        mta_digest_put(in->digest, octets);
    while (octets.len && !in->error) {
        bool is_content;
        const struct slice run =
            slice_sub(octets, 0, p1_in_run(&in->split, octets.len, &is_content));

        if (r->resumed && p1_in_is_over(&in->split) &&
            in->split.trailing + run.len > r->state.trailer)
            mta_resumable_refuse(in, "the peer sent data beyond the end of the APDU");
        if (!is_content)
            buf_slice(&r->frame, run);
        p1_in_put(&in->split, run);
        octets = slice_from(octets, run.len);
    }
    r->is_unsavable |= r->frame.error || in->split.error;
    if (r->resumed && r->is_unsavable)
        mta_resumable_refuse(in, "the APDU is malformed, or has too much data outside its content");
    return true;
}

/* ---- checkpoints ----------------------------------------------------------------------------- */

static int enter_in_list(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    if (!r->partial)
        r->partial = mta_partial_new(in->mta, in->object_id);
    if (!r->partial)
        return X4_ENOMEM;
    r->partial->owner = r->partial->ending ? NULL : in;
    /* If the clock has just gone back, that must be on disk no later than this timestamp is. */
    mta_clock_save_if_due(in->mta);
    r->state.time_ms = mta_wall(in->mta);
    r->state.ambiguous |=
        mta_partial_find(in->mta, in->source, &r->state.keys[MTA_KEY_LAST], r->partial) != NULL;
    return mta_partial_set(in->mta, r->partial, &r->state);
}

static int put_partial(struct mta_in *in, struct slice former_state, struct store_txn *txn)
{
    struct mta_resumable *r = in->resumable;

    if (enter_in_list(in))
        return X4_ENOMEM;
    store_put_partial(txn, &(struct store_partial){
                               .object_id = in->object_id,
                               .chunks = in->chunks,
                               .tail = buf_view(&in->chunk),
                               .frame = slice_from(buf_view(&r->frame), r->frame_saved),
                               .frame_at = (uint32_t)r->frame_saved,
                               .state = buf_view(&r->partial->encoded),
                               .former_id = r->saved_as,
                               .former_state = former_state,
                           });
    r->saved_as = in->object_id;
    r->frame_saved = r->frame.len;
    return X4_OK;
}

void mta_resumable_save(struct mta_in *in, struct slice former_state, mta_done_fn *done)
{
    struct store_txn *txn = store_begin_bulk(in->mta->store);

    if (!txn) {
        mta_resumable_fail(in, X4_ENOMEM);
        return;
    }
    if (!in->error && !in->resumable->is_unsavable)
        mta_resumable_fail(in, put_partial(in, former_state, txn));
    in->outstanding++;
    store_commit(&txn, done, in);
}

static void checkpoint_saved(void *ctx, int result)
{
    struct mta_in *in = ctx;
    struct mta_resumable *r = in->resumable;

    mta_partial_saved(in->mta, in->object_id);
    mta_resumable_fail(in, result);
    if (r->secured)
        r->secured(r->ctx, r->being_saved, in->error);
    r->saving = false;
    mta_resumable_save_if_due(in);
    mta_in_step_done(in, result);
}

/* Returns true if the received data should be saved now. Saving starts when the peer has used half
 * of its checkpoint window, so that it can keep sending during the flush. No save is needed if the
 * rest of the APDU is known to fit into the remaining window. */
static bool window_runs_out(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;
    const struct mta_mark *end = r->state.marks + r->state.mark_count;
    uint64_t checkpoint_interval;

    if (r->unsaved < (r->window + 1) / 2)
        return false;
    if (r->unsaved >= r->window || r->is_unsavable)
        return true;
    /* The estimate below needs two checkpoints and a definite APDU length. */
    if (r->state.mark_count < 2 || in->split.level[0].indefinite)
        return true;
    checkpoint_interval = end[-1].offset - end[-2].offset;
    return p1_in_announced(&in->split) / (r->window - r->unsaved) >= checkpoint_interval;
}

void mta_resumable_save_if_due(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;
    struct io *io = in->mta->io;

    if (!r->secured || r->saving || r->comparing || !r->unsaved)
        return;
    if (!r->timer)
        r->timer = io->ops->timer_new(io, delay_over, in);
    if (r->timer && !r->eager && !window_runs_out(in)) {
        io->ops->timer_set(r->timer, SAVE_DELAY_MS);
        return;
    }
    if (r->timer)
        io->ops->timer_set(r->timer, -1);
    r->saving = true;
    r->being_saved = r->checkpoint;
    r->unsaved = 0;
    mta_resumable_save(in, SLICE_NONE, checkpoint_saved);
}

bool mta_resumable_is_overrun(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return r && ((r->saving && r->unsaved > r->window) || r->repeated.len > UNCOMPARED_MAX);
}

void mta_in_trailer(struct mta_in *in, unsigned octets)
{
    if (in->resumable && !in->resumable->resumed)
        in->resumable->state.trailer = octets;
}

void mta_in_checkpoint(struct mta_in *in, uint32_t checkpoint)
{
    struct mta_resumable *r = in->resumable;
    struct mta_partial_state *s;

    if (!r)
        return;
    s = &r->state;
    /* From the first checkpoint on, the peer may try to resume this transfer, even if it has not
     * been saved. */
    if (!s->mark_count)
        mta_partial_reuse(in->mta, in->source, &s->keys[MTA_KEY_LAST]);
    if (s->mark_count == MTA_MARKS)
        memmove(s->marks, s->marks + 1, --s->mark_count * sizeof(s->marks[0]));
    s->marks[s->mark_count++] = (struct mta_mark){checkpoint, mta_in_offset(in)};
    r->checkpoint = checkpoint;
    r->unsaved++;
    mta_resumable_save_if_due(in);
}

/* ---- the end --------------------------------------------------------------------------------- */

void mta_resumable_end(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    if (!r)
        return;
    stop_confirming(in);
    if (r->resumed)
        mta_resumption_end(in);
    /* The peer gets the last checkpoint confirmed just before the APDU is acknowledged. If the
     * connection breaks in between, it will ask to resume, so the reception must be in the list. */
    if (!r->partial && r->state.mark_count && !r->is_unsavable && !in->error)
        mta_resumable_fail(in, enter_in_list(in));
    if (!r->partial)
        return;
    r->partial->owner = NULL;
    r->partial->ending = true;
    in->pending->partial = r->partial;
    in->pending->partial_ended = mta_partial_ended;
}

void mta_resumable_accept(struct mta_in *in, struct store_txn *txn)
{
    struct mta_partial *k = in->pending->partial;

    /* A cluster keeps no record of completed receptions, because the other nodes would not notice
     * when the peer uses the same key for a new transfer. */
    if (!k || in->mta->node.ops->shares_partials)
        return;
    in->resumable->state.kind = MTA_PARTIAL_COMPLETE;
    in->resumable->state.ambiguous |=
        /* The peer may have reused the key since the APDU ended, see mta_partial_reuse(). */
        k->state.ambiguous;
    if (mta_partial_set(in->mta, k, &in->resumable->state))
        return; /* at worst the peer sends it again, and its digest shows the duplicate */
    k->id = store_new_id(in->mta->store);
    k->chunks = 0;
    mta_partial_drop_previous(in->mta, k);
    store_put_partial(txn,
                      &(struct store_partial){.object_id = k->id, .state = buf_view(&k->encoded)});
}
