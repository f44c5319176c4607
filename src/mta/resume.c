/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a reception durable before its checkpoints are confirmed, and takes it up again. It always
 * goes on from the store, so a broken line and a restart are the same case. Taking it up reads no
 * content: the digest is made once, at the end, however often the line has broken. */
#include "mta/reception.h"
#include "mta/replay.h"

#include "base/error.h"
#include "store/bulk.h"

#include <stdlib.h>

enum {
    PATIENCE_MS = 10, /* a checkpoint waits so long for the end of the APDU, or for further ones */
    PORTION = 8,      /* chunks that are digested in one turn of the event loop */
    NAMES = (2 * MTA_KEYS + 1) * MTA_IN_NAME,
};

struct mta_resumable {
    void (*secured)(void *ctx, uint32_t checkpoint, int result); /* NULL: nobody listens any more */
    void *ctx;
    unsigned window;
    struct io_timer *timer;
    struct mta_kept *kept; /* NULL: nothing was saved */
    struct buf frame;      /* the octets that are not content */
    size_t frame_saved;
    int64_t saved_as;          /* the id of its partial; 0: it has none yet */
    struct mta_replay *replay; /* while the peer repeats what we have, and for the digest */
    unsigned unsaved;          /* checkpoints */
    uint32_t checkpoint;       /* the last one, */
    uint32_t being_saved;      /* and the last one when saving began */
    bool saving;
    bool eager; /* the peer is slow, or waits for us: no more patience */
    bool unfit; /* it cannot be kept */
    bool resumed;
    bool left; /* what the store has is no longer this reception's */
    struct mta_kept_state state;
    size_t names_len;
    uint8_t names[NAMES]; /* what the state points to */
};

static void save_if_due(struct mta_in *in);

/* A shared store does not answer, or another node has been quicker: the peer is to ask again. */
static bool is_passing(int error)
{
    return error == X4_EAGAIN || error == X4_ESTALE;
}

static void fail(struct mta_in *in, int error)
{
    if (in->error)
        return;
    if (is_passing(error) && in->resumable->kept)
        mta_resumable_leave(in);
    in->error = is_passing(error) ? X4_EBUSY : error;
}

static void refuse(struct mta_in *in, const char *why)
{
    if (!in->error)
        LOG_EVENT(in->mta->log, mta_wall(in->mta), EVENT_RECEPTION_MISFIT,
                  EV_STR("connector", in->source), EV_INT("association", in->association),
                  EV_STR("detail", why));
    fail(in, X4_EINVAL);
}

/* ---- beginning and leaving ------------------------------------------------------------------- */

static struct slice copy_name(struct mta_resumable *r, struct slice name)
{
    uint8_t *copy = r->names + r->names_len;

    r->unfit |= name.len > MTA_IN_NAME;
    if (r->unfit || !name.len)
        return slice_make(copy, 0);
    memcpy(copy, name.p, name.len);
    r->names_len += name.len;
    return slice_make(copy, name.len);
}

static struct mta_in_key copy_key(struct mta_resumable *r, const struct mta_in_key *key)
{
    return (struct mta_in_key){copy_name(r, key->connection), copy_name(r, key->activity)};
}

static void patience_over(void *ctx)
{
    struct mta_in *in = ctx;

    in->resumable->eager = true;
    save_if_due(in);
}

/* Without memory no checkpoint is confirmed, and the transfer fails at its end or times out. */
void mta_in_keep(struct mta_in *in, const struct mta_in_keeping *how)
{
    struct mta_resumable *r = calloc(1, sizeof(*r));

    if (!r) {
        fail(in, X4_ENOMEM);
        return;
    }
    in->resumable = r;
    r->secured = how->secured;
    r->ctx = how->ctx;
    r->window = how->window;
    buf_init(&r->frame, MTA_KEPT_FRAME);
    r->state.kind = MTA_KEPT_PART;
    r->state.connector = slice_make(in->source, strlen(in->source) + 1);
    r->state.keys[MTA_KEY_LAST] = copy_key(r, &how->key);
    r->state.keys[MTA_KEY_FIRST] = r->state.keys[MTA_KEY_NAMED] = r->state.keys[MTA_KEY_LAST];
    r->state.note = copy_name(r, how->note);
}

