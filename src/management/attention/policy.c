/* SPDX-License-Identifier: Apache-2.0 */
/* The table of all alert rules, and the only code that decides how severe a finding is. The rule
 * functions just establish facts. docs/reference/attention.md describes the policy for operators.
 */
#include "management/attention/policy.h"

#include "base/units.h"
#include "management/attention/rules/rules.h"
#include "management/common/air_traffic.h"
#include "management/common/context.h"

#include <stdlib.h>

const char *const alert_severities[] = {
    [ALERT_NOTICE] = "notice", [ALERT_WARNING] = "warning", [ALERT_CRITICAL] = "critical"};

/* The order of the rules matters in two ways. If several rules have the same name, the first that
 * applies is used. If a fault has several equally severe findings, the first provides the headline,
 * so causes are listed before their symptoms. */
const struct rule policy_rules[] = {
    /* clang-format off */
    /* The server */
    {"path", EACH_FAULT, path_is_displaced,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"inquiry", EACH_FAULT, is_inquiry,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"store", EACH_FAULT, store_refuses,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"store-damaged", THIS_NODE, database_is_damaged,
        ALERT_CRITICAL, AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_STOPPED},
    {"content-damaged", EACH_FAULT, content_is_damaged,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"listener", EACH_FAULT, does_not_listen,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"listen-address", THIS_NODE, stack_lacks_all_addresses,
        ALERT_CRITICAL, AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"listen-address", THIS_NODE, stack_lacks_address,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"listen-address", EACH_GATEWAY, gateway_lacks_address,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"listen-address", EACH_CONSOLE, console_lacks_address,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"mta-certificate", EACH_FILE, file_is_invalid,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"mta-certificate", EACH_FILE, file_needs_renewal,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"clock-jump", THIS_NODE, clock_has_jumped,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"clock-jump", THIS_NODE, clock_shows_downtime,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"database-clock", THIS_NODE, database_clock_differs,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"database-standby", ONCE, database_standby_is_unusable,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"disk", ONCE, disk_fills,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"backup-failed", THIS_NODE, backup_has_failed,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK},
    {"backup", ONCE, backup_is_old,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_SOON},
    {"standby-copy", ONCE, standby_copy_is_overdue,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK},
    {"source", ONCE, source_is_behind,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK},
    {"no-users-stack", ONCE, users_have_no_stack,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"aftn-archive", ONCE, centre_has_no_archive,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"user-connections", THIS_NODE, users_near_limit,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_SOON},

    /* Distress, and mail that may be lost */
    {"distress", EACH_INCIDENT, distress_arrived,
        ALERT_CRITICAL, AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_STOPPED},
    {"distress", EACH_FLOW, distress_is_unconfirmed,
        ALERT_CRITICAL, AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_STOPPED},
    {"distress-waits", RULE_HOLDS, distress_held_by_rule,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"distress-waits", EACH_QUEUE, distress_waits,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED,
        DESPITE_MAINTENANCE},
    {"lost-commits", EACH_INCIDENT, commits_lost,
        ALERT_CRITICAL, AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_STOPPED},
    {"restored", EACH_INCIDENT, lost_by_restore,
        ALERT_CRITICAL, AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_STOPPED},
    {"report-overdue", ONCE, report_overdue,
        ALERT_WARNING,  AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_LATE},
    {"quarantine", QUARANTINE, in_quarantine,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, COUNTS_MAIL},
    {"dead-letters", ONCE, dead_letters,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, COUNTS_MAIL},

    /* Gateways and drop folders */
    {"gateway-stopped", EACH_GATEWAY_FAULT, gateway_is_stopped,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"gateway-blocked", EACH_GATEWAY_FAULT, gateway_is_blocked,
        ALERT_CRITICAL, AFTER_GRACE, BY_SUCCESS,   UNDIRECTED, ATTENTION_STOPPED,
        .word = "retrying"},
    {"aftn-alarm", EACH_GATEWAY, aftn_has_alarm,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"aftn-cases", EACH_GATEWAY, aftn_holds_distress,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"aftn-cases", EACH_GATEWAY, aftn_has_cases,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"gateway-certificate", EACH_GATEWAY, gateway_certificate_expired,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"gateway-certificate", EACH_GATEWAY, gateway_certificate_is_due,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"gateway-loopback", EACH_GATEWAY, gateway_is_on_loopback,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"gateway-silent", EACH_GATEWAY_FAULT, gateway_is_silent,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"swim-address-kinds", EACH_GATEWAY, swim_lacks_address_kinds,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"swim-standby", EACH_GATEWAY, swim_uses_standby,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"second-copy", EACH_COPY, service_has_copy,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"folders-stopped", EACH_DROP, drop_is_silent,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_STOPPED},
    {"folders-stopped", EACH_DROP_FAULT, drop_is_stopped,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_STOPPED},
    {"folders", EACH_DROP_FAULT, drop_has_warning,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},

    /* Outbound mail */
    {"cannot-open", EACH_QUEUE, cannot_open,
        ALERT_CRITICAL, AFTER_GRACE, BY_SUCCESS,   OUTBOUND,   ATTENTION_STOPPED},
    {"cannot-collect", EACH_CONNECTOR, cannot_collect,
        ALERT_CRITICAL, AFTER_GRACE, BY_SUCCESS,   OUTBOUND,   ATTENTION_STOPPED,
        AFFECTS_INBOUND, "retrying"},
    {"transfers-fail", EACH_QUEUE, all_transfers_fail,
        ALERT_CRITICAL, AFTER_GRACE, BY_SUCCESS,   OUTBOUND,   ATTENTION_STOPPED},
    {"transfers-fail", EACH_QUEUE, some_transfers_fail,
        ALERT_WARNING,  AFTER_GRACE, BY_SUCCESS,   OUTBOUND,   ATTENTION_LATE, .word = "failing"},
    {"cannot-send", EACH_CONNECTOR, cannot_send,
        ALERT_WARNING,  AFTER_GRACE, BY_SUCCESS,   OUTBOUND,   ATTENTION_LOOK, .word = "failing"},
    {"closed", EACH_QUEUE, is_out_of_schedule,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LOOK},
    {"closed", EACH_QUEUE, connector_is_closed,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, OUTBOUND,   ATTENTION_LOOK},
    {"cannot-send", EACH_CONNECTOR, is_paused_after_failure,
        ALERT_NOTICE,   AT_ONCE,     BY_SUCCESS,   OUTBOUND,   ATTENTION_LOOK, DESPITE_MAINTENANCE},
    {"late-urgent", EACH_QUEUE, mail_is_late,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE,
        SOUNDS | DESPITE_MAINTENANCE, .word = "late"},
    {"late-normal", EACH_QUEUE, mail_is_late,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE, .word = "late"},
    {"late-non-urgent", EACH_QUEUE, mail_is_late,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE, .word = "late"},
    {"expiring", EACH_QUEUE, expires_soon,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE, DESPITE_MAINTENANCE,
        .word = "late"},
    {"backlog", EACH_QUEUE, has_backlog,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, OUTBOUND,   ATTENTION_LATE, .word = "late"},
    {"overtaken", EACH_INCIDENT, message_overtaken,
        ALERT_WARNING,  AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_LOOK, DESPITE_MAINTENANCE},
    {"held", RULE_HOLDS, held_long_by_rule,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, COUNTS_MAIL},
    {"held", EACH_QUEUE, held_long,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK,
        COUNTS_MAIL | DESPITE_MAINTENANCE},

    /* Inbound mail and mailboxes */
    {"cannot-receive", EACH_CONNECTOR, awaits_partner_retry,
        ALERT_NOTICE,   AT_ONCE,     BY_SUCCESS,   INBOUND,    ATTENTION_LOOK,
        .word = "awaiting retry"},
    {"cannot-receive", EACH_CONNECTOR, cannot_receive,
        ALERT_WARNING,  AFTER_GRACE, BY_SUCCESS,   INBOUND,    ATTENTION_REFUSED,
        SOUNDS | STOPS_MAIL, "refused"},
    {"cannot-receive", EACH_CONNECTOR, connects_without_mail,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   INBOUND,    ATTENTION_REFUSED,
        STOPS_MAIL, "failing"},
    {"partner-silent", EACH_CONNECTOR, partner_is_silent,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   INBOUND,    ATTENTION_LOOK,
        SOUNDS | OUTLASTS_CAUSE, "silent"},
    {"agent-refused", EACH_FLOW, agent_is_refused,
        ALERT_WARNING,  IF_REPEATED, BY_SUCCESS,   INBOUND,    ATTENTION_REFUSED},
    {"uncollected", EACH_FLOW, mailbox_is_full,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE},
    {"uncollected", EACH_FLOW, is_uncollected,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, OUTBOUND,   ATTENTION_LATE, OUTLASTS_CAUSE},
    {"quota", ONCE, mailboxes_fill,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},

    /* Bounces. A partner's bounces count as a separate fault, so that they cannot hide a failed
     * connection. */
    {"bounces-in", EACH_CONNECTOR, inbound_mail_bounces,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK,
        DESPITE_MAINTENANCE | STOPS_MAIL | AFFECTS_INBOUND, "bouncing"},
    {"bounces-out", EACH_CONNECTOR, outbound_mail_bounces,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK,
        DESPITE_MAINTENANCE | STOPS_MAIL, "bouncing"},
    {"bounces-mailbox", EACH_FLOW, mailbox_bounces,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   OUTBOUND,   ATTENTION_LOOK},
    {"rule-copies", EACH_FLOW, rule_copies_fail,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK},
    {"mail-loop", EACH_INCIDENT, mail_has_looped,
        ALERT_WARNING,  AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_LOOK, DESPITE_MAINTENANCE},
    {"no-route", EACH_UNROUTED, has_no_route,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},

    /* Connector settings */
    {"source-address", EACH_CONNECTOR, uses_other_source_address,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, DESPITE_MAINTENANCE},
    {"source-varies", ONCE, source_address_varies,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"password", EACH_CONNECTOR, uses_new_password,
        ALERT_NOTICE,   AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON, DESPITE_MAINTENANCE},
    {"password", EACH_CONNECTOR, old_password_expires,
        ALERT_WARNING,  AT_ONCE,     BY_SUCCESS,   UNDIRECTED, ATTENTION_SOON, DESPITE_MAINTENANCE},

    /* Nodes, consoles and the mail API */
    {"node-not-ready", THIS_NODE, no_node_is_ready,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"node-not-ready", THIS_NODE, node_is_drained,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"node-not-ready", THIS_NODE, node_is_not_ready,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"node-behind", THIS_NODE, node_is_behind,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"node-gone", EACH_NODE, node_is_gone,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"host-missing", EACH_MISSING_HOST, host_is_missing,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"crashed", EACH_CRASH, node_has_crashed,
        ALERT_WARNING,  AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_LOOK},
    {"virtual-address", ONCE, address_is_misplaced,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_LOOK, SOUNDS},
    {"node-name", THIS_NODE, node_has_namesake,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_LOOK},
    {"console-silent", EACH_CONSOLE, console_is_silent,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"certificate", EACH_CONSOLE, console_certificate_expired,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"certificate", EACH_CONSOLE, console_certificate_is_due,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"token", EACH_TOKEN, token_has_expired,
        ALERT_CRITICAL, AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_STOPPED},
    {"token", EACH_TOKEN, token_is_due,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"clock", EACH_PEER, clocks_differ,
        ALERT_WARNING,  AT_ONCE,     BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"standby", EACH_PEER, standby_missing,
        ALERT_WARNING,  AFTER_GRACE, BY_CONDITION, UNDIRECTED, ATTENTION_SOON},
    {"notifications", THIS_NODE, notifications_fail,
        ALERT_WARNING,  AFTER_GRACE, BY_SUCCESS,   UNDIRECTED, ATTENTION_LOOK, SOUNDS},

    /* Any client can cause a warning event, so events alone are only notices. */
    {"refused", EACH_INCIDENT, peer_refused,
        ALERT_NOTICE,   AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_REFUSED},
    {"events", EACH_INCIDENT, not_acknowledged,
        ALERT_NOTICE,   AT_ONCE,     BY_ACK,       UNDIRECTED, ATTENTION_LOOK},
    {NULL},
    /* clang-format on */
};

