/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks how much of our output the centre's TCP has acknowledged. On a plain circuit (TCP without
 * ACK), this is the only evidence that a message has arrived. The kernel does not signal an
 * acknowledgement, so it has to be polled.
 *
 * A terminal server acknowledges at once, and then buffers the bytes for its serial line. With the
 * setting line-speed, they therefore count as acknowledged only when the line has had time to carry
 * them, and the next message waits until then. */
#include "prog/x400aftn/channel/internal.h"

enum {
    FINISH_MS = 2 * SECOND_MS,
    CHARACTER_BITS = 10, /* including the start and stop bits */
    /* The next message may be prepared this much earlier, so that the line does not run dry. */
    LEAD_US = 100 * 1000,
    SECOND_US = 1000 * 1000,
};

static int64_t line_busy_us(const struct channel *c)
{
    const int64_t busy_us = c->progress.line_free_us - clock_ms() * 1000;

    return busy_us > 0 ? busy_us : 0;
}

/* A far end that closes in order has read everything, and may have closed because it is done or
 * idle. If line-speed is too low, we would otherwise repeat the same message on every connection.
 */
static int64_t bytes_waiting_for_line(const struct channel *c)
{
    const int64_t busy_us = line_busy_us(c);

    if (!busy_us || c->medium->is_closed_by_centre(c))
        return 0;
    return 1 + busy_us * c->line_speed / SECOND_US / CHARACTER_BITS;
}

static void occupy_line(struct channel *c, size_t bytes)
{
    const int64_t needed_us = (int64_t)bytes * CHARACTER_BITS * SECOND_US / c->line_speed;

    c->progress.line_free_us = clock_ms() * 1000 + line_busy_us(c) + needed_us;
}

/* "written" grows only after a write has returned, so a write in progress can make the result too
 * small, but never too large. */
static void read_progress(struct channel *c)
{
    struct tcp_progress *p = &c->progress;
    int64_t pending, waiting;

    if (!c->is_plain || p->acknowledged == p->written)
        return;
    pending = c->medium->unacknowledged(c);
    if (pending < 0)
        return;
    waiting = bytes_waiting_for_line(c);
    if (waiting > pending)
        pending = waiting;
    if (p->written - pending <= p->acknowledged)
        return;
    p->acknowledged = p->written - pending;
    p->acknowledged_ms = p->pending_since_ms = clock_ms();
}

void channel_update_progress(struct channel *c)
{
    if (c->status.is_up)
        read_progress(c);
}

bool channel_is_output_full(const struct channel *c)
{
    if (!c->is_plain || !c->status.is_up || c->progress.acknowledged == c->progress.written)
        return false;
    return line_busy_us(c) > LEAD_US || c->medium->is_window_full(c);
}

struct tcp_progress channel_progress(struct channel *c)
{
    struct tcp_progress progress;

    pthread_mutex_lock(&c->lock);
    channel_update_progress(c);
    progress = c->progress;
    pthread_mutex_unlock(&c->lock);
    return progress;
}

void channel_count_written(struct channel *c, size_t bytes)
{
    pthread_mutex_lock(&c->lock);
    if (c->progress.acknowledged == c->progress.written)
        c->progress.pending_since_ms = clock_ms();
    c->progress.idle_since_ms = clock_ms();
    c->progress.written += (int64_t)bytes;
    if (c->is_plain && c->line_speed)
        occupy_line(c, bytes);
    /* The centre may have read these bytes and closed the connection before they were counted. The
     * socket is still open, because the caller holds c->writing. */
    if (!c->status.is_up)
        read_progress(c);
    pthread_mutex_unlock(&c->lock);
}

/* This has no deadline, because the line may be slow. The receiving thread closes a dead one. */
bool channel_await_tcp(struct channel *c)
{
    const struct tcp_progress *p = &c->progress;
    bool is_acknowledged = false;
    int wait_ms = 1;

    pthread_mutex_lock(&c->lock);
    while (p->connection == c->turn_connection) {
        channel_update_progress(c);
        is_acknowledged = p->acknowledged == p->written;
        if (is_acknowledged || !c->status.is_up)
            break;
        clock_wait(&c->changed, &c->lock, clock_ms() + wait_ms);
        if (wait_ms < CHANNEL_POLL_MS)
            wait_ms++;
    }
    pthread_mutex_unlock(&c->lock);
    return is_acknowledged;
}

void channel_finish_sending(struct channel *c)
{
    const int64_t deadline = clock_ms() + FINISH_MS;

    c->is_closing = true;
    pthread_mutex_lock(&c->lock);
    while (c->is_plain && c->status.is_up && clock_ms() < deadline) {
        channel_update_progress(c);
        if (!c->is_turn_taken && c->progress.acknowledged == c->progress.written)
            break;
        clock_wait(&c->changed, &c->lock, clock_ms() + CHANNEL_POLL_MS);
    }
    pthread_mutex_unlock(&c->lock);
}
