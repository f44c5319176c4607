/* SPDX-License-Identifier: Apache-2.0 */
/* The pattern "in-name", which names the files that arrive. Every value passes through safe_name(),
 * and the rest of a pattern must be safe too, so a sender cannot make a name leave the folder. */
#pragma once

#include "prog/x400drop/core/path.h"

/* The fields from FIELD_TYPE on come from the header of an interchange. */
enum name_field {
    FIELD_ID,
    FIELD_COUNTER,
    FIELD_DATE,
    FIELD_TIME,
    FIELD_NAME,
    FIELD_TYPE,
    FIELD_SENDER,
    FIELD_RECIPIENT,
    FIELD_REFERENCE,
    FIELD_COUNT
};
enum { PATTERN_IS_INVALID = 1 << FIELD_COUNT };

/* Returns an error message, or NULL if the pattern is valid. */
const char *name_pattern_check(const char *pattern);
/* Returns a bit for each field that the pattern uses, or PATTERN_IS_INVALID. */
unsigned name_pattern_fill(const char *pattern, const struct path values[FIELD_COUNT],
                           struct path *name);
