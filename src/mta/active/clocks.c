/* SPDX-License-Identifier: Apache-2.0 */
/* Determines the cluster time (mta/core/clock.h), and whether this node's clock disagrees with the
 * other nodes.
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

int64_t mta_database_time(const struct mta *mta)
{
    return mta_now(mta) + mta->clock->host_offset_ms - mta->cluster->skew_ms;
}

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

/* After a crash, a node has two live rows for a moment. Its clock must not count twice. */
static bool has_restarted(const struct store_poll *poll, const struct store_node *node)
{
    for (size_t i = 0; i < poll->node_count; i++) {
        if (poll->nodes[i].epoch > node->epoch && slice_eq(poll->nodes[i].name, node->name))
            return true;
    }
    return false;
}

/* Returns false if the node's clock is unknown. A node without a published skew agrees with the
 * store, unless its state says otherwise. */
static bool skew_of(const struct mta_cluster *c, const struct store_poll *poll,
                    const struct store_node *node, int64_t *skew_ms)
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
    return !has_restarted(poll, node);
}

/* ---- comparing ------------------------------------------------------------------------------- */

/* The store has read its clock at some moment of the last span_ms, so only a lead beyond that span
 * proves that ours is ahead. */
static void measure_skew(struct mta *mta, int64_t store_ms, int64_t span_ms)
{
    struct mta_cluster *c = mta->cluster;
    const int64_t host_ms = mta_host_wall(mta);
    const int64_t ahead = host_ms - store_ms;
    bool apart;

    mta->clock->host_offset_ms = host_ms - mta_now(mta);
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
        if (skew_of(c, poll, &poll->nodes[i], &skew_ms) && mta_clocks_match(skew_ms, with_skew_ms))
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

        if (!skew_of(c, poll, &poll->nodes[i], &skew_ms))
            continue;
        count = count_agreeing(c, poll, skew_ms);
        if (count > best_count || (count == best_count && llabs(skew_ms) < llabs(best_ms))) {
            best_ms = skew_ms;
            best_count = count;
        }
    }
    return best_ms;
}

static void review_own_clock(struct mta_cluster *c, int64_t reference_ms)
{
    const int64_t tolerance_ms = c->is_clock_wrong ? SKEW_RIGHT_MS : MTA_CLOCK_TOLERANCE_MS;

    if (llabs(reference_ms - c->skew_ms) <= tolerance_ms) {
        c->is_clock_wrong = false;
        c->has_agreed = true;
        c->agreed_at = c->answered_at;
    } else if (!c->has_agreed || c->answered_at >= c->agreed_at + DISAGREEMENT_MS) {
        c->is_clock_wrong = true;
    }
}

/* ---- the cluster time ------------------------------------------------------------------------ */

/* Returns the offset from our monotonic clock of a clock that has this skew. */
static int64_t offset_of(const struct mta *mta, int64_t skew_ms)
{
    return mta->clock->host_offset_ms - mta->cluster->skew_ms + skew_ms;
}

/* Returns the offset that the cluster time should have. */
static int64_t wanted_offset(const struct mta *mta, const struct store_poll *poll,
                             int64_t reference_ms)
{
    const struct mta_cluster *c = mta->cluster;
    const int64_t current_ms = mta->clock->cluster_offset_ms;
    const int64_t cluster_skew_ms = current_ms - offset_of(mta, 0);
    const bool is_jump = !mta_clocks_match(reference_ms, cluster_skew_ms);
    const bool is_away_from_store = llabs(reference_ms) > llabs(cluster_skew_ms);

    /* One clock alone cannot change the time, even if all other nodes are down. */
    if (is_jump && is_away_from_store && count_agreeing(c, poll, reference_ms) < 2)
        return current_ms;
    if (mta_clocks_match(reference_ms, c->skew_ms))
        return mta->clock->host_offset_ms;
    /* Another node's time is known only roughly, and following that noise would reorder mail. */
    return is_jump ? offset_of(mta, reference_ms) : current_ms;
}

