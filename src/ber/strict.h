/* SPDX-License-Identifier: Apache-2.0 */
/* Strict encoding, for tests. With X400_STRICT_BER=1 in the environment, encoding a value outside
 * its ASN.1 constraints fails an assertion, which names the type, member, constraint and value. An
 * error code would not do, because callers would turn it into a retry or a report, and the test
 * might pass.
 *
 * A relay and a report repeat what others wrote, right or wrong, and often from a struct that no
 * longer has the received octets. So the decoder remembers the faulty values that it reads, and
 * exactly those values may be written again. Drafts and tests can encode and decode without the
 * check. */
#pragma once

#include "ber/constraint.h"

/* Set before main(). */
extern bool ber_strict;

/* The encoder and the decoder call these if ber_strict is set. member may be NULL. */
void ber_strict_write(const struct ber_type *type, const char *member, const void *value);
void ber_strict_read(const struct ber_type *type, const void *value);
void ber_strict_read_octets(const struct ber_type *type, struct slice in);

/* Checks a value that was written without the encoder. written has its octets, and may be
 * truncated. If it was made by editing another value, from has the octets of that one, whose faults
 * are allowed; otherwise from is SLICE_NONE. Does nothing unless ber_strict is set. */
void ber_strict_written(const struct ber_type *type, struct slice written, struct slice from);

/* Like ber_encode(), but without the strict check. It is for a draft that is checked later, for
 * what a user quotes from a received message, and for tests that play a faulty peer. */
int ber_encode_unchecked(const struct ber_type *type, const void *value, struct buf *out);
/* Like ber_decode(), but does not remember faulty values as received. It is for octets that may
 * have come from our own ber_encode_unchecked(). */
int ber_decode_draft(const struct ber_type *type, struct slice in, struct arena *arena,
                     void *value);
