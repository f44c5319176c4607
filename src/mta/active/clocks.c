/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether this node's clock disagrees with the other nodes.
 *
 * Each node measures its skew, which is how far its clock is ahead of the store's, and publishes it
 * in its row. The difference between two skews is the difference between the two nodes' clocks,
 * whatever the store's clock shows. The reference is the node that agrees with the most nodes. The
 * store's clock only breaks a tie, so it cannot stop nodes that agree with each other. */
#include "mta/active/cluster.h"

#include "mta/active/active.h"
#include "mta/core/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The skew is the first member of the JSON, so that the rest need not be parsed at each poll. */
#define SKEW_PREFIX "{\"" MTA_SKEW_MEMBER "\":"

enum {
    SKEW_LOGGED_MS = 500,
    SKEW_RIGHT_MS = 4000, /* a clock that was wrong counts as right again below this */
    /* When the store's clock is set, the nodes need this long to publish their new skews. */
    DISAGREEMENT_MS = 2000,
    SKEW_DIGITS = 17, /* few enough for the difference of two skews not to overflow */
};

int64_t mta_node_skew_ms(const struct mta *mta)
{
    return mta->cluster->skew_ms;
}

/* ---- publishing ------------------------------------------------------------------------------ */

struct slice mta_clocks_add_skew(struct mta_cluster *c)
{
    const struct slice json = buf_view(&c->json);
    /* Other nodes show a node without JSON as starting, and the skew must not change that. */
    const struct slice members =
        json.len > sizeof("{}") - 1 ? slice_from(json, 1) : SLICE_LIT("\"state\":\"starting\"}");

    if (c->published_skew_ms == 0)
        return json;
    buf_reset(&c->json_with_skew);
    buf_printf(&c->json_with_skew, SKEW_PREFIX "%" PRId64 ",", c->published_skew_ms);
    buf_slice(&c->json_with_skew, members);
    return c->json_with_skew.error ? json : buf_view(&c->json_with_skew);
}

/* Returns false if the node's clock is unknown. A node without a published skew agrees with the
 * store, unless its state says otherwise. That also holds for older releases. */
static bool skew_of(const struct mta_cluster *c, const struct store_node *node, int64_t *skew_ms)
{
    const enum mta_node_state state = mta_node_state_of(node->state.flags);
    char digits[SKEW_DIGITS + 1];

    *skew_ms = 0;
    if (node->epoch == c->epoch) {
        *skew_ms = c->skew_ms;
        return true;
    }
    if (node->dead || state >= MTA_NODE_FROZEN)
        return false;
    if (!slice_has_prefix(node->state.json, SKEW_PREFIX))
        return state != MTA_NODE_WRONG_CLOCK;
    snprintf(digits, sizeof(digits), "%.*s",
             SLICE_ARG(slice_from(node->state.json, sizeof(SKEW_PREFIX) - 1)));
    *skew_ms = strtoll(digits, NULL, 10);
    return true;
}

/* ---- comparing ------------------------------------------------------------------------------- */

/* The store has read its clock at some moment of the last span_ms, so only a lead beyond that span
 * proves that ours is ahead. */
static void measure_skew(struct mta *mta, int64_t store_ms, int64_t span_ms)
{
    struct mta_cluster *c = mta->cluster;
    const int64_t ahead = mta_wall(mta) - store_ms;
    bool apart;

    if (ahead < 0)
        c->skew_ms = ahead;
    else
        c->skew_ms = ahead > span_ms ? ahead - span_ms : 0;
    if (llabs(c->skew_ms - c->published_skew_ms) > SKEW_LOGGED_MS)
        c->published_skew_ms = llabs(c->skew_ms) > SKEW_LOGGED_MS ? c->skew_ms : 0;
    apart =
        c->is_skew_logged ? llabs(ahead) > SKEW_LOGGED_MS / 2 : llabs(c->skew_ms) > SKEW_LOGGED_MS;
    if (apart != c->is_skew_logged)
        LOG_EVENT(mta->log, mta_wall(mta), apart ? EVENT_CLOCKS_APART : EVENT_CLOCKS_AGREE,
                  EV_INT("ms", c->skew_ms));
    c->is_skew_logged = apart;
}

static size_t count_agreeing(const struct mta_cluster *c, const struct store_poll *poll,
                             int64_t with_skew_ms)
{
    size_t count = 0;
    int64_t skew_ms;

    for (size_t i = 0; i < poll->node_count; i++) {
        if (skew_of(c, &poll->nodes[i], &skew_ms) &&
            llabs(skew_ms - with_skew_ms) <= MTA_CLOCK_TOLERANCE_MS)
            count++;
    }
    return count;
}

static int64_t reference_skew(const struct mta_cluster *c, const struct store_poll *poll)
{
    int64_t best_ms = c->skew_ms;
    size_t best_count = 0;

    for (size_t i = 0; i < poll->node_count; i++) {
        int64_t skew_ms;
        size_t count;

        if (!skew_of(c, &poll->nodes[i], &skew_ms))
            continue;
        count = count_agreeing(c, poll, skew_ms);
        if (count > best_count || (count == best_count && llabs(skew_ms) < llabs(best_ms))) {
            best_ms = skew_ms;
            best_count = count;
        }
    }
    return best_ms;
}

/* A node whose clock is far behind must stop at once. The mail that it accepts would look expired
 * to the other nodes. */
static bool may_await_other_nodes(const struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;
    const struct clock_guard *clock = mta_clock(mta);

    if (!c->has_agreed || (clock_guard_is_waiting(clock) && clock->behind_ms))
        return false;
    return c->answered_at < c->agreed_at + DISAGREEMENT_MS;
}

void mta_clocks_compare(struct mta *mta, const struct store_poll *poll, int64_t span_ms)
{
    struct mta_cluster *c = mta->cluster;
    const int64_t tolerance_ms = c->is_clock_wrong ? SKEW_RIGHT_MS : MTA_CLOCK_TOLERANCE_MS;
    int64_t others_ahead_ms;

    measure_skew(mta, poll->clock_ms, span_ms);
    others_ahead_ms = reference_skew(c, poll) - c->skew_ms;
    if (llabs(others_ahead_ms) <= tolerance_ms) {
        c->is_clock_wrong = false;
        c->has_agreed = true;
        c->agreed_at = c->answered_at;
        mta->clock->agreed_lead_ms = mta_wall(mta) - mta_now(mta);
    } else if (!may_await_other_nodes(mta)) {
        c->is_clock_wrong = true;
    }
    if (!c->is_clock_wrong || llabs(others_ahead_ms) <= CLOCK_LARGE_JUMP_MS)
        others_ahead_ms = 0;
    mta->clock->others_ahead_ms = others_ahead_ms;
    mta_clock(mta);
}

/* The store may have come back with another clock, and nobody could publish a skew meanwhile. */
void mta_clocks_allow_for_outage(struct mta_cluster *c)
{
    c->agreed_at = c->answered_at;
}
