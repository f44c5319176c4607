/* SPDX-License-Identifier: Apache-2.0 */
#include "cluster.h"

#include "base/error.h"
#include "in_doubt.h"
#include "mta/active/cluster.h"
#include "store/fetch.h"
#include "world.h"

#include <stdlib.h>

enum {
    APART_MS = 1000, /* members find the store again at different times */
    PAGE_MS = 100,
    RECONNECT_MS = 2000, /* that a member grants the others when it has been out of touch */
    ROUND_MS = 250,
    SETTLE_MS = 6000
};

static const struct {
    const char *kind;
    unsigned faults;
    bool silences, blinds;
    bool is_made_up_for; /* while it lasts: all queues are served */
} ailments[SIM_AILMENTS] = {
    [SIM_PAUSED] = {"pause", .silences = true, .is_made_up_for = true},
    [SIM_OFFLINE] = {"offline", MEMORY_OFFLINE, .silences = true, .is_made_up_for = true},
    [SIM_STORE_DOWN] = {"store-down", .faults = MEMORY_OFFLINE},
    [SIM_DEAF] = {"deaf", MEMORY_DEAF, .blinds = true},
    [SIM_LATE_NOTIFICATIONS] = {"late-news", .faults = MEMORY_LATE_NOTIFICATIONS},
    [SIM_LATE_POLLS] = {"late-looks", MEMORY_LATE_POLLS, .blinds = true},
    [SIM_SLOW_BULK] = {"slow-bulk", MEMORY_SLOW_BULK, .is_made_up_for = true},
    [SIM_SLOW_COMMITS] = {"slow-commits"},
    [SIM_DRAINED] = {"drain", .is_made_up_for = true},
};

/* ---- faults ---------------------------------------------------------------------------------- */

/* While commits are slow, the members may not get over a fault before they are quick again. */
static void disturb(struct sim_world *w, int64_t until)
{
    if (until < w->cluster.slow_until)
        until = w->cluster.slow_until;
    if (w->cluster.calm_at < until)
        w->cluster.calm_at = until;
}

static unsigned faults_of(const struct sim_member *m)
{
    unsigned faults = !m->snap                     ? 0
                      : sim_get(m->snap, "stored") ? MEMORY_CUT_AFTER
                                                   : MEMORY_CUT_BEFORE;

    for (int i = 0; i < SIM_AILMENTS; i++)
        faults |= m->until[i] ? ailments[i].faults : 0;
    if (m->commit_ends_at && !m->until[SIM_PAUSED] && !(faults & MEMORY_OFFLINE))
        faults |= MEMORY_COMMITTING;
    return faults;
}

static void put_in_effect(struct sim_member *m)
{
    struct sim_node *n = m->node;

    sim_host_pause(sim_node_io(n), m->until[SIM_PAUSED] != 0);
    if (n->store)
        memory_set_faults(n->world->cluster.db, store_epoch(n->store), faults_of(m));
    if (sim_is_awake(n) && m->draining != (m->until[SIM_DRAINED] != 0)) {
        m->draining = !m->draining;
        mta_node_drain(n->mta, m->draining);
    }
}

/* Adds up: the store may be away between two such faults. */
static bool silences(struct sim_member *m, int ailment, int64_t ms)
{
    if (ailments[ailment].blinds)
        return (m->blind_ms += ms + STORE_LEASE_MS) >= MTA_READ_OUTAGE_MS;
    /* a member that was silent cannot make up for it while the store is down */
    return ailments[ailment].silences || (ailment == SIM_STORE_DOWN && sim_member_was_silent(m));
}

static void afflict(struct sim_member *m, int ailment, int64_t ms)
{
    const int64_t now = sim_now(m->node->world), until = now + (ms > 0 ? ms : 1);

    if (m->until[ailment] < until)
        m->until[ailment] = until;
    if (silences(m, ailment, ms) && m->silent_until < until) {
        m->silent_until = until;
        m->is_cut_off_unnoticed &= ailment == SIM_STORE_DOWN;
    }
    if (ailment != SIM_SLOW_COMMITS)
        disturb(m->node->world, ailments[ailment].is_made_up_for ? now : until);
    put_in_effect(m);
}

