/* SPDX-License-Identifier: Apache-2.0 */
/* The capabilities of a next hop: which content types, body parts and character sets of
 * interpersonal messages it accepts. A zeroed struct means that it accepts everything. */
#pragma once

#include <stdbool.h>

/* When type 22 is sent as type 2. Stores have these numbers. */
enum mta_downgrade { MTA_DOWNGRADE_WITH_P1, MTA_DOWNGRADE_ALWAYS, MTA_DOWNGRADE_NEVER };

struct mta_capabilities {
    enum mta_downgrade downgrade;
    unsigned refused_forms, refused_sets; /* as in struct ipm_target */
    bool convert_relayed; /* else the two above apply only to what was composed here */
    bool first_edition;   /* convert as release 0.2 did; only set in rules that it stored */
};

static inline bool mta_downgrades(enum mta_downgrade downgrade, bool p1_of_1984)
{
    return downgrade == MTA_DOWNGRADE_ALWAYS || (downgrade == MTA_DOWNGRADE_WITH_P1 && p1_of_1984);
}
