/* SPDX-License-Identifier: Apache-2.0 */
/* Records that a remote MTA presented the correct name and password from an address that is not in
 * remote-hosts. The only record is a fixed failure text in the connector's inbound health record
 * (flow), which survives a restart and is shared with the other nodes. Released versions store and
 * read this text, so it must not be reworded. */
#pragma once

#include "mta/queue/flows.h"

#include <stdio.h>

#define UNLISTED_CALLER                                                                            \
    "its name and password were right, but remote-hosts did not list its address "

static inline void unlisted_caller_format(const struct io_addr *caller, char why[FLOW_WHY_SIZE])
{
    char address[IO_ADDR_TEXT];

    io_addr_print(caller, false, address);
    snprintf(why, FLOW_WHY_SIZE, UNLISTED_CALLER "%s", address);
}

/* Returns true if the last failure was a connection from an unlisted address, and stores that
 * address in *caller. */
static inline bool unlisted_caller_of(const struct mta_flow *in, struct io_addr *caller)
{
    return in->flow.failures && in->stage == MTA_STAGE_BIND &&
           slice_has_prefix(slice_str(in->flow.why), UNLISTED_CALLER) &&
           io_addr_parse(in->flow.why + strlen(UNLISTED_CALLER), 0, caller) == X4_OK;
}
