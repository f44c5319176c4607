/* SPDX-License-Identifier: Apache-2.0 */
/* The chunks of a long content in memory, with a count of references. The transactions that store
 * them and the MTA share one copy, so a message that has just been received can be sent on without
 * reading it back. All functions are for the thread that commits. */
#pragma once

#include "store/store.h"

enum { CONTENT_BUFFER_CHUNKS = 64 }; /* at most */

struct content_buffer;

/* The caller gets the first reference. The buffer's octets are added to *total until it is freed,
 * so *total must outlive it. NULL: out of memory. */
struct content_buffer *content_buffer_new(size_t *total);
struct content_buffer *content_buffer_ref(struct content_buffer *content);
void content_buffer_unref(struct content_buffer **content); /* *content may be NULL */

/* Appends a chunk: takes the octets over, and leaves *data empty. False: it is not the next chunk,
 * or the buffer is full. */
bool content_buffer_add(struct content_buffer *content, uint32_t seq, struct buf *data);
struct slice content_buffer_chunk(const struct content_buffer *content, uint32_t seq);
uint64_t content_buffer_len(const struct content_buffer *content);
/* The result is less than len only at the end. */
size_t content_buffer_read(const struct content_buffer *content, uint64_t offset, void *to,
                           size_t len);

/* As store_put_chunk() with a chunk of the buffer, but without copying it. A transaction can borrow
 * only one chunk. */
void store_lend_chunk(struct store_txn *txn, int64_t object_id, uint32_t seq,
                      struct content_buffer *content);
