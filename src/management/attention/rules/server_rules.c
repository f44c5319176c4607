/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about the server itself: its store, listeners, certificates and consoles. */
#include "base/duration.h"
#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/certificates.h"
#include "management/common/context.h"
#include "management/mailbox/dead_letters.h"
#include "management/monitor/monitor.h"
#include "management/tracking/overdue_reports.h"
#include "mta/accept/inbound.h"
#include "store/database.h"
#include "store/inspect.h"
#include "store/space.h"

#include <stdlib.h>

enum {
    CLOCK_TOLERANCE_S = 30,
    AMPLE_DISK_MIB = 50 * 1024,  /* A tenth of a huge disk would last for months. */
    DISK_RESOLVED_PERCENT = 120, /* of the warning's limit, so that the alert does not flap */
};

/* ---- the MTA --------------------------------------------------------------------------------- */

static bool commits_await_standby(const struct subject *s)
{
    return store_has_condition(control_store(s->c), DATABASE_AWAITS_STANDBY, NULL, 0);
}

static bool is_inquiry_fault(const struct subject *s)
{
    return x4_json_text_is(s->fault, "part", "inquiry");
}

/* The alert is critical because an inquiry on the production store stops the site's mail. */
bool is_inquiry(const struct subject *s, struct finding *f)
{
    if (!is_inquiry_fault(s))
        return false;
    f->headline = "x400d is in inquiry mode";
    f->text = TEXT("The store %s is only read. If it is a copy, no action is needed. If it is the "
                   "production store, restart x400d without --inquiry",
                   x4_json_text_or(s->fault, "object", ""));
    return true;
}

bool store_refuses(const struct subject *s, struct finding *f)
{
    const char *text = x4_json_text_or(s->fault, "text", "");

    if (!x4_json_text_is(s->fault, "kind", "store") || is_inquiry_fault(s))
        return false;
    f->part = TEXT("%s", x4_json_text_or(s->fault, "part", ""));
    if (!x4_json_text(s->fault, "part"))
        f->fault = STORE_FAULT;
    f->headline = "The store cannot accept mail";
    f->text = TEXT("Store %s: %s", x4_json_text_or(s->fault, "object", ""), text);
    if (f->text && commits_await_standby(s)) {
        f->text = TEXT("%s. To continue without the standby, make sure that it has not been "
                       "promoted, then clear synchronous_standby_names on the primary",
                       f->text);
        offer(f, "command",
              "sudo -u postgres psql -c \"ALTER SYSTEM SET synchronous_standby_names = ''\" "
              "-c 'SELECT pg_reload_conf()'");
    }
    offer(f, "command", "journalctl -u x400d -n 50; df -h");
    offer(f, "events", "severity:error since:-1h");
    return true;
}

bool database_standby_is_unusable(const struct subject *s, struct finding *f)
{
    struct store *store = control_store(s->c);
    char detail[CONTROL_TEXT];

    if (commits_await_standby(s))
        f->causes[0] = STORE_FAULT;
    offer(f, "command", "sudo -u postgres psql -xc 'TABLE pg_stat_replication'");
    if (store_has_condition(store, DATABASE_STANDBY_GONE, detail, sizeof(detail))) {
        f->headline = "A database standby is missing";
        f->text = TEXT("A standby of the database is missing (%s). If it was promoted, rebuild "
                       "the old primary as a standby. Otherwise start or rebuild it, or dismiss "
                       "this alert if it was removed on purpose",
                       detail);
        offer(f, "dismiss", NULL);
        return true;
    }
    if (store_has_condition(store, DATABASE_STANDBY_STRANDED, detail, sizeof(detail))) {
        f->headline = "A database standby is not streaming";
        f->text = TEXT("The database standby %s is connected, but receives nothing. Do not promote "
                       "it. If it is a former primary, or its log reports a timeline that has "
                       "forked, it can never follow: rebuild it with pg_basebackup",
                       detail);
        return true;
    }
    if (!store_has_condition(store, DATABASE_STANDBY_BEHIND, detail, sizeof(detail)))
        return false;
    f->headline = "A database standby is behind";
    f->text = TEXT("The database standby %s. Promoting it now could lose mail. Check that server "
                   "and the network",
                   detail);
    return true;
}

bool content_is_damaged(const struct subject *s, struct finding *f)
{
    if (!x4_json_text_is(s->fault, "kind", "content"))
        return false;
    f->fault = DAMAGE_FAULT;
    f->headline = "Stored messages are damaged";
    f->text = TEXT("Store %s %s", x4_json_text_or(s->fault, "object", ""),
                   x4_json_text_or(s->fault, "text", ""));
    offer(f, "events", "number:20101");
    return true;
}

