/* SPDX-License-Identifier: Apache-2.0 */
#include "hardships.h"

#include "base/limits.h"
#include "list_circle.h"
#include "lists.h"
#include "lodgers.h"
#include "management/queue/queue.h"
#include "operate.h"
#include "returns.h"
#include "rng.h"
#include "robot_report.h"
#include "terminal.h"
#include "trip.h"

#include <string.h>

enum { STREAM = 2100, SECOND = 1000, KIB = 1024, MODE_1984 = 2 };
enum { NO_REPORT, OF_FAILURE, OF_BOTH };
enum { NORMAL, NON_URGENT, URGENT };

struct making {
    struct sim_plan *plan;
    struct sim_rng rng;
    int64_t span;
    const struct sim_choice *choice;
};

static int between(struct making *m, int64_t least, int64_t most)
{
    return (int)sim_rng_between(&m->rng, least, most);
}

static int any_node(struct making *m)
{
    return between(m, 1, sim_site_nodes(m->plan));
}

static int another_node(struct making *m, int node)
{
    const int nodes = (int)sim_site_nodes(m->plan);

    return (node + between(m, 0, nodes - 2)) % nodes + 1;
}

/* Half of the time shortly before something else of the plan, such as a crash. */
static int64_t any_time(struct making *m)
{
    const int64_t near = m->plan->entry[between(m, 0, (int64_t)m->plan->count - 1)].at;
    const int64_t at = near - between(m, 0, 2 * SECOND);

    return at > 0 && at < m->span && between(m, 0, 1) ? at : between(m, 1, m->span);
}

static struct sim_entry *add(struct making *m, int64_t at, const char *kind, int node)
{
    struct sim_entry *e = sim_plan_add(m->plan, at, kind);

    *sim_arg(e, "node") = node;
    e->member = at ? (unsigned)between(m, 0, sim_site_members(m->plan, node) - 1) : 0;
    return e;
}

static struct sim_entry *add_letter(struct making *m, int64_t at, int node, int to)
{
    struct sim_entry *e = add(m, at, "send", node);

    *sim_arg(e, "size") = between(m, 100, 2 * KIB);
    *sim_arg(e, "priority") = between(m, NORMAL, URGENT);
    *sim_arg(e, "report") = OF_BOTH;
    e->to[e->to_count++] = to;
    return e;
}

/* ---- at nodes -------------------------------------------------------------------------------- */

/* One of its recipients may not exist, so that the content comes back. */
static void add_lodgers_letter(struct making *m, int64_t at, int node)
{
    const int there = another_node(m, node);
    struct sim_entry *e = add_letter(m, at, node, there * 100);

    *sim_arg(e, "from") = SIM_LODGER_USER;
    *sim_arg(e, "return") = 1;
    *sim_arg(e, "defer") = between(m, 0, 1) ? between(m, 1, 20 * SECOND) : 0;
    if (between(m, 0, 2))
        e->to[e->to_count++] = there * 100 + SIM_WRONG_USER;
}

/* An MTA tells by its clock who had an address when, so that clock must not be set. */
static void make_lodgers(struct making *m)
{
    const int node = any_node(m);
    const bool ends_vacant = sim_rng_percent(&m->rng, 25);
    int64_t at = any_time(m);

    if (sim_has_clock_set(m->plan, node))
        return;
    add(m, 0, "lodging", node);
    for (int left = between(m, 1, 5); left; left--) {
        const int64_t stay = between(m, 2, between(m, 0, 1) ? SECOND : 10 * SECOND);
        enum sim_leaving how = sim_rng_percent(&m->rng, 70) ? SIM_REMOVED : SIM_MOVED;

        if (ends_vacant) /* else there would be nobody to tell */
            how = left > 1 ? SIM_MOVED : SIM_MOVED_WITHOUT_SUCCESSOR;
        for (int n = between(m, 1, 2); n; n--)
            add_lodgers_letter(m, at + between(m, 0, stay), node);
        for (int n = ends_vacant ? 0 : between(m, 1, 2); n; n--) {
            const int from = any_node(m);

            add_letter(m, at + between(m, 0, stay), from, node * 100 + SIM_LODGER_USER);
        }
        at += stay;
        *sim_arg(add(m, at, "leaves", node), "how") = how;
    }
}

