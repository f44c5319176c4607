/* SPDX-License-Identifier: Apache-2.0 */
/* Checksums of stored envelopes and of the chunks of contents. Each read verifies them, so that
 * data which has changed on the disk is never sent as mail. A checksum is a GMAC with a fixed key,
 * because processors compute that about as fast as they copy. It detects accidents, not forgery. */
#pragma once

#include "base/slice.h"

#include <stdint.h>

/* A computed sum has its highest bit set. Old contents may have been stored without sums,
 * and one of these values stands in for each. */
enum {
    CHECKSUM_UNKNOWN = 0,
    /* The file was truncated. The number of octets that remain of the chunk is added to this value.
     */
    CHECKSUM_TRUNCATED = 1,
};
enum { CHECKSUM_OCTETS = 8 }; /* the size of a stored checksum */

/* PostgreSQL keeps the sums in notes of these topics, under the id of the object or partial. */
#define SQL_OBJECT_SUMS  "sums"
#define SQL_PARTIAL_SUMS "partial-sums"

struct checksummer; /* for one thread at a time */

struct checksummer *checksummer_new(void); /* NULL: out of memory */
void checksummer_free(struct checksummer **checksummer);
uint64_t checksum_of(struct checksummer *checksummer, struct slice chunk);
/* Returns false if the checksum shows that the chunk has changed since it was written. */
bool checksum_matches(struct checksummer *checksummer, struct slice chunk, uint64_t sum);

/* The sum of an envelope also covers the length of its content. */
struct store_object;
uint64_t checksum_of_envelope(struct checksummer *checksummer, const struct store_object *object);
bool checksum_matches_envelope(struct checksummer *checksummer, const struct store_object *object,
                               uint64_t sum);

/* Sums are stored in lists. An object's list begins with the sum of its envelope, followed by one
 * for each chunk. Beyond the end of a list, checksum_at() gives CHECKSUM_UNKNOWN. */
struct buf;
void checksum_append(struct buf *sums, uint64_t sum);
uint64_t checksum_at(struct slice sums, uint64_t i);
