/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a connector may connect to its peer, and between which addresses. This covers the
 * schedule, resolution of the peer's host names, the source address, and connections made only to
 * collect mail. The module also handles failed attempts, passes events on to ../retry/retry.h, and
 * computes for the guard how many inbound connections to expect from an address. It opens no
 * connections itself: ../dispatch.c consults it before each attempt, and the neighbouring modules
 * report the outcome of connections and transfers. All code runs on the event loop. Read attempts.c
 * first.
 *
 * Times are monotonic unless noted otherwise; INT64_MAX means never. */
#pragma once

#include "connector/x400/calling/outage.h"
#include "connector/x400/state/state.h"

/* ---- attempts.c ------------------------------------------------------------------------------ */

/* Returns true if the connector's attributes and the node's state allow connecting now. */
bool x400_may_open(struct x400_connector *c);
/* Returns true if only the time of day prevents opening associations. */
bool x400_off_hours(struct x400_connector *c);
/* Returns the next time at which the connector's schedule starts or stops allowing connections. */
int64_t x400_hours_change(struct x400_connector *c);
/* Returns true if the connector has an open association over which we can send. */
bool x400_has_open(const struct x400_connector *c);
/* These count the known, usable addresses of all remote hosts, and return the nth address, or NULL
 * if n is out of range. */
unsigned x400_address_count(const struct x400_profile *p);
const struct io_addr *x400_address_at(const struct x400_profile *p, unsigned n);
/* Returns the connector's first outbound association in this state, or NULL. */
struct x400_assoc *x400_find_outbound(const struct x400_connector *c, enum x400_state state);
/* Describes the connector's situation for the functions of ../retry/retry.h. */
struct x400_retry_input x400_situation(const struct x400_connector *c);
/* These call x400_retry_note(), x400_retry_next() and x400_retry_take() for the connector. */
void x400_note_event(struct x400_connector *c, enum x400_retry_event event);
struct x400_attempt x400_next_attempt(const struct x400_connector *c, enum x400_attempt_kind kind);
bool x400_take_attempt(struct x400_connector *c, enum x400_attempt_kind kind);
/* Returns true if the time of the next regular attempt has not come yet. */
bool x400_is_delayed(const struct x400_connector *c);
/* Sets the connector's timer, replacing a pending connector_kick(). Returns false if there is
 * nothing to wait for, except the next collection or a planned pause. */
bool x400_set_wake_up(struct x400_connector *c);
/* Returns true if a failed attempt should be logged. A busy AFTN or SWIM gateway, whose other side
 * is down, is retried until it accepts, and is logged only every ten minutes.
 * Extra attempts for a distress message are not logged. */
bool x400_failure_is_new(const struct x400_connector *c, enum x400_cause cause);
/* Handles a failure to open an association. a is NULL if no connection was attempted. */
void x400_connector_failed(struct x400_connector *c, const struct x400_assoc *a,
                           struct x400_failure failure);

/* An open association was lost because the peer's TCP no longer answers. On an air traffic link,
 * this counts as a failed connection for the alerts. */
void x400_link_has_died(const struct x400_assoc *a);

/* Makes the next connection go to another of the peer's addresses than this association's. */
void x400_prefer_next_address(struct x400_connector *c, const struct x400_assoc *a);

/* ---- probation.c ----------------------------------------------------------------------------- */

bool x400_is_on_probation(const struct x400_connector *c);
/* An AFTN gateway holds and then defers a transfer while its circuit is slow or on probation. That
 * is not the message's fault, however often it happens. */
bool x400_has_waited_for_circuit(const struct x400_assoc *a);
/* An AFTN gateway on probation sends a distress message at once, but aborts its transfers until it
 * can confirm the message. These aborts must not delay the next distress message. */
bool x400_awaits_end_of_probation(const struct x400_assoc *a);
/* Sets the members of *failed that keep the probation of a gateway from counting against the item
 * that is being sent, or from filling the log. */
void x400_allow_for_probation(const struct x400_assoc *a, struct mta_failed *failed);
/* Returns true if the item's current or next transfer is one of many such retries that are not
 * logged. */
bool x400_is_unlogged_retry(const struct x400_connector *c, const struct mta_item *item);
/* Informs routing that the peer accepts connections. The link then counts as working, unless it is
 * on probation. */
void x400_link_is_reachable(struct x400_connector *c);
/* Lets an old probation lapse, and informs routing if a probation has begun or ended. */
void x400_follow_probation(struct x400_connector *c);
/* Counts an association that was lost during an outbound transfer without progress. */
void x400_count_lost_association(const struct x400_assoc *a, const char *why);
/* Handles the abort of a bound association that was not sending. is_orderly means that one of the
 * two MTAs ended it on purpose. */
