/* SPDX-License-Identifier: Apache-2.0 */
#include "cause.h"

#include "mts/report.h"
#include "zone.h"

enum {
    SECOND = 1000,
    MINUTE = 60 * SECOND,
    DOUBT_MS = 60 * MINUTE, /* that an item in doubt lives longer */
    DURABLE_MS = MINUTE,    /* until the end of an item that was sent is on the disk */
};

uint64_t sim_letter_id(const struct sim_letter *l)
{
    return sim_id(slice_str(l->mts_id));
}

/* ---- the way of an object -------------------------------------------------------------------- */

static bool is_arrival(const struct sim_note *n, uint64_t id, int node)
{
    return n->node == node && ((n->seen == SIM_ARRIVED && n->id == id) ||
                               (n->seen == SIM_REPORTED && n->report == id));
}

unsigned sim_arrivals(const struct sim_world *w, uint64_t id, int node)
{
    unsigned count = 0;

    SIM_NOTES(n, w)
    {
        count += is_arrival(n, id, node);
    }
    return count;
}

bool sim_has_reached(const struct sim_world *w, uint64_t id, int node)
{
    SIM_NOTES(n, w)
    {
        const bool is_reception = n->seen == SIM_ARRIVED || n->seen == SIM_DUPLICATE;

        if (is_reception && n->id == id && n->node == node && !n->is_in_doubt)
            return true;
    }
    return false;
}

/* Several items of one object may go to a peer, so a confirmation says nothing of a later transfer.
 */
bool sim_is_confirmed(const struct sim_world *w, const struct sim_note *begun)
{
    bool confirmed = false;

    SIM_NOTES(n, w)
    {
        if (n->id == begun->id && n->node == begun->node && n->peer == begun->peer &&
            (n->seen == SIM_BEGUN || n->seen == SIM_SENT))
            confirmed = n->seen == SIM_SENT;
    }
    return confirmed;
}

/* When the object of a note first came to its node. */
static const struct sim_note *arrival_of(const struct sim_world *w, const struct sim_note *of)
{
    SIM_NOTES(n, w)
    {
        if (is_arrival(n, of->id, of->node))
            return n;
    }
    return of;
}

/* Is the peer a next hop for the address of a note? That of a report has none. */
static bool is_on_the_way(const struct sim_world *w, const struct sim_note *of, int peer)
{
    return !of->address || sim_site_leads(w->plan, of->node, peer, of->address / 100);
}

/* Was the transfer unconfirmed by the time of a later note, or may the node have forgotten that? */
static bool is_in_doubt(const struct sim_note *begun, const struct sim_note *by)
{
    const struct sim_note *sent = NULL;

    for (const struct sim_note *n = begun + 1; n < by; n++) {
        if (n->node != begun->node)
            continue;
        if (sent && n->seen == SIM_INTERRUPTED && n->at - sent->at <= DURABLE_MS)
            return true;
        if (sent || n->id != begun->id || n->association != begun->association)
            continue;
        if (n->seen == SIM_SENT)
            sent = n;
        else if (n->seen == SIM_BEGUN || n->seen == SIM_TRANSFER_FAILED)
            return true;
    }
    return !sent;
}

/* The last transfer of its object that the node of a note was in doubt about, or NULL. peer: to
 * this one; 0: to any on the way to the note's address. */
static const struct sim_note *doubt_before(const struct sim_world *w, const struct sim_note *of,
                                           int peer)
{
    const struct sim_note *last = NULL;

    SIM_NOTES(n, w)
    {
        if (n < of && n->seen == SIM_BEGUN && n->id == of->id && n->node == of->node &&
            (peer ? n->peer == peer : is_on_the_way(w, of, n->peer)) && is_in_doubt(n, of))
            last = n;
    }
    return last;
}

static bool was_sent_in_1984(const struct sim_world *w, uint64_t id)
{
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_BEGUN && n->id == id && n->in_1984)
            return true;
    }
    return false;
}

bool sim_went_by_1984(const struct sim_world *w, uint64_t id, bool and_reports)
{
    SIM_NOTES(n, w)
    {
        if (and_reports && n->seen == SIM_REPORTED && n->id == id && was_sent_in_1984(w, n->report))
            return true;
    }
    return was_sent_in_1984(w, id);
}

