/* SPDX-License-Identifier: Apache-2.0 */
/* Limits on the structure of a message, checked as it arrives and before a parser builds anything
 * from it: a million empty parts are 9 MB on the wire and more than a gigabyte as a tree.
 *
 * The limits are LIMIT_MIME_*. Time is linear, memory bounded. What a transfer encoding hides is
 * not seen, so the parser's process still needs limits of its own. */
#pragma once

#include "base/slice.h"

/* Of one header. Postfix cuts each field at 100 KiB and has no limit for their sum, so this leaves
 * room for To, Cc and References of that length. A line, and Content-Type, have LIMIT_MIME_HEADER.
 */
enum { MIME_GUARD_HEADER = 320 * 1024 };

struct mime_guard;

/* For one message. NULL: out of memory. */
struct mime_guard *mime_guard_new(void);
void mime_guard_free(struct mime_guard **guard);
/* Takes the next piece. NULL, or from then on why the message is refused, as a static text for its
 * sender: "the message has too many parts". */
const char *mime_guard_feed(struct mime_guard *guard, struct slice piece);