void x400_idle_association_lost(const struct x400_assoc *a, bool is_orderly, const char *why);
/* Returns true if an association that lasts for PROBATION_MS would end a probation. */
bool x400_needs_idle_test(const struct x400_connector *c);
/* Returns the time until which this association has to last. */
int64_t x400_idle_test_end(const struct x400_assoc *a);
/* Ends the probation if this association has passed that test. */
void x400_association_has_lasted(const struct x400_assoc *a);

/* ---- remote_hosts.c -------------------------------------------------------------------------- */

int x400_hosts_init(struct x400 *x); /* X4_ENOMEM */
/* Resolves any new host names after a configuration change. */
void x400_hosts_configure(struct x400_connector *c);
/* A connection has failed, so the addresses may be outdated. Looks them up again, unless that was
 * done within fresh_ms. */
void x400_hosts_refresh(struct x400_connector *c, int64_t fresh_ms);
enum { X400_HOSTS_FRESH_MS = 5000 };
/* Cancels the connector's pending host name lookups. */
void x400_hosts_cancel(struct x400_connector *c);
/* Returns how many associations a remote address can be expected to open: the sum of the limits
 * of the connectors that list it, or another address of its network (io_addr_network()). Returns 0
 * if no connector lists the address itself. Host names are then looked up again, because it may be
 * the new address of a peer that is configured by name. */
unsigned x400_call_expected(struct x400 *x, const struct io_addr *remote);

/* ---- source_address.c ------------------------------------------------------------------------ */

/* Sets *out to the connector's local-address, or else to the stack's local-addresses. Returns their
 * number. */
unsigned x400_configured_sources(const struct x400 *x, const struct x400_profile *p,
                                 const struct io_addr **out);
/* Records that the partner has accepted a connection from this address. */
void x400_source_was_accepted(struct x400_connector *c, const struct io_addr *source);
/* Finds the address from which the partner has accepted us while the connector had no other. */
bool x400_find_sole_source(const struct x400 *x, const struct x400_profile *p, struct io_addr *out);
/* Returns that address if it is among the stack's local-addresses, or else NULL. The connector then
 * keeps it, whichever addresses are added to the stack and in whatever order. */
const struct io_addr *x400_kept_source(const struct x400 *x, const struct x400_profile *p);
/* Returns true if this node of a cluster has a configured address, and is not releasing it. */
bool x400_node_has_address(const struct x400 *x, const struct io_addr *address);
/* Removes local-address or the kept source from the profile of a test, and returns true, if this
 * node of a cluster lacks that address. A draft has no queue that would lead its test to the right
 * node. */
bool x400_drop_absent_source(struct x400 *x, struct x400_profile *p);
/* Determines which of the configured source addresses this node has now, and notifies the other
 * nodes. */
void x400_sources_update(struct x400 *x);
/* Implements connector_kind.can_call_from: returns true if a node with these addresses could open
 * the connector's connections. */
bool x400_can_call_from(void *connector, struct slice addresses);
/* Begins or ends the wait for a source address that this node does not have. */
void x400_follow_address(struct x400_connector *c);

/* ---- public_hosts.c -------------------------------------------------------------------------- */

/* The addresses from which a partner expects our connections. */
struct x400_public_hosts {
    struct io_prefix address[CONNECTOR_STACK_ADDRESSES];
    unsigned count;
    bool is_incomplete; /* There may be others, for example because a name was not resolved. */
    bool is_pending;    /* A lookup is under way that is worth waiting for. */
};
/* Finds the public addresses that apply to a remote address. The list is empty behind NAT. Loopback
 * addresses apply only to a loopback peer, and other addresses only to other peers. */
void x400_public_hosts(struct x400 *x, const struct x400_profile *p, const struct io_addr *remote,
                       struct x400_public_hosts *out);
/* Adds the addresses of one public host, which may be a name. */
void x400_add_public_host(struct x400 *x, const char *host, struct x400_public_hosts *hosts);
bool x400_is_public(const struct x400_public_hosts *hosts, const struct io_addr *address);
/* Returns true if a connection should wait until our own host name is resolved. Call again after
 * X400_PUBLIC_HOSTS_POLL_MS. The wait times out after a few seconds. */
bool x400_awaits_public_hosts(struct x400 *x, const struct x400_profile *p,
                              const struct io_addr *remote);
enum { X400_PUBLIC_HOSTS_POLL_MS = 20 };

/* ---- public_source.c ------------------------------------------------------------------------- */

/* Finds a public address that this host has, on the network that leads to remote. */
bool x400_find_public_source(struct x400 *x, const struct x400_public_hosts *hosts,
                             const struct io_addr *remote, struct io_addr *out);