bool sim_has_second_copy(const struct sim_world *w, uint64_t id)
{
    SIM_NOTES(n, w)
    {
        const struct sim_note *first;

        if (n->id != id || (n->seen != SIM_REROUTED && n->seen != SIM_BEGUN))
            continue;
        first = doubt_before(w, n, n->peer);
        if (first && (n->seen == SIM_REROUTED || first->in_1984 != n->in_1984))
            return true;
    }
    return false;
}

bool sim_was_repeated_elsewhere(const struct sim_world *w, uint64_t id, int node)
{
    SIM_NOTES(n, w)
    {
        const bool goes_again = n->seen == SIM_REROUTED || n->seen == SIM_BEGUN;

        if (goes_again && n->id == id && n->node != node && doubt_before(w, n, n->peer))
            return true;
    }
    return false;
}

bool sim_had_other_copy(const struct sim_world *w, const struct sim_note *g)
{
    return (doubt_before(w, g, 0) && g->reason == MTS_TRANSFER_FAILURE) ||
           sim_has_second_copy(w, g->id);
}

bool sim_was_offered_twice(const struct sim_world *w, const struct sim_letter *l, int node)
{
    const int from = (int)sim_get(l->entry, "node");
    const struct sim_entry *robot = sim_site_robot(w->plan, from - SIM_ROBOT_NODE);
    unsigned offers = from == node;

    if (robot && sim_get(robot, "a") == node) /* its transfers are not in the journal */
        return true;
    SIM_NOTES(n, w)
    {
        offers += n->seen == SIM_BEGUN && n->id == sim_letter_id(l) && n->peer == node;
    }
    return offers > 1;
}

/* ---- failures -------------------------------------------------------------------------------- */

/* With "loops", all connectors have a route to the domain that is not there. */
bool sim_is_nobodys_code(const struct sim_world *w, int address, const struct sim_note *g)
{
    if (address / 100 == SIM_NOWHERE && sim_get(sim_site_world(w->plan), "loops") &&
        (g->diagnostic == MTS_LOOP_DETECTED || g->diagnostic == MTS_NO_BILATERAL_AGREEMENT))
        return true;
    return g->reason == MTS_UNABLE_TO_TRANSFER && g->diagnostic == MTS_UNRECOGNISED_OR_NAME;
}

/* When the object of a note expires at its node, at the earliest, by the clock that the note shows.
 * A latest delivery time applies by any clock. letter: NULL for a report. Times in an envelope are
 * whole seconds. */
static int64_t expiry_of(const struct sim_world *w, const struct sim_letter *l,
                         const struct sim_note *n)
{
    const int64_t error = n->wall_ms - sim_zone_without_years(w->plan, n->wall_ms);
    const int64_t lifetime = sim_site_timeout(w->plan) * MINUTE;
    const int64_t latest = l ? sim_get(l->entry, "latest") : 0;
    int64_t end = INT64_MAX;

    SIM_NOTES(came, w) /* a clock may have been set back between two copies */
    {
        const int64_t end_of_copy =
            sim_zone_without_years(w->plan, came->wall_ms) + error + lifetime;

        if (is_arrival(came, n->id, n->node) && end_of_copy < end)
            end = end_of_copy;
    }
    if (latest && (l->written_ms + latest) / SECOND * SECOND < end)
        end = (l->written_ms + latest) / SECOND * SECOND;
    return end;
}

static bool has_expired(const struct sim_world *w, const struct sim_letter *l,
                        const struct sim_note *g)
{
    if (g->reason == MTS_DEFERRED_DELIVERY_NOT_PERFORMED)
        return sim_get(l->entry, "latest") &&
               sim_get(l->entry, "defer") > sim_get(l->entry, "latest");
    return g->wall_ms >= expiry_of(w, l, g);
}

/* Has it failed more often on one connector than that allows? Calls count for all that wait. After
 * a restart the MTA knows only by its clock which of them have failed since an item came. */
static bool has_used_up(const struct sim_world *w, const struct sim_note *g, bool by_calls)
{
    unsigned failures[SIM_ROBOT_NODE + SIM_ROBOTS + 1] = {0};
    const struct sim_note *came = arrival_of(w, g);

    for (const struct sim_note *n = w->journal.note; n < g; n++) {
        const bool counts =
            (n->seen == SIM_TRANSFER_FAILED && n->id == g->id) ||
            (n->seen == SIM_CALL_FAILED && (n > came || n->wall_ms > came->wall_ms));

        if (n->node != g->node || !counts || !is_on_the_way(w, g, n->peer))
            continue;
        if (n->seen == SIM_CALL_FAILED && !by_calls)
            continue;
        if (++failures[n->peer] > sim_site_retries(w->plan))
            return true;
    }
    return false;
}