/* At its first node or at another, which it may pass. Other letters go the same way after it. */
static void make_damage(struct making *m)
{
    const int64_t at = any_time(m);
    const int from = any_node(m), to = another_node(m, from);
    const int node = sim_rng_percent(&m->rng, 80) ? from : any_node(m);
    const int size = between(m, LIMIT_CHUNK + 1, 3 * LIMIT_CHUNK);
    struct sim_entry *e = add(m, at, "damage", node);

    *sim_arg(e, "size") = size;
    *sim_arg(e, "octet") = between(m, 0, size);
    e = add_letter(m, at, from, to * 100);
    *sim_arg(e, "size") = size;
    *sim_arg(e, "return") = between(m, 0, 1);
    *sim_arg(e, "defer") = sim_rng_percent(&m->rng, 25) ? between(m, 1, 20 * SECOND) : 0;
    if (sim_rng_percent(&m->rng, 30))
        e->to[e->to_count++] = from * 100 + 1;
    for (int n = 0; n < 3; n++)
        add_letter(m, at + between(m, 0, 60 * SECOND), from, to * 100 + n);
}

static void make_team(struct making *m)
{
    const int node = any_node(m);

    add(m, 0, "team", node);
    for (int n = between(m, 1, 3); n; n--) {
        const int from = any_node(m);
        struct sim_entry *e = add_letter(m, any_time(m), from, node * 100 + SIM_TEAM_USER);

        *sim_arg(e, "report") = OF_FAILURE;
    }
}

/* ---- with robots ----------------------------------------------------------------------------- */

static void add_robot(struct making *m, int robot, int highest_mode)
{
    struct sim_entry *e = sim_plan_add(m->plan, 0, "robot");

    *sim_arg(e, "robot") = robot;
    *sim_arg(e, "a") = any_node(m);
    *sim_arg(e, "mode") = between(m, 0, highest_mode);
    *sim_arg(e, "twa") = between(m, 0, 1);
    *sim_arg(e, "checkpoint") = between(m, 1, 8);
    *sim_arg(e, "associations") = between(m, 0, 2);
}

/* A robot that speaks 1988 P1 and has checkpoints, made if need be; 0: there is no room for one. */
static int find_robot(struct making *m, int but)
{
    for (int robot = 1; robot <= SIM_ROBOTS; robot++) {
        const struct sim_entry *known = sim_site_robot(m->plan, robot);

        if (known &&
            (robot == but || sim_get(known, "mode") == MODE_1984 || !sim_get(known, "checkpoint")))
            continue;
        if (!known)
            add_robot(m, robot, MODE_1984 - 1);
        return robot;
    }
    return 0;
}

static int64_t of_robot(const struct making *m, int robot, const char *name)
{
    return sim_get(sim_site_robot(m->plan, robot), name);
}

static int user_of(int robot, int user)
{
    return (SIM_ROBOT_NODE + robot) * 100 + user;
}

static struct sim_entry *add_manner(struct making *m, int64_t at, const char *kind, int robot,
                                    int how)
{
    struct sim_entry *e = sim_plan_add(m->plan, at, kind);

    *sim_arg(e, "robot") = robot;
    *sim_arg(e, "how") = how;
    return e;
}

static void make_label(struct making *m, int robot)
{
    const int sender = find_robot(m, robot);
    const int64_t at = any_time(m);
    struct sim_entry *e;

    if (!sender)
        return;
    *sim_arg(m->plan->entry, "extensions") = 1;
    e = add_manner(m, at, "answers", robot, SIM_REFUSES);
    *sim_arg(e, "value") = between(m, 4, 16);
    *sim_arg(e, "times") = 1;
    for (int64_t n = 0; n < 3; n++) {
        e = add_letter(m, at + n * between(m, 0, 50 * SECOND), SIM_ROBOT_NODE + sender,
                       user_of(robot, 0));
        *sim_arg(e, "label") = 1;
    }
}

