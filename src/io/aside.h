/* SPDX-License-Identifier: Apache-2.0 */
/* Work that takes long and needs nothing that is the event loop's own, such as reading a large
 * document: a thread does it, one piece after the other, while the loop goes on. libuv's pool would
 * abort the process if it could not make its threads. */
#pragma once

#include <stdbool.h>

struct aside;

/* wake(ctx) is called on the thread when something has been done. threaded: else everything is done
 * at once, inside aside_do(). NULL: out of memory. */
struct aside *aside_new(void (*wake)(void *ctx), void *ctx, bool threaded);
/* Waits for all that is under way, and calls what was to follow. */
void aside_free(struct aside **aside);

/* Calls run(ctx) on the thread, and then done(ctx), which may be NULL, in aside_dispatch(). Where
 * there can be no thread both are called at once. */
void aside_do(struct aside *aside, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx);
/* The same, but where there can be no thread it returns false, and calls nothing. */
bool aside_try(struct aside *aside, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx);
void aside_dispatch(struct aside *aside);
