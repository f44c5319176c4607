/* SPDX-License-Identifier: Apache-2.0 */
/* Reports and notifications that are body parts of a message. */
#pragma once

#include "ipm/types.h"
#include "mixer/mixer.h"

/* Appends a whole MDN, header and body, in 7-bit lines. Errors: X4_ENOMEM, those of the memory. */
int mixer_forwarded_ipn(const struct mixer *m, const struct ipm_ipn *ipn, struct buf *out);