static void stop_confirming(struct mta_in *in)
{
    in->resumable->secured = NULL;
    if (in->resumable->timer)
        in->mta->io->ops->timer_free(&in->resumable->timer);
}

/* The error stops all further writing. */
void mta_resumable_leave(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    r->kept->chunks = in->chunks;
    r->kept->owner = NULL;
    r->kept->ending = false;
    r->kept = in->pending->kept = NULL;
    r->left = true;
    in->error = X4_ESTATE;
}

void mta_resumable_drop(struct mta_in *in)
{
    if (!in->resumable)
        return;
    stop_confirming(in);
    mta_kept_lose(in->mta, &in->resumable->kept);
}

void mta_resumable_free(struct mta_in *in)
{
    if (!in->resumable)
        return;
    mta_replay_free(&in->resumable->replay);
    buf_free(&in->resumable->frame);
    free(in->resumable);
}

bool mta_in_is_in_store(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return r ? !r->left && (r->kept || in->chunks) : in->chunks > 0;
}

size_t mta_resumable_memory(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    if (!r)
        return 0;
    return r->frame.cap + (r->replay ? sizeof(*r->replay) + r->replay->split.head.cap : 0);
}

void mta_in_suspend(struct mta_in **handle)
{
    struct mta_in *in = *handle;

    if (in && in->resumable && in->resumable->kept && !in->error) {
        mta_resumable_leave(in);
        mta_kept_trim(in->mta, 0);
    }
    mta_in_drop(handle);
}

/* ---- octets ---------------------------------------------------------------------------------- */

uint64_t mta_in_offset(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return r && r->replay ? r->replay->split.position : in->split.position;
}

/* Compares what the peer repeats, and returns the rest. */
static struct slice compare(struct mta_in *in, struct slice octets)
{
    struct mta_resumable *r = in->resumable;

    while (octets.len && !in->error && mta_in_offset(in) < in->split.position) {
        const uint64_t left = in->split.position - mta_in_offset(in);
        struct slice ours;
        bool is_content;

        fail(in,
             mta_replay_next(r->replay, left < octets.len ? left : octets.len, &ours, &is_content));
        if (!slice_eq(ours, slice_sub(octets, 0, ours.len)))
            refuse(in, "octets that it repeats differ from those it sent before");
        octets = slice_from(octets, ours.len);
    }
    if (mta_in_offset(in) == in->split.position)
        mta_replay_free(&r->replay);
    return octets;
}

/* A peer that goes on at the wrong place sends too much or too little. So an APDU that was resumed
 * must be framed without any flaw. */
bool mta_resumable_put(struct mta_in *in, struct slice octets)
{
    struct mta_resumable *r = in->resumable;

    if (!r)
        return false;
    if (r->resumed)
        octets = compare(in, octets);
    else
        mta_digest_put(in->digest, octets);
    while (octets.len && !in->error) {
        bool is_content;
        const struct slice run =
            slice_sub(octets, 0, p1_in_run(&in->split, octets.len, &is_content));

        if (r->resumed && p1_in_is_over(&in->split) &&
            in->split.trailing + run.len > r->state.trailer)
            refuse(in, "it sends more than belongs to the APDU");
        if (!is_content)
            buf_slice(&r->frame, run);
        p1_in_put(&in->split, run);
        octets = slice_from(octets, run.len);
    }
    r->unfit |= r->frame.error || in->split.error;
    if (r->resumed && r->unfit)
        refuse(in, "the APDU is malformed, or has too much beside its content");
    return true;
}

/* ---- checkpoints ----------------------------------------------------------------------------- */

