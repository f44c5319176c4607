/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the envelope of a queued item into the texts that filters test, such as addresses and the
 * subject, and caches them for the next search. item_texts.h says why. */
#include "management/queue/item_texts.h"

#include "base/error.h"
#include "management/common/context.h"
#include "mta/spool/damage.h"
#include "mta/spool/item_record.h"

#include <assert.h>
#include <stdlib.h>

enum {
    CACHE_OCTETS = 64 * 1024 * 1024, /* Items beyond that are read each time. */
    CACHE_MS = 10 * 60 * 1000,
    CACHE_RECIPIENTS = 16, /* of one item */
    CACHE_BUCKETS = 65521, /* a prime, because ids come in regular steps */
};

struct queue_cache {
    unsigned holders; /* Only the event loop uses this and the timer. */
    struct io_timer *timer;
    struct arena arena;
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

void queue_cache_release(struct queue_cache **cache)
{
    assert(!*cache || (*cache)->holders > 0);
    if (*cache && --(*cache)->holders == 0) {
        arena_free(&(*cache)->arena);
        free(*cache);
    }
    *cache = NULL;
}

void queue_cache_forget(struct control *c)
{
    if (c->queue_cache)
        mta_io(control_mta(c))->ops->timer_free(&c->queue_cache->timer);
    queue_cache_release(&c->queue_cache);
}

static void expire(void *c)
{
    queue_cache_forget(c);
}

static struct queue_cache *cache_new(struct control *c)
{
    struct io *io = mta_io(control_mta(c));
    struct queue_cache *cache = calloc(1, sizeof(*cache));

    if (!cache || !(cache->timer = io->ops->timer_new(io, expire, c))) {
        free(cache);
        return NULL;
    }
    cache->holders = 1;
    arena_init(&cache->arena, CACHE_OCTETS);
    io->ops->timer_set(cache->timer, CACHE_MS);
    return cache;
}

struct queue_cache *queue_cache_hold(struct control *c)
{
    if (!c->queue_cache)
        c->queue_cache = cache_new(c);
    if (c->queue_cache)
        c->queue_cache->holders++;
    return c->queue_cache;
}

struct queue_texts *queue_cache_find(const struct queue_cache *cache, int64_t id)
{
    struct queue_texts *t = cache ? cache->bucket[(uint64_t)id % CACHE_BUCKETS] : NULL;

    while (t && t->id != id)
        t = t->next;
    return t;
}

static bool keep(struct queue_cache *cache, const char *text, const char **out)
{
    *out = text ? arena_str(&cache->arena, slice_str(text)) : NULL;
    return *out || !text;
}

static struct queue_texts *keep_envelope(struct queue_cache *cache, const struct queue_texts *t)
{
    struct queue_texts **bucket = &cache->bucket[(uint64_t)t->id % CACHE_BUCKETS];
    struct queue_texts *copy = texts_new(&cache->arena, t->id, t->count);

    if (!copy || !keep(cache, t->reason, &copy->reason) ||
        !keep(cache, t->originator, &copy->originator) || !keep(cache, t->mts_id, &copy->mts_id) ||
        !keep(cache, t->content_id, &copy->content_id))
        return NULL;
    for (size_t n = 0; n < t->count; n++) {
        if (!keep(cache, t->recipients[n], &copy->recipients[n]))
            return NULL;
    }
    copy->next = *bucket;
    *bucket = copy;
    return copy;
}

static void cache_add(struct queue_cache *cache, const struct queue_texts *t)
{
    struct queue_texts *copy = queue_cache_find(cache, t->id);
    const struct heading *h = t->heading;
    struct heading *kept;

    copy = copy ? copy : keep_envelope(cache, t);
    if (!copy || copy->heading || !h)
        return;
    kept = arena_alloc(&cache->arena, sizeof(*kept));
    if (kept && keep(cache, h->subject, &kept->subject) && keep(cache, h->local, &kept->local) &&
        keep(cache, h->user, &kept->user) && keep(cache, h->message_id, &kept->message_id))
        copy->heading = kept;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* The item of a report lists no recipients, so its destination stands in. An item in quarantine
 * lists none either, and is known by the first recipient of its envelope. */
static struct queue_texts *texts_of(struct search *s, const struct mts_apdu *apdu,
                                    const struct store_item *row, struct arena *arena)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    const size_t listed = env ? mta_recipients_count(row->recipients) : 0;
    const struct slice id = env ? env->content_identifier : apdu->report.content.content_identifier;
    struct queue_texts *t = texts_new(arena, row->id, listed ? listed : 1);

    if (!t)
        return NULL;
    t->content_id = slice_present(id) ? search_keep_string(s, control_text(id), arena) : NULL;
    if (!env) {
        t->recipients[0] = search_keep_string(
            s, control_address(&apdu->report.envelope.destination.address), arena);
        return t;
    }
    t->originator = search_keep_string(s, control_address(&env->originator.address), arena);
    if (mta_damage_in_recipients(row->recipients))
        t->count = 0;
    for (size_t n = 0; n < t->count; n++) {
        const size_t index = listed ? mta_recipients_at(row->recipients, n) : 0;

        if (index < env->recipients.count)
            t->recipients[n] = search_keep_string(
                s,
                control_address(
                    &BER_ITEM(env->recipients, struct mts_recipient, index)->name.address),
                arena);
        else
            t->count = n;
    }
    return t;
}

static struct queue_texts *decode(struct search *s, const struct store_row *stored,
                                  struct arena *arena)
{
    const bool is_quarantined = stored->object.kind == STORE_QUARANTINE;
    struct queue_texts *t;
    struct mts_apdu apdu;
    int error = X4_OK;

    if (is_quarantined &&
        !(mta_quarantine_read(&stored->object, arena, &apdu) && mts_apdu_envelope(&apdu))) {
        t = texts_new(arena, stored->item.id, 0);
    } else {
        error =
            is_quarantined ? X4_OK : mts_apdu_decode(stored->object.envelope, arena, &apdu, NULL);
        t = error ? NULL : texts_of(s, &apdu, &stored->item, arena);
    }
    if (!t && mta_damage_of_decoding(error) != X4_EDAMAGED)
        search_check(s, X4_ENOMEM);
    return t;
}

const struct queue_texts *queue_texts_make(struct search *s, struct queue_cache *cache,
                                           const struct store_row *stored, struct arena *arena)
{
    struct queue_texts *t = decode(s, stored, arena);

    if (!t)
        return NULL;
    t->reason = arena_str(arena, stored->item.reason);
    t->mts_id = search_keep_string(s, control_text(stored->object.mts_id), arena);
    if (search_uses_contents(s)) {
        struct heading *heading = arena_alloc(arena, sizeof(*heading));

        if (heading)
            *heading = heading_read(s, stored->head, arena);
        t->heading = heading;
        search_check(s, heading ? X4_OK : X4_ENOMEM);
    }
    if (cache && t->count <= CACHE_RECIPIENTS && !s->error)
        cache_add(cache, t);
    return s->error ? NULL : t;
}
