/* SPDX-License-Identifier: Apache-2.0 */
/* A gateway's questions to x400d. All threads share one connection to its control socket, on which
 * the gateway needs the right to view. */
#pragma once

#include "gateway/core/core.h"
#include "oraddr/oraddr.h"

/* Sets g->api. It loads libraries, so call it after sandbox_start(). */
int api_open(struct gateway *g, struct why *why);
void api_free(struct api **api);

/* Gets a target such as "/v1/status". Returns X4_ESYNTAX if x400d finds fault with the question,
 * and X4_ENET if there is no usable answer. */
int api_get(struct api *api, const char *target, json_t **answer, struct why *why);

struct api_question {
    const struct or_address *recipient;
    const struct or_address *originator; /* With NULL, delivery restrictions are ignored. */
    const char *connector;               /* over which the message comes, or NULL */
    bool may_recall;                     /* An API_GOES_ON of the last second is answer enough. */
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

/* Asks what x400d would do now with a message that allows the default recipient. Returns an enum
 * api_prospect, or an error. */
int api_preview_route(struct api *api, const struct api_question *question, struct why *why);
/* Asks whether x400d has taken a transfer with this MTS identifier, or with this local part of one.
 * Appends its tracking records of that to an array, or returns X4_ENOTFOUND. */
int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why);
