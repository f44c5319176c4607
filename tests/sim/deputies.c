/* SPDX-License-Identifier: Apache-2.0 */
#include "deputies.h"

#include "lists.h"
#include "mts/report.h"
#include "mts/time.h"
#include "operate.h"
#include "returns.h"
#include "rng.h"
#include "rules.h"
#include "site.h"
#include "terminal.h"
#include "zone.h"

#include <string.h>

enum { FIRST_USER = 70, ABSENT = 6, NOBODY = 79, STEPS = 16, STREAM = 70 };
enum { MEMBER = 78, MEMBERS_DEPUTY = 70, ROOMY = 1000 };
enum { PROHIBITED = 1, DEFAULT_ALLOWED = 2 }; /* "redirect" of a letter */

static bool is_kind(const struct sim_entry *e, const char *kind)
{
    return !e->off && strcmp(e->kind->name, kind) == 0;
}

static const struct sim_entry *find(const struct sim_plan *plan, const char *kind, int node,
                                    int user)
{
    for (size_t i = 0; i < plan->count && node <= (int)sim_site_nodes(plan); i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (is_kind(e, kind) && e->to_count && sim_get(e, "node") == node &&
            (!user || sim_get(e, "user") == user))
            return e;
    }
    return NULL;
}

const struct sim_entry *sim_deputy_of(const struct sim_plan *plan, int recipient)
{
    const int user = recipient % 100;

    return user >= FIRST_USER && user < NOBODY ? find(plan, "deputy", recipient / 100, user) : NULL;
}

int sim_absent_member(const struct sim_plan *plan, int recipient)
{
    for (int node = 1; node <= SIM_NODES && recipient % 100 == MEMBERS_DEPUTY; node++) {
        const struct sim_entry *e = sim_deputy_of(plan, node * 100 + MEMBER);

        if (e && e->to[0] == recipient)
            return node * 100 + MEMBER;
    }
    return recipient;
}

bool sim_has_1984(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if ((is_kind(e, "link") && (sim_get(e, "mode") % 3 == 2 || sim_get(e, "back") % 3 == 2)) ||
            (is_kind(e, "change") && sim_operate_changes(e, "conformance")))
            return true;
    }
    return false;
}

/* ---- what must happen ------------------------------------------------------------------------ */

struct sim_lead sim_deputies_lead(const struct sim_plan *plan, const struct sim_entry *letter,
                                  int to)
{
    struct sim_lead lead = {.to = sim_returns_lead(plan, to), .diagnostic = -1};
    const int64_t options = sim_get(letter, "redirect");
    const int64_t originator = sim_get(letter, "node") * 100 + sim_get(letter, "from");
    int alternate = (int)sim_get(letter, "alternate"), passed[STEPS];

    lead.steps = lead.to != to;
    for (; lead.to % 100 >= FIRST_USER && lead.to % 100 <= NOBODY && lead.steps < STEPS;
         lead.steps++) {
        const struct sim_entry *deputy = sim_deputy_of(plan, lead.to);
        const struct sim_entry *desk = find(plan, "default", lead.to / 100, 0);
        const bool refused = deputy && sim_get(deputy, "rejects") == originator;

        passed[lead.steps] = lead.to;
        if (deputy && sim_get(deputy, "quota"))
            lead.or_stays = lead.to;
        if (deputy && !refused && options != PROHIBITED &&
            !sim_is_among(deputy->to[0], passed, lead.steps + 1)) {
            lead.to = deputy->to[0];
        } else if (alternate) {
            lead.to = alternate;
            alternate = 0;
        } else if (refused) {
            lead.restricted = true;
            break;
        } else if (!deputy && desk && options == DEFAULT_ALLOWED) {
            lead.to = desk->to[0];
        } else {
            lead.diagnostic = !deputy                 ? MTS_UNRECOGNISED_OR_NAME
                              : options == PROHIBITED ? MTS_RECIPIENT_REASSIGNMENT_NOT_ALLOWED
                                                      : MTS_REDIRECTION_LOOP_DETECTED;
            break;
        }
    }
    sim_rules_follow(plan, letter, &lead);
    return lead;
}

