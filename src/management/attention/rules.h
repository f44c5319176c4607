/* SPDX-License-Identifier: Apache-2.0 */
/* The types shared by the rules that decide what needs an operator. rules.c has the table of all
 * rules and most of their functions, event_rules.c has those about events, gateway_rules.c those
 * about gateways, flow_rules.c those about flows, queue_rules.c those about waiting mail, and
 * node_rules.c those about nodes. */
#pragma once

#include "management/attention/attention.h"
#include "management/events/alerts.h"

/* One thing that has gone wrong, with the alerts (groups of events that nobody has acknowledged)
 * that it has caused. */
struct incident {
    struct incident *next;
    const struct control_alert *alerts; /* The first is the one that says most. */
    size_t count;
};

/* What a rule is tested against. The comments name the scope (enum scope) in which a member is
 * set. */
struct subject {
    struct control *c;
    struct arena *arena;
    finding_fn *found;
    void *ctx;
    bool has_faults;               /* every scope: of the store or a listener of this node */
    const json_t *fault;           /* EACH_FAULT */
    const struct mta_queue *queue; /* EACH_QUEUE: of a connector, not empty */
    const struct mta_queue *duty;
    const char *name;
    struct connector_figures connector;
    const struct incident *incident; /* EACH_INCIDENT */
    const json_t *console;           /* EACH_CONSOLE: what it has observed */
    const json_t *peer;              /* EACH_PEER: of a console */
    const json_t *file;              /* EACH_FILE: a CertificateFile */
    const json_t *gateways;          /* every scope: all of them */
    const json_t *gateway;           /* EACH_GATEWAY: a Gateway */
    const json_t *drop;              /* EACH_DROP: what an x400drop has last said */
    const json_t *node;              /* EACH_NODE: a ClusterNode */
    const struct mta_flow *flow;     /* EACH_FLOW: one that has failed, and is no connector's */
    const struct conf_object *object;
    enum mta_way way;
    size_t failing[MTA_WAYS]; /* such flows so far */
};

#define TEXT(...) arena_printf(s->arena, __VA_ARGS__)

static inline void offer(struct finding *f, const char *action, const char *with)
{
    for (size_t i = 0; i < ATTENTION_OFFERS; i++) {
        if (!f->offers[i].action) {
            f->offers[i] = (struct finding_offer){action, with};
            return;
        }
    }
}

static inline void offer_to_forget(struct finding *f)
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
/* Makes "Mail to Paris is late" of a connector named "to Paris", and "Mail for NAME is late" of
 * others. */
const char *mail_is(const struct subject *s, const char *mail, const char *state);
/* Copies the reason for the connector's failure, and appends the fix if one is known. */
const char *with_fix(const struct subject *s, const char *reason);
/* Offers to show the items of the connector that match the terms, and to give them an order. */
void offer_items(const struct subject *s, struct finding *f, const char *terms, const char *order);
/* If the partner of the finding's connector has given its name and password from an address that
 * is not listed, offers to add that and returns a sentence about it; otherwise NULL. Only this
 * "add-host" may be the first offer. */
const char *offer_proven_host(const struct subject *s, struct finding *f);
/* Returns a list in the arena, which is valid until the caller returns to the event loop. */
const struct incident *incidents_of_alerts(const struct subject *s);

/* The Gateway whose connector has the queue, or NULL. */
const json_t *gateway_of_queue(const struct subject *s);
/* Whether the queue is that of a gateway about which a rule says why it takes no mail. */
bool gateway_explains_queue(const struct subject *s);

/* Whether the rule cannot-open has a problem for this connector. */
bool connector_is_stopped(const struct subject *s, const char *dn);

/* Fills in the finding, and returns whether the rule holds. */
typedef bool rule_fn(const struct subject *s, struct finding *f);
rule_fn backup_has_failed, backup_is_old, lost_by_restore, source_is_behind;
rule_fn peer_refused, commits_lost, distress_arrived, not_acknowledged;
rule_fn gateway_is_stopped, gateway_is_blocked, gateway_is_on_loopback, gateway_certificate_ends;
rule_fn cannot_open, cannot_collect, mail_is_late, distress_waits, expires_soon, has_backlog,
    connector_is_closed, held_long;
rule_fn cannot_receive, cannot_send, transfers_fail, perhaps_discarded, partner_is_silent;
rule_fn agent_is_refused, is_uncollected, distress_is_unconfirmed;
rule_fn aftn_has_alarm, aftn_has_cases, gateway_is_silent, gateway_is_outdated;
rule_fn drop_is_stopped, drop_needs_a_look;
rule_fn node_is_not_ready, node_is_behind, node_is_gone;
rule_fn calls_from_elsewhere, may_lose_order, password_changes;
/* Whether the alarm of a control position stands for this alert about a distress message. */
bool aftn_rings_for(const struct subject *s, const struct control_alert *alert);
