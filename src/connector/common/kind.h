/* SPDX-License-Identifier: Apache-2.0 */
/* What a kind of connector implements, and what it can use. A kind is the code for one way of
 * passing mail on, such as P1 to other MTAs. It fills in a struct connector_kind, and nothing
 * outside its folder calls it in any other way. HACKING.md has the recipe.
 *
 * All operations are called on the event loop, except those in routing, and must not block it.
 *
 * The kind reads its attributes from c->object with conf_str() and the like (conf/schema/schema.h).
 * It describes the receiver of its copies in a struct mta_peer (mta/convert/convert.h), and what
 * went wrong with one of them in a struct mta_failed (mta/queue/queue.h).
 *
 * If the way out fails, whatever the message, the mail has to wait and the operator to be told:
 *  - Give the item back with MTA_FAIL_ABANDON and a text. Unless the connector is removed, call
 *    mta_queue_open_failed() too, so that mail can take other routes. With MTA_OPENS_UNLIMITED
 *    that call never returns mail to its sender as undeliverable.
 *  - Keep the time of the next attempt. The item is ready again at once, so until then dispatch()
 *    must only set c->timer; afterwards it calls mta_queue_end_open_retry(). open() and configure()
 *    should end the wait.
 *  - Until an attempt succeeds, set failure and failing_since_ms in figures(), and the state
 *    "retrying" and last_error in view(). The lists of connectors and items then show why.
 *  - Note calls and what comes in in c->queue->flows (mta/queue/flows.h). Health follows from them.
 */
#pragma once

#include "connector/common/context.h"
#include "mta/send/outbound.h"

/* One configured connector of this server. The struct of a kind begins with it, as member base. */
struct connector {
    struct list link;
    struct connectors *all;
    const struct connector_kind *kind;
    void *state; /* of the kind */
    char *dn;
    const struct conf_object *object; /* in the directory in force; not valid once it is removed */
    struct mta_queue *queue;
    struct mta_queue_ops queue_ops;
    struct io_timer *timer; /* calls dispatch(); the kind may set it, for example for a retry */
    struct connector_pause pause;
    bool enabled;
    bool removed; /* it has left the directory, and is freed as soon as it is not busy */
    bool stale;   /* it has not been found yet in the directory that is being followed */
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

/* Every member may be left out. Then nothing is done, unless its comment names another default. */
struct connector_kind {
    /* The class of its connectors, and how they route. A kind without a class has no connectors. */
    struct mta_kind routing;

    /* ---- the kind as a whole ---- */

    /* The size of the kind's own state, which begins as all zeros and is passed to the functions
     * below. */
    size_t state_size;
    /* Returns an enum x4_error. There is no directory yet. stop() follows even after an error. */
    int (*start)(void *state, struct connectors *all);
    /* Ends all associations at once. The connectors are released afterwards. */
    void (*stop)(void *state);
    /* Is called after stacks and connectors have been updated to a new configuration. changed is
     * false if the change cannot have affected them. */
    void (*configured)(void *state, bool changed);
    /* Is called repeatedly during an orderly stop, and ends what can end safely. With
     * overdue, the time is up and it aborts the rest. */
    void (*drain)(void *state, bool overdue);
    /* Is called when the state of this node has changed, or the node that serves a queue. By
     * default each connector gets a connector_kick(). */
    void (*node_changed)(void *state);
    unsigned (*association_count)(const void *state);
    /* These add to the results of connectors_list(), _count_users() and _users(). */
    void (*list[CONNECTOR_LISTS])(const void *state, json_t *list);
    void (*count_users)(const void *state, struct connector_users *count);
    void (*list_users)(const void *state, const char *mailbox, json_t *list);
    /* See connectors_ping(). A test of a bare host goes to the first kind that has this. */
    int (*ping)(void *state, const struct connector_ping *ping);

    /* ---- for a kind that listens (stack.h, calls.h) or checks certificates (trust.h) ---- */

    /* Returns false to leave the connection to the next kind. Unless it is accepted, it is closed.
     */
    bool (*incoming)(void *state, struct connector_stack *stack, struct io_conn *conn,
                     const struct io_addr *remote, const struct io_addr *local);
    /* The stack is about to be freed. */
    void (*stack_removed)(void *state, const struct connector_stack *stack);
    /* Is called when certificates or revocation lists have been renewed, which may change which
     * peers are trusted. If gradually is set, checking a peer is slow, so the checks should be
     * spread over several turns of the event loop. */
    void (*trust_renewed)(void *state, bool gradually);

    /* ---- one connector ---- */

    /* The size of the kind's connector struct, by default that of struct connector. The kind's own
     * members begin as zeros. */
    size_t connector_size;
    /* Reads c->object, for a new connector and after each change that may concern it. dispatch() is
     * called soon afterwards. credentials_changed: the server has another MTA name or password
     * now. */
    void (*configure)(struct connector *c, bool credentials_changed);
    /* Sends what is ready (mta/send/outbound.h). It is called after each connector_kick(), and so
     * is also called when the connector is disabled or paused, or has nothing to send. */
    void (*dispatch)(struct connector *c);
    /* Is called if the change that removes c also adds a successor for the same peer. */
    void (*renamed)(struct connector *c, struct connector *successor);
    /* The connector has been removed from the configuration, and should abort its transfers. */
    void (*remove)(struct connector *c);
    /* Is a removed connector still in use? If so, the kind must call connector_kick() when that use
     * has ended, so that the connector is freed. */
    bool (*is_busy)(const struct connector *c);
    /* The connector is about to be freed, after its removal or at the stop, and must give back the
     * items that it has taken. */
    void (*release)(struct connector *c);

    /* When will it send? By default that depends only on enabled and on the pause. */
    enum mta_activation (*activation)(struct connector *c);
    /* These help to choose the node of a cluster that serves a queue; see struct mta_queue_ops. Set
     * both or neither. By default any node will do. */
    bool (*can_call_from)(void *connector, struct slice addresses);
    enum mta_associations (*open_associations)(void *connector);

    /* These add the kind's values to those that have been filled in for every connector. Setting
     * figures->failure tells operators that mail is stopped (docs/reference/attention.md). The
     * failure and the texts of the view remain the kind's property, and must stay valid after the
     * call has returned. */
    void (*figures)(struct connector *c, struct connector_figures *figures);
    void (*view)(struct connector *c, struct connector_view *view);

    /* These implement connectors_open(), connectors_close() and the like in common.h. By default
     * open calls connector_kick(), close succeeds, collect is not supported, and there are no host
     * names. */
    int (*open)(struct connector *c);
    void (*close)(struct connector *c);
    int (*collect)(struct connector *c);
    void (*list_host_names)(const struct connector *c, json_t *list);
    bool (*lacks_address)(const struct connector *c, const struct io_addr *caller,
                          struct slice mta_name);
};

/* These return NULL if there is none. A removed connector is not found. */
struct connector *connector_of_queue(const struct mta_queue *queue);
struct connector *connector_find(const struct connectors *all, const char *dn);
enum mta_activation connector_activation(struct connector *c);

/* Has dispatch() called soon, but not before this returns. */
static inline void connector_kick(struct connector *c)
{
    c->all->io->ops->timer_set(c->timer, 0);
}
