/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the retrieval port, and the tasks that do its work. Private to this room.
 *
 * A task is a chain of steps on the event loop. Each step ends with exactly one call that waits for
 * something and names the next step, or that ends the task; after that call the task may be gone.
 * No step runs once the association has ended, unless the task serves the whole mailbox. While a
 * task is reading, it belongs to the reading thread. */
#pragma once

#include "connector/user/retrieval/objects.h"
#include "connector/user/retrieval/retrieval.h"
#include "store/fetch.h"
#include "store/mailbox_watch.h"

enum {
    RETRIEVAL_WHOLE = 256 * 1024, /* octets; a longer result is streamed */
    RETRIEVAL_REMEMBERED = 4,     /* answers, for each association */
};

struct retrieval_task;

/* Only a few reads are in a lane at once, so that its other users never wait for many. */
struct retrieval_node {
    struct retrieval_gate {
        struct list waiting;
        unsigned reading;
    } gates[STORE_FETCH_LANES];
};

struct retrieval_mailbox {
    struct user_mailbox *mailbox; /* NULL: nobody has bound with P7 yet */
    struct store_watch watch;
    uint64_t version;  /* counts the notifications of any change */
    uint64_t arrivals; /* counts the notifications of deliveries */
    uint64_t numbered; /* what arrivals was when the last finished numbering began */
    int numbering_error;
    bool is_numbering;
    bool is_used_up; /* It has no numbers left, and the operator has been told. */
    int64_t last_number;
    int64_t alerted;     /* A user at this node has been alerted to all entries up to this one. */
    unsigned writers;    /* tasks whose changes the next operation has to see */
    struct list waiting; /* tasks that wait for the numbering or the writers */
};

struct retrieval_answer {
    int64_t operation;
    uint64_t version;    /* of the mailbox */
    unsigned registered; /* the version of the default attributes */
    size_t argument_len;
    struct buf octets; /* the argument, and then the result */
};

/* The state for one association. */
struct retrieval_session {
    struct list queued;                        /* operations that have not begun */
    struct retrieval_task *current, *alerting; /* each may be NULL */
    struct buf restrictions;                   /* the TLV from the bind, or empty */
    struct retrieval_answer answers[RETRIEVAL_REMEMBERED];
    unsigned next_answer;
    bool has_logged_failure, has_logged_left_out;

    bool has_alerts;
    int64_t alerted;           /* the last entry that needs no alert any more */
    uint64_t alerted_arrivals; /* what the mailbox's arrivals was when that was found */
    int64_t alert_again_at;    /* after a failure */
};

/* How far a task has got through the entries that it selects. */
struct retrieval_walk {
    int64_t passed;   /* the last number that was looked at */
    size_t index;     /* of the next in the request's numbers */
    int64_t selected; /* how many have been visited */
    int64_t next;     /* the first that the limit has left out, or 0 */
    bool is_done;
};

typedef void retrieval_step(struct retrieval_task *t, int result);

struct retrieval_kind {
    size_t size;                             /* of a struct that begins with the task */
    void (*begin)(struct retrieval_task *t); /* the first step of an operation */
    /* Runs on the reading thread for each selected entry. If it returns X4_ENOTFOUND, the entry has
     * been deleted meanwhile and does not count. */
    int (*visit)(struct retrieval_task *t, struct retrieval_entry *entry);
    /* The rest may be NULL. This runs on the reading thread after the visits of a portion. */
    int (*read_more)(struct retrieval_task *t, struct store *reader);
    /* Gets ROSE_EV_SEND, or the outcome of the task's own invocation. */
    void (*event)(struct retrieval_task *t, const struct rose_event *event);
    void (*end)(struct retrieval_task *t); /* The MTA may be gone. */
};

struct retrieval_task {
    const struct retrieval_kind *kind;
    struct user_assoc *a;
    struct retrieval_session *session;
    struct retrieval_mailbox *box;
    struct slice dn;
    struct arena arena;
    struct ms_check check;
    struct ms_request request;
    struct retrieval_walk walk;
    struct buf out;    /* what the visits have written */
    struct buf listed; /* of int32_t: the new entries in the result */

