/* SPDX-License-Identifier: Apache-2.0 */
#include "site.h"

#include "collect.h"
#include "convert.h"
#include "deputies.h"
#include "lists.h"
#include "office.h"
#include "operate.h"
#include "pki.h"
#include "returns.h"
#include "rules.h"
#include "terminal.h"
#include "zone.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { SIM_ANSWER_S = 60, SITE_TEXT = 256 * 1024, FAR = 1000, WORSE = 10 };

const struct sim_entry *sim_site_world(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (strcmp(plan->entry[i].kind->name, "world") == 0)
            return &plan->entry[i];
    }
    abort(); /* every plan has one */
}

unsigned sim_site_nodes(const struct sim_plan *plan)
{
    const int64_t n = sim_get(sim_site_world(plan), "nodes");

    return n < 1 ? 1 : n > SIM_NODES ? SIM_NODES : (unsigned)n;
}

const struct sim_entry *sim_site_link(const struct sim_plan *plan, int a, int b)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (e->off || strcmp(e->kind->name, "link") != 0)
            continue;
        if ((sim_get(e, "a") == a && sim_get(e, "b") == b) ||
            (sim_get(e, "a") == b && sim_get(e, "b") == a))
            return e;
    }
    return NULL;
}

const struct sim_entry *sim_site_robot(const struct sim_plan *plan, int robot)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, "robot") == 0 && sim_get(e, "robot") == robot &&
            sim_get(e, "a") >= 1 && sim_get(e, "a") <= (int64_t)sim_site_nodes(plan))
            return e;
    }
    return NULL;
}

bool sim_has_clock_set(const struct sim_plan *plan, int node)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (plan->entry[i].kind == sim_kind_find("clock") &&
            sim_get(&plan->entry[i], "node") == node)
            return true;
    }
    return false;
}

void sim_site_address(const struct sim_plan *plan, int recipient, char text[SIM_ADDRESS])
{
    const int node = recipient / 100;
    const int user = recipient % 100;

    if (node > SIM_ROBOT_NODE && node <= SIM_ROBOT_NODE + SIM_ROBOTS)
        snprintf(text, SIM_ADDRESS, "/S=U%d/PRMD=R%d/ADMD= /C=GB/", user, node - SIM_ROBOT_NODE);
    else if (sim_get(sim_site_world(plan), "shared"))
        snprintf(text, SIM_ADDRESS, "/S=U%d/O=N%d/PRMD=P/ADMD= /C=GB/", user, node);
    else
        snprintf(text, SIM_ADDRESS, "/S=U%d/PRMD=P%d/ADMD= /C=GB/", user, node);
}

/* ---- clusters -------------------------------------------------------------------------------- */

bool sim_site_has_folder(const struct sim_plan *plan, int node, int user)
{
    const struct sim_kind *folder = sim_kind_find("folder");

    for (const struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        if (!e->off && e->kind == folder && sim_get(e, "node") == node &&
            sim_get(e, "user") == user)
            return true;
    }
    return false;
}

const struct sim_entry *sim_site_cluster(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, "cluster") == 0 && sim_get(e, "members") > 0 &&
            sim_get(e, "node") >= 1 && sim_get(e, "node") <= (int64_t)sim_site_nodes(plan))
            return e;
    }
    return NULL;
}

unsigned sim_site_members(const struct sim_plan *plan, int node)
{
    const struct sim_entry *e = sim_site_cluster(plan);
    const int64_t members = e && sim_get(e, "node") == node ? sim_get(e, "members") : 1;

    return members < SIM_MEMBERS ? (unsigned)members : SIM_MEMBERS;
}

void sim_site_host(int node, unsigned member, char text[IO_ADDR_TEXT])
{
    snprintf(text, IO_ADDR_TEXT, "10.%u.0.%d", member, node);
}

int sim_site_pinned(const struct sim_plan *plan, int node, int peer)
{
    const int members = (int)sim_site_members(plan, node);

    return members > 1 && sim_get(sim_site_cluster(plan), "pinned") == peer ? peer % members : -1;
}

/* The addresses of a node as a peer knows them; each tries another one first. */
static void put_hosts(const struct sim_plan *plan, int node, int peer, struct buf *out)
{
    const unsigned members = sim_site_members(plan, node);
    const unsigned known = peer != node && sim_site_pinned(plan, node, peer) >= 0 ? 1 : members;
    char host[IO_ADDR_TEXT];

    for (unsigned i = 0; i < known; i++) {
        sim_site_host(node, ((unsigned)peer + i) % members, host);
        buf_printf(out, "%s%s", i ? ", " : "", host);
    }
}

/* ---- routes ---------------------------------------------------------------------------------- */