/* A jump is adopted only after a delay. By then, every node has noticed it and suspended expiry, so
 * no node judges a timestamp of the new time by the old time. The skew of a node that has just died
 * may refer to another database server's clock, so each node must also have shown that it lives. */
static bool may_adopt_jump(const struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;
    const int64_t due_at = c->time_confirmed_at + DISAGREEMENT_MS;

    return c->answered_at >= due_at && mta_all_nodes_lived_at(mta, due_at);
}

/* The nodes do not adopt a jump at the same moment. So another node may have stamped mail with a
 * time that is withdrawn before we have adopted it, and our guard must see that time too. A shorter
 * episode is no jump: the nodes were still publishing their skews. */
static void withdraw_pending_jump(struct mta *mta)
{
    const struct mta_cluster *c = mta->cluster;
    const int64_t current_ms = mta->clock->cluster_offset_ms;

    if (c->answered_at - c->pending_since < DISAGREEMENT_MS / 2)
        return;
    mta->clock->cluster_offset_ms = c->pending_offset_ms;
    mta_clock(mta);
    mta->clock->cluster_offset_ms = current_ms;
    mta_clock(mta);
}

static void review_cluster_time(struct mta *mta, int64_t offset_ms)
{
    struct mta_cluster *c = mta->cluster;
    struct mta_clock *clock = mta->clock;
    const bool is_jump = !mta_clocks_match(offset_ms, clock->cluster_offset_ms);
    const bool is_pending = clock->is_changing && mta_clocks_match(offset_ms, c->pending_offset_ms);

    if (clock->is_changing && !is_pending)
        withdraw_pending_jump(mta);
    if (!is_pending)
        c->pending_since = c->answered_at;
    c->pending_offset_ms = offset_ms;
    clock->is_changing = is_jump && !may_adopt_jump(mta);
    if (clock->is_changing)
        return;
    c->time_confirmed_at = c->answered_at;
    clock->cluster_offset_ms = offset_ms;
    mta_clock(mta);
}

/* A starting node has no earlier reading to compare with, and there may be no other node. It takes
 * the first clock that fits the time which the cluster has last saved. */
static int64_t starting_offset(const struct mta *mta, int64_t reference_ms, struct slice saved)
{
    const int64_t skews_ms[] = {reference_ms, mta->cluster->skew_ms, 0};

    for (size_t i = 0; i < sizeof(skews_ms) / sizeof(*skews_ms); i++) {
        const int64_t offset_ms = offset_of(mta, skews_ms[i]);

        if (clock_guard_is_plausible(saved, mta_now(mta) + offset_ms + MTA_CLOCK_TOLERANCE_MS))
            return offset_ms;
    }
    return offset_of(mta, reference_ms);
}

void mta_clocks_start(struct mta *mta, const struct store_poll *poll, int64_t span_ms)
{
    struct mta_cluster *c = mta->cluster;
    char text[CLOCK_GUARD_TEXT];
    struct slice saved;

    measure_skew(mta, poll->clock_ms, span_ms);
    saved = mta_clock_load(mta, text);
    mta->clock->cluster_offset_ms = starting_offset(mta, reference_skew(c, poll), saved);
    mta->clock->has_cluster_time = true;
    c->time_confirmed_at = mta_fresh_now(mta);
    mta_clock_start(mta, saved);
}

void mta_clocks_compare(struct mta *mta, const struct store_poll *poll, int64_t span_ms)
{
    int64_t reference_ms;

    measure_skew(mta, poll->clock_ms, span_ms);
    reference_ms = reference_skew(mta->cluster, poll);
    review_own_clock(mta->cluster, reference_ms);
    review_cluster_time(mta, wanted_offset(mta, poll, reference_ms));
}

/* The store may have come back with another clock, and nobody could publish a skew meanwhile. */
void mta_clocks_allow_for_outage(struct mta_cluster *c)
{
    c->agreed_at = c->time_confirmed_at = c->answered_at;
}