static struct sim_member *member_of(struct sim_world *w, const struct sim_entry *e)
{
    const struct sim_node *n = sim_named(w, e, "node");

    return n && n->running ? n->member : NULL;
}

void sim_cluster_fault(struct sim_world *w, const struct sim_entry *e)
{
    for (int i = 0; i < SIM_AILMENTS; i++) {
        if (member_of(w, e) && strcmp(e->kind->name, ailments[i].kind) == 0)
            afflict(member_of(w, e), i, sim_get(e, "ms"));
    }
}

/* By themselves slow commits excuse nothing but delays. The last one may end after the entry's
 * time, and the others expect one more after it. */
void sim_cluster_slow(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_cluster *c = &w->cluster;
    const int64_t until = sim_now(w) + sim_get(e, "ms") + sim_get(e, "each") + STORE_SLOW_COMMIT_MS;
    const bool meets_fault = !sim_cluster_is_calm(w) || sim_cluster_has_ailment(c);

    for (struct sim_member *m = c->member; m < c->member + c->members; m++) {
        if (!sim_get(e, "all") && m != member_of(w, e))
            continue;
        m->slow_ms = sim_get(e, "each");
        afflict(m, SIM_SLOW_COMMITS, sim_get(e, "ms"));
    }
    c->slow_ms = sim_get(e, "each");
    c->slow_until = c->slow_until > until ? c->slow_until : until;
    if (meets_fault)
        disturb(w, sim_now(w));
}

void sim_cluster_doze(struct sim_world *w, const struct sim_entry *e)
{
    w->cluster.doze_ms = sim_get(e, "ms");
}

void sim_cluster_wander(struct sim_world *w, const struct sim_entry *e)
{
    w->cluster.wanders = sim_get(e, "times");
    w->cluster.wander_ms = sim_get(e, "ms");
}

void sim_cluster_snap(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_member *m = member_of(w, e);

    if (!m)
        return;
    m->snap = e;
    put_in_effect(m);
}

/* A short outage can fall between two polls of the others. If it cuts off a member's slow commit,
 * that member looks to them like one that is cut off alone. */
void sim_cluster_store_down(struct sim_world *w, const struct sim_entry *e)
{
    const bool may_go_unnoticed = sim_get(e, "ms") < STORE_POLL_MS + 2 * w->commit_ms;

    for (unsigned i = 0; i < w->cluster.members; i++) {
        struct sim_member *m = &w->cluster.member[i];

        afflict(m, SIM_STORE_DOWN, sim_get(e, "ms") + sim_rng_between(&w->rng, 0, APART_MS));
        if (may_go_unnoticed && m->commit_ends_at && m->silent_until < m->until[SIM_STORE_DOWN]) {
            m->silent_until = m->until[SIM_STORE_DOWN];
            m->is_cut_off_unnoticed = true;
        }
    }
}

void sim_cluster_give(struct sim_world *w, const struct sim_entry *e)
{
    const struct sim_member *to = member_of(w, e);

    for (unsigned i = 0; to && i < w->cluster.members; i++) {
        const struct sim_node *n = w->cluster.member[i].node;
        int64_t nth = 0;

        if (!sim_is_awake(n) || n == to->node)
            continue;
        for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q; q = mta_next_queue(n->mta, q)) {
            if (++nth == sim_get(e, "nth") || !sim_get(e, "nth"))
                (void)mta_give_queue(n->mta, q->dn, store_epoch(to->node->store));
        }
    }
}

/* What lasts for a while ends by itself. */
void sim_cluster_heal(struct sim_world *w)
{
    for (unsigned i = 0; i < w->cluster.members; i++) {
        struct sim_member *m = &w->cluster.member[i];

        sim_host_clock(sim_node_io(m->node), 0);
        m->snap = NULL;
        put_in_effect(m);
    }
}

/* ---- a member and its store ------------------------------------------------------------------ */

static void wake(void *ctx)
{
    ((struct sim_member *)ctx)->woken = true;
}

/* The process ends, and the fate of what it had in hand is unknown. */
static void fenced(void *ctx)
{
    struct sim_member *m = ctx;

    sim_log_commits_in_doubt(m->node->mta);
    m->fenced = m->node->dying = true;
    sim_journal_interruption(m->node);
}

