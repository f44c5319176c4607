/* SPDX-License-Identifier: Apache-2.0 */
/* Enforces the limits on the length of a URL and on the number of its parameters, before
 * libmicrohttpd parses it. */
#include "api/spec/target.h"

#include <stdint.h>
#include <string.h>

bool api_target_fits(const char *target, size_t max)
{
    size_t parameters = 0;

    for (const char *at = strchr(target, '?'); at; at = strchr(at + 1, '&'))
        parameters++;
    return parameters <= API_PARAMETERS_MAX && strlen(target) <= max;
}

void api_target_drop_query(const char *target)
{
    char *mark = strchr((char *)(uintptr_t)target, '?');

    if (mark)
        mark[1] = '\0';
}
