/* SPDX-License-Identifier: Apache-2.0 */
/* Types and helpers shared by the alert rules. A rule function checks a condition, describes the
 * fault and suggests fixes. Its entry in policy.c determines the severity. */
#pragma once

#include "base/service_fault.h"
#include "base/units.h"
#include "management/attention/policy.h"
#include "management/events/alerts.h"

/* attention_find() runs all rules, and calls this callback for each finding. Texts are allocated in
 * the arena. */
typedef void finding_fn(void *ctx, const struct finding *finding);
void attention_find(struct control *c, struct arena *arena, finding_fn *found, void *ctx);
/* Runs only the rules about gateways, whichever node reports their alerts. */
void attention_find_of_gateways(struct control *c, finding_fn *found, void *ctx);

/* One failure, with the groups of unacknowledged events that it caused. */
struct incident {
    struct incident *next;
    const struct control_alert *alerts; /* event groups, with the most specific first */
    size_t count;
};

/* The input of a rule. The comments name the scope (enum scope) in which each member is set. */
struct subject {
    struct control *c;
    struct arena *arena;
    finding_fn *found;
    void *ctx;
    bool has_faults;        /* every scope: this node's store or a listener has a fault */
    bool has_unusable_file; /* EACH_INCIDENT: this node has an unusable certificate file */
    const json_t *fault;    /* EACH_FAULT: one entry from control_faults() */
    /* EACH_CONNECTOR, EACH_QUEUE: the connector's queue. EACH_QUEUE skips empty queues. */
    const struct mta_queue *queue;
    const struct mta_queue *duty;
    const char *name;
    struct connector_figures connector;
    const struct incident *incident;    /* EACH_INCIDENT: the related groups of events */
    const json_t *console;              /* EACH_CONSOLE: the console's last status report */
    const json_t *peer;                 /* EACH_PEER: one of the console's peer consoles */
    const json_t *token;                /* EACH_TOKEN: a value of the API type Token */
    const json_t *file;                 /* EACH_FILE: a value of the API type CertificateFile */
    const json_t *gateways;             /* every scope: the list of all gateways */
    const json_t *gateway;              /* EACH_GATEWAY: a value of the API type Gateway */
    struct service_fault gateway_fault; /* EACH_GATEWAY_FAULT: one fault of `gateway` */
    const json_t *drop;                 /* EACH_DROP: the last report of an x400drop */
    const json_t *drops;                /* every scope: the list of these reports */
    const json_t *drop_fault;           /* EACH_DROP_FAULT: a ServiceFault of `drop` */
    const json_t *copy;                 /* EACH_COPY: an element of programs_copies() */
    const json_t *node;                 /* EACH_NODE: a value of the API type ClusterNode */
    const json_t *failure;       /* EACH_CRASH, EACH_MISSING_HOST, EACH_UNROUTED: entry `name` */
    const struct mta_flow *flow; /* EACH_FLOW: a failing flow that is not a connector's */
    const struct conf_object *object;
    enum mta_way way;
    size_t failing[MTA_WAYS]; /* EACH_FLOW: number of failing flows visited so far, by kind */
};

#define TEXT(...) arena_printf(s->arena, __VA_ARGS__)

/* The minimum age at which a finding gets is_aftermath. By then the outage that caused it has been
 * detected, and even a short outage has been notified. */
enum { AFTERMATH_MS = MINUTE_MS };

/* Values for finding.fault and finding.causes */
#define STORE_FAULT  "store space"
#define DISK_FAULT   "store disk low"
#define DAMAGE_FAULT "store damage"
#define BACKUP_FAULT "backups"
/* The cause key of a web console that is stopped, or whose certificate has expired */
#define MAIL_API_FAULT "mail API"
/* Returns the fault key that an invalid certificate of the connector's stack would have, or NULL if
 * dn is NULL or the connector does not use TLS. */
const char *certificate_fault_of_connector(const struct subject *s, const char *dn);
/* Likewise for a host that has none of the addresses of the connector's stack. */
const char *address_fault_of_connector(const struct subject *s, const char *dn);
/* Returns the key that groups all findings about one object and direction. Returns NULL if there is
 * no DN or no direction. */
const char *fault_key(const struct subject *s, const char *dn, enum direction direction);

static inline void offer(struct finding *f, const char *action, const char *with)
{
    for (size_t i = 0; i < ATTENTION_OFFERS; i++) {
        if (!f->offers[i].action) {
            f->offers[i] = (struct finding_offer){action, with};
            return;
        }
    }
}

static inline void offer_to_dismiss_program(struct finding *f)
{
    f->is_of_silent_program = true;
    offer(f, "dismiss", NULL);
}

static inline const char *plural(size_t count)
{
    return count == 1 ? "" : "s";
}

/* Returns a filter that selects this connector, with further terms. */
const char *connector_filter(const struct subject *s, const char *connector, const char *more);
/* Returns "Mail to Paris is late" for a connector named "to Paris", and otherwise "Mail for NAME is
 * late". */
const char *mail_headline(const struct subject *s, const char *mail, const char *state);
/* Returns "Mail to Paris is stopped", unless a backup route carries the new mail. */
const char *outage_headline(const struct subject *s);
/* Returns the time elapsed since since_ms as text, such as "19 min". */
const char *age_text(const struct subject *s, int64_t since_ms);
/* Returns true if the connector's last outbound connection failed. */
bool connections_fail(const struct subject *s);
/* Returns true if the connector is outside its scheduled hours, and no attempt to send the queued
 * mail has failed yet. */
