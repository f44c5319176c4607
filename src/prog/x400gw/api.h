/* SPDX-License-Identifier: Apache-2.0 */
/* Questions to x400d, over one connection to its control socket. They need the right to view. */
#pragma once

#include "oraddr/oraddr.h"
#include "prog/x400gw/gateway.h"

/* Sets g->api. Call it after sandbox_start(), since it loads libraries. */
int api_open(struct gateway *g, struct why *why);
void api_free(struct api **api);

/* target: "/v1/status". X4_ESYNTAX: x400d finds fault with the question; X4_ENET. */
int api_get(struct api *api, const char *target, json_t **answer, struct why *why);
/* Is there a recipient or a route for mail that comes over this connector, which may be NULL?
 * X4_ENOTFOUND: no. */
int api_check_address(struct api *api, const struct or_address *address, const char *connector,
                      struct why *why);
/* Has x400d taken a transfer with this MTS identifier, or local part of one? Appends its tracking
 * records of that to an array. X4_ENOTFOUND: no. */
int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why);
