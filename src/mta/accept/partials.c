/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the list of partials, the receptions that are saved so that a peer can resume them
 * (partials.h). This file encodes their state for the store, loads them at the start, and finds
 * them by the key that a peer gives, unless the peer has used that key twice. It gives them up when
 * they are too old, too many or too large, or the disk is nearly full. In a cluster it also merges
 * the partials of the other nodes into the list. */
#include "mta/accept/reception.h"

#include "base/cursor.h"
#include "mta/accept/partials.h"
#include "mta/core/clock.h"

#include <stdlib.h>

/* ---- the state in the store ------------------------------------------------------------------ */

static void put_number(struct buf *b, uint64_t value)
{
    buf_be32(b, (uint32_t)(value >> 32));
    buf_be32(b, (uint32_t)value);
}

static uint64_t take_number(struct cursor *c)
{
    return slice_big_endian(cursor_take(c, sizeof(uint64_t)));
}

static void put_name(struct buf *b, struct slice name)
{
    buf_be16(b, (unsigned)name.len);
    buf_slice(b, name);
}

static struct slice take_name(struct cursor *c)
{
    return cursor_take(c, cursor_be16(c));
}

static void encode(const struct mta_partial_state *s, struct buf *b)
{
    buf_u8(b, s->kind);
    buf_u8(b, s->trailer << 1 | s->ambiguous);
    put_number(b, (uint64_t)s->time_ms);
    put_name(b, s->connector);
    for (unsigned i = 0; i < MTA_KEYS; i++) {
        put_name(b, s->keys[i].connection);
        put_name(b, s->keys[i].activity);
    }
    put_name(b, s->note);
    for (unsigned i = 0; i < s->mark_count; i++) {
        put_number(b, s->marks[i].checkpoint);
        put_number(b, s->marks[i].offset);
    }
}

int mta_partial_decode(struct slice encoded, struct mta_partial_state *out)
{
    struct cursor c = cursor_make(encoded);
    const unsigned kind = cursor_u8(&c);
    const unsigned flags = cursor_u8(&c);

    out->ambiguous = flags & 1;
    out->trailer = flags >> 1;
    out->time_ms = (int64_t)take_number(&c);
    out->connector = take_name(&c);
    for (unsigned i = 0; i < MTA_KEYS; i++) {
        out->keys[i].connection = take_name(&c);
        out->keys[i].activity = take_name(&c);
    }
    out->note = take_name(&c);
    for (out->mark_count = 0; cursor_left(&c) && out->mark_count < MTA_MARKS; out->mark_count++) {
        out->marks[out->mark_count].checkpoint = (uint32_t)take_number(&c);
        out->marks[out->mark_count].offset = take_number(&c);
    }
    if (c.error || (kind != MTA_PARTIAL_OPEN && kind != MTA_PARTIAL_COMPLETE) ||
        !out->connector.len || out->connector.p[out->connector.len - 1] != 0)
        return X4_EIO;
    out->kind = (enum mta_partial_kind)kind;
    return X4_OK;
}

/* A sender that was restarted goes back to the checkpoint that it has stored, which may be older
 * than all whose offsets we keep. Senders set checkpoints at equal distances, so the offset can be
 * worked out. A wrong estimate is noticed, because the octets that the sender repeats then differ
 * from ours. */
static bool estimate_mark(const struct mta_partial_state *s, uint32_t checkpoint,
                          struct mta_mark *out)
{
    const struct mta_mark *oldest = &s->marks[0];
    uint64_t step, steps;

    if (s->mark_count < 2 || checkpoint == 0 || checkpoint >= oldest->checkpoint ||
        oldest[1].checkpoint != oldest->checkpoint + 1 || oldest[1].offset <= oldest->offset)
        return false;
    step = oldest[1].offset - oldest->offset;
    steps = oldest->checkpoint - checkpoint;
    if (steps > oldest->offset / step)
        return false;
    *out = (struct mta_mark){checkpoint, oldest->offset - steps * step};
    return true;
}

bool mta_partial_mark(const struct mta_partial_state *state, uint32_t checkpoint,
                      struct mta_mark *out)
{
    for (unsigned i = state->mark_count; i > 0; i--) {
        if (state->marks[i - 1].checkpoint == checkpoint) {
            *out = state->marks[i - 1];
            return true;
        }
    }
    return estimate_mark(state, checkpoint, out);
}

