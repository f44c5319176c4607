/* SPDX-License-Identifier: Apache-2.0 */
/* The interface by which the daemon and management/ start, stop, inspect and command the connectors
 * of one MTA. A connector is a configured way for mail to enter or leave, and its kind is the code
 * that serves it, such as P1 or local delivery.
 *
 * This folder has what all kinds share. It creates and removes connectors as the configuration (the
 * directory) says, and keeps their pauses, the listening sockets with their limits on callers, and
 * the certificate files. It also looks up host names, and checks certificate files before a change
 * of the configuration. It passes everything else on to the connector's kind. It knows no protocol:
 * an association is only something that a kind counts and lists. To write a new kind, read kind.h
 * instead of this file, and then connectors.c.
 *
 * Everything runs on the event loop, unless its comment says otherwise. A function that takes the
 * DN of a connector returns X4_ENOTFOUND or NULL if this server has no such connector. */
#pragma once

#include "connector/common/guard.h"
#include "mta/config/next_hop.h"
#include "mta/mta.h"

struct connectors;
struct connector_kind;
struct trust_read_ahead;

/* ---- start, changes and stop (connectors.c) -------------------------------------------------- */

/* Starts the kinds, a list that ends with NULL, and makes them known to the MTA, which must not be
 * configured yet. Returns NULL if memory is lacking. */
struct connectors *connectors_new(struct mta *mta, const struct connector_kind *const *kinds);
/* Ends everything at once. Associations are cut, and what they were sending stays queued. */
void connectors_free(struct connectors **all);
/* Returns the part of the kinds that an MTA needs for routing, even if it never sends anything. */
struct mta_kinds connectors_routing(const struct connector_kind *const *kinds);
/* Brings connectors, listeners and certificate files in line with the configuration that the MTA
 * has just adopted. */
void connectors_configure(struct connectors *all);
/* Closes the listeners and lets transfers finish, for at most stop-timeout. Calls done once, when
 * no association is left. */
void connectors_drain(struct connectors *all, void (*done)(void *ctx), void *ctx);

/* ---- state and commands (operations.c) ------------------------------------------------------- */

/* The part of a connector's state that is sampled every second, and must therefore be available
 * without building JSON. */
struct connector_figures {
    uint64_t sent;
    unsigned associations, incoming; /* all, and those of them that the peer has opened */
    enum mta_activation activation;
    const char *other_source;     /* the address of our calls, if the partner's sheet lacks it */
    const char *public_source;    /* with other_source: the address that we advertise */
    const char *source_fix;       /* with other_source: what the operator should do */
    int64_t maintenance_until_ms; /* 0: it is not within a window */
    bool enabled, paused, has_planned_pause;
    bool is_in_use;        /* An association is open, or being opened. */
    bool has_test;         /* Its kind knows connectors_ping(). */
    bool sendable;         /* something is ready, and no pause keeps it back */
    const json_t *failure; /* an OpenRefusal of the API; NULL: it is not known to fail */
    int64_t failing_since_ms;
    /* Failed calls before this time do not count towards max_open_retries. */
    int64_t opens_count_from_ms;
    /* After so many failed calls a message is returned as undeliverable. With MTA_OPENS_UNLIMITED
     * it never is. */
    int max_open_retries;
    int64_t open_interval_ms;  /* between failed calls that count */
    const char *not_collected; /* why planned collections fail; NULL: they do not */
    int64_t not_collected_since_ms;
    bool is_collection_refused; /* The partner does not allow two-way alternate. */
};
/* Returns false if no connector serves the queue. */
bool connector_figures(const struct mta_queue *queue, struct connector_figures *out);
/* Returns the state of a connector as the API's type Connector. */
json_t *connectors_show(const struct connectors *all, const char *dn);
/* Those with other MTAs. This includes connections that have not bound yet. */
unsigned connectors_association_count(const struct connectors *all);

enum connector_list {
    CONNECTOR_ASSOCIATIONS, /* each an Association of the API */
    CONNECTOR_PINGS,        /* the tests that are under way, each a PingProgress */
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
    unsigned mailboxes; /* that allow some access */
};
struct connector_users connectors_count_users(const struct connectors *all);
/* Those who are bound, each a BoundUser of the API. mailbox is a DN, or NULL for all. */
json_t *connectors_users(const struct connectors *all, const char *mailbox);
/* The connections of MTAs and users together. */
unsigned connectors_connection_count(const struct connectors *all);

/* Makes the connector try now, whatever its retry timer says. X4_ESTATE: it is disabled, or its
 * schedule forbids it. X4_EBUSY: it may have no more associations. */
