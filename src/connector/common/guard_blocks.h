/* SPDX-License-Identifier: Apache-2.0 */
/* The guard (guard.h) blocks addresses whose binds keep failing. These functions keep the blocks in
 * the store, so that a restart or a failover gives nobody new guesses at a password. They save and
 * delete blocks, end all of them at once, and load those of earlier runs and of other nodes. */
#pragma once

#include "connector/common/guard.h"
#include "mta/core/notes.h"

#include <jansson.h>

struct connectors;

struct guard_blocks {
    struct mta_notes notes;
    /* The keys of the stored blocks that this node has written or read, oldest first; or NULL. */
    json_t *keys;
};

/* Stores that the source of this connection is blocked from now on. */
void guard_blocks_save(struct connectors *all, const struct guard_ticket *ticket,
                       const struct io_addr *peer, int64_t block_ms);
void guard_blocks_delete(struct connectors *all, const struct guard_ticket *ticket);
/* Ends all blocks, in the guard and in the store. */
void guard_blocks_end(struct connectors *all);
/* Gives the guard the blocks of earlier runs and of other nodes. This waits for the store. */
void guard_blocks_load(struct connectors *all);
/* Loads the blocks in the background, if the store may have some that the guard lacks. */
void guard_blocks_refresh(struct connectors *all);
void guard_blocks_free(struct guard_blocks *blocks);
