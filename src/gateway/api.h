/* SPDX-License-Identifier: Apache-2.0 */
/* Questions to x400d, over one connection to its control socket. They need the right to view. */
#pragma once

#include "gateway/gateway.h"
#include "oraddr/oraddr.h"

/* Sets g->api. Call it after sandbox_start(), since it loads libraries. */
int api_open(struct gateway *g, struct why *why);
void api_free(struct api **api);

/* target: "/v1/status". X4_ESYNTAX: x400d finds fault with the question; X4_ENET. */
int api_get(struct api *api, const char *target, json_t **answer, struct why *why);

struct api_question {
    const struct or_address *recipient;
    const struct or_address *originator; /* NULL: delivery restrictions are not looked at */
    const char *connector;               /* over which the mail comes, or NULL */
    bool may_recall;                     /* an API_GOES_ON of the last second does for an answer */
};

enum api_prospect {
    API_GOES_ON,
    API_UNKNOWN,
    API_RESTRICTED,
    API_DISABLED,
    API_FULL,
    API_CIRCLE,
    API_EMPTY_LIST,
};

/* What would x400d do now with a message that allows the default recipient? An api_prospect, or
 * an error. */
int api_foresee(struct api *api, const struct api_question *question, struct why *why);
/* Has x400d taken a transfer with this MTS identifier, or local part of one? Appends its tracking
 * records of that to an array. X4_ENOTFOUND: no. */
int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why);
