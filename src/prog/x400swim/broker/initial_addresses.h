/* SPDX-License-Identifier: Apache-2.0 */
/* A gateway without default-kind may date from release 0.5. Its existing addresses get no kind,
 * because a kind could stop their mail, but addresses that are added later do. To distinguish
 * them, the gateway records its initial addresses. The record is in the state and not in the
 * configuration, which nodes and gateways of release 0.5 must still be able to read. */
#pragma once

#include "conf/directory/directory.h"
#include "gateway/state/state.h"

/* Records the gateway's addresses, unless it has a default-kind or there is already a record. A
 * failure is only logged, because without a record no address counts as added. */
void initial_addresses_record(struct state *state, const struct conf_object *gateway);
/* Sets *is_added if there is a record, and the address is not in it. */
int initial_addresses_compare(struct state *state, const char *address, bool *is_added);
