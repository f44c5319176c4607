/* SPDX-License-Identifier: Apache-2.0 */
/* A gateway's client for the x400d API. It fetches configuration objects, and queries whether x400d
 * could deliver to a recipient or has received a message. All threads share one connection to the
 * control socket. A gateway's account may only make the requests that api/spec/side_programs.c
 * lists. */
#pragma once

#include "gateway/core/core.h"
#include "oraddr/oraddr.h"

/* Sets g->api. It loads libraries, so call it after sandbox_start(). */
int api_open(struct gateway *g, struct why *why);
void api_free(struct api **api);

/* Sends a GET request for a target such as "/v1/status". Returns X4_ESYNTAX if x400d rejects the
 * request as invalid, and X4_ENET if there is no usable response. */
int api_get(struct api *api, const char *target, json_t **answer, struct why *why);
/* Fetches one configuration object. Returns the API response, or NULL after any error. */
json_t *api_get_object(struct api *api, const char *dn);

struct api_question {
    const struct or_address *recipient;
    const struct or_address *originator; /* With NULL, delivery restrictions are ignored. */
    const char *connector;               /* the inbound connector, or NULL */
    /* Allow a cached API_DELIVERABLE result that is at most one second old. */
    bool may_recall;
};

struct api_ats_message {
    struct slice priority;
    size_t size;
};

enum api_route_outcome {
    API_DELIVERABLE,
    API_UNKNOWN,
    API_RESTRICTED,
    API_DISABLED,
    API_FULL,
    API_MAIL_LOOP,
    API_EMPTY_LIST,
};

/* Asks what x400d would do now with a message for this recipient, assuming that the message may be
 * redirected to the default recipient. Returns an enum api_route_outcome, or an error. */
int api_preview_route(struct api *api, const struct api_question *question, struct why *why);
/* Asks how x400d would route an ATS message with this priority indicator and content size. The
 * answer is the API's type RouteAnswer. */
int api_route_ats_message(struct api *api, const struct api_question *question,
                          struct api_ats_message message, json_t **answer);
/* Asks whether a mailbox or a list of x400d has this address. */
int api_is_local(struct api *api, const struct or_address *address, bool *is_local,
                 struct why *why);
/* Checks whether x400d has accepted a message with this MTS identifier or local identifier. Appends
 * the tracking records of its arrivals to the array, or returns X4_ENOTFOUND. */
int api_find_arrival(struct api *api, struct slice id, json_t *arrivals, struct why *why);
/* Returns true if x400d has delivered this message to a mailbox. Returns false after an error. */
bool api_has_delivered(struct api *api, struct slice mts_id);
/* Returns true if x400d has bounced or deleted this message since since_ms, and has no copy queued
 * for the connector (NULL means any connector). Returns false after an error. */
bool api_has_given_up(struct api *api, const char *connector, struct slice mts_id,
                      int64_t since_ms);
