/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/common/guard.h"

#include "base/limits.h"
#include "base/throttle.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    BUCKETS = 1024,         /* a power of two */
    EPISODE_MS = 60 * 1000, /* a limit that refused nobody for so long is logged again */
    TELL_BURST = 100,       /* events about unknown callers at once, */
    TELL_EACH_MS = 1000,    /* and then one in each such interval */
};

struct guard_source {
    struct list in_bucket;
    struct list in_age; /* in guard.unused, the longest unused first */
    struct io_addr network;
    enum guard_callers callers;
    unsigned connections;
    unsigned unbound[2]; /* connections of unknown and of known callers */
    unsigned failures;
    int64_t block_ms; /* length of the last block, 0: none */
    int64_t blocked_until;
    int64_t forget_at;
    int64_t acted_at[GUARD_LIMITS]; /* 0: never */
};

/* What is kept for MTAs and for users separately. */
struct group {
    struct guard_limits limits;
    struct list unbound; /* tickets of unknown callers */
    unsigned strangers;  /* length of unbound */
    int64_t acted_at[GUARD_LIMITS];
};

struct guard {
    struct group of[GUARD_CALLERS];
    uint64_t secret;
    struct list bucket[BUCKETS];
    struct list unused; /* sources without connections */
    unsigned source_count;
    struct guard_source *admitted; /* between guard_call() and guard_take() */
    struct throttle_log told;
    struct guard_counters counters;
};

const char *guard_limit_name(enum guard_limit limit)
{
    static const char *const names[GUARD_LIMITS] = {[GUARD_CONNECTIONS] = "connections",
                                                    [GUARD_UNBOUND] = "unbound",
                                                    [GUARD_SOURCE_UNBOUND] = "unbound-of-source",
                                                    [GUARD_FAILED_BINDS] = "failed-binds"};

    return names[limit];
}

struct guard *guard_new(uint64_t secret)
{
    struct guard *g = calloc(1, sizeof(*g));

    if (!g)
        return NULL;
    g->secret = secret;
    for (size_t i = 0; i < BUCKETS; i++)
        list_init(&g->bucket[i]);
    list_init(&g->unused);
    for (size_t i = 0; i < GUARD_CALLERS; i++)
        list_init(&g->of[i].unbound);
    return g;
}

void guard_set_limits(struct guard *g, enum guard_callers callers,
                      const struct guard_limits *limits)
{
    g->of[callers].limits = *limits;
}

/* ---- sources --------------------------------------------------------------------------------- */

/* The secret keeps callers from choosing addresses that all fall into one bucket. */
static struct list *bucket_of(struct guard *g, const struct io_addr *network)
{
    const uint8_t *octets = (const uint8_t *)network;
    uint64_t hash = g->secret;

    for (size_t i = 0; i < sizeof(*network); i++) {
        hash = (hash ^ octets[i]) * UINT64_C(0x9e3779b97f4a7c15);
        hash ^= hash >> 29;
    }
    return &g->bucket[hash & (BUCKETS - 1)];
}

static void source_free(struct guard *g, struct guard_source *s)
{
    list_remove(&s->in_bucket);
    list_remove(&s->in_age);
    if (g->admitted == s)
        g->admitted = NULL;
    g->source_count--;
    free(s);
}

void guard_free(struct guard **handle)
{
    struct guard *g = *handle;

    *handle = NULL;
    if (!g)
        return;
    while (!list_empty(&g->unused))
        source_free(g, LIST_ITEM(g->unused.next, struct guard_source, in_age));
    free(g);
}

static void clear(struct guard_source *s)
{
    s->failures = 0;
    s->block_ms = 0;
    s->blocked_until = 0;
}

/* The source of a call; NULL: out of memory. If there are too many, the one that has been unused
 * longest is forgotten. */
static struct guard_source *source_of(struct guard *g, const struct guard_call *call)
{
    struct io_addr network;
    struct guard_source *s;
    struct list *bucket;

