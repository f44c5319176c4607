/* SPDX-License-Identifier: Apache-2.0 */
/* The list of what needs an operator, which the Administrator (the web interface) and x400ctl top
 * show.
 *
 * A rule tests the present state and yields a finding (rules.c, event_rules.c, node_rules.c).
 * attention.c runs all rules for each request and at least every 30 seconds, and follows each
 * finding over time as a problem: since when it holds, who has taken it, and when it was solved.
 * verdict.c sums the problems up in one sentence, metrics.c gives them to Prometheus, and notify.h
 * tells somebody of them.
 *
 * Rules run on the event loop and read only counters, never the store or single items. So the list
 * is cheap, and it is there when the store is failing. Read rules.c first;
 * docs/reference/attention.md lists the rules. */
#pragma once

#include "management/common/common.h"

enum attention_level {
    ATTENTION_STOPPED,
    ATTENTION_LATE,
    ATTENTION_REFUSED,
    ATTENTION_LOOK,
    ATTENTION_SOON,
    ATTENTION_SOLVED
};
extern const char *const attention_levels[ATTENTION_SOLVED + 1]; /* their names in the API */
enum { ATTENTION_OFFERS = 4 };

struct finding {
    const char *rule;
    enum attention_level level;
    bool alarm;
    /* The kind of event that the finding is about, or NULL. A finding about an event logs no event
     * of its own. */
    const struct event_entry *event;
    /* The last event of each further group that belongs to the same incident. */
    const int64_t *related;
    size_t related_count;
    const char *object; /* DN, or NULL */
    const char *part;   /* tells several findings of one rule and object apart; or NULL */
    const char *headline, *text;
    const char *summary; /* see Attention in the API; NULL: the headline and the text */
    int64_t since_ms;    /* 0: since it was first found */
    size_t count;
    bool urgent;      /* urgent mail is affected */
    bool is_distress; /* It comes before all others, and is notified at once. */
    /* Another finding says more, so this one opens no problem. But it keeps one open, which would
     * otherwise be called solved just when things have got worse. */
    bool is_explained;
    /* Marks the newest of its causes. When this grows, the problem rings and is notified anew. */
    int64_t newest;
    const struct mta_flow *flow; /* that is forgiven if a person dismisses the problem, or NULL */
    struct finding_offer {
        const char *action; /* NULL: none */
        const char *with;
    } offers[ATTENTION_OFFERS];
    const char *owner, *comment; /* set if an operator has taken the events that it is about */
    /* In a cluster, only the node that serves this queue reports the finding, so that it is listed
     * once. NULL: the finding is about this node. */
    const struct mta_queue *duty;
    bool is_of_silent_program; /* A person may end it, with programs_dismiss(). */
};

/* Tests all rules. Texts are made in the arena. */
typedef void finding_fn(void *ctx, const struct finding *finding);
void attention_find(struct control *c, struct arena *arena, finding_fn *found, void *ctx);

/* The summary of a finding as a JSON string. */
json_t *finding_summary(const struct finding *finding);

/* Tests all rules now. */
void attention_evaluate(struct control *c);
/* Visits the problems that the last test of the rules has found. */
typedef void problem_fn(void *ctx, const char *id, const struct finding *finding, int64_t since_ms);
void attention_each_open(const struct control *c, problem_fn *each, void *ctx);
/* Tests all rules, and returns the digest of this node's problems (verdict.h). */
json_t *attention_digest(struct control *c);

/* See the member of struct control. */
json_t *attention_by_connector(struct control *c);

/* For struct admin_backend: all metrics of the management. ctx is the struct control. */
void attention_metrics(void *ctx, struct admin_metrics *out);

/* It is a task, which task_free() ends. NULL: out of memory. */
struct attention *attention_new(struct control *c);
/* Follows the runs of x400ctl sync until task_free(). NULL: out of memory. */
struct task *source_watch_new(struct control *c);
