/* SPDX-License-Identifier: Apache-2.0 */
/* The alert policy: the types used in the rule table, and the function that sets the severity of a
 * finding. */
#pragma once

#include "management/attention/attention.h"

/* The kind of object that a rule is evaluated for; see struct subject. */
enum scope {
    ONCE,
    QUARANTINE,
    RULE_HOLDS,
    EACH_FAULT,
    EACH_CONNECTOR,
    EACH_QUEUE,
    EACH_FLOW,
    EACH_UNROUTED,
    EACH_INCIDENT,
    EACH_CONSOLE,
    EACH_PEER,
    EACH_FILE,
    EACH_TOKEN,
    EACH_GATEWAY,
    EACH_GATEWAY_FAULT,
    EACH_DROP,
    EACH_DROP_FAULT,
    EACH_COPY,
    THIS_NODE,
    EACH_NODE,
    EACH_CRASH,
    EACH_MISSING_HOST
};

/* When a finding escalates from a notice to the rule's severity. The grace period is the server's
 * alert-grace setting. */
enum grace {
    AT_ONCE,
    AFTER_GRACE, /* when the grace period has passed, or queued mail is late */
    IF_REPEATED  /* when failures have spanned the grace period, so that a typo is tolerated */
};

enum clearing {
    BY_CONDITION, /* The rule checks a current state, such as free disk space. */
    BY_SUCCESS,   /* A later connection, transfer or backup must succeed. */
    BY_ACK        /* The alert reports a past event, and is closed by acknowledging it. */
};

/* Findings about the same object and direction are grouped as one fault. */
enum direction { UNDIRECTED, INBOUND, OUTBOUND };

enum rule_flag {
    SOUNDS = 1,              /* The console may sound an alarm. Critical alerts always do. */
    DESPITE_MAINTENANCE = 2, /* The rule also applies during a connector's maintenance window. */
    STOPS_MAIL = 4,          /* The connector counts as not working, as with any critical alert. */
    AFFECTS_INBOUND = 8,     /* The alert is about inbound mail, whatever its direction. */
    COUNTS_MAIL = 16,        /* An acknowledgement does not cover messages that are added later. */
    OUTLASTS_CAUSE = 32,     /* As a symptom, it gets a grace period once its cause is fixed. */
};

struct subject;
/* Fills in the finding, and returns whether the rule applies. A rule with several findings for one
 * subject passes each to subject.found() instead, and returns false. */
typedef bool rule_fn(const struct subject *s, struct finding *f);

struct rule {
    const char *name;
    enum scope scope;
    rule_fn *applies;
    enum alert_severity severity;
    enum grace grace;
    enum clearing clears;
    enum direction direction;
    enum attention_level level; /* only for output */
    unsigned flags;
    const char *word; /* the connector's condition while the alert is open, or NULL */
};

extern const struct rule policy_rules[]; /* terminated by an entry whose name is NULL */

static inline bool finding_is(const struct finding *f, const char *rule)
{
    return strcmp(f->rule->name, rule) == 0;
}

/* The state that the policy keeps for an open alert between evaluations. */
struct policy_history {
    bool has_escalated;  /* The grace period has ended, and does not begin again. */
    int64_t caused_ms;   /* when one of the finding's causes was last open, or 0 */
    bool is_independent; /* The alert has been raised while none of its causes was open. */
};

int64_t policy_grace_ms(const struct control *c);
/* Returns true if the connector or gateway is an air traffic link, which has no grace period. */
bool policy_is_air_traffic(const struct control *c, const char *dn);
/* Sets the severity, the level and escalates_ms of a finding whose since_ms is set. */
void policy_apply(const struct control *c, struct finding *f, struct policy_history *history);
bool policy_sounds_alarm(const struct finding *f);
