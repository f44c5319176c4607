/* SPDX-License-Identifier: Apache-2.0 */
/* Describes why an item was not sent, and what should happen to it next. */
#pragma once

#include <stdint.h>

enum mta_failure {
    MTA_FAIL_RETRY,   /* try again over this connector after delay_ms */
    MTA_FAIL_ABANDON, /* put it back unchanged: the failure has nothing to do with this message */
    MTA_FAIL_RETURN,  /* return it with reason and diagnostic */
};

struct mta_failed {
    enum mta_failure what;
    int64_t delay_ms;
    int max_attempts; /* RETRY: after so many it is returned (transfer-failure); < 0: no limit */
    int64_t reason, diagnostic;
    const char *text;
    bool refused;   /* RETRY: the peer refused this item; not a broken connection */
    bool dropped;   /* RETRY: the peer ended the association at this item, and may have it */
    bool hung_up;   /* RETRY: the peer or the network ended it, when all had been sent */
    bool not_kept;  /* RETRY: the peer has nothing from this attempt, so it adds no doubt */
    bool uncounted; /* RETRY: it is no attempt that counts towards max_attempts */
    bool broke;     /* RETRY: the association was lost within the transfer */
    bool early;     /* RETRY: the first ones come sooner than delay_ms, and do not count */
    bool blameless; /* RETRY: although it broke, the item does not become a suspect */
    bool unlogged;  /* It is one of many repetitions, and raises no event. */
    bool expired;   /* it has expired */
    bool ordered;   /* by an operator */
    bool way_back;  /* nothing has failed, see mta_rerouting.is_way_back */
    /* RETRY: it stays ready ahead of the others, and is not counted. The connector may pause. */
    bool keeps_place;
    bool keeps_retries; /* with keeps_place: retries_in_place does not grow */
};
