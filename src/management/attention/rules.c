/* SPDX-License-Identifier: Apache-2.0 */
/* The rules that decide what needs an operator, such as a stopped connector, late mail, a full disk
 * or an expiring certificate, and the loop that tests them all. Each rule is a row of the table at
 * the end, and a function that words the problem and offers remedies. Rules run every second while
 * somebody watches, so they read only counters, never the queued items. */
#include "management/attention/rules.h"
#include "base/units.h"
#include "base/words.h"
#include "management/attention/certificates.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"
#include "management/mailbox/dead_letters.h"
#include "management/monitor/monitor.h"
#include "management/queue/statistics.h"
#include "management/tracking/overdue_reports.h"
#include "mta/active/active.h"

enum { CLOCK_TOLERANCE_S = 30 };

const char *connector_filter(const struct subject *s, const char *connector, const char *more)
{
    char quoted[2 * CONF_DN_MAX + 1];
    size_t len = 0;

    for (const char *p = connector; *p && len + 2 < sizeof(quoted); p++) {
        if (*p == '"' || *p == '\\')
            quoted[len++] = '\\';
        quoted[len++] = *p;
    }
    return more ? TEXT("connector=\"%.*s\"%s%s", (int)len, quoted, *more ? " " : "", more) : NULL;
}

/* ---- the MTA --------------------------------------------------------------------------------- */

static bool store_refuses(const struct subject *s, struct finding *f)
{
    const char *text = x4_json_text_or(s->fault, "text", "");

    if (strcmp(x4_json_text_or(s->fault, "kind", ""), "store") != 0)
        return false;
    f->headline = "The store takes no mail";
    f->text = TEXT("Store %s: %s", x4_json_text_or(s->fault, "object", ""), text);
    offer(f, "events", "severity:error since:-1h");
    offer(f, "command", "journalctl -u x400d -n 50; df -h");
    return true;
}

static bool path_is_displaced(const struct subject *s, struct finding *f)
{
    const char *path = x4_json_text_or(s->fault, "object", "");

    if (!x4_json_text_is(s->fault, "kind", "path"))
        return false;
    f->part = TEXT("%s", path);
    f->headline = "A directory has been replaced or unmounted";
    f->text = TEXT("%s %s", path, x4_json_text_or(s->fault, "text", ""));
    offer(f, "command", "findmnt");
    return true;
}

static bool does_not_listen(const struct subject *s, struct finding *f)
{
    if (strcmp(x4_json_text_or(s->fault, "kind", ""), "listener") != 0)
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->fault, "object", ""));
    f->headline =
        control_is_fault_of_users(s->c, s->fault) ? "Users cannot call us" : "Peers cannot call us";
    f->text = TEXT("Stack %s %s", conf_dn_leaf(x4_json_text_or(s->fault, "object", "")),
                   x4_json_text_or(s->fault, "text", ""));
    offer(f, "edit", "local-addresses");
    offer(f, "command", "ip -brief address; ss -ltnp");
    return true;
}

static bool users_have_no_stack(const struct subject *s, struct finding *f)
{
    const struct directory *directory = mta_directory(s->c->p.mta);
    const struct conf_object *stack = NULL;

    f->count = connectors_count_users(s->c->p.connectors).mailboxes;
    while (f->count && (stack = directory_next(directory, CONF_STACK, stack)) != NULL) {
        if (conf_serves_users(stack))
            return false;
    }
    f->headline = "Users cannot call us";
    f->text = TEXT("%zu %s user agents, but no stack serves users", f->count,
                   f->count == 1 ? "mailbox admits" : "mailboxes admit");
    offer(f, "command", "x400ctl user listen");
    return f->count > 0;
}

static bool users_near_limit(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    const long long limit = conf_int(server, "max-user-connections");
    const long long bound = connectors_count_users(s->c->p.connectors).bound;

    f->object = server->dn;
    f->headline = "Room for users is running out";
    f->text = TEXT("User agents have %lld of their %lld connections at node %s", bound, limit,
                   s->c->p.node);
    offer(f, "edit", "max-user-connections");
    return bound * 10 >= limit * 9;
}

static bool report_overdue(const struct subject *s, struct finding *f)
{
    const struct overdue_reports overdue = overdue_reports(s->c->reports);

    f->count = overdue.count;
    f->since_ms = overdue.since_ms;
    f->headline = "Reports are overdue";
    f->text = TEXT("No report yet for %zu message%s", f->count, plural(f->count));
    offer(f, "track", "overdue:yes");
    offer(f, "dismiss", NULL);
    return f->count > 0;
}

