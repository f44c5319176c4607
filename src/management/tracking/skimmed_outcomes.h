/* SPDX-License-Identifier: Apache-2.0 */
/* Draws conclusions about a message's outcomes from the text of its records, without parsing them.
 */
#pragma once

#include "store/arrivals.h"

/* Each member is false in case of doubt. */
struct skimmed {
    bool are_all_served; /* Each recipient has been delivered, relayed or expanded. */
    /* So has each list member, and nothing else has happened. The only possible outcomes are
     * "delivered", "sent" and "expanded", unless a report is overdue. */
    bool has_only_succeeded;
};

/* The arrival must be the message's only one, and must have all other records. */
struct skimmed skim_outcomes(const struct store_arrival *arrival);