int sim_member_open(struct sim_node *n, struct store_params *params, char *text, size_t size)
{
    struct sim_member *m = n->member;
    int error;

    m->snap = NULL;
    m->until[SIM_PAUSED] = m->until[SIM_DRAINED] = m->commit_ends_at = 0;
    m->fenced = m->taken = m->draining = false;
    sim_cluster_clock_started(n);
    params->engine = memory_database_engine(n->world->cluster.db);
    params->wake = wake;
    params->wake_ctx = m;
    error = faults_of(m) & MEMORY_OFFLINE ? X4_ELOST : store_open(params, &n->store, text, size);
    if (error)
        return error;
    m->listener = (struct store_listener){.fenced = fenced, .ctx = m};
    store_listen(n->store, &m->listener);
    put_in_effect(m);
    disturb(n->world, sim_now(n->world));
    return X4_OK;
}

void sim_member_dies(struct sim_node *n)
{
    n->member->until[SIM_PAUSED] = n->member->commit_ends_at = 0;
    sim_host_pause(sim_node_io(n), false);
    memory_set_faults(n->world->cluster.db, store_epoch(n->store), MEMORY_OFFLINE);
    disturb(n->world, sim_now(n->world));
}

static bool has_commits(const struct sim_member *m)
{
    const struct store *store = m->node->store;
    const bool busy =
        m->until[SIM_SLOW_BULK] ? store_pending(store) > 0 : store_commits_in_flight(store) > 0;

    return busy && !(faults_of(m) & MEMORY_OFFLINE);
}

static bool awaits_commit(const struct sim_member *m)
{
    return sim_now(m->node->world) < m->commit_ends_at;
}

bool sim_member_has_work(const struct sim_member *m)
{
    return m->woken || (has_commits(m) && !awaits_commit(m));
}

void sim_member_write(struct sim_member *m)
{
    if (m->until[SIM_SLOW_COMMITS] && !m->commit_ends_at && has_commits(m)) {
        m->commit_ends_at = sim_now(m->node->world) + m->slow_ms;
        put_in_effect(m);
    }
    if (awaits_commit(m)) {
        store_run_fetches(m->node->store);
        return;
    }
    if (m->commit_ends_at) {
        m->commit_ends_at = 0;
        put_in_effect(m);
    }
    store_write(m->node->store);
}

bool sim_member_was_silent(const struct sim_member *m)
{
    const struct sim_world *w = m->node->world;

    return m->silent_until && sim_now(w) <= m->silent_until + STORE_HEARTBEAT_MS + 4 * w->commit_ms;
}

/* ---- time ------------------------------------------------------------------------------------ */

static bool step_snap(struct sim_world *w, struct sim_member *m)
{
    const struct sim_entry *e = m->snap;

    if (!e || !m->node->running ||
        memory_faults(w->cluster.db, store_epoch(m->node->store)) == faults_of(m))
        return false;
    sim_say(w, m->node, "the line breaks within a commit");
    m->snap = NULL;
    if (sim_get(e, "dies"))
        sim_world_crash(w, (int)m->node->index, false, sim_get(e, "ms"));
    else
        afflict(m, SIM_OFFLINE, sim_get(e, "ms"));
    return true;
}

static bool step_doze(struct sim_world *w, struct sim_member *m)
{
    if (!w->cluster.doze_ms || w->healed || !sim_is_awake(m->node))
        return false;
    LIST_EACH(it, &m->node->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);
        const uint64_t left = a->out ? mta_out_len(a->out) - a->out_offset : 0;

        if (left == 0 || left / 1024 >= a->checkpoint_kib)
            continue;
        sim_say(w, m->node, "is paused");
        afflict(m, SIM_PAUSED, w->cluster.doze_ms);
        w->cluster.doze_ms = 0;
        return true;
    }
    return false;
}

static void move_address(struct sim_world *w, struct sim_member *of, struct sim_member *to)
{
    char address[IO_ADDR_TEXT];

    if (to == of->holder)
        return;
    sim_site_host(w->cluster.number, (unsigned)(of - w->cluster.member), address);
    sim_say(w, to->node, "has %s", address);
    sim_host_move(sim_node_io(of->holder->node), sim_node_io(to->node), address);
    of->holder = to;
    disturb(w, sim_now(w));
}

