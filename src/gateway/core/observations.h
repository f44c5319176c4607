/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what a gateway has to tell x400d, so that operators see it there: its events, what the
 * other side has replied to each message, its counts, and whether the other side can be reached.
 * gateway/observer.c sends it.
 *
 * Events are taken from the log, so a program only has to raise them. Any thread may call these
 * functions. They never wait for x400d and never fail: what finds no room is counted as lost. */
#pragma once

#include "gateway/core/core.h"

/* Sets g->observations, unless the gateway has no x400d to tell. The log must be open, and must be
 * freed before the observations are. */
int observations_open(struct gateway *g, struct why *why);
void observations_close(struct observations **observations);

enum reply_result { REPLY_PASSED, REPLY_DEFERRED, REPLY_REFUSED };

/* What has become of a message from X.400 for some of its recipients. */
struct observed_reply {
    struct slice mts_id;
    enum reply_result result;
    const char *words;  /* a whole clause: "the mail server says 450 greylisted" */
    json_t *recipients; /* O/R addresses in the form OR_TEXT_B, or NULL; it is taken over */
};
/* Whether replies would be told at present. If not, there is no need to put them together. */
bool observations_are_wanted(const struct gateway *g);
void observe_reply(const struct gateway *g, struct observed_reply reply);
/* Notes the result of an attempt to reach the other side. problem is NULL if it has succeeded. */
void observe_other_side(const struct gateway *g, const char *problem);
/* Notes that the MTA's call is refused for that problem. Returns false if it is known to have been
 * refused for it before. */
bool observe_refusal(const struct gateway *g);

enum gateway_way { WAY_IN, WAY_OUT, WAYS }; /* into X.400, and out of it */
enum way_result {
    WAY_PASSED,
    WAY_FAILED, /* A message has to wait, through no fault of its own or of its recipients. */
    /* Something has gone wrong that a sender may have brought about. It only has the way tested. */
    WAY_SUSPECT,
    WAY_TEST_PASSED,
    WAY_TEST_FAILED,
};
/* Notes a result in the flow of that way (base/flow.h). why is read only after a failure. */
void observe_way(const struct gateway *g, enum gateway_way way, enum way_result result,
                 const char *why);
/* The other side has not taken a message from X.400, and blames neither it nor its recipients. No
 * test can show that, so it counts once several messages in a row have fared alike. */
void observe_untaken(const struct gateway *g, struct slice mts_id, const char *why);

/* ---- for the observer ------------------------------------------------------------------------ */

/* Whether the other side has gone untried for so long that it should be tried without a message. */
bool observations_need_check(struct observations *o);
/* Whether the way should be tested now, which it is for as long as it fails. */
bool observations_need_test(struct observations *o, enum gateway_way way);
/* Takes from x400d's answer the failures from before our start, and a person's dismissal. */
void observations_adopt_flows(struct observations *o, const json_t *answer);
/* Whether something should be told before the next heartbeat. */
bool observations_have_changed(struct observations *o);
/* Adds the members "counts", "flows" and "other-side" of the API's type ObservedGateway. */
void observations_describe(struct observations *o, json_t *gateway);
/* Takes the oldest events and replies out, as {serial, events, replies, lost}. */
json_t *observations_take(struct observations *o);

enum mta_audience {
    MTA_LISTENS,
    MTA_IS_AWAY, /* All is kept for its return, except events that only say that it was away. */
    MTA_IS_DEAF, /* It is of a release that takes no observations, so nothing is kept. */
};
/* Whichever thread gets no answer from x400d sets MTA_IS_AWAY, before it logs that. Only the
 * observer sets the others. */
void observations_set_audience(struct observations *o, enum mta_audience audience);
bool observations_are_heard(const struct observations *o);
