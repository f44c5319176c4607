/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a conversion without the pauses that the MTA makes. */
#pragma once

#include "base/error.h"
#include "ipm/convert/convert.h"

static inline int ipm_convert(const struct ipm_source *source, const struct ipm_target *target,
                              struct arena *memory, struct ipm_converted *out)
{
    struct ipm_conversion *c = ipm_conversion_new(source, target, memory, out);
    int error = c ? X4_EAGAIN : X4_ENOMEM;

    while (error == X4_EAGAIN)
        error = ipm_conversion_step(c);
    return error;
}
