/* SPDX-License-Identifier: Apache-2.0 */
#include "trip.h"

#include "batch.h"
#include "cause.h"

#include "base/error.h"

#include <stdio.h>

enum {
    KIB = 1024,
    STREAM = 20350, /* of random numbers */
    /* After TPKT, DT TPDU and an empty token SPDU (X.225 8.3). */
    TOKEN_LENGTH_AT = 8,
    SPDU_AT = 9,
    ACTIVITY_RESUME = 29,
    ACTIVITY_END_ACK = 42,
    ACTIVITY_START = 45,
    MINOR_SYNC_ACK = 50,
};

/* ---- the fault ------------------------------------------------------------------------------- */

static void note_spdu(struct sim_world *w, struct io *to, uint8_t type)
{
    switch (type) {
    case ACTIVITY_START: w->result->trip.starts++; break;
    case ACTIVITY_RESUME: w->result->trip.resumes++; break;
    case MINOR_SYNC_ACK: w->trip.confirmed = to; break;
    case ACTIVITY_END_ACK: w->trip.confirmed = NULL; break;
    default: break;
    }
}

/* A PDU has two edges: just before it arrives, and just after. */
static void at_edge(void *ctx, struct io *from, struct io *to, struct slice head)
{
    struct sim_world *w = ctx;
    struct sim_trip *t = &w->trip;
    const struct sim_node *n = sim_running(w, t->entry, "node");

    if (head.len > SPDU_AT && head.p[TOKEN_LENGTH_AT] == 0)
        note_spdu(w, to, head.p[SPDU_AT]);
    if (!n || (sim_node_io(n) != from && sim_node_io(n) != to) ||
        t->times >= sim_get(t->entry, "times") || t->edges++ < sim_get(t->entry, "after"))
        return;
    t->edges = 0;
    t->times++;
    t->from = from;
    t->to = to;
}

void sim_trip_set(struct sim_world *w, const struct sim_entry *e)
{
    w->trip = (struct sim_trip){.entry = e};
    sim_tap(w->net, e ? at_edge : NULL, w);
}

bool sim_trip_step(struct sim_world *w)
{
    static const char *const kinds[SIM_TRIPS] = {NULL, "kill", "power", "move"};
    struct sim_trip *t = &w->trip;
    const struct sim_node *n = t->from ? sim_running(w, t->entry, "node") : NULL;
    const char *kind = n ? kinds[(uint64_t)sim_get(t->entry, "how") % SIM_TRIPS] : NULL;

    if (!n)
        return false;
    sim_say(w, n, "trips");
    w->result->trip.trips++;
    w->result->trip.resumable += t->confirmed && (!kind || t->confirmed != sim_node_io(n));
    if (kind) {
        struct sim_entry e = {.kind = sim_kind_find(kind), .member = t->entry->member};

        *sim_arg(&e, "node") = n->number;
        *sim_arg(&e, "down") = sim_get(t->entry, "down");
        e.kind->act(w, &e);
    } else {
        sim_break(t->from, t->to, false);
    }
    t->from = t->to = NULL;
    return true;
}

/* ---- the invariant --------------------------------------------------------------------------- */

/* When the oldest object was first sent to the node that it has not yet confirmed. */
static int64_t unfinished_since(const struct sim_node *n)
{
    SIM_NOTES(begun, n->world)
    {
        if (begun->seen == SIM_BEGUN && begun->peer == n->number &&
            !sim_is_confirmed(n->world, begun))
            return begun->at;
    }
    return sim_now(n->world);
}

/* Of an association that has had a checkpoint confirmed, which the receiver must therefore know. */
static const struct x400_resume_point *being_recovered(const struct x400_assoc *a)
{
    const struct x400_resume_point *b = x400_resume_point_of(a->connector, a->resuming.item);
    const struct mta_item *item = b ? x400_resume_point_item(a->connector, b) : NULL;

    return item && item->place != MTA_PLACE_TAKEN && !b->fruitless ? b : NULL;
}

/* Does the association wait for the answer to such a request? *b: for which break, or NULL. */
static bool asks(const struct x400_assoc *a, enum x400_request request,
                 const struct x400_resume_point **b)
{
    if (request == X400_RECOVER && a->resuming.recovering && a->state < X400_OPEN)
        *b = being_recovered(a);
    else if (request == X400_RESUME && a->out && a->resuming.resumed)
        *b = x400_resume_point_of(a->connector, mta_out_item(a->out)->id);
    else
        return false;
    return true;
}

