/* SPDX-License-Identifier: Apache-2.0 */
/* The interface through which the daemon and management/ start, stop, inspect and control the
 * connectors of one MTA. A connector is a configured path for inbound or outbound mail, and its
 * kind is the code that implements it, such as P1 or local delivery.
 *
 * This module has the code that all kinds share. It creates and removes connectors according to the
 * configuration (the directory), and manages their pauses, the listening sockets with their
 * connection limits, and the certificate files. It also resolves host names, and checks certificate
 * files before a configuration change. Everything else is delegated to the connector's kind. The
 * module is independent of any protocol: associations are only counted and listed here. To write a
 * new kind, read kind.h instead of this file, and then connectors.c.
 *
 * All functions run on the event loop, unless noted otherwise. A function that takes the DN of a
 * connector returns X4_ENOTFOUND or NULL if this server has no such connector. */
#pragma once

#include "connector/common/guard.h"
#include "mta/config/next_hop.h"
#include "mta/mta.h"

struct connectors;
struct connector_kind;
struct trust_read_ahead;

/* ---- start, changes and stop (connectors.c) -------------------------------------------------- */

/* Starts the connector kinds in the NULL-terminated list and registers them with the MTA, which
 * must not be configured yet. Returns NULL if out of memory. */
struct connectors *connectors_new(struct mta *mta, const struct connector_kind *const *kinds);
/* Stops all connectors immediately. Associations are aborted, and the messages that were being sent
 * remain queued. */
void connectors_free(struct connectors **all);
/* Returns the routing operations of the kinds. An MTA needs these even if it never sends mail. */
struct mta_kinds connectors_routing(const struct connector_kind *const *kinds);
/* Brings connectors, listeners and certificate files in line with the configuration that the MTA
 * has just adopted. */
void connectors_configure(struct connectors *all);
/* Closes the listeners and lets transfers finish, for at most stop-timeout. Calls done once, when
 * no association is left. */
void connectors_drain(struct connectors *all, void (*done)(void *ctx), void *ctx);
bool connectors_are_stopping(const struct connectors *all); /* after connectors_drain() */

/* ---- state and commands (operations.c) ------------------------------------------------------- */

/* The part of a connector's state that is sampled every second, and must therefore be available
 * without building JSON. */
struct connector_figures {
    uint64_t sent;
    unsigned associations, incoming; /* the total, and the number opened by the peer */
    enum mta_activation activation;
    const char *other_source;  /* our source address, if it is not a public one */
    const char *public_source; /* with other_source: the address that we advertise */
    const char *source_fix;    /* with other_source: what the operator should do */
    /* NULL unless the source address depends on which node of a cluster has the queue. Then it is a
     * suitable local-address, or "" if the cluster has no virtual address. */
    const char *suggested_source;
    int64_t maintenance_until_ms; /* 0 outside a maintenance window */
    bool enabled, paused;
    bool is_in_use;        /* An association is open, or being opened. */
    bool has_test;         /* The connector's kind supports connectors_ping(). */
    bool sendable;         /* A message is ready, and is not blocked by a pause. */
    const json_t *failure; /* API type OpenRefusal; NULL if no failure is known */
    int64_t failing_since_ms;
    /* Failed connection attempts before this time do not count towards max_open_retries. */
    int64_t opens_count_from_ms;
    /* The number of failed connection attempts after which a message bounces. MTA_OPENS_UNLIMITED
     * disables the limit. */
    int max_open_retries;
    /* The interval between attempts that count towards max_open_retries. */
    int64_t open_interval_ms;
    const char *not_collected; /* why scheduled mail collection is failing, or NULL */
    int64_t not_collected_since_ms;
    bool is_collection_refused; /* The partner does not allow two-way alternate. */
};
/* Returns false if no connector serves the queue. */
bool connector_figures(const struct mta_queue *queue, struct connector_figures *out);
/* Returns the state of a connector as the API's type Connector. */
json_t *connectors_show(const struct connectors *all, const char *dn);
/* Returns the number of associations with other MTAs, including connections that have not bound
 * yet. */
unsigned connectors_association_count(const struct connectors *all);

enum connector_list {
    CONNECTOR_ASSOCIATIONS, /* elements have the API type Association */
    CONNECTOR_PINGS,        /* connection tests in progress; API type PingProgress */
    /* The kinds' own metrics, each {name, help, label, values: {value of the label: number}}. The
       name of a counter ends in _total. */
    CONNECTOR_METRICS,
    CONNECTOR_LISTS
};
json_t *connectors_list(const struct connectors *all, enum connector_list which);

/* The user agents at this node. */
struct connector_users {
    unsigned connections; /* with or without a bind */
    unsigned bound;
    unsigned mailboxes; /* mailboxes that allow access by user agents */
};
struct connector_users connectors_count_users(const struct connectors *all);
/* Lists the users who are bound (API type BoundUser). mailbox is a DN, or NULL for all
 * mailboxes. */
json_t *connectors_users(const struct connectors *all, const char *mailbox);
/* Returns the total number of connections with MTAs and user agents. */
unsigned connectors_connection_count(const struct connectors *all);
/* Returns true if any connection may carry mail. Inbound connections without a bind do not count.
 */
bool connectors_have_bound_connections(const struct connectors *all);

/* Makes the connector connect now, ignoring its retry timer. Returns X4_ESTATE if the connector is
 * disabled or outside its schedule, and X4_EBUSY if it has reached its association limit. */
int connectors_open(struct connectors *all, const char *dn);
/* Ends the connector's idle associations. */
int connectors_close(struct connectors *all, const char *dn);
/* Collects the mail that the peer has queued for us. Returns X4_ESTATE if connecting is not allowed
 * now, X4_EINVAL if the connector is not configured for collection, and X4_EUNSUPP if its kind does
 * not support collection. */
