/* SPDX-License-Identifier: Apache-2.0 */
/* How many messages, of those submitted here within the last day, still lack a delivery report that
 * should have come by now. They are counted in the background, and only while somebody asks. */
#pragma once

#include "management/common/common.h"

struct overdue_reports {
    size_t count;
    int64_t since_ms;
};

/* Returns the result of the last count. If that is old, a new one begins in the background. So
 * nothing is done while nobody asks. */
struct overdue_reports overdue_reports(struct control *c);
