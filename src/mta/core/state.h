/* SPDX-License-Identifier: Apache-2.0 */
/* Defines struct mta, the whole state of one MTA, which is private to src/mta. Each module keeps
 * its state in its own type, visible only to that module and those that depend on it. mta.c
 * allocates all of them. */
#pragma once

#include "mta/core/local.h"
#include "mta/core/node.h"

#include <jansson.h>

struct mta {
    struct io *io;
    struct store *store;
    struct log *log;
    char *store_name;
    char *server_dn;
    bool inquiry;       /* see struct mta_params */
    int64_t started_ms; /* monotonic */
    bool is_stopping;   /* while set, long operations run to completion, not in batches */
    bool no_room;       /* the disk is nearly full */
    struct mta_counters counters;
    struct mta_local local;
    struct mta_kinds kinds;

    /* housekeeping.c */
    struct io_timer *housekeeping;
    int64_t housekeeping_at; /* wall clock time of the next run, 0: not set */
    int64_t clean_up_at;     /* monotonic time of the next removal of old records */

    /* core/clock.h */
    struct mta_clock *clock;

    /* config/ */
    struct mta_settings *settings; /* NULL: not configured yet */
    json_t *former_names;          /* see identifiers.c */
    uint32_t route_changes;        /* counts changes that may give queued items another route */

    /* dedup/migration.c */
    struct {
        int64_t unwritten_since_ms; /* 0: not known yet */
        bool have_expired;
    } former_keys;

    /* queue/ */
    struct mta_queues *queues;
    struct mta_queue *deferred;   /* waits for deferred delivery times */
    struct mta_queue *quarantine; /* APDUs that could not be decoded */

    /* spool/, work/, retain/, routing/, requeue/, accept/, send/ and receipt/ */
    struct mta_spool *spool;
    struct mta_works *works;
    struct mta_sweep *archive_expiry, *mailbox_expiry, *pin_expiry, *kept_copies;
    struct mta_loop_cache *loop_cache;
    struct mta_batch *batch;
    struct mta_accept *accept;
    struct mta_send *send;
    struct mta_receipts *receipts;

    /* core/node.h and active/ */
    struct mta_node node;
    struct mta_cluster *cluster; /* of mta/active; NULL on a single node */
    const char *signs_events_as; /* the node's name; NULL on a single node */
};
