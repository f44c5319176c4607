/* SPDX-License-Identifier: Apache-2.0 */
/* The ledger: what was submitted in a world, and what became of it. Everything that is known of the
 * MTAs is what a user sees: answers of the API, and entries of mailboxes. */
#pragma once

#include "lists.h"
#include "node.h"
#include "plan.h"
#include "robot.h"

enum sim_letter_state {
    SIM_SUBMITTING,
    SIM_ACCEPTED, /* responsibility was taken */
    SIM_REFUSED,  /* and nothing of it may be there */
    SIM_UNSURE,   /* the MTA died before it could answer */
};

/* What became of one recipient. */
struct sim_fate {
    unsigned delivered;
    unsigned reported_delivered, reported_failed;
    int64_t reason, diagnostic; /* of the last report of a failure */
    bool has_robots_bounce;     /* The originator has it. The members above omit robots' reports. */
};

/* What operators did to an item that was for one recipient, or reported on him. */
struct sim_steered {
    bool deleted, returned;
    bool deletion_told, return_told; /* that it is done */
    bool in_doubt;                   /* the next hop may have had it before */
    bool report_lost;                /* it was a report */
};

struct sim_letter {
    unsigned serial;  /* from 1 */
    unsigned content; /* the serial of the first letter that had it */
    const struct sim_entry *entry;
    struct sim_entry unplanned; /* the entry of a letter that a robot has made of another */
    unsigned round;             /* how many were before it in a circle */
    int lodger; /* who had its originator's address then; -1: no lodger, or unclear */
    const struct sim_terminal *terminal; /* that submits it, or NULL */
    enum sim_letter_state state;
    char mts_id[128];
    bool is_labelled;    /* It has left its robot with a security label. */
    int64_t written_ms;  /* by the clock of its node or robot */
    int64_t accepted_ms; /* by the clock of its node */
    int64_t again_ms;    /* when the last copy that it sent once more was on its way */
    unsigned agains;     /* how many of them were accepted */
    /* The number of copies, by the node that has received them and the node whose rule made them */
    unsigned rule_copies[SIM_NODES + 1][SIM_NODES + 1];
    struct sim_fate fate[SIM_TO];
    struct sim_steered steered[SIM_TO];
};

/* How often MTAs have said that they handed something on. */
struct sim_passed {
    char mts_id[128];
    unsigned times;
    unsigned untraced;     /* arrivals without the internal trace, see withheld_trace.h */
    int64_t last_untraced; /* the object of the last of them */
};

struct sim_ledger {
    struct sim_letter **letter;
    size_t count;
    struct list open; /* submissions that are not answered */
    struct sim_passed *passed;
    size_t passed_count;
    struct sim_member_fact *member_fact;
    size_t member_fact_count;
};

struct sim_world;

void sim_ledger_init(struct sim_ledger *ledger);
/* A letter that is new in it. */
struct sim_letter *sim_ledger_letter(struct sim_ledger *ledger, const struct sim_entry *entry);
/* The letter of that content-identifier; NULL: there is none, which is a violation. where: who
 * holds what is said to be of it. */
struct sim_letter *sim_ledger_find(struct sim_world *world, const char *content_id,
                                   const char *where);
/* Octets of a letter's content: none like those of another letter or another place. */
void sim_ledger_fill(const struct sim_world *world, const struct sim_letter *letter,
                     uint64_t offset, uint8_t *to, size_t len);
/* Is that its content? */
void sim_ledger_compare(struct sim_world *world, const struct sim_letter *letter,
                        struct slice content, const char *where);
/* A robot has it. */
void sim_ledger_taken(struct sim_world *world, const struct sim_taken *taken);
/* A terminal has it, and has checked its content. mailbox: as a recipient in a plan. */
void sim_ledger_handed(struct sim_world *world, int mailbox, struct sim_letter *letter,
                       const json_t *entry);
/* Must precede any verdict that looks for the letter in the journal. */
void sim_ledger_learn_id(struct sim_world *world, struct sim_letter *l, const json_t *entry);
/* As the API takes it. */
json_t *sim_ledger_envelope(const struct sim_world *world, const struct sim_letter *letter);
/* Submits the letter or probe of an entry. */
void sim_ledger_submit(struct sim_world *world, struct sim_node *node,
                       const struct sim_entry *entry);
/* Finds or adds the record of an identifier, which is valid until the next call. */
struct sim_passed *sim_ledger_passages(struct sim_ledger *ledger, struct slice mts_id);
/* Before a node is taken apart. */
void sim_ledger_dying(struct sim_world *world, struct sim_node *node);
/* Notes all that lies in the mailboxes of a node. */
void sim_ledger_collect(struct sim_world *world, struct sim_node *node);
/* The same for one mailbox, which counts as that user's. Returns how many entries it has. */
size_t sim_ledger_collect_from(struct sim_world *world, struct sim_node *node, int user,
                               const char *mailbox);
/* Holds all of it against what was promised. */
void sim_ledger_judge(struct sim_world *world);
/* The part of that which is about links with keep-order. */
void sim_ledger_judge_order(struct sim_world *world);
/* Compares the outcomes that the MTAs show with what really happened. They must be running. */
void sim_ledger_judge_outcomes(struct sim_world *world);
void sim_ledger_free(struct sim_ledger *ledger);
