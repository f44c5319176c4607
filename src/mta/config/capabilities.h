/* SPDX-License-Identifier: Apache-2.0 */
/* What a next hop takes of interpersonal contents. Zeroed: everything. */
#pragma once

#include <stdbool.h>

/* When type 22 is sent as type 2. Stores have these numbers. */
enum mta_downgrade { MTA_DOWNGRADE_WITH_P1, MTA_DOWNGRADE_ALWAYS, MTA_DOWNGRADE_NEVER };

struct mta_capabilities {
    enum mta_downgrade downgrade;
    unsigned refused_forms, refused_sets; /* as in struct ipm_target */
    bool convert_relayed;                 /* else these two are for what was composed here */
    bool first_edition;                   /* only in terms that release 0.2 has stored */
};

static inline bool mta_downgrades(enum mta_downgrade downgrade, bool p1_of_1984)
{
    return downgrade == MTA_DOWNGRADE_ALWAYS || (downgrade == MTA_DOWNGRADE_WITH_P1 && p1_of_1984);
}