/* A transfer that breaks counts like a failed call, so it may be the one that is too many. */
static bool has_just_broken(const struct sim_world *w, const struct sim_note *g)
{
    for (const struct sim_note *n = g; n-- > w->journal.note && n->at >= g->ordered_at;) {
        if (n->seen == SIM_TRANSFER_FAILED && n->at == g->ordered_at && n->id == g->id &&
            n->node == g->node)
            return true;
    }
    return false;
}

/* An alternate route leads to a neighbour that is no nearer to the recipient. */
static bool has_made_detour(const struct sim_world *w, const struct sim_note *g)
{
    SIM_NOTES(n, w)
    {
        const int target = (g->address ? g->address : n->address) / 100;

        if (n < g && n->seen == SIM_ARRIVED && n->id == g->id && n->peer &&
            n->peer <= (int)w->nodes &&
            sim_site_hops(w->plan, n->node, target) >= sim_site_hops(w->plan, n->peer, target))
            return true;
    }
    return false;
}

static bool has_come_twice(const struct sim_world *w, const struct sim_note *g)
{
    return sim_arrivals(w, g->id, g->node) > 1;
}

/* The MTA has noted that it sent the first copy to a neighbour in its domain without a trace, and
 * takes the second for the first that has come round (mta/loops/hidden_loops.c). */
static bool is_copy_like_a_loop(const struct sim_world *w, const struct sim_note *g)
{
    return has_come_twice(w, g) && g->speaks_1984 && sim_has_second_copy(w, g->id);
}

/* Without its trace, the author's MTA cannot tell a converted letter from a forgery. */
static bool has_come_home_converted(const struct sim_world *w, const struct sim_note *g)
{
    if (g->reason != MTS_RESTRICTED_DELIVERY || !has_come_twice(w, g) || !has_made_detour(w, g))
        return false;
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_CONVERTED && n->id == g->id && n->node != g->node)
            return true;
    }
    return false;
}

/* SIM_EXCUSES: it has none. */
static enum sim_excuse cause_of(const struct sim_world *w, const struct sim_letter *l,
                                const struct sim_note *g)
{
    switch (g->diagnostic) {
    case MTS_MAXIMUM_TIME_EXPIRED: return has_expired(w, l, g) ? SIM_X_EXPIRED : SIM_EXCUSES;
    case MTS_UNABLE_TO_COMPLETE_TRANSFER:
        if (has_used_up(w, g, false))
            return SIM_X_RETRIES_USED_UP;
        return has_just_broken(w, g) && has_used_up(w, g, true) ? SIM_X_UNREACHABLE : SIM_EXCUSES;
    case MTS_CONGESTION: return has_used_up(w, g, true) ? SIM_X_UNREACHABLE : SIM_EXCUSES;
    case MTS_CONTENT_TOO_LONG:
        return sim_get(l->entry, "size") > g->size_limit ? SIM_X_TOO_LONG : SIM_EXCUSES;
    case MTS_UNABLE_TO_DOWNGRADE:
        return (sim_get(l->entry, "latest") || l->is_labelled) && g->speaks_1984
                   ? SIM_X_NO_1984_FORM
                   : SIM_EXCUSES;
    case MTS_LOOP_DETECTED:
        if (has_come_twice(w, g) && has_made_detour(w, g))
            return SIM_X_DETOUR;
        return is_copy_like_a_loop(w, g) ? SIM_X_COPY_LIKE_A_LOOP : SIM_EXCUSES;
    case MTS_NO_DIAGNOSTIC: return has_come_home_converted(w, g) ? SIM_X_DETOUR : SIM_EXCUSES;
    default: return SIM_EXCUSES;
    }
}

bool sim_excuse_failure(struct sim_world *w, const struct sim_letter *l, const struct sim_note *g)
{
    const enum sim_excuse cause = cause_of(w, l, g);

    return cause != SIM_EXCUSES && sim_excuse(w, cause, l->serial);
}

/* ---- doubt ----------------------------------------------------------------------------------- */

/* An item in doubt lives an hour longer, to be offered again. That hour must be over, and have had
 * no new association that could have carried it: a schedule, a fault or a jump of the clock may
 * have taken it.
 */
