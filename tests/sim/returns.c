/* SPDX-License-Identifier: Apache-2.0 */
#include "returns.h"

#include "cause.h"
#include "list_circle.h"
#include "mts/report.h"
#include "world.h"

#include <string.h>

/* The letter that begins it, four that are let pass, and one more if two members of a cluster count
 * at once. The re-encoding of a long content adds one round. */
enum { ROUNDS = 6, RETURNS = 4 };

static const struct sim_entry *find(const struct sim_plan *plan, const char *kind, int node)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, kind) == 0 && sim_get(e, "node") == node)
            return e;
    }
    return NULL;
}

static void put_absent(const struct sim_plan *plan, int user, int deputy, struct buf *out)
{
    char own[SIM_ADDRESS], to[SIM_ADDRESS];

    sim_site_address(plan, user, own);
    sim_site_address(plan, deputy, to);
    buf_printf(out, "  cn=Recipients/cn=U%d: {addresses: ['%s'], deputy: '%s'}\n", user % 100, own,
               to);
}

static void put_team(const struct sim_plan *plan, int node, struct buf *out)
{
    char team[SIM_ADDRESS], absent[SIM_ADDRESS], present[SIM_ADDRESS];

    sim_site_address(plan, node * 100 + SIM_TEAM_USER, team);
    sim_site_address(plan, node * 100 + SIM_TEAM_ABSENT, absent);
    sim_site_address(plan, node * 100, present);
    buf_printf(out, "  cn=Distribution Lists/cn=Team: {addresses: ['%s'], members: ['%s', '%s']}\n",
               team, absent, present);
    put_absent(plan, node * 100 + SIM_TEAM_ABSENT, node * 100 + SIM_TEAM_USER, out);
}

void sim_returns_put(const struct sim_plan *plan, int node, struct buf *out)
{
    const struct sim_entry *circle = find(plan, "circle", node);
    const struct sim_entry *list_circle = find(plan, "list-circle", node);

    if (find(plan, "team", node))
        put_team(plan, node, out);
    if (circle)
        put_absent(plan, node * 100 + SIM_CIRCLE_USER,
                   (SIM_ROBOT_NODE + (int)sim_get(circle, "robot")) * 100 + SIM_CIRCLE_USER, out);
    if (list_circle)
        sim_list_circle_put(plan, node, (int)sim_get(list_circle, "robot"), out);
}

int sim_returns_lead(const struct sim_plan *plan, int recipient)
{
    const int node = recipient / 100, user = recipient % 100;
    const struct sim_entry *robot =
        user == SIM_REDIRECTING_USER ? sim_site_robot(plan, node - SIM_ROBOT_NODE) : NULL;

    if (robot)
        return (int)sim_get(robot, "a") * 100;
    return user == SIM_TEAM_USER && find(plan, "team", node) ? node * 100 : recipient;
}

bool sim_is_round(const struct sim_letter *l)
{
    const int user = l->entry->to[0] % 100;

    return l->entry->to_count == 1 && (user == SIM_CIRCLE_USER || user == SIM_LIST_CIRCLE_USER);
}

/* Returns how often the author repeats the letter's content; 0 if it goes round a circle. */
static unsigned repeats_of(const struct sim_world *w, const struct sim_letter *l)
{
    const struct sim_entry *circle = find(w->plan, "list-circle", l->entry->to[0] / 100);
    const bool is_from_robot = sim_get(l->entry, "node") > SIM_ROBOT_NODE;

    if (!circle || !sim_is_in_list_circle(l) || !is_from_robot || sim_get(l->entry, "from") != 0)
        return 0;
    return (unsigned)sim_get(circle, "repeats");
}

static bool was_seen(const struct sim_world *w, const struct sim_letter *l, enum sim_seen seen)
{
    SIM_NOTES(n, w)
    {
        if (n->seen == seen && n->id == sim_letter_id(l))
            return true;
    }
    return false;
}