/* Hops from one node to all others. */
static void distances(const struct sim_plan *plan, int from, int out[SIM_NODES + 1])
{
    const struct sim_kind *link = sim_kind_find("link");
    const int nodes = (int)sim_site_nodes(plan);
    bool nearer = true;

    for (int i = 1; i <= nodes; i++)
        out[i] = i == from ? 0 : FAR;
    while (nearer) {
        nearer = false;
        for (const struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
            const int64_t a = e->kind == link && !e->off ? sim_get(e, "a") : 0;
            const int64_t b = a ? sim_get(e, "b") : 0;

            if (a < 1 || a > nodes || b < 1 || b > nodes || abs(out[a] - out[b]) <= 1)
                continue;
            out[out[a] > out[b] ? a : b] = (out[a] < out[b] ? out[a] : out[b]) + 1;
            nearer = true;
        }
    }
}

int sim_site_hops(const struct sim_plan *plan, int from, int to)
{
    const struct sim_entry *robot = sim_site_robot(plan, to - SIM_ROBOT_NODE);
    const int64_t node = robot ? sim_get(robot, "a") : to;
    int hops[SIM_NODES + 1] = {0};

    distances(plan, from, hops);
    return node >= 1 && node <= sim_site_nodes(plan) ? hops[node] : FAR;
}

bool sim_site_leads(const struct sim_plan *plan, int node, int neighbour, int target)
{
    const struct sim_entry *world = sim_site_world(plan);
    int further;

    if (neighbour > SIM_ROBOT_NODE || neighbour < 1)
        return target == neighbour;
    if (target == SIM_NOWHERE)
        return sim_get(world, "loops") != 0;
    further = sim_site_hops(plan, neighbour, target) - sim_site_hops(plan, node, target);
    if (further != 0 || !sim_get(world, "alternates"))
        return further < 0;
    return !sim_get(world, "wide");
}

/* A wide space matches the same addresses, but is less specific. */
static void put_space(const struct sim_plan *plan, int target, int64_t cost, bool is_wide,
                      struct buf *out)
{
    const char *country = is_wide ? "*" : "GB";
    const bool shared = sim_get(sim_site_world(plan), "shared") != 0;

    if (target > SIM_ROBOT_NODE && target <= SIM_ROBOT_NODE + SIM_ROBOTS)
        buf_printf(out, "{space: 'C=%s; A= ; P=R%d', cost: %" PRId64 "}, ", country,
                   target - SIM_ROBOT_NODE, cost);
    else
        buf_printf(out, "{space: 'C=%s; A= ; P=P%s%d', cost: %" PRId64 "}, ", country,
                   shared ? "; O=N" : "", target, cost);
}

/* A neighbour gets what it is nearer to than we are; with alternates also what it is as near to, if
 * there is no better way at the moment. */
static void put_spaces(const struct sim_plan *plan, int node, int neighbour, struct buf *out)
{
    const struct sim_entry *world = sim_site_world(plan);
    const int nodes = (int)sim_site_nodes(plan);
    int own[SIM_NODES + 1] = {0};
    int theirs[SIM_NODES + 1] = {0};

    distances(plan, node, own);
    distances(plan, neighbour, theirs);
    for (int target = 1; target <= nodes; target++) {
        const int further = theirs[target] - own[target];
        const bool is_wide = further == 0 && sim_get(world, "wide");
        const int64_t cost = 1 + sim_get(sim_site_link(plan, node, neighbour), "cost") +
                             theirs[target] + (further ? 0 : WORSE);

        if (target == node || theirs[target] >= FAR ||
            (further >= 0 && (further > 0 || !sim_get(world, "alternates"))))
            continue;
        put_space(plan, target, cost, is_wide, out);
        for (int robot = 1; robot <= SIM_ROBOTS; robot++) {
            if (sim_site_robot(plan, robot) && sim_get(sim_site_robot(plan, robot), "a") == target)
                put_space(plan, SIM_ROBOT_NODE + robot, cost, is_wide, out);
        }
    }
    /* What is nowhere goes round in circles, or there is no way to it. */
    if (sim_get(world, "loops"))
        put_space(plan, SIM_NOWHERE, 1, false, out);
}

/* ---- the text -------------------------------------------------------------------------------- */

int64_t sim_site_timeout(const struct sim_plan *plan)
{
    const int64_t minutes = sim_get(sim_site_world(plan), "timeout");

    return minutes ? minutes : 40 * 24 * 60;
}

int64_t sim_site_retries(const struct sim_plan *plan)
{
    const int64_t patience = sim_get(sim_site_world(plan), "patience");

    return patience ? patience : INT64_MAX;
}

static void put_gdi(const struct sim_plan *plan, int node, struct buf *out)
{
    if (sim_get(sim_site_world(plan), "shared"))
        buf_text(out, "{country: GB, admd: ' ', prmd: P}");
    else
        buf_printf(out, "{country: GB, admd: ' ', prmd: P%d}", node);
}

