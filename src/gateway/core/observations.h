/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the status that a gateway reports to x400d for display to operators: events, counters,
 * whether the other (non-X.400) side is reachable, and that side's reply to each message.
 * gateway/observer.c sends the reports.
 *
 * Events are copied from the log, so a program only has to log them. Any thread may call these
 * functions. They never wait for x400d and never fail: entries that do not fit into the buffer are
 * counted as lost. */
#pragma once

#include "gateway/core/core.h"

/* Sets g->observations, unless the gateway runs without x400d's API. The log must be open, and must
 * be freed before the observations. */
int observations_open(struct gateway *g, struct why *why);
void observations_close(struct observations **observations);

enum reply_result { REPLY_PASSED, REPLY_DEFERRED, REPLY_REFUSED };

/* The outcome of a message from X.400 for some of its recipients. */
struct observed_reply {
    struct slice mts_id;
    enum reply_result result;
    const char *words; /* a whole clause: "the mail server says 450 greylisted" */
    /* O/R addresses in OR_TEXT_B format, or NULL; observe_reply() takes ownership */
    json_t *recipients;
};
/* Returns true if replies are currently reported to x400d. Otherwise the caller need not build
 * them. */
bool observations_are_wanted(const struct gateway *g);
void observe_reply(const struct gateway *g, struct observed_reply reply);
/* Records the result of an attempt to reach the non-X.400 side. `why` explains an error. X4_ENET
 * during an outbound blockage is reported as a fault of the links. */
void observe_other_side(const struct gateway *g, int error, const struct why *why);
/* Sets the explanation of why the link to the non-X.400 side is on probation (base/probation.h), or
 * NULL. From the next observe_other_side() on, it is reported whenever there is no other problem.
 */
void observe_probation(const struct gateway *g, const char *why);
/* Returns true if x400d receives our reports, and prefers other routes during a probation. */
bool observations_steer_routing(const struct gateway *g);
/* Records that a bind from the MTA was rejected because the non-X.400 side is unreachable. Returns
 * false if a bind has already been rejected for the same reason. */
bool observe_refusal(const struct gateway *g);

enum gateway_direction {
    GATEWAY_INBOUND,
    GATEWAY_OUTBOUND,
    GATEWAY_DIRECTIONS
}; /* the direction: into or out of X.400 */
enum flow_outcome {
    OBSERVED_SUCCESS,
    /* A message was deferred for a reason unrelated to the message or its recipients. */
    OBSERVED_FAILURE,
    /* An error that a sender may have caused. It triggers a self-test, but is not counted as a
     * failure. */
    OBSERVED_SUSPECT,
    OBSERVED_TEST_PASSED,
    OBSERVED_TEST_FAILED,
};
/* Records a result in the health record of one direction (base/flow.h). `why` is only used for
 * failures. */
void observe_flow(const struct gateway *g, enum gateway_direction direction,
                  enum flow_outcome result, const char *why);
/* Reports a known fault that stops some of a direction's mail, or its end if `why` is NULL. Other
 * messages may still succeed, so neither successes nor self-tests clear this fault. */
void observe_blockage(const struct gateway *g, enum gateway_direction direction, const char *why);
/* Records that the non-X.400 side did not accept a message, for a reason unrelated to the message
 * or its recipients. A self-test cannot detect this, so it is reported after several consecutive
 * messages. */
void observe_not_accepted(const struct gateway *g, struct slice mts_id, const char *why);
/* Records that the connection to the non-X.400 side failed during a transfer that began at the
 * clock_ms() value started_at. If that is repeated, even with the same message, the link is on
 * probation until a message succeeds. This is for gateways that keep no connection open. */
void observe_broken_transfer(const struct gateway *g, int64_t started_at, const char *why);

/* ---- for the observer ------------------------------------------------------------------------ */

/* Returns true if the non-X.400 side has not been contacted for so long that a connectivity check
 * is due. */
bool observations_need_check(struct observations *o);
/* Returns true if a self-test of this direction is due. Tests repeat while the direction is
 * failing. */
bool observations_need_test(struct observations *o, enum gateway_direction direction);
/* Applies x400d's response, which has the failures from before the gateway started, and the time at
 * which an operator dismissed the alert. */
void observations_apply_answer(struct observations *o, const json_t *answer);
/* Returns true if there are changes to report before the next heartbeat. */
bool observations_have_changed(struct observations *o);
/* Adds the members "counts", "flows" and "other-side" of the API's type ObservedGateway. */
void observations_describe(struct observations *o, json_t *gateway);
/* Removes the oldest events and replies, and returns them as {serial, events, replies, lost}. */
json_t *observations_take(struct observations *o);

enum mta_availability {
    MTA_AVAILABLE,
    /* x400d is down. Everything is buffered, except events that only report this outage. */
    MTA_UNREACHABLE,
    MTA_TOO_OLD, /* This release of x400d does not accept observations, so they are discarded. */
};
/* Any thread that gets no response from x400d sets MTA_UNREACHABLE before it logs the failure. Only
 * the observer thread sets the other values. */
void observations_set_availability(struct observations *o, enum mta_availability availability);
bool observations_mta_is_available(const struct observations *o);
