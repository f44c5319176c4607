/* SPDX-License-Identifier: Apache-2.0 */
/* What must hold of letters, whatever happened: one table. Each invariant is tried strictly first,
 * and then with the excuses that the letter has earned (excuse.h). */
#include "base/error.h"
#include "cause.h"
#include "deputies.h"
#include "mts/report.h"
#include "mts/trace.h"
#include "operate.h"
#include "returns.h"
#include "rules.h"

#include <string.h>

/* One recipient of a letter that was accepted, and what is known of him. */
struct case_ {
    struct sim_world *world;
    const struct sim_letter *letter;
    uint64_t id;    /* of the letter */
    bool shares_id; /* with another letter, so events may be of that one */
    int64_t number; /* from 1 */
    const struct sim_fate *fate;
    const struct sim_steered *steered;
    struct sim_lead lead;
    int to; /* after all redirections */
    bool probe;
    int64_t report; /* 0 none asked for, 1 of a failure, 2 of both */
    bool exists;    /* there is such a user */
    bool newcomer;  /* there is since some time */
    bool robot;     /* he is a robot's: nobody answers for him with reports */
    enum sim_broken broken;
    unsigned served, given_up, taken_up; /* as often as events say so */
};

static bool excuse(const struct case_ *c, enum sim_excuse which)
{
    return sim_excuse(c->world, which, c->letter->serial);
}

static bool is_about(const struct case_ *c, const struct sim_note *n, enum sim_seen seen)
{
    return n->seen == seen && n->id == c->id && n->recipient == c->number;
}

/* An MTA's word that it has taken him up again counts only if a second copy was offered to it. */
static unsigned count(const struct case_ *c, enum sim_seen seen)
{
    unsigned times = 0;

    SIM_NOTES(n, c->world)
    {
        times += is_about(c, n, seen) &&
                 (seen != SIM_TAKEN_UP || sim_was_offered_twice(c->world, c->letter, n->node));
    }
    return times;
}

/* Does the last report of a failure tell of this note? */
static bool is_told(const struct case_ *c, const struct sim_note *n)
{
    return is_about(c, n, SIM_GIVEN_UP) && c->fate->reported_failed &&
           n->reason == c->fate->reason && n->diagnostic == c->fate->diagnostic;
}

static bool is_returned(const struct case_ *c, int64_t reason, int64_t diagnostic)
{
    const bool admits_doubt = c->steered->in_doubt && reason == MTS_TRANSFER_FAILURE;

    return c->steered->returned && (reason == SIM_RETURN_REASON || admits_doubt) &&
           diagnostic == SIM_RETURN_DIAGNOSTIC;
}

/* Since when his node has had his mailbox; 0: that is not known. */
static int64_t known_since(const struct case_ *c)
{
    return c->newcomer ? c->world->node[c->to / 100].knows_since[c->to % 100 - SIM_UNKNOWN_USER]
                       : 0;
}

/* ---- something happens to everybody ---------------------------------------------------------- */

static bool has_ended(const struct case_ *c)
{
    const struct sim_fate *f = c->fate;

    if (f->delivered || f->reported_delivered || f->reported_failed || c->given_up ||
        (c->probe && c->served) || c->broken > SIM_NO_MEMBER)
        return true;
    return c->steered->deleted && excuse(c, SIM_X_DELETED);
}

/* The events may be about the probe's namesake, or may come from commits that were not stored. */
static bool may_be_unanswered(const struct case_ *c)
{
    SIM_NOTES(n, c->world)
    {
        if (is_about(c, n, SIM_SERVED) && !n->is_in_doubt)
            return c->shares_id;
    }
    return true;
}

/* An MTA says what it does before that is durable; when it dies then, the object goes on. A message
 * shows that by being delivered, a probe by being answered. */
