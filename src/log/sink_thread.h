/* SPDX-License-Identifier: Apache-2.0 */
/* Buffers the lines of one log sink and writes them on a separate thread. A blocked journal, pipe,
 * terminal or disk stalls only that thread. While the buffer is full, new lines are refused. It
 * tells how far the sink is behind, and how many lines could not be written. */
#pragma once

#include "base/slice.h"

#include <stdbool.h>
#include <stdint.h>

enum {
    LOG_BUFFER_MAX = 4 * 1024 * 1024, /* octets buffered for one sink */
    LOG_GATHER_MS = 5,                /* delay to collect lines for one write */
    LOG_PATIENCE_MS = 1000,           /* wait for a blocked sink at shutdown */
};

struct sink_thread;

/* Writes whole lines; runs on the thread and may block. Returns how many it could not write. */
typedef uint64_t log_write_fn(void *ctx, struct slice lines);

/* Returns NULL if there is no memory or no thread. */
struct sink_thread *sink_thread_new(log_write_fn *write, void *ctx);
/* Flushes and frees the buffer. Returns false if the sink is blocked and its thread still runs.
 * Then ctx must stay valid until the thread calls done(ctx), which may never happen. */
bool sink_thread_free(struct sink_thread **thread, void (*done)(void *ctx));
/* Returns false if the buffer is full. */
bool sink_thread_put(struct sink_thread *thread, struct slice line);
/* Is the buffer less than half full? */
bool sink_thread_has_caught_up(struct sink_thread *thread);
/* Returns for how many seconds the oldest unwritten line has waited. */
double sink_thread_delay(struct sink_thread *thread);
/* Lines that could not be written so far. */
uint64_t sink_thread_lost(struct sink_thread *thread);