/* It has the length of "explicit", which later takes its place in the text. */
#define AUTO_FOR_NOW "'auto'  "

static bool may_use_x410(const struct sim_plan *plan, const struct sim_entry *link)
{
    for (const struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        if (e->kind == sim_kind_find("change") && sim_operate_changes(e, "conformance"))
            return true;
    }
    return sim_get(link, "mode") % 3 == 1 || sim_get(link, "back") % 3 == 1;
}

/* Between nodes, X.410 mode has the setting. The two directions of a link may differ in their
 * modes, and an answer over 1984 P1 would leave the mail waiting for an operator. */
static const char *extensions_of(const struct sim_plan *plan, const struct sim_entry *e)
{
    enum { AUTO_IN_ALL_MODES = 2 }; /* only for saved plans, in which no mail has to wait */
    const int64_t wish = sim_get(sim_site_world(plan), "extensions");

    if (e->kind == sim_kind_find("robot") && sim_get(e, "told"))
        return sim_get(e, "told") == SIM_TOLD_AT_FIRST ? "explicit" : AUTO_FOR_NOW;
    if (e->kind == sim_kind_find("robot") && sim_get(e, "pp"))
        return "auto";
    if (e->kind == sim_kind_find("link") && may_use_x410(plan, e) && wish != AUTO_IN_ALL_MODES)
        return "all";
    return wish ? "auto" : "all";
}

void sim_site_tell_of_pp(char *text)
{
    while (text && (text = strstr(text, AUTO_FOR_NOW)) != NULL)
        memcpy(text, "explicit", sizeof(AUTO_FOR_NOW) - 1);
}

/* What the connectors to nodes and to robots have in common: the entry has arguments of the same
 * names. */
static void put_protocol(const struct sim_plan *plan, const struct sim_entry *e, int64_t mode,
                         struct buf *out)
{
    static const char *const modes[] = {"1988-normal", "1988-x410", "1984"};
    const int64_t retries = sim_site_retries(plan);

    buf_printf(out,
               "    conformance: %s, two-way-alternate: %s,\n"
               "    window-size: %" PRId64 ", checkpoint-size: %" PRId64 ",\n"
               "    max-associations: %" PRId64 ", urgent-associations: %" PRId64 ",\n"
               "    threshold: %" PRId64 ",\n",
               modes[mode % 3], sim_get(e, "twa") ? "true" : "false", 1 + sim_get(e, "window"),
               sim_get(e, "checkpoint"), 1 + sim_get(e, "associations"), sim_get(e, "urgent"),
               1 + sim_get(e, "threshold"));
    buf_printf(out,
               "    open-interval: 20, transfer-interval: 10, recovery-timeout: 10,\n"
               "    association-lifetime: 30, disconnect-timeout: 20,\n"
               "    extensions: %s,\n",
               extensions_of(plan, e));
    if (retries != INT64_MAX)
        buf_printf(out, "    max-open-retries: %" PRId64 ", max-transfer-retries: %" PRId64 ",\n",
                   retries, retries);
}

static void put_times(const struct sim_entry *e, struct buf *out)
{
    buf_printf(out, "    schedule: '%s',\n", sim_zone_times(sim_get(e, "times")));
}

static void put_calls(const struct sim_plan *plan, int node, int peer, struct buf *out)
{
    const struct sim_entry *collect = sim_collects(plan, node, peer);

    if (collect)
        buf_printf(out, "    collect: always, collect-interval: %" PRId64 ",\n",
                   sim_get(collect, "every"));
    else if (sim_collects(plan, peer, node))
        buf_text(out, "    schedule: remote-initiated,\n");
    else
        put_times(sim_site_link(plan, node, peer), out);
}

static void put_connector(const struct sim_plan *plan, int node, int peer, struct buf *out)
{
    const struct sim_entry *link = sim_site_link(plan, node, peer);
    const int64_t mode = sim_get(link, "a") == node ? sim_get(link, "mode") : sim_get(link, "back");

    buf_printf(out,
               "  cn=Configuration/cn=Connections/cn=N%d: {\n"
               "    stack: cn=Configuration/cn=Servers/cn=N%d/cn=TCP, remote-mta-name: N%d,\n"
               "    remote-hosts: [",
               peer, node, peer);
    put_hosts(plan, peer, node, out);
    buf_text(out, "]");
    if (sim_site_pinned(plan, node, peer) >= 0) {
        buf_text(out, ", local-address: ");
        put_hosts(plan, node, peer, out);
    }
    buf_text(out, ",\n");
    put_protocol(plan, link, mode, out);
    if (sim_get(link, "ordered"))
        buf_text(out, "    keep-order: true,\n");
    put_calls(plan, node, peer, out);
    buf_text(out, sim_pki_connector(plan, node, peer));
    if (sim_pki_is_strong(plan, node, peer))
        buf_text(out, "    authentication: strong,\n");
    sim_convert_site(plan, node, out);
    buf_text(out, "    remote-gdi: ");
    put_gdi(plan, peer, out);
    buf_text(out, ",\n    address-spaces: [");
    put_spaces(plan, node, peer, out);
    buf_text(out, "]}\n");
}

