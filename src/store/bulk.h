/* SPDX-License-Identifier: Apache-2.0 */
/* Long contents on their way into and out of a shared store, which is slow with them. They pass
 * beside all else, so that neither other mail nor the node's beat waits for them. */
#pragma once

#include "store/store.h"

/* ---- writing --------------------------------------------------------------------------------- */

/* Any store. As store_begin(), for nothing but chunks and the partial of an object that has not
 * been put. In a shared store such transactions keep their order only among themselves: so put the
 * object when they have ended. They are fenced, but do not renew the lease. */
struct store_txn *store_begin_bulk(struct store *store);
/* Octets of those that a shared store has in hand. store_pending() leaves them out. */
size_t store_bulk_pending(const struct store *store);

/* ---- reading --------------------------------------------------------------------------------- */

/* Has another thread fetch a content ahead of one who reads it from front to end. */
struct store_stream;
enum { STORE_STREAM_WINDOW = 256 * 1024 };

/* NULL: it is not worth while, or out of memory; the other functions take that too. */
struct store_stream *store_stream_new(struct store *store, int64_t object_id, uint64_t content_len,
                                      void (*fetched)(void *ctx), void *ctx);
void store_stream_free(struct store_stream **stream); /* also after the store is closed */
/* Between these two, store_read_content() takes what the stream has, and reads anything else as
 * usual. False: the len octets that follow the last read are under way; try again when
 * store_dispatch() has called fetched(). */
bool store_stream_enter(struct store_stream *stream, size_t len);
void store_stream_leave(struct store_stream *stream);
