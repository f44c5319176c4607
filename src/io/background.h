/* SPDX-License-Identifier: Apache-2.0 */
/* Work that takes long and needs nothing that is the event loop's own, such as reading a large
 * document: a thread does it, one piece after the other, while the loop goes on. libuv's pool would
 * abort the process if it could not make its threads. */
#pragma once

#include <stdbool.h>

struct background;

/* wake(ctx) is called on the thread when something has been done. threaded: else everything is done
 * at once, inside background_run(). NULL: out of memory. */
struct background *background_new(void (*wake)(void *ctx), void *ctx, bool threaded);
/* Waits for all that is under way, and calls what was to follow. */
void background_free(struct background **background);

/* Calls run(ctx) on the thread, and then done(ctx), which may be NULL, in background_dispatch().
 * Where there can be no thread both are called at once. */
void background_run(struct background *background, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx);
/* The same, but where there can be no thread it returns false, and calls nothing. */
bool background_try(struct background *background, void (*run)(void *ctx), void (*done)(void *ctx),
                    void *ctx);
void background_dispatch(struct background *background);