static void put_robot(const struct sim_plan *plan, int node, int robot, struct buf *out)
{
    const struct sim_entry *e = sim_site_robot(plan, robot);

    if (!e || sim_get(e, "a") != node)
        return;
    buf_printf(out,
               "  cn=Configuration/cn=Connections/cn=R%d: {\n"
               "    stack: cn=Configuration/cn=Servers/cn=N%d/cn=TCP, remote-mta-name: R%d,\n"
               "    remote-mta-password: " SIM_ROBOT_PASSWORD ", remote-hosts: 10.0.2.%d,\n",
               robot, node, robot, robot);
    put_protocol(plan, e, sim_get(e, "mode"), out);
    put_times(e, out);
    buf_printf(out, "    remote-gdi: {country: GB, admd: ' ', prmd: R%d}, address-spaces: [",
               robot);
    put_space(plan, SIM_ROBOT_NODE + robot, 1, false, out);
    buf_text(out, "]}\n");
}

static void put_users_stack(const struct sim_plan *plan, int node, struct buf *out)
{
    buf_printf(out,
               "  cn=Configuration/cn=Servers/cn=N%d/cn=Users: {serves: users, port: %d,\n"
               "    tls: 'off', freebind: true, local-addresses: [",
               node, SIM_USERS_PORT);
    put_hosts(plan, node, node, out);
    buf_text(out, "]}\n");
}

char *sim_site_text(const struct sim_plan *plan, int node)
{
    const struct sim_entry *world = sim_site_world(plan);
    const int64_t minutes = sim_site_timeout(plan);
    struct buf out;

    buf_init(&out, SITE_TEXT);
    buf_printf(&out, "base: /o=S/ou=S\nobjects:\n  /o=S: {}\n  /o=S/ou=S: {gdi: ");
    put_gdi(plan, node, &out);
    buf_printf(&out, "}\n  cn=Configuration/cn=Servers/cn=N%d: {", node);
    sim_deputies_put_server(plan, node, &out);
    buf_printf(&out,
               "mta-name: N%d, minimum-free-disk: 0,\n"
               "    archive: %s,\n"
               "    max-associations: %" PRId64 ", max-connections: %" PRId64 ",\n"
               "    answer-timeout: %" PRId64 ", open-timeout: 30, message-timeout-urgent: %" PRId64
               ",\n"
               "    message-timeout-normal: %" PRId64 ", message-timeout-non-urgent: %" PRId64 "}\n"
               "  cn=Configuration/cn=Servers/cn=N%d/cn=TCP: {local-addresses: [",
               node, sim_is_office(plan, node) ? "true" : "false",
               sim_get(world, "most") ? sim_get(world, "most") : 1000,
               sim_get(world, "connections") ? sim_get(world, "connections") : 2000,
               SIM_ANSWER_S + sim_get(world, "delay"), minutes, minutes, minutes, node);
    put_hosts(plan, node, node, &out);
    buf_printf(&out, "]%s%s}\n", sim_site_members(plan, node) > 1 ? ", freebind: true" : "",
               sim_pki_stack(plan));
    for (int peer = 1; peer <= (int)sim_site_nodes(plan); peer++) {
        if (peer != node && sim_site_link(plan, node, peer))
            put_connector(plan, node, peer, &out);
    }
    if (sim_has_terminals(plan, node))
        put_users_stack(plan, node, &out);
    sim_office_put_mailboxes(plan, node, &out);
    for (int robot = 1; robot <= SIM_ROBOTS; robot++)
        put_robot(plan, node, robot, &out);
    sim_lists_put(plan, node, &out);
    sim_returns_put(plan, node, &out);
    sim_deputies_put_mailboxes(plan, node, &out);
    sim_rules_put(plan, node, &out);
    for (int user = 0; user < SIM_USERS; user++) {
        char address[SIM_ADDRESS];

        sim_site_address(plan, node * 100 + user, address);
        buf_printf(&out, "  cn=Recipients/cn=U%d: {%s%saddresses: ['%s']}\n", user,
                   sim_terminal_access(plan, node, user),
                   sim_site_has_folder(plan, node, user) ? "drop-folders: true, " : "", address);
    }
    if (!buf_cstr(&out))
        abort();
    return (char *)out.p;
}
