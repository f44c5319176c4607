/* SPDX-License-Identifier: Apache-2.0 */
#include "gateway/progress.h"

#include "clock/clock.h"
#include "gateway/state.h"
#include "prog/x400gw/converter/frame.h"

int progress_recall(struct progress *p, struct conversion *c, size_t recipients)
{
    struct cursor in;
    struct buf stored;
    int error;

    *p = (struct progress){c, arena_array(&c->arena, recipients, sizeof(*p->settled)),
                           arena_array(&c->arena, recipients, sizeof(*p->outcomes))};
    if (!p->settled || !p->outcomes)
        return why_no_memory(&c->why);
    buf_init(&p->news, FRAME_MAX);
    buf_init(&stored, FRAME_MAX);
    error = state_list(c->gateway->state, STATE_DONE, digest_view(&c->digest), &stored);
    for (in = cursor_make(buf_view(&stored)); !in.error && cursor_left(&in) > 0;) {
        const size_t i = (size_t)unpack_number(&in, 0, (int64_t)recipients - 1);

        p->since_ms = unpack_number(&in, 1, INT64_MAX);
        p->outcomes[i] = unpack_outcome(&in);
        p->settled[i] = true;
    }
    buf_free(&stored);
    return error || in.error ? why_no_state(&c->why) : X4_OK;
}

void progress_settle(struct progress *p, size_t recipient)
{
    if (!p->since_ms)
        p->since_ms = clock_wall_ms();
    p->settled[recipient] = true;
    pack_number(&p->news, (int64_t)recipient);
    pack_number(&p->news, p->since_ms);
    pack_outcome(&p->news, &p->outcomes[recipient]);
}

int progress_flush(struct progress *p)
{
    struct state *state = p->of->gateway->state;
    int64_t entry;

    if (p->news.len == 0)
        return p->news.error;
    entry = state_append(state, STATE_DONE, digest_view(&p->of->digest), &p->news);
    buf_free(&p->news);
    buf_init(&p->news, FRAME_MAX);
    return entry < 0 ? (int)entry : state_flush(state);
}
