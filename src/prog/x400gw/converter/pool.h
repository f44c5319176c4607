/* SPDX-License-Identifier: Apache-2.0 */
/* The pool of x400gw's converter processes, which limits how many run at once. Starting one costs
 * more than converting a short message, so one that has had no fault is kept for a moment for the
 * next message. It is ended after any fault, when it has been idle too long, or when its settings
 * are out of date. */
#pragma once

#include "confine/sandbox.h"
#include "gateway/core/core.h"
#include "prog/x400gw/converter/frame.h"

/* A converter, while a thread has it or while it waits. */
struct converter_handle {
    enum frame_kind direction; /* the one kind of request that it gets */
    int fd;
    int64_t served;      /* messages before this one */
    uint64_t generation; /* of the pool, when the converter was made */
    int64_t idle_since_ms;
};

/* params are those with which the sandboxes were started. */
struct converter_pool *converter_pool_new(const struct gateway *g,
                                          const struct sandbox_params *params);
void converter_pool_free(struct converter_pool **pool);

struct converter_needs {
    enum frame_kind direction;
    bool fresh; /* It must not have seen another message. */
    int file;   /* for sandbox_open(). Only a fresh converter can get one. */
};

/* Waits while too many are at work, and returns X4_EBUSY if that lasts too long. A converter that
 * has served before may have died meanwhile. */
int converter_pool_take(struct converter_pool *pool, struct converter_needs needs,
                        struct converter_handle *out);
/* Returns a converter to the pool. It is ended unless it is fit for another message and has had
 * fewer than messages-per-converter. */
void converter_pool_give_back(struct converter_pool *pool, const struct converter_handle *handle,
                              bool fit);

/* Notes whether a conversion has failed, and returns whether the one before it had. */
bool converter_pool_note_result(struct converter_pool *pool, bool has_failed);

/* Ends the converters that have been idle for at least idle_ms. */
void converter_pool_release(struct converter_pool *pool, int64_t idle_ms);
/* Sees to it that no converter that is alive now gets another message. */
void converter_pool_retire(struct converter_pool *pool);
