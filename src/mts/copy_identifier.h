/* SPDX-License-Identifier: Apache-2.0 */
/* A copy that a mail rule makes has a local identifier with a suffix. The MTA and our user agents
 * recognize the copy by this suffix, and send its originator nothing that would reveal it. */
#pragma once

#include "base/slice.h"

#define MTS_COPY_SUFFIX ".copy"

/* Also returns true for the copies of other x400d sites. */
static inline bool mts_is_copy_identifier(struct slice local)
{
    const struct slice suffix = SLICE_LIT(MTS_COPY_SUFFIX);

    return local.len > suffix.len && slice_eq(slice_from(local, local.len - suffix.len), suffix);
}
