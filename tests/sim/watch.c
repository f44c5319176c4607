/* SPDX-License-Identifier: Apache-2.0 */
#include "watch.h"

#include "mta/core/node.h"
#include "world.h"
#include "zone.h"

enum {
    BEGIN_MS = 120 * 1000, /* until what may begin has begun */
    KIB = 1024,
    HOG_TIMES = 4, /* two breaks make a breaker, but those before a resumption do not count */
};

/* ---- priority: what is taken is never less urgent than what has waited ----------------------- */

static int64_t first_of(const struct mta_queue *q, int rank)
{
    LIST_FOR(const struct mta_item, item, &q->ready[rank], in_place) {
        if (!item->is_behind)
            return item->id;
    }
    return 0;
}

static bool was_sending(const struct sim_watch *w, uint32_t association, int64_t item)
{
    for (unsigned i = 0; i < w->sending_count; i++) {
        if (w->sending[i].association == association && w->sending[i].item == item)
            return true;
    }
    return false;
}

static void check_turn(struct sim_world *world, const struct sim_node *n, const struct sim_watch *w,
                       const struct mta_item *item)
{
    for (unsigned i = 0; i < w->turn_count; i++) {
        if (w->turn[i].queue != item->queue)
            continue;
        for (int rank = 0; rank < item->rank; rank++) {
            const struct mta_item *passed = mta_find_item(n->mta, w->turn[i].first[rank]);

            /* The MTA moves a suspect to the waiting list just before it takes another item. */
            if (passed && passed->place == MTA_PLACE_WAITING && mta_item_is_suspect(passed))
                sim_excuse(world, SIM_X_LOST_PLACE, 0);
            else if (passed && passed->id == first_of(item->queue, rank))
                sim_violated(world, "urgent-first", 0,
                             "%s sends item %lld of rank %d, and item %lld of rank %d waits",
                             n->name, (long long)item->id, item->rank,
                             (long long)w->turn[i].first[rank], rank);
        }
    }
}

static bool has_short_one_ready(const struct mta_item *long_one)
{
    const struct mta_item *item = mta_queue_first(long_one->queue, MTA_RANK_NON_URGENT);

    while (item && (item->content_len >= long_one->content_len / 2 || mta_item_is_suspect(item) ||
                    item->is_behind))
        item = mta_queue_after(item);
    return item != NULL;
}

/* Calls are counted, not seconds, so that no slow line or disk matters. Beside another association
 * this one may be for urgent items only, and a disk that fails cannot clear the others. */
static void check_passing(struct sim_world *world, const struct sim_node *n, struct sim_watch *w,
                          const struct x400_assoc *a)
{
    const char *name = conf_dn_leaf(a->connector->base.dn);
    const struct sim_robot *robot = *name == 'R' ? sim_robot_of(world, name[1] - '0') : NULL;
    const struct mta_item *item = mta_out_item(a->out);
    const bool is_next_call = a->number != w->hog.association;
    const uint64_t disk_faults = world->place[n->index].disk_faults;

    if (!robot || robot->called.manner != &sim_when_called[SIM_CHOKES])
        return;
    if (item->id != w->hog.item)
        w->hog.times = 0;
    if (w->hog.times == 0)
        w->hog.disk_faults = disk_faults;
    w->hog.item = item->id;
    w->hog.association = a->number;
    if (a->in_connector.next != a->in_connector.prev || !has_short_one_ready(item)) {
        w->hog.times = 0;
        return;
    }
    if (!is_next_call || ++w->hog.times <= HOG_TIMES)
        return;
    if (disk_faults != w->hog.disk_faults && sim_excuse(world, SIM_X_DISK_FAILED, 0))
        w->hog.times = 0;
    else
        sim_violated(world, "others-pass", 0,
                     "%s begins item %lld again and again, and others wait", n->name,
                     (long long)item->id);
}

static bool was_sent(const struct mta_item *item)
{
    return item->in_doubt && (!item->too_long_at_start || item->attempts > 0 || item->refusals > 0);
}

/* Reports are as long as they are, and what the peer may have already is offered again whatever the
 * limit is now. */
