/* SPDX-License-Identifier: Apache-2.0 */
/* Buffers the lines of one log sink and writes them on a separate thread. A blocked journal, pipe,
 * terminal or disk stalls only that thread. While the buffer is full, new lines are rejected.
 * Callers can query the sink's delay and the number of lines that could not be written. */
#pragma once

#include "base/slice.h"

#include <stdint.h>

enum {
    LOG_BUFFER_MAX = 4 * 1024 * 1024, /* octets buffered for one sink */
    LOG_GATHER_MS = 5,                /* delay to collect lines for one write */
    LOG_SHUTDOWN_WAIT_MS = 1000,      /* how long to wait for a blocked sink at shutdown */
};

struct sink_thread;

/* Writes complete lines and returns the number of lines that could not be written. Runs on the
 * sink's thread and may block. */
typedef uint64_t log_write_fn(void *ctx, struct slice lines);

/* Returns NULL if out of memory or if the thread cannot be started. */
struct sink_thread *sink_thread_new(log_write_fn *write, void *ctx);
/* Flushes and frees the buffer. Returns false if the sink is blocked and its thread still runs.
 * Then ctx must stay valid until the thread calls done(ctx), which may never happen. */
bool sink_thread_free(struct sink_thread **thread, void (*done)(void *ctx));
/* Returns false if the buffer is full. */
bool sink_thread_put(struct sink_thread *thread, struct slice line);
/* Returns true if the buffer is less than half full. */
bool sink_thread_has_caught_up(struct sink_thread *thread);
/* Returns the age of the oldest unwritten line, in seconds. */
double sink_thread_delay(struct sink_thread *thread);
/* Returns the total number of lines that could not be written. */
uint64_t sink_thread_lost(struct sink_thread *thread);
