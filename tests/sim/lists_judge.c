/* SPDX-License-Identifier: Apache-2.0 */
/* What must hold of letters to lists. */
#include "lists.h"

#include "cause.h"
#include "deputies.h"
#include "mts/report.h"
#include "operate.h"

#include <stdlib.h>
#include <string.h>

enum kind { DELIVERED, TOLD_DELIVERED, TOLD_FAILED, GIVEN_UP };
enum { ANY = -1 };
enum { NOT_TO_OWNER = 1, NOT_TO_ORIGINATOR = 2 }; /* bits of a list's "failures" */
enum { OF_LIST = 0, OF_MEMBERS = 1 };             /* its "deliveries" */

struct sim_member_fact {
    char mts_id[128];
    enum kind kind;
    int member;
    int mailbox;
    int64_t number;
    const struct sim_note *note; /* GIVEN_UP */
};

/* ---- facts ----------------------------------------------------------------------------------- */

static void note(struct sim_world *w, struct slice mts_id, struct sim_member_fact fact)
{
    struct sim_ledger *l = &w->ledger;

    l->member_fact = realloc(l->member_fact, (l->member_fact_count + 1) * sizeof(fact));
    if (!l->member_fact)
        abort();
    fact.member = sim_absent_member(w->plan, fact.member);
    snprintf(fact.mts_id, sizeof(fact.mts_id), "%.*s", SLICE_ARG(mts_id));
    l->member_fact[l->member_fact_count++] = fact;
}

void sim_lists_take(struct sim_world *w, const struct sim_letter *l, int mailbox,
                    const json_t *entry)
{
    struct sim_member_fact fact = {.kind = DELIVERED, .member = mailbox, .mailbox = mailbox};
    const json_t *results = json_object_get(entry, "results"), *r;
    size_t i;

    if (!results)
        note(w, slice_str(l->mts_id), fact);
    json_array_foreach(results, i, r)
    {
        fact.kind = json_is_true(json_object_get(r, "delivered")) ? TOLD_DELIVERED : TOLD_FAILED;
        fact.member = sim_address_in(slice_str(json_string_value(json_object_get(r, "address"))));
        fact.number = json_integer_value(json_object_get(r, "number"));
        note(w, slice_str(l->mts_id), fact);
    }
}

struct sim_fate sim_lists_fate(const struct sim_world *w, const struct sim_letter *l, int member)
{
    const int64_t originator = sim_get(l->entry, "node") * 100 + sim_get(l->entry, "from");
    struct sim_fate fate = {.delivered = 0};

    for (size_t i = 0; i < w->ledger.member_fact_count; i++) {
        const struct sim_member_fact *f = &w->ledger.member_fact[i];

        if (f->member != sim_absent_member(w->plan, member) || strcmp(f->mts_id, l->mts_id) != 0)
            continue;
        fate.delivered += f->kind == DELIVERED;
        fate.reported_delivered += f->kind == TOLD_DELIVERED && f->mailbox == originator;
        fate.reported_failed += f->kind == TOLD_FAILED && f->mailbox == originator;
    }
    return fate;
}

/* ---- what is known of a letter --------------------------------------------------------------- */

struct case_ {
    struct sim_world *world;
    const struct sim_letter *letter;
    struct sim_member_fact *fact;
    size_t facts;
    struct sim_reach all, due; /* due: not behind a list that was given up */
    int originator;
    int64_t report;
    bool probe;
    bool went_by_1984; /* it or a report on it: histories may be lost */
};

static unsigned count(const struct case_ *c, enum kind kind, int member, int mailbox,
                      int64_t number)
{
    unsigned n = 0;

    for (const struct sim_member_fact *f = c->fact; f < c->fact + c->facts; f++)
        n += f->kind == kind && f->member == member && (mailbox == ANY || f->mailbox == mailbox) &&
             (number == ANY || f->number == number);
    return n;
}

static bool is_given_up(const void *c, int member)
{
    return count(c, GIVEN_UP, member, ANY, ANY) > 0;
}

/* Has an operator done that to an item for the member? */
static bool is_steered(const struct case_ *c, enum sim_seen what, int member)
{
    SIM_NOTES(n, c->world)
    {
        if (n->seen == what && n->serial == c->letter->serial &&
            sim_absent_member(c->world->plan, n->address) == member)
            return true;
    }
    return false;
}

static bool is_stopped(const void *c, int member)
{
    return is_given_up(c, member) || is_steered(c, SIM_DELETED, member);
}

