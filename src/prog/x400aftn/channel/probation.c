/* SPDX-License-Identifier: Apache-2.0 */
/* Puts a circuit that keeps failing on probation (base/probation.h), and decides when it works
 * again. The gateway reports the probation to x400d, which then prefers other routes.
 *
 * An ACK or a written file is a confirmed transfer, and ends the probation. A TCP acknowledgement
 * is not, because it may come from a tunnel whose far end is dead. On a plain circuit, messages
 * therefore stay in flight (in_flight.c) until the probation ends. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/core/observations.h"

enum {
    SPREAD_MS = 3 * SECOND_MS, /* the time that a status report needs to reach all cluster nodes */
    /* Repetitions must be written early enough for the probation to test them. */
    REPEAT_DELAY_MAX_MS = PROBATION_MS / 2,
};

/* This table has one row during a probation, so that restarting the gateway does not end it. */
static const struct state_table probation_table = {"probation", STATE_FOREVER};

bool channel_delays_confirmations(struct channel *c)
{
    return c->is_plain && channel_status(c).is_on_probation;
}

static bool has_unconfirmed(struct channel *c)
{
    return journal_head(c->journal).unconfirmed || channel_has_in_flight(c);
}

static bool has_messages_to_repeat(struct channel *c)
{
    return channel_has_in_flight(c) && c->in_flight.connection != channel_progress(c).connection;
}

/* ---- the beginning and the end --------------------------------------------------------------- */

void channel_end_probation(struct channel *c)
{
    pthread_mutex_lock(&c->lock);
    probation_end(&c->probation);
    pthread_mutex_unlock(&c->lock);
}

/* A database error is ignored, because it only matters if the gateway is restarted. */
static void publish_probation(struct channel *c)
{
    const bool is_on_probation = channel_status(c).is_on_probation;
    const bool was_on_probation = c->stability.probation_since != 0;
    json_t *faults;
    struct why why;

    if (is_on_probation == was_on_probation)
        return;
    c->stability.probation_since = is_on_probation ? clock_ms() : 0;
    c->stability.repeat_delay_ms = 0;
    why_set(&why, X4_OK, "the AFTN channel %s is " CHANNEL_IS_ON_PROBATION, c->name);
    faults = json_array();
    if (is_on_probation)
        gateway_faults_add(faults, gateway_fault(FAULT_CIRCUIT, why.text, 0));
    observe_links(c->gateway, faults, is_on_probation);
    observe_check(c->gateway, CHECK_OTHER_SIDE, channel_check_up(c, &why), &why);
    if (is_on_probation)
        state_put(c->gateway->state, &probation_table, SLICE_NONE, SLICE_LIT("yes"));
    else
        state_delete(c->gateway->state, &probation_table, SLICE_NONE);
}

void channel_load_probation(struct channel *c)
{
    struct arena arena;
    struct slice value;

    arena_init(&arena, JOURNAL_MEMORY);
    if (state_get(c->gateway->state, &probation_table, SLICE_NONE, &arena, &value) == X4_OK)
        c->probation.failures = PROBATION_FAILURES;
    arena_free(&arena);
    publish_probation(c);
}

/* Time alone proves nothing about a connection whose output is stuck. */
static bool has_stayed_connected(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const int64_t stable_at = progress.connected_ms + PROBATION_MS;

    if (!channel_status(c).is_up || clock_ms() < stable_at)
        return false;
    if (!c->is_plain)
        return !has_unconfirmed(c);
    if (has_messages_to_repeat(c))
        return false;
    return progress.acknowledged == progress.written || progress.acknowledged_ms >= stable_at;
}

void channel_review_probation(struct channel *c)
{
    if (has_stayed_connected(c))
        channel_end_probation(c);
    publish_probation(c);
}

/* Some centres disconnect after each exchange, and could never outlast a probation. Without ACK,
 * they look like a tunnel that closes after it has lost our messages, so the operator must say
 * which it is. */
static bool is_completed_exchange(struct channel *c)
{
    if (!c->medium->is_closed_by_centre || !c->medium->is_closed_by_centre(c))
        return false;
    if (c->has_ack && has_unconfirmed(c))
        return false;
    if (c->has_ack && c->stability.has_heard_centre)
        return true;
    return conf_bool(&c->gateway->node, "centre-disconnects");
}

/* A dead tunnel resets each connection after about the same time. Repeating all messages on each of
 * them would fill the journal, and soon reuse the sequence numbers that the centre has to request.
 * So repetitions wait until a connection has outlived the failed ones. */
static void extend_repeat_delay(struct channel *c, const struct tcp_progress *failed)
{
    const int64_t since_ms = failed->written ? failed->first_written_ms : failed->connected_ms;
    const int64_t delay_ms = clock_ms() - since_ms + SECOND_MS;

    if (delay_ms > c->stability.repeat_delay_ms && delay_ms <= REPEAT_DELAY_MAX_MS)
        c->stability.repeat_delay_ms = delay_ms;
}

void channel_count_failure(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const bool has_failed_write = atomic_exchange(&c->stability.has_failed_write, false);

    /* A file channel checks for its other faults before it reopens. */
    if (c->medium == &files_medium && !has_failed_write)
        return;
    if (is_completed_exchange(c))
        channel_end_probation(c);
    pthread_mutex_lock(&c->lock);
    probation_count_failure(&c->probation, progress.connected_ms, clock_ms());
    pthread_mutex_unlock(&c->lock);
    publish_probation(c);
    extend_repeat_delay(c, &progress);
}

/* ---- sending during a probation -------------------------------------------------------------- */

bool channel_delays_repetitions(struct channel *c)
{
    if (!channel_delays_confirmations(c) || !has_messages_to_repeat(c))
        return false;
    return clock_ms() < channel_progress(c).connected_ms + c->stability.repeat_delay_ms;
}

int channel_await_repetitions(struct channel *c, struct why *why)
{
    const unsigned connection = channel_progress(c).connection;

    while (channel_delays_repetitions(c)) {
        if (!connection_is_quiet(c->gateway->stop, clock_ms() + CHANNEL_TICK_MS) ||
            channel_progress(c).connection != connection)
            return why_set(why, X4_ENET, CHANNEL_FAILED_UNCONFIRMED);
    }
    return X4_OK;
}

/* An x400d that does not know of the probation also offers mail that has a working alternate. If
 * the gateway took all that mail over, only an operator could divert it. */
int channel_check_probation(struct channel *c, struct why *why)
{
    if (!channel_delays_confirmations(c) || !channel_has_in_flight(c))
        return X4_OK;
    if (health_steers_routing(c->gateway) && clock_ms() >= c->stability.probation_since + SPREAD_MS)
        return X4_OK;
    why_set(why, X4_ENET, "the AFTN channel %s is " CHANNEL_IS_ON_PROBATION, c->name);
    return why_blame(why, X4_ENET, FAULT_CIRCUIT);
}

int channel_await_confirmation(struct channel *c, struct slice apdu, struct why *why)
{
    while (journal_find_in_flight(c->journal, apdu) == X4_OK) {
        const bool has_failed = !channel_status(c).is_up || has_messages_to_repeat(c);

        if (has_failed || !connection_is_quiet(c->gateway->stop, clock_ms() + CHANNEL_TICK_MS))
            return why_set(why, X4_ENET, CHANNEL_FAILED_UNCONFIRMED);
    }
    return X4_OK;
}
