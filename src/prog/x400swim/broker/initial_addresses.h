/* SPDX-License-Identifier: Apache-2.0 */
/* Up to release 0.8, a gateway without default-kind recorded its first addresses, and asked
 * the broker for a kind only for addresses that were added later. The upgrade gives such a gateway
 * default-kind=unspecified, but only this record shows which addresses had a kind. A broker could
 * discard their mail if they lost it, so an existing record still applies. No new one is made. */
#pragma once

#include "conf/directory/directory.h"
#include "gateway/state/state.h"

/* Ends the record once the gateway has default-kind=queue. */
void initial_addresses_retire(struct state *state, const struct conf_object *gateway);
/* Sets *is_added if there is a record, and the address is not in it. */
int initial_addresses_compare(struct state *state, const char *address, bool *is_added);
