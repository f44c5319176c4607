/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes the envelope of a queued item into the texts that filters test, such as addresses and the
 * subject, and caches them for the next search. item_texts.h says why. */
#include "management/queue/item_texts.h"

#include "base/error.h"
#include "management/common/context.h"
#include "mta/spool/damage.h"
#include "mta/spool/item_record.h"

enum {
    CACHE_OCTETS = 64 * 1024 * 1024, /* Items beyond that are read each time. */
    CACHE_MS = 10 * 60 * 1000,
    CACHE_RECIPIENTS = 16, /* of one item */
    CACHE_BUCKETS = 65521, /* a prime, because ids come in regular steps */
};

struct queue_cache {
    struct task task; /* Each search holds it. Its arena has the texts. */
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

/* Running searches keep using the expired cache. Later searches create a new cache. */
static void expire(void *cache)
{
    ((struct task *)cache)->c->queue_cache = NULL;
    task_free(cache);
}

struct queue_cache *queue_cache_hold(struct control *c)
{
    if (!c->queue_cache) {
        c->queue_cache = task_new_with_timer(c, NULL, sizeof(*c->queue_cache), NULL, expire);
        if (!c->queue_cache)
            return NULL;
        task_wake_in(c->queue_cache, CACHE_MS);
    }
    task_hold(c->queue_cache);
    return c->queue_cache;
}

struct queue_texts *queue_cache_find(const struct queue_cache *cache, int64_t id)
{
    struct queue_texts *t = cache ? cache->bucket[(uint64_t)id % CACHE_BUCKETS] : NULL;

    while (t && t->id != id)
        t = t->next;
    return t;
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
                                  struct arena *scratch, struct arena *arena)
{
    struct queue_texts *t = NULL;
    struct mts_apdu apdu;
    int error = X4_OK;

    if (stored->object.kind != STORE_QUARANTINE) {
        error = mts_apdu_decode(stored->object.envelope, scratch, &apdu, NULL);
        if (!error)
            t = texts_of(s, &apdu, &stored->item, arena);
    } else if (mta_quarantine_read(&stored->object, scratch, &apdu) && mts_apdu_envelope(&apdu)) {
        t = texts_of(s, &apdu, &stored->item, arena);
    } else {
        t = texts_new(arena, stored->item.id, 0);
    }
    if (!t && mta_damage_of_decoding(error) != X4_EDAMAGED)
        search_check(s, X4_ENOMEM);
    return t;
}

static const struct heading *heading_new(struct search *s, struct slice head, struct arena *arena)
{
    struct heading *heading = arena_alloc(arena, sizeof(*heading));

    if (heading)
        *heading = heading_read(s, head, arena);
    search_check(s, heading ? X4_OK : X4_ENOMEM);
    return heading;
}

static const char *holding_rule(struct search *s, const struct store_item *item,
                                struct arena *scratch, struct arena *arena)
{
    struct mta_recipients stored;
    const char *name;

    if (mta_recipients_read(item->recipients, scratch, &stored))
        return NULL;
    if (!stored.history.mail_rules || stored.history.mail_rules->held_by.len == 0)
        return NULL;
    name = arena_str(arena, stored.history.mail_rules->held_by);
    search_check(s, name ? X4_OK : X4_ENOMEM);
    return name;
}

/* Texts that will be cached are allocated directly in the cache's arena, to avoid copying them. */
const struct queue_texts *queue_texts_make(struct search *s, struct queue_cache *cache,
                                           const struct store_row *stored, struct arena *scratch)
{
    const bool is_cacheable = cache && cache->task.arena.used < CACHE_OCTETS &&
                              mta_recipients_count(stored->item.recipients) <= CACHE_RECIPIENTS;
    struct queue_texts *cached = is_cacheable ? queue_cache_find(cache, stored->item.id) : NULL;
    struct arena *arena = is_cacheable && !cached ? &cache->task.arena : scratch;
    struct queue_texts *t = decode(s, stored, scratch, arena);

    if (!t)
        return NULL;
    t->reason = arena_str(arena, stored->item.reason);
    t->held_by = holding_rule(s, &stored->item, scratch, arena);
    t->mts_id = search_keep_string(s, control_text(stored->object.mts_id), arena);
    t->heading = cached ? cached->heading : NULL;
    if (!t->heading && search_uses_contents(s))
        t->heading = heading_new(s, stored->head, is_cacheable ? &cache->task.arena : scratch);
    if (s->error)
        return NULL;
    if (cached) {
        cached->heading = t->heading;
    } else if (is_cacheable) {
        t->next = cache->bucket[(uint64_t)t->id % CACHE_BUCKETS];
        cache->bucket[(uint64_t)t->id % CACHE_BUCKETS] = t;
    }
    return t;
}
