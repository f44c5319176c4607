/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the alert policy that x400d shares with programs that report their own health. */
#pragma once

#include <stdint.h>

/* The values are the exit codes of a Nagios plugin, so a notice leaves the health status OK. */
enum alert_severity {
    ALERT_NOTICE,  /* is shown, but notifies nobody */
    ALERT_WARNING, /* act today */
    ALERT_CRITICAL /* act now */
};

enum { ALERT_GRACE_DEFAULT_MIN = 15 };

/* A failure that may clear by itself is a notice until it has lasted for the grace period. */
static inline enum alert_severity alert_severity_after_grace(enum alert_severity severity,
                                                             int64_t lasted_ms, int64_t grace_ms)
{
    return grace_ms > 0 && lasted_ms < grace_ms ? ALERT_NOTICE : severity;
}
