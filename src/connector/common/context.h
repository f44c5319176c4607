/* SPDX-License-Identifier: Apache-2.0 */
/* Defines struct connectors, the state that all connectors of an MTA share, and helpers such as its
 * clocks. The code of each kind of connector gets it as `all`. That code may use the MTA, the event
 * loop, the log, the stacks (where we listen) and the guard (the limits on callers), and leaves the
 * other members to the files of this folder. */
#pragma once

#include "connector/common/common.h"
#include "connector/common/guard_blocks.h"
#include "connector/common/pause.h"
#include "connector/common/stack.h"
#include "connector/common/virtual_addresses.h"
#include "mta/active/active.h"

struct connector_running_kind {
    const struct connector_kind *kind; /* NULL: the end of the list */
    void *state;
};

/* A row created by store_take_call() that is still in use. The audit in connector/x400 deletes this
 * node's rows that have no such reservation. */
struct connector_reservation {
    struct list link;
    int64_t id;
};

struct connectors {
    struct mta *mta;
    struct io *io;
    struct log *log;
    struct connector_running_kind kinds[MTA_KINDS_MAX + 1];
    /* The configuration that stacks and connectors were last updated from, or NULL. */
    struct directory *followed;
    struct list connectors, stacks;
    struct io_timer *listen_timer; /* retries listeners that could not be opened */
    struct guard *guard;
    struct guard_blocks blocks;
    struct list files; /* certificate files, managed by trust.c */
    struct io_timer *files_timer;
    struct list reservations; /* of struct connector_reservation */
    struct list traces;       /* of struct connector_trace */
    struct list host_lookups;
    unsigned host_lookup_count;
    uint32_t last_association; /* the last association number assigned, across all kinds */
    bool starting; /* True during the first connectors_configure(), which may block on the store. */

    /* Other nodes change pauses, blocks and revocation lists in the store: see other_nodes.c. */
    struct store_listener store_listener;
    uint64_t membership;
    struct mta_notes pauses;
    /* Incremented whenever the revocation lists in the store may have changed. */
    unsigned list_changes;
    struct virtual_addresses virtual_addresses;

    bool draining;
    struct io_timer *drain_timer;
    int64_t drain_until; /* monotonic */
    void (*drained)(void *ctx);
    void *drained_ctx;
};

#define CONNECTORS_EACH_KIND(k, all)                                                               \
    for (const struct connector_running_kind *k = (all)->kinds; k->kind; k++)

/* These return the monotonic clock and the time since 1970, both in milliseconds. */
static inline int64_t connectors_now(const struct connectors *all)
{
    return all->io->ops->now(all->io);
}

static inline int64_t connectors_wall(const struct connectors *all)
{
    return mta_wall(all->mta);
}

int64_t connectors_stop_timeout_ms(const struct connectors *all);
/* Deletes a row created by store_take_call(). If the deletion fails, the audit retries it. */
void connectors_end_call(struct connectors *all, int64_t id);
/* Start and stop watching for changes made by other nodes. */
void connectors_watch_nodes(struct connectors *all);
void connectors_unwatch_nodes(struct connectors *all);
/* Builds a value of the API type HostName. error is the result of the last lookup. */
json_t *connector_host_json(const char *name, int error, const struct io_addr *addrs,
                            unsigned count);
/* Completes all pending connectors_resolve() requests with a timeout. */
void connectors_end_lookups(struct connectors *all);
