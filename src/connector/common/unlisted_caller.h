/* SPDX-License-Identifier: Apache-2.0 */
/* Records that a remote MTA presented the correct name and password from an address that is not in
 * remote-hosts. The address is kept in the connector's inbound health record (flow), which survives
 * a restart and is shared with the other nodes. */
#pragma once

#include "mta/queue/flows.h"

/* The stored notes of release 0.8 have the address only in this text, so do not reword it. */
#define UNLISTED_CALLER                                                                            \
    "its name and password were right, but remote-hosts did not list its address "

/* Returns true if the last failure was a connection from an unlisted address, and stores that
 * address in *caller. */
static inline bool unlisted_caller_of(const struct mta_flow *in, struct io_addr *caller)
{
    return in->flow.failures && io_addr_parse(in->unlisted_caller, 0, caller) == X4_OK;
}
