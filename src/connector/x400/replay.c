/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/x400/replay.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

#define TOPIC SLICE_LIT("token")

enum {
    KEY_OCTETS = 16,
    KEEP_MS = 3 * 3600 * 1000, /* more than twice the greatest clock-tolerance */
};

struct spent {
    char key[2 * KEY_OCTETS + 1];
    int64_t until_ms;
};

struct x400_replay {
    struct spent recent[X400_RECENT_TOKENS]; /* a ring */
    size_t oldest;
};

static bool note_found(void *found, const struct store_note *note)
{
    (void)note;
    *(bool *)found = true;
    return false;
}

/* X4_OK: it is not in the store; X4_EEXIST: it is. */
static int look_up(struct store *store, const struct spent *token)
{
    const struct slice key = slice_str(token->key);
    const struct store_note_range range = {.topic = TOPIC, .first = key, .last = key};
    bool found = false;
    const int error = store_scan_notes(store, &range, note_found, &found);

    return found ? X4_EEXIST : error == X4_ENOTFOUND ? X4_OK : error;
}

static void write_note(struct store *store, const struct spent *token)
{
    const struct store_note note = {TOPIC, slice_str(token->key), token->until_ms, SLICE_LIT("{}")};
    struct store_txn *txn = store_begin(store);

    if (!txn)
        return;
    store_put_note(txn, &note);
    store_commit(&txn, NULL, NULL);
}

static int remember(struct x400_replay *r, struct mta *mta, const struct spent *token)
{
    for (size_t tried = 0; tried < X400_RECENT_TOKENS; tried++) {
        struct spent *old = &r->recent[r->oldest];

        r->oldest = (r->oldest + 1) % X400_RECENT_TOKENS;
        if (old->until_ms < mta_wall(mta) || look_up(mta_store(mta), old) == X4_EEXIST) {
            *old = *token;
            write_note(mta_store(mta), token);
            return X4_OK;
        }
        if (tried == 0)
            write_note(mta_store(mta), old); /* the store may work again */
    }
    return X4_EBUSY;
}

int x400_spend_token(struct x400_replay **replay, struct mta *mta, const uint8_t digest[TLS_DIGEST])
{
    struct spent token = {.until_ms = mta_wall(mta) + KEEP_MS};
    int error;

    if (!*replay)
        *replay = calloc(1, sizeof(**replay));
    if (!*replay)
        return X4_ENOMEM;
    for (size_t i = 0; i < KEY_OCTETS; i++)
        snprintf(token.key + 2 * i, sizeof(token.key) - 2 * i, "%02x", digest[i]);
    for (size_t i = 0; i < X400_RECENT_TOKENS; i++) {
        if (strcmp((*replay)->recent[i].key, token.key) == 0)
            return X4_EEXIST;
    }
    error = look_up(mta_store(mta), &token);
    return error ? error : remember(*replay, mta, &token);
}

void x400_claim_token(struct store_txn *txn, struct mta *mta, const uint8_t digest[TLS_DIGEST])
{
    store_claim_digest(txn, slice_make(digest, TLS_DIGEST), mta_wall(mta) + KEEP_MS);
}