static int enter_in_list(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    if (!r->kept)
        r->kept = mta_kept_new(in->mta, in->object_id);
    if (!r->kept)
        return X4_ENOMEM;
    r->kept->owner = in;
    r->state.time_ms = mta_wall(in->mta);
    r->state.ambiguous |=
        mta_kept_find(in->mta, in->source, &r->state.keys[MTA_KEY_LAST], r->kept) != NULL;
    return mta_kept_set(in->mta, r->kept, &r->state);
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
                               .state = buf_view(&r->kept->encoded),
                               .former_id = in->mta->cluster ? r->saved_as : 0,
                               .former_state = former_state,
                           });
    r->saved_as = in->object_id;
    r->frame_saved = r->frame.len;
    return X4_OK;
}

/* Saves all that has come. If there is nothing to write, the empty transaction calls back in turn.
 * former_state: as it was read, if the partial is taken from another node with this commit. */
static void save(struct mta_in *in, struct slice former_state, mta_done_fn *done)
{
    struct store_txn *txn = store_begin_bulk(in->mta->store);

    if (!txn) {
        fail(in, X4_ENOMEM);
        return;
    }
    if (!in->error && !in->resumable->unfit)
        fail(in, put_partial(in, former_state, txn));
    in->outstanding++;
    store_commit(&txn, done, in);
}

static void note_saved(struct mta_in *in, int result)
{
    mta_kept_saved(in->mta, in->object_id);
    fail(in, result);
}

static void checkpoint_saved(void *ctx, int result)
{
    struct mta_in *in = ctx;
    struct mta_resumable *r = in->resumable;

    note_saved(in, result);
    if (r->secured)
        r->secured(r->ctx, r->being_saved, in->error);
    r->saving = false;
    save_if_due(in);
    mta_in_step_done(in, result);
}

/* With half of the window left, the peer can go on sending while we flush. */
static void save_if_due(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;
    struct io *io = in->mta->io;

    if (!r->secured || r->saving || !r->unsaved)
        return;
    if (!r->timer)
        r->timer = io->ops->timer_new(io, patience_over, in);
    if (r->timer && !r->eager && r->unsaved < (r->window + 1) / 2) {
        io->ops->timer_set(r->timer, PATIENCE_MS);
        return;
    }
    if (r->timer)
        io->ops->timer_set(r->timer, -1);
    r->saving = true;
    r->being_saved = r->checkpoint;
    r->unsaved = 0;
    save(in, SLICE_NONE, checkpoint_saved);
}

bool mta_resumable_is_overrun(const struct mta_in *in)
{
    const struct mta_resumable *r = in->resumable;

    return r && r->saving && r->unsaved > r->window;
}

void mta_in_trailer(struct mta_in *in, unsigned octets)
{
    if (in->resumable && !in->resumable->resumed)
        in->resumable->state.trailer = octets;
}

void mta_in_checkpoint(struct mta_in *in, uint32_t checkpoint)
{
    struct mta_resumable *r = in->resumable;
    struct mta_kept_state *s;

    if (!r)
        return;
    s = &r->state;
    if (!s->mark_count) /* from now on the peer may try to resume it, saved or not */
        mta_kept_reuse(in->mta, in->source, &s->keys[MTA_KEY_LAST]);
    if (s->mark_count == MTA_MARKS)
        memmove(s->marks, s->marks + 1, --s->mark_count * sizeof(s->marks[0]));
    s->marks[s->mark_count++] = (struct mta_mark){checkpoint, mta_in_offset(in)};
    r->checkpoint = checkpoint;
    r->unsaved++;
    save_if_due(in);
}

/* ---- resuming -------------------------------------------------------------------------------- */

/* Puts the splitter where it was after all that is stored, and the replay at offset. */
static int wind(struct mta_in *in, int64_t id, uint64_t offset)
{
    struct mta_resumable *r = in->resumable;
    const struct p1_in unused = in->split;
    int error;

    r->replay = mta_replay_new(in->mta->store, id, &r->frame);
    if (!r->replay || r->frame.error || in->chunk.error)
        return X4_ENOMEM;
    error = mta_replay_skip(r->replay, r->frame.len + in->content_len);
    if (error)
        return error;
    in->split = r->replay->split;
    in->split.sink = unused.sink;
    in->split.ctx = unused.ctx;
    p1_in_init(&r->replay->split, NULL, NULL);
    if (in->split.content_len != in->content_len || offset > in->split.position)
        return X4_EIO;
    return mta_replay_skip(r->replay, offset);
}

