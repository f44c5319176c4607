/* SPDX-License-Identifier: Apache-2.0 */
/* Generates random mail rules, and judges their effects (rules.h). */
#include "rules.h"

#include "cause.h"
#include "mts/report.h"
#include "rng.h"
#include "site.h"

#include <stdio.h>
#include <string.h>

enum { FIRST_NAME = 30, NAMES = 4, MISSING_COPY_USER = 38, STEPS = 16, STREAM = 30 };
enum { URGENT = 2, PROHIBITED = 1 }; /* values of a letter's "priority" and "redirect" */

#define FOR_EACH_RULE(rule, plan)                                                                  \
    for (const struct sim_entry *rule = NULL; (rule = next_rule((plan), rule));)

static const struct sim_entry *next_rule(const struct sim_plan *plan, const struct sim_entry *after)
{
    for (const struct sim_entry *e = after ? after + 1 : plan->entry; e < plan->entry + plan->count;
         e++) {
        if (e->off || strcmp(e->kind->name, "rule") != 0)
            continue;
        if (sim_get(e, "action") < CONF_REDIRECT || e->to_count > 0)
            return e;
    }
    return NULL;
}

bool sim_has_rules(const struct sim_plan *plan)
{
    return next_rule(plan, NULL) != NULL;
}

/* ---- what must happen ------------------------------------------------------------------------ */

static bool is_ruled_name(int recipient)
{
    return recipient % 100 >= FIRST_NAME && recipient % 100 < FIRST_NAME + NAMES;
}

static bool matches(const struct sim_entry *rule, const struct sim_entry *letter, int64_t recipient)
{
    const int64_t originator = sim_get(letter, "node") * 100 + sim_get(letter, "from");

    if (sim_get(rule, "for") && sim_get(rule, "for") != recipient)
        return false;
    if (sim_get(rule, "from") && sim_get(rule, "from") != originator)
        return false;
    if (sim_get(rule, "urgent") &&
        (sim_get(letter, "priority") % 3 != URGENT || sim_get(letter, "probe")))
        return false;
    return !sim_get(rule, "larger") || sim_get(letter, "size") > sim_get(rule, "larger");
}

/* Returns the rule that rejects or redirects the last of the names passed, or NULL. */
static const struct sim_entry *find_final_rule(const struct sim_plan *plan,
                                               const struct sim_entry *letter, const int *passed,
                                               unsigned count)
{
    const int recipient = passed[count - 1];
    bool may_redirect = true;

    FOR_EACH_RULE(rule, plan)
    {
        if (sim_get(rule, "node") != recipient / 100 || !matches(rule, letter, recipient))
            continue;
        if (sim_get(rule, "action") == CONF_REJECT)
            return rule;
        if (sim_get(rule, "action") != CONF_REDIRECT)
            continue;
        may_redirect = may_redirect && !sim_is_among(rule->to[0], passed, count);
        if (may_redirect)
            return rule;
    }
    return NULL;
}

void sim_rules_follow(const struct sim_plan *plan, const struct sim_entry *letter,
                      struct sim_lead *lead)
{
    int passed[STEPS];

    for (unsigned count = 1; count <= STEPS && is_ruled_name(lead->to); count++) {
        const struct sim_entry *rule;

        passed[count - 1] = lead->to;
        rule = find_final_rule(plan, letter, passed, count);
        lead->restricted = rule && sim_get(rule, "action") == CONF_REJECT;
        if (!rule || lead->restricted)
            return;
        if (sim_get(letter, "redirect") == PROHIBITED) {
            lead->diagnostic = MTS_RECIPIENT_REASSIGNMENT_NOT_ALLOWED;
            return;
        }
        lead->to = rule->to[0];
        lead->steps++;
    }
}

static bool has_copy_rule(const struct sim_plan *plan, const struct sim_entry *letter, int node,
                          int target)
{
    FOR_EACH_RULE(rule, plan)
    {
        if (sim_get(rule, "node") == node && sim_get(rule, "action") == CONF_COPY &&
            rule->to[0] == target && matches(rule, letter, sim_get(rule, "for")))
            return true;
    }
    return false;
}

/* Another MTA's copy is a message of its own. If it reaches the copier before the original does,
 * both are copied: an original is never skipped because of its content. */
static unsigned most_copies(const struct sim_plan *plan, const struct sim_entry *letter, int copier)
{
    FOR_EACH_RULE(rule, plan)
    {
        const int64_t owner = sim_get(rule, "node");

        if (owner == copier || sim_get(rule, "action") != CONF_COPY)
            continue;
        if (rule->to[0] / 100 != owner && matches(rule, letter, sim_get(rule, "for")))
            return 2;
    }
    return 1;
}

