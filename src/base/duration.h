/* SPDX-License-Identifier: Apache-2.0 */
/* A length of time as people say it: "40 s", "12 min", "2 h 5 min", "30 h", "4 d". */
#pragma once

#include "base/units.h"

#include <stdint.h>
#include <stdio.h>

enum { DURATION_TEXT = 32 };

/* Rounds down, and takes a negative time for 0. Returns text. */
static inline const char *duration_text(int64_t ms, char text[DURATION_TEXT])
{
    const long long seconds = ms > 0 ? ms / SECOND_MS : 0;
    const long long hours = seconds / HOUR_S, minutes = seconds % HOUR_S / MINUTE_S;

    if (seconds < MINUTE_S)
        snprintf(text, DURATION_TEXT, "%lld s", seconds);
    else if (!hours)
        snprintf(text, DURATION_TEXT, "%lld min", minutes);
    else if (hours < 3 && minutes)
        snprintf(text, DURATION_TEXT, "%lld h %lld min", hours, minutes);
    else if (hours < 48)
        snprintf(text, DURATION_TEXT, "%lld h", hours);
    else
        snprintf(text, DURATION_TEXT, "%lld d", seconds / DAY_S);
    return text;
}
