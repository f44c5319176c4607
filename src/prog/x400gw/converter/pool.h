/* SPDX-License-Identifier: Apache-2.0 */
/* The converter processes that are alive. Making one costs more than converting a short message, so
 * one that has done well waits a moment for the next. */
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
/* The converter ends, unless it is fit for another message and has not had its share yet. */
void converter_pool_give_back(struct converter_pool *pool, const struct converter_handle *handle,
                              bool fit);

/* Ends those that have waited so long. */
void converter_pool_release(struct converter_pool *pool, int64_t idle_ms);
/* Sees to it that no converter that is alive now gets another message. */
void converter_pool_retire(struct converter_pool *pool);