int connectors_collect(struct connectors *all, const char *dn);
/* Lists the host names that the connector uses (API type HostName). */
json_t *connectors_host_names(const struct connectors *all, const char *dn);
/* Returns the hosts for the connector's connection details, as conf_own_facts.partner_hosts
 * describes them, or NULL if the source addresses are unknown. */
json_t *connectors_partner_hosts(const struct connectors *all, const char *dn);
/* Returns true if the connector is configured for the MTA with this name, but does not accept
 * connections from this address. */
bool connectors_lacks_address(const struct connectors *all, const char *dn,
                              const struct io_addr *caller, struct slice mta_name);

/* Whether this node claims a virtual address (virtual_addresses.h), and why. */
enum connector_claim {
    CLAIM_HELD, /* claimed: this node has the address, and is keeping it */
    CLAIM_FREE, /* claimed: no other node is keeping the address */
    CLAIM_NOT_READY,
    CLAIM_RELEASED,
    CLAIM_ELSEWHERE,
    CLAIM_TOO_MANY
};
/* Answers keepalived's question about an address. is_own: this node normally has the address. */
enum connector_claim connectors_claim_address(struct connectors *all, const struct io_addr *address,
                                              bool is_own, bool is_node_broken);

/* The callback for the answer to a request. It takes ownership of result, and is not called if the
 * request has returned an error. */
typedef void connector_answer_fn(void *ctx, json_t *result);

/* A connection test. If a connector of the current configuration passes, mail that is waiting for a
 * retry is sent immediately. The test has no other side effects. */
struct connector_ping {
    const json_t *params; /* {connector}, {host, port}, or all three */
    /* A configuration that has not been applied yet and contains the connector to test, or NULL. */
    struct directory *draft;
    connector_answer_fn *done; /* gets {ok, steps, refused} */
    void *ctx;
    bool is_routine; /* The test is automatic, not requested by an operator, and is not logged. */
};
/* Starts a connection test. Returns X4_EINVAL for an invalid host or port, X4_EUNSUPP if the
 * connector's kind has no test, or X4_ENOMEM. */
int connectors_ping(struct connectors *all, const struct connector_ping *ping);

/* ---- pauses (pause.c) ------------------------------------------------------------------------ */

/* Pauses a connector, or resumes it if pause is NULL. pause has the API type Pause, may list
 * further pauses in "also", and replaces all others. The caller keeps ownership. The change takes
 * effect when it is durable. done is called at that point, unless this function returned an error.
 */
int connectors_pause(struct connectors *all, const char *dn, json_t *pause, struct mta_done done);
/* Returns an array of the current and planned pauses. */
json_t *connectors_pauses(const struct connectors *all, const char *dn);
/* Restores the stored pauses at startup, after the first connectors_configure(). Blocks while it
 * reads the store. */
int connectors_load_pauses(struct connectors *all);

/* ---- listeners and their guard (listen.c, calls.c) ------------------------------------------- */

/* Lists the open listeners as [{stack, local, serves, hosts}]. */
json_t *connectors_listeners(const struct connectors *all);
/* Returns the "addresses" member of the API type Cluster. */
json_t *connectors_addresses(const struct connectors *all);
/* Adds {kind, object, text} for each address on which a stack should listen, but does not. */
void connectors_add_faults(const struct connectors *all, json_t *problems);
/* Sets local and freebind for the nth address of a stack. Returns false if n is out of range. */
bool connector_listen_address(const struct conf_object *stack, unsigned n,
                              struct io_listen_params *out);
void connectors_count_calls(const struct connectors *all, struct guard_counters *out);
/* Returns the guard's counters as the member "calls" of the API's status. */
json_t *connectors_calls(const struct connectors *all);

/* ---- host names (host_lookup.c) -------------------------------------------------------------- */

/* Resolves a host name and passes the result to done (API type HostName). Returns X4_EINVAL for an
 * invalid name, X4_EBUSY if too many lookups are in progress, or X4_ENOMEM. */
int connectors_resolve(struct connectors *all, const char *name, connector_answer_fn *done,
                       void *ctx);

/* ---- certificates, keys and revocation lists (trust.c, trust_source.c) ----------------------- */

/* Reloads the files that have changed, without waiting for the periodic check. */
void trust_renew(struct connectors *all);
/* Lists the files in use (API type CertificateFile). */
json_t *trust_files(const struct connectors *all);
/* Like trust_files(), but adds each file's contents and the objects that use it (API type
 * Certificate, without the state). */
json_t *trust_describe_files(const struct connectors *all);
/* Reads and checks the files that are configured in `directory` but not in `before`, without
 * putting them into use. `before` may be NULL. May be called from any thread. The result is like
 * that of trust_files(), but a file may have a "remark", and our own certificate may name the file
 * that it "replaces". Unless ahead is NULL, *ahead receives the large files in parsed form. */
json_t *trust_try_files(struct io *io, const struct directory *before,
                        const struct directory *directory, const struct conf_object *server,
                        struct trust_read_ahead **ahead);
/* Reads the certificate of a stack, on any thread, and returns its names as one JSON string. */
json_t *trust_certificate_names(struct io *io, const struct conf_object *stack);
/* Describes the consequence of configuring a file in which trust_try_files() found a problem. */
const char *trust_effect_of_tried(const struct connectors *all, const json_t *tried);
/* Takes the large files that trust_try_files() has parsed. Call it just before
 * connectors_configure(), so that mail does not wait while they are parsed again. ahead may be
 * NULL, and still has to be freed. */
void trust_take_files(struct connectors *all, struct trust_read_ahead *ahead);
void trust_read_ahead_free(struct trust_read_ahead **ahead);
