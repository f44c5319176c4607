/* SPDX-License-Identifier: Apache-2.0 */
/* The invariants of a cluster: one-home, one-decision, at-home, stays-alive and limits.
 *
 * at-home gives the nodes time to get over a fault. It is excused for 2 s after a death or the
 * beginning of a fault, and for 4 s after a fault's end. Faults of the store, of notifications and
 * of polls also suspend it while they last, because no other node can make up for them. Slow
 * commits allow an item to be late by four of them, and a home to be without a lease during one. A
 * fault that meets slow commits suspends the invariant until 5 s after the last of them.
 *
 * stays-alive excuses the takeover of a node whose slow commit is cut off by an outage of the
 * store that is too short for the others to notice. To them it looks cut off alone. */
#include "cluster.h"
#include "mta/core/state.h"
#include "store/engine.h"
#include "world.h"

#include <stdlib.h>

enum {
    TAKEOVER_MS = 2000, /* after a fault, until homes must be settled */
    KNOWN_MS = 1000,    /* until a home must have an item then, without the store's delays */
    TURNS = 16,         /* of stores that both may take */
    SLOW_TURNS = 4,     /* slow commits, to make a queue's row and to move it */
};

/* ---- commits --------------------------------------------------------------------------------- */

static struct sim_stored *find_stored(struct sim_cluster *c, int64_t id)
{
    for (size_t i = c->stored_count; i-- > 0;) {
        if (c->stored[i].id == id)
            return &c->stored[i];
    }
    return NULL;
}

static void check_decision(struct sim_world *w, const struct sim_node *n,
                           const struct sim_stored *s)
{
    if (s->ended)
        sim_violated(w, "one-decision", 0, "%s decides about item %lld, which has ended", n->label,
                     (long long)s->id);
    else if (n->member->taken || json_integer_value(json_object_get(w->cluster.homes, s->queue)) !=
                                     store_epoch(n->store))
        sim_violated(w, "one-decision", 0, "%s decides about item %lld, and is not the home of %s",
                     n->label, (long long)s->id, s->queue);
}

static void note_put(struct sim_world *w, const struct sim_node *n, const struct store_item *item)
{
    struct sim_cluster *c = &w->cluster;
    struct sim_stored *s = find_stored(c, item->id);

    if (s && s->made_in != w->result->steps) /* else its maker puts it twice */
        check_decision(w, n, s);
    if (!s) {
        c->stored = reallocarray(c->stored, c->stored_count + 1, sizeof(*s));
        if (!c->stored)
            abort();
        s = &c->stored[c->stored_count++];
        *s = (struct sim_stored){
            .id = item->id, .made_in = w->result->steps, .known_at = sim_now(w)};
    }
    snprintf(s->queue, sizeof(s->queue), "%.*s", SLICE_ARG(item->queue));
}

static void note_end(struct sim_world *w, const struct sim_node *n, int64_t id)
{
    struct sim_stored *s = find_stored(&w->cluster, id);

    if (!s)
        return;
    check_decision(w, n, s);
    s->ended = true;
}

static void note_move(struct sim_world *w, const struct sim_node *n, const struct store_queue *q)
{
    struct sim_cluster *c = &w->cluster;
    const struct sim_node *to = sim_cluster_node(c, q->home);
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(q->dn));
    sim_say(w, n, "moves %s to %s", strrchr(dn, '=') ? strrchr(dn, '=') + 1 : dn,
            to ? to->label : "nobody");
    json_object_set_new(c->homes, dn, json_integer(q->home));
    w->result->moves++;
}

static void note_take(struct sim_world *w, const struct sim_node *n, const struct sim_node *dead)
{
    w->result->takeovers += !w->healed;
    if (!dead)
        return;
    dead->member->taken = true;
    if (store_lease(dead->store) > sim_now(w))
        sim_violated(w, "one-home", 0, "%s takes %s, whose lease is good", n->label, dead->label);
    if (!sim_member_was_silent(dead->member))
        sim_violated(w, "stays-alive", 0, "%s takes %s, which has no fault", n->label, dead->label);
    else if (dead->member->is_cut_off_unnoticed)
        sim_excuse(w, SIM_X_SHORT_OUTAGE, 0);
}

void sim_cluster_committed(void *world, int64_t epoch, const struct op *op)
{
    struct sim_world *w = world;
    const struct sim_node *n = sim_cluster_node(&w->cluster, epoch);

    switch (op->kind) {
    case OP_PUT_ITEM:
    case OP_SET_ITEM: note_put(w, n, &op->u.item); break;
    case OP_DELETE_ITEM:
    case OP_END_ITEM: note_end(w, n, op->u.gone.id); break;
    case OP_MOVE_QUEUE: note_move(w, n, &op->u.queue); break;
    case OP_TAKE_NODE: note_take(w, n, sim_cluster_node(&w->cluster, op->u.node.epoch)); break;
    default: break;
    }
}

/* ---- members --------------------------------------------------------------------------------- */

bool sim_cluster_is_calm(const struct sim_world *w)
{
    return sim_now(w) >= w->cluster.calm_at + TAKEOVER_MS;
}

bool sim_cluster_has_ailment(const struct sim_cluster *c)
{
    for (const struct sim_member *m = c->member; m < c->member + c->members; m++) {
        for (int i = 0; i < SIM_AILMENTS; i++) {
            if (m->until[i])
                return true;
        }
    }
    return false;
}

