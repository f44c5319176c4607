/* SPDX-License-Identifier: Apache-2.0 */
/* What a user has registered with register-MS: auto-alerts and default attributes. It is kept as
 * the one Register-MSArgument that would register all of it, and is empty if there is nothing. */
#pragma once

#include "ms/request.h"

enum { MS_ALERTS = 16, MS_REGISTERED_MAX = 32 * 1024 };

/* Returns what is registered after the change. Its credentials are left to the caller. */
struct slice ms_registration_change(struct ms_check *check, struct slice registered,
                                    const struct ms_register_argument *change);

struct ms_alerts {
    struct ms_auto_alert {
        int64_t identifier;
        const struct ms_condition *condition;
        struct ms_wanted wanted;
    } items[MS_ALERTS];
    size_t count;
};

bool ms_registration_has_alerts(struct slice registered);
/* *out borrows from registered. */
void ms_registration_alerts(struct ms_check *check, struct slice registered, struct ms_alerts *out);
/* Appends an AlertArgument for each registration that the entry matches, unless the entry fails. */
int ms_alerts_put(const struct ms_alerts *alerts, struct ms_entry *entry, struct buf *out);
