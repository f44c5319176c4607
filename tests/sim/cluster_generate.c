/* SPDX-License-Identifier: Apache-2.0 */
#include "cluster.h"
#include "rng.h"

enum {
    STREAM = 20620,       /* of random numbers */
    FIRST_SEED = 1000000, /* lower ones keep the plans that they have always had */
    ONE_IN = 20,
    COMMIT_MS = 100, /* beyond that it is a fault, slow-commits */
    SECOND = 1000,
    KIB = 1024,
};

struct making {
    struct sim_plan *plan;
    struct sim_rng rng;
    int64_t node, members;
};

bool sim_seed_has_cluster(uint64_t seed)
{
    return seed >= FIRST_SEED && seed % ONE_IN == 0;
}

static int64_t between(struct making *m, int64_t least, int64_t most)
{
    return sim_rng_between(&m->rng, least, most);
}

static struct sim_entry *add(struct making *m, int64_t at, const char *kind)
{
    struct sim_entry *e = sim_plan_add(m->plan, at, kind);

    *sim_arg(e, "node") = m->node;
    e->member = (unsigned)between(m, 0, m->members - 1);
    return e;
}

/* Mostly near the times of lease and takeover. */
static int64_t any_while(struct making *m)
{
    return between(m, 1, sim_rng_percent(&m->rng, 85) ? 4 * SECOND : 40 * SECOND);
}

/* Out of the cluster, or into or through it. */
static struct sim_entry *add_letter(struct making *m, int64_t at)
{
    const int64_t nodes = sim_site_nodes(m->plan);
    struct sim_entry *e = add(m, at, "send");

    if (sim_rng_percent(&m->rng, 30))
        *sim_arg(e, "node") = between(m, 1, nodes);
    *sim_arg(e, "size") = between(m, 1, sim_rng_percent(&m->rng, 70) ? KIB : 80 * KIB);
    *sim_arg(e, "priority") = between(m, 0, 2);
    *sim_arg(e, "report") = between(m, 1, 2);
    e->to[e->to_count++] = (int)((sim_get(e, "node") + between(m, 0, nodes - 2)) % nodes + 1) * 100;
    return e;
}

static void lasting(struct making *m, int64_t at, const char *kind)
{
    struct sim_entry *e = add(m, at, kind);

    *sim_arg(e, "ms") = any_while(m);
}

static void ending(struct making *m, int64_t at, const char *kind)
{
    struct sim_entry *e = add(m, at, kind);

    *sim_arg(e, "down") = any_while(m);
}

static void of_all(struct making *m, int64_t at, const char *kind)
{
    *sim_arg(sim_plan_add(m->plan, at, kind), "ms") = any_while(m);
}

static void snap(struct making *m, int64_t at, const char *kind)
{
    struct sim_entry *e = add(m, at, kind);
    const unsigned member = e->member;

    *sim_arg(e, "ms") = any_while(m);
    *sim_arg(e, "stored") = sim_rng_percent(&m->rng, 70);
    *sim_arg(e, "dies") = sim_rng_percent(&m->rng, 30);
    add_letter(m, at)->member = member;
}

static void give(struct making *m, int64_t at, const char *kind)
{
    const int64_t nth = sim_rng_percent(&m->rng, 60) ? 0 : between(m, 1, 6);

    for (int64_t n = between(m, 1, 4); n; n--, at += between(m, 0, SECOND))
        *sim_arg(add(m, at, kind), "nth") = nth;
}

/* The letter is longer than any window. */
static void doze(struct making *m, int64_t at, const char *kind)
{
    *sim_arg(sim_plan_add(m->plan, at, kind), "ms") = SECOND + any_while(m);
    *sim_arg(add_letter(m, at), "size") = 160 * KIB;
}

/* Letters keep coming while a queue that is not empty moves and is read. */
static void give_filled(struct making *m, int64_t at, const char *kind)
{
    for (int64_t i = 0; i < 8; i++)
        *sim_arg(add_letter(m, at + i * 100), "defer") = 10 * SECOND;
    add(m, at + 400, kind);
}

/* A long letter to the cluster is cut off again and again, and goes on at other members. */
static void wander(struct making *m, int64_t at, const char *kind)
{
    const int64_t nodes = sim_site_nodes(m->plan);
    struct sim_entry *e = add_letter(m, at);

    *sim_arg(e, "node") = (m->node + between(m, 0, nodes - 2)) % nodes + 1;
    *sim_arg(e, "size") = between(m, 100 * KIB, 300 * KIB);
    e->to[0] = (int)m->node * 100;
    e = sim_plan_add(m->plan, at, kind);
    *sim_arg(e, "ms") = SECOND + any_while(m);
    *sim_arg(e, "times") = between(m, 1, 3);
}