/* ---- directories and envelopes --------------------------------------------------------------- */

void sim_deputies_put_server(const struct sim_plan *plan, int node, struct buf *out)
{
    const struct sim_entry *e = find(plan, "default", node, 0);
    char to[SIM_ADDRESS];

    if (!e)
        return;
    sim_site_address(plan, e->to[0], to);
    buf_printf(out, "default-recipients: {space: 'S=U7%%', to: '%s'}, ", to);
}

static void put_time(const struct sim_plan *plan, const struct sim_entry *e, const char *name,
                     struct buf *out)
{
    char text[24];

    mts_time_print_iso(sim_zone_start(plan) + sim_get(e, name), text);
    buf_printf(out, "away-%s: '%s', ", name, text);
}

static void put_conditions(const struct sim_plan *plan, const struct sim_entry *e, struct buf *out)
{
    char sender[SIM_ADDRESS];

    if (sim_get(e, "rejects")) {
        sim_site_address(plan, (int)sim_get(e, "rejects"), sender);
        buf_printf(out, "reject-from: ['%s'], ", sender);
    }
    if (sim_get(e, "until")) {
        put_time(plan, e, "from", out);
        put_time(plan, e, "until", out);
    }
    if (sim_get(e, "quota"))
        buf_printf(out, "quota: %d, deputy-when: [full%s]", (int)sim_get(e, "quota"),
                   sim_get(e, "until") ? ", away" : "");
    else if (sim_get(e, "disabled"))
        buf_text(out, "enabled: false, deputy-when: disabled");
}

void sim_deputies_put_mailboxes(const struct sim_plan *plan, int node, struct buf *out)
{
    for (int user = FIRST_USER; user < NOBODY; user++) {
        const struct sim_entry *e = sim_deputy_of(plan, node * 100 + user);
        char own[SIM_ADDRESS], to[SIM_ADDRESS];

        if (!e)
            continue;
        sim_site_address(plan, node * 100 + user, own);
        sim_site_address(plan, e->to[0], to);
        buf_printf(out, "  cn=Recipients/cn=U%d: {addresses: ['%s'], deputy: '%s', ", user, own,
                   to);
        buf_text(out, sim_terminal_access(plan, node, user));
        put_conditions(plan, e, out);
        buf_text(out, "}\n");
    }
}

void sim_deputies_put_options(const struct sim_plan *plan, const struct sim_entry *letter,
                              json_t *envelope)
{
    const json_t *recipients = json_object_get(envelope, "recipients");
    char address[SIM_ADDRESS];

    if (sim_get(letter, "redirect") == PROHIBITED)
        json_object_set_new(envelope, "redirection-prohibited", json_true());
    if (sim_get(letter, "redirect") == DEFAULT_ALLOWED)
        json_object_set_new(envelope, "alternate-recipient-allowed", json_true());
    sim_site_address(plan, (int)sim_get(letter, "alternate"), address);
    for (size_t i = 0; sim_get(letter, "alternate") && i < json_array_size(recipients); i++)
        json_object_set_new(json_array_get(recipients, i), "alternate", json_string(address));
}

/* ---- from a seed ----------------------------------------------------------------------------- */

struct making {
    struct sim_plan *plan;
    struct sim_rng rng;
    int only_node;         /* 1984 P1 has no history: redirections then stay on one node */
    int names[ABSENT + 2]; /* an unknown one, those who are absent, and a small mailbox */
};

static int between(struct making *m, int64_t least, int64_t most)
{
    return (int)sim_rng_between(&m->rng, least, most);
}

static int any_node(struct making *m)
{
    return m->only_node ? m->only_node : between(m, 1, sim_site_nodes(m->plan));
}

static int any_user(struct making *m)
{
    const int node = any_node(m);

    return node * 100 + between(m, 0, SIM_USERS - 1);
}

static struct sim_entry *add(struct making *m, const char *kind, int node, int to)
{
    struct sim_entry *e = sim_plan_add(m->plan, 0, kind);

    *sim_arg(e, "node") = node;
    e->to[e->to_count++] = to;
    return e;
}

