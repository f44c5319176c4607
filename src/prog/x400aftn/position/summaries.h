/* SPDX-License-Identifier: Apache-2.0 */
/* Summaries let a search skip most of the journal. Each covers a block of entries, and can tell
 * that none of them fits a filter. They are written afterwards by a thread of their own, so a
 * message pays for no index. A block without a summary is read entry by entry. */
#pragma once

#include "filter/filter.h"
#include "prog/x400aftn/position/entries.h"

/* A block begins at a serial that is a multiple of this. */
enum { BLOCK_ENTRIES = 256 };

/* Returns true if no entry in the block of this serial can fit the filter. */
bool summary_rules_out(const struct gateway *g, int64_t serial, const struct filter *filter,
                       struct arena *arena);