static bool has_missed_its_hour(const struct sim_world *w, const struct sim_letter *l,
                                const struct sim_note *g, const struct sim_note *sent)
{
    const int64_t expiry = expiry_of(w, l, g);

    SIM_NOTES(n, w)
    {
        if (sent < n && n < g && n->seen == SIM_OPENED && !n->only_receives && n->node == g->node &&
            n->peer == sent->peer && n->wall_ms > expiry && n->wall_ms < expiry + DOUBT_MS)
            return false;
    }
    return g->wall_ms >= expiry + DOUBT_MS;
}

static bool could_not_ask(const struct sim_world *w, const struct sim_note *g)
{
    SIM_NOTES(n, w)
    {
        if (n < g && n->seen == SIM_CANNOT_ASK && n->id == g->id && n->node == g->node)
            return true;
    }
    return false;
}

bool sim_excuse_doubt(struct sim_world *w, const struct sim_letter *l, const struct sim_note *g)
{
    const struct sim_note *sent = doubt_before(w, g, 0);
    const bool expired = g->diagnostic == MTS_MAXIMUM_TIME_EXPIRED;

    if (could_not_ask(w, g) && (expired || g->diagnostic == MTS_UNABLE_TO_DOWNGRADE))
        return sim_excuse(w, SIM_X_CANNOT_ASK, l->serial);
    if (sent && g->reason == MTS_TRANSFER_FAILURE && !expired)
        return sim_excuse(w, SIM_X_GIVEN_UP_IN_DOUBT, l->serial);
    if (sent && g->reason == MTS_TRANSFER_FAILURE && has_missed_its_hour(w, l, g, sent))
        return sim_excuse(w, SIM_X_EXPIRED_IN_DOUBT, l->serial);
    return ((g->reason == MTS_TRANSFER_FAILURE && !expired) ||
            g->diagnostic == MTS_LOOP_DETECTED) &&
           sim_has_second_copy(w, g->id) && sim_excuse(w, SIM_X_SECOND_COPY, l->serial);
}

/* ---- reports --------------------------------------------------------------------------------- */

static bool excuse_drop(struct sim_world *w, const struct sim_letter *l, const struct sim_note *d)
{
    switch (cause_of(w, NULL, d)) {
    case SIM_X_EXPIRED: return sim_excuse(w, SIM_X_REPORT_EXPIRED, l->serial);
    case SIM_X_RETRIES_USED_UP: return sim_excuse(w, SIM_X_REPORT_REFUSED, l->serial);
    case SIM_X_DETOUR: /* only a trace that has lost an MTA can lead it there again (R4.8d) */
        return was_sent_in_1984(w, d->id) && sim_get(sim_site_world(w->plan), "shared") &&
               sim_excuse(w, SIM_X_REPORT_DETOUR, l->serial);
    default: return false;
    }
}

bool sim_excuse_report(struct sim_world *w, const struct sim_letter *l,
                       const struct sim_note *outcome)
{
    SIM_NOTES(made, w)
    {
        if (made->seen != SIM_REPORTED || made->id != outcome->id || made->node != outcome->node ||
            made->at != outcome->at ||
            (made->recipients == 1 && outcome->address && made->address != outcome->address) ||
            (made->reason != SIM_NO_FAILURE) != (outcome->seen == SIM_GIVEN_UP))
            continue;
        SIM_NOTES(dropped, w)
        {
            if (dropped->seen == SIM_DROPPED && dropped->id == made->report &&
                excuse_drop(w, l, dropped))
                return true;
        }
    }
    return false;
}

/* ---- disks ----------------------------------------------------------------------------------- */

void sim_watch_disk(const struct sim_node *n)
{
    const struct sim_disk_counts *counts = sim_disk_counts(n->disk);
    struct sim_place *p = &n->world->place[n->index];

    if (counts->failed + counts->full > p->disk_faults) {
        p->disk_failed_at = sim_now(n->world);
        sim_journal_interruption(n);
        sim_journal_add(n->world, NULL,
                        (struct sim_note){.seen = SIM_DISK_FAULT, .node = n->number});
    }
    p->disk_faults = counts->failed + counts->full;
}

bool sim_excuse_disk(const struct sim_node *n, int64_t since)
{
    const struct sim_place *p = &n->world->place[n->index];

    sim_watch_disk(n);
    return p->disk_failed_at && p->disk_failed_at >= since &&
           sim_excuse(n->world, SIM_X_DISK_FAILED, 0);
}

bool sim_excuse_disk_between(struct sim_world *w, int node, int64_t from, int64_t until)
{
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_DISK_FAULT && n->node == node && n->at >= from && n->at <= until)
            return sim_excuse(w, SIM_X_DISK_FAILED, 0);
    }
    return false;
}