int64_t policy_grace_ms(const struct control *c)
{
    return conf_int(mta_server(c->p.mta), "alert-grace") * MINUTE_MS;
}

static bool has_late_mail(const struct mta_queue *queue)
{
    for (int rank = 0; rank < MTA_RANKS; rank++) {
        if (queue->census.rank[rank].late)
            return true;
    }
    return false;
}

bool policy_is_air_traffic(const struct control *c, const char *dn)
{
    const struct directory *directory = mta_directory(c->p.mta);

    return control_is_air_traffic(directory, directory_find(directory, dn));
}

static int64_t grace_for(const struct control *c, const struct finding *f)
{
    if (f->needs_operator)
        return 0;
    if (f->queue && (has_late_mail(f->queue) || policy_is_air_traffic(c, f->queue->dn)))
        return 0;
    return policy_grace_ms(c);
}

/* Returns how long the failure is known to have lasted. No attempts are made during planned
 * downtime, so that time counts only if another attempt fails afterwards. */
static int64_t known_duration(const struct finding *f, int64_t now_ms)
{
    const int64_t attempted_ms = f->failed_ms ? f->failed_ms - f->since_ms : 0;
    const int64_t sendable_ms = f->queue ? f->queue->census.sendable_since_ms : 0;

    if (f->rule->grace == IF_REPEATED)
        return f->count >= FLOW_FAILURES ? attempted_ms : 0;
    if (sendable_ms <= f->since_ms)
        return llabs(now_ms - f->since_ms); /* Setting the clock back must not hide a failure. */
    if (attempted_ms > now_ms - sendable_ms)
        return attempted_ms;
    return now_ms - sendable_ms;
}

