/* SPDX-License-Identifier: Apache-2.0 */
/* The guard (guard.h) blocks addresses whose binds keep failing. This file saves each block as a
 * note (a small value in the store), restores the blocks after a restart or on another node, and
 * deletes them when they are lifted. So neither a restart nor a failover gives anybody new guesses
 * at a password. Nobody waits for these commits. */
#include "connector/common/kind.h"

#include "base/error.h"
#include "base/json.h"

#define TOPIC  SLICE_LIT("block")
#define FORMAT "{s:s, s:I, s:I}"

enum { KEYS_MAX = 64 * 1024 };

/* The member's name says who is blocked, because an MTA must not be blocked for what users did. */
static const char *const address_members[GUARD_CALLERS] = {"address", "users-address"};

/* If there are too many keys, the oldest is forgotten, and its note is left to expire. */
static void remember_key(struct guard_blocks *b, const char *key)
{
    if (!b->keys)
        b->keys = json_object();
    if (json_object_size(b->keys) >= KEYS_MAX)
        json_object_del(b->keys, json_object_iter_key(json_object_iter(b->keys)));
    json_object_del(b->keys, key);
    json_object_set_new(b->keys, key, json_null());
}

void guard_blocks_save(struct connectors *all, const struct guard_ticket *ticket,
                       const struct io_addr *peer, int64_t block_ms)
{
    const int64_t until_ms = connectors_wall(all) + block_ms;
    char address[IO_ADDR_TEXT], key[IO_ADDR_TEXT];

    io_addr_print(peer, false, address);
    guard_source_print(ticket, key);
    mta_note_save(all->mta, TOPIC, slice_str(key), until_ms + GUARD_FORGET_FACTOR * block_ms,
                  json_pack(FORMAT, address_members[ticket->callers], address, "until",
                            (json_int_t)until_ms, "length", (json_int_t)block_ms));
    remember_key(&all->blocks, key);
}

void guard_blocks_delete(struct connectors *all, const struct guard_ticket *ticket)
{
    char key[IO_ADDR_TEXT];

    guard_source_print(ticket, key);
    mta_note_delete(all->mta, TOPIC, slice_str(key));
}

/* If the store fails to delete a block, the block still expires by itself. Other nodes end their
 * own blocks when they see the change of configuration or certificates that has led to this
 * call. */
void guard_blocks_end(struct connectors *all)
{
    struct guard_blocks *b = &all->blocks;
    struct store_txn *txn = json_object_size(b->keys) ? store_begin(mta_store(all->mta)) : NULL;

    guard_forgive(all->guard);
    mta_notes_cancel(&b->notes);
    b->notes.is_stale = false;
    if (!txn)
        return;
    for (void *it = json_object_iter(b->keys); it; it = json_object_iter_next(b->keys, it))
        store_delete_note(txn, TOPIC, slice_str(json_object_iter_key(it)));
    json_object_clear(b->keys);
    store_commit(&txn, NULL, NULL);
}

static void restore(struct connectors *all, json_t *json)
{
    struct io_addr remote;
    const bool is_mta = json_object_get(json, "address") != NULL;
    const struct guard_call call = {.remote = &remote,
                                    .now = connectors_now(all),
                                    .callers = is_mta ? GUARD_MTAS : GUARD_USERS};
    json_int_t until_ms, block_ms;
    const char *address;

    if (json_unpack(json, FORMAT, address_members[call.callers], &address, "until", &until_ms,
                    "length", &block_ms) != 0)
        return;
    if (until_ms <= 0 || block_ms <= 0)
        return;
    if (io_addr_parse(address, 0, &remote) == X4_OK)
        guard_restore(all->guard, &call, block_ms, until_ms - connectors_wall(all));
}

static void restore_all(void *ctx, int result, json_t *notes)
{
    struct connectors *all = ctx;

    if (result == X4_EAGAIN)
        all->blocks.notes.is_stale = true;
    JSON_FOR_MEMBER(key, block, notes) {
        remember_key(&all->blocks, key);
        restore(all, block);
    }
}

void guard_blocks_load(struct connectors *all)
{
    (void)mta_notes_load(all->mta, (struct store_note_range){TOPIC}, restore_all, all);
}

void guard_blocks_refresh(struct connectors *all)
{
    mta_notes_follow(all->mta, TOPIC, restore_all, all, &all->blocks.notes);
}

void guard_blocks_free(struct guard_blocks *blocks)
{
    mta_notes_cancel(&blocks->notes);
    json_decref(blocks->keys);
}
