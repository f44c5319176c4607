/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers the transfers of the current second, to detect fast loops. The times in a trace have a
 * resolution of one second, so an object that passes twice within one second can have the same
 * octets both times. Older transfers are told apart by their traces, so nothing older is kept, and
 * nothing on disk. */
#pragma once

#include "mta/core/digest.h"

#include <stddef.h>
#include <stdint.h>

struct mta_loop_cache_entry;

struct mta_loop_cache {
    int64_t second;
    struct mta_loop_cache_entry *entry; /* open addressing; NULL: none */
    size_t count, capacity;             /* the capacity is a power of two */
};

/* Adds the transfer of an APDU; only the first LIMIT_LOOP_CACHE of each second. X4_EEXIST: another
 * APDU has made the same transfer in this second; X4_ENOMEM. */
int mta_loop_cache_add(struct mta_loop_cache *recent, int64_t second,
                       const uint8_t passage[MTA_DIGEST], const uint8_t apdu[MTA_DIGEST]);
/* Has any APDU made this transfer in this second? */
bool mta_loop_cache_has(const struct mta_loop_cache *recent, int64_t second,
                        const uint8_t passage[MTA_DIGEST]);
/* Forgets the transfers of an APDU whose decision has been given up. */
void mta_loop_cache_remove(struct mta_loop_cache *recent, const uint8_t apdu[MTA_DIGEST]);

void mta_loop_cache_free(struct mta_loop_cache *recent);
