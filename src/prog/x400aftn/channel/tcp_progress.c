/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks how much of our output the centre's TCP has acknowledged. On a plain circuit (TCP without
 * ACK), this is the only evidence that a message has arrived. The kernel does not signal an
 * acknowledgement, so it has to be polled. */
#include "prog/x400aftn/channel/internal.h"

enum { FINISH_MS = 2 * SECOND_MS };

/* "written" grows only after a write has returned, so a write in progress can make the result too
 * small, but never too large. */
static void read_progress(struct channel *c)
{
    struct tcp_progress *p = &c->progress;
    int64_t pending;

    if (!c->is_plain || p->acknowledged == p->written)
        return;
    pending = c->medium->unacknowledged(c);
    if (pending < 0 || p->written - pending <= p->acknowledged)
        return;
    p->acknowledged = p->written - pending;
    p->acknowledged_ms = p->pending_since_ms = clock_ms();
}

void channel_update_progress(struct channel *c)
{
    if (c->status.is_up)
        read_progress(c);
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
