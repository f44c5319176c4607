/* SPDX-License-Identifier: Apache-2.0 */
/* Where a message would go, with the redirections on its way. */
#pragma once

#include "mta/redirect.h"

struct mta_route_followed {
    struct {
        struct or_address to;
        const char *mailbox; /* DN of the one that redirects */
        const char *why;
    } redirection[MTA_REDIRECTIONS];
    size_t count;
    struct mta_route_explained route; /* of the last address */
    const char *default_recipient;    /* without a route: if the originator allows it; or NULL */
};
int mta_route_follow(struct mta *mta, struct mta_route_question question, struct arena *arena,
                     struct mta_route_followed *out);
