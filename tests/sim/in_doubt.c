/* SPDX-License-Identifier: Apache-2.0 */
#include "in_doubt.h"

#include "mta/active/cluster.h"
#include "mta/requeue/item_decision.h"
#include "mta/work/decision.h"
#include "world.h"

#include <assert.h>

enum { COMMITTING_MAX = 16 * 1024 };

struct commit {
    const struct mta_decision *decision;
    struct sim_moment decided;
};

/* Of all nodes, in their order. */
static struct commit committing[COMMITTING_MAX];
static size_t count;
static const struct sim_moment *being_logged;
static const struct sim_world *world;

/* The decisions under way that may give an item up. They can take several rounds, and their cause
 * depends on the settings and the clock when they began. */
static struct giving_up {
    const struct mta_decision *decision;
    struct sim_moment ordered;
} givings_up[COMMITTING_MAX];
static size_t giving_up_count;
static const struct mta_failed *next_gives_up;
static bool next_is_about_an_item;

int __real_mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                           struct mta_done done);
int __wrap_mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                           struct mta_done done);
bool __real_mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                             const struct mta_failed *why, bool give_up);
bool __wrap_mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                             const struct mta_failed *why, bool give_up);
bool __real_mta_item_decide(struct mta_work *work, mta_decide_fn *decide,
                            struct mta_command command);
bool __wrap_mta_item_decide(struct mta_work *work, mta_decide_fn *decide,
                            struct mta_command command);
void __real_mta_decision_init(struct mta_decision *decision, struct mta *mta,
                              const struct mta_decision_ops *ops, void *ctx);
void __wrap_mta_decision_init(struct mta_decision *decision, struct mta *mta,
                              const struct mta_decision_ops *ops, void *ctx);
void __real_mta_decision_confirm(struct mta_decision *decision);
void __wrap_mta_decision_confirm(struct mta_decision *decision);
void __real_mta_lookups_write(struct mta_lookups *lookups, struct store_txn *txn);
void __wrap_mta_lookups_write(struct mta_lookups *lookups, struct store_txn *txn);
bool __real_mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
bool __wrap_mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
void __real_mta_decision_free(struct mta_decision *decision);
void __wrap_mta_decision_free(struct mta_decision *decision);

void sim_watch_decisions(const struct sim_world *w)
{
    world = w;
}

static const struct sim_node *node_of(const struct mta *mta)
{
    const struct sim_node *n = world->node + 1;

    while (n < world->node + world->processes && n->mta != mta)
        n++;
    assert(n->mta == mta);
    return n;
}

const struct sim_moment *sim_decided(void)
{
    return being_logged;
}

static void log_events(struct commit c)
{
    const struct mta *mta = c.decision->lookups.mta;

    c.decided.is_in_doubt = true;
    being_logged = &c.decided;
    for (const struct mta_held_event *e = c.decision->events.first; e; e = e->next)
        log_event(mta_log(mta), mta_wall(mta), e->number, e->fields, e->count);
    being_logged = NULL;
}

/* False: it was not being committed. */
static bool end_commit(const struct mta_decision *decision, struct commit *out)
{
    for (size_t i = 0; i < count; i++) {
        if (committing[i].decision != decision)
            continue;
        *out = committing[i];
        memmove(&committing[i], &committing[i + 1], (--count - i) * sizeof(*committing));
        return true;
    }
    return false;
}

int __wrap_mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                           struct mta_done done)
{
    int error;

    next_gives_up = why;
    error = __real_mta_item_return(mta, item, why, done);
    next_gives_up = NULL;
    return error;
}

bool __wrap_mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                             const struct mta_failed *why, bool give_up)
{
    bool has_left;

    next_gives_up = give_up ? why : NULL;
    has_left = __real_mta_item_reroute(mta, item, last_resort, why, give_up);
    next_gives_up = NULL;
    return has_left;
}

bool __wrap_mta_item_decide(struct mta_work *work, mta_decide_fn *decide,
                            struct mta_command command)
{
    bool has_decided;

    next_is_about_an_item = true;
    has_decided = __real_mta_item_decide(work, decide, command);
    next_is_about_an_item = false;
    return has_decided;
}

static void note_order(const struct mta_decision *decision, struct mta *mta)
{
    struct sim_moment ordered = sim_moment_of(node_of(mta));

    if (next_gives_up) {
        ordered.ordered_at = ordered.at;
        ordered.expired_ms = next_gives_up->expired ? mta_wall(mta) : 0;
    }
    assert(giving_up_count < COMMITTING_MAX);
    givings_up[giving_up_count++] = (struct giving_up){decision, ordered};
}

void __wrap_mta_decision_init(struct mta_decision *decision, struct mta *mta,
                              const struct mta_decision_ops *ops, void *ctx)
{
    if (next_gives_up || next_is_about_an_item)
        note_order(decision, mta);
    next_gives_up = NULL;
    next_is_about_an_item = false;
    __real_mta_decision_init(decision, mta, ops, ctx);
}

static struct giving_up *giving_up_of(const struct mta_decision *decision)
{
    for (size_t i = 0; i < giving_up_count; i++) {
        if (givings_up[i].decision == decision)
            return &givings_up[i];
    }
    return NULL;
}

void __wrap_mta_lookups_write(struct mta_lookups *lookups, struct store_txn *txn)
{
    struct commit c = {LIST_ITEM(&lookups->link, struct mta_decision, lookups.link),
                       sim_moment_of(node_of(lookups->mta))};
    const struct giving_up *giving_up = giving_up_of(c.decision);

    if (giving_up)
        sim_moment_add_order(&c.decided, &giving_up->ordered);
    assert(count < COMMITTING_MAX);
    committing[count++] = c;
    __real_mta_lookups_write(lookups, txn);
}

bool __wrap_mta_decision_revise(struct mta_decision *decision, bool was_objected_to)
{
    struct commit c;

    end_commit(decision, &c);
    return __real_mta_decision_revise(decision, was_objected_to);
}

void __wrap_mta_decision_confirm(struct mta_decision *decision)
{
    struct commit c;

    being_logged = end_commit(decision, &c) ? &c.decided : NULL;
    __real_mta_decision_confirm(decision);
    being_logged = NULL;
}

void __wrap_mta_decision_free(struct mta_decision *decision)
{
    struct giving_up *giving_up = giving_up_of(decision);
    struct commit c;

    if (giving_up)
        *giving_up = givings_up[--giving_up_count];
    if (end_commit(decision, &c))
        log_events(c);
    __real_mta_decision_free(decision);
}

void sim_log_commits_in_doubt(const struct mta *mta)
{
    for (size_t i = 0; i < count; i++) {
        if (committing[i].decision->lookups.mta == mta)
            log_events(committing[i]);
    }
}