static bool in_quarantine(const struct subject *s, struct finding *f)
{
    f->count = mta_quarantine_count(s->c->p.mta);
    f->headline = "Mail is in quarantine";
    f->text = TEXT("%zu unreadable message%s in quarantine", f->count, plural(f->count));
    offer(f, "queue", "kind:quarantine");
    return f->count > 0;
}

static bool dead_letters(const struct subject *s, struct finding *f)
{
    f->count = dead_letters_count(s->c->dead_letters);
    if (!f->count)
        return false;
    f->object = TEXT("%s", conf_str(mta_server(s->c->p.mta), "dead-letter-mailbox"));
    f->headline = "There are dead letters";
    f->text = TEXT("%zu%s dead letter%s", f->count, f->count == DEAD_LETTERS_MAX ? " or more" : "",
                   plural(f->count));
    offer(f, "mailbox", NULL);
    return true;
}

static bool disk_fills(const struct subject *s, struct finding *f)
{
    const long long left = store_free_space(control_store(s->c)) / MIB;
    const long long limit = conf_int(mta_server(s->c->p.mta), "minimum-free-disk");

    f->object = TEXT("%s", mta_server(s->c->p.mta)->dn);
    f->headline = "The disk is filling up";
    f->text = TEXT("%lld MiB of disk are free, and below %lld MiB mail is refused. Make room, or "
                   "keep records for less time",
                   left, limit);
    offer(f, "edit", "tracking-retention");
    return left >= limit && left < 2 * limit;
}

/* ---- certificates ---------------------------------------------------------------------------- */

/* Names the connectors that are left without a certificate. This goes at the beginning of the
 * finding's text, because a terminal cuts the end off. */
static const char *who_lacks_it(const struct subject *s)
{
    const json_t *connectors = json_object_get(s->file, "connectors");
    const char *first = json_string_value(json_array_get(connectors, 0));

    if (!first)
        return "";
    if (json_array_size(connectors) == 1)
        return TEXT("%s has no usable certificate for TLS: ", conf_dn_leaf(first));
    return TEXT("%s and %zu more have no usable certificate for TLS: ", conf_dn_leaf(first),
                json_array_size(connectors) - 1);
}

static bool file_needs_renewal(const struct subject *s, struct finding *f)
{
    const char *attribute = x4_json_text_or(s->file, "attribute", ""),
               *problem = x4_json_text_or(s->file, "problem", "");
    const bool is_list = strcmp(attribute, "revocation-lists") == 0;
    const bool in_use = x4_json_flag(s->file, "in-use");
    const int64_t days = certificate_days_left(s->c, s->file);
    const char *what =
        *problem ? TEXT("cannot be used: %s", problem) : certificate_ending(s->arena, days);
    const char *who = who_lacks_it(s);

    if (!what || !who || (!*problem && !certificate_is_due(attribute, days)))
        return false;
    f->alarm = !in_use || !days;
    f->level = f->alarm ? ATTENTION_STOPPED : f->level;
    f->object = TEXT("%s", x4_json_text_or(s->file, "object", ""));
    f->part = TEXT("%s", attribute);
    f->headline = TEXT("A %s of “%s” %s", is_list ? "revocation list" : "certificate",
                       conf_dn_leaf(x4_json_text_or(s->file, "object", "")),
                       *problem ? "cannot be used"
                       : days   ? "ends soon"
                                : "has ended");
    f->text = TEXT("%s%s (%s) %s. Replace the file; x400d needs no restart", who,
                   x4_json_text_or(s->file, "file", ""), attribute, what);
    offer(f, "certificates", TEXT("%s", x4_json_text_or(s->file, "file", "")));
    return true;
}

/* ---- consoles and their peers ---------------------------------------------------------------- */

static bool console_is_silent(const struct subject *s, struct finding *f)
{
    f->headline = "The console does not run";
    f->text = "x400-admin does not report to x400d. Start it, or dismiss this if you do without it";
    offer(f, "command", "systemctl status x400-admin");
    return x4_json_flag(s->console, "missed");
}

