/* SPDX-License-Identifier: Apache-2.0 */
/* The journal: what was seen to happen to messages, probes and reports, in order. Most notes are
 * events of the MTAs. Some are of commits in doubt (in_doubt.h), so a crash can undo what a note
 * says. */
#pragma once

#include "node.h"

enum sim_seen {
    SIM_ARRIVED,         /* submitted, or received from the peer, and no duplicate */
    SIM_DUE,             /* after a deferral, and routed only now */
    SIM_BEGUN,           /* a transfer to the peer */
    SIM_SENT,            /* and confirmed by the peer */
    SIM_TRANSFER_FAILED, /* to the peer */
    SIM_CALL_FAILED,     /* to the peer; of no object */
    SIM_OPENED,          /* an association with the peer; of no object */
    SIM_CONFIGURED,      /* a change is in force; of no object */
    SIM_INTERRUPTED,     /* the node died, or its store failed; of no object */
    SIM_DISK_FAULT,      /* a call failed, or a content was found damaged; of no object */
    SIM_REROUTED,        /* away from the peer */
    SIM_CANNOT_ASK,      /* the peer, whether it has a copy in doubt */
    SIM_HELD_BY_RULE,    /* for some of its recipients */
    SIM_CIRCLING,        /* its content has come back too often */
    SIM_CONVERTED,       /* for the peer; logged when the peer has confirmed it */
    SIM_DUPLICATE,       /* dropped as one */
    SIM_SERVED,          /* the recipient: delivered to, or a probe answered */
    SIM_SPARED,          /* the recipient, who already had the letter, but may get a report now */
    SIM_EXPANDED,        /* the list that has the address */
    SIM_GIVEN_UP,        /* the recipient, with reason and diagnostic */
    SIM_TAKEN_UP,        /* the recipient, who had been given up, for a copy that came later */
    SIM_REPORTED,        /* the report was made; of failures if reason is not SIM_NO_FAILURE */
    SIM_DROPPED,         /* a report, for what would be this diagnostic; or a loop */
    SIM_QUARANTINED,     /* the letter, as the item */
    SIM_UNQUARANTINED,   /* the item, by an operator */
    SIM_STEERED,         /* an operator has given an order for an item of the stored object */
    SIM_DELETED,         /* by an operator: an item of the letter for this address */
    SIM_RETURNED,        /* likewise */
    SIM_REPORT_DELETED,  /* by an operator: a report of the letter on this address */
    SIM_ROBOT_TOOK,      /* the recipient, or with a report the result for him */
    SIM_ROBOT_REPORTED,  /* on the recipient, under the address; a failure if reason says so */
};
enum { SIM_NO_FAILURE = -1 };

/* MTS-identifiers are kept as sim_id(), addresses as in plans (node * 100 + user); 0: none. */
struct sim_note {
    enum sim_seen seen;
    int64_t at;         /* virtual time */
    int64_t wall_ms;    /* by the clock of the node; of a decision, when that was made */
    int64_t decided_at; /* SIM_GIVEN_UP: before its commit; "that moment" below */
    int64_t ordered_at; /* SIM_GIVEN_UP: before the first round of its decision */
    int node, peer;
    unsigned process; /* its index among the world's nodes; 0: the note has no state of a node */
    uint64_t id, report;
    unsigned serial;   /* of the letter, where no MTA tells it */
    int64_t recipient; /* his number, from 1 */
    int address;
    int64_t reason, diagnostic;
    int64_t item, association;
    int64_t object;          /* its id in the store, which stays when an item is replaced */
    int64_t recipients;      /* SIM_REPORTED: how many; address is that of the first */
    int64_t reported_number; /* SIM_ROBOT_REPORTED: the recipient's number in the report */
    bool is_handover;        /* SIM_ROBOT_REPORTED: to a system that confirms nothing */
    bool discarded;          /* SIM_TRANSFER_FAILED: by the sender */
    bool only_receives;      /* SIM_OPENED: the node can send nothing over it */
    bool lags;         /* SIM_GIVEN_UP: a change of the directory has yet to reach this member */
    bool is_in_doubt;  /* its commit may not have been stored */
    bool in_1984;      /* SIM_BEGUN, SIM_ROBOT_REPORTED: the association */
    bool misses_items; /* SIM_BEGUN: the store has items of that queue which the member has not */
    bool is_rule_copy; /* the identifier is that of a mail rule's copy */
    bool ia5_only;     /* at that moment the node's connectors to nodes take no other texts */
    /* The server, and the connectors to the peer or towards the address, at that moment: */
    bool speaks_1984;   /* a connector or an association */
    int64_t size_limit; /* the lowest, in octets; INT64_MAX: none */
};

/* What held at a node at one moment, as far as notes need it. */
struct sim_moment {
    int64_t at, wall_ms;
    int64_t expired_ms; /* the wall clock when the decision's item was found expired, or 0 */
    int64_t ordered_at; /* when the decision to give the item up was ordered, or 0 */
    bool is_in_doubt;   /* the decision's commit failed or was cut short */
    bool lags, ia5_only;
    int64_t size_limit; /* the server's */
    struct sim_terms {
        int peer;
        bool speaks_1984;
        int64_t size_limit;
    } terms[1 + SIM_NODES + SIM_ROBOTS];
    size_t peers;
};
struct sim_moment sim_moment_of(const struct sim_node *n);
/* Adds the settings that applied when a decision began to those of its last round. An item is
 * checked against its connector before the first round, and the settings may be relaxed later. */
void sim_moment_add_order(struct sim_moment *decided, const struct sim_moment *ordered);

struct sim_journal {
    struct sim_note *note;
    size_t count, room;
};

#define SIM_NOTES(n, world)                                                                        \
    for (const struct sim_note *n = (world)->journal.note;                                         \
         n < (world)->journal.note + (world)->journal.count; n++)

uint64_t sim_id(struct slice mts_id);
/* Of the first address in a text; 0: it has none of a simulated user. */
int sim_address_in(struct slice text);
struct slice sim_event_text(const struct event_record *record, const char *field);
int64_t sim_event_number(const struct event_record *record, const char *field);

void sim_journal_init(struct sim_journal *journal);
void sim_journal_free(struct sim_journal *journal);
/* Adds the time, and the state of the node unless that is NULL. */
void sim_journal_add(struct sim_world *world, const struct sim_node *node, struct sim_note note);
/* Notes an event, if it tells something. */
void sim_journal_event(const struct sim_node *node, const struct event_record *record);
/* What the node has not yet made durable may be lost. */
void sim_journal_interruption(const struct sim_node *node);
/* An association begins to send its item. */
void sim_journal_transfer(const struct sim_node *node, const struct x400_assoc *association);
