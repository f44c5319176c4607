/* SPDX-License-Identifier: Apache-2.0 */
/* The kinds of entries that a plan can have, and what they do. */
#include "base/error.h"
#include "convert.h"
#include "operate.h"

#include <stdio.h>

static struct io *host_of(struct sim_world *w, const struct sim_entry *e, const char *name)
{
    const struct sim_node *n = sim_named(w, e, name);

    return n ? sim_node_io(n) : NULL;
}

static struct sim_disk *disk_of(struct sim_world *w, const struct sim_entry *e)
{
    const int64_t i = sim_get(e, "node");

    return i >= 1 && i <= w->nodes ? w->node[i].disk : NULL;
}

/* ---- what users and operators do ------------------------------------------------------------- */

static void send_letter(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_robot *robot = sim_robot_at(w, sim_get(e, "node"));
    struct sim_node *n = robot ? NULL : sim_running(w, e, "node");

    if (robot)
        sim_robot_send(robot, sim_ledger_letter(&w->ledger, e));
    else if (!sim_terminals_send(w, e) && n)
        sim_ledger_submit(w, n, e);
}

/* ---- machines and processes ------------------------------------------------------------------ */

static void crash(struct sim_world *w, const struct sim_entry *e, bool power)
{
    const struct sim_node *n = sim_named(w, e, "node");

    if (n && n->running)
        sim_world_crash(w, (int)n->index, power, sim_get(e, "down"));
}

static void kill_node(struct sim_world *w, const struct sim_entry *e)
{
    crash(w, e, false);
}

static void power_off(struct sim_world *w, const struct sim_entry *e)
{
    crash(w, e, true);
}

static void power_off_writing(struct sim_world *w, const struct sim_entry *e)
{
    if (!disk_of(w, e))
        return;
    w->place[sim_get(e, "node")].down_ms = sim_get(e, "down");
    sim_disk_cut_after(disk_of(w, e), (uint64_t)sim_get(e, "changes") + 1);
}

static void stop_node(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_node *n = sim_running(w, e, "node");

    if (!n)
        return;
    sim_ledger_dying(w, n);
    sim_node_stop(n);
    w->place[n->index].start_at = sim_now(w) + sim_get(e, "down");
}

/* The other machine of a cluster takes over: address and disk are its own now. */
static void fail_over(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_node *n = sim_running(w, e, "node");
    char address[IO_ADDR_TEXT];

    if (!n)
        return;
    crash(w, e, true);
    if (n->member)
        return;
    snprintf(address, sizeof(address), "10.0.0.%d", n->number);
    sim_host_move(n->host[n->at], n->host[1 - n->at], address);
    n->at = 1 - n->at;
}

/* A correction applies to both hosts of a pair, because the standby may have taken over since the
 * clock went wrong. */
static void clock_jump(struct sim_world *w, const struct sim_entry *e)
{
    const struct sim_node *n = sim_named(w, e, "node");

    if (!n)
        return;
    sim_host_clock(sim_node_io(n), sim_get(e, "ahead"));
    if (n->member)
        sim_cluster_clock_set(n);
    if (sim_get(e, "ahead") == 0 && !n->member && n->host[1 - n->at])
        sim_host_clock(n->host[1 - n->at], 0);
}

/* ---- disks ----------------------------------------------------------------------------------- */

static void disk_full(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_disk *d = disk_of(w, e);

    if (d)
        sim_disk_set_capacity(d, sim_disk_used(d) + (uint64_t)sim_get(e, "room"));
}

static void disk_room(struct sim_world *w, const struct sim_entry *e)
{
    if (disk_of(w, e))
        sim_disk_set_capacity(disk_of(w, e), 0);
}

static void disk_fails(struct sim_world *w, const struct sim_entry *e)
{
    if (disk_of(w, e))
        sim_disk_fail(disk_of(w, e), (unsigned)sim_get(e, "calls"),
                      (uint64_t)sim_get(e, "after") + 1, (uint64_t)sim_get(e, "times"));
}

static void disk_chances(struct sim_world *w, const struct sim_entry *e)
{
    const struct sim_disk_chances chances = {
        .read_fails = (unsigned)sim_get(e, "read"),
        .write_fails = (unsigned)sim_get(e, "write"),
        .sync_fails = (unsigned)sim_get(e, "sync"),
        .sync_is_slow = (unsigned)sim_get(e, "slow"),
        .slow_ms = sim_get(e, "ms"),
    };

    if (disk_of(w, e))
        sim_disk_set_chances(disk_of(w, e), &chances);
}

/* ---- the network ----------------------------------------------------------------------------- */