/* The short letters come when the pause between calls has grown. */
static void make_choking(struct making *m, int robot)
{
    const int node = (int)of_robot(m, robot, "a");
    const int64_t at = any_time(m);
    const int limit = between(m, 8 * KIB, 20 * KIB);
    struct sim_entry *e;

    *sim_arg(add_manner(m, at, "answers", robot, SIM_CHOKES), "value") = limit;
    e = add_letter(m, at, node, user_of(robot, 0));
    *sim_arg(e, "size") = 2 * limit;
    *sim_arg(e, "priority") = between(m, 0, 1) ? URGENT : NORMAL;
    for (int n = 0; n < 3; n++) {
        e = add_letter(m, at + between(m, 40 * SECOND, 80 * SECOND), node, user_of(robot, n));
        *sim_arg(e, "priority") = between(m, NORMAL, NON_URGENT);
    }
    add_manner(m, at + 200 * SECOND, "answers", robot, 0);
}

/* Letters from another robot have an extension that is not critical. In between the robot writes
 * itself, from which the MTA learns while its copies are in doubt. */
static void make_bad_minutes(struct making *m, int robot)
{
    const int sender = find_robot(m, robot);
    int64_t at = any_time(m);

    *sim_arg(m->plan->entry, "extensions") = 1;
    for (int spells = between(m, 1, 2); spells > 0; spells--) {
        const int length = between(m, 10 * SECOND, 150 * SECOND);

        add_manner(m, at, "answers", robot, SIM_AILS);
        for (int n = 0; n < 3; n++) {
            const bool is_relayed = sender && n < 2;
            const int from = is_relayed ? SIM_ROBOT_NODE + sender : any_node(m);

            *sim_arg(add_letter(m, at + between(m, 0, n * length / 2), from, user_of(robot, n)),
                     "correlator") = is_relayed;
        }
        add_letter(m, at + between(m, 0, length), SIM_ROBOT_NODE + robot,
                   (int)of_robot(m, robot, "a") * 100);
        add_manner(m, at + length, "answers", robot, 0);
        at += length + between(m, SECOND, 60 * SECOND);
    }
}

static void make_overrun(struct making *m, int robot)
{
    const int64_t at = any_time(m);
    const int64_t size =
        (8 + of_robot(m, robot, "window")) * of_robot(m, robot, "checkpoint") * KIB;
    const int to = any_node(m) * 100;

    *sim_arg(add_manner(m, at, "calls", robot, SIM_OVERRUNS), "times") = 2;
    *sim_arg(add_letter(m, at, SIM_ROBOT_NODE + robot, to), "size") = size;
}

static void make_circle(struct making *m, int robot)
{
    const int node = (int)of_robot(m, robot, "a"), from = any_node(m);

    *sim_arg(add(m, 0, "circle", node), "robot") = robot;
    *sim_arg(add_letter(m, any_time(m), from, node * 100 + SIM_CIRCLE_USER), "report") = NO_REPORT;
}

/* A user of any MTA, a user of the robot, or the robot's list may start each circle. */
static void make_list_circle(struct making *m, int robot)
{
    const int node = (int)of_robot(m, robot, "a");
    struct sim_entry *circle = add(m, 0, "list-circle", node);

    *sim_arg(circle, "robot") = robot;
    *sim_arg(circle, "repeats") = sim_rng_percent(&m->rng, 50) ? between(m, 6, 9) : 0;
    for (int n = between(m, 1, 3); n; n--) {
        const bool is_from_robot = sim_rng_percent(&m->rng, 50);
        const int from = is_from_robot ? SIM_ROBOT_NODE + robot : any_node(m);
        struct sim_entry *e = add_letter(m, any_time(m), from, node * 100 + SIM_LIST_CIRCLE_USER);

        *sim_arg(e, "size") += SIM_LIST_CIRCLE_SIZE_MIN;
        *sim_arg(e, "report") = NO_REPORT;
        if (is_from_robot && sim_rng_percent(&m->rng, 50))
            *sim_arg(e, "from") = SIM_LIST_CIRCLE_USER;
    }
}

