/* SPDX-License-Identifier: Apache-2.0 */
/* An operator refines a filter, turns pages and previews an order, and each time all items are
 * tested. So what a search has read is kept for a while. Only searches fill the cache, and it is
 * freed as a whole: relaying does nothing for it. */
#include "control/queue_texts.h"

#include "mta/damage.h"

#include <stdlib.h>

enum {
    CACHE_OCTETS = 64 * 1024 * 1024, /* items beyond that are read each time */
    CACHE_MS = 10 * 60 * 1000,
    CACHE_RECIPIENTS = 16, /* of one item */
    CACHE_BUCKETS = 65521, /* a prime, because ids come in regular steps */
};

struct queue_cache {
    struct arena arena;
    struct io_timer *timer;
    struct queue_texts *bucket[CACHE_BUCKETS];
};

static struct queue_texts *texts_new(struct arena *arena, int64_t id, size_t count)
{
    struct queue_texts *t = arena_alloc(arena, sizeof(*t) + count * sizeof(t->recipients[0]));

    if (t) {
        t->id = id;
        t->count = count;
    }
    return t;
}

/* ---- the cache ------------------------------------------------------------------------------- */

void queue_texts_forget(struct control *c)
{
    if (!c->queue_cache)
        return;
    mta_io(control_mta(c))->ops->timer_free(&c->queue_cache->timer);
    arena_free(&c->queue_cache->arena);
    free(c->queue_cache);
    c->queue_cache = NULL;
}

static void expire(void *c)
{
    queue_texts_forget(c);
}

static struct queue_cache *cache_new(struct control *c)
{
    struct io *io = mta_io(control_mta(c));
    struct queue_cache *cache = calloc(1, sizeof(*cache));

    if (!cache || !(cache->timer = io->ops->timer_new(io, expire, c))) {
        free(cache);
        return NULL;
    }
    arena_init(&cache->arena, CACHE_OCTETS);
    io->ops->timer_set(cache->timer, CACHE_MS);
    return cache;
}

struct queue_texts *queue_texts_cached(const struct control *c, const struct mta_item *item)
{
    struct queue_texts *t =
        c->queue_cache ? c->queue_cache->bucket[(uint64_t)item->id % CACHE_BUCKETS] : NULL;

    while (t && t->id != item->id)
        t = t->next;
    return t;
}

static bool keep(struct queue_cache *cache, const char *text, const char **out)
{
    *out = text ? arena_str(&cache->arena, slice_str(text)) : NULL;
    return *out || !text;
}

static void cache_add(struct queue_cache *cache, struct queue_texts *t, struct arena *arena)
{
    struct queue_texts **bucket = &cache->bucket[(uint64_t)t->id % CACHE_BUCKETS];
    struct queue_texts *copy = texts_new(&cache->arena, t->id, t->count);

    if (!copy || !keep(cache, t->reason, &copy->reason) ||
        !keep(cache, t->originator, &copy->originator) || !keep(cache, t->mts_id, &copy->mts_id) ||
        !keep(cache, t->content_id, &copy->content_id))
        return;
    for (size_t n = 0; n < t->count; n++) {
        if (!queue_texts_recipient(t, n, arena) ||
            !keep(cache, t->recipients[n], &copy->recipients[n]))
            return;
    }
    copy->next = *bucket;
    *bucket = copy;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* Takes the reference. */
static const char *text_of(json_t *string, struct arena *arena)
{
    const char *text = string ? arena_str(arena, slice_str(json_string_value(string))) : NULL;

    json_decref(string);
    return text;
}

const char *queue_texts_recipient(struct queue_texts *t, size_t n, struct arena *arena)
{
    if (!t->recipients[n])
        t->recipients[n] = text_of(control_address(t->addresses[n]), arena);
    return t->recipients[n];
}

/* A report lists no recipients, nor does an item in quarantine, which is known by its first. */
static struct queue_texts *texts_of(const struct mts_apdu *apdu, const struct store_item *row,
                                    struct arena *arena)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    const size_t listed = env ? mta_recipients_count(row->recipients) : 0;
    const struct slice id = env ? env->content_identifier : apdu->report.content.content_identifier;
    struct queue_texts *t = texts_new(arena, row->id, listed ? listed : 1);

    if (!t || !(t->addresses = arena_array(arena, t->count, sizeof(struct or_address *))))
        return NULL;
    t->content_id = slice_present(id) ? text_of(control_text(id), arena) : NULL;
    if (!env) {
        t->addresses[0] = &apdu->report.envelope.destination.address;
        return t;
    }
    t->originator = text_of(control_address(&env->originator.address), arena);
    if (mta_damage_in_recipients(row->recipients))
        t->count = 0;
    for (size_t n = 0; n < t->count; n++) {
        const size_t index = listed ? mta_recipients_at(row->recipients, n) : 0;

        if (index < env->recipients.count)
            t->addresses[n] = &BER_ITEM(env->recipients, struct mts_recipient, index)->name.address;
        else
            t->count = n;
    }
    return t;
}

static struct queue_texts *decode(const struct store_object *object, const struct store_item *row,
                                  struct arena *arena)
{
    struct mts_apdu *apdu = arena_alloc(arena, sizeof(*apdu));

    if (!apdu)
        return NULL;
    if (object->kind != STORE_QUARANTINE)
        return mts_apdu_decode(object->envelope, arena, apdu, NULL) ? NULL
                                                                    : texts_of(apdu, row, arena);
    if (mta_quarantine_read(object, arena, apdu) && mts_apdu_envelope(apdu))
        return texts_of(apdu, row, arena);
    return texts_new(arena, row->id, 0);
}

struct queue_texts *queue_texts_read(struct control *c, const struct mta_item *item,
                                     struct arena *arena)
{
    struct store_object object;
    struct store_item row;
    struct queue_texts *t;

    if (store_get_item(control_store(c), item->id, arena, &row) ||
        store_get_object(control_store(c), item->object_id, arena, &object))
        return NULL;
    c->envelopes += object.envelope.len;
    t = decode(&object, &row, arena);
    if (!t)
        return NULL;
    t->reason = arena_str(arena, row.reason);
    t->mts_id = text_of(control_text(object.mts_id), arena);
    if (!c->queue_cache)
        c->queue_cache = cache_new(c);
    if (c->queue_cache && t->count <= CACHE_RECIPIENTS && !queue_texts_cached(c, item))
        cache_add(c->queue_cache, t, arena);
    return t;
}
