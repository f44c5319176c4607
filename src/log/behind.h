/* SPDX-License-Identifier: Apache-2.0 */
/* Buffers the lines of one log sink and writes them on a separate thread. A blocked journal, pipe,
 * terminal or disk stalls only that thread. While the buffer is full, new lines are refused. */
#pragma once

#include "base/slice.h"

#include <stdbool.h>
#include <stdint.h>

enum {
    LOG_BEHIND_MAX = 4 * 1024 * 1024, /* octets buffered for one sink */
    LOG_GATHER_MS = 5,                /* delay to collect lines for one write */
    LOG_PATIENCE_MS = 1000,           /* wait for a blocked sink at shutdown */
};

struct log_behind;

/* Writes whole lines; runs on the thread and may block. Returns how many it could not write. */
typedef uint64_t log_write_fn(void *ctx, struct slice lines);

/* NULL: there is no memory or no thread. */
struct log_behind *log_behind_new(log_write_fn *write, void *ctx);
/* Flushes and frees the buffer. False: the sink is blocked and its thread is still running; ctx
 * must stay valid until the thread calls done(ctx), which may never happen. */
bool log_behind_free(struct log_behind **behind, void (*done)(void *ctx));
/* False: the buffer is full. */
bool log_behind_put(struct log_behind *behind, struct slice line);
/* Has most of the buffer been written since it was full? */
bool log_behind_has_caught_up(struct log_behind *behind);
/* Seconds that the oldest line has waited which is not written yet. */
double log_behind_delay(struct log_behind *behind);
/* Lines that could not be written so far. */
uint64_t log_behind_lost(struct log_behind *behind);
