/* SPDX-License-Identifier: Apache-2.0 */
/* A partner that has given its name and password, but from an address that is not in remote-hosts.
 * The reason in its incoming flow says so in fixed words. That is the only record of it, and like
 * the flow it outlasts a restart and reaches the other nodes. */
#pragma once

#include "mta/queue/flows.h"

#include <stdio.h>

#define UNLISTED_CALLER                                                                            \
    "its name and password were right, but remote-hosts did not list its address "

static inline void unlisted_caller_say(const struct io_addr *caller, char why[FLOW_WHY_SIZE])
{
    char address[IO_ADDR_TEXT];

    io_addr_print(caller, false, address);
    snprintf(why, FLOW_WHY_SIZE, UNLISTED_CALLER "%s", address);
}

/* Whether the last failure of the flow was such a call, and from where it came. */
static inline bool unlisted_caller_of(const struct mta_flow *in, struct io_addr *caller)
{
    return in->flow.failures && in->stage == MTA_STAGE_BIND &&
           slice_has_prefix(slice_str(in->flow.why), UNLISTED_CALLER) &&
           io_addr_parse(in->flow.why + strlen(UNLISTED_CALLER), 0, caller) == X4_OK;
}
