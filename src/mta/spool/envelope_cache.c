/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/spool/envelope_cache.h"

#include "mta/work/work.h"
#include "store/content_buffer.h"
#include "store/record.h"

#include <stdlib.h>

enum {
    MANY_RECIPIENTS = 256,        /* fewer are decoded in less time than a transfer takes anyway */
    INHERITED_OCTETS = 16 * 1024, /* of a reception's arena, at most */
    KEPT_OCTETS = LIMIT_ENVELOPE_ARENA, /* of all but the newest */
};

struct mta_envelope *mta_envelope_new(const struct store_object *object)
{
    struct mta_envelope *e = calloc(1, sizeof(*e));

    if (!e)
        return NULL;
    e->users = 1;
    list_init(&e->link);
    e->object = record_clone(&record_object, object);
    if (!e->object)
        mta_envelope_release(&e);
    return e;
}

struct mta_envelope *mta_envelope_use(struct mta_envelope *e)
{
    if (e)
        e->users++;
    return e;
}

void mta_envelope_release(struct mta_envelope **envelope)
{
    struct mta_envelope *e = *envelope;

    *envelope = NULL;
    if (!e || --e->users > 0)
        return;
    arena_free(&e->arena);
    content_buffer_unref(&e->content);
    free(e->object);
    free(e);
}

size_t mta_envelope_count_once(struct mta_envelope *e)
{
    const bool was_counted = e->is_counted;

    e->is_counted = true;
    return was_counted
               ? 0
               : sizeof(*e) + e->object->envelope.len + e->object->content.len + e->arena.used;
}

bool mta_envelope_has_content(const struct mta_envelope *e)
{
    return e->content || slice_present(e->object->content);
}

size_t mta_envelope_read_content(const struct mta_envelope *e, uint64_t offset, void *to,
                                 size_t len)
{
    struct slice part;

    if (e->content)
        return content_buffer_read(e->content, offset, to, len);
    part = slice_sub(e->object->content, (size_t)offset, len);
    if (part.len)
        memcpy(to, part.p, part.len);
    return part.len;
}

/* ---- those that are kept decoded ------------------------------------------------------------- */

static size_t size_of(const struct mta_envelope *e)
{
    return e->arena.used + e->object->envelope.len;
}

static struct mta_envelope *oldest(const struct mta_envelope_cache *all)
{
    return LIST_ITEM(all->kept.prev, struct mta_envelope, link);
}

static void forget_oldest(struct mta_envelope_cache *all)
{
    struct mta_envelope *e = oldest(all);

    all->octets -= size_of(e);
    list_remove(&e->link);
    mta_envelope_release(&e);
}

void mta_envelope_cache_forget(struct mta_envelope_cache *all, int64_t since_ms)
{
    while (!list_empty(&all->kept) && oldest(all)->used_ms < since_ms)
        forget_oldest(all);
}

struct mta_envelope *mta_envelope_cache_find(const struct mta_envelope_cache *all,
                                             int64_t object_id)
{
    LIST_EACH(it, &all->kept)
    {
        struct mta_envelope *e = LIST_ITEM(it, struct mta_envelope, link);

        if (e->object->id == object_id)
            return e;
    }
    return NULL;
}

static void put_first(struct mta_envelope_cache *all, struct mta_envelope *e, const struct mta *mta)
{
    e->used_ms = mta->io->ops->now(mta->io);
    list_remove(&e->link);
    list_push_front(&all->kept, &e->link);
}

/* The work gets its own array of names, because it adds those that are missing. */
static void lend_decoded(const struct mta_envelope *e, struct mta_work *w)
{
    w->apdu = e->apdu;
    w->stored = e->stored;
    w->originator = e->originator;
    if (e->names) {
        const size_t count = mta_work_envelope(w)->recipients.count;

        w->names = arena_array(w->arena, count, sizeof(*w->names));
        if (w->names)
            memcpy(w->names, e->names, count * sizeof(*w->names));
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

bool mta_envelope_cache_lend(struct mta_envelope_cache *all, struct mta_envelope *e,
                             struct mta_work *w)
{
    struct mta_envelope *kept = mta_envelope_cache_find(all, w->object_id);

    if (kept) {
        put_first(all, kept, w->mta);
        e = kept;
    }
    w->object_exists = true;
    w->kind = e->object->kind;
    w->arrival_ms = e->object->arrival_ms;
    w->content_len = e->object->content_len;
    w->stored = e->object->envelope;
    w->mta->batch_octets += w->stored.len;
    const bool is_decoded = e->is_decoded;
    if (is_decoded)
        lend_decoded(e, w);
    w->shared = mta_envelope_use(e);
    return is_decoded;
}

void mta_envelope_cache_offer(struct mta_envelope_cache *all, struct mta_work *w)
{
    const bool has_recipients = w->kind == STORE_MESSAGE || w->kind == STORE_PROBE;
    const size_t count = has_recipients ? mta_work_envelope(w)->recipients.count : 0;
    struct mta_envelope *e = w->shared;

    if (count < MANY_RECIPIENTS || w->recipients.count > count / 2)
        return;
    take_decoded(e, w);
    while (all->octets > KEPT_OCTETS)
        forget_oldest(all);
    all->octets += size_of(e);
    put_first(all, mta_envelope_use(e), w->mta);
}

void mta_envelope_inherit(struct mta_envelope *e, struct mta_work *w)
{
    if (!w->owns_stored || w->shared || e->object->id != w->object_id ||
        e->object->kind != STORE_MESSAGE || w->memory.used > INHERITED_OCTETS)
        return;
    w->shared = mta_envelope_use(e);
    take_decoded(e, w);
    e->originator = w->originator;
    e->names = w->names;
}