void sim_cluster_watch_freezing(struct sim_world *w, const struct sim_node *n)
{
    if (sim_is_awake(n) && mta_node_state(n->mta) == MTA_NODE_FROZEN && sim_cluster_is_calm(w))
        sim_violated(w, "stays-alive", 0, "%s is frozen, but has no fault", n->label);
}

/* ---- items ----------------------------------------------------------------------------------- */

/* A member that stands still, or has lost its lease, serves nobody. A slow commit ends with a new
 * lease. */
static bool is_known(const struct sim_stored *s, const struct sim_node *home)
{
    return home && sim_is_awake(home) &&
           (mta_has_lease(home->mta) || home->member->commit_ends_at) &&
           mta_table_find(&home->mta->queues->items, s->id);
}

/* Is there a member that could be home, and is the queue not being read in small pages? */
static bool can_be_known(const struct sim_cluster *c, const struct sim_stored *s,
                         const struct sim_node *home)
{
    const struct mta_queue *q = home ? mta_find_queue(home->mta, s->queue) : NULL;

    if (q && q->ownership.reading && c->page)
        return false;
    for (unsigned i = 0; i < c->members; i++) {
        if (c->member[i].ready)
            return true;
    }
    return false;
}

/* A home sends the most urgent of what it has (watch.c). So if it has all, that order holds for the
 * cluster. */
void sim_cluster_watch_items(struct sim_world *w)
{
    struct sim_cluster *c = &w->cluster;
    const int64_t slow_ms = sim_now(w) < c->slow_until ? c->slow_ms : 0;
    const int64_t delays_ms = TURNS * w->commit_ms + SLOW_TURNS * slow_ms;

    for (size_t i = 0; i < c->stored_count; i++) {
        struct sim_stored *s = &c->stored[i];
        const struct sim_node *home;

        if (s->ended)
            continue;
        home = sim_cluster_node(c, json_integer_value(json_object_get(c->homes, s->queue)));
        if (is_known(s, home))
            s->known_at = sim_now(w);
        else if (!sim_cluster_is_calm(w) || !can_be_known(c, s, home))
            s->excused_at = sim_now(w);
        if (sim_now(w) <= s->known_at + KNOWN_MS + delays_ms)
            continue;
        if (s->excused_at && sim_now(w) <= s->excused_at + KNOWN_MS + delays_ms)
            s->is_excused = s->is_excused || sim_excuse(w, SIM_X_TAKING_OVER, 0);
        else
            sim_violated(w, "at-home", 0, "item %lld of %s is unknown to its home, %s",
                         (long long)s->id, s->queue, home ? home->label : "nobody");
    }
}

bool sim_cluster_misses_items(const struct sim_node *n, const char *queue)
{
    const struct sim_cluster *c = &n->world->cluster;

    for (size_t i = 0; n->member && i < c->stored_count; i++) {
        const struct sim_stored *s = &c->stored[i];

        if (!s->ended && strcmp(s->queue, queue) == 0 && !mta_find_item(n->mta, s->id))
            return true;
    }
    return false;
}

bool sim_cluster_is_quiet(const struct sim_world *w)
{
    const struct sim_cluster *c = &w->cluster;

    for (size_t i = 0; i < c->stored_count; i++) {
        if (!c->stored[i].ended &&
            strcmp(c->stored[i].queue, c->member->node->mta->quarantine->dn) != 0)
            return false;
    }
    return !c->members || (!sim_cluster_has_ailment(c) && sim_cluster_is_calm(w));
}

/* ---- limits ---------------------------------------------------------------------------------- */

/* Nodes, then robots; 0: the queue is no connector's. */
static int peer_of(const char *dn)
{
    const char *leaf = strrchr(dn, '=');

    return leaf ? (int)strtol(leaf + 2, NULL, 10) + (leaf[1] == 'R' ? SIM_NODES : 0) : 0;
}

/* A member that has not yet heard of a lower limit keeps to the one that it knows. */
static void add_associations(const struct x400 *x, struct sim_open open[SIM_PEERS])
{
    LIST_EACH(it, &x->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);
        const unsigned most = c->profile.max_associations + c->profile.urgent_associations;
        struct sim_open *sum;
        unsigned out, in;

        if (list_empty(&c->associations))
            continue;
        sum = &open[peer_of(c->base.dn)];
        sim_watch_count(c, &out, &in);
        *sum = (struct sim_open){sum->out + out, sum->in + in, sum->most > most ? sum->most : most};
    }
}

void sim_cluster_watch(struct sim_world *w)
{
    struct sim_cluster *c = &w->cluster;
    struct sim_open open[SIM_PEERS] = {{0}};

    for (const struct sim_member *m = c->member; m < c->member + c->members; m++) {
        if (m->node->running && !m->taken)
            add_associations(m->node->x400, open);
        else if (m->node->running && store_lease(m->node->store) > sim_now(w))
            sim_violated(w, "one-home", 0, "%s was taken, and has a lease", m->node->label);
    }
    for (int i = 0; c->members && i < SIM_PEERS; i++) {
        const struct sim_open *now = &open[i], *before = &c->open[i];

        if ((now->out > now->most && now->out > before->out) ||
            (now->in > now->most && now->in > before->in))
            sim_violated(w, "limits", 0,
                         "the cluster has %u associations out and %u in with peer %d, not %u",
                         now->out, now->in, i, now->most);
        c->open[i] = *now;
    }
}
