/* SPDX-License-Identifier: Apache-2.0 */
/* The table of alerts. attention.c maintains it, and operator_actions.c adds owners and
 * comments. */
#pragma once

#include "management/attention/policy.h"
#include "management/common/task.h"

enum { PROBLEMS_MAX = 8192 };

struct problem_id {
    char text[CONF_DN_MAX + 256];
};

struct problem {
    const char *id; /* must be the first member, for sorted_table.h */
    /* The latest finding. Its text is NULL if the alert was loaded from the store and no rule has
     * found it yet. */
    struct finding finding;
    struct policy_history history;
    bool found; /* The last evaluation found this alert. */
    int64_t since_ms, solved_ms;
    enum alert_severity highest_severity;
    const char *closed; /* why the alert has ended without a recovery (Attention.closed), or NULL */
    int64_t forget_at;  /* monotonic time at which the alert is removed unless found again */
    /* A dismissal that takes effect in the background hides the finding until this monotonic time.
     */
    int64_t ignored_until;
    json_t *note;           /* {id, owner, comment}, or NULL */
    int64_t noted_grown_ms; /* finding.grown_ms when the note was written; survives a restart */
    enum alert_severity noted_severity; /* the severity when an operator last changed the note */
    /* When a connector's alert became a warning or critical, or 0. This is stored, because the
     * reasons for the escalation, such as the kind of the last failure, do not survive a
     * restart. */
    int64_t raised_ms;
    /* In a cluster, the stored note of a new alert has to be read. Until it has been read, this is
     * the number of the evaluation that found the alert; otherwise it is 0. */
    unsigned unread_since;
    /* The alert has yet to be logged. This is skipped if a stored note shows that it is not new. */
    bool is_unlogged;
};

struct attention {
    struct task task;
    struct arena arenas[2]; /* hold the findings' texts; evaluations use them alternately */
    unsigned evaluations;
    struct list fetches; /* reads of stored notes that are in progress */
    size_t count;
    struct problem *by_id[PROBLEMS_MAX];
    struct problem *by_rank[PROBLEMS_MAX];
};

/* Saves the alert's owner, comment and escalation time in the transaction. */
void problem_put_note(const struct control *c, struct store_txn *txn, const struct problem *m);
/* Sets finding.part_of of all alerts, using the arena of the current evaluation. */
void problems_group(struct attention *a, struct arena *arena);
/* Moves the alerts of renamed objects to their new ids. */
void problems_follow_renames(struct attention *a);
/* Returns the id that an alert has since its object was renamed, or else the same id. */
struct problem_id problem_current_id(const struct directory *directory, const char *id);
