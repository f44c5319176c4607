/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the guard's blocks of callers in the store, so that a restart or a failover gives nobody
 * new guesses at a password. */
#pragma once

#include "connector/common/guard.h"
#include "store/note_fetch.h"

#include <jansson.h>

struct connectors;

struct guard_blocks {
    bool stale; /* the store may have blocks that the guard lacks */
    struct store_note_fetch *fetch;
    json_t *keys; /* has the keys that this node has written or read, oldest first; may be NULL */
};

/* Stores that the source of this connection is blocked from now on. */
void guard_blocks_save(struct connectors *all, const struct guard_ticket *ticket,
                       const struct io_addr *peer, int64_t block_ms);
void guard_blocks_delete(struct connectors *all, const struct guard_ticket *ticket);
/* Ends all blocks, in the guard and in the store. */
void guard_blocks_end(struct connectors *all);
/* Gives the guard the blocks of earlier runs and of other nodes. This waits for the store. */
void guard_blocks_load(struct connectors *all);
/* Does the same by a fetch, if the blocks are stale. */
void guard_blocks_refresh(struct connectors *all);
void guard_blocks_free(struct guard_blocks *blocks);
