/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks recent password attempts in a fixed-size table (guesses.h). */
#include "os/password/guesses.h"

#include "base/error.h"
#include "base/units.h"

#include <openssl/evp.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/random.h>

enum { GUESSERS = 4096 };

static const struct rule {
    unsigned free; /* attempts before throttling begins; the delay then doubles each time */
    int64_t first_pause_s, longest_pause_s;
    int64_t wait_s; /* maximum delay; an attempt that would wait longer is rejected */
    int64_t forgotten_s;
} rules[] = {
    [GUESS_AT_MAILBOX] = {5, 1, 8, 20, 1200},
    [GUESS_AT_ACCOUNT] = {5, 15, 900, 0, 3600},
    [GUESS_AT_ANY_ACCOUNT] = {50, 15, 900, 0, 3600},
    [GUESS_AT_TOKEN] = {10, 15, 900, 0, 3600},
};

struct guesser {
    uint64_t key, last_password;
    enum guess_kind kind;
    unsigned count;
    int64_t check_at; /* when the latest distinct password may be checked */
};

struct guesses {
    pthread_mutex_t lock;
    uint64_t secret; /* Random hash key, so that clients cannot construct collisions. */
    struct guesser guessers[GUESSERS];
};

struct guesses *guesses_new(void)
{
    struct guesses *g = calloc(1, sizeof(*g));

    if (!g)
        return NULL;
    pthread_mutex_init(&g->lock, NULL);
    if (getrandom(&g->secret, sizeof(g->secret), GRND_NONBLOCK) < 0)
        g->secret = (uint64_t)(uintptr_t)g;
    return g;
}

void guesses_free(struct guesses **guesses)
{
    free(*guesses);
    *guesses = NULL;
}

static int digest_of(const struct guesses *g, struct slice a, struct slice b, uint64_t *out)
{
    const uint64_t head[] = {g->secret, a.len};
    uint8_t digest[EVP_MAX_MD_SIZE] = {0};
    EVP_MD_CTX *sum = EVP_MD_CTX_new();
    const bool is_made = sum && EVP_DigestInit(sum, EVP_sha256()) &&
                         EVP_DigestUpdate(sum, head, sizeof(head)) &&
                         EVP_DigestUpdate(sum, a.p, a.len) && EVP_DigestUpdate(sum, b.p, b.len) &&
                         EVP_DigestFinal(sum, digest, NULL);

    EVP_MD_CTX_free(sum);
    memcpy(out, digest, sizeof(*out));
    return is_made ? X4_OK : X4_ENOMEM;
}

/* Returns the delay required after the latest attempt, in milliseconds. */
static int64_t pause_of(const struct guesser *entry)
{
    const struct rule *rule = &rules[entry->kind];
    int64_t pause = entry->count < rule->free ? 0 : rule->first_pause_s;

    for (unsigned n = entry->count; n > rule->free && pause < rule->longest_pause_s; n--)
        pause *= 2;
    return (pause < rule->longest_pause_s ? pause : rule->longest_pause_s) * SECOND_MS;
}

/* When the table is full, the entry with the lowest rank is evicted, so a flood of names cannot
 * evict a client that is being throttled. Mailbox delays are too short to rank by, so the attempt
 * count is used for those. */
static int64_t rank_of(const struct guesser *entry)
{
    if (entry->kind == GUESS_AT_MAILBOX)
        return entry->check_at + (int64_t)entry->count * DAY_MS;
    return entry->check_at + pause_of(entry);
}

/* Returns the entry with this key, or else a free entry, or else the entry to evict. */
static struct guesser *find_slot(struct guesses *g, uint64_t key, int64_t now)
{
    struct guesser *victim = g->guessers;

    for (struct guesser *entry = g->guessers; entry < g->guessers + GUESSERS; entry++) {
        if (entry->count && now - entry->check_at >= rules[entry->kind].forgotten_s * SECOND_MS)
            *entry = (struct guesser){.count = 0};
        if (entry->count && entry->key == key)
            return entry;
        if (!victim->count) /* A free entry has already been found. */
            continue;
        if (!entry->count || rank_of(entry) < rank_of(victim))
            victim = entry;
    }
    return victim;
}

static int evaluate_attempt(struct guesses *g, const struct guess *guess, bool should_count,
                            struct guess_verdict *out)
{
    const bool is_from_program = guess->kind == GUESS_AT_MAILBOX || guess->kind == GUESS_AT_TOKEN;
    struct guesser *slot, entry;
    uint64_t password;
    int error = X4_OK;

    *out = (struct guess_verdict){.check_at = guess->now};
    if (digest_of(g, guess->name, guess->network, &out->guesser) ||
        digest_of(g, guess->name, guess->password, &password))
        return X4_ENOMEM;
    /* Keep an empty account name distinct from the entry for all accounts. */
    out->guesser ^= guess->kind;
    pthread_mutex_lock(&g->lock);
    slot = find_slot(g, out->guesser, guess->now);
    entry = slot->key == out->guesser ? *slot : (struct guesser){.check_at = guess->now};
    out->is_new = !entry.count || !is_from_program || entry.last_password != password;
    if (out->is_new)
        entry.check_at += pause_of(&entry);
    if (entry.check_at > guess->now)
        out->check_at = entry.check_at;
    if (should_count && out->check_at > guess->now + rules[guess->kind].wait_s * SECOND_MS)
        error = X4_ELIMIT;
    else if (should_count && out->is_new)
        *slot =
            (struct guesser){out->guesser, password, guess->kind, entry.count + 1, out->check_at};
    pthread_mutex_unlock(&g->lock);
    return error;
}

int guesses_count(struct guesses *g, const struct guess *guess, struct guess_verdict *out)
{
    return evaluate_attempt(g, guess, true, out);
}

int guesses_peek(struct guesses *g, const struct guess *guess, struct guess_verdict *out)
{
    return evaluate_attempt(g, guess, false, out);
}

void guesses_reset(struct guesses *g, uint64_t guesser)
{
    pthread_mutex_lock(&g->lock);
    for (struct guesser *entry = g->guessers; entry < g->guessers + GUESSERS; entry++) {
        if (entry->key == guesser)
            *entry = (struct guesser){.count = 0};
    }
    pthread_mutex_unlock(&g->lock);
}
