/* SPDX-License-Identifier: Apache-2.0 */
/* The X.400 connectors: P1 over RTSE and TCP/IP, to and from other MTAs.
 *
 * Stacks listen; connectors open associations while their queues hold something, and recognise
 * callers. All of it follows the directory in force: call x400_configure() after each change. */
#pragma once

#include "connector/common/guard.h"
#include "mta/mta.h"

struct x400;
struct x400_connector;
struct x400_assoc;

/* NULL: out of memory. */
struct x400 *x400_new(struct mta *mta);
/* Ends everything at once: aborts associations; objects that were being sent stay queued. */
void x400_free(struct x400 **x);
/* Opens and closes listeners, makes and drops connectors, as the directory in force says. */
void x400_configure(struct x400 *x);
/* Reads certificates, keys and revocation lists that have changed, without waiting for the timer.
 */
void x400_renew_certificates(struct x400 *x);
/* Could an MTA with these connectors start with the directory? Errors as of mta_configure(). */
int x400_try_directory(struct directory *directory, const char *server_dn, char *text, size_t size);
/* Sets local and freebind for the nth address on which a stack listens. False: it has fewer. */
bool connector_listen_address(const struct conf_object *stack, unsigned n,
                              struct io_listen_params *out);
/* Accepts and opens no more associations, and closes idle ones. Transfers may finish within
 * stop-timeout, then they are aborted. Calls done once, when no association is left. */
void x400_drain(struct x400 *x, void (*done)(void *ctx), void *ctx);

/* ---- for the API ----------------------------------------------------------------------------- */

/* [{stack, local}] of the listeners that are open. */
json_t *x400_listeners(const struct x400 *x);
/* Adds {kind, object, text} for each address on which a stack should listen, but does not. */
void x400_add_problems(const struct x400 *x, json_t *problems);
/* Each a CertificateFile of the API: those in force, */
json_t *x400_certificate_files(const struct x400 *x);
/* and, on any thread, those that a directory names newly; before NULL: all of them. These also have
 * the "effect" that a problem would have, and may have a "remark". ahead, unless NULL, gets the
 * large ones as they were parsed. */
struct trust_read_ahead;
json_t *trust_try_files(struct io *io, const struct directory *before,
                        const struct directory *directory, const struct conf_object *server,
                        struct trust_read_ahead **ahead);
/* Just before x400_configure() with that directory, so that mail does not wait while they are
 * parsed again. ahead may be NULL, and still has to be freed. */
void x400_take_files(struct x400 *x, struct trust_read_ahead *ahead);
void trust_read_ahead_free(struct trust_read_ahead **ahead);
/* The member "addresses" of a Cluster. */
json_t *x400_addresses(const struct x400 *x);
/* What is looked at every second, without the cost of JSON. */
struct connector_figures {
    uint64_t sent, received;
    unsigned associations;
    enum mta_activation activation;
    bool enabled, paused;
    bool sendable;         /* something is ready, and no pause keeps it back */
    const json_t *failure; /* an OpenRefusal; NULL: it is not known to fail */
    int64_t failing_since_ms;
    int64_t opens_count_from_ms; /* earlier failures do not count towards max-open-retries */
    const char *not_collected;   /* why planned collections fail; NULL: they do not */
    int64_t not_collected_since_ms;
};
/* False: no connector serves the queue. */
bool connector_figures(const struct mta_queue *queue, struct connector_figures *out);
unsigned x400_association_count(const struct x400 *x);
/* One object per connector as in api/server/backend.h; dn NULL: all, as an array. NULL: no such. */
json_t *x400_connectors(struct x400 *x, const char *dn);
json_t *x400_associations(const struct x400 *x);
/* {unbound, sources, blocked-sources, failed-binds, untold, refused: {LIMIT: n}}: guard.h. */
json_t *x400_calls(const struct x400 *x);
void x400_count_calls(const struct x400 *x, struct guard_counters *out);
/* Open an association now, whatever the retry timer says; close all in order. X4_ENOTFOUND,
 * X4_ESTATE (disabled, removed, schedule never or not now), X4_EBUSY (no more associations
 * allowed). */
int x400_open_now(struct x400 *x, const char *dn);
int x400_close_all(struct x400 *x, const char *dn);
/* Gives the peer the turn, and calls it if necessary. X4_ENOTFOUND, X4_ESTATE (it may not be called
 * now), X4_EINVAL (monologue). */
int x400_collect_now(struct x400 *x, const char *dn);
/* pause: a Pause of the API, borrowed; NULL resumes. It takes effect when it is durable, and then
 * done is called. X4_ENOTFOUND, X4_ENOMEM: it is not. */
int x400_pause(struct x400 *x, const char *dn, json_t *pause, struct mta_done done);
/* Reads the pauses from the store, after the first x400_configure() and before the event loop runs.
 */
int x400_load_pauses(struct x400 *x);

typedef void connector_answer_fn(void *ctx, json_t *result);

/* The names in a connector's remote-hosts, each a HostName of the API. NULL: no such connector. */
json_t *x400_host_names(const struct x400 *x, const char *dn);
/* Looks a name up, and finishes with a HostName. X4_EINVAL: it is no host name; X4_EBUSY: too many
 * at once; X4_ENOMEM. Then done is not called. */
int x400_resolve(struct x400 *x, const char *name, connector_answer_fn *done, void *ctx);
/* Is the connector for the MTA of this name, but refuses it at this address? */
bool x400_lacks_address(const struct x400 *x, const char *dn, const struct io_addr *caller,
                        struct slice mta_name);

/* A test bind: params is {connector} or {host, port}; with a host, a name or an address, the first
 * connector lends names and selectors. All addresses are tried in turn. Finishes with {ok, steps,
 * refused}. The connector's limits and retry state are not touched. X4_ENOTFOUND: no connector;
 * X4_EINVAL: no such port, or no host name; X4_ENOMEM. Then done is not called. */
int x400_ping(struct x400 *x, const json_t *params, connector_answer_fn *done, void *ctx);
/* The same for a connector of a directory that is not in force. X4_ENOTFOUND: it has no such
 * connector on a stack of this server. */
int x400_ping_draft(struct x400 *x, struct directory *draft, const json_t *params,
                    connector_answer_fn *done, void *ctx);
/* The tests that are under way, each a PingProgress of the API. */
json_t *x400_pings(const struct x400 *x);
