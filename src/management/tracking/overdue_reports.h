/* SPDX-License-Identifier: Apache-2.0 */
/* How many messages, of those submitted here, still lack a delivery report that
 * should have come by now. They are counted in the background. */
#pragma once

#include "management/common/common.h"

struct overdue_reports {
    size_t count, partners;
    int64_t newest_partner_ms; /* when the last of the partners began to have overdue reports */
    /* These describe the oldest, and are valid until the caller returns to the event loop. */
    int64_t since_ms;
    const char *oldest, *connector;
};

/* It is a task, which task_free() ends. NULL: out of memory. */
struct overdue_watch *overdue_watch_new(struct control *c);
/* Returns the result of the last count. If that is old, a new one begins in the background. */
struct overdue_reports overdue_reports(struct overdue_watch *watch);
/* Stops waiting for the reports that are overdue now. */
void overdue_reports_dismiss(struct overdue_watch *watch);
