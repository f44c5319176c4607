/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when to warn about anything that expires. A fixed warning period would cover most of a
 * short lifetime, so the period is limited to the last quarter. Automatic renewals, such as those
 * of ACME clients, are normally due when a third is left. */
#pragma once

#include <stdint.h>

/* The longest warning period for a certificate or a token: 21 days */
#define CREDENTIAL_WARNING_MS (INT64_C(21) * 24 * 3600 * 1000)

/* Both members are wall-clock times. */
struct lifetime {
    int64_t begins_ms; /* 0 if unknown */
    int64_t ends_ms;   /* INT64_MAX if there is no expiry */
};

/* Returns true from the start of the warning period, and also after the expiry. */
static inline bool lifetime_needs_warning(struct lifetime life, int64_t longest_warning_ms,
                                          int64_t now_ms)
{
    const bool has_known_length = life.begins_ms > 0 && life.begins_ms < life.ends_ms;

    if (life.ends_ms > now_ms + longest_warning_ms)
        return false;
    return !has_known_length || life.ends_ms - now_ms <= (life.ends_ms - life.begins_ms) / 4;
}
