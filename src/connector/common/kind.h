/* SPDX-License-Identifier: Apache-2.0 */
/* The interface that a kind of connector implements. A kind is the code for one method of
 * transferring mail, such as P1 to other MTAs. It fills in a struct connector_kind, which is its
 * only entry point from other directories. docs/internals/new-connector.md has instructions.
 *
 * All operations except those in `routing` are called on the event loop, and must not block it.
 *
 * The kind reads its attributes from c->object with conf_str() and similar functions
 * (conf/schema/schema.h). It describes the next hop in a struct mta_peer (mta/convert/convert.h),
 * and a failed transfer in a struct mta_failed (mta/queue/failure.h).
 *
 * If sending fails regardless of the message, mail must remain queued and the operator be alerted:
 *  - Return the item with MTA_FAIL_ABANDON and a text. Unless the connector has been removed, also
 *    call mta_queue_open_failed(), so that mail can take other routes. With MTA_OPENS_UNLIMITED
 *    that call never bounces mail.
 *  - Record the time of the next attempt. The item is ready again immediately, so until that time
 *    dispatch() must only set c->timer; afterwards it calls mta_queue_end_open_retry(). open() and
 *    configure() should cancel the delay.
 *  - Until an attempt succeeds, set failure and failing_since_ms in figures(), and the state
 *    "retrying" and last_error in view(). Connector and queue listings then show the reason.
 *  - Record connection attempts and inbound mail in c->queue->flows (mta/queue/flows.h). The health
 *    status is derived from these records. */
#pragma once

#include "connector/common/context.h"
#include "mta/send/outbound.h"

/* One configured connector of this server. Each kind embeds this struct as the first member,
 * `base`, of its own connector struct. */
struct connector {
    struct list link;
    struct connectors *all;
    const struct connector_kind *kind;
    void *state; /* shared by all connectors of this kind */
    char *dn;
    const struct conf_object *object; /* in the current configuration; invalid after removal */
    struct mta_queue *queue;
    struct mta_queue_ops queue_ops;
    struct io_timer *timer; /* calls dispatch(); the kind may set it, for example for a retry */
    struct connector_pause pause;
    bool enabled;
    bool removed; /* no longer configured; freed as soon as it is not busy */
    bool stale;   /* during reconfiguration: not found in the new configuration yet */
    /* The kind counts the objects that it has sent and received, and the binds that it has
     * refused. */
    uint64_t sent, received, refused;
};

/* The part of a Connector of the API that is not in struct connector_figures (common.h). The types
 * of the API, such as ConnectorState and OpenRefusal, are in api/spec/types/connectors.d.ts. */
struct connector_view {
    const char *state; /* a ConnectorState; "disabled" and "paused" take precedence */
    const char *schedule, *conformance, *remote_name, *last_error;
    int64_t next_open_ms;
    unsigned open_attempts;
    json_t *collecting, *two_way_refused; /* the caller takes ownership */
};

/* All members are optional. A missing operation does nothing, unless its comment gives another
 * default. */
struct connector_kind {
    /* The configuration class of the kind's connectors, and their routing operations. A kind
     * without a class has no connectors. */
    struct mta_kind routing;

    /* ---- the kind as a whole ---- */

    /* The size of the kind's own state, which is zero-initialized and passed to the functions
     * below. */
    size_t state_size;
    /* Called before the configuration is loaded. Returns an enum x4_error. stop() is called even if
     * start() fails. */
    int (*start)(void *state, struct connectors *all);
    /* Ends all associations at once. The connectors are released afterwards. */
    void (*stop)(void *state);
    /* Called after stacks and connectors have been updated to a new configuration. changed is
     * false if the change cannot have affected them. */
    void (*configured)(void *state, bool changed);
    /* Called repeatedly during an orderly shutdown to end the associations that can end safely. If
     * overdue is set, the timeout has expired and the rest must be aborted. */
    void (*drain)(void *state, bool overdue);
    /* Called when the state of this node or the owner of a queue has changed. The default is to
     * call connector_kick() for each connector. */
    void (*node_changed)(void *state);
    unsigned (*association_count)(const void *state);
    /* These add to the results of connectors_list(), _count_users() and _users(). */
    void (*list[CONNECTOR_LISTS])(const void *state, json_t *list);
    void (*count_users)(const void *state, struct connector_users *count);
    void (*list_users)(const void *state, const char *mailbox, json_t *list);
    /* See connectors_ping(). A test without a connector uses the first kind that implements
     * ping. */
    int (*ping)(void *state, const struct connector_ping *ping);