static bool excuse(const struct case_ *c, enum sim_excuse which)
{
    return sim_excuse(c->world, which, c->letter->serial);
}

static bool exists(const struct case_ *c, int member)
{
    return sim_list_of(c->world->plan, member) ||
           sim_deputies_lead(c->world->plan, c->letter->entry, member).or_stays ||
           (member % 100 < SIM_USERS && member / 100 <= (int)c->world->nodes);
}

static bool is_named(const struct case_ *c, int member)
{
    return sim_is_among(member, c->letter->entry->to, c->letter->entry->to_count);
}

static bool is_at_other_node(const void *list, int other)
{
    return other / 100 != *(const int *)list / 100;
}

/* The members of a list, and those of the lists in it that its own MTA expands. */
static struct sim_reach local_reach(const struct case_ *c, int list)
{
    struct sim_entry letter = *c->letter->entry;

    *sim_arg(&letter, "probe") = 0;
    letter.to[0] = list;
    letter.to_count = 1;
    return sim_lists_reach(c->world->plan, &letter, is_at_other_node, &list);
}

/* Is it a list whose MTA can see that it reaches nobody? */
static bool is_empty_list(const struct case_ *c, int member)
{
    struct sim_reach reach;

    if (!sim_list_of(c->world->plan, member))
        return false;
    reach = local_reach(c, member);
    for (unsigned i = 0; i < reach.count; i++) {
        if (!sim_list_of(c->world->plan, reach.to[i]) || is_at_other_node(&member, reach.to[i]))
            return false;
    }
    return true;
}

/* An empty list may bounce if the letter or a list at another MTA names it. */
static bool may_bounce_as_empty(const struct case_ *c, int member)
{
    bool is_entered = is_named(c, member);

    for (unsigned i = 0; i < c->all.count; i++) {
        const struct sim_entry *list = sim_list_of(c->world->plan, c->all.to[i]);

        if (list && is_at_other_node(&member, c->all.to[i]))
            is_entered |= sim_is_among(member, list->to, list->to_count);
    }
    return is_entered && is_empty_list(c, member);
}

/* It must, unless the letter may first reach it within a list of its MTA that has members. */
static bool must_bounce_as_empty(const struct case_ *c, int member)
{
    if (!may_bounce_as_empty(c, member))
        return false;
    for (unsigned i = 0; !c->probe && i < c->all.count; i++) {
        const int outer = c->all.to[i];
        struct sim_reach within;

        if (is_at_other_node(&member, outer) || is_empty_list(c, outer))
            continue;
        within = local_reach(c, outer);
        if (sim_is_among(member, within.to, within.count))
            return false;
    }
    return true;
}

/* The lists that the letter reaches. Which of them serves a member depends on timing. */
struct lists {
    bool tell_mailbox;                   /* one reports to the mailbox as its owner */
    bool pass_failures, pass_deliveries; /* all do */
    /* one of those that have the member: */
    bool informed; /* tells no owner, or has an owner who knows of its failure */
    bool any_passes_failures, any_passes_deliveries;
};

static struct lists lists_of(const struct case_ *c, int member, int mailbox)
{
    struct lists l = {.pass_failures = true, .pass_deliveries = true};

    for (unsigned i = 0; i < c->all.count; i++) {
        const struct sim_entry *e = sim_list_of(c->world->plan, c->all.to[i]);
        const int64_t failures = e ? sim_get(e, "failures") : 0;

        if (!e)
            continue;
        l.tell_mailbox |= !(failures & NOT_TO_OWNER) && sim_get(e, "owner") == mailbox;
        l.pass_failures &= !(failures & NOT_TO_ORIGINATOR);
        l.pass_deliveries &= sim_get(e, "deliveries") != OF_LIST;
        if (!sim_is_among(member, e->to, e->to_count))
            continue;
        l.informed |= (failures & NOT_TO_OWNER) ||
                      count(c, TOLD_FAILED, member, (int)sim_get(e, "owner"), ANY);
        l.any_passes_failures |= !(failures & NOT_TO_ORIGINATOR);
        l.any_passes_deliveries |= sim_get(e, "deliveries") != OF_LIST;
    }
    return l;
}

/* ---- what may happen ------------------------------------------------------------------------- */

static bool is_wanted(const struct case_ *c, const struct sim_member_fact *f, const struct lists *l)
{
    const bool named = is_named(c, f->member);

    if (f->kind == TOLD_DELIVERED && f->mailbox == c->originator && c->report == 2 &&
        (named || l->any_passes_deliveries))
        return true;
    if (f->kind == TOLD_FAILED && f->mailbox == c->originator && c->report >= 1 &&
        (named || l->any_passes_failures))
        return true;
    return f->kind == TOLD_FAILED && l->tell_mailbox;
}