static bool is_reported(const struct case_ *c)
{
    const struct sim_fate *f = c->fate;
    const bool served = f->delivered || (c->probe && c->served);
    /* What cannot be read stays in quarantine if the order to return it was not stored. */
    const bool stays = c->broken > SIM_NO_MEMBER && !c->steered->return_told;
    const bool due = served ? c->report == 2 && !c->robot : c->given_up && c->report >= 1 && !stays;

    if (!due || f->reported_delivered || f->reported_failed)
        return true;
    if (c->steered->report_lost)
        return excuse(c, SIM_X_REPORT_DELETED);
    SIM_NOTES(n, c->world)
    {
        const bool is_outcome = is_about(c, n, served ? SIM_SERVED : SIM_GIVEN_UP) ||
                                (c->probe && is_about(c, n, SIM_GIVEN_UP) && may_be_unanswered(c));

        if (is_outcome && sim_excuse_report(c->world, c->letter, n))
            return true;
    }
    return c->steered->deleted && !f->delivered && excuse(c, SIM_X_DELETED);
}

/* This includes a bounce that follows a gateway's report of a handover. */
static bool is_bounce_passed_on(const struct case_ *c)
{
    const int originator = (int)sim_get(c->letter->entry, "node");

    if (!c->robot || !c->report || c->fate->has_robots_bounce || c->fate->reported_failed)
        return true;
    SIM_NOTES(n, c->world)
    {
        const bool is_bounce = n->seen == SIM_ROBOT_REPORTED && n->reason != SIM_NO_FAILURE;

        if (is_bounce && n->serial == c->letter->serial && n->address == c->to &&
            sim_has_reached(c->world, n->report, originator))
            return false;
    }
    return true;
}

/* ---- and only once --------------------------------------------------------------------------- */

static bool is_taken(const struct case_ *c, const struct sim_note *n)
{
    return n->seen == SIM_ROBOT_TOOK && n->serial == c->letter->serial && n->recipient == c->number;
}

/* The last time before this one that a robot took the same message or report for him, or NULL. */
static const struct sim_note *taken_before(const struct case_ *c, const struct sim_note *again)
{
    const struct sim_note *before = NULL;

    SIM_NOTES(n, c->world)
    {
        if (n < again && is_taken(c, n) && n->report == again->report)
            before = n;
    }
    return before;
}

/* An MTA that relays knows an APDU again by its octets, and so does a robot. What it has taken
 * twice therefore differed, and that must have a reason. */
static bool excuse_repetition(const struct case_ *c, const struct sim_note *again)
{
    const uint64_t id = again->report ? again->report : c->id;

    if (sim_arrivals(c->world, id, again->node) > 1 && sim_has_second_copy(c->world, id))
        return excuse(c, SIM_X_OTHER_OCTETS);
    /* It was given up in doubt, and its originator has sent it once more. Dropping that copy could
     * lose the message. */
    return !again->report && c->given_up && c->taken_up && excuse(c, SIM_X_SENT_AGAIN);
}

static bool is_delivered_once(const struct case_ *c)
{
    if (!c->robot)
        return c->fate->delivered <= (c->probe ? 0u : 1u);
    SIM_NOTES(n, c->world)
    {
        const struct sim_note *first = is_taken(c, n) && !n->report ? taken_before(c, n) : NULL;

        if (first && !excuse_repetition(c, n))
            return false;
    }
    return true;
}

/* Only the originator's MTA could drop the second report, and that is a robot. The first MTA has
 * given up a copy in doubt, or sent it another way too. */
static bool has_failed_in_two_places(const struct case_ *c)
{
    if (!sim_robot_at(c->world, sim_get(c->letter->entry, "node")))
        return false;
    SIM_NOTES(one, c->world)
    {
        if (!is_about(c, one, SIM_GIVEN_UP))
            continue;
        SIM_NOTES(other, c->world)
        {
            if (is_about(c, other, SIM_GIVEN_UP) && other->node != one->node &&
                sim_had_other_copy(c->world, one))
                return true;
        }
    }
    return false;
}