static bool is_confirmed_at_a_node(const struct sim_world *w)
{
    for (const struct sim_node *n = w->node + 1; n <= w->node + w->nodes; n++) {
        if (!n->running || n->member)
            continue;
        LIST_EACH(it, &n->x400->associations)
        {
            const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);
            struct stack_mark mark;

            if (a->out && stack_confirmed(a->stack, &mark))
                return true;
        }
    }
    return false;
}

static bool has_confirmed_part(const struct sim_node *n)
{
    LIST_EACH(it, &n->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->in && !a->initiator && a->resuming.advanced && is_confirmed_at_a_node(n->world))
            return true;
    }
    return false;
}

/* The member is not told, and may go on writing. */
static void wander(struct sim_world *w, struct sim_member *m)
{
    struct sim_cluster *c = &w->cluster;
    bool had_address = false;

    for (struct sim_member *of = c->member; of < c->member + c->members; of++) {
        if (of->holder != m)
            continue;
        had_address = true;
        of->lent_until = sim_now(w) + c->wander_ms;
        move_address(w, of, &c->member[(m - c->member + 1) % c->members]);
    }
    for (unsigned i = 1; had_address && i <= w->nodes; i++)
        sim_break(sim_node_io(&w->node[i]), sim_node_io(m->node), true);
    c->wanders -= had_address;
    if (had_address && sim_rng_percent(&w->rng, 50))
        afflict(m, SIM_SLOW_BULK, c->wander_ms);
}

/* As soon as the last one has arrived. */
static void put_off_next_page(struct sim_member *m)
{
    const struct mta_cluster *c = m->has_read && m->node->running ? m->node->mta->cluster : NULL;

    if (c && c->item_fetch)
        return;
    if (c)
        sim_node_io(m->node)->ops->timer_set(c->reader, PAGE_MS);
    m->has_read = false;
}

static bool step_member(struct sim_world *w, struct sim_member *m)
{
    if (m->fenced && m->node->running) {
        sim_say(w, m->node, "fenced");
        sim_world_crash(w, (int)m->node->index, false, SIM_RESTART_MS);
        return true;
    }
    put_off_next_page(m);
    if (w->cluster.wanders > 0 && !w->healed && sim_is_awake(m->node) &&
        has_confirmed_part(m->node))
        wander(w, m);
    if (step_snap(w, m) || step_doze(w, m))
        return true;
    for (int i = 0; i < SIM_AILMENTS; i++) {
        if (m->until[i] && m->until[i] <= sim_now(w)) {
            sim_say(w, m->node, "%s is over", ailments[i].kind);
            m->until[i] = 0;
            disturb(w, sim_now(w) + RECONNECT_MS);
            put_in_effect(m);
            return true;
        }
    }
    return false;
}

/* As keepalived does it. */
static void float_address(struct sim_world *w, unsigned member)
{
    struct sim_cluster *c = &w->cluster;
    struct sim_member *m = &c->member[member], *to = m;

    if (m->lent_until && m->lent_until <= sim_now(w)) {
        m->lent_until = 0;
        move_address(w, m, m);
    }
    if (m->lent_until || !c->float_ms)
        return;
    if (!m->ready && sim_now(w) - m->holder->ready_at < c->float_ms)
        return;
    for (unsigned i = 1; i < c->members && !to->ready; i++)
        to = &c->member[(member + i) % c->members];
    if (to->ready)
        move_address(w, m, to);
}

static bool holds_items(const struct mta *mta)
{
    for (struct mta_queue *q = mta_next_queue(mta, NULL); q; q = mta_next_queue(mta, q)) {
        if (q->held_count && q != mta->quarantine)
            return true;
    }
    return false;
}

