/* SPDX-License-Identifier: Apache-2.0 */
/* The weight of an alert, which notify.c compares with the stored record of the last notification
 * to decide whether to notify again. */
#pragma once

#include "management/attention/notify/notify.h"

/* A finer scale than the severity, for deciding whether a fault has become worse. The two extra
 * steps are for warnings and critical findings that have is_worse set. */
enum weight {
    WEIGHT_NOTICE,
    WEIGHT_WARNING,
    WEIGHT_LATE_URGENT,
    WEIGHT_CRITICAL,
    WEIGHT_PROGRAM_STOPPED
};

static inline int weigh(int severity, bool is_worse)
{
    switch (severity) {
    case ALERT_CRITICAL: return is_worse ? WEIGHT_PROGRAM_STOPPED : WEIGHT_CRITICAL;
    case ALERT_WARNING: return is_worse ? WEIGHT_LATE_URGENT : WEIGHT_WARNING;
    default: return WEIGHT_NOTICE;
    }
}

static inline int severity_of(const json_t *record)
{
    const json_t *problem = json_object_get(record, "matter");
    int level = ALERT_CRITICAL;

    while (level > ALERT_NOTICE && !x4_json_text_is(problem, "severity", verdict_levels[level]))
        level--;
    return level;
}

/* Returns the weight in a record. For a sent notification, this is the weight of the whole fault.
 */
static inline int weight_of(const json_t *record)
{
    return (int)x4_json_int(record, "weight");
}
