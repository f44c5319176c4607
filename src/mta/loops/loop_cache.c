/* SPDX-License-Identifier: Apache-2.0 */
/* A hash table of the transfers of the current second, which hidden_loops.c uses to detect fast
 * loops. */
#include "mta/loops/loop_cache.h"

#include "base/error.h"
#include "base/limits.h"

#include <stdlib.h>
#include <string.h>

enum { CAPACITY_MIN = 16 }; /* It is made anew each second, and most seconds have few. */

struct mta_loop_cache_entry {
    bool used, passed;
    uint8_t passage[MTA_DIGEST], apdu[MTA_DIGEST];
};

/* The slot of a key, used or free. */
static struct mta_loop_cache_entry *slot(const struct mta_loop_cache *r,
                                         const uint8_t passage[MTA_DIGEST])
{
    size_t at;

    memcpy(&at, passage, sizeof(at));
    for (at &= r->capacity - 1; r->entry[at].used; at = (at + 1) & (r->capacity - 1)) {
        if (memcmp(r->entry[at].passage, passage, MTA_DIGEST) == 0)
            break;
    }
    return &r->entry[at];
}

static int grow(struct mta_loop_cache *r)
{
    struct mta_loop_cache more = *r;

    more.capacity = r->capacity ? r->capacity * 2 : CAPACITY_MIN;
    more.entry = calloc(more.capacity, sizeof(*more.entry));
    if (!more.entry)
        return X4_ENOMEM;
    for (size_t i = 0; i < r->capacity; i++) {
        if (r->entry[i].used)
            *slot(&more, r->entry[i].passage) = r->entry[i];
    }
    free(r->entry);
    *r = more;
    return X4_OK;
}

int mta_loop_cache_add(struct mta_loop_cache *r, int64_t second, const uint8_t passage[MTA_DIGEST],
                       const uint8_t apdu[MTA_DIGEST])
{
    struct mta_loop_cache_entry *e;

    if (second != r->second)
        mta_loop_cache_free(r);
    r->second = second;
    if (r->count >= r->capacity / 2 && r->count < LIMIT_LOOP_CACHE && grow(r))
        return X4_ENOMEM;
    e = slot(r, passage);
    if (e->used && e->passed && memcmp(e->apdu, apdu, MTA_DIGEST) != 0)
        return X4_EEXIST;
    if (!e->used && r->count >= LIMIT_LOOP_CACHE)
        return X4_OK;
    r->count += !e->used;
    e->used = e->passed = true;
    memcpy(e->passage, passage, MTA_DIGEST);
    memcpy(e->apdu, apdu, MTA_DIGEST);
    return X4_OK;
}

bool mta_loop_cache_has(const struct mta_loop_cache *r, int64_t second,
                        const uint8_t passage[MTA_DIGEST])
{
    return r->entry && second == r->second && slot(r, passage)->passed;
}

void mta_loop_cache_remove(struct mta_loop_cache *r, const uint8_t apdu[MTA_DIGEST])
{
    for (size_t i = 0; i < r->capacity; i++) {
        if (r->entry[i].used && memcmp(r->entry[i].apdu, apdu, MTA_DIGEST) == 0)
            r->entry[i].passed = false;
    }
}

void mta_loop_cache_free(struct mta_loop_cache *r)
{
    free(r->entry);
    *r = (struct mta_loop_cache){.entry = NULL};
}