/* ---- the list -------------------------------------------------------------------------------- */

static const char *connector_of(const struct mta_partial *k)
{
    return k->state.connector.len ? (const char *)k->state.connector.p : "";
}

struct mta_partial *mta_partial_new(struct mta *mta, int64_t id)
{
    struct mta_partial *k = calloc(1, sizeof(*k));

    if (!k)
        return NULL;
    k->id = id;
    list_push_front(&mta->accept->partials, &k->link);
    return k;
}

int mta_partial_set(struct mta *mta, struct mta_partial *partial,
                    const struct mta_partial_state *state)
{
    struct buf encoded;

    buf_init(&encoded, MTA_PARTIAL_STATE);
    encode(state, &encoded);
    if (encoded.error) {
        buf_free(&encoded);
        return X4_ENOMEM;
    }
    buf_free(&partial->encoded);
    partial->encoded = encoded;
    list_remove(&partial->link);
    list_push_front(&mta->accept->partials, &partial->link);
    return mta_partial_decode(buf_view(&partial->encoded), &partial->state);
}

static void partial_free(struct mta_partial **partial)
{
    if (!*partial)
        return;
    list_remove(&(*partial)->link);
    buf_free(&(*partial)->encoded);
    free(*partial);
    *partial = NULL;
}

void mta_partials_free(struct mta *mta)
{
    LIST_FOR_SAFE(struct mta_partial, k, &mta->accept->partials, link) {
        partial_free(&k);
    }
}

static int add_from_row(struct mta *mta, const struct store_partial *row, struct mta_partial **out)
{
    struct mta_partial_state state;
    int error;

    *out = mta_partial_new(mta, row->object_id);
    if (!*out)
        return X4_ENOMEM;
    (*out)->chunks = row->chunks;
    error = mta_partial_decode(row->state, &state);
    if (!error)
        error = mta_partial_set(mta, *out, &state);
    if (error)
        partial_free(out);
    return error;
}

/* A partial that cannot be loaded is deleted, and its peer sends the message anew. */
static bool load(void *mta, const struct store_partial *row)
{
    struct mta_partial *k;

    if (add_from_row(mta, row, &k))
        mta_drop_chunks(mta, row->object_id);
    return true;
}

int mta_partials_load(struct mta *mta)
{
    return store_scan_partials(mta->store, load, mta);
}

/* Does one of the partial's keys have this connection and activity? If activity is NULL, any
 * activity of the connection will do. */
static bool is_called(const struct mta_partial *k, struct slice connection,
                      const struct slice *activity)
{
    for (unsigned i = 0; i < MTA_KEYS; i++) {
        if (slice_eq(k->state.keys[i].connection, connection) &&
            (!activity || slice_eq(k->state.keys[i].activity, *activity)))
            return true;
    }
    return activity && slice_eq(k->state.keys[MTA_KEY_FIRST].connection, connection) &&
           slice_eq(k->state.keys[MTA_KEY_LAST].activity, *activity);
}

struct mta_partial *mta_partial_find(const struct mta *mta, const char *connector,
                                     const struct mta_in_key *key, const struct mta_partial *except)
{
    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        if (k != except && is_called(k, key->connection, &key->activity) &&
            strcmp(connector_of(k), connector) == 0)
            return k;
    }
    return NULL;
}

void mta_in_scan_partials(const struct mta *mta, struct slice connection,
                          bool (*each)(void *ctx, const char *connector, struct slice note),
                          void *ctx)
{
    LIST_FOR(const struct mta_partial, k, &mta->accept->partials, link) {
        if ((!slice_present(connection) || is_called(k, connection, NULL)) &&
            !each(ctx, connector_of(k), k->state.note))
            return;
    }
}

static bool share_a_connection(const struct mta_partial *a, const struct mta_partial *b)
{
    for (unsigned i = 0; i < MTA_KEYS; i++) {
        if (is_called(a, b->state.keys[i].connection, NULL))
            return strcmp(connector_of(a), connector_of(b)) == 0;
    }
    return false;
}

/* Would a peer that resumes it be told "accepted before", now or once its decision is stored? */
static bool answers_as_accepted(const struct mta *mta, const struct mta_partial *k)
{
    return !k->state.ambiguous && (k->state.kind == MTA_PARTIAL_COMPLETE ||
                                   (k->ending && !mta->node.ops->shares_partials));
}

