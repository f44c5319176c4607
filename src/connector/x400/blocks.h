/* SPDX-License-Identifier: Apache-2.0 */
/* The guard's blocks in the store. */
#pragma once

#include <stdint.h>

struct x400;
struct x400_assoc;

/* The caller's source is blocked from now on. */
void x400_block_save(const struct x400_assoc *a, int64_t block_ms);
void x400_block_delete(const struct x400_assoc *a);
/* Ends all, in the guard and in the store. */
void x400_blocks_end(struct x400 *x);
/* Gives the guard those of earlier runs and of other nodes. */
void x400_blocks_read(struct x400 *x);
