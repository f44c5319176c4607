/* SPDX-License-Identifier: Apache-2.0 */
/* Terminals: user agents on machines of their own, which bind to a mailbox over P3 or P7. They
 * submit that user's letters and take what arrives for him, with the code of src/agent.
 *
 *     0 terminal node=1 user=0 how=2    see enum sim_habit; a mailbox may have several
 *     900 rebind nth=0 abort=1 ms=500   that terminal leaves, and comes back at any node
 *
 * terminal.c has what they do, terminal_letter.c how they submit, and terminal_judge.c what must
 * hold of all that they are given. */
#pragma once

#include "agent/agent.h"
#include "ledger.h"
#include "rng.h"

enum { SIM_TERMINALS = 8, SIM_LISTED_MAX = 4, SIM_TERMINAL_OCTETS = 64 * 1024 * 1024 };

enum sim_habit {
    SIM_TAKES_DELIVERIES, /* by P3; the others speak P7 */
    SIM_POLLS,            /* with summarize; then it lists, fetches and deletes */
    SIM_AWAITS_ALERTS,    /* and looks only after one, or after a bind */
    SIM_KEEPS,            /* It polls for numbers above the last, and deletes nothing. */
    SIM_HABITS
};

struct sim_terminal {
    struct sim_world *world;
    int node, user;
    enum sim_habit habit;
    char label[32];
    struct io *io;
    struct io_timer *timer;
    struct arena arena;
    struct or_name name;
    struct agent_params params;

    struct agent *agent; /* NULL: it has no connection */
    size_t last_taken;   /* on this association: its place among `handed`, from 1 */
    bool is_idle;        /* It is bound, and has no operation open. */
    bool is_leaving;
    int64_t resumes_at, away_ms;
    struct buf content; /* that is arriving */

    enum sim_retrieving {
        SIM_REGISTERING,
        SIM_WAITING,
        SIM_LISTING,
        SIM_FETCHING,
        SIM_FETCHING_CHILD,
        SIM_DELETING
    } retrieving;
    int64_t looks_at, poll_ms;
    uint64_t asked_in; /* the step of the world in which the open operation was invoked */
    int64_t listed[SIM_LISTED_MAX]; /* The first is the one at hand. */
    size_t listed_count;
    int64_t child, last_kept;

    struct sim_letter *letter; /* that is being submitted */
    struct buf envelope;       /* of it, which is the same at each attempt */
    struct ipm_source source;
    int64_t gives_up_at;
    bool is_submitting, is_in_doubt;
};

/* One entry of a mailbox, as its terminals know it. */
struct sim_handed {
    int mailbox; /* as a recipient in a plan */
    struct sim_letter *letter;
    json_t *entry;       /* its envelope, as far as the ledger needs it */
    int64_t number;      /* 0: no terminal has fetched it */
    uint64_t deleted_in; /* the step in which a deletion was confirmed, or 0 */
    /* Of its last delivery by P3: */
    const struct sim_terminal *taker;
    int64_t taken_at;
    bool was_cut_off; /* It was the last before the association broke. */
};

struct sim_terminals {
    struct sim_terminal terminal[SIM_TERMINALS];
    unsigned count, binds;
    struct sim_rng rng;
    struct sim_handed *handed;
    size_t handed_count;
};

/* ---- terminal.c */
/* For the site of a node: does it need a stack for users, and the attributes of a mailbox. */
bool sim_has_terminals(const struct sim_plan *plan, int node);
const char *sim_terminal_access(const struct sim_plan *plan, int node, int user);
enum { SIM_USERS_PORT = 3001 };

void sim_terminals_start(struct sim_world *world);
void sim_terminals_stop(struct sim_world *world);
void sim_terminal_rebind(struct sim_world *world, const struct sim_entry *entry);
/* Gives the letter of an entry "send" to a terminal. False: it goes by the API. */
bool sim_terminals_send(struct sim_world *world, const struct sim_entry *entry);
bool sim_terminals_are_idle(const struct sim_world *world);

/* ---- terminal_letter.c */
/* Begins or repeats a submission. False: there is nothing to submit. */
bool sim_terminal_submit(struct sim_terminal *t);
void sim_terminal_submitted(struct sim_terminal *t, const struct agent_answer *answer);
struct sim_letter *sim_terminal_next_letter(const struct sim_terminal *t);

/* ---- terminal_judge.c */
/* number: that of a fetched entry; 0: it was delivered. Its content is in t->content. */
void sim_terminal_got(struct sim_terminal *t, const struct agent_object *object, int64_t number);
void sim_terminal_got_child(struct sim_terminal *t, int64_t parent);
void sim_terminal_saw(struct sim_terminal *t, int64_t number);
void sim_terminal_deleted(struct sim_terminal *t, int64_t number);
void sim_terminal_cut_off(struct sim_terminal *t);
/* Have they got all that lies in their mailboxes? The second fails the run if not. */
bool sim_terminals_have_all(const struct sim_world *world);
void sim_terminals_check(struct sim_world *world);
/* Tells the ledger what they have got, and forgets it. */
void sim_terminals_collect(struct sim_world *world);