static bool was_held(const struct sim_world *w, const struct sim_letter *l)
{
    return was_seen(w, l, SIM_CIRCLING) && was_seen(w, l, SIM_HELD_BY_RULE);
}

void sim_circle_turn(struct sim_robot *r, const struct sim_letter *before)
{
    const bool is_long = sim_list_circle_is_long(r->world, before);
    const unsigned rounds = is_long ? ROUNDS + 1 : ROUNDS, repeats = repeats_of(r->world, before);
    struct sim_letter *l;

    if (repeats ? before->round >= repeats : was_held(r->world, before))
        return;
    if (!repeats && before->round + 1 > rounds) {
        sim_violated(r->world, "circle-ends", before->serial, "%s gets it for the %u. time",
                     r->name, before->round + 1);
        return;
    }
    l = sim_ledger_letter(&r->world->ledger, NULL);
    l->round = before->round + 1;
    l->content = before->content;
    l->unplanned = (struct sim_entry){
        .kind = before->entry->kind, .to = {before->entry->to[0]}, .to_count = 1};
    l->entry = &l->unplanned;
    *sim_arg(&l->unplanned, "node") = SIM_ROBOT_NODE + r->number;
    *sim_arg(&l->unplanned, "from") = repeats ? 0 : before->entry->to[0] % 100;
    *sim_arg(&l->unplanned, "size") = sim_get(before->entry, "size");
    if (sim_is_in_list_circle(before) && (!is_long || before->round == 0))
        *sim_arg(&l->unplanned, "size") += SIM_LIST_CIRCLE_GROWTH;
    sim_robot_send(r, l);
}

/* ---- judging --------------------------------------------------------------------------------- */

/* The letters that have one content. */
struct circle {
    unsigned returns, held;
    const struct sim_letter *last;
};

static struct circle circle_of(const struct sim_world *w, const struct sim_letter *l)
{
    struct circle circle = {.last = l};

    for (size_t i = 0; i < w->ledger.count; i++) {
        const struct sim_letter *other = w->ledger.letter[i];

        if (other->content != l->content)
            continue;
        circle.returns += other->round > 0;
        circle.held += was_held(w, other);
        if (other->round > circle.last->round)
            circle.last = other;
    }
    return circle;
}

static bool has_bounced_as_loop(const struct sim_world *w, const struct sim_letter *l)
{
    SIM_NOTES(n, w)
    {
        const bool is_loop =
            n->diagnostic == MTS_LOOP_DETECTED || n->diagnostic == MTS_REDIRECTION_LOOP_DETECTED;

        if (n->seen == SIM_GIVEN_UP && n->id == sim_letter_id(l) && is_loop)
            return true;
    }
    return false;
}

/* Like any other letter, a round may expire or be deleted. */
static bool was_interrupted(const struct sim_world *w, const struct sim_letter *l)
{
    return l->state != SIM_ACCEPTED || l->steered[0].deleted || was_seen(w, l, SIM_GIVEN_UP);
}

void sim_circle_judge(struct sim_world *w, const struct sim_letter *l)
{
    struct circle circle;

    if (!sim_is_round(l) || repeats_of(w, l)) {
        if (was_seen(w, l, SIM_CIRCLING))
            sim_violated(w, "only-circles", l->serial, "it never came back, but counts as a loop");
        return;
    }
    circle = circle_of(w, l);
    if (was_seen(w, l, SIM_CIRCLING) && (l->round == 0 || circle.returns <= RETURNS))
        sim_violated(w, "only-circles", l->serial, "it counts as a loop after %u returns",
                     circle.returns);
    if (l->round > 0 && has_bounced_as_loop(w, l))
        sim_violated(w, "circle-held", l->serial, "it has bounced as a loop");
    if (l != circle.last)
        return;
    /* A robot that gets a round twice, in other octets, starts a second circle. */
    if (circle.held > 1 + circle.returns - l->round || (!circle.held && !was_interrupted(w, l)))
        sim_violated(w, "circle-held", l->serial, "its circle has ended with %u held copies",
                     circle.held);
}
