/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of a connector's state that concern attempts outside the regular schedule. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Kept from the first connection attempt until one succeeds: calling/outage.h. */
struct x400_outage {
    struct io_timer *timer;        /* for the next extra attempt; NULL if no outage is tracked */
    bool is_planned;               /* The timer is running. */
    int64_t since;                 /* monotonic */
    bool was_rejected;             /* The peer has rejected a bind for a permanent reason. */
    bool has_new_address;          /* A host name has resolved to another address. */
    unsigned host_at;              /* the address for the next extra attempt */
    struct x400_assoc *connecting; /* an extra attempt that waits for TCP, and is in no list yet */
};

/* The calls that are made for a distress message, whatever the retry timers say: dispatch.c. */
struct x400_distress {
    int64_t due_at;             /* of the next one; 0: no such message waits */
    int64_t not_before;         /* keeps them apart, also if the message is taken and comes back */
    bool is_extra;              /* The last call came before the retry that was planned. */
    unsigned addresses_skipped; /* unresponsive addresses given up early for the queued messages */
    /* For stuck_distress.c: */
    int64_t timed_item;
    int64_t timed_since, wait_ms;
    int64_t stuck_at;     /* when that item counts as stuck; 0: none is timed */
    int64_t confirmed_ms; /* when the last timed item was confirmed, by the wall clock */
    struct mta_request *fetch;
};

/* The peer's binds that we have rejected as busy since we last accepted one: failed_calls.c. */
struct x400_busy_log {
    unsigned logged;
    int64_t logged_at;
};
