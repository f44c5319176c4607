/* SPDX-License-Identifier: Apache-2.0 */
/* What x400d knows of its gateways, which are programs of their own: whether they run, what they
 * have refused, and what their other side has said about each message.
 *
 * A gateway tells this with POST /v1/observations (gateway/observer.c). watch.c keeps its state,
 * and calls a gateway that says nothing, because it may be of release 0.2.0 or on another machine.
 * records.c turns its observations into events and tracking records, and describe.c puts the state
 * into words. relay.c passes the requests of the control position to an AFTN gateway. Read watch.c
 * first.
 *
 * All is on the event loop, and only trouble is stored (remembered.c). In a cluster each node
 * publishes what it has learned itself, so every node can answer for all gateways. Nothing here
 * decides about mail. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct gateways *gateways_new(struct control *c);
/* Answers a gateway's POST /v1/observations. */
void gateways_observe(struct control *c, const json_t *body, struct admin_reply *reply);

/* Returns a list of the API's type Gateway. */
json_t *gateways_list(struct control *c);
void gateways_metrics(struct control *c, struct admin_metrics *out);
/* Whether the connector leads to a gateway that is stopped or blocked. */
bool gateways_stop_mail(const struct control *c, const char *connector);
/* If a Connector of the API leads to a gateway, adds the gateway's DN and its trouble. P1 has only
 * codes for "busy" and "not now", so the texts for those are replaced by the gateway's own words.
 * state may be NULL. */
void gateways_explain_connector(struct control *c, json_t *state);
/* Likewise for the reason why a message waits for this connector. Returns NULL if there are no
 * better words. mts_id may be NULL. */
json_t *gateways_explain_item(struct control *c, const char *connector, const char *mts_id,
                              struct slice reason);
/* Whether a text of the MTA stands for RTSE's exception, by which a gateway puts a message off. */
bool gateways_is_exception(struct slice text);

/* Returns the name of the node that has last heard an AFTN gateway, or "". name is its name or DN,
 * or NULL for the only one. */
const char *gateways_aftn_node(struct control *c, const char *name);
/* Whether the case of this distress message is closed, and the store is about to learn of it. */
bool gateways_is_confirming(struct control *c, const char *mts_id);
/* Answers all that waits for an AFTN gateway, because the API closes. */
void gateways_end_requests(struct control *c);

/* What this node adds to its row in a cluster, as the member "gateways"; NULL if it is nothing. */
json_t *gateways_published(const struct control *c);