/* Marks a completed partial as ambiguous, in the store too. For one that is still ending,
 * mta_partial_ended() writes that. */
static void doubt_completed(struct mta *mta, struct mta_partial *k)
{
    struct store_txn *txn;
    struct buf encoded;

    k->state.ambiguous = true;
    buf_init(&encoded, MTA_PARTIAL_STATE);
    encode(&k->state, &encoded);
    txn = encoded.error || k->ending ? NULL : store_begin(mta->store);
    if (txn) {
        store_put_partial(txn,
                          &(struct store_partial){.object_id = k->id, .state = buf_view(&encoded)});
        store_commit(&txn, NULL, NULL);
    }
    buf_free(&encoded);
}

/* A peer may use the same key for several transfers. If it asked to resume the lost one, a
 * completed partial could answer "accepted before" in its place, and the peer would delete a
 * message that we do not have. */
void mta_partial_lose(struct mta *mta, struct mta_partial **partial)
{
    if (!*partial)
        return;
    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        if (k != *partial && answers_as_accepted(mta, k) && share_a_connection(k, *partial))
            doubt_completed(mta, k);
    }
    partial_free(partial);
}

void mta_partial_reuse(struct mta *mta, const char *connector, const struct mta_in_key *key)
{
    struct mta_partial *k = mta_partial_find(mta, connector, key, NULL);

    if (k && answers_as_accepted(mta, k))
        doubt_completed(mta, k);
}

void mta_partial_ended(struct mta *mta, struct mta_partial *partial, int result)
{
    partial->ending = false;
    if (result || partial->state.kind != MTA_PARTIAL_COMPLETE)
        mta_partial_lose(mta, &partial);
    else if (partial->state.ambiguous)
        doubt_completed(mta, partial);
    mta_partials_trim(mta, 0);
}

/* ---- limits ---------------------------------------------------------------------------------- */

static bool is_idle(const struct mta_partial *k)
{
    return !k->owner && !k->ending;
}

void mta_partial_drop_previous(struct mta *mta, const struct mta_partial *partial)
{
    const struct slice connection = partial->state.keys[MTA_KEY_LAST].connection;

    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        if (is_idle(k) && k->state.kind == MTA_PARTIAL_COMPLETE && !k->state.ambiguous &&
            slice_eq(k->state.keys[MTA_KEY_LAST].connection, connection) &&
            slice_eq(k->state.note, partial->state.note) &&
            slice_eq(k->state.connector, partial->state.connector)) {
            /* The deletion gets a transaction of its own, because the first transaction of the
             * reception may be given up. */
            struct store_txn *txn = store_begin(mta->store);

            if (!txn)
                return;
            store_delete_partial(txn, k->id);
            store_commit(&txn, NULL, NULL);
            partial_free(&k);
            return;
        }
    }
}

static bool may_give_up(const struct mta *mta, const struct mta_partial *k)
{
    if (mta_partial_is_foreign(mta, k))
        return mta_does_upkeep(mta) && mta->node.ops->maker_of(mta, k->id) == MTA_DEAD_NODE;
    return is_idle(k);
}

static void give_up(struct mta *mta, struct mta_partial *k, const char *why)
{
    if (k->state.kind == MTA_PARTIAL_OPEN)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_RECEPTION_GIVEN_UP,
                  EV_STR("connector", connector_of(k)), EV_STR("detail", why));
    mta_drop_chunks(mta, k->id);
    if (k->state.kind == MTA_PARTIAL_OPEN)
        mta_partial_lose(mta, &k);
    else
        partial_free(&k);
}

/* The oldest partials are given up first. Completed ones are counted separately, so that those of a
 * busy peer do not push out what another peer has left unfinished. */