bool awaits_first_attempt(const struct subject *s);
/* Fills in the members of the finding that the policy needs for failed outbound connections. */
void describe_retries(const struct subject *s, struct finding *f);
/* Copies the reason for the connector's failure, and appends the fix if one is known. */
const char *with_fix(const struct subject *s, const char *reason);
/* Suggests two actions on the connector's queued items that match the filter terms: listing them,
 * and running the queue command `order`, such as "reroute". */
void offer_items(const struct subject *s, struct finding *f, const char *terms, const char *order);
/* If the partner has presented its correct name and password from an address that is not in
 * remote-hosts, suggests adding the address and returns an explanation. Otherwise returns NULL. No
 * other "add-host" action may come first in a finding, because clients take the first position to
 * mean that the partner was authenticated. */
const char *offer_proven_host(const struct subject *s, struct finding *f);
/* Suggests editing the attribute that caused the partner's last rejection, if it is known. */
void offer_refused_attribute(const struct subject *s, struct finding *f);
/* Returns true if there is evidence that the condition reported by the events has ended. */
bool events_are_resolved(const struct subject *s, const struct control_alert *alert);
/* Returns true if the flow is working, and has had a success after the last of the events. */
bool has_succeeded_since(const struct mta_flow *flow, const struct control_alert *alert);
/* Returns true if the events are about failed outbound connections. */
bool is_failed_connection(const struct control_alert *alert);
/* Parses the address of the client in the last event. Returns false if it has none. */
bool client_of_events(const struct control_alert *alert, struct io_addr *client);
/* Groups the unacknowledged events into incidents. The list is allocated in the arena, and is valid
 * until the caller returns to the event loop. */
const struct incident *incidents_of_alerts(const struct subject *s);

/* Returns the gateway that uses this queue's connector, or NULL. */
const json_t *gateway_of_queue(const struct subject *s);
const json_t *gateway_of_connector(const struct subject *s, const char *dn);
/* Returns the fault key for an object of the gateway that uses this connector. */
const char *gateway_fault_key(const struct subject *s, const char *connector, const char *object);
/* Returns true if the queue belongs to a gateway that is stopped or blocked. */
bool gateway_explains_queue(const struct subject *s);
bool gateway_is_disabled(const struct subject *s, const json_t *gateway);

/* Returns the name of the standby broker that a gateway uses, or NULL. */
const char *swim_standby(const json_t *gateway);
#define STANDBY_OBJECT "standby" /* for gateway_fault_key() */
/* Extends the text about a failing target with the message that blocks it, and how to remove it. */
void swim_describe_backlog(const struct subject *s, struct finding *f,
                           const struct mta_queue *queue);

/* Returns true if mail for this connector is stopped by failing connections (rule cannot-open). */
bool connector_is_stopped(const struct subject *s, const char *dn);

/* Returns the key of a fault that keeps x400drop from emptying the mailbox, or NULL. */
const char *drop_fault_of_mailbox(const struct subject *s, const char *dn);
/* Likewise for a fault that keeps an application from using the mail API. */
const char *token_fault_of_mailbox(const struct subject *s, const char *dn);

/* The rules, in the order of policy.c */
rule_fn path_is_displaced, is_inquiry, store_refuses, database_standby_is_unusable,
    database_is_damaged, content_is_damaged, does_not_listen, file_is_invalid, file_needs_renewal,
    disk_fills, backup_has_failed, backup_is_old, standby_copy_is_overdue, source_is_behind,
    users_have_no_stack, centre_has_no_archive, users_near_limit;
rule_fn stack_lacks_all_addresses, stack_lacks_address, gateway_lacks_address,
    console_lacks_address;
rule_fn clock_has_jumped, clock_shows_downtime, database_clock_differs;
rule_fn distress_arrived, distress_is_unconfirmed, distress_waits, commits_lost, lost_by_restore,
    report_overdue, in_quarantine, dead_letters;
rule_fn gateway_is_stopped, gateway_is_blocked, aftn_has_alarm, aftn_holds_distress, aftn_has_cases,
    gateway_certificate_expired, gateway_certificate_is_due, gateway_is_on_loopback,
    gateway_is_silent, drop_is_silent, drop_is_stopped, drop_has_warning;
rule_fn swim_lacks_address_kinds, swim_uses_standby;
rule_fn service_has_copy;
rule_fn cannot_open, cannot_collect, all_transfers_fail, some_transfers_fail, cannot_send,
    is_out_of_schedule, connector_is_closed, is_paused_after_failure, mail_is_late, expires_soon,
    has_backlog, message_overtaken, held_long, held_long_by_rule, distress_held_by_rule;
rule_fn awaits_partner_retry, cannot_receive, connects_without_mail, partner_is_silent,
    agent_is_refused, mailbox_is_full, is_uncollected, mailboxes_fill;
rule_fn inbound_mail_bounces, outbound_mail_bounces, mailbox_bounces, rule_copies_fail,
    has_no_route, mail_has_looped;
rule_fn uses_other_source_address, source_address_varies, uses_new_password, old_password_expires;
rule_fn no_node_is_ready, node_is_drained, node_is_not_ready, node_is_behind, node_is_gone,
    host_is_missing, node_has_crashed, node_has_namesake, address_is_misplaced, console_is_silent,
    console_certificate_expired, console_certificate_is_due, clocks_differ, standby_missing;
rule_fn token_has_expired, token_is_due;
rule_fn notifications_fail;
rule_fn peer_refused, not_acknowledged;

/* Returns true if an alarm at an AFTN control position already covers this distress event. */
bool aftn_alarm_covers(const struct subject *s, const struct control_alert *alert);
