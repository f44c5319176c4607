/* SPDX-License-Identifier: Apache-2.0 */
#include "damage.h"

#include "base/limits.h"
#include "world.h"

#include <stdlib.h>

/* The event comes only when the transfer that has met the damage is over. Terminals
 * may meet it at the same time, so each of them has as many reads again. */
enum { READS_UNTOLD = 2 };

void sim_damage_arm(struct sim_world *w, const struct sim_entry *e)
{
    const struct sim_node *n = sim_named(w, e, "node");

    /* Shorter contents lie in the database, whose cache would hide the damage. */
    if (n && !n->member && !w->damage.node && sim_get(e, "size") > LIMIT_CHUNK)
        w->damage.due = e;
}

static const struct mta_item *find_in(const struct list *items, uint64_t size)
{
    LIST_EACH(it, items)
    {
        const struct mta_item *item = LIST_ITEM(it, struct mta_item, in_place);

        if (item->content_len == size && !item->in_doubt)
            return item;
    }
    return NULL;
}

static const struct mta_item *find(const struct sim_node *n, uint64_t size)
{
    const struct mta_item *item = NULL;

    for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q && !item;
         q = mta_next_queue(n->mta, q)) {
        item = find_in(&q->waiting, size);
        for (int rank = 0; rank < MTA_RANKS && !item; rank++)
            item = find_in(&q->ready[rank], size);
    }
    return item;
}

/* Only the store knows where a chunk lies, so the disk is told to damage what that reads next. */
static void strike(struct sim_world *w, struct sim_node *n, const struct mta_item *item)
{
    const uint64_t in_chunks = item->content_len / LIMIT_CHUNK * LIMIT_CHUNK;
    const uint64_t octet = (uint64_t)sim_get(w->damage.due, "octet") % in_chunks;
    const uint64_t before = sim_disk_counts(n->disk)->damaged;
    void *chunk = malloc(LIMIT_CHUNK);
    size_t got;

    if (!chunk)
        abort();
    sim_disk_damage_next_read(n->disk, octet % LIMIT_CHUNK);
    sim_node_allow_reads(n);
    (void)store_read_content(n->store, item->object_id, octet - octet % LIMIT_CHUNK, chunk,
                             LIMIT_CHUNK, &got);
    sim_node_forbid_reads(n);
    free(chunk);
    w->damage = (struct sim_damage){.object = item->object_id,
                                    .counted_from = sim_now(w),
                                    .reads_before = sim_disk_counts(n->disk)->damaged};
    if (w->damage.reads_before == before) { /* the read has failed */
        sim_disk_mend(n->disk);
        return;
    }
    w->damage.node = n;
    sim_say(w, n, "octet %llu of item %lld is damaged", (unsigned long long)octet,
            (long long)item->id);
}

/* A content is read ahead. If the peer or the network ends a transfer first, the MTA never gets the
 * result of that read. */
static uint64_t count_broken_transfers(const struct sim_world *w)
{
    const struct sim_damage *d = &w->damage;
    uint64_t id = 0, count = 0;

    SIM_NOTES(n, w)
    {
        if (n->node != d->node->number || n->at < d->counted_from)
            continue;
        if (n->seen == SIM_BEGUN && n->object == d->object)
            id = n->id;
        count += n->seen == SIM_TRANSFER_FAILED && n->id == id && !n->discarded;
    }
    return count;
}

static void judge(struct sim_world *w, const struct sim_node *n)
{
    struct sim_damage *d = &w->damage;
    const uint64_t reads = sim_disk_counts(n->disk)->damaged;
    uint64_t readers = 1;

    for (unsigned i = 0; i < w->terminals.count; i++)
        readers += w->terminals.terminal[i].node == n->number;
    if (!n->running) {
        d->reads_before = reads;
        d->counted_from = sim_now(w);
        d->told = false;
    }
    if (d->told || reads - d->reads_before <= READS_UNTOLD * readers)
        return;
    if (reads - d->reads_before > READS_UNTOLD * readers + count_broken_transfers(w))
        sim_violated(w, "damage-told", 0, "%s keeps reading a damaged content, without an event",
                     n->name);
}

void sim_damage_watch(struct sim_world *w)
{
    const struct sim_entry *due = w->damage.due;
    struct sim_node *n = due ? sim_running(w, due, "node") : NULL;
    const struct mta_item *item = n ? find(n, (uint64_t)sim_get(due, "size")) : NULL;

    if (item)
        strike(w, n, item);
    if (w->damage.node)
        judge(w, w->damage.node);
}

/* A transfer that had met the damage may end only after the operator has released all items. */
void sim_damage_told(struct sim_node *n)
{
    struct sim_world *w = n->world;

    if (n != w->damage.node)
        return;
    w->damage.told = true;
    if (w->healed)
        w->place[n->index].restore_at = sim_now(w) + 1;
}

void sim_damage_heal(struct sim_world *w)
{
    w->damage.due = NULL;
    if (w->damage.node)
        sim_disk_mend(w->damage.node->disk);
}