static bool is_reported_once(const struct case_ *c)
{
    unsigned deliveries = c->fate->reported_delivered, failures = c->fate->reported_failed;

    SIM_NOTES(n, c->world)
    {
        const struct sim_note *first = is_taken(c, n) && n->report ? taken_before(c, n) : NULL;

        if (first && !excuse_repetition(c, n))
            return false;
        if (first && n->reason == SIM_NO_FAILURE)
            deliveries--;
        else if (first)
            failures--;
    }
    if (deliveries > 1 || failures <= 1)
        return deliveries <= 1;
    if (failures <= 1 + c->taken_up)
        return excuse(c, SIM_X_SENT_AGAIN);
    /* What an operator deletes from quarantine is forgotten, so that it can be sent again. */
    if (c->broken != SIM_WHOLE && c->steered->deleted && failures <= c->given_up)
        return excuse(c, SIM_X_UNQUARANTINED);
    return failures <= c->given_up && has_failed_in_two_places(c) && excuse(c, SIM_X_FAILED_TWICE);
}

/* ---- reports are true ------------------------------------------------------------------------ */

static bool is_wanted(const struct case_ *c)
{
    return (c->report == 2 || !c->fate->reported_delivered) &&
           (c->report >= 1 || !c->fate->reported_failed);
}

/* He has it, and is reported as failed: nobody could know better. */
static bool excuse_both(const struct case_ *c)
{
    if (c->taken_up) /* the cause was gone when a copy came */
        return excuse(c, SIM_X_SENT_AGAIN);
    if (is_returned(c, c->fate->reason, c->fate->diagnostic))
        return c->steered->in_doubt
                   ? excuse(c, SIM_X_ORDERED_IN_DOUBT)
                   : sim_has_second_copy(c->world, c->id) && excuse(c, SIM_X_SECOND_COPY);
    SIM_NOTES(n, c->world)
    {
        if (is_told(c, n) && sim_excuse_doubt(c->world, c->letter, n))
            return true;
    }
    return false;
}

static bool is_consistent(const struct case_ *c)
{
    const struct sim_fate *f = c->fate;
    bool told = false;

    SIM_NOTES(n, c->world)
    {
        told |= is_told(c, n);
    }
    if (f->reported_delivered && !(c->probe ? c->served : f->delivered))
        return false;
    return !f->reported_failed ||
           (told && (!(f->delivered || f->reported_delivered) || excuse_both(c)));
}

/* ---- failures have a cause ------------------------------------------------------------------- */

/* The code with which he must fail, wherever the letter goes and whatever happens. */
static bool is_bound_to_fail(const struct case_ *c, const struct sim_note *g)
{
    if (c->broken != SIM_WHOLE)
        return g->reason == MTS_UNABLE_TO_TRANSFER && g->diagnostic == MTS_PROTOCOL_VIOLATION;
    if (c->lead.restricted)
        return g->reason == MTS_RESTRICTED_DELIVERY;
    if (c->lead.diagnostic >= 0)
        return g->diagnostic == c->lead.diagnostic;
    /* Shrinking leaves letters in kept plans whose links it has taken away. */
    if (!c->report && c->exists && sim_site_hops(c->world->plan, g->node, c->to / 100) > SIM_NODES)
        return g->diagnostic == MTS_UNRECOGNISED_OR_NAME;
    if (c->robot) /* the way to the robot's own users leads back to it */
        return !c->exists && g->diagnostic == MTS_NO_BILATERAL_AGREEMENT;
    return !c->exists && !c->newcomer && sim_is_nobodys_code(c->world, c->to, g);
}

static bool has_cause(const struct case_ *c, const struct sim_note *g)
{
    if (is_bound_to_fail(c, g))
        return true;
    if (is_returned(c, g->reason, g->diagnostic))
        return excuse(c, SIM_X_RETURNED);
    if (c->newcomer && g->diagnostic == MTS_UNRECOGNISED_OR_NAME)
        return (!known_since(c) || g->decided_at <= known_since(c) || g->lags) &&
               excuse(c, SIM_X_NO_MAILBOX_YET);
    /* Without a history, a circle of deputies looks like any loop. */
    if (c->lead.diagnostic == MTS_REDIRECTION_LOOP_DETECTED && g->diagnostic == MTS_LOOP_DETECTED &&
        sim_went_by_1984(c->world, c->id, false))
        return excuse(c, SIM_X_HISTORY_LOST);
    return sim_excuse_failure(c->world, c->letter, g);
}

