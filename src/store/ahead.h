/* SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "store/store.h"

/* Says that this node is the home of the item, and is about to read its object, it, and its
 * content. Nobody else changes them, so a store across a network may fetch them, and the next of
 * the queue, in one go. */
void store_will_read(struct store *store, int64_t item_id, int64_t object_id);

/* The same for items in any order, without their contents: until store_end_portion(), which comes
 * before the next store_dispatch(), they and their objects may be read as they are now. */
enum { STORE_PORTION_MAX = 64 };
void store_begin_portion(struct store *store, const int64_t *item_ids, size_t count);
void store_end_portion(struct store *store);