bool x400_host_has_address(struct x400 *x, const struct io_addr *address);
/* Returns true if no public source address is available now for any of the peer's addresses. */
bool x400_lacks_public_source(struct x400_connector *c);
/* The callback of x400.own_addresses.timer, which it restarts while any connector needs it. */
void x400_watch_public_source(void *state);

/* ---- source_choice.c ------------------------------------------------------------------------- */

/* Chooses the source address of a connection: the connector's local-address, else the public
 * address if the stack prefers it, else one of the stack's local-addresses, else the kernel's
 * choice. */
void x400_choose_source(struct x400 *x, const struct x400_profile *p, const struct io_addr *remote,
                        struct x400_sources *out);
/* Returns only the member `next` of that choice. */
struct x400_source x400_next_source(struct x400 *x, const struct x400_profile *p,
                                    const struct io_addr *remote);
/* Returns true if each node of a cluster connects from a public address of its own, as the nodes
 * of two sites do. A local-address would then tie the connector to one site. */
bool x400_has_source_per_site(struct x400 *x, const struct x400_profile *p,
                              const struct io_addr *remote);
/* Sets out->possible to the choices of all nodes, for all addresses of the partner. */
void x400_list_sources(struct x400_connector *c, struct x400_sources *out);
bool x400_is_source(const struct x400_sources *sources, const struct io_addr *address);
/* Explains why a connection from this source could not even be started. */
const char *x400_why_not_connected(const struct x400_source *source, const struct io_addr *remote,
                                   int error);
/* These exchange the choices that the other nodes cannot derive from the configuration. */
void x400_publish_sources(struct x400_connector *c, struct buf *list);
void x400_keep_published_addresses(struct x400 *x, const struct store_poll *poll);

/* ---- connection_details.c -------------------------------------------------------------------- */

/* Implements connectors_partner_hosts(). */
json_t *x400_partner_hosts(struct connector *base);

/* ---- source_check.c -------------------------------------------------------------------------- */

/* Returns false if the connector's schedule leaves all connecting to the partner. */
bool x400_connects_itself(const struct x400_profile *p);
/* Returns true, and fills *out, if the partner may not know the source address of a connection: it
 * has accepted none yet or last accepted another one, or we certainly do not advertise it. */
bool x400_find_source_mismatch(struct x400 *x, const struct x400_profile *p,
                               const struct io_addr *source, const struct io_addr *remote,
                               struct x400_source_mismatch *out);
/* Checks the source address of the connector's next connection. The result is cached for a few
 * seconds. */
const struct x400_source_check *x400_check_source(struct x400_connector *c);

/* ---- mail_collection.c ----------------------------------------------------------------------- */

/* Reads the connector's mail collection settings. changed is true if the configuration change may
 * have fixed a failure. */
void x400_collect_configure(struct x400_connector *c, bool changed);
/* Implements connectors_collect(). */
int x400_collect_now(struct connector *base);
bool x400_collect_is_due(struct x400_connector *c);
/* If a collection is due, starts it on an open association. Returns true if an association must be
 * opened first. */
bool x400_collect_if_due(struct x400_connector *c);
/* When to call x400_collect_if_due() again; always in the future. */
int64_t x400_collect_next_check(struct x400_connector *c);
/* Returns the time at which to request the turn back from a peer that is not sending. */
int64_t x400_collect_quiet_until(const struct x400_assoc *a);
/* The peer has given the turn back. Call this before asked_turn is reset. */
void x400_collect_turn_is_back(struct x400_assoc *a);
/* Called when an association ends, in case a collection was in progress. */
void x400_collect_lost(struct x400_assoc *a, const char *why);
/* Called when no association could be opened in two-way alternate mode, or at all. */
void x400_collect_not_opened(struct x400_connector *c, const struct x400_failure *failure);
/* Returns the collection status (API type Collecting), or NULL if the connector does not collect
 * mail and never has. */
json_t *x400_collect_json(struct x400_connector *c);
/* Returns the earliest wall-clock time of the next collection, or 0 if none is scheduled. */
int64_t x400_collect_next_ms(struct x400_connector *c);

/* ---- dialogue_mode.c ------------------------------------------------------------------------- */

/* Chooses the mode of an association that we are opening. Returns true for two-way alternate. */
bool x400_dialogue_propose(struct x400_assoc *a);
/* Starts the fallback to monologue mode. The next attempt is made when the refused association is
 * freed. */
void x400_dialogue_refused(struct x400_connector *c, const struct x400_failure *failure);
/* Ends the fallback, because the peer has accepted the mode or the configuration has changed. */
void x400_dialogue_reset(struct x400_connector *c);
/* Returns the value of the API field "two-way-refused", or NULL. */
json_t *x400_fallback_json(const struct x400_connector *c);
