/* SPDX-License-Identifier: Apache-2.0 */
/* Stands in for the filter of system calls in a build without libseccomp, and reports that there is
 * none. */
#include "base/error.h"
#include "confine/confine.h"

#include <stdio.h>

int confine_calls(const char *program, char *text, size_t size)
{
    (void)program;
    snprintf(text, size, "built without libseccomp");
    return X4_EUNSUPP;
}
