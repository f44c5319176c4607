/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a TCP peer that has disappeared without closing the connection, for all our programs.
 *
 * An idle connection is probed by the kernel (keepalive), and fails with ETIMEDOUT. The kernel
 * sends no such probes while output is pending, and would retransmit that output for a quarter of
 * an hour. So the owner of a socket also calls net_peer_is_dead() every few seconds.
 *
 * Only the peer's TCP is judged. A peer on a slow link is alive as long as any output gets through,
 * and a peer that has stopped reading is alive as long as it answers the kernel's window probes.
 *
 * On a descriptor that is not a TCP socket, the peer is never considered dead. */
#pragma once

#include <stdint.h>

enum {
    /* This leaves room for coarse timers, so that a dead peer is detected within a minute. */
    NET_DEAD_MS = 40 * 1000,
    NET_CIRCUIT_DEAD_MS = 15 * 1000, /* an AFTN circuit with pending output */
    /* Failover time depends on these timeouts: how quickly a node detects a dead database, and how
     * quickly the database detects a dead node. */
    NET_DATABASE_DEAD_MS = 3 * 1000,
    NET_NODE_DEAD_MS = 5 * 1000,
};

/* Socket settings that make the kernel drop a silent peer after limit_ms. */
struct net_timing {
    int idle_s, interval_s, probes; /* keepalive parameters */
    int limit_ms;
};
struct net_timing net_timing_for(int limit_ms);

/* The state that is kept between two checks of one socket. It starts as all zeros. */
struct net_watch {
    uint64_t progress;   /* a counter that grows whenever the peer acknowledges new output */
    int64_t progress_at; /* when a check first saw this value with output pending */
    bool has_output;
    bool probes_often;
};

/* Enables keepalive. Call it for every socket that is connected or accepted. */
void net_keep_alive(int fd);
/* Like net_keep_alive(), for a socket that a library blocks on, so that we cannot poll it. The
 * kernel also times out pending output after limit_ms, even if the peer is alive and merely not
 * reading. */
void net_keep_alive_unwatched(int fd, struct net_timing timing);

/* Returns for how long pending output has been unanswered, or 0. The time counts from the first
 * call that saw the output, so it is too short by up to the interval between calls. now_ms is
 * monotonic. */
int64_t net_stalled_ms(struct net_watch *watch, int fd, int64_t now_ms);
/* Returns true if output has been stalled for limit_ms, or if it is stalled and nothing has come
 * from the peer for NET_DEAD_MS. */
bool net_peer_is_dead(struct net_watch *watch, int fd, int64_t now_ms, int64_t limit_ms);

/* Returns the time since the kernel last received data, whether or not that has been read. */
int64_t net_silent_ms(int fd);
/* Returns how many of the bytes written the peer's TCP has not acknowledged, or -1 if that is
 * unknown. It still works after the connection has failed. After shutdown(), the FIN counts as one
 * byte. Unacknowledged bytes may have arrived: perhaps only the acknowledgement was lost. */
int64_t net_unacknowledged(int fd);
/* Returns true if the last byte written has never been transmitted, and so cannot have arrived. */
bool net_has_unsent(int fd);
/* Returns true if some output cannot be transmitted until the peer opens its window further. */
bool net_is_window_full(int fd);
/* Makes close() reset the connection. Otherwise the kernel keeps retransmitting pending output, and
 * delivers it if the link returns. */
void net_discard_on_close(int fd);
/* Reverts net_discard_on_close(). */
void net_deliver_on_close(int fd);
