/* SPDX-License-Identifier: Apache-2.0 */
/* The types shared by the rules that decide what needs an operator. rules.c has the table of all
 * rules and most of their functions, and node_rules.c has those about nodes. */
#pragma once

#include "management/attention/attention.h"
#include "management/events/alerts.h"

/* What a rule is tested against. The comments name the scope (enum scope) in which a member is
 * set. */
struct subject {
    struct control *c;
    struct arena *arena;
    finding_fn *found;
    void *ctx;
    const json_t *problem;         /* EACH_PROBLEM */
    const struct mta_queue *queue; /* EACH_QUEUE: of a connector, not empty */
    const struct mta_queue *duty;
    const char *name;
    struct connector_figures connector;
    const struct control_alert *alert; /* EACH_ALERT */
    const json_t *console;             /* EACH_CONSOLE: what it has observed */
    const json_t *peer;                /* EACH_PEER: of a console */
    const json_t *file;                /* EACH_FILE: a CertificateFile */
    const json_t *node;                /* EACH_NODE: a ClusterNode */
};

#define TEXT(...) arena_printf(s->arena, __VA_ARGS__)

/* Fills in the finding, and returns whether the rule holds. */
typedef bool rule_fn(const struct subject *s, struct finding *f);
rule_fn node_is_not_ready, node_is_behind, node_is_gone;
