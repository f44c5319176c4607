/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes duplicate APDUs: SHA-256 over the connector, the length, all octets before the
 * content, and a checksum of the whole APDU. The checksum is GMAC with a public key. It takes a
 * fifth of the time of SHA-256, and accidental collisions are just as unlikely. They can be made on
 * purpose, but only by the peer itself, as envelope, MTS-identifier, trace and connector must be
 * the same: it would lose its own message. */
#pragma once

#include "base/slice.h"

enum { MTA_DIGEST = 32, MTA_CHECKSUM = 16, MTA_CONTENT_BEGINNING = 16 * 1024 };

/* X4_ENOMEM. */
int mta_sha256(struct slice octets, uint8_t out[MTA_DIGEST]);
/* SHA-256 over the parts and their lengths. X4_ENOMEM. */
int mta_digest_of(const struct slice *parts, size_t count, uint8_t out[MTA_DIGEST]);

struct mta_digest;

struct mta_digest *mta_digest_new(void); /* NULL: out of memory */
void mta_digest_free(struct mta_digest **d);
/* The next octets of the APDU. */
void mta_digest_put(struct mta_digest *d, struct slice octets);
/* The next octets of its content. */
void mta_digest_put_content(struct mta_digest *d, struct slice octets);
/* Returns the first MTA_CONTENT_BEGINNING octets of the content, less an EXTERNAL's header. */
struct slice mta_digest_beginning(const struct mta_digest *d);
/* connector: its DN. head: the APDU's octets before the content. X4_ENOMEM. */
int mta_digest_end(struct mta_digest *d, const char *connector, struct slice head,
                   uint8_t out[MTA_DIGEST]);
/* The checksum of the content alone, which is the same in every copy: if the content is in an
 * EXTERNAL, because 1984 P1 carries it so (R9.2), that of the octets inside. X4_ENOMEM. */
int mta_digest_content(struct mta_digest *d, uint8_t out[MTA_CHECKSUM]);
