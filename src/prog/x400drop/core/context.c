/* SPDX-License-Identifier: Apache-2.0 */
/* Records the last failure of a thread. */
#include "prog/x400drop/core/context.h"

#include "base/buf.h"

#include <stdio.h>

int context_fail(struct context *context, int error, const char *format, ...)
{
    struct failure failure = {.common_cause = FAULT_OTHER};

    FORMAT_ARGUMENTS(failure.reason, sizeof(failure.reason), format);
    return context_fail_with(context, error, failure);
}

int context_fail_with(struct context *context, int error, struct failure failure)
{
    context->failure = failure;
    return error;
}
