/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether a connector's peer may use a sender address. */
#pragma once

#include "mta/config/next_hop.h"
#include "mta/work/work.h"

/* Returns NULL if this sender is allowed on the connector. Otherwise returns the owner of the
 * address: our server, another connector, or this connector if the address is merely missing from
 * its originators. Sets work->error if out of memory. */
const struct conf_object *mta_name_owner(struct mta_work *work, const struct conf_object *connector,
                                         const struct or_name *name);

/* Returns the local mailbox or list that has this address or a similar one (lookalike.h), or NULL.
 */
const struct conf_object *mta_local_sender(struct mta_work *work, const struct or_name *name);
/* Returns true if the connector leads to an Internet, AFTN or SWIM gateway of ours. */
bool mta_is_own_gateway(struct mta_work *work, const struct conf_object *connector);

#define MTA_ORIGINATOR_REFUSED "the sending MTA is not allowed to use this originator address"
#define MTA_ORIGINATOR_IS_LOCAL                                                                    \
    "spoofed sender: the originator is a local address, but the message was not sent from here"

/* Returns true if mail with any spoofed originator is refused, and not only that with a local one.
 */
bool mta_connector_refuses_spoofing(const struct conf_object *connector);
/* All tests together, for a hypothetical new message that arrives on the connector with this DN.
 * Sets *why to one of the texts above, or to NULL if the originator passes. X4_ENOMEM. */
int mta_connector_refuses_originator(struct mta *mta, const char *dn,
                                     const struct mts_envelope *envelope, const char **why);

/* Applies an Internet gateway's relay-from to a spoofed sender, which the gateway itself cannot
 * recognize. Returns X4_EDENIED if the next hop is such a gateway and the recipient is not open to
 * all senders. May fail with X4_ENOMEM. */
int mta_check_spoofed_relay(struct mta *mta, const struct mta_next_hop *hop,
                            const struct or_address *to);
