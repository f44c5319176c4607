/* SPDX-License-Identifier: Apache-2.0 */
/* What needs an operator. attention_rules.c finds what is wrong at present; attention.c remembers
 * since when, and who has taken it. */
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
enum { ATTENTION_OFFERS = 3 };

struct finding {
    const char *rule;
    enum attention_level level;
    bool alarm;
    const struct event_entry *event; /* that it is about, and so needs none of its own; or NULL */
    const char *object;              /* DN, or NULL */
    const char *part; /* tells several findings of one rule and object apart; or NULL */
    const char *headline, *text;
    int64_t since_ms; /* 0: since it was first found */
    size_t count;
    bool urgent; /* urgent mail is affected */
    struct finding_offer {
        const char *action; /* NULL: none */
        const char *with;
    } offers[ATTENTION_OFFERS];
    const char *owner, *comment; /* of events that have been taken */
    /* Of several nodes, the home of this queue looks after it; NULL: it is about this node. */
    const struct mta_queue *duty;
};

/* Tests all rules. consoles: their latest observations. Texts are made in the arena. */
typedef void finding_fn(void *ctx, const struct finding *finding);
void attention_find(struct control *c, const json_t *consoles, struct arena *arena,
                    finding_fn *found, void *ctx);
/* Those about nodes. */
void attention_find_nodes(struct control *c, struct arena *arena, finding_fn *found, void *ctx);

/* It is a task, which task_free() ends. NULL: out of memory. */
struct attention *attention_new(struct control *c);
