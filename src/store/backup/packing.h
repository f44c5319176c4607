/* SPDX-License-Identifier: Apache-2.0 */
/* Plans how to close the gaps in the file "contents". Free blocks, and the unused end of each
 * content's last block, may still hold deleted mail. In the plan, the blocks at the end of the file
 * move into the gaps, and all others stay. So no block that is in use is overwritten, and the same
 * plan serves both a backup and a compaction in place. */
#pragma once

#include "store/sqlite/sqlite_conn.h"

struct packed_block {
    uint32_t len; /* octets in use; 0 if the block is free */
    /* For a block that moves, the gap that it moves to. For a gap, the block that fills it. For a
     * block that stays, its own number. */
    uint32_t counterpart;
};

struct packing {
    struct packed_block *blocks; /* indexed by their present numbers */
    uint32_t total, used;
};

/* Makes the plan from the database. X4_EDAMAGED: a content is not within the file's size. The
 * caller frees packing->blocks in any case. */
int packing_plan(struct packing *packing, struct conn *database, int64_t file_size);
/* Changes all block numbers in the database to the planned ones, in one transaction. */
int packing_renumber(struct packing *packing, struct conn *database);
/* The size of the packed file. */
int64_t packing_size(const struct packing *packing);
