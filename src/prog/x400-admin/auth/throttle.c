/* SPDX-License-Identifier: Apache-2.0 */
/* Slows down the guessing of passwords. It counts failed sign-ins for each source address, and for
 * each pair of source and name, in a table of fixed size. From a certain count on, the wait before
 * the next attempt doubles with each further failure. */
#include "prog/x400-admin/auth/throttle.h"

#include "base/ascii.h"
#include "conf/directory/directory.h"
#include "prog/x400-admin/accounts/secret.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    ENTRIES = 4096,
    FAILURES_OF_PAIR = 5,
    FAILURES_OF_SOURCE = 50,
    FIRST_WAIT_MS = 15 * 1000,
    LONGEST_WAIT_MS = 15 * 60 * 1000,
    FORGET_MS = 60 * 60 * 1000,
};

struct throttle {
    pthread_mutex_t lock;
    struct entry {
        uint64_t key;
        int64_t last_ms, until_ms;
        unsigned failures;
    } entries[ENTRIES];
};

struct throttle *throttle_new(void)
{
    struct throttle *t = calloc(1, sizeof(*t));

    if (t)
        pthread_mutex_init(&t->lock, NULL);
    return t;
}

void throttle_free(struct throttle **throttle)
{
    free(*throttle);
    *throttle = NULL;
}

/* If name is NULL, the key is that of the source as a whole. An account's name and its DN give the
 * same key. */
static uint64_t key_of(const char *source, const char *name)
{
    char text[2 * PERSON_NAME_MAX], digest[DIGEST_TEXT];

    snprintf(text, sizeof(text), "%s%s%s", source, name ? " " : "", name ? conf_dn_leaf(name) : "");
    for (char *p = text; *p; p++)
        *p = (char)ascii_lower((uint8_t)*p);
    secret_digest(slice_str(text), digest);
    digest[2 * sizeof(uint64_t)] = '\0';
    return strtoull(digest, NULL, 16);
}

/* Returns the entry of the key or, if there is none, the one whose wait ends first, to be
 * replaced. */
static struct entry *place_of(struct throttle *t, uint64_t key)
{
    struct entry *least = t->entries;

    for (struct entry *e = t->entries; e < t->entries + ENTRIES; e++) {
        if (e->key == key)
            return e;
        if (e->until_ms < least->until_ms)
            least = e;
    }
    return least;
}

int64_t throttle_wait_ms(struct throttle *t, const char *source, const char *name, int64_t now_ms)
{
    const uint64_t keys[] = {key_of(source, name), key_of(source, NULL)};
    int64_t until = now_ms;

    pthread_mutex_lock(&t->lock);
    for (size_t i = 0; i < 2; i++) {
        const struct entry *e = place_of(t, keys[i]);

        if (e->key == keys[i] && e->until_ms > e->last_ms && e->until_ms > until)
            until = e->until_ms;
    }
    pthread_mutex_unlock(&t->lock);
    return until - now_ms;
}

static void count(struct throttle *t, uint64_t key, unsigned allowed, int64_t now_ms)
{
    struct entry *e = place_of(t, key);
    int64_t wait = 0;

    if (e->key != key || now_ms - e->last_ms >= FORGET_MS)
        *e = (struct entry){.key = key};
    e->failures++;
    for (unsigned n = allowed; n <= e->failures && wait < LONGEST_WAIT_MS; n++)
        wait = wait ? 2 * wait : FIRST_WAIT_MS;
    e->last_ms = now_ms;
    e->until_ms = now_ms + (wait < LONGEST_WAIT_MS ? wait : LONGEST_WAIT_MS);
}

void throttle_failed(struct throttle *t, const char *source, const char *name, int64_t now_ms)
{
    pthread_mutex_lock(&t->lock);
    count(t, key_of(source, name), FAILURES_OF_PAIR, now_ms);
    count(t, key_of(source, NULL), FAILURES_OF_SOURCE, now_ms);
    pthread_mutex_unlock(&t->lock);
}

void throttle_succeeded(struct throttle *t, const char *source, const char *name)
{
    const uint64_t key = key_of(source, name);
    struct entry *e;

    pthread_mutex_lock(&t->lock);
    e = place_of(t, key);
    if (e->key == key)
        *e = (struct entry){.key = 0};
    pthread_mutex_unlock(&t->lock);
}
