/* SPDX-License-Identifier: Apache-2.0 */
/* Gateways to Internet mail, with the aliases and mappings below them. A snapshot of the directory
 * has the address map of each, ready for any thread. */
#pragma once

#include "conf/directory/directory.h"
#include "mixer/address/address.h"

/* Finds a gateway by its name or DN, or with NULL the only one. If not exactly one fits, returns
 * NULL and writes the reason to why. */
const struct conf_object *conf_gateway_find(const struct directory *directory, const char *name,
                                            struct buf *why);
/* The address map of a gateway, which lives as long as the snapshot. */
const struct address_map *conf_gateway_map(const struct directory *directory,
                                           const struct conf_object *gateway);

/* What becomes of an Internet or O/R address in each role, and on its way back: a GatewayMap of the
 * API. X4_ESYNTAX: it is neither, and why says why. X4_ENOMEM. */
int conf_gateway_explain(const struct directory *directory, const struct conf_object *gateway,
                         const char *address, json_t **out, struct buf *why);
