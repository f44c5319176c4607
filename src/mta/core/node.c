/* SPDX-License-Identifier: Apache-2.0 */
/* Determines what this node (one running x400d) may do in its current state, and notifies an
 * observer when that state changes. Work on items is suspended when a read finds the store
 * unreachable. This file also has the table of operations for a standalone node. The table for a
 * cluster member is in mta/active/node.c. */
#include "mta/core/node.h"

#include "mta/core/clock.h"
#include "mta/core/state.h"

const struct mta_node_ops *mta_node_ops(const struct mta *mta)
{
    return mta->node.ops;
}

enum mta_node_state mta_node_state(const struct mta *mta)
{
    return mta->node.state;
}

const char *mta_node_state_name(enum mta_node_state state)
{
    static const char *const names[] = {[MTA_NODE_READY] = "ready",
                                        [MTA_NODE_DRAINING] = "draining",
                                        [MTA_NODE_WRONG_CLOCK] = "wrong-clock",
                                        [MTA_NODE_FROZEN] = "frozen",
                                        [MTA_NODE_FENCED] = "fenced"};

    return names[state];
}

void mta_node_observe(struct mta *mta, void (*changed)(void *ctx), void *ctx)
{
    mta->node.changed = changed;
    mta->node.changed_ctx = ctx;
}

void mta_node_notify_observer(struct mta *mta)
{
    if (mta->node.changed)
        mta->node.changed(mta->node.changed_ctx);
}

/* ---- what the node may do -------------------------------------------------------------------- */

bool mta_has_lease(const struct mta *mta)
{
    return mta->node.ops->has_lease(mta);
}

bool mta_is_halted(const struct mta *mta)
{
    if (mta->inquiry || mta->node.is_stalled || mta->node.is_suspended)
        return true;
    return mta->node.state > MTA_NODE_DRAINING || !mta_clock_is_agreed(mta);
}

bool mta_does_upkeep(const struct mta *mta)
{
    return !mta->inquiry && !mta->node.lacks_upkeep;
}

bool mta_directory_is_current(const struct mta *mta)
{
    return !mta->node.is_stalled && mta->node.newest_directory <= mta->node.directory;
}

int mta_read_result(struct mta *mta, int result)
{
    if (!mta->node.ops->is_outage || !mta->node.ops->is_outage(mta, result))
        return result;
    mta->node.is_stalled = true;
    return X4_EBUSY;
}

bool mta_is_stalled(const struct mta *mta)
{
    return mta->node.is_stalled;
}

/* ---- a single node --------------------------------------------------------------------------- */

static void follow_drain(struct mta *mta)
{
    const enum mta_node_state before = mta->node.state;

    mta->node.state = mta->node.is_draining ? MTA_NODE_DRAINING : MTA_NODE_READY;
    if (mta->node.state != before)
        mta_node_notify_observer(mta);
}

static bool always(const struct mta *mta)
{
    (void)mta;
    return true;
}

static void nothing(struct mta *mta)
{
    (void)mta;
}

static enum mta_maker maker_of(const struct mta *mta, int64_t id)
{
    (void)mta;
    (void)id;
    return MTA_THIS_NODE;
}

const struct mta_node_ops mta_single_node = {
    .has_lease = always,
    .follow_drain = follow_drain,
    .maker_of = maker_of,
    .hand_over = nothing,
    .has_handed_over = always,
    .leave = nothing,
};