static void apply_grace(const struct control *c, struct finding *f, int64_t lasted_ms)
{
    const int64_t now_ms = mta_wall(c->p.mta);
    const int64_t grace_ms = grace_for(c, f);
    const bool is_waiting = f->queue && f->queue->census.sendable_since_ms > now_ms;

    f->severity = alert_severity_after_grace(f->rule->severity, lasted_ms, grace_ms);
    if (f->severity != f->rule->severity && f->rule->grace != IF_REPEATED && !is_waiting)
        f->escalates_ms = now_ms + grace_ms - lasted_ms;
}

void policy_apply(const struct control *c, struct finding *f, struct policy_history *history)
{
    const int64_t now_ms = mta_wall(c->p.mta);
    /* When a cause such as a full disk has been fixed, the partner needs time to retry. */
    const bool failed_due_to_cause = f->failed_ms && f->failed_ms <= history->caused_ms;
    const bool is_only_symptom =
        (f->rule->flags & OUTLASTS_CAUSE) && history->caused_ms && !history->is_independent;

    f->severity = f->rule->severity;
    if (f->is_in_maintenance) {
        f->severity = ALERT_NOTICE;
        f->state = "planned";
        history->has_escalated = false;
    } else if (failed_due_to_cause || is_only_symptom) {
        apply_grace(c, f, now_ms - history->caused_ms);
    } else if (f->rule->grace != AT_ONCE && !history->has_escalated) {
        apply_grace(c, f, known_duration(f, now_ms));
        history->has_escalated = f->severity != ALERT_NOTICE;
    }
    /* Existing monitors treat the level "stopped" as critical, and "late" as a warning. */
    f->level = f->severity == f->rule->severity ? f->rule->level : ATTENTION_LOOK;
}

bool policy_sounds_alarm(const struct finding *f)
{
    if (f->severity == ALERT_CRITICAL)
        return true;
    return f->severity == ALERT_WARNING && (f->rule->flags & SOUNDS);
}
