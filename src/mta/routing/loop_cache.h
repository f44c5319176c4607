/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers the transfers of the current second. Traces have a resolution of one second: if an
 * object passes twice within the same second, both copies can have the same octets. Older transfers
 * are told apart by their traces, so nothing else is kept, and nothing on disk. */
#pragma once

#include "mta/core/digest.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct mta_loop_cache_entry;

struct mta_loop_cache {
    int64_t second;
    struct mta_loop_cache_entry *entry; /* open addressing; NULL: none */
    size_t count, room;                 /* room: a power of two */
};

/* Adds the transfer of an APDU; only the first LIMIT_LOOP_CACHE of each second. X4_EEXIST: another
 * APDU has made the same transfer in this second; X4_ENOMEM. */
int mta_loop_cache_add(struct mta_loop_cache *recent, int64_t second,
                       const uint8_t passage[MTA_DIGEST], const uint8_t apdu[MTA_DIGEST]);
/* Has any APDU made this transfer in this second? */
bool mta_loop_cache_has(const struct mta_loop_cache *recent, int64_t second,
                        const uint8_t passage[MTA_DIGEST]);
/* The APDU was not transferred after all. */
void mta_loop_cache_remove(struct mta_loop_cache *recent, const uint8_t apdu[MTA_DIGEST]);

void mta_loop_cache_free(struct mta_loop_cache *recent);
