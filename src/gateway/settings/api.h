/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a gateway ask x400d for configuration objects, whether it could deliver to a recipient, and
 * whether it has received a message. All threads share one connection to x400d's control socket.
 * x400d refuses a gateway's user every request that api/spec/side_programs.c does not list. */
#pragma once

#include "gateway/core/core.h"
#include "oraddr/oraddr.h"

/* Sets g->api. It loads libraries, so call it after sandbox_start(). */
int api_open(struct gateway *g, struct why *why);
void api_free(struct api **api);

/* Gets a target such as "/v1/status". Returns X4_ESYNTAX if x400d finds fault with the question,
 * and X4_ENET if there is no usable answer. */
int api_get(struct api *api, const char *target, json_t **answer, struct why *why);
/* Returns the answer about one object of the configuration, or NULL after any error. */
json_t *api_get_object(struct api *api, const char *dn);

struct api_question {
    const struct or_address *recipient;
    const struct or_address *originator; /* With NULL, delivery restrictions are ignored. */
    const char *connector;               /* over which the message comes, or NULL */
    /* An answer API_GOES_ON that is at most a second old may be reused. */
    bool may_recall;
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

/* Asks what x400d would do now with a message for this recipient, assuming that the message may be
 * redirected to the default recipient. Returns an enum api_prospect, or an error. */
int api_preview_route(struct api *api, const struct api_question *question, struct why *why);
/* Asks whether a mailbox or a list of x400d has this address. */
int api_is_local(struct api *api, const struct or_address *address, bool *is_local,
                 struct why *why);
/* Asks whether x400d has taken a transfer with this MTS identifier, or with this local part of one.
 * Appends the tracking records of those arrivals to the array, or returns X4_ENOTFOUND. */
int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why);
/* Has x400d returned or deleted this message since that time, and has no copy left for that
 * connector (NULL: for any)? It is false after an error. */
bool api_has_given_up(struct api *api, const char *connector, struct slice mts_id,
                      int64_t since_ms);
