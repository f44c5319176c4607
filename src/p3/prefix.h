/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an argument whose last member is a content that is not at hand. Private to p3/. */
#pragma once

#include "ber/ber.h"

/* Appends the value, which has no content, and within it the header of a content of content_len
 * octets. Errors: those of ber_encode(). */
int p3_put_prefix(const struct ber_type *type, const void *value, uint32_t content_tag,
                  uint64_t content_len, struct buf *out);