static bool certificate_ends(const struct subject *s, struct finding *f)
{
    const int64_t days = certificate_days_left(s->c, s->console);
    const char *when = certificate_ending(s->arena, days);

    if (!certificate_is_due("certificate", days) || !when)
        return false;
    f->part = TEXT("%s", x4_json_text_or(s->console, "certificate", ""));
    f->headline = TEXT("The console's certificate %s", days ? "ends soon" : when);
    f->text = TEXT("The certificate %s %s. Replace it and its key; x400-admin needs no restart",
                   x4_json_text_or(s->console, "certificate", ""), when);
    offer(f, "certificates", f->part);
    return true;
}

static bool clocks_differ(const struct subject *s, struct finding *f)
{
    const double ahead = json_number_value(json_object_get(s->peer, "ahead-s"));
    const double seconds = ahead < 0 ? -ahead : ahead, minutes = seconds / 60;
    const char *name = x4_json_text_or(s->peer, "name", "");

    f->part = TEXT("%s", name);
    f->headline = "Clocks differ";
    f->text = TEXT("The clock of %s is %.0f %s %s ours, so mail may expire early or late. Check "
                   "the time service on both machines",
                   name, minutes < 2 ? seconds : minutes, minutes < 2 ? "s" : "min",
                   ahead < 0 ? "behind" : "ahead of");
    offer(f, "command", "timedatectl status");
    return seconds > CLOCK_TOLERANCE_S;
}

/* All nodes may use the same list of peer consoles, which then names the active node as a standby
 * too. So a peer with this node's own name is skipped. */
static bool standby_missing(const struct subject *s, struct finding *f)
{
    const char *name = x4_json_text_or(s->peer, "name", ""),
               *why = x4_json_text_or(s->peer, "missing", "");

    if (!*why || !x4_json_flag(s->peer, "standby") || strcmp(name, s->c->p.node) == 0)
        return false;
    f->part = TEXT("%s", name);
    f->headline = "A standby node is missing";
    f->text = TEXT("The console of %s does not answer (%s). Check that this node could take over",
                   name, why);
    offer(f, "cluster", NULL);
    offer(f, "command", "crm_mon -1");
    return true;
}

/* ---- the table ------------------------------------------------------------------------------- */

enum scope {
    ONCE,
    QUARANTINE,
    EACH_FAULT,
    EACH_CONNECTOR,
    EACH_QUEUE,
    EACH_FLOW,
    EACH_INCIDENT,
    EACH_CONSOLE,
    EACH_PEER,
    EACH_FILE,
    EACH_GATEWAY,
    EACH_DROP,
    THIS_NODE,
    EACH_NODE
};