int64_t mta_partials_trim(struct mta *mta, int64_t lacking)
{
    const struct clock_guard *clock = mta_clock(mta);
    unsigned count[MTA_PARTIAL_COMPLETE + 1] = {0};
    int64_t chunks = 0;
    int64_t freed = 0;

    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        if (!may_give_up(mta, k))
            continue;
        count[k->state.kind]++;
        chunks += k->chunks;
    }
    for (struct list *it = mta->accept->partials.prev; it != &mta->accept->partials;) {
        struct mta_partial *k = LIST_ITEM(it, struct mta_partial, link);
        const char *why = NULL;

        it = it->prev;
        if (!mta_is_halted(mta) && clock_guard_has_expired(clock, k->state.time_ms, MTA_PARTIAL_MS))
            why = "the transfer was not resumed within a day";
        else if (count[k->state.kind] > MTA_PARTIAL_COUNT)
            why = "too many interrupted transfers are waiting to be resumed";
        else if (k->chunks && chunks > MTA_PARTIAL_CHUNKS)
            why = "interrupted transfers are using too much disk space";
        else if (k->state.kind == MTA_PARTIAL_OPEN && freed < lacking)
            why = "the disk is nearly full";
        if (!why || !may_give_up(mta, k))
            continue;
        count[k->state.kind]--;
        chunks -= k->chunks;
        freed += (int64_t)k->chunks * LIMIT_CHUNK;
        give_up(mta, k, why);
    }
    return freed;
}

/* ---- several nodes --------------------------------------------------------------------------- */

/* Only the node that created an id writes under it. A node that resumes another node's reception
 * moves it to a new id, so that pending writes of the other node cannot affect it. */
bool mta_partial_is_foreign(const struct mta *mta, const struct mta_partial *k)
{
    return mta->node.ops->maker_of(mta, k->id) != MTA_THIS_NODE;
}

bool mta_partial_awaits_commit(const struct mta *mta, const struct mta_partial *k)
{
    return mta->node.ops->shares_partials && !mta_partial_is_foreign(mta, k) &&
           (k->ending || !k->saved);
}

/* Our own partials stand first in the list. */
static struct mta_partial *find_own(const struct mta *mta, int64_t id)
{
    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        if (mta_partial_is_foreign(mta, k))
            break;
        if (k->id == id || k->former_id == id)
            return k;
    }
    return NULL;
}

void mta_partial_saved(struct mta *mta, int64_t id)
{
    struct mta_partial *k = mta->node.ops->shares_partials ? find_own(mta, id) : NULL;

    if (!k)
        return;
    if (k->former_id)
        mta_refresh_repeat(mta->accept->refresh);
    k->saved = true;
    k->former_id = 0;
}

struct refresh {
    struct mta *mta;
    struct list *last_own;
    int error;
};

/* Adds a stored partial of another node to the list. If one of our own partials is missing from the
 * list, it is being deleted and must not be added again. */
static void note_partial(struct refresh *s, const struct store_partial *row)
{
    struct mta_partial *k = find_own(s->mta, row->object_id);

    /* We are taking over this partial, but its node has updated it since, so our commit will
     * fail. */
    if (k && k->id != row->object_id && k->former_hash != mta_hash(row->state))
        k = NULL;
    if (k)
        k->missing = false;
    if (k || store_epoch_of(row->object_id) == store_epoch(s->mta->store))
        return;
    if (add_from_row(s->mta, row, &k) == X4_ENOMEM)
        s->error = X4_ENOMEM;
    if (k) {
        list_remove(&k->link);
        list_push_front(s->last_own, &k->link);
    }
}

static void forget_taken(struct mta *mta)
{
    LIST_FOR_SAFE(struct mta_partial, k, &mta->accept->partials, link) {
        if (!k->missing || k->ending)
            continue;
        if (k->owner)
            mta_resumable_leave(k->owner);
        mta_drop_chunks(mta, k->id); /* those that we have written since it was taken */
        partial_free(&k);
    }
}

/* Marks the partials that the fetch must find unless another node has taken them. Those whose
 * commit is still under way are left out, because the fetch may run before that commit. */
void mta_partials_begin_refresh(struct mta *mta)
{
    LIST_FOR(struct mta_partial, k, &mta->accept->partials, link) {
        k->missing = k->saved && !k->ending;
    }
}

int mta_partials_end_refresh(struct mta *mta, const struct store_partial *partials, size_t count)
{
    struct refresh s = {.mta = mta};

    LIST_FOR_SAFE(struct mta_partial, k, &mta->accept->partials, link) {
        if (mta_partial_is_foreign(mta, k))
            partial_free(&k);
    }
    s.last_own = mta->accept->partials.prev;
    for (size_t i = 0; i < count && !s.error; i++)
        note_partial(&s, &partials[i]);
    if (!s.error)
        forget_taken(mta);
    return s.error;
}