static bool excuse_further_copy(struct sim_world *w, const struct sim_letter *l, int copier,
                                unsigned copies)
{
    bool got_copy = false, was_converted = false;

    SIM_NOTES(n, w)
    {
        got_copy |= n->seen == SIM_ARRIVED && n->node == copier && n->is_rule_copy;
        was_converted |= n->seen == SIM_CONVERTED && (n->id == sim_letter_id(l) || n->is_rule_copy);
    }
    /* A text that comes back after a conversion is another content. */
    if (was_converted && sim_get(l->entry, "text"))
        return sim_excuse(w, SIM_X_COPIED_AGAIN, l->serial);
    return got_copy && copies <= most_copies(w->plan, l->entry, copier) &&
           sim_excuse(w, SIM_X_COPIED_AGAIN, l->serial);
}

void sim_rules_take_copy(struct sim_node *node, struct sim_letter *l, const json_t *entry)
{
    const char *id = json_string_value(json_object_get(entry, "mts-id"));
    const char *local = id ? strrchr(id, 'N') : NULL;
    const int here = node->number * 100 + SIM_COPY_USER;
    int copier = 0;
    unsigned copies;

    if (!local || sscanf(local, "N%d.", &copier) != 1 || !strstr(local, ".copy") ||
        sim_get(l->entry, "redirect") == PROHIBITED ||
        !has_copy_rule(node->world->plan, l->entry, copier, here)) {
        sim_violated(node->world, "copy-wanted", l->serial, "no rule copies %s to %d", id, here);
        return;
    }
    copies = ++l->rule_copies[node->number][copier];
    if (copies > 1 && !excuse_further_copy(node->world, l, copier, copies))
        sim_violated(node->world, "copied-once", l->serial, "N%d has copied it to %d %u times",
                     copier, here, copies);
}

static bool was_held(struct sim_world *w, const struct sim_letter *l, int node)
{
    SIM_NOTES(n, w)
    {
        if (n->seen == SIM_HELD_BY_RULE && n->node == node && n->id == sim_letter_id(l))
            return true;
    }
    return false;
}

/* Only a local copy is certain to arrive. */
void sim_rules_judge(struct sim_world *w, const struct sim_letter *l, int recipient)
{
    const int node = (int)sim_get(l->entry, "node");

    FOR_EACH_RULE(rule, w->plan)
    {
        const int64_t action = sim_get(rule, "action");

        if (sim_get(rule, "node") != node || !matches(rule, l->entry, recipient))
            continue;
        if (action == CONF_REJECT || action == CONF_REDIRECT)
            return;
        if (action == CONF_HOLD && !was_held(w, l, node))
            sim_violated(w, "held-first", l->serial, "N%d has not held it for %d", node, recipient);
        if (action == CONF_COPY && rule->to[0] == node * 100 + SIM_COPY_USER &&
            sim_get(l->entry, "redirect") != PROHIBITED && l->rule_copies[node][node] == 0)
            sim_violated(w, "copied", l->serial, "N%d has not copied it", node);
    }
}

/* ---- directories ----------------------------------------------------------------------------- */

static void put_address_term(const struct sim_plan *plan, const char *field, int64_t user,
                             struct buf *out)
{
    char address[SIM_ADDRESS] = "*";

    if (user)
        sim_site_address(plan, (int)user, address);
    buf_printf(out, "%s:\"%s\"", field, address);
}

static void put_rule(const struct sim_plan *plan, const struct sim_entry *rule, struct buf *out)
{
    static const char *const actions[] = {"reject", "hold", "redirect", "copy"};
    const int position = (int)(rule - plan->entry);
    char target[SIM_ADDRESS];

    buf_printf(out, "  cn=Configuration/cn=Rules/cn=R%d: {position: %d, action: %s, ", position,
               position, actions[sim_get(rule, "action") % 4]);
    if (sim_get(rule, "action") >= CONF_REDIRECT) {
        sim_site_address(plan, rule->to[0], target);
        buf_printf(out, "target: '%s', ", target);
    }
    buf_text(out, "condition: '");
    put_address_term(plan, "to", sim_get(rule, "for"), out);
    put_address_term(plan, " from", sim_get(rule, "from"), out);
    /* The ledger knows only letters, so it could not judge a rule's effect on a memo (office.c). */
    buf_text(out, " -to:\"P=OFFICE\"");
    if (sim_get(rule, "larger"))
        buf_printf(out, " size>%d", (int)sim_get(rule, "larger"));
    if (sim_get(rule, "urgent"))
        buf_text(out, " -priority:normal,non-urgent");
    buf_text(out, "'}\n");
}

