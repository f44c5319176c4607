/* SPDX-License-Identifier: Apache-2.0 */
/* The guard (guard.h) blocks addresses whose binds keep failing. This file saves each block as a
 * note (a small value in the store), restores the blocks after a restart or on another node, and
 * deletes them when they are lifted. So neither a restart nor a failover gives anybody new guesses
 * at a password. Nobody waits for these commits. */
#include "connector/common/kind.h"

#include "base/error.h"
#include "base/json.h"
#include "mta/core/notes.h"

#include <stdio.h>

#define TOPIC  SLICE_LIT("block")
#define FORMAT "{s:s, s:I, s:I}"

enum { KEYS_MAX = 64 * 1024 };

/* Release 0.2.0 passes over a note without the member "address", and so never blocks an MTA for
 * what users have done. */
static const char *const address_members[GUARD_CALLERS] = {"address", "users-address"};

/* If there are too many keys, the oldest is forgotten, and its note is left to expire. */
static void remember_key(struct guard_blocks *b, struct slice key)
{
    char text[IO_ADDR_TEXT];

    if (!b->keys)
        b->keys = json_object();
    if (json_object_size(b->keys) >= KEYS_MAX)
        json_object_del(b->keys, json_object_iter_key(json_object_iter(b->keys)));
    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(key));
    json_object_del(b->keys, text);
    json_object_set_new(b->keys, text, json_null());
}

void guard_blocks_save(struct connectors *all, const struct guard_ticket *ticket,
                       const struct io_addr *peer, int64_t block_ms)
{
    const int64_t until_ms = connectors_wall(all) + block_ms;
    struct store_txn *txn = store_begin(mta_store(all->mta));
    char address[IO_ADDR_TEXT], key[IO_ADDR_TEXT];

    if (!txn)
        return;
    io_addr_print(peer, false, address);
    guard_source_print(ticket, key);
    mta_note_put(txn, TOPIC, slice_str(key), until_ms + GUARD_FORGET_FACTOR * block_ms,
                 json_pack(FORMAT, address_members[ticket->callers], address, "until",
                           (json_int_t)until_ms, "length", (json_int_t)block_ms));
    remember_key(&all->blocks, slice_str(key));
    store_commit(&txn, NULL, NULL);
}

void guard_blocks_delete(struct connectors *all, const struct guard_ticket *ticket)
{
    struct store_txn *txn = store_begin(mta_store(all->mta));
    char key[IO_ADDR_TEXT];

    if (!txn)
        return;
    guard_source_print(ticket, key);
    store_delete_note(txn, TOPIC, slice_str(key));
    store_commit(&txn, NULL, NULL);
}

/* If the store fails to delete a block, the block still expires by itself. Other nodes end their
 * own blocks when they see the change of configuration or certificates that has led to this
 * call. */
void guard_blocks_end(struct connectors *all)
{
    struct guard_blocks *b = &all->blocks;
    struct store_txn *txn = json_object_size(b->keys) ? store_begin(mta_store(all->mta)) : NULL;

    guard_forgive(all->guard);
    store_cancel_note_fetch(&b->fetch);
    b->stale = false;
    if (!txn)
        return;
    for (void *it = json_object_iter(b->keys); it; it = json_object_iter_next(b->keys, it))
        store_delete_note(txn, TOPIC, slice_str(json_object_iter_key(it)));
    json_object_clear(b->keys);
    store_commit(&txn, NULL, NULL);
}

static bool restore(void *ctx, const struct store_note *note)
{
    struct connectors *all = ctx;
    json_t *json = x4_json_parse(note->json);
    struct io_addr remote;
    const struct guard_call call = {.remote = &remote,
                                    .now = connectors_now(all),
                                    .callers = json_object_get(json, "address") ? GUARD_MTAS
                                                                                : GUARD_USERS};
    json_int_t until_ms, block_ms;
    const char *address;

    remember_key(&all->blocks, note->key);
    if (json &&
        !json_unpack(json, FORMAT, address_members[call.callers], &address, "until", &until_ms,
                     "length", &block_ms) &&
        until_ms > 0 && block_ms > 0 && io_addr_parse(address, 0, &remote) == X4_OK)
        guard_restore(all->guard, &call, block_ms, until_ms - connectors_wall(all));
    json_decref(json);
    return true;
}

void guard_blocks_load(struct connectors *all)
{
    const struct store_note_range range = {.topic = TOPIC};

    all->blocks.stale = store_scan_notes(mta_store(all->mta), &range, restore, all) == X4_EAGAIN;
}

static void fetched(void *ctx, int result, struct store_notes notes)
{
    struct connectors *all = ctx;

    all->blocks.stale |= result == X4_EAGAIN;
    for (size_t i = 0; i < notes.count; i++)
        restore(all, &notes.note[i]);
}

void guard_blocks_refresh(struct connectors *all)
{
    const struct store_note_range range = {.topic = TOPIC};
    struct guard_blocks *b = &all->blocks;

    if (b->stale && !b->fetch)
        b->stale = store_fetch_notes(mta_store(all->mta), &range, fetched, all, &b->fetch) != X4_OK;
}

void guard_blocks_free(struct guard_blocks *blocks)
{
    store_cancel_note_fetch(&blocks->fetch);
    json_decref(blocks->keys);
}
