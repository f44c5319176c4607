/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the guard's blocks as notes in the store, so that a restart or a failover gives nobody new
 * guesses at a password. Nobody waits for these commits. */
#include "connector/x400/blocks.h"

#include "base/error.h"
#include "connector/x400/internal.h"

#define TOPIC  SLICE_LIT("block")
#define FORMAT "{s:s, s:I, s:I}"

static struct slice key_of(const struct x400_assoc *a, char space[IO_ADDR_TEXT])
{
    guard_source_print(&a->ticket, space);
    return slice_str(space);
}

void x400_block_save(const struct x400_assoc *a, int64_t block_ms)
{
    const int64_t until_ms = x400_wall(a->x) + block_ms;
    char address[IO_ADDR_TEXT], key[IO_ADDR_TEXT], *text;
    struct store_txn *txn;
    json_t *json;

    io_addr_print(&a->peer, false, address);
    json = json_pack(FORMAT, "address", address, "until", (json_int_t)until_ms, "length",
                     (json_int_t)block_ms);
    text = json ? json_dumps(json, JSON_COMPACT) : NULL;
    json_decref(json);
    if (!text)
        return;
    txn = store_begin(mta_store(a->x->mta));
    if (txn) {
        store_put_note(txn, &(struct store_note){TOPIC, key_of(a, key),
                                                 until_ms + GUARD_FORGET_FACTOR * block_ms,
                                                 slice_str(text)});
        store_commit(&txn, NULL, NULL);
    }
    conf_json_text_free(text);
}

void x400_block_delete(const struct x400_assoc *a)
{
    struct store_txn *txn = store_begin(mta_store(a->x->mta));
    char key[IO_ADDR_TEXT];

    if (!txn)
        return;
    store_delete_note(txn, TOPIC, key_of(a, key));
    store_commit(&txn, NULL, NULL);
}

struct deletion {
    struct store *store;
    struct store_txn *txn; /* made for the first note */
};

static bool delete_one(void *ctx, const struct store_note *note)
{
    struct deletion *d = ctx;

    if (!d->txn)
        d->txn = store_begin(d->store);
    if (d->txn)
        store_delete_note(d->txn, TOPIC, note->key);
    return d->txn != NULL;
}

/* A block that stays because the store has failed ends by itself. */
void x400_blocks_end(struct x400 *x)
{
    struct deletion d = {.store = mta_store(x->mta)};

    guard_forgive(x->guard);
    (void)store_scan_notes(d.store, &(struct store_note_range){.topic = TOPIC}, delete_one, &d);
    if (d.txn)
        store_commit(&d.txn, NULL, NULL);
}

static bool restore(void *ctx, const struct store_note *note)
{
    struct x400 *x = ctx;
    json_t *json = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    struct io_addr remote;
    const struct guard_call call = {.remote = &remote, .now = x400_now(x)};
    json_int_t until_ms, block_ms;
    const char *address;

    if (json &&
        !json_unpack(json, FORMAT, "address", &address, "until", &until_ms, "length", &block_ms) &&
        until_ms > 0 && block_ms > 0 && io_addr_parse(address, 0, &remote) == X4_OK)
        guard_restore(x->guard, &call, block_ms, until_ms - x400_wall(x));
    json_decref(json);
    return true;
}

void x400_blocks_read(struct x400 *x)
{
    const struct store_note_range all = {.topic = TOPIC};

    x->node.blocks_stale = store_scan_notes(mta_store(x->mta), &all, restore, x) == X4_EAGAIN;
}
