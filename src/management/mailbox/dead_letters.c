/* SPDX-License-Identifier: Apache-2.0 */
#include "management/mailbox/dead_letters.h"

#include "store/batch.h"
#include "store/fetch.h"

#include <stdio.h>
#include <stdlib.h>

enum { FRESH_MS = 3000 };

struct dead_letters {
    struct mta *mta; /* NULL: it was freed while it was counting */
    size_t count;
    int64_t fresh_until; /* monotonic */
    uint64_t made;       /* by this node, when the count began */
    bool outdated;       /* is the count that runs */
    bool counting;       /* then the reading thread has the following */
    struct store_fetch fetch;
    char dn[CONF_DN_MAX + 1];
    struct store_count counted;
};

static int64_t now_of(const struct dead_letters *d)
{
    return mta_io(d->mta)->ops->now(mta_io(d->mta));
}

static int count_all(struct store *reader, void *ctx)
{
    struct dead_letters *d = ctx;

    d->counted = (struct store_count){slice_str(d->dn), DEAD_LETTERS_MAX};
    return store_count_deliveries(reader, &d->counted, 1);
}

static void counted(void *ctx, int result)
{
    struct dead_letters *d = ctx;

    d->counting = false;
    if (!d->mta) {
        free(d);
        return;
    }
    if (result)
        return;
    d->count =
        d->counted.entries < DEAD_LETTERS_MAX ? (size_t)d->counted.entries : DEAD_LETTERS_MAX;
    if (d->outdated)
        dead_letters_recount(d);
}

void dead_letters_recount(struct dead_letters *d)
{
    const struct conf_object *mailbox =
        directory_follow(mta_directory(d->mta), mta_server(d->mta), "dead-letter-mailbox");

    d->outdated = d->counting;
    d->made = (uint64_t)mta_counters(d->mta)->dead_letters;
    d->fresh_until = now_of(d) + FRESH_MS;
    if (!mailbox)
        d->count = 0;
    if (!mailbox || d->counting)
        return;
    d->counting = true;
    snprintf(d->dn, sizeof(d->dn), "%s", mailbox->dn);
    d->fetch = (struct store_fetch){STORE_FETCH_ADMIN, count_all, counted, d};
    store_fetch(mta_store(d->mta), &d->fetch);
}

void dead_letters_follow(struct dead_letters *d)
{
    if (d->made != (uint64_t)mta_counters(d->mta)->dead_letters)
        dead_letters_recount(d);
}

size_t dead_letters_count(struct dead_letters *d)
{
    if (!d->counting && now_of(d) >= d->fresh_until)
        dead_letters_recount(d);
    return d->count;
}

struct dead_letters *dead_letters_new(struct mta *mta)
{
    struct dead_letters *d = calloc(1, sizeof(*d));

    if (d)
        d->mta = mta;
    return d;
}

void dead_letters_free(struct dead_letters **letters)
{
    if (*letters && (*letters)->counting)
        (*letters)->mta = NULL;
    else
        free(*letters);
    *letters = NULL;
}