static void make_redirection(struct making *m, int robot)
{
    for (int n = between(m, 1, 3); n; n--)
        add_letter(m, any_time(m), (int)of_robot(m, robot, "a"),
                   user_of(robot, SIM_REDIRECTING_USER));
}

/* The users of x400d among the recipients have the numbers that a renumbering robot reuses. */
static void add_reported_letter(struct making *m, int64_t at, int node, int robot)
{
    struct sim_entry *e = add_letter(m, at, node, 0);

    *sim_arg(e, "report") =
        sim_rng_percent(&m->rng, 70) ? OF_BOTH : between(m, NO_REPORT, OF_FAILURE);
    e->to_count = 0;
    for (int n = between(m, 1, 5); n; n--) {
        int to = user_of(robot, between(m, SIM_FIRST_REPORTED_USER, SIM_LAST_REPORTED_USER));

        if (n > 1 && sim_rng_percent(&m->rng, 25)) {
            to = any_node(m) * 100;
            to += between(m, 0, 1) ? SIM_WRONG_USER : 0;
        }
        if (!sim_is_among(to, e->to, e->to_count))
            e->to[e->to_count++] = to;
    }
}

/* The robot reports on a letter whose transfer it has not confirmed. An operator then deletes or
 * returns the item, which is still queued. */
static void add_late_order(struct making *m, int robot)
{
    const int node = (int)of_robot(m, robot, "a");
    const int64_t at = any_time(m);

    *sim_arg(add_manner(m, at, "answers", robot, SIM_TAKES_AND_HANGS_UP), "times") = 1;
    add_reported_letter(m, at, node, robot);
    *sim_arg(add(m, at + between(m, SECOND, 9 * SECOND), "steer", node), "action") =
        between(m, 0, 1) ? ADMIN_QUEUE_DELETE : ADMIN_QUEUE_RETURN;
}

static void make_reports(struct making *m)
{
    const int robot = between(m, 1, SIM_ROBOTS);
    struct sim_entry *e;

    if (!sim_site_robot(m->plan, robot))
        add_robot(m, robot, MODE_1984);
    e = sim_plan_add(m->plan, 0, "reporter");
    *sim_arg(e, "robot") = robot;
    *sim_arg(e, "renumbers") = sim_rng_percent(&m->rng, 40);
    *sim_arg(e, "respells") = sim_rng_percent(&m->rng, 30);
    for (int n = between(m, 2, 5); n; n--) {
        const int node = any_node(m);

        add_reported_letter(m, any_time(m), node, robot);
    }
    if (sim_rng_percent(&m->rng, 50) && sim_is_chosen(m->choice, "steer"))
        add_late_order(m, robot);
}

/* ---- with terminals -------------------------------------------------------------------------- */

/* Users tell the recipients of a letter apart by their names alone. So none may be named twice, and
 * 1984 P1 must not drop the name that a redirected one had. */
static void make_recipients_distinct(struct sim_plan *plan)
{
    sim_leave_1984(plan);
    for (struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        const unsigned count = e->to_count;

        if (e->kind == sim_kind_find("change") && sim_operate_changes(e, "conformance"))
            *sim_arg(e, "value") %= MODE_1984;
        if (e->kind != sim_kind_find("send"))
            continue;
        e->to_count = 0;
        for (unsigned i = 0; i < count; i++) {
            if (!sim_is_among(e->to[i], e->to, e->to_count))
                e->to[e->to_count++] = e->to[i];
        }
    }
}

/* A mailbox that the plan has given a quota, or 0. */
static int any_with_quota(struct making *m)
{
    for (const struct sim_entry *e = m->plan->entry; e < m->plan->entry + m->plan->count; e++) {
        if (e->kind == sim_kind_find("deputy") && sim_get(e, "quota") &&
            sim_rng_percent(&m->rng, 66))
            return (int)(sim_get(e, "node") * 100 + sim_get(e, "user"));
    }
    return 0;
}