/* Each time that he was given up, whether or not a report was asked for. */
static bool all_have_cause(const struct case_ *c)
{
    bool all_have = true, reported_one_has = false;

    SIM_NOTES(g, c->world)
    {
        if (!is_about(c, g, SIM_GIVEN_UP))
            continue;
        if (has_cause(c, g))
            reported_one_has |= is_told(c, g);
        else
            all_have = false;
    }
    if (all_have)
        return true;
    /* Only a report shows that a failure was of this letter, and not of its namesake. */
    return c->shares_id && (reported_one_has || !c->fate->reported_failed) &&
           excuse(c, SIM_X_SAME_IDENTIFIER);
}

static bool is_deserved(const struct case_ *c)
{
    if (!c->exists && !c->newcomer)
        return !c->fate->delivered && !c->fate->reported_delivered;
    return all_have_cause(c);
}

static bool has_its_code(const struct case_ *c)
{
    return c->exists || c->newcomer || all_have_cause(c);
}

/* ---- operators and robots -------------------------------------------------------------------- */

/* A copy that arrives after the deletion is accepted again. If it has expired by then, or its only
 * route leads back, the MTA logs only the bounce. Other diagnostics are not excused, because they
 * could hide a deletion that did not take effect. */
static bool has_come_again_in_vain(const struct case_ *c)
{
    SIM_NOTES(n, c->world)
    {
        const bool fails_on_arrival = n->diagnostic == MTS_MAXIMUM_TIME_EXPIRED ||
                                      n->diagnostic == MTS_NO_BILATERAL_AGREEMENT;

        if (is_told(c, n) && fails_on_arrival && sim_arrivals(c->world, c->id, n->node) > 1 &&
            sim_was_offered_twice(c->world, c->letter, n->node))
            return true;
    }
    return false;
}

/* A confirmed deletion or bounce must stop the message, if the item was its only copy. A
 * quarantined item has already been reported on. */
static bool is_obeyed(const struct case_ *c)
{
    const struct sim_fate *f = c->fate;
    const struct sim_steered *s = c->steered;
    const bool stopped = !f->delivered && !f->reported_delivered;

    if (s->deletion_told ? stopped && (!f->reported_failed || c->broken != SIM_WHOLE)
                         : !s->return_told || (stopped && c->given_up))
        return true;
    if (s->in_doubt)
        return excuse(c, SIM_X_ORDERED_IN_DOUBT);
    if (c->taken_up)
        return excuse(c, SIM_X_SENT_AGAIN);
    if (stopped && has_come_again_in_vain(c))
        return excuse(c, SIM_X_SENT_AGAIN);
    SIM_NOTES(n, c->world) /* an earlier hop, which had no confirmation, may report on its copy */
    {
        if (stopped && is_told(c, n) && sim_excuse_doubt(c->world, c->letter, n))
            return true;
    }
    return sim_has_second_copy(c->world, c->id) && excuse(c, SIM_X_SECOND_COPY);
}

/* A copy that would only be returned again is dropped as a duplicate (mta/dedup/resend.c). */
static bool would_fail_again(const struct case_ *c, const struct sim_note *duplicate)
{
    struct sim_note g = *duplicate;

    g.reason = MTS_UNABLE_TO_TRANSFER;
    g.diagnostic = MTS_CONTENT_TOO_LONG;
    if (sim_excuse_failure(c->world, c->letter, &g))
        return true;
    g.diagnostic = MTS_MAXIMUM_TIME_EXPIRED;
    return sim_get(c->letter->entry, "latest") && sim_excuse_failure(c->world, c->letter, &g);
}

static bool was_given_up_before(const struct case_ *c, const struct sim_note *later)
{
    SIM_NOTES(n, c->world)
    {
        if (n < later && is_about(c, n, SIM_GIVEN_UP))
            return true;
    }
    return false;
}

