/* SPDX-License-Identifier: Apache-2.0 */
/* The chunks of a content in memory, which transactions share with whoever wants to read them
 * without the store. All functions are for the thread that commits. */
#pragma once

#include "store/store.h"

enum { STORE_CONTENT_CHUNKS = 64 }; /* at most */

struct store_content;

/* Has one user. Its octets count in *total, which must outlive it. NULL: out of memory. */
struct store_content *store_content_new(size_t *total);
struct store_content *store_content_use(struct store_content *content);
void store_content_release(struct store_content **content); /* *content may be NULL */

/* Takes the octets over, and leaves *data empty. False: it is not the next chunk, or too many. */
bool store_content_add(struct store_content *content, uint32_t seq, struct buf *data);
struct slice store_content_chunk(const struct store_content *content, uint32_t seq);
uint64_t store_content_len(const struct store_content *content);
/* The result is less than len only at the end. */
size_t store_content_read(const struct store_content *content, uint64_t offset, void *to,
                          size_t len);

/* As store_put_chunk() with a chunk that the content has, without copying. Once in a transaction.
 */
void store_lend_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq,
                      struct store_content *content);
