/* SPDX-License-Identifier: Apache-2.0 */
/* The guard's blocks in the store. */
#pragma once

#include "store/note_fetch.h"

#include <jansson.h>

struct x400;
struct x400_assoc;

struct x400_blocks {
    bool stale; /* the store may have some that the guard lacks */
    struct store_note_fetch *fetch;
    json_t *keys; /* names those that this node has written or read, oldest first; may be NULL */
};

/* The caller's source is blocked from now on. */
void x400_block_save(const struct x400_assoc *a, int64_t block_ms);
void x400_block_delete(const struct x400_assoc *a);
/* Ends all, in the guard and in the store. */
void x400_blocks_end(struct x400 *x);
/* At the start: gives the guard those of earlier runs and of other nodes. */
void x400_blocks_load(struct x400 *x);
/* Later the same by a fetch, if they are stale. */
void x400_blocks_refresh(struct x400 *x);
void x400_blocks_free(struct x400_blocks *blocks);