/* A sender that was killed no longer knows whether the transfer of its bookmark has ended. The
 * journal shows whether the receiver has had the whole of that item, or was told to discard it. */
static bool ended_unknown_to_sender(const struct sim_node *from, const struct sim_node *to,
                                    const struct x400_resume_point *b)
{
    uint64_t id = 0;

    SIM_NOTES(n, to->world)
    {
        if (n->seen == SIM_BEGUN && n->node == from->number && n->item == b->item)
            id = n->id;
        else if (id && n->id == id && n->node == to->number && n->peer == from->number &&
                 (n->seen == SIM_ARRIVED || n->seen == SIM_DUPLICATE))
            return b->restored;
        else if (id && n->id == id && n->node == from->number && n->discarded)
            return b->restored;
    }
    return false;
}

/* A single node keeps its note of a completed transfer only until the next one ends. Is the refusal
 * of such a transfer, which a restarted sender has taken up from its bookmark? */
static bool refuses_outdated_bookmark(const struct sim_node *n, const char *text)
{
    char to[SIM_DN], from[SIM_DN];

    snprintf(to, sizeof(to), SIM_CONNECTIONS "%s", n->name);
    for (const struct sim_node *s = n->world->node + 1; s <= n->world->node + n->world->processes;
         s++) {
        snprintf(from, sizeof(from), SIM_CONNECTIONS "N%d", s->number);
        if (!s->running || !strstr(text, from))
            continue;
        LIST_EACH(it, &s->x400->associations)
        {
            const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);
            const struct x400_resume_point *b;

            if (a->connector && strcmp(a->connector->base.dn, to) == 0 &&
                asks(a, X400_RESUME, &b) && b && ended_unknown_to_sender(s, n, b))
                return sim_excuse(n->world, SIM_X_OLD_CHECKPOINT, 0);
        }
    }
    return false;
}

/* A bookmark may name an association that a later one has replaced. That one cannot be recovered,
 * but no octet is lost if the receiver still keeps the transfer. */
static bool goes_on_after_a_bind(const struct sim_node *from, const struct sim_node *to,
                                 const struct x400_resume_point *b)
{
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), SIM_CONNECTIONS "%s", from->name);
    LIST_EACH(it, &to->x400->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (strcmp(c->base.dn, dn) == 0)
            return b->restored &&
                   x400_reception_is_kept(c, b->mode, &b->mark.point.connection, NULL);
    }
    return false;
}

/* A cluster keeps no note of what it has completed. Is the refusal of a transfer whose end has
 * never left its sender? */
static bool refuses_unfinished(const struct sim_node *n, enum x400_request request,
                               const char *text)
{
    char to[SIM_DN], from[SIM_DN], host[IO_ADDR_TEXT];
    bool unfinished = false;

    snprintf(to, sizeof(to), SIM_CONNECTIONS "%s", n->name);
    for (const struct sim_node *s = n->world->node + 1; s <= n->world->node + n->world->nodes;
         s++) {
        snprintf(from, sizeof(from), SIM_CONNECTIONS "%s", s->name);
        sim_site_host(s->number, 0, host);
        if (!s->running || s->member || !(strstr(text, from) || strstr(text, host)))
            continue;
        LIST_EACH(it, &s->x400->associations)
        {
            const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);
            const struct x400_resume_point *b;

            if (!a->connector || strcmp(a->connector->base.dn, to) != 0 || !asks(a, request, &b))
                continue;
            if (!b) /* Nothing was confirmed, so nothing can be lost. */
                return false;
            if (b->ended || ended_unknown_to_sender(s, n, b) ||
                (request == X400_RECOVER && goes_on_after_a_bind(s, n, b)))
                return !sim_excuse(n->world, SIM_X_OLD_CHECKPOINT, 0);
            unfinished = true;
        }
    }
    return unfinished;
}

/* Nodes resume only at checkpoints that were confirmed, and with the same octets. A node may drop a
 * reception that it cannot write. */
