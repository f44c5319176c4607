/* SPDX-License-Identifier: Apache-2.0 */
/* Internet mail reaches the MTA only if x400gw accepts its sender and recipient. A route query that
 * describes such mail therefore applies the gateway's address checks first. */
#pragma once

#include "mta/forecast/question.h"

struct gateway_entry {
    const char *refusal; /* why the gateway refuses the mail; NULL if it does not */
    bool is_unknown;     /* The recipient's address is the cause, and not the sender. */
    const char *caveat;  /* a sentence about what only x400gw can know, or NULL */
};

/* `typed` is the recipient as the operator has entered it. The texts are allocated in the arena.
 * Returns X4_OK or X4_ENOMEM. */
int gateway_entry_check(const struct mta *mta, const struct mta_route_question *question,
                        const char *typed, struct arena *arena, struct gateway_entry *out);
