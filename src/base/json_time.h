/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a time as in RFC 3339, in UTC and whole seconds, so that such texts sort by their time. */
#pragma once

#include "base/json.h"
#include "base/units.h"

#include <time.h>

/* NULL for 0. */
static inline json_t *time_json(int64_t ms)
{
    const time_t seconds = ms / SECOND_MS;
    char text[sizeof("2030-12-24T18:00:00Z")];
    struct tm tm;

    return ms && gmtime_r(&seconds, &tm) && strftime(text, sizeof(text), "%FT%TZ", &tm)
               ? json_string(text)
               : NULL;
}