static void check_size(struct sim_world *world, const struct sim_node *n,
                       const struct x400_assoc *a)
{
    const int64_t kib = conf_int(a->connector->profile.object, "message-size-limit");
    const struct mta_item *item = mta_out_item(a->out);

    if (!kib || item->kind != STORE_MESSAGE || mta_out_content_len(a->out) <= (uint64_t)kib * KIB)
        return;
    if (was_sent(item))
        sim_excuse(world, SIM_X_LONG_IN_DOUBT, 0);
    else
        sim_violated(world, "limits", 0, "%s sends %llu octets over %s, whose limit is %lld KiB",
                     n->name, (unsigned long long)mta_out_content_len(a->out),
                     a->connector->base.dn, (long long)kib);
}

static bool is_whole(const struct x400_assoc *a)
{
    return a->out && a->out_offset == mta_out_len(a->out);
}

static void check_home(struct sim_world *world, const struct sim_node *n, const struct sim_watch *w,
                       const struct x400_assoc *a)
{
    const struct mta_item *item = mta_out_item(a->out);

    for (unsigned i = 0; i < w->sending_count; i++) {
        if (w->sending[i].association == a->number && w->sending[i].item == item->id &&
            w->sending[i].whole)
            return;
    }
    if (memory_database_home(world->cluster.db, slice_str(item->queue->dn)) !=
        store_epoch(n->store))
        sim_violated(world, "one-home", 0,
                     "%s sends the last octet of %s, and is not the home of %s", n->label,
                     mta_out_mts_id(a->out), item->queue->dn);
}

static void check_sending(struct sim_world *world, const struct sim_node *n, struct sim_watch *w)
{
    LIST_EACH(it, &n->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (n->member && is_whole(a))
            check_home(world, n, w, a);
        if (!a->out || was_sending(w, a->number, mta_out_item(a->out)->id))
            continue;
        sim_journal_transfer(n, a);
        check_turn(world, n, w, mta_out_item(a->out));
        check_passing(world, n, w, a);
        check_size(world, n, a);
    }
}

static void remember(const struct sim_node *n, struct sim_watch *w)
{
    w->sending_count = w->turn_count = 0;
    LIST_EACH(it, &n->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->out && w->sending_count < SIM_WATCHED) {
            w->sending[w->sending_count].association = a->number;
            w->sending[w->sending_count].whole = is_whole(a);
            w->sending[w->sending_count++].item = mta_out_item(a->out)->id;
        }
    }
    for (struct mta_queue *q = mta_next_queue(n->mta, NULL); q && w->turn_count < SIM_WATCHED;
         q = mta_next_queue(n->mta, q)) {
        w->turn[w->turn_count].queue = q;
        for (int rank = 0; rank < MTA_RANKS; rank++)
            w->turn[w->turn_count].first[rank] = first_of(q, rank);
        w->turn_count++;
    }
}

/* ---- limits: those that there are already may stay when a limit is lowered ------------------- */

/* How it was after the last step; -1: it was not. */
static int find_connector(const struct sim_watch *w, const struct x400_connector *c)
{
    for (unsigned i = 0; i < w->connector_count; i++) {
        if (w->connector[i].connector == c)
            return (int)i;
    }
    return -1;
}

/* Let in, and not being ended again: it may have made room for another one. */
static bool is_in(const struct x400_assoc *a)
{
    return !a->initiator && !a->refused_here && a->state != X400_CLOSING;
}

void sim_watch_count(const struct x400_connector *c, unsigned *out, unsigned *in)
{
    *out = *in = 0;
    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        *out += a->initiator;
        *in +=
            is_in(a) && !(a->reservation && a->state == X400_OPENING); /* else it waits for leave */
    }
}

static void check_connector(struct sim_world *world, const struct sim_node *n,
                            const struct sim_watch *w, const struct x400_connector *c)
{
    const unsigned most = c->profile.max_associations + c->profile.urgent_associations;
    const int i = find_connector(w, c);
    const unsigned out_before = i < 0 ? 0 : w->connector[i].out;
    const unsigned in_before = i < 0 ? 0 : w->connector[i].in;
    unsigned out, in;

    sim_watch_count(c, &out, &in);
    if ((out > most && out > out_before) || (in > most && in > in_before))
        sim_violated(world, "limits", 0, "%s has %u associations out and %u in with %s, not %u",
                     n->name, out, in, c->base.dn, most);
}

/* Associations that are let in, and those that it opens. */
static unsigned joined(const struct x400 *x)
{
    unsigned n = 0;

    LIST_EACH(it, &x->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        n += a->connector && (a->initiator || is_in(a));
    }
    return n;
}

