/* SPDX-License-Identifier: Apache-2.0 */
/* Punycode (RFC 3492): labels of domain names in ASCII. */
#pragma once

#include "base/buf.h"

/* Appends the encoding of UTF-8 text. false: it is malformed, or too long for a label. */
bool punycode_put(struct slice text, struct buf *out);
