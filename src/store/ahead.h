/* SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "store/store.h"

/* Reads these items in one go, without their contents: until store_end_portion(), which comes
 * before the next store_dispatch(), they and their objects may be read as they are now. */
enum { STORE_PORTION_MAX = 64 };
void store_begin_portion(struct store *store, const int64_t *item_ids, size_t count);
void store_end_portion(struct store *store);