/* Without its history a report goes straight to the originator, or to a list that cannot tell the
 * way back and gives it to its owner. */
static bool has_lost_its_way(const struct case_ *c, const struct sim_member_fact *f,
                             const struct lists *l)
{
    if (!c->went_by_1984)
        return false;
    if (f->kind == TOLD_FAILED && f->mailbox == c->originator && c->report >= 1 &&
        l->any_passes_deliveries)
        return true;
    for (unsigned i = 0; i < c->all.count; i++) {
        const struct sim_entry *list = sim_list_of(c->world->plan, c->all.to[i]);

        if (list && sim_get(list, "owner") == f->mailbox)
            return true;
    }
    return false;
}

/* Only the originator's MTA can tell that two reports are on one message. So an owner elsewhere
 * gets one for each time that an MTA has given the member up. */
static bool is_told_once(const struct case_ *c, const struct sim_member_fact *f)
{
    const unsigned times = count(c, f->kind, f->member, f->mailbox, f->number);

    if (times > 1)
        return f->mailbox / 100 != c->originator / 100 &&
               times <= count(c, GIVEN_UP, f->member, ANY, ANY) && excuse(c, SIM_X_FAILED_TWICE);
    return f->kind != TOLD_DELIVERED ||
           count(c, f->kind, f->member, ANY, ANY) <= 1u + is_named(c, f->member) ||
           (c->went_by_1984 && excuse(c, SIM_X_HISTORY_LOST));
}

static bool is_deserved(const struct case_ *c, const struct sim_member_fact *f)
{
    const struct sim_note *g = f->note;

    if (!exists(c, f->member) && sim_is_nobodys_code(c->world, f->member, g))
        return true;
    if (g->diagnostic == MTS_DL_EXPANSION_FAILURE && may_bounce_as_empty(c, f->member))
        return true;
    if (g->diagnostic == SIM_RETURN_DIAGNOSTIC && is_steered(c, SIM_RETURNED, f->member))
        return excuse(c, SIM_X_RETURNED);
    /* Without the marks of expansions, a copy that comes back to a domain looks like a loop. */
    if (g->diagnostic == MTS_LOOP_DETECTED && sim_arrivals(c->world, g->id, g->node) > 1 &&
        sim_went_by_1984(c->world, g->id, false))
        return excuse(c, SIM_X_HISTORY_LOST);
    return sim_excuse_failure(c->world, c->letter, g);
}

/* The invariant that a fact breaks, or NULL. */
static const char *judge_fact(const struct case_ *c, const struct sim_member_fact *f)
{
    const struct lists l = lists_of(c, f->member, f->mailbox);
    const unsigned copies = count(c, DELIVERED, f->member, ANY, ANY);

    if (!sim_is_among(f->member, c->all.to, c->all.count))
        return "members-only";
    if (f->kind == DELIVERED)
        return copies == 1 && !c->probe ? NULL : "member-once";
    if (f->kind == GIVEN_UP)
        return is_deserved(c, f) ? NULL : "deserved";
    if (f->kind == TOLD_DELIVERED && must_bounce_as_empty(c, f->member))
        return "consistent";
    if (f->kind == TOLD_FAILED ? !is_given_up(c, f->member)
                               : !copies && !c->probe && !sim_list_of(c->world->plan, f->member))
        return "consistent";
    if (!is_wanted(c, f, &l) && !(has_lost_its_way(c, f, &l) && excuse(c, SIM_X_HISTORY_LOST)))
        return "list-policy";
    return is_told_once(c, f) ? NULL : "member-reported-once";
}

/* ---- what must happen ------------------------------------------------------------------------ */

static bool is_reported(const struct case_ *c, int member)
{
    const struct sim_entry *list = sim_list_of(c->world->plan, member);
    const struct lists l = lists_of(c, member, ANY);
    const bool named = is_named(c, member);

    if (!exists(c, member) || must_bounce_as_empty(c, member))
        return (named || l.informed) && (c->report == 0 || !(named || l.pass_failures) ||
                                         count(c, TOLD_FAILED, member, c->originator, ANY));
    if (c->report < 2 || is_given_up(c, member) || !(named || l.pass_deliveries) ||
        (list && !c->probe && sim_get(list, "deliveries") == OF_MEMBERS))
        return true;
    return count(c, TOLD_DELIVERED, member, c->originator, ANY) > 0;
}

