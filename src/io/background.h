/* SPDX-License-Identifier: Apache-2.0 */
/* A background thread for an event loop. It does work that takes long and needs none of the loop's
 * state, such as parsing a large document, one task after the other. We do not use libuv's pool,
 * because that aborts the process if it cannot make its threads. */
#pragma once

struct background;

/* wake(ctx) is called on the background thread whenever a task is finished; it has to make the loop
 * call background_dispatch(). Without threaded, each task is done at once, inside background_run().
 * Returns NULL if there is no memory. */
struct background *background_new(void (*wake)(void *ctx), void *ctx, bool threaded);
/* Waits for all tasks, and calls their done(). */
void background_free(struct background **background);

/* Calls run(ctx) on the thread, and then done(ctx), which may be NULL, in background_dispatch(). If
 * no thread is available, both are called before this function returns. */
void background_run(struct background *background, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx);
/* Like background_run(), but if no thread is available it returns false, and calls nothing. */
bool background_try(struct background *background, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx);
void background_dispatch(struct background *background);
