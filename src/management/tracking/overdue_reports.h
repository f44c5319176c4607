/* SPDX-License-Identifier: Apache-2.0 */
/* Messages that were submitted here within the last day and whose delivery report is overdue. */
#pragma once

#include "management/common/common.h"

struct overdue_reports {
    size_t count;
    int64_t since_ms;
};

/* The result of the last count. If that is old, a new one begins in the background: so nothing is
 * done while nobody asks. */
struct overdue_reports overdue_reports(struct control *c);
