/* SPDX-License-Identifier: Apache-2.0 */
/* Strict encoding, for tests. With X400_STRICT_BER=1 in the environment, making a value outside its
 * constraints is a failed assertion that names type, member, constraint and value. It is no error
 * value, because callers would turn that into a retry or a report, and the test might pass.
 *
 * A relay and a report repeat what others wrote, right or wrong, and often in a struct that has
 * lost its raw octets. So the decoder remembers the breaches that it reads, and the very same value
 * may be written again. */
#pragma once

#include "ber/constraint.h"

/* Set before main(). */
extern bool ber_strict;

/* For encoder and decoder, if ber_strict is set. member may be NULL. */
void ber_strict_write(const struct ber_type *type, const char *member, const void *value);
void ber_strict_read(const struct ber_type *type, const void *value);
void ber_strict_read_octets(const struct ber_type *type, struct slice in);

/* For what is written without a table: the octets of a value, which may be cut off, and those that
 * it was made from by editing, or SLICE_NONE. Does nothing unless ber_strict is set. */
void ber_strict_written(const struct ber_type *type, struct slice written, struct slice from);

/* As ber_encode(), never refused: for a draft that is judged later, for what a user quotes from a
 * received message, and for tests that play a faulty peer. */
int ber_encode_unchecked(const struct ber_type *type, const void *value, struct buf *out);
/* As ber_decode(), for what may be such a draft: its breaches do not count as read. */
int ber_decode_draft(const struct ber_type *type, struct slice in, struct arena *arena,
                     void *value);