void sim_rules_put(const struct sim_plan *plan, int node, struct buf *out)
{
    char address[SIM_ADDRESS];

    if (!sim_has_rules(plan))
        return;
    sim_site_address(plan, node * 100 + SIM_COPY_USER, address);
    buf_printf(out, "  cn=Recipients/cn=U%d: {addresses: ['%s']}\n", SIM_COPY_USER, address);
    FOR_EACH_RULE(rule, plan)
    {
        if (sim_get(rule, "node") == node)
            put_rule(plan, rule, out);
    }
}

/* ---- from a seed ----------------------------------------------------------------------------- */

struct generator {
    struct sim_plan *plan;
    struct sim_rng rng;
    int only_node; /* 1984 P1 has no history, so redirections then stay at one MTA */
    int names[NAMES];
};

static int between(struct generator *g, int64_t least, int64_t most)
{
    return (int)sim_rng_between(&g->rng, least, most);
}

static bool percent(struct generator *g, unsigned chance)
{
    return sim_rng_percent(&g->rng, chance);
}

static int any_node(struct generator *g)
{
    return between(g, 1, sim_site_nodes(g->plan));
}

static int redirection_node(struct generator *g)
{
    return g->only_node ? g->only_node : any_node(g);
}

static int any_name(struct generator *g)
{
    return g->names[between(g, 0, NAMES - 1)];
}

static void add_rule(struct generator *g, enum conf_rule_action action)
{
    struct sim_entry *e = sim_plan_add(g->plan, 0, "rule");
    const int name = any_name(g);
    const bool is_final = action == CONF_REJECT || action == CONF_REDIRECT;
    const int node = is_final || percent(g, 50) ? name / 100 : any_node(g);
    const bool is_for_all_mail = !is_final && percent(g, 30);

    *sim_arg(e, "node") = node;
    *sim_arg(e, "action") = action;
    *sim_arg(e, "for") = is_for_all_mail ? 0 : name;
    *sim_arg(e, "from") = percent(g, 20) ? any_node(g) * 100 : 0;
    *sim_arg(e, "urgent") = percent(g, 20);
    if (!is_for_all_mail && percent(g, 30)) /* The size of a text changes on its way. */
        *sim_arg(e, "larger") = between(g, 1, 2000);
    if (action == CONF_REDIRECT)
        e->to[e->to_count++] = percent(g, 40) ? any_name(g) : redirection_node(g) * 100;
    if (action == CONF_COPY) {
        const int target_node = is_for_all_mail ? node : any_node(g);

        e->to[e->to_count++] =
            target_node * 100 + (percent(g, 25) ? MISSING_COPY_USER : SIM_COPY_USER);
    }
}

static void add_letter(struct generator *g, int64_t at)
{
    struct sim_entry *e = sim_plan_add(g->plan, at, "send");
    const int first = between(g, 0, NAMES - 1);

    *sim_arg(e, "node") = any_node(g);
    *sim_arg(e, "size") = between(g, 1, percent(g, 10) ? 100000 : 2000);
    *sim_arg(e, "priority") = between(g, 0, URGENT);
    *sim_arg(e, "report") = between(g, 1, 2);
    *sim_arg(e, "probe") = percent(g, 10);
    *sim_arg(e, "return") = percent(g, 50);
    *sim_arg(e, "disclose") = percent(g, 50);
    if (!sim_get(e, "probe") && percent(g, 10))
        *sim_arg(e, "defer") = between(g, 1000, 60000);
    if (!g->only_node && percent(g, 10))
        *sim_arg(e, "redirect") = PROHIBITED;
    for (int n = between(g, 1, NAMES); n > 0; n--)
        e->to[e->to_count++] = g->names[(first + n) % NAMES];
}

void sim_rules_generate(struct sim_plan *plan, int64_t span)
{
    struct generator g = {.plan = plan, .rng = sim_rng_make(plan->seed, STREAM)};

    if (!percent(&g, 33))
        return;
    if (sim_has_1984(plan))
        g.only_node = any_node(&g);
    for (int i = 0; i < NAMES; i++)
        g.names[i] = redirection_node(&g) * 100 + FIRST_NAME + i;
    for (int n = between(&g, 3, 10); n > 0; n--)
        add_rule(&g, (enum conf_rule_action)between(&g, CONF_REJECT, CONF_COPY));
    for (int n = between(&g, 2, 6); n > 0; n--) /* Without these, most letters would bounce. */
        add_rule(&g, CONF_REDIRECT);
    for (int n = between(&g, 3, 10); n > 0; n--)
        add_letter(&g, between(&g, 0, span));
}