    /* ---- for a kind that listens (stack.h, calls.h) or checks certificates (trust.h) ---- */

    /* Offers an inbound connection. Returns false to pass it to the next kind. A connection that is
     * not accepted is closed. */
    bool (*incoming)(void *state, struct connector_stack *stack, struct io_conn *conn,
                     const struct io_addr *remote, const struct io_addr *local);
    /* The stack is about to be freed. */
    void (*stack_removed)(void *state, const struct connector_stack *stack);
    /* Returns true if moving this local address to another node could interrupt a transfer. */
    bool (*uses_address)(const void *state, const struct io_addr *address);
    /* Ends the idle associations at a local address that is about to move. */
    void (*leave_address)(void *state, const struct io_addr *address);
    /* Called when certificates or revocation lists have been renewed, which may change which
     * peers are trusted. If gradually is set, checking a peer is slow, so the checks should be
     * spread over several turns of the event loop. */
    void (*trust_renewed)(void *state, bool gradually);

    /* ---- one connector ---- */

    /* The size of the kind's connector struct, by default that of struct connector. The kind's own
     * members are zero-initialized. */
    size_t connector_size;
    /* Reads c->object, for a new connector and after each change that may affect it. dispatch() is
     * called soon afterwards. credentials_changed is set if the server's MTA name or password has
     * changed. */
    void (*configure)(struct connector *c, bool credentials_changed);
    /* Sends the items that are ready (mta/send/outbound.h). Called after each connector_kick(),
     * even if the connector is disabled or paused, or has nothing to send. */
    void (*dispatch)(struct connector *c);
    /* Called if the change that removes c also adds a successor for the same peer. */
    void (*renamed)(struct connector *c, struct connector *successor);
    /* The connector has been removed from the configuration, and should abort its transfers. */
    void (*remove)(struct connector *c);
    /* Returns true if a removed connector is still in use. The kind must then call connector_kick()
     * when that use ends, so that the connector is freed. */
    bool (*is_busy)(const struct connector *c);
    /* Called before the connector is freed, after its removal or at shutdown. Must return the items
     * that the connector has taken from the queue. */
    void (*release)(struct connector *c);

    /* Returns when the connector will send. By default this depends only on whether it is enabled
     * or paused. */
    enum mta_activation (*activation)(struct connector *c);
    /* These help to choose the node of a cluster that serves a queue; see struct mta_queue_ops. Set
     * both or neither. By default any node will do. */
    bool (*can_call_from)(void *connector, struct slice addresses);
    enum mta_associations (*open_associations)(void *connector);

    /* These add kind-specific values to the common ones. Setting figures->failure alerts operators
     * that mail has stopped (docs/reference/attention.md). The kind keeps ownership of the failure
     * and of the strings in the view, which must remain valid after the call returns. */
    void (*figures)(struct connector *c, struct connector_figures *figures);
    void (*view)(struct connector *c, struct connector_view *view);

    /* These implement connectors_open(), connectors_close() and the like in common.h. By default
     * open calls connector_kick(), close succeeds, collect is not supported, and there are no host
     * names. */
    int (*open)(struct connector *c);
    void (*close)(struct connector *c);
    int (*collect)(struct connector *c);
    void (*list_host_names)(const struct connector *c, json_t *list);
    json_t *(*partner_hosts)(struct connector *c);
    bool (*lacks_address)(const struct connector *c, const struct io_addr *caller,
                          struct slice mta_name);
};

/* These return NULL if the connector does not exist or has been removed. */
struct connector *connector_of_queue(const struct mta_queue *queue);
struct connector *connector_find(const struct connectors *all, const char *dn);
enum mta_activation connector_activation(struct connector *c);

/* Schedules a call of dispatch() from the event loop. */
static inline void connector_kick(struct connector *c)
{
    c->all->io->ops->timer_set(c->timer, 0);
}