    struct rose_invocation *invocation; /* NULL: there is none to answer */
    struct slice argument;
    unsigned registered; /* the version of the default attributes in the request */
    uint64_t version;    /* of the mailbox, before the first read; 0: do not remember the answer */
    int64_t last_number; /* likewise */
    bool is_streaming;
    bool awaits_user;    /* No step will follow by itself, so it ends with the association. */
    bool serves_mailbox; /* It goes on without its association. */
    bool is_background;  /* Its reads take the lane of operators and upkeep. */
    bool is_writer;

    /* These are for task.c and numbering.c. */
    struct list link; /* in whatever it waits for */
    unsigned references;
    uint64_t arrivals;
    retrieval_step *then;
    struct store_fetch fetch;
    int64_t damaged_object; /* that the fetch has met, or 0 */
};

extern const struct retrieval_kind retrieval_summarize, retrieval_list, retrieval_fetch,
    retrieval_delete, retrieval_register;

/* ---- task.c ---------------------------------------------------------------------------------- */

/* NULL: out of memory. */
struct retrieval_task *retrieval_task_new(struct user_assoc *a, const struct retrieval_kind *kind);
void retrieval_end(struct retrieval_task *t);
/* For whoever has added to its references, in order to use its memory beyond its end. */
void retrieval_release(void *task);
/* Runs the step t->then. It has the type of a completion. */
void retrieval_resume(void *task, int result);
/* read() gets the task. */
void retrieval_read(struct retrieval_task *t, int (*read)(struct store *reader, void *task),
                    retrieval_step *then);
/* fill() adds the operations to the transaction. */
void retrieval_commit(struct retrieval_task *t,
                      void (*fill)(struct retrieval_task *t, struct store_txn *txn),
                      retrieval_step *then);
/* Until the task ends, no operation on this mailbox begins at this node. */
void retrieval_become_writer(struct retrieval_task *t);

/* ---- numbering.c ----------------------------------------------------------------------------- */

/* Waits until all that has arrived so far has its number, and the mailbox has no writer. */
void retrieval_await_turn(struct retrieval_task *t, retrieval_step *then);
/* Resumes the tasks of this association's mailbox whose turn has come. */
void retrieval_give_turns(struct user_assoc *a);

/* ---- walk.c ---------------------------------------------------------------------------------- */

/* Visits the next portion of the entries that the request selects. */
void retrieval_walk_on(struct retrieval_task *t, retrieval_step *then);
struct store_selection retrieval_selection(const struct retrieval_task *t);

/* ---- answer.c -------------------------------------------------------------------------------- */

/* Reads the argument into t->request and awaits the turn, or else refuses the operation. */
void retrieval_take_request(struct retrieval_task *t, retrieval_step *then);
/* If there is an error or a refusal, this tells the user, ends the task and returns true. */
bool retrieval_has_failed(struct retrieval_task *t, int error);
/* Sends a whole result, and does not end the task. False: the association is being aborted. */
bool retrieval_answer(struct retrieval_task *t, struct slice result);
/* Returns false if the answer is not known. */
bool retrieval_answer_again(struct user_assoc *a, struct retrieval_session *session,
                            struct rose_invocation *invocation, struct slice argument);
/* Appends a member that is an explicitly tagged sequence number, unless that is 0. */
void retrieval_put_number(struct buf *out, uint32_t tag, int64_t number);
/* Notes that the result has something of this entry. */
void retrieval_note_listed(struct retrieval_task *t, const struct ms_entry *entry);
/* After the last octet of the result, this marks those entries as listed, and ends the task. */
void retrieval_finish(struct retrieval_task *t);

/* ---- alert.c --------------------------------------------------------------------------------- */

/* These are parts of the port's open(), look() and close(). */
int retrieval_alerts_open(struct user_assoc *a, struct retrieval_session *session,
                          struct ms_bind_result *result);
int64_t retrieval_alerts_look(struct user_assoc *a, struct retrieval_session *session);
void retrieval_alerts_close(struct user_assoc *a);
/* Stores that the entries up to this number need no alert; as user_store_setting(). */
int retrieval_store_alerted(struct user_assoc *a, int64_t number, struct mta_done done);
