/* SPDX-License-Identifier: Apache-2.0 */
/* Inside of the memory engine: memory.c executes operations, memory_content.c those on contents;
 * memory_read.c answers, memory_key.c finds. Everything lies in one ordered map. Its keys are a
 * letter for the table and what follows here, integers big-endian, texts with their length in
 * front:
 * - O object: struct store_object, with its content when that fits one chunk
 * - P object: int64_t, the number of the content that it has or receives in chunks
 * - S content, object: int64_t, the object, which owns the content; none while it is received
 * - C content, seq: struct op_chunk
 * - K object: struct store_partial, with its whole frame
 * - I item: struct store_item
 * - Q rank, arrival, item: int64_t, the item's id; the order of service
 * - R object, I or V, id: int64_t, the id; who refers to an object
 * - V delivery: struct store_delivery
 * - M mailbox, id: int64_t, the delivery's id
 * - B mailbox, 0: struct store_total, with only entries, unread and octets
 * - U mailbox, number: struct store_numbered
 * - X delivery, number: int64_t, the number
 * - Z mailbox, 0: struct store_counter
 * - D digest: struct op_digest
 * - T number: struct store_track
 * - W local part of mts_id, number: int64_t, the track's number
 * - E seq: struct store_event
 * - A topic, key: struct store_note
 * - N dn: struct store_entry */
#pragma once

#include "base/limits.h"
#include "memory_store/kv.h"
#include "store/engine.h"
#include "store/scan.h"

#include <pthread.h>

struct engine_memory {
    struct engine base; /* first */
    struct kv *kv;
    int64_t last_event;
    int64_t last_track;
    int64_t last_content;
    int64_t event_before; /* at begin, for a rollback */
    int64_t track_before;
    char text[ENGINE_TEXT];
    /* Held by the writer from begin to commit, and by a reader during a read. Recursive, because
     * callbacks may read. */
    pthread_mutex_t lock;
};

static inline struct engine_memory *memory_of(struct engine *engine)
{
    return (struct engine_memory *)engine;
}

struct memory_key {
    uint8_t octets[2 * LIMIT_ORADDR_TEXT + 64];
    size_t len;
};

static inline struct slice memory_key(const struct memory_key *key)
{
    return slice_make(key->octets, key->len);
}

/* A key of the table, empty so far; and what comes behind, in the order of the numbers' values.
 * What does not fit is cut off: no such key is ever stored. */
void memory_key_table(struct memory_key *key, char table);
void memory_key_int(struct memory_key *key, int64_t value);
void memory_key_octets(struct memory_key *key, struct slice value);
void memory_key_text(struct memory_key *key, struct slice value); /* with its length */

/* The key of what has one number, or two. */
struct memory_key memory_key_of(char table, int64_t id);
struct memory_key memory_key_of2(char table, int64_t id, int64_t second);
struct memory_key memory_key_of_text(char table, struct slice text, int64_t id);
struct memory_key memory_key_of_note(struct slice topic, struct slice name);

/* The number at the end of a key. */
int64_t memory_key_last(struct slice key);

/* The record of the table with this id, or NULL. */
void *memory_get(const struct engine_memory *e, char table, int64_t id);
/* Steps through the entries whose keys begin with prefix; at starts as an empty slice and is the
 * place so far, valid until the map is changed. False at the end. */
bool memory_next(const struct engine_memory *e, const struct memory_key *prefix,
                 struct kv_entry *at);

/* ---- memory.c: changing the map, in a transaction -------------------------------------------- */
struct record_shape;
int memory_set(struct engine_memory *e, const struct memory_key *key,
               const struct record_shape *shape, const void *record);
int memory_set_id(struct engine_memory *e, struct memory_key key, int64_t id);
int memory_unset(struct engine_memory *e, struct memory_key key);
/* Notes "what id" as the words of an error, and returns that. */
int memory_refuse(struct engine_memory *e, int error, const char *what, int64_t id);

/* ---- memory_content.c: as in sqlite_content.c ------------------------------------------------ */
int memory_put_chunk(struct engine_memory *e, const struct op *op);
int memory_drop_chunks(struct engine_memory *e, const struct op *op);
int memory_share_content(struct engine_memory *e, const struct op *op);
int memory_settle_content(struct engine_memory *e, int64_t object_id);
int memory_settle_delete(struct engine_memory *e, int64_t object_id);

/* Of the chunks that an object is receiving: one, or absent; drops those from first on. */
struct slice memory_received(const struct engine_memory *e, int64_t object_id, uint32_t seq);
int memory_drop_from(struct engine_memory *e, int64_t object_id, uint32_t first);

/* ---- memory_partial.c: as in sqlite/partials.c ----------------------------------------------- */
int memory_put_partial(struct engine_memory *e, const struct op *op);
int memory_delete_partial(struct engine_memory *e, const struct op *op);
int memory_get_partial(struct engine *engine, int64_t object_id, struct arena *arena,
                       struct store_partial *out);
int memory_read_partial(struct engine *engine, int64_t object_id, uint32_t seq, void *to,
                        size_t *got);
int memory_scan_partials(struct engine *engine, store_partial_fn *each, void *ctx);

/* ---- memory_numbered.c: as in sqlite/numbered.c ---------------------------------------------- */
int memory_set_counter(struct engine_memory *e, const struct op *op);
int memory_put_numbered(struct engine_memory *e, const struct op *op);
int memory_raise_status(struct engine_memory *e, const struct op *op);
int memory_rename_numbered(struct engine_memory *e, const struct op *op);
int memory_unnumber(struct engine_memory *e, const struct store_delivery *delivery);
int memory_follow_move(struct engine_memory *e, const struct op_move *move);
int memory_find_unnumbered(struct engine *engine, struct slice mailbox,
                           struct store_unnumbered *out);
int memory_count_numbered(struct engine *engine, const struct store_selection *selection,
                          struct store_span *out);
int memory_scan_selected(struct engine *engine, const struct store_selection *s,
                         store_numbered_fn *each, void *ctx);
int memory_get_numbered(struct engine *engine, const struct store_numbers *wanted,
                        store_numbered_fn *each, void *ctx);

/* ---- memory_read.c: as in store.h ------------------------------------------------------------ */
int memory_scan(struct engine *engine, struct scan *scan);
int memory_read_content(struct engine *engine, int64_t object_id, struct content_span *span);
int memory_get_total(struct engine *engine, struct store_total *total);
/* The stored total, without `last`. The caller has the lock. */
struct store_total memory_total(const struct engine_memory *e, struct slice mailbox);
int memory_check(struct engine *engine, char *text, size_t size);
/* The number of the content that an object has, or is receiving, in chunks; 0: none. */
int64_t memory_content(const struct engine_memory *e, int64_t object_id);
/* Does the content exist, only once, and with the stated length? */
bool memory_is_complete(const struct engine_memory *e, const struct store_object *object);
/* Does an item or a delivery refer to the object? */
bool memory_is_referred(const struct engine_memory *e, int64_t object_id);
