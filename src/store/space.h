/* SPDX-License-Identifier: Apache-2.0 */
/* How the store shares its disk with other services. The reserve is the free space that is to be
 * left for them. All sizes are in octets. */
#pragma once

#include "store/store.h"

/* Returns the free space below which new mail must be refused. It exceeds the reserve if the store
 * allocates space in steps, so that the last step does not cut into the reserve. */
int64_t store_required_space(const struct store *store, int64_t reserve);
/* Returns the free space in the store's files that the file system is unable to take back. New mail
 * can use it, although store_free_space() does not include it. */
int64_t store_stranded_space(struct store *store);
/* To be called every few seconds, with the time of a monotonic clock. The store then returns the
 * space that it has not used for a while to the file system, in the background. */
void store_review_space(struct store *store, int64_t reserve, int64_t now_ms);
