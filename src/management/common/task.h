/* SPDX-License-Identifier: Apache-2.0 */
/* A task is work that outlives the call which began it, because it waits for a reading thread, for
 * a commit, a timer or a slow client. Most tasks answer a request. One without a reply runs in the
 * background.
 *
 * The code that uses a task, its owner, defines a struct that begins with a struct task, and every
 * callback is given that struct. A task goes from step to step: read, commit, print. A step that
 * fails ends it with an error reply, in the same words for all requests, so the owner's code has
 * only the path on which all goes well. Because an error ends the task, the owner's read() returns
 * one only if the request cannot go on. It records a result such as "there is no such row" in the
 * struct instead.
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
    json_t *answer;  /* what task_finish() replies */
    bool any;        /* for control_print(): the answer has an element */
    bool is_reading; /* the reading thread has the struct */
    unsigned holds;  /* callbacks that are still to come, see task_hold() */
    /* Which reading thread does its reads. By default it is the one for operators' requests. */
    enum store_fetch_lane lane;
    struct arena arena; /* for what lives as long as the task */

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
    bool has_portion;  /* a portion has been read and waits to be printed */
    bool is_abandoned; /* it was freed while it was held */
};

/* Allocates the owner's struct, filled with zeros. clear() frees what else it holds; it may be
 * NULL, and so may reply. Returns NULL after an error reply. */
void *task_new(struct control *c, struct admin_reply *reply, size_t size, task_fn *clear);
/* Like task_new(), but the task also has a timer, which calls wake(). Such a task must be freed
 * before the MTA. */
void *task_new_with_timer(struct control *c, struct admin_reply *reply, size_t size, task_fn *clear,
                          task_fn *wake);
/* A task that only waits for task_finish() to send this answer. Takes the reference. */
struct task *task_with_answer(struct control *c, struct admin_reply *reply, json_t *answer);
/* Frees the task, which may be NULL. If a read is running, the task is freed only when the read
 * returns, and its next step is not called. By then its struct control may be gone. */
void task_free(void *task);
/* task_hold() keeps a task in memory, as a running read does, until a callback that cannot be
 * cancelled has come. That callback begins with task_release(), which returns false if task_free()
 * has been called meanwhile. */
void task_hold(void *task);
bool task_release(void *task);

/* Keeps a JSON value until the task is freed, and takes over the caller's reference. Returns the
 * value, or NULL if that is NULL or memory is short. */
json_t *task_keep(void *task, json_t *value);
/* The directory that is in force now. Later changes do not affect it, and it lasts as long as the
 * task. Call this at most once. */
struct directory *task_directory(void *task);

/* Sets the task's timer. With 0 it fires as soon as the event loop has done its other work, and -1
 * stops it. */
void task_wake_in(void *task, int64_t ms);
/* Frees the timer, for a task that may outlive the event loop from now on. */
void task_end_timer(void *task);

/* Each of these finishes the reply and frees the task. */
void task_answer(void *task, json_t *body);
void task_refuse(void *task, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Replies with the error, or else with task.answer. It can be passed as the callback of a
 * commit. */
void task_finish(void *task, int result);

/* Runs read() on a reading thread, and then() if that has succeeded. */
void task_read(void *task, task_read_fn *read, task_fn *then);
/* Like task_read(), for a task that deals with a failure itself: done() is called in any case. */
void task_try_read(void *task, task_read_fn *read, task_result_fn *done);
/* Begins a transaction. If memory is short, it ends the task with an error and returns NULL. */
struct store_txn *task_begin(void *task);
/* Calls then() when the transaction is durable. If then is NULL, task.answer is sent. */
void task_commit(void *task, struct store_txn **txn, task_fn *then);
/* Replies with JSON that begins with opening and goes on in portions, and then frees the task. Each
 * portion is read and printed when the client has taken the one before; read may be NULL. Nothing
 * is sent before the first read has ended, so that a failure of that read can still get an HTTP
 * error status. A later failure breaks the answer off, so the client cannot take it for
 * complete. */
void task_print(void *task, const char *opening, task_read_fn *read, task_print_fn *print);

/* Finishes a reply with the error of a read. */
void control_reply_unread(struct admin_reply *reply, int error);
/* Whether a read has failed without finding out anything: the store did not answer, or memory was
 * short. In contrast, X4_ENOTFOUND and the errors of damage do say something about what is
 * stored. */
static inline bool control_is_unanswered(int error)
{
    return error == X4_EAGAIN || error == X4_ENOMEM;
}