static void make_round(struct sim_world *w)
{
    struct sim_cluster *c = &w->cluster;

    for (struct sim_member *m = c->member; m < c->member + c->members; m++) {
        const bool ready = sim_is_awake(m->node) && mta_node_state(m->node->mta) == MTA_NODE_READY;

        if (m->ready && !ready)
            sim_cluster_watch_freezing(w, m->node);
        if (ready != m->ready || m->running != m->node->running)
            disturb(w, sim_now(w));
        m->running = m->node->running;
        m->ready = ready;
        if (ready && sim_now(w) > c->calm_at && !faults_of(m))
            m->blind_ms = 0;
        if (ready)
            m->ready_at = sim_now(w);
        if (ready && w->healed && holds_items(m->node->mta)) /* they may have come just now */
            w->place[m->node->index].restore_at = sim_now(w);
    }
    for (unsigned i = 0; i < c->members; i++)
        float_address(w, i);
    sim_cluster_watch_items(w);
}

bool sim_cluster_step(struct sim_world *w)
{
    struct sim_cluster *c = &w->cluster;

    for (unsigned i = 0; i < c->members; i++) {
        if (step_member(w, &c->member[i]))
            return true;
    }
    if (!c->members || sim_now(w) < c->round_at)
        return false;
    c->round_at = sim_now(w) + ROUND_MS;
    make_round(w);
    return true;
}

int64_t sim_cluster_next(const struct sim_world *w)
{
    const struct sim_cluster *c = &w->cluster;
    int64_t next = c->members ? c->round_at : INT64_MAX;

    for (const struct sim_member *m = c->member; m < c->member + c->members; m++) {
        if (awaits_commit(m) && m->commit_ends_at < next)
            next = m->commit_ends_at;
        for (int i = 0; i < SIM_AILMENTS; i++) {
            if (m->until[i] && m->until[i] < next)
                next = m->until[i];
        }
    }
    return next;
}

/* ---- the whole ------------------------------------------------------------------------------- */

struct sim_node *sim_cluster_node(struct sim_cluster *c, int64_t epoch)
{
    for (unsigned i = 0; i < c->members; i++) {
        struct sim_node *n = c->member[i].node;

        if (n->store && store_epoch(n->store) == epoch)
            return n;
    }
    return NULL;
}

/* Reading takes time, in which news can come. */
static void paged(void *ctx, int64_t epoch)
{
    struct sim_world *w = ctx;
    const struct sim_node *n = sim_cluster_node(&w->cluster, epoch);

    if (n)
        n->member->has_read = true;
}

static int64_t database_clock(void *ctx)
{
    struct io *host = ((struct sim_world *)ctx)->cluster.db_host;

    return host->ops->wall(host);
}

void sim_cluster_make(struct sim_world *w)
{
    const struct sim_entry *e = sim_site_cluster(w->plan);
    struct sim_cluster *c = &w->cluster;

    if (!e)
        return;
    c->number = (int)sim_get(e, "node");
    c->members = sim_site_members(w->plan, c->number);
    c->float_ms = sim_get(e, "float");
    c->page = (unsigned)sim_get(e, "page");
    c->db_host = sim_host(w->net, "10.9.9.9");
    c->db = memory_database_new();
    c->homes = json_object();
    if (!c->db)
        abort();
    memory_database_hook(c->db,
                         &(struct memory_hooks){database_clock, sim_cluster_committed, paged, w});
    for (struct sim_member *m = c->member; m < c->member + c->members; m++) {
        m->node = &w->node[m == c->member ? (unsigned)c->number : ++w->processes];
        m->node->member = m->holder = m;
    }
}

void sim_cluster_free(struct sim_world *w)
{
    memory_database_free(&w->cluster.db);
    json_decref(w->cluster.homes);
    free(w->cluster.stored);
}

void sim_cluster_restart(struct sim_world *w)
{
    w->cluster.page = 0;
    for (unsigned i = 0; i < w->cluster.members; i++)
        sim_world_crash(w, (int)w->cluster.member[i].node->index, true, i ? 2 * SETTLE_MS : 1);
    if (w->cluster.members)
        sim_world_wait(w, SETTLE_MS);
}

void sim_cluster_any_host(struct sim_world *w, int node, char text[IO_ADDR_TEXT])
{
    const bool several = node == w->cluster.number;

    sim_site_host(node, several ? (unsigned)sim_rng_between(&w->rng, 0, w->cluster.members - 1) : 0,
                  text);
}