/* The store may lag behind the list in memory, but it has every checkpoint that was confirmed. */
static int restore(struct mta_in *in, int64_t id, uint32_t checkpoint, struct arena *arena,
                   struct slice *stored_state)
{
    struct mta_resumable *r = in->resumable;
    struct store_partial partial;
    struct mta_kept_state stored;
    struct mta_mark mark;
    unsigned before = 0;
    int error = store_get_partial(in->mta->store, id, arena, &partial);

    if (in->mta->cluster && (error == X4_ENOTFOUND || error == X4_EAGAIN))
        return X4_EBUSY; /* it is listed, so it is moving */
    if (!error)
        error = mta_kept_decode(partial.state, &stored);
    if (error)
        return error;
    if (!mta_kept_mark(&stored, checkpoint, &mark))
        return X4_EINVAL;
    *stored_state = partial.state;
    r->state.trailer = stored.trailer;
    for (; before + 1 < stored.mark_count && stored.marks[before].offset < mark.offset; before++)
        r->state.marks[before] = stored.marks[before];
    r->state.marks[before] = mark;
    r->state.mark_count = before + 1;
    buf_slice(&r->frame, partial.frame);
    r->frame_saved = r->frame.len;
    buf_slice(&in->chunk, partial.tail);
    in->chunks = partial.chunks;
    in->content_len = (uint64_t)partial.chunks * LIMIT_CHUNK + partial.tail.len;
    return wind(in, id, mark.offset);
}

static void resumption_saved(void *in, int result)
{
    note_saved(in, result);
    mta_in_step_done(in, result);
}

/* Its commit undoes what a former reception at this node still had on its way. */
static void take_up(struct mta_in *in, struct mta_kept *k, const struct mta_in_key *old,
                    struct slice stored_state)
{
    struct mta_resumable *r = in->resumable;
    const bool foreign = mta_kept_is_foreign(in->mta, k);

    if (k->owner)
        mta_resumable_leave(k->owner);
    r->saved_as = k->id;
    if (foreign) {
        k->former_id = k->id;
        k->id = r->replay->next_id = in->object_id;
    }
    k->owner = in;
    in->object_id = k->id;
    r->kept = k;
    r->state.keys[MTA_KEY_FIRST] = copy_key(r, &k->state.keys[MTA_KEY_FIRST]);
    r->state.keys[MTA_KEY_NAMED] = copy_key(r, old);
    r->resumed = r->eager = true;
    save(in, foreign ? stored_state : SLICE_NONE, resumption_saved);
}

int mta_in_resume(struct mta_in *in, const struct mta_in_key *old, uint32_t checkpoint,
                  const struct mta_in_keeping *how)
{
    struct mta_kept *k = mta_kept_find(in->mta, in->source, old, NULL);
    const struct mta_kept *namesake = k ? mta_kept_find(in->mta, in->source, old, k) : NULL;
    struct mta_resumable *r;
    struct slice stored_state;
    struct arena arena;
    int error;

    /* Another node may have taken over the one that is being stored here, which then fails and
     * goes. */
    if (namesake &&
        (mta_kept_awaits_commit(in->mta, k) || mta_kept_awaits_commit(in->mta, namesake)))
        return X4_EBUSY;
    if (!k || k->state.ambiguous || namesake || (k->owner && k->owner->error == X4_EINVAL))
        return X4_ENOTFOUND;
    if (k->ending)
        return X4_EBUSY;
    if (k->state.kind == MTA_KEPT_COMPLETE)
        return mta_kept_mark(&k->state, checkpoint, &(struct mta_mark){0}) ? X4_EEXIST : X4_EINVAL;
    mta_in_keep(in, how);
    r = in->resumable;
    if (!r || r->unfit)
        return X4_ENOMEM;
    arena_init(&arena, (size_t)2 * MTA_KEPT_FRAME);
    error = restore(in, k->id, checkpoint, &arena, &stored_state);
    if (!error)
        take_up(in, k, old, stored_state);
    arena_free(&arena);
    if (error)
        return error;
    LOG_EVENT(in->mta->log, mta_wall(in->mta), EVENT_RECEPTION_RESUMED,
              EV_STR("connector", in->source), EV_INT("association", in->association),
              EV_INT("offset", mta_in_offset(in)));
    return X4_OK;
}

