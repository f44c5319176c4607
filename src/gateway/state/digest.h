/* SPDX-License-Identifier: Apache-2.0 */
/* SHA-256 digests, by which the gateway recognises a message when its sender repeats it, and tells
 * versions of its settings apart. */
#pragma once

#include "gateway/state/spool.h"

enum { DIGEST_OCTETS = 32 };

struct digest {
    uint8_t octets[DIGEST_OCTETS];
};

/* Fails only with X4_ENOMEM. */
int digest_of(struct slice octets, struct digest *out);
/* Makes the digest of the prefix and the source together. Fails with X4_ENOMEM or X4_EIO. */
int digest_of_source(struct slice prefix, const struct ipm_source *source, struct digest *out);
/* Makes the digest of an envelope and the spooled message together. It calls spool_end() first. */
int digest_make(struct slice envelope, struct spool *spool, struct digest *out, struct why *why);

static inline struct slice digest_view(const struct digest *d)
{
    return slice_make(d->octets, sizeof(d->octets));
}
