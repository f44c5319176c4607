/* SPDX-License-Identifier: Apache-2.0 */
/* Detects dead TCP peers from the kernel's statistics for a socket (dead_peer.h). */
#include "os/net/dead_peer.h"

#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#ifndef TCP_RTO_MAX_MS
#define TCP_RTO_MAX_MS 44 /* since Linux 6.15 */
#endif

#define UNKNOWN_WINDOW UINT32_MAX

enum {
    PROBE_INTERVAL_S = 5,
    KEEPALIVE_PROBES = 4,
    /* One window probe may be lost by chance, and the answer to the latest may be on its way. */
    UNANSWERED_PROBES = 3,
    KERNEL_RTO_MAX_MS = 120 * 1000,
};

/* Errors are ignored, because a socket works without an option that its kernel or family lacks. */
static void set_option(int fd, int level, int name, int value)
{
    (void)setsockopt(fd, level, name, &value, sizeof(value));
}

static int at_least_one(int value)
{
    return value > 1 ? value : 1;
}

/* Keepalive probes are sent during the second half of the timeout. The kernel's settings are in
 * whole seconds. */
struct net_timing net_timing_for(int limit_ms)
{
    const int limit_s = limit_ms / 1000;
    const int idle_s = at_least_one(limit_s / 2);
    const int interval_s = at_least_one(idle_s / KEEPALIVE_PROBES);

    return (struct net_timing){.idle_s = idle_s,
                               .interval_s = interval_s,
                               .probes = at_least_one((limit_s - idle_s) / interval_s),
                               .limit_ms = limit_ms};
}

static void enable_keepalive(int fd, struct net_timing timing)
{
    set_option(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(fd, IPPROTO_TCP, TCP_KEEPIDLE, timing.idle_s);
    set_option(fd, IPPROTO_TCP, TCP_KEEPINTVL, timing.interval_s);
    set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, timing.probes);
}

void net_keep_alive(int fd)
{
    enable_keepalive(fd, net_timing_for(NET_DEAD_MS));
}

void net_keep_alive_unwatched(int fd, struct net_timing timing)
{
    enable_keepalive(fd, timing);
    set_option(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, timing.limit_ms);
}

/* If the call fails, the result shows no pending output. A kernel that is too old to report the
 * peer's window leaves it at UNKNOWN_WINDOW. */
static struct tcp_info read_info(int fd)
{
    struct tcp_info info = {.tcpi_snd_wnd = UNKNOWN_WINDOW};
    socklen_t len = sizeof(info);

    (void)getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len);
    return info;
}

/* The kernel doubles the interval between window probes up to two minutes, which would hide the
 * death of a peer that had stopped reading. The same limit applies to retransmissions, where a slow
 * link needs the long intervals, so it is lowered only while the kernel is probing. */
static void probe_often(struct net_watch *watch, int fd, bool often)
{
    if (watch->probes_often == often)
        return;
    watch->probes_often = often;
    set_option(fd, IPPROTO_TCP, TCP_RTO_MAX_MS,
               often ? PROBE_INTERVAL_S * 1000 : KERNEL_RTO_MAX_MS);
}

/* The kernel also holds output back and probes when it has no route to the peer. That must not
 * count as a closed window, because the peer's retransmissions would look like answers to the
 * probes. */
static bool is_window_closed(const struct tcp_info *info)
{
    if (info->tcpi_snd_wnd == UNKNOWN_WINDOW)
        return info->tcpi_unacked == 0;
    return info->tcpi_snd_wnd == 0;
}

/* Only new acknowledgements count as progress, including selective ones. When a link fails in one
 * direction, the peer's packets keep arriving with the old acknowledgement. */
static int64_t stalled_ms(struct net_watch *watch, int fd, const struct tcp_info *info,
                          int64_t now_ms)
{
    const uint64_t progress = info->tcpi_bytes_acked + info->tcpi_delivered;
    const bool has_output = info->tcpi_unacked > 0 || info->tcpi_notsent_bytes > 0;
    const bool is_probing = has_output && is_window_closed(info);
    const int64_t answered_at = now_ms - info->tcpi_last_ack_recv;
    const bool window_has_opened = watch->probes_often && !is_probing;
    const bool is_still_pending = has_output && watch->has_output;

    if (!is_still_pending || progress != watch->progress || window_has_opened)
        watch->progress_at = now_ms;
    watch->progress = progress;
    watch->has_output = has_output;
    probe_often(watch, fd, is_probing);
    if (is_probing && info->tcpi_probes < UNANSWERED_PROBES)
        return 0;
    if (is_probing && answered_at > watch->progress_at)
        return now_ms - answered_at;
    return now_ms - watch->progress_at;
}

int64_t net_stalled_ms(struct net_watch *watch, int fd, int64_t now_ms)
{
    const struct tcp_info info = read_info(fd);

    return stalled_ms(watch, fd, &info, now_ms);
}

bool net_peer_is_dead(struct net_watch *watch, int fd, int64_t now_ms, int64_t limit_ms)
{
    const struct tcp_info info = read_info(fd);
    const int64_t stalled = stalled_ms(watch, fd, &info, now_ms);
    /* New output suspends keepalive, but must not restart the timeout for a peer that was already
     * ignoring keepalive probes. */
    const bool is_silent =
        info.tcpi_last_ack_recv >= NET_DEAD_MS && info.tcpi_last_data_recv >= NET_DEAD_MS;

    if (stalled >= limit_ms)
        return true;
    return stalled > 0 && is_silent;
}

int64_t net_silent_ms(int fd)
{
    return read_info(fd).tcpi_last_data_recv;
}

int64_t net_unacknowledged(int fd)
{
    int bytes = 0;

    return ioctl(fd, SIOCOUTQ, &bytes) ? -1 : bytes;
}

bool net_has_unsent(int fd)
{
    return read_info(fd).tcpi_notsent_bytes > 0;
}

bool net_is_window_full(int fd)
{
    const struct tcp_info info = read_info(fd);

    return info.tcpi_notsent_bytes > 0 && net_unacknowledged(fd) > info.tcpi_snd_wnd;
}

void net_discard_on_close(int fd)
{
    const struct linger reset = {.l_onoff = 1, .l_linger = 0};

    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
}

void net_deliver_on_close(int fd)
{
    const struct linger orderly = {.l_onoff = 0};

    (void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &orderly, sizeof(orderly));
}
