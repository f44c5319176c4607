/* SPDX-License-Identifier: Apache-2.0 */
/* A task is work that outlives the call which began it, because it waits for a reading thread, for
 * a commit, a timer or a slow client. Most tasks answer a request. One without a reply runs in the
 * background.
 *
 * The owner's struct begins with a struct task, and every callback is given that struct. A task
 * goes from step to step: read, commit, print. A step that fails ends it with an error reply, in
 * the same words for all requests, so the owner's code has only the path on which all goes well.
 * For the same reason read() returns an error only if the request cannot go on, and leaves a
 * finding such as "there is no such row" in the struct.
 *
 * The connection of a request that waits is suspended, so its reply stays valid even if the client
 * has gone. During a read the struct belongs to the reading thread (store/fetch.h); all other
 * callbacks run on the event loop. */
#pragma once

#include "base/error.h"
#include "management/common/common.h"
#include "store/fetch.h"

typedef void task_fn(void *task);
typedef void task_result_fn(void *task, int result);
typedef int task_read_fn(struct store *reader, void *task);
/* Appends what has been read, which may be nothing. Returns true if a further portion follows. */
typedef bool task_print_fn(void *task, struct buf *out);

struct task {
    struct control *c;
    struct admin_reply *reply;
    json_t *answer;             /* what task_finish() replies */
    bool any;                   /* for control_print(): the answer has an element */
    bool is_reading;            /* the reading thread has the struct */
    unsigned holds;             /* callbacks that are still to come, see task_hold() */
    enum store_fetch_lane lane; /* of its reads; that for operators unless the owner sets another */
    struct arena arena;         /* for what lives as long as the task */

    /* The rest is for task.c only. */
    task_fn *clear, *then;
    json_t *kept;                /* see task_keep() */
    struct directory *directory; /* see task_directory() */
    task_result_fn *done;
    task_print_fn *print;
    const char *opening; /* of the answer, until it has been printed */
    struct io_timer *timer;
    struct store_fetch fetch;
    int result;        /* of the portion that waits to be printed */
    bool has_portion;  /* there is one */
    bool is_abandoned; /* it was freed while it was held */
};

/* Allocates the owner's struct, filled with zeros. clear() frees what else it holds; it may be
 * NULL, and so may reply. Returns NULL after an error reply. */
void *task_new(struct control *c, struct admin_reply *reply, size_t size, task_fn *clear);
/* The same for a task that has a timer, which calls wake(). It must be freed before the MTA. */
void *task_new_with_timer(struct control *c, struct admin_reply *reply, size_t size, task_fn *clear,
                          task_fn *wake);
/* A task that only waits for task_finish() to send this answer. Takes the reference. */
struct task *task_with_answer(struct control *c, struct admin_reply *reply, json_t *answer);
/* Takes NULL. During a read the task is freed when that returns, and its next step is not called.
 * By then its struct control may be gone. */
void task_free(void *task);
/* Gives the same protection for another callback that cannot be cancelled. That callback begins
 * with task_release(), which returns false if the task has been freed meanwhile. */
void task_hold(void *task);
bool task_release(void *task);

/* Takes the reference, and gives it up when the task is freed. Returns the value, or NULL if that
 * is NULL or memory is short. */
json_t *task_keep(void *task, json_t *value);
/* The directory that is in force now. Later changes do not affect it, and it lasts as long as the
 * task. Call this at most once. */
struct directory *task_directory(void *task);

/* Sets the timer. 0 lets the loop do other work first, and -1 stops it. */
void task_wake_in(void *task, int64_t ms);

/* Each of these finishes the reply and frees the task. */
void task_answer(void *task, json_t *body);
void task_refuse(void *task, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Replies with the error, or else with task.answer. It fits as the completion of a commit. */
void task_finish(void *task, int result);

/* Runs read() on a reading thread, and then() if that has succeeded. */
void task_read(void *task, task_read_fn *read, task_fn *then);
/* The same for a task that deals with a failure itself: done() is called in any case. */
void task_try_read(void *task, task_read_fn *read, task_result_fn *done);
/* Returns NULL after it has ended the task with an error. */
struct store_txn *task_begin(void *task);
/* Calls then() when the transaction is durable. If that is NULL, task.answer is sent. */
void task_commit(void *task, struct store_txn **txn, task_fn *then);
/* Replies with JSON that begins with opening and goes on in portions, and then frees the task. Each
 * portion is read and printed when the client has taken the one before; read may be NULL. The
 * answer begins after the first read, so that its failure has a status. A later failure breaks the
 * answer off, which the client cannot take for a complete one. */
void task_print(void *task, const char *opening, task_read_fn *read, task_print_fn *print);

/* Finishes a reply with the error of a read. */
void control_reply_unread(struct admin_reply *reply, int error);
/* These errors say nothing about what is stored, unlike X4_ENOTFOUND and those of damage. */
static inline bool control_is_unanswered(int error)
{
    return error == X4_EAGAIN || error == X4_ENOMEM;
}