static void add_terminals(struct making *m, int mailbox)
{
    for (int n = between(m, 1, 2); mailbox && n; n--) {
        struct sim_entry *e = add(m, 0, "terminal", mailbox / 100);

        *sim_arg(e, "user") = mailbox % 100;
        *sim_arg(e, "how") = between(m, 0, SIM_HABITS) % SIM_HABITS;
    }
}

/* Letters between two users of a node, and a fault among their PDUs. */
static void add_exchange(struct making *m, int node)
{
    const int64_t at = any_time(m);
    struct sim_entry *e;

    if (sim_rng_percent(&m->rng, 50) && sim_is_chosen(m->choice, "trip")) {
        e = add(m, at, "trip", node);
        *sim_arg(e, "after") = between(m, 0, between(m, 0, 1) ? 4 : 24);
        *sim_arg(e, "how") = between(m, 0, 1) ? between(m, 1, SIM_TRIPS - 1) : 0;
        *sim_arg(e, "times") = 1;
        *sim_arg(e, "down") = between(m, 1, 5 * SECOND);
    } else {
        e = sim_plan_add(m->plan, at + between(m, 0, 300), "rebind");
        *sim_arg(e, "nth") = between(m, 0, SIM_TERMINALS - 1);
        *sim_arg(e, "abort") = between(m, 0, 1);
        *sim_arg(e, "ms") = between(m, 0, 1) ? between(m, 1, 20 * SECOND) : 0;
    }
    for (int n = between(m, 1, 2); n; n--) {
        e = add_letter(m, at, node, node * 100 + between(m, 0, 1));
        *sim_arg(e, "from") = between(m, 0, 1);
        *sim_arg(e, "return") = 1;
        if (sim_rng_percent(&m->rng, 10))
            *sim_arg(e, "size") = between(m, LIMIT_CHUNK, 3 * LIMIT_CHUNK);
        if (sim_rng_percent(&m->rng, 30))
            e->to[e->to_count++] = node * 100 + SIM_WRONG_USER;
    }
}

/* The terminals also get the letters that the plan has already, with their lists and deputies. */
static void make_users(struct making *m)
{
    const struct sim_entry *cluster = sim_site_cluster(m->plan);
    const int node = cluster ? (int)sim_get(cluster, "node") : any_node(m);

    make_recipients_distinct(m->plan);
    add_terminals(m, node * 100);
    add_terminals(m, node * 100 + 1);
    add_terminals(m, any_node(m) * 100 + 2);
    add_terminals(m, any_with_quota(m));
    for (int n = between(m, 1, 4); n; n--)
        add_exchange(m, node);
}

/* ---- keep-order ------------------------------------------------------------------------------ */

static void make_order(struct making *m)
{
    const int node = any_node(m), priority = between(m, NORMAL, URGENT);
    const int other = sim_site_nodes(m->plan) > 1 ? another_node(m, node) : node;
    int64_t at = any_time(m);

    for (size_t i = 0; i < m->plan->count; i++) {
        if (m->plan->entry[i].kind == sim_kind_find("link"))
            *sim_arg(&m->plan->entry[i], "ordered") = 1;
    }
    for (int n = between(m, 6, 15); n; n--, at += between(m, 1, 500)) {
        *sim_arg(add_letter(m, at, node, other * 100), "priority") = priority;
        if (sim_rng_percent(&m->rng, 20) && sim_is_chosen(m->choice, "break"))
            *sim_arg(sim_plan_add(m->plan, at, "cut"), "octets") = between(m, 1, 2 * KIB);
    }
}

/* A folder writes to another node, and to a robot that takes nothing for up to ten minutes. Other
 * mail for that robot is queued between the files. */