static void check_server(struct sim_world *world, const struct sim_node *n,
                         const struct sim_watch *w)
{
    const struct conf_object *server = mta_server(n->mta);
    const unsigned now = joined(n->x400);
    const struct x400_assoc *last =
        list_empty(&n->x400->associations)
            ? NULL
            : LIST_ITEM(n->x400->associations.prev, struct x400_assoc, link);
    const bool called = last && !last->initiator && last->number > w->server.known;

    if (now > w->server.joined && now > conf_int(server, "max-associations"))
        sim_violated(world, "limits", 0, "%s has %u associations, and may have %u", n->name, now,
                     (unsigned)conf_int(server, "max-associations"));
    if (called && n->x400->association_count > conf_int(server, "max-connections"))
        sim_violated(world, "limits", 0, "%s takes a call as the %u. connection of %u", n->name,
                     n->x400->association_count, (unsigned)conf_int(server, "max-connections"));
}

/* ---- times: nothing begins when it may not, and what may begin does -------------------------- */

static bool is_on(const struct x400_connector *c)
{
    return c->profile.schedule == CONF_ALWAYS ||
           (c->profile.schedule == CONF_TIMES && sim_zone_is_on(&c->profile.week, x400_wall(c->x)));
}

static void check_times(struct sim_world *world, const struct sim_node *n,
                        const struct sim_watch *w, const struct x400_connector *c)
{
    if (list_empty(&c->associations) || is_on(c))
        return;
    LIST_EACH(it, &c->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, in_connector);

        if (a->initiator && a->number > w->server.known)
            sim_violated(world, "in-time", 0, "%s calls over %s, whose schedule is \"%s\"", n->name,
                         c->base.dn, conf_str(c->profile.object, "schedule"));
        if (a->initiator && a->out && !was_sending(w, a->number, mta_out_item(a->out)->id) &&
            c->profile.schedule == CONF_TIMES)
            sim_violated(world, "in-time", 0, "%s sends over %s, whose schedule is \"%s\"", n->name,
                         c->base.dn, conf_str(c->profile.object, "schedule"));
    }
}

/* Nothing keeps it from opening an association. */
static bool could_begin(const struct x400_connector *c)
{
    return c->base.queue->ready_count && c->profile.enabled && !c->base.removed && !c->limited &&
           !c->x->all->draining && c->retry.wait.reason == X400_NOT_DELAYED &&
           list_empty(&c->associations) && mta_node_state(c->x->mta) == MTA_NODE_READY && is_on(c);
}

static void check_waiting(struct sim_world *world, const struct sim_node *n,
                          const struct sim_watch *w, const struct x400_connector *c)
{
    const int i = find_connector(w, c);

    if (i < 0 || !could_begin(c) || w->connector[i].waits_since < 0 ||
        sim_now(world) - w->connector[i].waits_since <= BEGIN_MS)
        return;
    sim_violated(world, "in-time", 0,
                 "%s has %zu items for %s, may open an association, and does not", n->name,
                 c->base.queue->ready_count, c->base.dn);
}

static void remember_connectors(struct sim_world *world, const struct sim_node *n,
                                struct sim_watch *w)
{
    struct sim_watch before; /* only what is used: this runs after every step */

    before.connector_count = w->connector_count;
    memcpy(before.connector, w->connector, w->connector_count * sizeof(w->connector[0]));
    w->connector_count = 0;
    LIST_EACH(it, &n->x400->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);
        const int was = find_connector(&before, c);
        const unsigned i = w->connector_count++;

        w->connector[i].connector = c;
        sim_watch_count(c, &w->connector[i].out, &w->connector[i].in);
        w->connector[i].waits_since = !could_begin(c) ? -1
                                      : was >= 0 && before.connector[was].waits_since >= 0
                                          ? before.connector[was].waits_since
                                          : sim_now(world);
        if (w->connector_count == SIM_WATCHED)
            break;
    }
    w->server.joined = joined(n->x400);
    w->server.known = n->x400->all->last_association;
}

void sim_watch_reset(struct sim_watch *w)
{
    *w = (struct sim_watch){.sending_count = 0};
}

void sim_watch_node(struct sim_world *world, struct sim_node *n, struct sim_watch *w)
{
    check_sending(world, n, w);
    check_server(world, n, w);
    LIST_EACH(it, &n->x400->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        check_connector(world, n, w, c);
        check_times(world, n, w, c);
        check_waiting(world, n, w, c);
    }
    remember_connectors(world, n, w);
    remember(n, w);
}
