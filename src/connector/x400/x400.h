/* SPDX-License-Identifier: Apache-2.0 */
/* The X.400 kind of connector: P1 over RTSE and TCP/IP, to and from other MTAs.
 *
 * x400.c has its row of the table of kinds, which is the only way in from outside. dispatch.c opens
 * associations while a queue holds something, and assoc.c hands the events of each association to
 * the rooms below. From the lowest up these are profile/ (what is configured), retry/ (when to
 * try again), state/ (the records), calling/ (whether and where to call), security/ (certificates),
 * transfer/ (messages) and bind/ (who the peer is). It all runs on the event loop. */
#pragma once

#include "connector/x400/bind/bind.h"

extern const struct connector_kind x400_kind;

/* Connects to the address of a struct x400_attempt. Failures go to x400_connector_failed(). */
void x400_assoc_call(struct x400_connector *c, unsigned address, bool urgent);
/* Starts the TCP connection to the address a->host_at, from the connector's source address. The
 * peer must have at least one address. */
int x400_assoc_connect(struct x400_assoc *a, struct x400_connector *c, uint32_t timeout_ms);
/* Turns an extra attempt whose TCP connection is established into an association, and binds. */
void x400_assoc_adopt(struct x400_assoc *a, struct x400_connector *c);
/* Call this when a regular attempt has begun. Extra attempts follow if it hangs or fails. */
void x400_extra_attempts_begin(struct x400_connector *c);
/* Abandons any extra attempt that has not bound yet. */
void x400_extra_attempts_give_way(struct x400_connector *c);
/* When the next timeout of the association expires; INT64_MAX: none is running. */
int64_t x400_timeouts_next(const struct x400_assoc *a);
/* Acts on a timeout that has expired. */
void x400_timeouts_check(struct x400_assoc *a);
/* Times the connector's distress messages, and diverts them when they are stuck. */
void x400_watch_distress(struct x400_connector *c);
/* Returns how long a distress message waits for an association that makes no progress. */
int64_t x400_stall_ms(const struct x400_connector *c);
/* Returns true if an unresponsive association may be given up early, to try another address. */
bool x400_distress_may_skip_address(const struct x400_connector *c);
/* Ends an association that prevents a distress message from getting one of its own. */
void x400_distress_make_room(struct x400_connector *c);
int x400_node_init(struct x400 *x); /* X4_ENOMEM */
void x400_node_free(struct x400 *x);
/* Ends all tests that are under way. */
void x400_pings_free(struct x400 *x);

/* ---- operations of struct connector_kind ----------------------------------------------------- */

/* assoc.c */
bool x400_assoc_incoming(void *state, struct connector_stack *stack, struct io_conn *conn,
                         const struct io_addr *remote, const struct io_addr *local);
/* dispatch.c */
void x400_dispatch(struct connector *base);
enum mta_activation x400_connector_activation(struct connector *base);
int x400_open_now(struct connector *base);
/* cluster_node.c */
void x400_node_changed(void *state);
bool x400_uses_address(const void *state, const struct io_addr *address);
void x400_leave_address(void *state, const struct io_addr *address);
enum mta_associations x400_open_associations(void *connector);
/* ping.c */
int x400_ping(void *state, const struct connector_ping *request);
void x400_list_pings(const void *state, json_t *list);
/* view.c */
void x400_figures(struct connector *base, struct connector_figures *figures);
void x400_view(struct connector *base, struct connector_view *view);
void x400_list_associations(const void *state, json_t *list);
void x400_list_host_names(const struct connector *base, json_t *list);