int connectors_open(struct connectors *all, const char *dn);
/* Ends the connector's idle associations. */
int connectors_close(struct connectors *all, const char *dn);
/* Fetches the mail that waits at the peer. X4_ESTATE: the peer may not be called now. X4_EINVAL:
 * the connector is not configured for that. X4_EUNSUPP: its kind never collects. */
int connectors_collect(struct connectors *all, const char *dn);
/* The host names that the connector uses, each a HostName of the API. */
json_t *connectors_host_names(const struct connectors *all, const char *dn);
/* Is the connector for the MTA of this name, but refuses calls from this address? */
bool connectors_lacks_address(const struct connectors *all, const char *dn,
                              const struct io_addr *caller, struct slice mta_name);

/* The callback for the answer to a request. It takes ownership of result, and is not called if the
 * request has returned an error. */
typedef void connector_answer_fn(void *ctx, json_t *result);

/* A connection test. If a connector in force passes it, the mail that has waited for its next
 * try is sent. Otherwise the test changes nothing. */
struct connector_ping {
    const json_t *params; /* {connector}, {host, port}, or all three */
    /* A configuration that is not in force yet and contains the connector to test, or NULL. */
    struct directory *draft;
    connector_answer_fn *done; /* gets {ok, steps, refused} */
    void *ctx;
    bool is_routine; /* No operator has asked for it, so it logs no event. */
};
/* X4_EINVAL: host or port is wrong. X4_EUNSUPP: the connector's kind has no test. X4_ENOMEM. */
int connectors_ping(struct connectors *all, const struct connector_ping *ping);

/* ---- pauses (pause.c) ------------------------------------------------------------------------ */

/* Pauses a connector, or resumes it if pause is NULL. pause is a Pause of the API, and stays the
 * caller's. The change takes effect when it is durable. Then done is called, unless this function
 * has returned an error. */
int connectors_pause(struct connectors *all, const char *dn, json_t *pause, struct mta_done done);
/* Restores the stored pauses at the start, after the first connectors_configure(). It waits for the
 * store. */
int connectors_load_pauses(struct connectors *all);

/* ---- listeners and their guard (listen.c, calls.c) ------------------------------------------- */

/* [{stack, local, serves, hosts}] of the listeners that are open. */
json_t *connectors_listeners(const struct connectors *all);
/* The member "addresses" of a Cluster of the API. */
json_t *connectors_addresses(const struct connectors *all);
/* Adds {kind, object, text} for each address on which a stack should listen, but does not. */
void connectors_add_faults(const struct connectors *all, json_t *problems);
/* Sets local and freebind for the nth address of a stack. Returns false if it has fewer. */
bool connector_listen_address(const struct conf_object *stack, unsigned n,
                              struct io_listen_params *out);
void connectors_count_calls(const struct connectors *all, struct guard_counters *out);
/* Returns the guard's counters as the member "calls" of the API's status. */
json_t *connectors_calls(const struct connectors *all);

/* ---- host names (host_lookup.c) -------------------------------------------------------------- */

/* Looks a name up, and answers with a HostName of the API. X4_EINVAL: it is no host name. X4_EBUSY:
 * too many are being looked up. X4_ENOMEM. */
int connectors_resolve(struct connectors *all, const char *name, connector_answer_fn *done,
                       void *ctx);

/* ---- certificates, keys and revocation lists (trust.c, trust_source.c) ----------------------- */

/* Reads the files that have changed, without waiting for the timer that does so regularly. */
void trust_renew(struct connectors *all);
/* The files in force, each a CertificateFile of the API. */
json_t *trust_files(const struct connectors *all);
/* The same with their contents and users: each is a Certificate of the API, but without a state. */
json_t *trust_describe_files(const struct connectors *all);
/* Reads and checks the files that directory names and before does not, without putting them into
 * use. before may be NULL, and any thread may call this. The result is like that of trust_files(),
 * but a file may have a "remark", and our own may name the one that it "replaces". Unless
 * ahead is NULL, *ahead gets the large files in parsed form. */
json_t *trust_try_files(struct io *io, const struct directory *before,
                        const struct directory *directory, const struct conf_object *server,
                        struct trust_read_ahead **ahead);
/* Reads the certificate of a stack, on any thread, and returns its names as one JSON string. */
json_t *trust_certificate_names(struct io *io, const struct conf_object *stack);
/* What follows if one of those files has a problem, and is configured all the same. */
const char *trust_effect_of_tried(const struct connectors *all, const json_t *tried);
/* Takes the large files that trust_try_files() has parsed. Call it just before
 * connectors_configure(), so that mail does not wait while they are parsed again. ahead may be
 * NULL, and still has to be freed. */
void trust_take_files(struct connectors *all, struct trust_read_ahead *ahead);
void trust_read_ahead_free(struct trust_read_ahead **ahead);