    io_addr_network(call->remote, &network);
    bucket = bucket_of(g, &network);
    LIST_FOR(struct guard_source, known, bucket, in_bucket) {
        if (known->callers != call->callers || !io_addr_same_host(&known->network, &network))
            continue;
        if (call->now >= known->forget_at)
            clear(known);
        return known;
    }
    if (g->source_count >= LIMIT_SOURCES && !list_empty(&g->unused))
        source_free(g, LIST_ITEM(g->unused.next, struct guard_source, in_age));
    s = calloc(1, sizeof(*s));
    if (!s)
        return NULL;
    s->network = network;
    s->callers = call->callers;
    list_push_back(bucket, &s->in_bucket);
    list_init(&s->in_age);
    list_push_back(&g->unused, &s->in_age);
    g->source_count++;
    return s;
}

void guard_source_print(const struct guard_ticket *ticket, char text[IO_ADDR_TEXT])
{
    const struct io_addr *network = &ticket->source->network;

    io_addr_print(network, false, text);
    if (network->u.any.sa_family == AF_INET6)
        snprintf(text + strlen(text), IO_ADDR_TEXT - strlen(text), "/64");
    if (ticket->callers == GUARD_USERS)
        snprintf(text + strlen(text), IO_ADDR_TEXT - strlen(text), " (users)");
}

/* ---- calls ----------------------------------------------------------------------------------- */

static void act(struct guard *g, enum guard_limit limit, int64_t *acted_at,
                const struct guard_call *call, struct guard_verdict *out)
{
    out->acts = true;
    out->limit = limit;
    out->tell = *acted_at == 0 || call->now - *acted_at > EPISODE_MS;
    *acted_at = call->now ? call->now : 1;
    g->counters.acted[limit]++;
}

static void refuse_call(struct guard *g, enum guard_limit limit, struct guard_source *s,
                        const struct guard_call *call, struct guard_verdict *out)
{
    act(g, limit, s ? &s->acted_at[limit] : &g->of[call->callers].acted_at[limit], call, out);
    out->take = false;
}

void guard_take(struct guard *g, const struct guard_call *call, const struct guard_verdict *verdict,
                struct guard_ticket *ticket)
{
    struct guard_source *s = verdict->source;

    *ticket = (struct guard_ticket){
        .source = s, .callers = call->callers, .known = call->expected > 0, .unbound = true};
    g->admitted = NULL;
    list_init(&ticket->link);
    list_remove(&s->in_age);
    s->connections++;
    s->unbound[ticket->known]++;
    g->counters.unbound++;
    if (ticket->known)
        return;
    list_push_back(&g->of[call->callers].unbound, &ticket->link);
    g->of[call->callers].strangers++;
}

/* Evicts the unknown caller that has been connected longest without a bind: a genuine MTA would
 * have sent one by then. */
static void make_room(struct guard *g, const struct guard_call *call, struct guard_verdict *out)
{
    if (call->expected || g->of[call->callers].strangers < g->of[call->callers].limits.unbound)
        return;
    act(g, GUARD_UNBOUND, &g->of[call->callers].acted_at[GUARD_UNBOUND], call, out);
    out->value = g->of[call->callers].limits.unbound;
    out->evict = LIST_ITEM(g->of[call->callers].unbound.next, struct guard_ticket, link);
}

static unsigned source_limit(const struct guard *g, const struct guard_call *call)
{
    const unsigned usual = g->of[call->callers].limits.source_unbound;

    return call->expected > usual ? call->expected : usual;
}

void guard_call(struct guard *g, const struct guard_call *call, struct guard_verdict *out)
{
    struct guard_source *s;

    *out = (struct guard_verdict){.take = true};
    if (call->connections >= g->of[call->callers].limits.connections) {
        refuse_call(g, GUARD_CONNECTIONS, NULL, call, out);
        out->value = g->of[call->callers].limits.connections;
        return;
    }
    s = source_of(g, call);
    if (!s) {
        out->take = false;
        return;
    }
    if (call->now < s->blocked_until) {
        refuse_call(g, GUARD_FAILED_BINDS, s, call, out);
        out->tell = false; /* logged when the block began */
        out->value = s->blocked_until - call->now;
        return;
    }
    if (s->unbound[call->expected > 0] >= source_limit(g, call)) {
        refuse_call(g, GUARD_SOURCE_UNBOUND, s, call, out);
        out->value = source_limit(g, call);
        return;
    }
    out->source = g->admitted = s;
    make_room(g, call, out);
}

