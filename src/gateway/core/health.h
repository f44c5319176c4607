/* SPDX-License-Identifier: Apache-2.0 */
/* Derives a gateway's list of faults from the results of its self-tests and of its mail.
 *
 * Each check tests one thing that mail needs, and is repeated while it fails, so recovery is
 * detected even without traffic. If messages keep failing although all checks pass, only a
 * successful message or an operator can end that fault. Any thread may call these functions. They
 * do nothing if the gateway runs without x400d's API. */
#pragma once

#include "gateway/core/core.h"

/* Returns NULL if out of memory. */
struct gateway_health *health_new(void);
void health_free(struct gateway_health **health);

enum gateway_check {
    CHECK_OTHER_SIDE, /* The non-X.400 side is ready for mail. */
    CHECK_RESOURCES,  /* The state directory and the program's own resources work. */
    CHECK_SOCKETS,    /* The non-X.400 side can connect to the gateway. */
    CHECK_MTA,        /* The gateway can open an association to x400d. */
    GATEWAY_CHECKS
};

/* Records the result of a check, or of an operation that amounts to one. `why` explains an error.
 */
void observe_check(const struct gateway *g, enum gateway_check check, int error,
                   const struct why *why);
void observe_success(const struct gateway *g, enum fault_direction direction);
/* Records that a message was deferred for a reason unrelated to the message or its recipients. */
void observe_failure(const struct gateway *g, enum fault_direction direction, const char *text);
/* Starts the checks of a direction after an error that a sender may have caused. */
void observe_suspicion(const struct gateway *g, enum fault_direction direction);
/* Records that the non-X.400 side did not accept a message, for a reason unrelated to the message
 * or its recipients. This is a fault after several consecutive messages. */
void observe_not_accepted(const struct gateway *g, struct slice mts_id, const struct why *why);
/* Records that the connection to the non-X.400 side failed during a transfer that began at the
 * clock_ms() value started_at. If that is repeated, even with the same message, the link is on
 * probation until a message succeeds. This is for gateways that keep no connection open. */
void observe_broken_transfer(const struct gateway *g, int64_t started_at, const char *text);
/* Replaces the list of ServiceFault for the links that the program watches itself, and takes
 * ownership of the list. During a probation (base/probation.h), x400d prefers other routes. */
void observe_links(const struct gateway *g, json_t *faults, bool is_on_probation);
/* Records the name of the standby server that is in use on the non-X.400 side, or NULL if none is.
 */
void observe_standby(const struct gateway *g, const char *name);
/* Records that a bind from the MTA was rejected because CHECK_OTHER_SIDE has failed. Returns false
 * if a bind has already been rejected for the same cause. */
bool observe_refusal(const struct gateway *g);

/* ---- for the observer ------------------------------------------------------------------------ */

bool health_is_check_due(struct gateway_health *h, enum gateway_check check);
/* Failures to pass mail to x400d are not the gateway's fault while x400d is down. */
void health_set_mta_down(struct gateway_health *h, bool is_down);
/* Applies x400d's response to a report. It has the faults from before the gateway started, and the
 * time at which an operator dismissed an alert. */
void health_apply_answer(struct gateway_health *h, const json_t *answer);
/* Returns true if x400d receives our reports, and prefers other routes during a probation. */
bool health_steers_routing(const struct gateway *g);
/* Returns true if there are changes to report before the next heartbeat. */
bool health_has_changed(struct gateway_health *h);
/* Adds "faults", and the members that are derived from it, to an ObservedGateway. */
void health_describe(struct gateway_health *h, json_t *gateway);
