/* SPDX-License-Identifier: Apache-2.0 */
/* The checksum of a chunk or an envelope: a GMAC, because processors compute it about as fast as
 * they copy. It finds accidents, not forgery. */
#pragma once

#include "base/slice.h"

#include <stdint.h>

/* A true sum has its first bit set. Contents of older versions have none, and one of these: */
enum {
    SUM_UNKNOWN = 0,
    SUM_CUT = 1, /* plus the number of its octets that the file had when it was found too short */
};
enum { SUM_OCTETS = 8 }; /* in the database */

struct summer; /* for one thread at a time */

struct summer *summer_new(void); /* NULL: out of memory */
void summer_free(struct summer **summer);
uint64_t sum_of(struct summer *summer, struct slice chunk);
/* Can this be the chunk that was written? */
bool sum_fits(struct summer *summer, struct slice chunk, uint64_t sum);

/* That of an envelope also covers the length of its content. */
struct store_object;
uint64_t sum_of_envelope(struct summer *summer, const struct store_object *object);
bool sum_fits_envelope(struct summer *summer, const struct store_object *object, uint64_t sum);

/* Lists of sums. That of an object begins with the envelope's, and goes on with one for each chunk.
 * After the end of a list, all are SUM_UNKNOWN. */
struct buf;
void sum_append(struct buf *sums, uint64_t sum);
uint64_t sum_at(struct slice sums, uint64_t i);