/* Is it the end of the member? A list has no event of its own, but the report on it has one. */
static bool is_outcome(const struct case_ *c, const struct sim_note *n, int member)
{
    if (n->id != sim_letter_id(c->letter))
        return false;
    if (sim_list_of(c->world->plan, member) && n->seen == SIM_REPORTED)
        return n->node == member / 100;
    return (n->seen == SIM_SERVED || n->seen == SIM_SPARED || n->seen == SIM_GIVEN_UP) &&
           sim_absent_member(c->world->plan, n->address) == member;
}

static bool excuse_silence(const struct case_ *c, int member)
{
    if (is_steered(c, SIM_REPORT_DELETED, member))
        return excuse(c, SIM_X_REPORT_DELETED);
    if (c->went_by_1984 && !is_named(c, member))
        return excuse(c, SIM_X_HISTORY_LOST);
    SIM_NOTES(n, c->world)
    {
        if (is_outcome(c, n, member) && sim_excuse_report(c->world, c->letter, n))
            return true;
    }
    return false;
}

/* Was the item for the member deleted, or that for each list that has him? */
static bool excuse_deletion(const struct case_ *c, int member)
{
    const struct sim_reach left = sim_lists_reach(c->world->plan, c->letter->entry, is_stopped, c);

    return (is_steered(c, SIM_DELETED, member) || !sim_is_among(member, left.to, left.count)) &&
           excuse(c, SIM_X_DELETED);
}

static const char *judge_member(const struct case_ *c, int member)
{
    if (!c->probe && !sim_list_of(c->world->plan, member) && !is_given_up(c, member) &&
        !count(c, DELIVERED, member, ANY, ANY))
        return excuse_deletion(c, member) ? NULL : "member-served";
    if (is_reported(c, member) || excuse_silence(c, member) || excuse_deletion(c, member))
        return NULL;
    return "member-reported";
}

static void tell(const struct case_ *c, const char *broken, int member)
{
    if (broken)
        sim_violated(c->world, broken, c->letter->serial,
                     "member %d: delivered %u, reported delivered %u, failed %u, given up %u",
                     member, count(c, DELIVERED, member, ANY, ANY),
                     count(c, TOLD_DELIVERED, member, ANY, ANY),
                     count(c, TOLD_FAILED, member, ANY, ANY), count(c, GIVEN_UP, member, ANY, ANY));
}

/* What the mailboxes hold of the letter, and whom MTAs have given up. */
static void gather(struct case_ *c)
{
    const struct sim_world *w = c->world;
    const uint64_t id = sim_letter_id(c->letter);

    c->fact = calloc(w->ledger.member_fact_count + w->journal.count + 1, sizeof(*c->fact));
    if (!c->fact)
        abort();
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_GIVEN_UP && n->id == id)
            c->fact[c->facts++] = (struct sim_member_fact){
                .kind = GIVEN_UP, .member = sim_absent_member(w->plan, n->address), .note = n};
    }
    for (size_t i = 0; i < w->ledger.member_fact_count; i++) {
        if (strcmp(w->ledger.member_fact[i].mts_id, c->letter->mts_id) == 0)
            c->fact[c->facts++] = w->ledger.member_fact[i];
    }
}

void sim_lists_judge(struct sim_world *w, const struct sim_letter *l)
{
    const struct sim_entry *e = l->entry;
    struct case_ c = {.world = w,
                      .letter = l,
                      .originator = (int)(sim_get(e, "node") * 100 + sim_get(e, "from")),
                      .report = sim_get(e, "report"),
                      .probe = sim_get(e, "probe") != 0,
                      .went_by_1984 = sim_went_by_1984(w, sim_letter_id(l), true)};

    gather(&c);
    c.all = sim_lists_reach(w->plan, e, NULL, NULL);
    c.due = sim_lists_reach(w->plan, e, is_given_up, &c);
    for (size_t i = 0; i < c.facts; i++)
        tell(&c, l->state == SIM_REFUSED ? "refused-is-gone" : judge_fact(&c, &c.fact[i]),
             c.fact[i].member);
    /* Its identifier is known if it was accepted, or anything of it has arrived. */
    for (unsigned i = 0; *l->mts_id && i < c.due.count; i++) {
        tell(&c, judge_member(&c, c.due.to[i]), c.due.to[i]);
        w->result->recipients++;
    }
    free(c.fact);
}