static void make_deputies(struct making *m, int64_t span)
{
    for (int i = 0; i <= ABSENT + 1; i++)
        m->names[i] = any_node(m) * 100 + (i ? FIRST_USER + i : NOBODY);
    add(m, "default", m->names[0] / 100, any_user(m));
    for (int i = 1; i <= ABSENT + 1; i++) {
        const int to = i > ABSENT || sim_rng_percent(&m->rng, 35) ? any_user(m)
                                                                  : m->names[between(m, 0, ABSENT)];
        struct sim_entry *e = add(m, "deputy", m->names[i] / 100, to);

        *sim_arg(e, "user") = m->names[i] % 100;
        *sim_arg(e, i > ABSENT ? "quota" : "disabled") = between(m, 0, 1) + (i > ABSENT);
        if (i <= ABSENT && sim_rng_percent(&m->rng, 15))
            *sim_arg(e, "rejects") = (int64_t)any_node(m) * 100;
        if (i > ABSENT && sim_rng_percent(&m->rng, 40)) {
            *sim_arg(e, "from") = between(m, 0, span);
            *sim_arg(e, "until") = sim_get(e, "from") + between(m, 1000, 1000 + span);
        }
    }
}

/* Most lists get one absent member. His deputy is nobody else's, and may not exist. */
static void make_member(struct making *m)
{
    const int home = any_node(m), away = any_node(m);
    struct sim_entry *e = add(m, "deputy", home, away * 100 + MEMBERS_DEPUTY);

    *sim_arg(e, "user") = MEMBER;
    if (sim_rng_percent(&m->rng, 66)) {
        e = add(m, "deputy", away, away * 100);
        *sim_arg(e, "user") = MEMBERS_DEPUTY;
        *sim_arg(e, "quota") = ROOMY;
    }
    for (e = m->plan->entry; e < m->plan->entry + m->plan->count; e++)
        if (is_kind(e, "list") && sim_rng_percent(&m->rng, 66))
            e->to[e->to_count++] = home * 100 + MEMBER;
}

/* So that the end is known, only recipients who must fail get an alternate, and a letter that may
 * not be redirected does not go to the small mailbox. */
static void make_letter(struct making *m, int64_t at)
{
    struct sim_entry *e = sim_plan_add(m->plan, at, "send");
    const int options = between(m, m->only_node ? DEFAULT_ALLOWED : 0, 4);
    bool all_fail = !m->only_node;

    *sim_arg(e, "node") = between(m, 1, sim_site_nodes(m->plan));
    *sim_arg(e, "size") = between(m, 1, sim_rng_percent(&m->rng, 10) ? 100000 : 2000);
    *sim_arg(e, "report") = between(m, 1, 2);
    *sim_arg(e, "probe") = sim_rng_percent(&m->rng, 10);
    *sim_arg(e, "return") = between(m, 0, 1);
    *sim_arg(e, "disclose") = between(m, 0, 1);
    if (!sim_get(e, "probe") && sim_rng_percent(&m->rng, 10))
        *sim_arg(e, "defer") = between(m, 1000, 60000);
    *sim_arg(e, "redirect") = options <= DEFAULT_ALLOWED ? options : 0;
    for (int n = between(m, 1, 4); n > 0; n--) {
        const int to = m->names[between(m, 0, ABSENT + (options != PROHIBITED))];
        const struct sim_lead lead = sim_deputies_lead(m->plan, e, to);

        e->to[e->to_count++] = to;
        all_fail &= lead.diagnostic >= 0 || lead.restricted;
    }
    if (all_fail && sim_rng_percent(&m->rng, 60))
        *sim_arg(e, "alternate") = any_user(m);
}

void sim_deputies_generate(struct sim_plan *plan, int64_t span, bool always)
{
    struct making m = {.plan = plan, .rng = sim_rng_make(plan->seed, STREAM)};

    if (!sim_rng_percent(&m.rng, 33) && !always)
        return;
    if (sim_rng_percent(&m.rng, 60))
        sim_leave_1984(plan);
    if (sim_has_1984(plan))
        m.only_node = any_node(&m);
    make_deputies(&m, span);
    make_member(&m);
    for (int n = between(&m, 3, 12); n > 0; n--)
        make_letter(&m, between(&m, 0, span));
}
