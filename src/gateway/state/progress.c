/* SPDX-License-Identifier: Apache-2.0 */
/* Records in the gateway's database what has become of each recipient of an APDU, so that only the
 * remaining recipients are served when the MTA repeats the APDU. It also makes a repeated APDU wait
 * while its first copy is still being passed on. */
#include "gateway/state/progress.h"

#include "gateway/state/expiry_clock.h"
#include "gateway/state/pack.h"
#include "gateway/state/state.h"

#include <assert.h>

/* The rows of this table are kept for longer than an MTA goes on repeating a message. */
static const struct state_table done_table = {"done", STATE_DAYS(14)};

/* An MTA that has lost its association repeats the APDU, perhaps while the first copy is still
 * being passed on. The second copy waits for the first to leave this list, and then finds what is
 * done. */
static struct list under_way = {&under_way, &under_way};
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t ended = PTHREAD_COND_INITIALIZER;

static bool is_under_way(const struct digest *apdu)
{
    LIST_FOR(const struct progress, p, &under_way, link) {
        if (memcmp(&p->apdu, apdu, sizeof(*apdu)) == 0)
            return true;
    }
    return false;
}

static void *outcome_of(const struct progress *p, size_t recipient)
{
    return (char *)p->outcomes + recipient * p->type->size;
}

static int recall(struct progress *p, struct arena *arena, struct why *why)
{
    struct cursor in;
    struct buf stored;
    int error;

    p->settled = arena_array(arena, p->count, sizeof(*p->settled));
    p->outcomes = arena_array(arena, p->count, p->type->size);
    if (!p->settled || !p->outcomes)
        return why_no_memory(why);
    buf_init(&stored, PACKED_MAX);
    error = state_list(p->gateway->state, &done_table, digest_view(&p->apdu), &stored);
    for (in = cursor_make(buf_view(&stored)); cursor_left(&in) > 0;) {
        const size_t i = (size_t)unpack_number(&in, 0, (int64_t)p->count - 1);

        p->since_ms = unpack_number(&in, 1, INT64_MAX);
        p->type->unpack(&in, outcome_of(p, i));
        p->settled[i] = true;
    }
    buf_free(&stored);
    return error || in.error ? why_no_state(why) : X4_OK;
}

int progress_begin(struct progress *p, struct slice mts_id, struct arena *arena, struct why *why)
{
    int error;

    buf_init(&p->unwritten, PACKED_MAX);
    pthread_mutex_lock(&lock);
    if (is_under_way(&p->apdu))
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_REPEATED, EV_SLICE("mts-id", mts_id),
                      EV_STR("detail", "the first copy is still being relayed"));
    while (is_under_way(&p->apdu))
        pthread_cond_wait(&ended, &lock);
    list_push_back(&under_way, &p->link);
    pthread_mutex_unlock(&lock);
    error = p->count ? recall(p, arena, why) : X4_OK;
    if (!error && p->since_ms)
        GATEWAY_EVENT(p->gateway, EVENT_GATEWAY_REPEATED, EV_SLICE("mts-id", mts_id),
                      EV_STR("detail", "no recipient will receive a duplicate"));
    return error;
}

void progress_settle(struct progress *p, size_t recipient)
{
    assert(recipient < p->count);
    if (!p->since_ms)
        p->since_ms = clock_wall_ms();
    p->settled[recipient] = true;
    pack_number(&p->unwritten, (int64_t)recipient);
    pack_number(&p->unwritten, p->since_ms);
    p->type->pack(&p->unwritten, outcome_of(p, recipient));
}

int progress_flush(struct progress *p)
{
    struct state *state = p->gateway->state;
    int64_t entry;
    int error;

    if (p->unwritten.len == 0 && !p->unwritten.error)
        return X4_OK;
    entry = state_append(state, &done_table, digest_view(&p->apdu), &p->unwritten);
    buf_reset(&p->unwritten);
    error = entry < 0 ? (int)entry : state_flush(state);
    if (error)
        p->is_unrecorded = true;
    return error;
}

bool progress_is_last_chance(const struct progress *p, const struct mts_envelope *envelope)
{
    /* more than the MTA's default time between two attempts */
    enum { LAST_CHANCE_MS = 300 * SECOND_MS };
    const int64_t now = clock_wall_ms();
    const int64_t latest = mts_latest_delivery_time(envelope, now);

    if (!p->since_ms)
        return false;
    if (p->is_unrecorded)
        return true;
    if (latest != MTS_NO_TIME && latest - now < LAST_CHANCE_MS)
        return true;
    return expiry_clock_has_expired(p->since_ms,
                                    conf_int(&p->gateway->node, "partial-timeout") * SECOND_MS - 1);
}

void progress_end(struct progress *p)
{
    buf_free(&p->unwritten);
    pthread_mutex_lock(&lock);
    list_remove(&p->link);
    pthread_cond_broadcast(&ended);
    pthread_mutex_unlock(&lock);
}
