/* SPDX-License-Identifier: Apache-2.0 */
/* Long computations, on libuv's pool of threads. */
#include "io/uv_internal.h"

#include <stdlib.h>

struct work {
    uv_work_t request;
    void (*run)(void *ctx);
    void (*done)(void *ctx);
    void *ctx;
};

static void on_thread(uv_work_t *request)
{
    const struct work *w = request->data;

    w->run(w->ctx);
}

static void on_done(uv_work_t *request, int status)
{
    struct work *w = request->data;

    (void)status; /* nothing is cancelled */
    if (w->done)
        w->done(w->ctx);
    free(w);
}

bool uv_op_work(struct io *io, void (*run)(void *ctx), void (*done)(void *ctx), void *ctx)
{
    struct work *w = malloc(sizeof(*w));

    if (!w)
        return false;
    *w = (struct work){.request.data = w, .run = run, .done = done, .ctx = ctx};
    if (uv_queue_work(&uv_of(io)->loop, &w->request, on_thread, on_done) == 0)
        return true;
    free(w);
    return false;
}