static const struct rule {
    const char *name;
    enum scope scope;
    enum attention_level level;
    bool alarm;
    rule_fn *holds;
} rules[] = {
    {"path", EACH_FAULT, ATTENTION_STOPPED, true, path_is_displaced},
    {"store", EACH_FAULT, ATTENTION_STOPPED, true, store_refuses},
    {"listener", EACH_FAULT, ATTENTION_STOPPED, true, does_not_listen},
    {"lost-commits", EACH_INCIDENT, ATTENTION_STOPPED, true, commits_lost},
    {"restored", EACH_INCIDENT, ATTENTION_STOPPED, true, lost_by_restore},
    {"distress", EACH_INCIDENT, ATTENTION_STOPPED, true, distress_arrived},
    {"distress", EACH_FLOW, ATTENTION_STOPPED, true, distress_is_unconfirmed},
    {"distress-waits", EACH_QUEUE, ATTENTION_STOPPED, true, distress_waits},
    {"cannot-open", EACH_QUEUE, ATTENTION_STOPPED, true, cannot_open},
    {"cannot-collect", EACH_CONNECTOR, ATTENTION_STOPPED, true, cannot_collect},
    {"aftn-alarm", EACH_GATEWAY, ATTENTION_STOPPED, true, aftn_has_alarm},
    {"gateway-stopped", EACH_GATEWAY, ATTENTION_STOPPED, true, gateway_is_stopped},
    {"gateway-blocked", EACH_GATEWAY, ATTENTION_STOPPED, true, gateway_is_blocked},
    {"folders-stopped", EACH_DROP, ATTENTION_STOPPED, true, drop_is_stopped},
    {"transfers-fail", EACH_QUEUE, ATTENTION_LATE, false, transfers_fail},
    {"late-urgent", EACH_QUEUE, ATTENTION_LATE, true, mail_is_late},
    {"late-normal", EACH_QUEUE, ATTENTION_LATE, false, mail_is_late},
    {"late-non-urgent", EACH_QUEUE, ATTENTION_LATE, false, mail_is_late},
    {"expiring", EACH_QUEUE, ATTENTION_LATE, false, expires_soon},
    {"backlog", EACH_QUEUE, ATTENTION_LATE, false, has_backlog},
    {"report-overdue", ONCE, ATTENTION_LATE, false, report_overdue},
    {"uncollected", EACH_FLOW, ATTENTION_LATE, false, is_uncollected},
    {"cannot-receive", EACH_CONNECTOR, ATTENTION_REFUSED, true, cannot_receive},
    {"agent-refused", EACH_FLOW, ATTENTION_REFUSED, false, agent_is_refused},
    {"refused", EACH_INCIDENT, ATTENTION_REFUSED, false, peer_refused},
    {"cannot-send", EACH_CONNECTOR, ATTENTION_LOOK, false, cannot_send},
    {"partner-silent", EACH_CONNECTOR, ATTENTION_LOOK, true, partner_is_silent},
    {"closed", EACH_QUEUE, ATTENTION_LOOK, false, connector_is_closed},
    {"perhaps-discarded", EACH_CONNECTOR, ATTENTION_LOOK, false, perhaps_discarded},
    {"source-address", EACH_CONNECTOR, ATTENTION_LOOK, false, calls_from_elsewhere},
    {"keep-order", EACH_CONNECTOR, ATTENTION_LOOK, false, may_lose_order},
    {"held", EACH_QUEUE, ATTENTION_LOOK, false, held_long},
    {"quarantine", QUARANTINE, ATTENTION_LOOK, false, in_quarantine},
    {"dead-letters", ONCE, ATTENTION_LOOK, false, dead_letters},
    {"gateway-loopback", EACH_GATEWAY, ATTENTION_LOOK, false, gateway_is_on_loopback},
    {"gateway-silent", EACH_GATEWAY, ATTENTION_LOOK, false, gateway_is_silent},
    {"gateway-outdated", EACH_GATEWAY, ATTENTION_LOOK, false, gateway_is_outdated},
    {"aftn-cases", EACH_GATEWAY, ATTENTION_LOOK, false, aftn_has_cases},
    {"folders", EACH_DROP, ATTENTION_LOOK, false, drop_needs_a_look},
    {"events", EACH_INCIDENT, ATTENTION_LOOK, false, not_acknowledged},
    {"backup-failed", THIS_NODE, ATTENTION_LOOK, false, backup_has_failed},
    {"source", ONCE, ATTENTION_LOOK, false, source_is_behind},
    {"no-users-stack", ONCE, ATTENTION_LOOK, false, users_have_no_stack},
    {"user-connections", THIS_NODE, ATTENTION_SOON, false, users_near_limit},
    {"password", EACH_CONNECTOR, ATTENTION_SOON, false, password_changes},
    {"disk", ONCE, ATTENTION_SOON, false, disk_fills},
    {"backup", ONCE, ATTENTION_SOON, false, backup_is_old},
    {"console-silent", EACH_CONSOLE, ATTENTION_SOON, false, console_is_silent},
    {"certificate", EACH_CONSOLE, ATTENTION_SOON, false, certificate_ends},
    {"mta-certificate", EACH_FILE, ATTENTION_SOON, false, file_needs_renewal},
    {"gateway-certificate", EACH_GATEWAY, ATTENTION_SOON, false, gateway_certificate_ends},
    {"clock", EACH_PEER, ATTENTION_SOON, false, clocks_differ},
    {"standby", EACH_PEER, ATTENTION_SOON, false, standby_missing},
    {"node-not-ready", THIS_NODE, ATTENTION_STOPPED, true, node_is_not_ready},
    {"node-behind", THIS_NODE, ATTENTION_LOOK, true, node_is_behind},
    {"node-gone", EACH_NODE, ATTENTION_LOOK, true, node_is_gone},
};

/* During a maintenance window only these rules speak of the connector. Either their mail cannot
 * wait, or the window is not their cause. */
#define DESPITE_MAINTENANCE                                                                        \
    "distress-waits|late-urgent|expiring|held|perhaps-discarded|source-address|keep-order|"        \
    "password"