bool path_is_displaced(const struct subject *s, struct finding *f)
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

bool does_not_listen(const struct subject *s, struct finding *f)
{
    if (strcmp(x4_json_text_or(s->fault, "kind", ""), "listener") != 0)
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->fault, "object", ""));
    f->part = TEXT("%s", x4_json_text_or(s->fault, "part", ""));
    f->headline = control_is_user_listener_fault(s->c, s->fault) ? "Users cannot connect"
                                                                 : "Partners cannot connect";
    f->text = TEXT("Stack %s %s", conf_dn_leaf(x4_json_text_or(s->fault, "object", "")),
                   x4_json_text_or(s->fault, "text", ""));
    offer(f, "edit", "local-addresses");
    offer(f, "command", "ip -brief address; ss -ltnp");
    return true;
}

bool users_have_no_stack(const struct subject *s, struct finding *f)
{
    const struct directory *directory = mta_directory(s->c->p.mta);
    const struct conf_object *stack = NULL;

    f->count = connectors_count_users(s->c->p.connectors).mailboxes;
    while (f->count) {
        stack = directory_next(directory, CONF_STACK, stack);
        if (!stack)
            break;
        if (conf_serves_users(stack))
            return false;
    }
    f->headline = "Users cannot connect";
    f->text = TEXT("%zu %s user agents, but no stack accepts user connections", f->count,
                   f->count == 1 ? "mailbox allows" : "mailboxes allow");
    offer(f, "command", "x400ctl user listen");
    return f->count > 0;
}

/* A site can have address tables before its archive is enabled. The rule does not apply if
 * archive is explicitly false, because the operator was warned when setting it. */
bool centre_has_no_archive(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    const bool is_decided = json_object_get(server->json, "archive") != NULL;

    if (is_decided || !conf_aftn_is_centre(mta_directory(s->c->p.mta), server))
        return false;
    f->headline = "Archiving is disabled";
    f->text = "This site has AFTN address tables, but keeps no copies of its messages. "
              "ICAO Doc 9880 requires them to be kept for 30 days";
    offer(f, "command", TEXT("x400ctl set '%s' archive=true", server->dn));
    return true;
}

bool users_near_limit(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    const long long limit = conf_int(server, "max-user-connections");
    const long long bound = connectors_count_users(s->c->p.connectors).bound;

    f->object = server->dn;
    f->headline = "User connections are near their limit";
    f->text = TEXT("User agents are using %lld of %lld connections on node %s", bound, limit,
                   s->c->p.node);
    offer(f, "edit", "max-user-connections");
    return bound * 10 >= limit * 9;
}

bool report_overdue(const struct subject *s, struct finding *f)
{
    const struct overdue_reports overdue = overdue_reports(s->c->reports);
    const char *partners = overdue.partners > 1 ? TEXT(" to %zu partners", overdue.partners) : "";
    char age[DURATION_TEXT];

    if (!overdue.count || !partners)
        return false;
    f->count = overdue.count;
    f->since_ms = overdue.since_ms;
    f->newest = overdue.newest_partner_ms; /* Notify again when another partner is affected. */
    f->headline = "Reports are overdue";
    f->text =
        TEXT("No report yet for %zu message%s%s. The oldest is %s, sent via “%s” and overdue by %s",
             f->count, plural(f->count), partners, overdue.oldest, conf_dn_leaf(overdue.connector),
             duration_text(mta_wall(s->c->p.mta) - f->since_ms, age));
    offer(f, "track", "overdue:yes");
    offer(f, "dismiss", NULL);
    return true;
}

bool in_quarantine(const struct subject *s, struct finding *f)
{
    f->count = mta_quarantine_count(s->c->p.mta);
    if (!f->count)
        return false;
    f->headline = "Mail is in quarantine";
    f->text = TEXT("%zu unreadable or spoofed message%s in quarantine, oldest %s", f->count,
                   plural(f->count), age_text(s, mta_queue_oldest(s->duty)));
    offer(f, "queue", "kind:quarantine");
    return true;
}

