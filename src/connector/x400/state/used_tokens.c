/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps an eavesdropper from replaying a bind with strong authentication, by remembering each
 * signed token that has been accepted. Each token is a note (a small value in the store), and the
 * latest are also in a ring in memory. */
#include "connector/x400/state/used_tokens.h"

#include "base/error.h"
#include "mta/core/notes.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#define TOPIC SLICE_LIT("token")

enum {
    KEY_OCTETS = 16,
    KEY_SIZE = 2 * KEY_OCTETS + 1,
    KEEP_MS = 3 * 3600 * 1000, /* more than twice the greatest clock-tolerance */
};

enum spent_state {
    SPENT_NONE,     /* the place is free */
    SPENT_FETCHING, /* the store is asked whether it has a note */
    SPENT_WRITING,
    SPENT_UNSTORED, /* the commit has failed, so only the memory knows it */
    SPENT_STORED,
};

struct x400_spent {
    struct x400_used_tokens *replay;
    enum spent_state state;
    char key[KEY_SIZE];
    int64_t until_ms;
    struct mta_notes notes;
    struct x400_spending *spending; /* that waits for the fetch, or NULL */
};

struct x400_used_tokens {
    struct store *store;
    unsigned references; /* its owner, and each commit */
    size_t oldest;
    struct x400_spent recent[X400_RECENT_TOKENS]; /* a ring */
};

static void release(struct x400_used_tokens *r)
{
    assert(r->references > 0);
    if (--r->references == 0)
        free(r);
}

void x400_used_tokens_free(struct x400_used_tokens **replay)
{
    if (!*replay)
        return;
    for (size_t i = 0; i < X400_RECENT_TOKENS; i++)
        mta_notes_cancel(&(*replay)->recent[i].notes);
    release(*replay);
    *replay = NULL;
}

static void written(void *ctx, int result)
{
    struct x400_spent *token = ctx;

    assert(token->state == SPENT_WRITING);
    token->state = result ? SPENT_UNSTORED : SPENT_STORED;
    release(token->replay);
}

static void write_note(struct x400_spent *token)
{
    const struct store_note note = {TOPIC, slice_str(token->key), token->until_ms, SLICE_LIT("{}")};
    struct store_txn *txn = store_begin(token->replay->store);

    token->state = txn ? SPENT_WRITING : SPENT_UNSTORED;
    if (!txn)
        return;
    store_put_note(txn, &note);
    store_set_lazy(txn);
    token->replay->references++;
    store_commit(&txn, written, token);
}

/* Finds a place in the ring, or returns NULL. A token may leave the memory only when a lookup in
 * the store would find it, or when it has expired. */
static struct x400_spent *free_place(struct x400_used_tokens *r, int64_t now_ms)
{
    for (size_t tried = 0; tried < X400_RECENT_TOKENS; tried++) {
        struct x400_spent *old = &r->recent[r->oldest];

        r->oldest = (r->oldest + 1) % X400_RECENT_TOKENS;
        if (old->state == SPENT_NONE || old->state == SPENT_STORED ||
            (old->state == SPENT_UNSTORED && old->until_ms < now_ms))
            return old;
        if (tried == 0 && old->state == SPENT_UNSTORED)
            write_note(old); /* the store may work again */
    }
    r->oldest = (r->oldest + 1) % X400_RECENT_TOKENS; /* so that each is written again in turn */
    return NULL;
}

static int remember(struct x400_used_tokens **replay, struct mta *mta,
                    const uint8_t digest[TLS_DIGEST], struct x400_spent **out)
{
    struct x400_spent token = {.until_ms = mta_wall(mta) + KEEP_MS};
    struct x400_used_tokens *r = *replay ? *replay : calloc(1, sizeof(*r));

    if (!r)
        return X4_ENOMEM;
    if (!*replay) {
        r->store = mta_store(mta);
        r->references = 1;
    }
    token.replay = *replay = r;
    for (size_t i = 0; i < KEY_OCTETS; i++)
        snprintf(token.key + 2 * i, sizeof(token.key) - 2 * i, "%02x", digest[i]);
    for (size_t i = 0; i < X400_RECENT_TOKENS; i++) {
        if (r->recent[i].state != SPENT_NONE && strcmp(r->recent[i].key, token.key) == 0)
            return X4_EEXIST;
    }
    *out = free_place(r, mta_wall(mta));
    if (!*out)
        return X4_EBUSY;
    **out = token;
    return X4_OK;
}

static void looked_up(void *ctx, int result, json_t *notes)
{
    struct x400_spent *token = ctx;
    struct x400_spending *spending = token->spending;

    assert(token->state == SPENT_FETCHING);
    if (result)
        token->state = SPENT_NONE;
    else if (json_object_size(notes))
        token->state = SPENT_STORED;
    else
        write_note(token);
    if (!spending)
        return;
    x400_cancel_spending(spending);
    spending->done(spending->ctx, json_object_size(notes) ? X4_EEXIST : result);
}

int x400_spend_token(struct x400_used_tokens **replay, struct mta *mta,
                     const uint8_t digest[TLS_DIGEST], struct x400_spending *spending)
{
    struct store_note_range range = {.topic = TOPIC};
    struct x400_spent *token;
    int error = remember(replay, mta, digest, &token);

    if (error)
        return error;
    range.first = range.last = slice_str(token->key);
    error = mta_notes_fetch(mta, range, looked_up, token, &token->notes);
    if (error)
        return error;
    token->state = SPENT_FETCHING;
    token->spending = spending;
    spending->token = token;
    return X4_OK;
}

void x400_cancel_spending(struct x400_spending *spending)
{
    if (spending->token)
        spending->token->spending = NULL;
    spending->token = NULL;
}

int x400_spend_own_token(struct x400_used_tokens **replay, struct mta *mta,
                         const uint8_t digest[TLS_DIGEST])
{
    struct x400_spent *token;
    const int error = remember(replay, mta, digest, &token);

    if (!error)
        write_note(token);
    return error;
}

void x400_claim_token(struct store_txn *txn, struct mta *mta, const uint8_t digest[TLS_DIGEST])
{
    store_claim_digest(txn, slice_make(digest, TLS_DIGEST), mta_wall(mta) + KEEP_MS);
}
