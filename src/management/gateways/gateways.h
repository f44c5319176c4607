/* SPDX-License-Identifier: Apache-2.0 */
/* Monitors the companion services (api/spec/side_programs.h): whether they are running, how mail
 * flows through them and, for a gateway, how its non-X.400 side responded to each message.
 *
 * The services send status reports (observations) with POST /v1/observations. watch.c, which should
 * be read first, stores them. state.c derives a gateway's state from its reports and from
 * connection tests, and faults.c lists its faults. records.c converts the reports to events and
 * tracking records, and describe.c generates the status texts. relay.c forwards the control
 * position's requests to an AFTN gateway. instances.c refuses a second copy of a service.
 *
 * Everything runs on the event loop. In a cluster, each node publishes its information about
 * gateways, so any node can answer for all of them. Routing avoids a gateway that reports a link on
 * probation. */
#pragma once

#include "base/service_fault.h"
#include "management/common/common.h"

/* Returns NULL if out of memory. Free the result with task_free(). */
struct gateways *gateways_new(struct control *c);

/* Returns the latest DropObservations for each mailbox that a companion service serves. Adds the
 * members "object", "program" and "unit", and "missed" if the service has stopped reporting. */
json_t *programs_agents(struct control *c);
/* Returns {object, host, text} for each refused copy of a service that is still running. */
json_t *programs_copies(struct control *c);
/* Returns the latest status report of each of this node's web consoles, with "missed" if the
 * console has stopped reporting. */
json_t *programs_consoles(struct control *c);
/* Returns the ListenAddresses of all running web consoles of this node. */
json_t *programs_console_addresses(const struct control *c);
/* Lets an operator dismiss the alert about a gateway's failed mail or missing reports. gateway is a
 * DN, or NULL to declare that the web consoles have been removed. object is that of the fault, or
 * NULL for the other side. Previously reported faults are then ignored unless they are reported
 * again, but the cases of an AFTN control position remain open. */
void programs_dismiss(struct control *c, const char *gateway, const char *object);

/* Returns a JSON array with elements of the API type Gateway. */
json_t *gateways_list(struct control *c);
/* Returns a JSON string with a sentence about the fault of the named gateway. */
json_t *gateways_fault_summary(const char *name, const struct service_fault *fault);
void gateways_metrics(struct control *c, struct admin_metrics *out);
/* Returns true if the connector leads to a gateway that is stopped or blocked. */
bool gateways_stop_mail(const struct control *c, const char *connector);
/* Like gateways_stop_mail(), but ignores faults that affect only inbound mail. */
bool gateways_cannot_send(struct control *c, const char *connector);
/* Returns true if the connector leads to a gateway. */
bool gateways_use_connector(const struct control *c, const char *connector);
/* If the connector leads to a gateway, adds the gateway's DN and fault to state (API type
 * Connector; may be NULL). P1 has only generic codes for "busy" and "try later", so their texts are
 * replaced by the reason that the gateway reported. */
void gateways_explain_connector(struct control *c, json_t *state);
/* Returns the gateway's own explanation of why the last transfer of an item failed, or NULL if the
 * item was not deferred by a gateway. mts_id may be NULL. */
json_t *gateways_explain_item(struct control *c, const struct mta_item *item, const char *mts_id);
/* Returns the object of the gateway's fault that explains symptoms at its connector, such as late
 * mail. Symptoms outlast their cause, so that fault may have ended. */
const char *gateways_blamed_object(struct control *c, const char *connector,
                                   enum fault_direction direction);
/* Returns true if the outbound faults of the connector's gateway have ended since that time. */
bool gateways_recovered_after(struct control *c, const char *connector, int64_t failed_ms);

/* Returns the name of the node that an AFTN gateway last reported to, or "". name is the gateway's
 * name or DN, and may be NULL if there is only one such gateway. */
const char *gateways_aftn_node(struct control *c, const char *name);
/* Returns true if dn, which may be NULL, names a gateway that has never reported its open cases. */
bool gateways_awaits_cases(struct control *c, const char *dn);
/* Returns true if the case for this distress message is closed, but the acknowledgement is not yet
 * committed. */
bool gateways_is_confirming(struct control *c, const char *mts_id);
/* Completes all pending AFTN gateway requests. Called when the API server shuts down. */
void gateways_end_requests(struct control *c);

/* Returns the "gateways" member that this node publishes to the cluster, or NULL if there is
 * nothing to publish. */
json_t *gateways_published(const struct control *c);
