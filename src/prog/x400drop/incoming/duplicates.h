/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises a message that has already been delivered to a folder. This happens after x400d is
 * restored from a backup, and the entry may then have a different number. The MTS identifier alone
 * is not enough, because some MTAs reuse theirs, so the fingerprint also covers the content.
 *
 * A mailbox can also get one entry for each recipient of a message, for example if one recipient
 * forwards its mail there. Such a further copy is recognised by a second fingerprint, which omits
 * the recipient. It produces no files, but its recipient still sends the requested notification. */
#pragma once

#include "prog/x400drop/incoming/unpack.h"

/* Sets the fingerprints of the arrival and is_further_copy. */
int duplicate_check(struct drop *d, struct arrival *a, bool *is_duplicate);
int duplicate_remember(struct drop *d, const json_t *manifest);
int duplicates_expire(struct drop *d);