static void make_folder(struct making *m, int robot)
{
    const int node = (int)of_robot(m, robot, "a"), user = between(m, 0, 1);
    const int other = sim_site_nodes(m->plan) > 1 ? another_node(m, node) : node;
    const int64_t from = any_time(m);
    int64_t at = from;

    *sim_arg(add(m, 0, "folder", node), "user") = user;
    add_manner(m, from, "answers", robot, SIM_AILS);
    for (int n = between(m, 8, 16); n; n--, at += between(m, 1, 3 * SECOND)) {
        struct sim_entry *e = add_letter(m, at, node, n % 3 ? user_of(robot, 0) : other * 100);

        *sim_arg(e, "from") = sim_rng_percent(&m->rng, 80) ? user : 2;
        *sim_arg(e, "priority") = NORMAL;
    }
    add_manner(m, from + between(m, 10 * SECOND, 600 * SECOND), "answers", robot, 0);
}

/* ---- all of them ----------------------------------------------------------------------------- */

/* New rows go to the end, because the place of a row is its stream of random numbers. */
static const struct hardship {
    const char *name;
    unsigned percent; /* of the plans */
    const char *fault;
    void (*make)(struct making *m);
    void (*make_with)(struct making *m, int robot);
    const char *doc;
} hardships[] = {
    {"lodgers", 8, NULL, make_lodgers, NULL, "an address changes its holder, again and again"},
    {"damage", 6, "damage", make_damage, NULL, "a queued content is damaged on the disk"},
    {"team", 3, NULL, make_team, NULL, "the deputy of a member is his own list"},
    {"label", 3, "robot", NULL, make_label, "a robot refuses labelled letters for a while"},
    {"choking", 3, "robot", NULL, make_choking, "a robot hangs up within each long letter"},
    {"overrun", 3, "robot", NULL, make_overrun, "a robot sends beyond the window"},
    {"circle", 3, "robot", NULL, make_circle, "a robot submits anew what a deputy sends it"},
    {"redirection", 3, "robot", NULL, make_redirection, "a robot redirects back, without the mark"},
    {"users", 8, NULL, make_users, NULL, "terminals submit and take mail over P3 and P7"},
    {"bad-minutes", 8, "robot", NULL, make_bad_minutes, "a healthy robot fails for a while"},
    {"keep-order", 5, NULL, make_order, NULL, "links keep the order of a series of letters"},
    {"reports", 8, "robot", make_reports, NULL, "a robot reports on aliases, lists and gateways"},
    {"list-circle", 3, "robot", NULL, make_list_circle, "a robot's list re-encodes and resubmits"},
    {"folder", 5, "robot", NULL, make_folder, "a robot refuses the files of a folder for a while"},
};
enum { HARDSHIPS = sizeof(hardships) / sizeof(hardships[0]) };

void sim_hardships_generate(struct sim_plan *plan, const struct sim_choice *choice, int64_t span)
{
    for (size_t i = 0; i < HARDSHIPS; i++) {
        const struct hardship *h = &hardships[i];
        struct making m = {plan, sim_rng_make(plan->seed, STREAM + i), span, choice};
        const bool is_due = sim_rng_percent(&m.rng, h->percent) ||
                            sim_is_listed(choice->with, h->name) ||
                            sim_is_listed(choice->with, "all");
        int robot;

        if (!is_due || (h->fault && !sim_is_chosen(choice, h->fault)))
            continue;
        if (h->make)
            h->make(&m);
        else if ((robot = find_robot(&m, 0)) != 0)
            h->make_with(&m, robot);
    }
}

bool sim_hardships_exist(const char *list)
{
    size_t unknown = !sim_is_listed(list, "all");

    for (const char *at = list; (at = strchr(at, ',')) != NULL; at++)
        unknown++;
    for (size_t i = 0; i < HARDSHIPS; i++)
        unknown -= sim_is_listed(list, hardships[i].name);
    return !unknown;
}

void sim_hardships_print(FILE *out)
{
    for (size_t i = 0; i < HARDSHIPS; i++)
        fprintf(out, "--with %s, else in %u %% of the plans; %s\n", hardships[i].name,
                hardships[i].percent, hardships[i].doc);
}