void sim_trip_event(const struct sim_node *n, const struct event_record *r)
{
    struct sim_world *w = n->world;
    const int number = r->entry->number;
    const bool of_node = strstr(r->text, SIM_CONNECTIONS "N") != NULL;
    const bool refused = of_node && number == EVENT_RESUME_REFUSED;
    const bool unknown = refused && strstr(r->text, "no saved state exists for this transfer");
    const bool unrecovered =
        number == EVENT_REMOTE_OPEN_REFUSED && strstr(r->text, "no matching recovery state");
    const enum x400_request request = unrecovered ? X400_RECOVER : X400_RESUME;

    if (number == EVENT_TRANSFER_REFUSED && !n->member &&
        (strstr(r->text, "MiB more disk space") || strstr(r->text, x4_strerror(X4_EFULL))) &&
        sim_disk_capacity(n->disk)) /* it has foreseen that a write would fail */
        w->place[n->index].disk_failed_at = sim_now(w);
    w->result->resumed += number == EVENT_RECEPTION_RESUMED;
    if ((of_node && number == EVENT_RECEPTION_MISFIT) ||
        (refused && strstr(r->text, "does not match the saved partial transfer")) ||
        (n->member ? (unknown || unrecovered) && refuses_unfinished(n, request, r->text)
                   : unknown && !refuses_outdated_bookmark(n, r->text) &&
                         !sim_excuse_disk(n, unfinished_since(n))))
        sim_violated(w, "no-octet-lost", 0, "%s", r->text);
}

/* ---- plans ----------------------------------------------------------------------------------- */

static void add_tripped_letter(struct sim_plan *plan, struct sim_rng *rng, int64_t at)
{
    const struct sim_entry link = plan->entry[sim_rng_between(rng, 1, sim_site_nodes(plan) - 1)];
    const bool turned = sim_rng_percent(rng, 50);
    const int64_t from = sim_get(&link, turned ? "a" : "b");
    const int64_t to = sim_get(&link, turned ? "b" : "a");
    struct sim_entry *e = sim_plan_add(plan, at, "trip");

    *sim_arg(e, "node") = sim_rng_percent(rng, 80) ? to : from;
    *sim_arg(e, "after") = sim_rng_between(rng, 20, 100);
    *sim_arg(e, "how") = sim_rng_between(rng, 0, SIM_TRIPS - 1);
    *sim_arg(e, "times") = sim_rng_between(rng, 1, 4);
    *sim_arg(e, "down") = sim_rng_between(rng, 1, 20000);
    e = sim_plan_add(plan, at, "send");
    *sim_arg(e, "node") = from;
    *sim_arg(e, "size") = (1 + sim_get(&link, "checkpoint")) * sim_rng_between(rng, 5, 30) * KIB;
    *sim_arg(e, "report") = 2;
    e->to[e->to_count++] = (int)to * 100;
}

void sim_trip_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span)
{
    struct sim_rng rng = sim_rng_make(plan->seed, STREAM);

    for (bool due = choice->dense;
         sim_is_chosen(choice, "trip") && (due || sim_rng_percent(&rng, 30)); due = false)
        add_tripped_letter(plan, &rng, sim_rng_between(&rng, 0, span));
}

static bool holds(const struct sim_result *r, const char *name)
{
    if (r->failed)
        sim_tell(name, r, stdout);
    else if (r->trip.resumable && r->trip.starts != 1)
        printf("%s: sent anew, although a checkpoint was confirmed\n", name);
    else
        return true;
    return false;
}

bool sim_trip_sweep(struct sim_plan *plan, const char *name)
{
    int64_t *after = NULL;
    unsigned resumed = 0;

    for (size_t i = 0; i < plan->count && !after; i++) {
        if (plan->entry[i].kind->act == sim_trip_set)
            after = sim_arg(&plan->entry[i], "after");
    }
    if (!after) {
        printf("%s: has no trip\n", name);
        return false;
    }
    for (*after = 0;; ++*after) {
        struct sim_result r;
        char run[32];
        bool ok;

        snprintf(run, sizeof(run), "after=%d", (int)*after);
        sim_run(plan, NULL, &r);
        ok = holds(&r, run);
        buf_free(&r.trace);
        if (!ok)
            return false;
        if (!r.trip.trips)
            break;
        resumed += r.trip.resumes > 0;
    }
    printf("%s: holds at %d edges, resumed at %u\n", name, (int)*after, resumed);
    return true;
}
