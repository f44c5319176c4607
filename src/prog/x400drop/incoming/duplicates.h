/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises a message that has already been delivered to a folder. This happens after x400d is
 * restored from a backup, and the entry may then have a different number. The MTS identifier alone
 * is not enough, because some MTAs reuse theirs, so the fingerprint also covers the content. */
#pragma once

#include "prog/x400drop/incoming/unpack.h"

/* Sets the fingerprint of the arrival, and looks it up. */
int duplicate_check(struct drop *d, struct arrival *a, bool *is_duplicate);
int duplicate_remember(struct drop *d, const char *fingerprint);
int duplicates_expire(struct drop *d);