bool dead_letters(const struct subject *s, struct finding *f)
{
    f->count = dead_letters_count(s->c->dead_letters);
    if (!f->count)
        return false;
    f->object = TEXT("%s", conf_str(mta_server(s->c->p.mta), "dead-letter-mailbox"));
    f->headline = "The dead-letter mailbox contains mail";
    f->text = TEXT("%zu%s dead letter%s, oldest %s", f->count,
                   f->count == DEAD_LETTERS_MAX ? " or more" : "", plural(f->count),
                   age_text(s, dead_letters_oldest_ms(s->c->dead_letters)));
    offer(f, "mailbox", NULL);
    return true;
}

static int64_t disk_alarm_mib(const struct conf_object *server, int64_t capacity_mib)
{
    const int64_t share_mib = capacity_mib * conf_int(server, "disk-alarm") / 100;

    if (conf_is_set(server, "disk-alarm"))
        return share_mib;
    /* Tests and demos must not depend on how full the developer's disk is. */
    if (getenv("X400_IGNORE_DISK_SIZE"))
        return 0;
    return share_mib < AMPLE_DISK_MIB ? share_mib : AMPLE_DISK_MIB;
}

bool disk_fills(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    struct store *store = control_store(s->c);
    const long long free_mib = store_free_space(store) / MIB;
    const long long minimum_mib = conf_int(server, "minimum-free-disk");
    const long long alarm_mib = disk_alarm_mib(server, store_capacity(store) / MIB);
    const long long required_mib = store_required_space(store, minimum_mib * MIB) / MIB;
    const long long stranded_mib = store_stranded_space(store) / MIB;
    const long long least_mib = required_mib + minimum_mib;
    const long long warning_mib = alarm_mib > least_mib ? alarm_mib : least_mib;
    const long long resolved_mib = warning_mib * DISK_RESOLVED_PERCENT / 100;
    const bool is_database = s->c->cluster_view != NULL;

    if (free_mib >= resolved_mib)
        return false;
    f->is_recovering = free_mib >= warning_mib;
    /* A full disk has its own alert, but must not resolve this warning. */
    if (free_mib < mta_required_space(s->c->p.mta) / MIB) {
        f->is_explained = true;
        f->causes[0] = STORE_FAULT;
    }
    f->object = TEXT("%s", server->dn);
    f->fault = DISK_FAULT;
    f->headline = is_database ? "The database is filling up" : "The disk is filling up";
    f->text = TEXT("%lld MiB left; new mail is refused below %lld MiB. %s, or reduce "
                   "tracking-retention, until %lld MiB are free",
                   free_mib, required_mib, is_database ? "Raise database-limit" : "Free some space",
                   resolved_mib);
    if (stranded_mib > 0)
        f->text =
            TEXT("%lld MiB left. The store's files contain %lld MiB of free space, which this "
                 "file system cannot take back while x400d runs. Stop x400d and run x400d "
                 "--compact, or free other space, until %lld MiB are free",
                 free_mib, stranded_mib, resolved_mib);
    offer(f, "edit", "tracking-retention");
    offer(f, "edit", "disk-alarm");
    return true;
}

/* ---- certificates ---------------------------------------------------------------------------- */

/* Names the connectors that are left without a certificate. This goes at the beginning of the
 * finding's text, because a terminal cuts the end off. */
static const char *describe_affected_connectors(const struct subject *s)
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

bool file_needs_renewal(const struct subject *s, struct finding *f)
{
    const char *attribute = x4_json_text_or(s->file, "attribute", "");
    const char *problem = x4_json_text_or(s->file, "problem", "");
    const bool is_list = strcmp(attribute, "revocation-lists") == 0;
    const int64_t days = certificate_days_left(s->c, s->file);
    const char *what =
        *problem ? TEXT("cannot be used: %s", problem) : certificate_expiry_text(s->arena, days);
    const char *who = describe_affected_connectors(s);
    const char *expiry = days ? "expires soon" : "has expired";

    if (!what || !who)
        return false;
    if (!*problem && !certificate_is_due(s->c, s->file))
        return false;

    f->object = TEXT("%s", x4_json_text_or(s->file, "object", ""));
    f->part = TEXT("%s", attribute);
    f->file = TEXT("%s", x4_json_text_or(s->file, "file", ""));
    f->headline = TEXT("A %s of “%s” %s", is_list ? "revocation list" : "certificate",
                       conf_dn_leaf(x4_json_text_or(s->file, "object", "")),
                       *problem ? "cannot be used" : expiry);
    f->text = TEXT("%s%s (%s) %s. Replace the file; no restart is required", who,
                   x4_json_text_or(s->file, "file", ""), attribute, what);
    offer(f, "certificates", f->file);
    return true;
}