static void test_rules(const struct subject *s, enum scope scope)
{
    for (size_t i = 0; i < sizeof(rules) / sizeof(*rules); i++) {
        const struct rule *r = &rules[i];
        struct finding f;

        if (r->scope != scope || (s->duty && !mta_is_home(s->duty)))
            continue;
        f = (struct finding){.rule = r->name,
                             .level = r->level,
                             .alarm = r->alarm,
                             .count = 1,
                             .duty = s->duty,
                             .urgent = scope == EACH_FAULT};
        if (scope == EACH_CONNECTOR || scope == EACH_QUEUE) {
            if (s->connector.maintenance_until_ms && words_index(DESPITE_MAINTENANCE, r->name) < 0)
                continue;
            f.object = s->queue->dn;
            f.count = s->queue->count - s->queue->held_count;
            f.urgent = s->queue->census.rank[MTA_RANK_URGENT].count > 0;
        }
        if ((scope == EACH_CONSOLE || scope == EACH_PEER) && x4_json_flag(s->console, "missed"))
            offer_to_forget(&f);
        if (r->holds(s, &f) && f.headline && f.text)
            s->found(s->ctx, &f);
    }
}

static void test_flow(void *ctx, const char *dn, enum mta_way way, struct mta_flow *flow)
{
    struct subject *s = ctx;

    s->object = flow->flow.failures ? directory_find(mta_directory(s->c->p.mta), dn) : NULL;
    if (!s->object || s->object->class_->id == CONF_CONNECTOR)
        return;
    s->name = conf_dn_leaf(dn);
    s->way = way;
    s->failing[way]++;
    s->flow = flow;
    test_rules(s, EACH_FLOW);
}

void attention_find(struct control *c, struct arena *arena, finding_fn *found, void *ctx)
{
    struct subject s = {.c = c, .arena = arena, .found = found, .ctx = ctx};
    json_t *faults = control_faults(c);
    json_t *gateways = gateways_list(c), *agents = programs_agents(c);
    json_t *consoles = programs_consoles(c);
    json_t *files = trust_files(c->p.connectors);
    json_t *nodes = c->cluster_view && mta_does_upkeep(c->p.mta) ? control_all_nodes(c) : NULL;

    s.gateways = gateways;
    s.has_faults = json_array_size(faults) > 0;
    queue_statistics_refresh(c->statistics);
    for (size_t i = 0; (s.fault = json_array_get(faults, i)) != NULL; i++)
        test_rules(&s, EACH_FAULT);
    json_decref(faults);
    for (size_t i = 0; (s.file = json_array_get(files, i)) != NULL; i++)
        test_rules(&s, EACH_FILE);
    json_decref(files);
    for (size_t i = 0; (s.console = json_array_get(consoles, i)) != NULL; i++) {
        const json_t *peers = json_object_get(s.console, "peers");

        test_rules(&s, EACH_CONSOLE);
        for (size_t k = 0; (s.peer = json_array_get(peers, k)) != NULL; k++)
            test_rules(&s, EACH_PEER);
    }
    while ((s.queue = mta_next_queue(c->p.mta, s.queue)) != NULL) {
        if (!connector_figures(s.queue, &s.connector))
            continue;
        s.duty = s.queue;
        s.name = conf_dn_leaf(s.queue->dn);
        test_rules(&s, EACH_CONNECTOR);
        if (s.queue->count)
            test_rules(&s, EACH_QUEUE);
    }
    s.duty = mta_find_queue(c->p.mta, "(quarantine)");
    test_rules(&s, QUARANTINE);
    s.duty = mta_find_queue(c->p.mta, MTA_UPKEEP_QUEUE);
    test_rules(&s, ONCE);
    mta_each_flow(c->p.mta, test_flow, &s);
    for (size_t i = 0; (s.gateway = json_array_get(gateways, i)) != NULL; i++)
        test_rules(&s, EACH_GATEWAY);
    for (size_t i = 0; (s.drop = json_array_get(agents, i)) != NULL; i++)
        test_rules(&s, EACH_DROP);
    for (s.incident = incidents_of_alerts(&s); s.incident; s.incident = s.incident->next)
        test_rules(&s, EACH_INCIDENT);
    for (size_t i = 0; (s.node = json_array_get(nodes, i)) != NULL; i++)
        test_rules(&s, EACH_NODE);
    json_decref(nodes);
    s.duty = NULL;
    test_rules(&s, THIS_NODE);
    json_decref(gateways);
    json_decref(agents);
    json_decref(consoles);
}
