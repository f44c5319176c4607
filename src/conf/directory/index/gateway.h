/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the gateways to Internet mail in the configuration, and shows how one would map an address.
 * Each version (snapshot) of the directory has an address map for each gateway, which is built from
 * the aliases and mappings below the gateway and may be used on any thread. */
#pragma once

#include "conf/directory/directory.h"
#include "internet/mixer/address/address.h"

/* Finds a gateway by name or DN. A NULL name selects the only gateway. Unless there is exactly one
 * match, returns NULL and writes the reason to `why`. */
const struct conf_object *conf_gateway_find(const struct directory *directory, const char *name,
                                            struct buf *why);
/* The address map of a gateway, which lives as long as the snapshot. */
const struct address_map *conf_gateway_map(const struct directory *directory,
                                           const struct conf_object *gateway);
/* Maps a sample Internet address. Routing the result shows which connector leads to the gateway. */
int conf_gateway_sample_address(const struct directory *directory,
                                const struct conf_object *gateway, struct arena *arena,
                                struct or_address *out);
/* Finds the gateway that has a synced alias for this O/R address and can deliver to the alias's
 * Internet address. *out is NULL if there is none. X4_OK, X4_ENOMEM. */
int conf_gateway_of_synced_alias(const struct directory *directory,
                                 const struct or_address *address, struct arena *arena,
                                 const struct conf_object **out);
/* Returns X4_OK if anyone may send to this recipient, X4_EDENIED if relay-from restricts the
 * senders, or X4_ENOMEM. */
int conf_gateway_check_open(const struct directory *directory, const struct conf_object *gateway,
                            const struct or_address *recipient, struct arena *arena);
/* Checks whether an address is one that a gateway of this directory gives to unverified Internet
 * senders. If so, sets *depth to the level (see route_space_traits) that an address space must
 * restrict to set such senders apart from X.400 users. Otherwise sets it to 0. X4_OK, X4_ENOMEM. */
int conf_internet_sender_depth(const struct directory *directory, const struct or_address *address,
                               struct arena *arena, unsigned *depth);

/* Describes how an Internet or O/R address is mapped as originator, in a heading and as recipient,
 * and how each result maps back. *out is the API's GatewayMap. Returns X4_OK, X4_ENOMEM, or
 * X4_ESYNTAX (with the reason in `why`) if the text is neither an address nor a recipient's
 * name. */
int conf_gateway_explain(const struct directory *directory, const struct conf_object *gateway,
                         const char *address, json_t **out, struct buf *why);
