/* SPDX-License-Identifier: Apache-2.0 */
/* An upgrade may change the id of an open alert. The old id must not be reported as resolved while
 * the fault persists. */
#pragma once

#include "management/common/common.h"

/* Returns true if another release has stored this record of a notification, and an alert with the
 * same rule and object is open. */
bool notified_alert_has_successor(const struct control *c, const json_t *record);