/* A robot has sent it once more to the MTA that had returned it, and that knew the user by then. */
static bool is_received_again(const struct case_ *c)
{
    const struct sim_robot *robot = sim_robot_at(c->world, sim_get(c->letter->entry, "node"));
    const int64_t again_ms = c->letter->again_ms;

    if (!known_since(c) || !robot || sim_get(robot->entry, "a") != c->to / 100 || c->probe ||
        again_ms <= known_since(c) || c->fate->delivered == 1)
        return true;
    SIM_NOTES(n, c->world)
    {
        if (n->id != c->id || n->at < again_ms)
            continue;
        /* The copy was accepted, but may expire before its release; "deserved" judges that. */
        if (n->seen == SIM_HELD_BY_RULE)
            return true;
        if (n->seen != SIM_DUPLICATE)
            continue;
        /* If the first copy is still queued or held, this one is an ordinary duplicate. */
        if (!was_given_up_before(c, n) || would_fail_again(c, n))
            return true;
    }
    return false;
}

/* What could not be read is not dealt with, but to say so (R2.3). */
static bool is_refuted(const struct case_ *c)
{
    const struct sim_fate *f = c->fate;

    return c->broken <= SIM_NO_MEMBER || !f->reported_failed ||
           (is_returned(c, f->reason, f->diagnostic) && excuse(c, SIM_X_RETURNED));
}

static const struct {
    const char *name;
    bool (*holds)(const struct case_ *c);
    const char *promise;
} invariants[] = {
    {"nothing-lost", has_ended,
     "every recipient is delivered to or reported on, or an MTA said that it gave him up"},
    {"at-most-once", is_delivered_once, "no recipient has a message twice, or a probe at all"},
    {"reported-once", is_reported_once, "no outcome is reported twice"},
    {"reported", is_reported, "a report that was asked for comes"},
    {"bounce-passed-on", is_bounce_passed_on,
     "a robot's bounce that reaches the originator's MTA reaches the originator"},
    {"report-wanted", is_wanted, "no report comes that was not asked for (X.411 8.2.1.1.1.22)"},
    {"consistent", is_consistent, "what is reported is what happened"},
    {"deserved", is_deserved, "who exists is not reported on as failed without a cause"},
    {"right-code", has_its_code, "who must fail does so with his code, or for another cause"},
    {"obeyed", is_obeyed, "what an operator has deleted or returned is gone"},
    {"received-again", is_received_again,
     "what is sent again arrives when its cause of failure is gone"},
    {"refuted", is_refuted, "what breaks the protocol is reported on only if it can be read"},
};

static void judge_one(const struct case_ *c)
{
    for (size_t i = 0; i < sizeof(invariants) / sizeof(invariants[0]); i++) {
        if (!invariants[i].holds(c))
            sim_violated(c->world, invariants[i].name, c->letter->serial,
                         "recipient %d: delivered %u, reported delivered %u, failed %u (%lld/%lld)"
                         "%s; but %s",
                         c->to, c->fate->delivered, c->fate->reported_delivered,
                         c->fate->reported_failed, (long long)c->fate->reason,
                         (long long)c->fate->diagnostic, c->given_up ? ", given up" : "",
                         invariants[i].promise);
    }
}

static bool shares_id(const struct sim_ledger *ledger, const struct sim_letter *l)
{
    for (size_t i = 0; i < ledger->count; i++) {
        if (ledger->letter[i] != l && strcmp(ledger->letter[i]->mts_id, l->mts_id) == 0)
            return true;
    }
    return false;
}

static bool has_traces(const struct sim_letter *l)
{
    for (unsigned i = 0; i < l->entry->to_count; i++) {
        const struct sim_fate *f = &l->fate[i];

        if (f->delivered || f->reported_delivered || f->reported_failed)
            return true;
    }
    return false;
}

