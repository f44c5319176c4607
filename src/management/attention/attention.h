/* SPDX-License-Identifier: Apache-2.0 */
/* Alerts: the list of faults that the console, x400ctl and the notifications report.
 *
 * A rule examines the current state and yields a finding. policy.c has the table of all rules, and
 * decides how severe each finding is. attention.c runs the rules for each request and at least
 * every 30 seconds, and tracks each finding over time as an alert (struct problem). grouping.c
 * groups the alerts that belong to the same fault.
 *
 *   rules/   the rule functions, by subject
 *   watch/   background tasks that collect facts, with the rules that read their private state
 *   health/  the health status that summarizes all alerts, and the metrics
 *   notify/  notifications
 *
 * Rules run on the event loop and read only counters, never the store or individual messages. This
 * keeps the list cheap, and available while the store is failing. Read policy.c first. */
#pragma once

#include "base/alert_policy.h"
#include "management/common/common.h"

/* A category for API clients and metrics. Decisions are based on the severity instead. */
enum attention_level {
    ATTENTION_STOPPED,
    ATTENTION_LATE,
    ATTENTION_REFUSED,
    ATTENTION_LOOK,
    ATTENTION_SOON,
    ATTENTION_SOLVED
};
extern const char *const attention_levels[ATTENTION_SOLVED + 1]; /* level names in the API */
extern const char *const alert_severities[ALERT_CRITICAL + 1];
enum { ATTENTION_OFFERS = 4 };

struct finding {
    const struct rule *rule;
    const char *object; /* DN of the affected configuration object, or NULL */
    const char *part;   /* distinguishes several findings of one rule and object; or NULL */
    const char *headline, *text;
    const char *notice_headline; /* replaces the headline during the grace period; or NULL */
    const char *summary;         /* short description; if NULL, built from headline and text */
    const char *state;           /* for example "retrying" (Attention.state in the API), or NULL */
    size_t count;
    struct finding_offer {
        const char *action; /* NULL if this slot is unused */
        const char *with;
    } offers[ATTENTION_OFFERS]; /* suggested actions, with the most likely fix first */
    bool urgent;                /* Urgent mail is affected. */
    bool is_distress;           /* Distress alerts are listed first and notified without delay. */
    const char *file;           /* the certificate file concerned, or NULL */
    /* For a gateway's fault: the connector's DN, in each direction that is affected, or NULL. */
    const char *inbound_connector, *outbound_connector;

    /* Inputs for notifications */
    /* Time of the latest cause. If this value increases, the alert is notified again. */
    int64_t newest;
    /* Like `newest`, but only the first increase after each acknowledgement is notified. */
    int64_t grown_ms;
    bool is_immediate; /* Send the notification for this fault without the usual delay. */
    /* Send a notification even if the fault has already been notified with the same severity. */
    bool is_worse;
    /* The finding is left over from an outage that has ended, and only awaits an operator's
     * confirmation. The outage has already been notified, so the finding triggers no notification
     * and does not delay the outage's resolution. */
    bool is_aftermath;

    /* Grouping key. Findings with the same key count as one fault, and share a row in the alert
     * list and a notification. The default key is derived from the rule's direction. If the rule
     * has no direction, each finding is a separate fault. */
    const char *fault;
    /* Fault keys or rule names of possible root causes. The finding is displayed under the first of
     * these causes that has an open alert. */
    const char *causes[3];
    const char *cause_key; /* a further key by which `causes` can refer to this finding, or NULL */
    /* If set, the finding raises no new alert, but keeps an existing alert open. */
    bool is_explained;
    /* A value is back within its limit, but not far enough to resolve the alert. The finding raises
     * no new alert either, but unlike an explained finding, it remains at the head of its row. */
    bool is_recovering;
    /* In a cluster, only the node that serves this queue reports the finding, so that it is listed
     * once. NULL if the finding is about this node. */
    const struct mta_queue *duty;

    /* Inputs for the severity policy */
    int64_t since_ms;              /* start of the fault; 0 means the time of its detection */
    int64_t failed_ms;             /* time of the last failed attempt, or 0 */
    const struct mta_queue *queue; /* queue of the affected connector, or NULL */
    bool needs_operator;           /* Retrying will not help, so there is no grace period. */
    bool is_in_maintenance;

    /* Results of the policy and of grouping */
    enum alert_severity severity;
    enum attention_level level;
    int64_t escalates_ms; /* when the grace period ends, or 0 */
    const char *part_of;  /* id of the alert under which this finding is shown, or NULL */

    /* Set only if the finding is about logged events. Such a finding is not logged again. */
    const struct event_entry *event;
    /* Sequence number of the last event in each event group, starting with the main group. */
    const int64_t *last_events;
    size_t event_groups;
    const char *owner, *comment; /* set if the events are assigned to an operator */

    /* State to reset when an operator dismisses the alert */
    const struct mta_flow *flow;
    bool is_of_silent_program;
};

/* Returns the summary of a finding as a JSON string. */
json_t *finding_summary(const struct finding *finding);

/* Returns "disabled" or "deleted" if the object is out of use, so that the end of its alerts does
 * not show a recovery. Otherwise returns NULL. dn may be NULL. */
const char *attention_why_closed(const struct control *c, const char *dn);

/* Runs all rules now. */
void attention_evaluate(struct control *c);
/* Callback for each alert that the last evaluation found to be open. */
typedef void problem_fn(void *ctx, const char *id, const struct finding *finding, int64_t since_ms);
void attention_each_open(const struct control *c, problem_fn *each, void *ctx);
/* Returns {id: {time-ms, ended-ms, severity, text}} for the shift report, with the alerts that are
 * open or whose end has not been logged yet. The brief form is for the node's row in a shared
 * store: it has a limit, and omits the details, which change often. */
json_t *attention_occurrences(const struct control *c, bool is_brief);

/* Starts the task that maintains the alert list. Free it with task_free(). Returns NULL if out of
 * memory. */
struct attention *attention_new(struct control *c);
