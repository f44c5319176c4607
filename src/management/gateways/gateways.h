/* SPDX-License-Identifier: Apache-2.0 */
/* What x400d knows of its side programs (api/spec/side_programs.h): whether they run, how mail
 * flows through them, and of a gateway also what its other side has said about each message.
 *
 * They tell this with POST /v1/observations, and watch.c, to be read first, keeps it. A gateway can
 * also be called, so state.c works its state out from both. records.c turns its observations into
 * events and tracking records, and describe.c puts the state into words. relay.c passes the
 * requests of the control position to an AFTN gateway.
 *
 * All is on the event loop. In a cluster each node publishes what it has learned of gateways, so
 * every node can answer for all of them. Nothing here decides about mail. */
#pragma once

#include "management/common/common.h"

/* It is a task, which task_free() ends. NULL: out of memory. */
struct gateways *gateways_new(struct control *c);

/* Returns the last DropObservations about each mailbox that a side program serves. They also have
 * "object", "program", "unit", and "missed" if the program is silent. */
json_t *programs_agents(struct control *c);
/* Returns the last observations of this node's consoles, likewise with "missed". */
json_t *programs_consoles(struct control *c);
/* A person ends the alarm about the failed mail of the gateway with this DN, or says that it is
 * meant to be silent, or with NULL that the consoles are gone. What they have said then counts no
 * more, unless they say it again. Only the cases of a control position stay open. */
void programs_dismiss(struct control *c, const char *gateway);

/* Returns a list of the API's type Gateway. */
json_t *gateways_list(struct control *c);
void gateways_metrics(struct control *c, struct admin_metrics *out);
/* Whether the connector leads to a gateway that is stopped or blocked. */
bool gateways_stop_mail(const struct control *c, const char *connector);
/* Whether the connector leads to a gateway. */
bool gateways_use_connector(const struct control *c, const char *connector);
/* If a Connector of the API leads to a gateway, adds the gateway's DN and its fault. P1 has only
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
/* Whether the DN, which may be NULL, is that of a gateway that has never told us its cases. */
bool gateways_awaits_cases(struct control *c, const char *dn);
/* Whether the case of this distress message is closed, and the store is about to learn of it. */
bool gateways_is_confirming(struct control *c, const char *mts_id);
/* Answers all that waits for an AFTN gateway, because the API closes. */
void gateways_end_requests(struct control *c);

/* What this node adds to its row in a cluster, as the member "gateways"; NULL if it is nothing. */
json_t *gateways_published(const struct control *c);