static void judge_letter(struct sim_world *w, const struct sim_letter *l)
{
    struct case_ c = {.world = w, .letter = l};

    if (l->state == SIM_REFUSED && has_traces(l))
        sim_violated(w, "refused-is-gone", l->serial, "it was refused, and is there all the same");
    sim_circle_judge(w, l);
    if (l->state == SIM_SUBMITTING)
        sim_violated(w, "answered", l->serial, "its submission was never answered");
    if (sim_lists_reach(w->plan, l->entry, NULL, NULL).lists) {
        sim_lists_judge(w, l);
        return;
    }
    if (l->state == SIM_REFUSED || (l->state == SIM_UNSURE && !has_traces(l)) || sim_is_round(l))
        return;
    c.probe = sim_get(l->entry, "probe") != 0;
    c.report = sim_get(l->entry, "report");
    c.broken = sim_robot_at(w, sim_get(l->entry, "node")) ? sim_broken(l->entry) : SIM_WHOLE;
    c.id = sim_letter_id(l);
    c.shares_id = shares_id(&w->ledger, l);
    for (unsigned i = 0; i < l->entry->to_count; i++) {
        c.number = i + 1;
        c.served = count(&c, SIM_SERVED);
        c.given_up = count(&c, SIM_GIVEN_UP);
        c.taken_up = count(&c, SIM_TAKEN_UP);
        c.fate = &l->fate[i];
        c.steered = &l->steered[i];
        c.lead = sim_deputies_lead(w->plan, l->entry, l->entry->to[i]);
        c.to = c.lead.to;
        c.robot = sim_robot_at(w, c.to / 100) != NULL;
        /* a robot's own letters do not come back to it */
        c.newcomer = c.broken == SIM_WHOLE && c.to / 100 >= 1 && c.to / 100 <= (int)w->nodes &&
                     sim_node_has_newcomer(&w->node[c.to / 100], c.to % 100);
        c.exists = c.broken == SIM_WHOLE &&
                   (c.robot ? c.to / 100 != sim_get(l->entry, "node")
                            : c.to / 100 <= (int)w->nodes &&
                                  (c.to % 100 < SIM_USERS || sim_is_lodging(w->plan, c.to)));
        judge_one(&c);
        if (c.fate->delivered && !c.probe)
            sim_rules_judge(w, l, l->entry->to[i]);
        w->result->recipients++;
    }
}

/* Copies for one recipient visit an MTA once, and twice more when they were rerouted (mts/loop.c).
 * What goes round until its trace is full is far beyond that. */
static void judge_passages(struct sim_world *w, const struct sim_passed *p)
{
    enum { VISITS = 3 };
    const struct sim_letter *letter = NULL;
    unsigned recipients = 0;
    unsigned most;

    for (size_t i = 0; i < w->ledger.count; i++) {
        if (strcmp(w->ledger.letter[i]->mts_id, p->mts_id) != 0)
            continue;
        letter = w->ledger.letter[i]; /* one of those that have the identifier */
        recipients +=
            sim_lists_reach(w->plan, letter->entry, NULL, NULL).ways * (1 + letter->agains);
        for (unsigned k = 0; k < letter->entry->to_count; k++) /* each new name sets out anew */
            recipients += sim_deputies_lead(w->plan, letter->entry, letter->entry->to[k]).steps;
    }
    if (!letter) /* a report's subject is not known, nor a letter in doubt */
        recipients = SIM_TO;
    most = recipients * w->nodes * VISITS;
    if (p->times <= most)
        return;
    /* Each withheld trace lets the copy pass every MTA once more. */
    if (p->times <= most + p->untraced * w->nodes)
        sim_excuse(w, SIM_X_TRACE_WITHHELD, letter ? letter->serial : 0);
    else
        sim_violated(w, "no-loop", letter ? letter->serial : 0,
                     "%s is handed on %u times, for %u recipients among %u MTAs", p->mts_id,
                     p->times, recipients, w->nodes);
}

/* An event names only the first recipient of a copy, or the destination of a report. */
static void judge_routes(struct sim_world *w)
{
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_SENT && n->address &&
            !sim_site_leads(w->plan, n->node, n->peer, n->address / 100))
            sim_violated(w, "chosen-route", 0,
                         "N%d sends mail for %d to N%d, which is not a route for it", n->node,
                         n->address, n->peer);
    }
}

void sim_ledger_judge(struct sim_world *w)
{
    judge_routes(w);
    for (size_t i = 0; i < w->ledger.passed_count; i++)
        judge_passages(w, &w->ledger.passed[i]);
    for (size_t i = 0; i < w->ledger.count; i++)
        judge_letter(w, w->ledger.letter[i]);
    sim_ledger_judge_order(w);
}