static void break_lines(struct sim_world *w, const struct sim_entry *e)
{
    struct io *a = host_of(w, e, "a");
    struct io *b = host_of(w, e, "b");

    if (a && b && a != b)
        sim_break(a, b, sim_get(e, "half") != 0);
}

static void cut_after(struct sim_world *w, const struct sim_entry *e)
{
    sim_cut_after(w->net, (uint64_t)sim_get(e, "octets"));
}

static void sever(struct sim_world *w, const struct sim_entry *e)
{
    struct io *a = host_of(w, e, "a");
    struct io *b = host_of(w, e, "b");

    if (a && b && a != b)
        sim_sever(a, b, sim_get(e, "on") != 0);
}

static void refuse(struct sim_world *w, const struct sim_entry *e)
{
    if (host_of(w, e, "node"))
        sim_host_refuse(host_of(w, e, "node"), sim_get(e, "on") != 0);
}

const struct sim_kind sim_kinds[] = {
    {"world",
     {"nodes", "shared", "alternates", "loops", "patience", "timeout", "delay", "pieces", "commit",
      "most", "connections", "zone", "before", "extensions", "wide"},
     NULL,
     "what all sites have in common: limits, the zone, when its clocks change; the weather",
     NULL},
    {"link",
     {"a", "b", "mode", "back", "twa", "cost", "window", "checkpoint", "associations", "urgent",
      "threshold", "times", "ordered"},
     NULL,
     "two connectors, one at each end",
     NULL},
    {"list",
     {"name", "owner", "failures", "deliveries"},
     NULL,
     "a distribution list, whose members are in to",
     NULL},
    {"collect",
     {"node", "peer", "every"},
     NULL,
     "over their two-way link the peer never calls, and the node does every so many seconds",
     NULL},
    {"robot",
     {"robot", "a", "mode", "twa", "window", "checkpoint", "associations", "urgent", "threshold",
      "times", "pp", "restamps", "told"},
     "robot",
     "a neighbour of node a that is no x400d; with PP's extensions, of which the node is told, or "
     "new trace times",
     NULL},
    {"answers",
     {"robot", "how", "value", "times"},
     "robot",
     "how a robot behaves when it is called",
     sim_robot_answers},
    {"calls",
     {"robot", "how", "value", "times"},
     "robot",
     "a robot calls its MTA, or does so when it has a letter, and behaves like that",
     sim_robot_calls},
    {"again",
     {"robot", "nth"},
     "robot",
     "a robot sends one of its last letters once more, in the same octets",
     sim_robot_again},
    {"reporter",
     {"robot", "renumbers", "respells"},
     "robot",
     "a robot's reports on U9 to U19 have numbers of its own, or another spelling",
     NULL},
    {"mailbox",
     {"node", "user"},
     NULL,
     "a node gets a mailbox for a user whom it did not know",
     sim_operate_mailbox},
    {"deputy",
     {"node", "user", "disabled", "quota", "from", "until", "rejects"},
     NULL,
     "one of U70 to U78 has a mailbox, and the recipient as deputy",
     NULL},
    {"folder", {"node", "user"}, NULL, "the mailbox of a user has drop folders", NULL},
    {"default", {"node"}, NULL, "the recipient gets what is for unknown ones of U70 to U79", NULL},
    {"rule",
     {"node", "action", "for", "from", "larger", "urgent"},
     NULL,
     "a mail rule rejects, holds, redirects or copies",
     NULL},
    {"send",
     {"node", "from", "probe", "size", "priority", "report", "return", "disclose", "defer",
      "latest", "broken", "id", "alternate", "redirect", "text", "label", "correlator"},
     NULL,
     "a message or probe is submitted, or sent by a robot, perhaps broken",
     send_letter},
    {"lodging", {"node"}, NULL, "U50 of a node is the address of one lodger after another", NULL},
    {"leaves",
     {"node", "how"},
     NULL,
     "the lodger 0 is removed, 1 moves to another address, 2 does so without a successor",
     sim_lodger_leaves},
    {"team", {"node"}, NULL, "U51 of a node is a list, and the deputy of one of its members", NULL},
    {"circle",
     {"node", "robot"},
     "robot",
     "the deputy of U53 of a node is at a robot, which submits to U53 anew",
     NULL},
    {"list-circle",
     {"node", "robot", "repeats"},
     "robot",
     "U55 of a node is a list of a robot's list, which re-encodes and submits to U55 anew",
     NULL},
    {"terminal",
     {"node", "user", "how"},
     NULL,
     "a user agent 0 speaks P3, or P7 and 1 polls, 2 awaits alerts, 3 keeps all",
     NULL},
    {"rebind", {"nth", "abort", "ms"}, NULL, "a terminal leaves for a while", sim_terminal_rebind},
    {"office", {"node"}, NULL, "a node has an archive, a chief and clerks", NULL},
    {"memo",
     {"node", "clerk", "asks"},
     NULL,
     "a chief asks for 1 a receipt, 2 a non-receipt, 4 the return, or their sum",
     sim_office_memo},
    {"handle",
     {"nth", "action", "again"},
     NULL,
     "a memo is 0 confirmed, 1 read, 2 marked unread, 3 deleted",
     sim_office_handle},
    {"takes",
     {"node", "peer", "ia5"},
     NULL,
     "which body parts the neighbours of a node take",
     sim_convert_change},
    {"kill", {"node", "down"}, "kill", "a process dies, and is started again", kill_node},
    {"power", {"node", "down"}, "power", "a machine loses its power", power_off},
    {"torn",
     {"node", "changes", "down"},
     "power",
     "the same in the midst of a later change of its disk",
     power_off_writing},
    {"move", {"node", "down"}, "move", "the other machine of a cluster takes over", fail_over},
    {"stop", {"node", "down"}, "stop", "a process is stopped in order", stop_node},
    {"clock", {"node", "ahead"}, "clock", "a wall clock is set", clock_jump},
    {"full", {"node", "room"}, "full", "a disk takes only so many octets more", disk_full},
    {"room", {"node"}, "full", "there is room again", disk_room},
    {"fails", {"node", "calls", "after", "times"}, "eio", "calls of a disk fail", disk_fails},
    {"chances",
     {"node", "read", "write", "sync", "slow", "ms"},
     "eio",
     "calls of a disk fail or take long at random",
     disk_chances},
    {"damage",
     {"node", "size", "octet"},
     "damage",
     "an octet changes on the disk, in the next content of that size in a queue",
     sim_damage_arm},
    {"break", {"a", "b", "half"}, "break", "connections break", break_lines},
    {"cut", {"octets"}, "break", "the connection that carries an octet breaks there", cut_after},
    {"trip",
     {"node", "after", "how", "times", "down"},
     "trip",
     "after so many edges of a node's PDUs, its line breaks, or kill, power or move",
     sim_trip_set},
    {"sever", {"a", "b", "on"}, "sever", "nothing passes between two machines", sever},
    {"strong", {"a", "b"}, NULL, "both sign their binds, unless their link uses 1984", NULL},
    {"tls", {"a", "b"}, NULL, "a calls b with TLS; if b does so too, both require it", NULL},
    {"certificate",
     {"node", "how"},
     "certificate",
     "a new file: 0 good, 1 damaged, 2 for another name, 3 forged, 4 revoked",
     sim_pki_replace},
    {"refuse", {"node", "on"}, "refuse", "calls to a machine are refused", refuse},
    {"change",
     {"node", "peer", "what", "value"},
     "change",
     "an attribute of a connector is changed",
     sim_operate_change},
    {"steer",
     {"node", "nth", "action"},
     "steer",
     "an operator deals with an item",
     sim_operate_steer},
    {"cluster",
     {"node", "members", "pinned", "float", "page"},
     NULL,
     "a node is several processes over one store",
     NULL},
    {"pause", {"node", "ms"}, "pause", "a member stands still", sim_cluster_fault},
    {"doze", {"ms"}, "pause", "the next that has nearly sent a message does", sim_cluster_doze},
    {"wander",
     {"ms", "times"},
     "pause",
     "a member that has confirmed part of a message loses its caller and its address",
     sim_cluster_wander},
    {"offline", {"node", "ms"}, "offline", "a member has no line to the store", sim_cluster_fault},
    {"snap",
     {"node", "ms", "stored", "dies"},
     "offline",
     "the same from within its next commit, or it dies there",
     sim_cluster_snap},
    {"store-down", {"ms"}, "store-down", "no member has a line", sim_cluster_store_down},
    {"deaf", {"node", "ms"}, "news", "news for a member are lost", sim_cluster_fault},
    {"late-news", {"node", "ms"}, "news", "they are held back", sim_cluster_fault},
    {"late-looks", {"node", "ms"}, "news", "so are the answers to its looks", sim_cluster_fault},
    {"slow-bulk", {"node", "ms"}, "offline", "its long contents are held back", sim_cluster_fault},
    {"slow-commits",
     {"node", "ms", "each", "all"},
     "slow",
     "each commit of a member, or of all, takes so long",
     sim_cluster_slow},
    {"drain", {"node", "ms"}, "give", "a member is drained, and resumed", sim_cluster_fault},
    {"give",
     {"node", "nth"},
     "give",
     "a member is given the nth queue, or with 0 all",
     sim_cluster_give},
    {.name = NULL},
};
