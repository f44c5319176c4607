/* SPDX-License-Identifier: Apache-2.0 */
/* The end of a world: faults are over, everything drains, and what is left is looked at. */
#include "mta/send/send.h"
#include "mta/work/work.h"
#include "operate.h"
#include "store/sqlite/wal_audit.h"

#include <stdio.h>
#include <string.h>

static void heal_host(struct sim_world *w, unsigned node, struct io *host)
{
    sim_host_refuse(host, false);
    for (unsigned k = 1; k < node; k++) {
        for (unsigned h = 0; h < SIM_HOSTS; h++)
            sim_sever(host, w->node[k].host[h], false);
    }
}

void sim_heal(struct sim_world *w)
{
    static const struct sim_disk_chances none = {.read_fails = 0};

    w->healed = true;
    sim_trip_set(w, NULL);
    for (unsigned i = 1; i <= w->processes; i++) {
        struct sim_node *n = &w->node[i];

        sim_pki_install(n, SIM_GOOD);
        sim_site_tell_of_pp(n->site);
        sim_disk_cut_after(n->disk, 0);
        sim_disk_set_capacity(n->disk, 0);
        sim_disk_fail(n->disk, 0, 0, 0);
        sim_disk_set_chances(n->disk, &none);
        w->place[i].restore_at = sim_now(w);
        for (unsigned h = 0; h < SIM_HOSTS; h++)
            heal_host(w, i, n->host[h]);
    }
    sim_damage_heal(w);
    sim_robots_heal(w);
    sim_cluster_heal(w);
    sim_say(w, NULL, "all faults are over");
}

bool sim_is_quiet(const struct sim_world *w)
{
    if (!list_empty(&w->ledger.open) || !sim_robots_are_quiet(w) || !sim_collect_is_quiet(w))
        return false;
    for (unsigned i = 1; i <= w->processes; i++) {
        const struct sim_node *n = &w->node[i];

        if (!n->running || store_pending(n->store) ||
            !list_empty(&n->mta->send->unfinished_deletes) ||
            !list_empty(&n->mta->spool->rows.requests) || n->mta->spool->damage.reviews ||
            w->place[i].restore_at >= 0)
            return false;
        for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q; q = mta_next_queue(n->mta, q)) {
            if (q->count && q != n->mta->quarantine)
                return false;
        }
    }
    return sim_cluster_is_quiet(w) && sim_terminals_are_idle(w);
}

void sim_tell_waiting(struct sim_world *w)
{
    for (unsigned i = 1; i <= w->processes; i++) {
        struct sim_node *n = &w->node[i];

        if (!n->running) {
            sim_violated(w, "drains", 0, "%s does not run", n->name);
            continue;
        }
        for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q; q = mta_next_queue(n->mta, q)) {
            if (q->count && q != n->mta->quarantine)
                sim_violated(w, "drains", 0,
                             "%zu items wait in queue %s of %s, %zu ready, hours after the last "
                             "fault",
                             q->count, q->dn, n->name, q->ready_count);
        }
    }
    if (!list_empty(&w->ledger.open))
        sim_violated(w, "answered", 0, "a submission was never answered");
    sim_violated(w, "drains", 0, "something still waits hours after the last fault");
}

static bool has_leftovers(const struct sim_node *n)
{
    const struct x400 *x = n->x400;

    return x->association_count || x->memory || !list_empty(&x->pings) ||
           n->mta->queues->items.count != n->mta->quarantine->count ||
           !list_empty(&n->mta->works->failed);
}

bool sim_is_put_away(const struct sim_world *w)
{
    for (unsigned i = 1; i <= w->processes; i++) {
        if (!w->node[i].running || has_leftovers(&w->node[i]))
            return false;
    }
    return sim_is_quiet(w);
}

void sim_check_idle(struct sim_world *w)
{
    for (unsigned i = 1; i <= w->processes; i++) {
        const struct sim_node *n = &w->node[i];
        const struct x400 *x = n->x400;

        if (!n->running)
            sim_violated(w, "put-away", 0, "%s does not run any more", n->name);
        else if (has_leftovers(n))
            sim_violated(w, "put-away", 0,
                         "%s has %u associations, %llu octets for them, and %zu items when nothing "
                         "is to be done",
                         n->name, x->association_count, (unsigned long long)x->memory,
                         n->mta->queues->items.count - n->mta->quarantine->count);
    }
}

static bool is_in_quarantine(struct sim_node *n, int64_t id)
{
    const struct mta_item *item = mta_table_find(&n->mta->queues->items, id);

    return item && item->queue == n->mta->quarantine;
}

/* A crash may have made it several items, of which one was durable. */
static bool is_kept(struct sim_world *w, struct sim_node *n, const struct sim_letter *l)
{
    bool taken_out = false;

    SIM_NOTES(put, w)
    {
        if (put->seen != SIM_QUARANTINED || put->serial != l->serial)
            continue;
        if (is_in_quarantine(n, put->item))
            return true;
        SIM_NOTES(out, w)
        {
            taken_out |=
                out->seen == SIM_UNQUARANTINED && out->node == n->number && out->item == put->item;
        }
    }
    return taken_out && sim_excuse(w, SIM_X_UNQUARANTINED, l->serial);
}

/* What was confirmed to a robot and could not be read is all there. */
static void check_quarantine(struct sim_world *w, struct sim_node *n)
{
    for (size_t i = 0; i < w->ledger.count; i++) {
        const struct sim_letter *l = w->ledger.letter[i];
        const struct sim_robot *r = sim_robot_at(w, sim_get(l->entry, "node"));

        if (r && sim_get(r->entry, "a") == n->number && sim_broken(l->entry) != SIM_WHOLE &&
            l->state == SIM_ACCEPTED && !is_kept(w, n, l))
            sim_violated(w, "quarantined", l->serial, "%s does not keep what nobody can read",
                         n->name);
    }
}

/* Nothing comes back from the disk. */
static void check_drained(struct sim_world *w, struct sim_node *n)
{
    for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q; q = mta_next_queue(n->mta, q)) {
        if (q->count && q != n->mta->quarantine)
            sim_violated(w, "stays-drained", 0, "%zu items are in queue %s of %s again", q->count,
                         q->dn, n->name);
    }
}

static void check_store(struct sim_world *w, struct sim_node *n)
{
    const struct log_audit *audit = store_log_audit(n->store);
    char text[256] = "";

    if (audit && (audit->damaged || audit->has_copy))
        sim_violated(w, "store-sound", 0, "%s: its log was taken for damaged", n->name);
    sim_node_allow_reads(n);
    if (store_check(n->store, text, sizeof(text)))
        sim_violated(w, "store-sound", 0, "%s: %s", n->name, text);
    sim_node_forbid_reads(n);
}

static void restart(struct sim_world *w, struct sim_node *n)
{
    if (n->running && n->number % 2)
        sim_node_stop(n);
    else if (n->running)
        sim_world_crash(w, n->number, true, 1);
    sim_world_start(w, n->index);
}

void sim_inspect(struct sim_world *w)
{
    sim_cluster_restart(w);
    for (unsigned i = 1; i <= w->nodes; i++) {
        struct sim_node *n = &w->node[i];

        if (!n->member)
            restart(w, n);
        if (!n->running)
            continue;
        check_store(w, n);
        check_drained(w, n);
        check_quarantine(w, n);
        sim_office_inspect(w, n);
        sim_ledger_collect(w, n);
        sim_lodgers_collect(w, n);
    }
    sim_robots_collect(w);
    sim_terminals_check(w);
    sim_terminals_collect(w);
}
