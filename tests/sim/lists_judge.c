/* SPDX-License-Identifier: Apache-2.0 */
/* What must hold of letters to lists. */
#include "lists.h"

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
    int64_t diagnostic; /* GIVEN_UP */
};

/* ---- facts ----------------------------------------------------------------------------------- */

/* 0: no user of a node. */
static int member_of(const char *address)
{
    const char *node = strstr(address, "O=N") ? strstr(address, "O=N") : strstr(address, "D=P");
    const char *user = strstr(address, "S=U");

    return node && user ? (int)(strtol(node + 3, NULL, 10) * 100 + strtol(user + 3, NULL, 10)) : 0;
}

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

void sim_lists_given_up(struct sim_world *w, struct slice mts_id, struct slice address,
                        struct slice diagnostic)
{
    int64_t code = MTS_DIAGNOSTIC_LAST;
    char text[SIM_ADDRESS];

    while (code >= 0 && !slice_eq(diagnostic, slice_str(mts_diagnostic_text(code))))
        code--;
    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(address));
    note(w, mts_id,
         (struct sim_member_fact){.kind = GIVEN_UP, .member = member_of(text), .diagnostic = code});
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
        fact.member = member_of(json_string_value(json_object_get(r, "address")));
        fact.number = json_integer_value(json_object_get(r, "number"));
        note(w, slice_str(l->mts_id), fact);
    }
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
    bool has_1984;              /* on some link: histories may be lost */
    struct sim_steered steered; /* of any of its items */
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
        (named || l->any_passes_failures || (c->has_1984 && l->any_passes_deliveries)))
        return true;
    if (f->kind == TOLD_FAILED && l->tell_mailbox)
        return true;
    for (unsigned i = 0; c->has_1984 && i < c->all.count; i++) { /* it has lost its way back */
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

    if (f->kind == TOLD_DELIVERED && !c->has_1984)
        return times == 1 && count(c, f->kind, f->member, ANY, ANY) <= 1u + is_named(c, f->member);
    return times == 1 || (f->mailbox / 100 != c->originator / 100 &&
                          times <= count(c, GIVEN_UP, f->member, ANY, ANY));
}

/* Without the marks of expansions, a copy that comes back to a domain looks like a loop. */
static bool is_deserved(const struct case_ *c, const struct sim_member_fact *f)
{
    return !exists(c, f->member) || sim_may_fail(c->world, c->letter, f->diagnostic) ||
           (c->has_1984 && f->diagnostic == MTS_LOOP_DETECTED) ||
           (c->steered.returned && f->diagnostic == SIM_RETURN_DIAGNOSTIC);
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
    if (f->kind == TOLD_FAILED ? !is_given_up(c, f->member)
                               : !copies && !c->probe && !sim_list_of(c->world->plan, f->member))
        return "consistent";
    if (!is_wanted(c, f, &l))
        return "list-policy";
    return is_told_once(c, f) ? NULL : "member-reported-once";
}

/* ---- what must happen ------------------------------------------------------------------------ */

static bool is_reported(const struct case_ *c, int member)
{
    const struct sim_entry *list = sim_list_of(c->world->plan, member);
    const struct lists l = lists_of(c, member, ANY);
    const bool named = is_named(c, member);

    if (c->steered.report_lost || c->world->ledger.reports_lost || (c->has_1984 && !named))
        return true;
    if (!exists(c, member))
        return (named || l.informed) && (c->report == 0 || !(named || l.pass_failures) ||
                                         count(c, TOLD_FAILED, member, c->originator, ANY));
    if (c->report < 2 || is_given_up(c, member) || !(named || l.pass_deliveries) ||
        (list && !c->probe && sim_get(list, "deliveries") == OF_MEMBERS))
        return true;
    return count(c, TOLD_DELIVERED, member, c->originator, ANY) > 0;
}

static const char *judge_member(const struct case_ *c, int member)
{
    if (!c->probe && !sim_list_of(c->world->plan, member) && !is_given_up(c, member) &&
        !count(c, DELIVERED, member, ANY, ANY))
        return "member-served";
    return is_reported(c, member) ? NULL : "member-reported";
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

void sim_lists_judge(struct sim_world *w, const struct sim_letter *l)
{
    const struct sim_entry *e = l->entry;
    struct case_ c = {.world = w,
                      .letter = l,
                      .fact = calloc(w->ledger.member_fact_count + 1, sizeof(*c.fact)),
                      .originator = (int)(sim_get(e, "node") * 100 + sim_get(e, "from")),
                      .report = sim_get(e, "report"),
                      .probe = sim_get(e, "probe") != 0,
                      .has_1984 = sim_plan_has_1984(w->plan)};

    if (!c.fact)
        abort();
    for (size_t i = 0; i < w->ledger.member_fact_count; i++) {
        if (strcmp(w->ledger.member_fact[i].mts_id, l->mts_id) == 0)
            c.fact[c.facts++] = w->ledger.member_fact[i];
    }
    for (unsigned i = 0; i < e->to_count; i++) {
        c.steered.deleted |= l->steered[i].deleted;
        c.steered.returned |= l->steered[i].returned;
        c.steered.report_lost |= l->steered[i].report_lost;
    }
    c.all = sim_lists_reach(w->plan, e, NULL, NULL);
    c.due = sim_lists_reach(w->plan, e, is_given_up, &c);
    for (size_t i = 0; i < c.facts; i++)
        tell(&c, l->state == SIM_REFUSED ? "refused-is-gone" : judge_fact(&c, &c.fact[i]),
             c.fact[i].member);
    /* Its identifier is known if it was accepted, or anything of it has arrived. */
    for (unsigned i = 0; *l->mts_id && !c.steered.deleted && i < c.due.count; i++)
        tell(&c, judge_member(&c, c.due.to[i]), c.due.to[i]);
    free(c.fact);
}
