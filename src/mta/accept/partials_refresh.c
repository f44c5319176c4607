/* SPDX-License-Identifier: Apache-2.0 */
/* In a cluster a peer may resume its transfer at any node. This fetches all partials (saved
 * receptions) from the shared store, so that our list has those of the other nodes too. One fetch
 * serves all callers that were waiting when it began. */
#include "mta/accept/accept.h"
#include "mta/accept/partials.h"
#include "mta/core/state.h"
#include "store/fetch.h"

#include <stdlib.h>

enum { REFRESH_MEMORY = 256 * 1024 * 1024 };

struct mta_refresh {
    struct mta *mta; /* NULL: the MTA is gone, and the fetch under way frees this struct */
    struct store_fetch fetch;
    bool is_fetching;
    bool outdated;
    struct list served, waiting; /* callers that wait for this fetch, and for the next */
    /* These belong to the reading thread during a fetch. */
    struct arena states;
    struct buf partials; /* an array of struct store_partial */
    bool lacks_memory;
};

static bool keep_partial(void *ctx, const struct store_partial *partial)
{
    struct mta_refresh *s = ctx;
    const struct store_partial copy = {.object_id = partial->object_id,
                                       .chunks = partial->chunks,
                                       .state = arena_dup(&s->states, partial->state)};

    buf_append(&s->partials, &copy, sizeof(copy));
    s->lacks_memory = s->partials.error || copy.state.len != partial->state.len;
    return !s->lacks_memory;
}

static int read_partials(struct store *reader, void *ctx)
{
    struct mta_refresh *s = ctx;
    const int error = store_scan_partials(reader, keep_partial, s);

    return s->lacks_memory ? X4_ENOMEM : error;
}

static void begin(struct mta_refresh *s)
{
    list_move_all(&s->served, &s->waiting);
    arena_init(&s->states, REFRESH_MEMORY);
    buf_init(&s->partials, REFRESH_MEMORY);
    s->is_fetching = true;
    s->outdated = s->lacks_memory = false;
    mta_partials_begin_refresh(s->mta);
    store_fetch(s->mta->store, &s->fetch);
}

static void notify_served(struct mta_refresh *s, int result)
{
    result = result == X4_ESTATE ? X4_EBUSY : mta_read_result(s->mta, result);
    while (!list_empty(&s->served)) {
        struct mta_refresh_wait *wait = LIST_ITEM(s->served.next, struct mta_refresh_wait, link);

        mta_refresh_cancel(wait);
        wait->done(wait->ctx, result);
    }
}

static void fetched(void *ctx, int result)
{
    struct mta_refresh *s = ctx;
    const bool repeats = s->outdated && !result;

    if (s->mta && !result && !repeats)
        result = mta_partials_end_refresh(s->mta, (const void *)s->partials.p,
                                          s->partials.len / sizeof(struct store_partial));
    arena_free(&s->states);
    buf_free(&s->partials);
    if (!s->mta) {
        free(s);
        return;
    }
    if (!repeats)
        notify_served(s, result);
    s->is_fetching = false;
    if (repeats || !list_empty(&s->waiting))
        begin(s);
}

void mta_in_refresh_partials(struct mta *mta, struct mta_refresh_wait *wait)
{
    if (wait)
        list_push_back(&mta->accept->refresh->waiting, &wait->link);
    if (!mta->accept->refresh->is_fetching)
        begin(mta->accept->refresh);
}

bool mta_refresh_is_awaited(const struct mta_refresh_wait *wait)
{
    return wait->link.next != NULL;
}

void mta_refresh_cancel(struct mta_refresh_wait *wait)
{
    if (mta_refresh_is_awaited(wait))
        list_remove(&wait->link);
    wait->link = (struct list){NULL, NULL};
}

void mta_refresh_repeat(struct mta_refresh *refresh)
{
    refresh->outdated = true;
}

struct mta_refresh *mta_refresh_new(struct mta *mta)
{
    struct mta_refresh *s = malloc(sizeof(*s));

    if (!s)
        return NULL;
    *s = (struct mta_refresh){
        .mta = mta,
        .fetch = {.lane = STORE_FETCH_MAIL, .read = read_partials, .done = fetched, .ctx = s},
    };
    list_init(&s->served);
    list_init(&s->waiting);
    return s;
}

void mta_refresh_free(struct mta_refresh **refresh)
{
    if (*refresh && (*refresh)->is_fetching)
        (*refresh)->mta = NULL;
    else
        free(*refresh);
    *refresh = NULL;
}