/* ---- the end --------------------------------------------------------------------------------- */

/* On the thread that reads ahead, while nothing else uses the replay. */
static void read_ahead(struct store *store, void *ctx)
{
    struct mta_replay *replay = ctx;
    const uint32_t first = (uint32_t)(replay->split.content_len / LIMIT_CHUNK);

    for (uint32_t seq = first; seq <= first + PORTION; seq++)
        (void)store_read_partial(store, replay->id, seq, replay->chunk, &replay->got);
    replay->got = 0;
}

static void digest_portion(struct mta_in *in)
{
    const uint64_t most = mta_in_offset(in) + (uint64_t)PORTION * LIMIT_CHUNK;
    const uint64_t end = most < in->split.position ? most : in->split.position;

    while (!in->error && mta_in_offset(in) < end) {
        struct slice octets;
        bool is_content;

        fail(in,
             mta_replay_next(in->resumable->replay, end - mta_in_offset(in), &octets, &is_content));
        mta_digest_put(in->digest, octets);
        if (is_content)
            mta_digest_put_content(in->digest, octets);
    }
}

static void portion_read(void *ctx);

static void digest_on(void *ctx, int result)
{
    struct mta_in *in = ctx;
    const struct store_prefetch next = {
        .scan = read_ahead, .scan_ctx = in->resumable->replay, .done = portion_read, .ctx = in};

    fail(in, result);
    while (!in->error && mta_in_offset(in) < in->split.position) {
        if (store_prefetch(in->mta->store, &next))
            return;
        digest_portion(in);
    }
    mta_in_step_done(in, X4_OK);
}

static void portion_read(void *ctx)
{
    digest_portion(ctx);
    digest_on(ctx, X4_OK);
}

static void digest_anew(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    if (in->framing || in->framed.ignored || in->split.trailing != r->state.trailer ||
        mta_in_offset(in) < in->split.position)
        refuse(in, "the parts do not add up to the APDU's length");
    mta_replay_free(&r->replay);
    mta_digest_free(&in->digest);
    r->replay = mta_replay_new(in->mta->store, in->object_id, &r->frame);
    in->digest = mta_digest_new();
    if (!r->replay || !in->digest)
        fail(in, X4_ENOMEM);
    save(in, SLICE_NONE, digest_on);
}

void mta_resumable_end(struct mta_in *in)
{
    struct mta_resumable *r = in->resumable;

    if (!r)
        return;
    stop_confirming(in);
    if (r->resumed)
        digest_anew(in);
    /* The last checkpoint is confirmed just before the end, and the line may break in between. */
    if (!r->kept && r->state.mark_count && !r->unfit && !in->error)
        fail(in, enter_in_list(in));
    if (!r->kept)
        return;
    r->kept->owner = NULL;
    r->kept->ending = true;
    in->pending->kept = r->kept;
}

void mta_resumable_accept(struct mta_in *in, struct store_txn *txn)
{
    struct mta_kept *k = in->pending->kept;

    if (!k || in->mta->cluster) /* another node would not see that the peer repeats its names */
        return;
    in->resumable->state.kind = MTA_KEPT_COMPLETE;
    if (mta_kept_set(in->mta, k, &in->resumable->state))
        return; /* the peer would send it again, and the digest tell */
    k->id = store_new_id(in->mta->store);
    k->chunks = 0;
    mta_kept_drop_previous(in->mta, k, txn);
    store_put_partial(txn,
                      &(struct store_partial){.object_id = k->id, .state = buf_view(&k->encoded)});
}