static void no_longer_unbound(struct guard *g, struct guard_ticket *ticket)
{
    if (!ticket->unbound)
        return;
    ticket->unbound = false;
    list_remove(&ticket->link);
    g->of[ticket->callers].strangers -= !ticket->known;
    ticket->source->unbound[ticket->known]--;
    g->counters.unbound--;
}

bool guard_bound(struct guard *g, struct guard_ticket *ticket)
{
    const bool was_blocked = ticket->source->block_ms > 0;

    no_longer_unbound(g, ticket);
    clear(ticket->source);
    return was_blocked;
}

int64_t guard_failed(struct guard *g, struct guard_ticket *ticket, int64_t now)
{
    struct guard_source *s = ticket->source;
    const struct guard_limits *l = &g->of[ticket->callers].limits;

    g->counters.failed_binds++;
    s->failures++;
    s->forget_at = now + GUARD_FORGET_FACTOR * l->block_max_ms;
    if (l->failures == 0 || s->failures <= l->failures || now < s->blocked_until)
        return 0;
    s->block_ms = s->block_ms ? s->block_ms * 2 : l->block_ms;
    if (s->block_ms > l->block_max_ms)
        s->block_ms = l->block_max_ms;
    s->blocked_until = now + s->block_ms;
    s->forget_at = s->blocked_until + GUARD_FORGET_FACTOR * s->block_ms;
    return s->block_ms;
}

void guard_restore(struct guard *g, const struct guard_call *call, int64_t block_ms,
                   int64_t left_ms)
{
    const struct guard_limits *l = &g->of[call->callers].limits;
    const int64_t length = block_ms < l->block_max_ms ? block_ms : l->block_max_ms;
    const int64_t until = call->now + (left_ms < length ? left_ms : length);
    const int64_t forget_at = until + GUARD_FORGET_FACTOR * length;
    struct guard_source *s = l->failures && call->now < forget_at ? source_of(g, call) : NULL;

    if (!s || (s->block_ms && s->blocked_until >= until))
        return;
    s->failures = l->failures + 1;
    s->block_ms = length;
    s->blocked_until = until;
    s->forget_at = forget_at;
}

static bool has_record(const struct guard_source *s)
{
    for (int limit = 0; limit < GUARD_LIMITS; limit++) {
        if (s->acted_at[limit])
            return true;
    }
    return s->failures > 0;
}

/* A source of which there is nothing to remember must not push out one that is blocked. It stays if
 * its last connection only makes room for its next. */
void guard_end(struct guard *g, struct guard_ticket *ticket)
{
    struct guard_source *s = ticket->source;

    if (!s)
        return;
    no_longer_unbound(g, ticket);
    ticket->source = NULL;
    if (--s->connections > 0)
        return;
    list_push_back(&g->unused, &s->in_age);
    if (!has_record(s) && s != g->admitted)
        source_free(g, s);
}

void guard_forgive(struct guard *g)
{
    for (size_t i = 0; i < BUCKETS; i++) {
        LIST_FOR(struct guard_source, s, &g->bucket[i], in_bucket)
            clear(s);
    }
}

/* ---- events and counters --------------------------------------------------------------------- */

bool guard_may_tell(struct guard *g, int64_t now)
{
    if (throttle_may_log(&g->told, now, TELL_BURST, TELL_EACH_MS))
        return true;
    g->counters.untold++;
    return false;
}

void guard_count(const struct guard *g, int64_t now, struct guard_counters *out)
{
    *out = g->counters;
    out->sources = g->source_count;
    for (size_t i = 0; i < BUCKETS; i++) {
        LIST_FOR(const struct guard_source, s, &g->bucket[i], in_bucket)
            out->blocked += now < s->blocked_until;
    }
}
