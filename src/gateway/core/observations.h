/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the status that a gateway reports to x400d for display to operators: events, counters,
 * its faults (health.h), and the non-X.400 side's reply to each message.
 * gateway/observer.c sends the reports.
 *
 * Events are copied from the log, so a program only has to log them. Any thread may call these
 * functions. They never wait for x400d and never fail: entries that do not fit into the buffer are
 * counted as lost. */
#pragma once

#include "gateway/core/health.h"

/* Sets g->observations and g->health, unless the gateway runs without x400d's API. The log must be
 * open, and must be freed before the observations. */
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
void observe_reply(const struct gateway *g, struct observed_reply reply);

/* ---- for the observer ------------------------------------------------------------------------ */

/* Returns true if there are changes to report before the next heartbeat. */
bool observations_have_changed(struct observations *o);
/* Adds the counts and the health to an ObservedGateway. */
void observations_describe(struct observations *o, json_t *gateway);
/* Removes the oldest events and replies, and returns them as {serial, events, replies, lost}. */
json_t *observations_take(struct observations *o);

enum mta_availability {
    MTA_AVAILABLE,
    /* x400d is down. Everything is buffered, except events that only report this outage. */
    MTA_UNREACHABLE,
};
/* Any thread that gets no response from x400d sets MTA_UNREACHABLE before it logs the failure. Only
 * the observer thread sets MTA_AVAILABLE. */
void observations_set_availability(struct observations *o, enum mta_availability availability);
bool observations_mta_is_available(const struct observations *o);
