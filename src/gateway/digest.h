/* SPDX-License-Identifier: Apache-2.0 */
/* SHA-256, by which a message is known when its sender repeats it. */
#pragma once

#include "gateway/spool.h"
#include "mixer/mixer.h"

struct digest {
    uint8_t octets[MIXER_DIGEST];
};

/* X4_ENOMEM */
int digest_of(struct slice octets, struct digest *out);
/* Of an envelope and what is spooled with it; this ends the spool. */
int digest_make(struct slice envelope, struct spool *spool, struct digest *out, struct why *why);

static inline struct slice digest_view(const struct digest *d)
{
    return slice_make(d->octets, sizeof(d->octets));
}