static const char *certificate_fault(const struct subject *s, const char *dn)
{
    return TEXT("certificates %s", dn);
}

const char *certificate_fault_of_connector(const struct subject *s, const char *dn)
{
    const struct directory *directory = mta_directory(s->c->p.mta);
    const struct conf_object *connector = dn ? directory_find(directory, dn) : NULL, *stack;

    if (!connector || !conf_attribute_find(connector->class_, "tls") ||
        !conf_enum(connector, "tls"))
        return NULL;
    stack = directory_follow(directory, connector, "stack");
    return stack ? certificate_fault(s, stack->dn) : NULL;
}

bool file_is_invalid(const struct subject *s, struct finding *f)
{
    const bool is_valid =
        x4_json_flag(s->file, "in-use") && certificate_days_left(s->c, s->file) > 0;

    f->cause_key = certificate_fault(s, x4_json_text_or(s->file, "object", ""));
    f->fault = TEXT("certificate file %s", x4_json_text_or(s->file, "file", ""));
    return !is_valid && file_needs_renewal(s, f);
}

/* ---- consoles and their peers ---------------------------------------------------------------- */

bool console_is_silent(const struct subject *s, struct finding *f)
{
    f->cause_key = MAIL_API_FAULT;
    f->headline = "The console is not running";
    f->text = "x400-admin is not reporting to x400d. Start it, or dismiss this alert if you do not "
              "use the console";
    offer(f, "command", "systemctl status x400-admin");
    return x4_json_flag(s->console, "missed");
}

/* A report without a list of files has only the time of expiry, at its top level. */
static const json_t *console_certificate(const struct subject *s)
{
    JSON_FOR(file, json_object_get(s->console, "files")) {
        if (x4_json_text_is(file, "attribute", "certificate"))
            return file;
    }
    return s->console;
}

bool console_certificate_is_due(const struct subject *s, struct finding *f)
{
    const int64_t days = certificate_days_left(s->c, console_certificate(s));
    const char *when = certificate_expiry_text(s->arena, days);

    if (!certificate_is_due(s->c, console_certificate(s)) || !when)
        return false;
    f->part = f->file = TEXT("%s", x4_json_text_or(s->console, "certificate", ""));
    f->headline = TEXT("The console's certificate %s", days ? "expires soon" : when);
    f->text = TEXT("The certificate %s %s. Browsers and the applications of the mail API reject an "
                   "expired certificate. Replace it and its key; no restart is required",
                   x4_json_text_or(s->console, "certificate", ""), when);
    offer(f, "certificates", f->part);
    return true;
}

bool console_certificate_expired(const struct subject *s, struct finding *f)
{
    f->cause_key = MAIL_API_FAULT;
    return certificate_days_left(s->c, console_certificate(s)) == 0 &&
           console_certificate_is_due(s, f);
}

bool clocks_differ(const struct subject *s, struct finding *f)
{
    const double ahead = json_number_value(json_object_get(s->peer, "ahead-s"));
    const double seconds = ahead < 0 ? -ahead : ahead;
    const double minutes = seconds / 60;
    const bool in_seconds = minutes < 2;
    const double amount = in_seconds ? seconds : minutes;
    const char *unit = in_seconds ? "s" : "min";
    const char *relation = ahead < 0 ? "behind" : "ahead of";
    const char *name = x4_json_text_or(s->peer, "name", "");

    f->part = TEXT("%s", name);
    f->headline = "Clocks are out of sync";
    f->text = TEXT("The clock of %s is %.0f %s %s ours, so mail may expire early or late. Check "
                   "the time service on both hosts",
                   name, amount, unit, relation);
    offer(f, "command", "timedatectl status");
    return seconds > CLOCK_TOLERANCE_S;
}

/* All nodes may use the same list of peer consoles, which then names the active node as a standby
 * too. So a peer with this node's own name is skipped. */
bool standby_missing(const struct subject *s, struct finding *f)
{
    const char *name = x4_json_text_or(s->peer, "name", "");
    const char *why = x4_json_text_or(s->peer, "missing", "");

    if (!*why || !x4_json_flag(s->peer, "standby") || strcmp(name, s->c->p.node) == 0)
        return false;
    f->part = TEXT("%s", name);
    f->headline = "A standby node is unreachable";
    f->text = TEXT("The web console of %s is not responding (%s). Check that the standby node is "
                   "able to take over",
                   name, why);
    offer(f, "cluster", NULL);
    offer(f, "command", "crm_mon -1");
    return true;
}
