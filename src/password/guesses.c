/* SPDX-License-Identifier: Apache-2.0 */
/* A table of fixed size for the recent guesses at passwords (guesses.h). */
#include "password/guesses.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/core/digest.h"

#include <stdlib.h>
#include <sys/random.h>

enum { GUESSERS = 2048 };

struct guesser {
    uint64_t key, last_password;
    unsigned count;
    int64_t check_at; /* of the last new guess */
};

struct guesses {
    uint64_t secret; /* It keeps callers from making two passwords that look the same here. */
    struct guesser guessers[GUESSERS];
};

struct guesses *guesses_new(void)
{
    struct guesses *g = calloc(1, sizeof(*g));

    if (g && getrandom(&g->secret, sizeof(g->secret), GRND_NONBLOCK) < 0)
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
    const struct slice parts[] = {slice_make(&g->secret, sizeof(g->secret)), a, b};
    uint8_t digest[MTA_DIGEST] = {0};
    const int error = mta_digest_of(parts, 3, digest);

    memcpy(out, digest, sizeof(*out));
    return error;
}

/* A new guesser replaces the one with the fewest guesses, so a flood of names frees nobody who is
 * being slowed down. */
static struct guesser *guesser_of(struct guesses *g, uint64_t key, int64_t now)
{
    struct guesser *least = g->guessers;

    for (struct guesser *one = g->guessers; one < g->guessers + GUESSERS; one++) {
        if (now - one->check_at > GUESSES_FORGOTTEN_MS)
            one->count = 0;
        if (one->count && one->key == key)
            return one;
        if (one->count < least->count ||
            (one->count == least->count && one->check_at < least->check_at))
            least = one;
    }
    *least = (struct guesser){.key = key, .check_at = now};
    return least;
}

static int64_t pause_after(unsigned count)
{
    int64_t pause = count < GUESSES_FREE ? 0 : SECOND_MS;

    for (; count > GUESSES_FREE && pause < GUESS_PAUSE_MAX_MS; count--)
        pause *= 2;
    return pause;
}

int guesses_count(struct guesses *g, const struct guess *guess, struct guess_verdict *out)
{
    struct io_addr network;
    struct guesser *one;
    uint64_t password;

    *out = (struct guess_verdict){.is_new = false};
    io_addr_network(guess->caller, &network);
    if (digest_of(g, guess->name, slice_make(&network, sizeof(network)), &out->guesser) ||
        digest_of(g, guess->name, guess->password, &password))
        return X4_ENOMEM;
    one = guesser_of(g, out->guesser, guess->now);
    out->is_new = !one->count || one->last_password != password;
    out->check_at = one->check_at + (out->is_new ? pause_after(one->count) : 0);
    if (out->check_at < guess->now)
        out->check_at = guess->now;
    if (out->check_at > guess->now + GUESS_WAIT_MAX_MS)
        return X4_ELIMIT;
    if (out->is_new)
        *one = (struct guesser){one->key, password, one->count + 1, out->check_at};
    return X4_OK;
}

void guesses_forgive(struct guesses *g, uint64_t guesser)
{
    for (struct guesser *one = g->guessers; one < g->guessers + GUESSERS; one++) {
        if (one->key == guesser)
            *one = (struct guesser){.count = 0};
    }
}