static const struct {
    const char *kind;
    void (*make)(struct making *m, int64_t at, const char *kind);
} faults[] = {
    {"doze", doze},         {"give", give_filled}, {"pause", lasting},     {"pause", lasting},
    {"offline", lasting},   {"deaf", lasting},     {"late-news", lasting}, {"late-looks", lasting},
    {"drain", lasting},     {"kill", ending},      {"power", ending},      {"stop", ending},
    {"store-down", of_all}, {"snap", snap},        {"snap", snap},         {"give", give},
    {"give", give},         {"give", give},        {"wander", wander},     {"slow-bulk", lasting},
};

/* A few faults and letters close together. */
static void add_incident(struct making *m, const struct sim_choice *choice, int64_t at)
{
    const int64_t width = between(m, 1, sim_rng_percent(&m->rng, 50) ? 100 : 2 * SECOND);

    for (int64_t n = between(m, 1, 4); n; n--)
        add_letter(m, at + between(m, 0, width));
    for (int64_t n = between(m, 1, 3); n; n--) {
        const int64_t i = between(m, 0, sizeof(faults) / sizeof(faults[0]) - 1);

        if (sim_is_chosen(choice, sim_kind_find(faults[i].kind)->fault))
            faults[i].make(m, at + between(m, 0, width), faults[i].kind);
    }
}

/* Letters come all the while. Now and then another fault meets it, which may be of the same member.
 */
static void add_slow_commits(struct making *m, const struct sim_choice *choice, int64_t at)
{
    const int64_t ms = between(m, SECOND, 30 * SECOND);
    struct sim_entry *e = add(m, at, "slow-commits");

    *sim_arg(e, "ms") = ms;
    *sim_arg(e, "each") = between(m, 300, STORE_SLOW_COMMIT_MS);
    *sim_arg(e, "all") = sim_rng_percent(&m->rng, 50);
    for (int64_t n = between(m, 2, 5); n; n--)
        add_letter(m, at + between(m, 0, ms));
    if (sim_rng_percent(&m->rng, 40))
        add_incident(m, choice, at + between(m, 0, ms));
}

/* Each virtual second of a cluster costs as much as a small letter does. */
static void shorten(struct sim_entry *e, int64_t span)
{
    if (e->at > 2 * span)
        e->at = 2 * span + (e->at - 2 * span) / 20;
    if (strcmp(e->kind->name, "send") == 0 && sim_get(e, "size") > 300 * KIB)
        *sim_arg(e, "size") /= 10;
}

void sim_cluster_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span)
{
    struct making m = {.plan = plan, .rng = sim_rng_make(plan->seed, STREAM)};
    struct sim_entry *e;

    m.node = between(&m, 1, sim_site_nodes(plan));
    m.members = between(&m, 2, sim_rng_percent(&m.rng, 80) ? 3 : SIM_MEMBERS);
    *sim_arg(plan->entry, "commit") %= COMMIT_MS;
    if (choice->cluster)
        *sim_arg(plan->entry, "delay") %= 300;
    for (e = plan->entry; e < plan->entry + plan->count; e++) {
        if (e->kind->act && strcmp(e->kind->name, "mailbox") != 0)
            e->member = (unsigned)between(&m, 0, m.members - 1);
        if (choice->cluster)
            shorten(e, span);
    }
    e = sim_plan_add(plan, 0, "cluster");
    *sim_arg(e, "node") = m.node;
    *sim_arg(e, "members") = m.members;
    *sim_arg(e, "pinned") = sim_rng_percent(&m.rng, 40) ? between(&m, 1, sim_site_nodes(plan)) : 0;
    *sim_arg(e, "float") = sim_rng_percent(&m.rng, 50) ? between(&m, 1, 4 * SECOND) : 0;
    *sim_arg(e, "page") = between(&m, 0, 2);
    for (int64_t n = between(&m, 2, 8); n; n--)
        add_incident(&m, choice, between(&m, 0, span + 20 * SECOND));
    if (sim_rng_percent(&m.rng, 40) && sim_is_chosen(choice, sim_kind_find("slow-commits")->fault))
        add_slow_commits(&m, choice, between(&m, 0, span + 20 * SECOND));
}
