/* SPDX-License-Identifier: Apache-2.0 */
#include "store/writer.h"

#include "os/clock/clock.h"

#include <assert.h>
#include <stdio.h>

enum { MS_NS = 1000 * 1000, SECOND_NS = 1000 * 1000 * 1000, STRIDE_GROWTH = 8 };

static struct store_txn *txn_of(struct list *link)
{
    return LIST_ITEM(link, struct store_txn, link);
}

/* ---- executing a group ----------------------------------------------------------------------- */

/* Keeps the first fault since the last report, because it says most about the cause. */
static void note_fault(struct writer *w, int error, const char *text)
{
    pthread_mutex_lock(&w->lock);
    if (!w->fault.error) {
        w->fault.error = error;
        snprintf(w->fault.text, sizeof(w->fault.text), "%s", text);
    }
    pthread_mutex_unlock(&w->lock);
}

static void note_engine_fault(struct writer *w, int error)
{
    note_fault(w, error, w->engine->ops->text(w->engine));
}

static int apply_txn(struct engine *engine, const struct store_txn *txn)
{
    int rc = X4_OK;

    for (const struct op *op = txn->first; op && !rc; op = op->next)
        rc = engine->ops->apply(engine, op);
    for (const struct op *op = txn->first; op && !rc && engine->ops->settle; op = op->next)
        rc = engine->ops->settle(engine, op);
    return rc;
}

/* Up to the first operation that could free a digest or a place for those after it. An error other
 * than X4_EEXIST ends the group: SQLite may have rolled back, and would commit each statement. */
static int test_txn(struct engine *engine, const struct store_txn *txn)
{
    int rc = X4_OK;

    for (const struct op *op = txn->first;
         op && !rc && op->kind != OP_EXPIRE && op->kind != OP_DELETE_DELIVERY &&
         op->kind != OP_MOVE_DELIVERIES;
         op = op->next)
        rc = engine->ops->test(engine, op);
    return rc;
}

static void note_trouble(struct writer *w, int rc)
{
    const bool is_disk = rc == X4_EIO || rc == X4_EFULL || rc == X4_EREADONLY;

    if (rc ? !is_disk : !w->trouble.error)
        return;
    pthread_mutex_lock(&w->lock);
    w->trouble.error = rc;
    snprintf(w->trouble.text, sizeof(w->trouble.text), "%s", w->engine->ops->text(w->engine));
    pthread_mutex_unlock(&w->lock);
}

/* Executes the transactions from one link up to (but not including) another as one transaction. */
static int commit_range(struct writer *w, struct list *from, const struct list *to)
{
    struct engine *engine = w->engine;
    int rc = engine->ops->begin ? engine->ops->begin(engine) : X4_OK;
    const bool begun = !rc;

    assert(!w->lost && !w->out);
    for (struct list *link = from; link != to && !rc; link = link->next) {
        struct store_txn *txn = txn_of(link);
        const int tested = w->testing ? test_txn(engine, txn) : X4_OK;

        txn->is_culprit = tested == X4_EEXIST;
        rc = txn->is_culprit ? X4_OK : tested ? tested : apply_txn(engine, txn);
    }
    if (!rc)
        rc = engine->ops->commit(engine);
    note_trouble(w, rc);
    if (rc && begun)
        engine->ops->rollback(engine);
    return rc;
}

/* False: there is no connection yet. */
static bool reconnect(struct writer *w, bool *committed)
{
    const int rc = w->engine->ops->shared->reconnect(w->engine, committed);

    if (rc == X4_EFENCED)
        w->out = rc;
    w->lost = rc && !w->out;
    if (w->lost && !w->loss_told)
        note_engine_fault(w, X4_ELOST);
    w->loss_told = w->lost;
    return !w->lost;
}

static void cancel_takeovers_in(struct list *from, const struct list *to)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = txn_of(link);

        if (txn_has_op(txn, OP_TAKE_NODE)) {
            txn->result = X4_ESTALE;
            txn->first = NULL;
        }
    }
}

/* A takeover that was decided before an outage may be wrong now. The outage may have cut off a slow
 * commit of the other node, which would have made the takeover fail, and that node may need a
 * little longer than we to reconnect. */
static void cancel_takeovers(struct writer *w, struct list *unstored)
{
    cancel_takeovers_in(unstored, &w->group);
    pthread_mutex_lock(&w->lock);
    cancel_takeovers_in(w->queue.next, &w->queue);
    pthread_mutex_unlock(&w->lock);
}

/* Commits the range exactly once, however often the connection breaks. If w->lost is set
 * afterwards, there is no result yet, and the call is to be repeated later. */
static int commit_once(struct writer *w, struct list *from, struct list *to)
{
    int rc = X4_ELOST;

    for (int round = 0; round < 2 && rc == X4_ELOST; round++) {
        bool committed = false;

        if (w->lost) {
            if (!reconnect(w, &committed))
                break;
            cancel_takeovers(w, committed ? to : from);
        }
        if (w->out || committed)
            return w->out;
        rc = commit_range(w, from, to);
        w->lost = rc == X4_ELOST;
    }
    if (rc == X4_EFENCED)
        w->out = rc;
    return rc;
}

static void give_up_connection(struct writer *w)
{
    w->lost = false;
    w->out = X4_ELOST;
}

static void fail_range(struct writer *w, struct list *from, const struct list *to, int error)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = txn_of(link);

        if (txn->result)
            continue;
        txn->result = error;
        if (!txn->done && !w->out)
            note_engine_fault(w, error);
    }
}

/* After an I/O error nothing is repeated: it is unknown what was written until the engine has
 * recovered, and callers can commit their work again. */
static void fail_on_device(struct writer *w, struct list *from, const struct list *to)
{
    note_engine_fault(w, X4_EIO);
    fail_range(w, from, to, X4_EIO);
    if (w->engine->ops->recover)
        w->engine->ops->recover(w->engine);
}

/* Transactions that failed while they were built; they have no operations. */
static void note_unbuilt(struct writer *w, struct list *group)
{
    LIST_FOR(const struct store_txn, txn, group, link) {
        if (txn->result && txn->result != X4_EFENCED && !txn->done)
            note_fault(w, txn->result, x4_strerror(txn->result));
    }
}

/* Lets those fail that the engine can name. False: there are none. */
static bool fail_culprits(struct writer *w, const struct list *to, int error)
{
    const struct engine_shared_ops *shared = w->engine->ops->shared;
    bool found = false;

    if (shared && shared->find_culprits)
        shared->find_culprits(w->engine, error, w->rest, to);
    for (struct list *link = w->rest; link != to; link = link->next) {
        if (!txn_of(link)->is_culprit || txn_of(link)->result)
            continue;
        fail_range(w, link, link->next, error);
        txn_of(link)->first = NULL;
        found = true;
    }
    return found;
}

/* Decides how to go on when so many transactions have failed together. Hundreds of single commits
 * would hold up all mail, as when a peer repeats its messages after a crash. So SQLite tests each
 * before it applies it, and a shared store asks its engine for the culprits or else bisects. */
static void narrow(struct writer *w, const struct list *to, unsigned count, int error)
{
    assert(count > 1 && error != X4_EIO);
    if (error == X4_EEXIST && w->engine->ops->test && !w->testing) {
        w->testing = true;
    } else if (!w->engine->ops->shared) {
        w->testing = false;
        w->stride = 1;
    } else if (fail_culprits(w, to, error)) {
        w->suspects = 0;
    } else {
        w->suspects = count;
        w->stride = (count + 1) / 2;
    }
}

/* Moves on past so many transactions that have their outcome, and chooses the next stride. */
static void advance(struct writer *w, struct list *to, unsigned count, int result)
{
    w->rest = to;
    if (!w->engine->ops->shared)
        return;
    w->suspects = result || w->suspects < count ? 0 : w->suspects - count;
    if (w->suspects)
        w->stride = (w->suspects + 1) / 2;
    else
        w->stride = result ? 1 : count * STRIDE_GROWTH;
}

static void execute_stride(struct writer *w, struct list *group)
{
    struct list *to = w->rest;
    unsigned count = 0;
    int rc;

    assert(w->rest != group && w->stride > 0);
    for (; to != group && count < w->stride; to = to->next)
        count++;
    rc = commit_once(w, w->rest, to);
    if (w->lost)
        return;
    if (rc == X4_EIO) {
        fail_on_device(w, w->rest, group);
        w->rest = group;
    } else if (rc && !w->out && count > 1) {
        narrow(w, to, count, rc);
    } else if ((rc == X4_EFULL || rc == X4_EDAMAGED) && w->stride > 1) {
        w->stride = 1; /* once more: the engine frees space, or rebuilds its indexes, if it can */
    } else {
        if (rc)
            fail_range(w, w->rest, to, rc);
        else if (w->testing)
            fail_culprits(w, to, X4_EEXIST);
        for (struct list *link = w->rest; link != to && !rc; link = link->next)
            txn_of(link)->heartbeat = w->engine->heartbeat;
        advance(w, to, count, rc);
    }
}

/* A commit that fails is no heartbeat, and the empty transaction that would be one waits behind the
 * failing group. So a heartbeat is slipped in between its parts. */
static void take_heartbeat(struct writer *w)
{
    pthread_mutex_lock(&w->lock);
    w->heartbeat_pending = w->heartbeat_asked;
    w->heartbeat_asked = WRITER_NO_HEARTBEAT;
    pthread_mutex_unlock(&w->lock);
}

static void execute_heartbeat(struct writer *w)
{
    const int rc = commit_once(w, w->rest, w->rest);

    if (w->lost)
        return;
    if (rc == X4_EIO)
        fail_on_device(w, w->rest, w->rest);
    pthread_mutex_lock(&w->lock);
    if (!rc)
        w->heartbeat_made = w->heartbeat_pending;
    pthread_mutex_unlock(&w->lock);
    w->heartbeat_pending = WRITER_NO_HEARTBEAT;
}

/* Executes the group as one transaction of the engine, with one flush for all. If that fails,
 * nothing of it is stored, and it is executed in parts, so that one failing transaction does not
 * affect the others. After a lost connection the next call goes on where this one stopped. */
static void execute_group(struct writer *w, struct list *group)
{
    if (!w->rest) {
        if (!w->out)
            note_unbuilt(w, group);
        w->rest = group->next;
        w->stride = GROUP_TXNS_MAX;
        w->suspects = 0;
        w->testing = false;
    }
    do {
        if (w->heartbeat_pending != WRITER_NO_HEARTBEAT) {
            execute_heartbeat(w);
            continue;
        }
        execute_stride(w, group);
        if (w->rest != group && !w->lost)
            take_heartbeat(w);
    } while (w->rest != group && !w->lost);
    if (!w->lost)
        w->rest = NULL;
}

/* Reports a failure once, and again only after upkeep has succeeded in between. */
static void execute_upkeep(struct writer *w)
{
    bool more = false;
    int rc = w->out || !w->engine->ops->upkeep ? X4_OK : w->engine->ops->upkeep(w->engine, &more);

    assert(!w->lost);
    if (rc == X4_ELOST || rc == X4_EFENCED) /* the next commit finds that too */
        w->upkeep_error = rc;
    if (rc && rc != w->upkeep_error)
        note_engine_fault(w, rc);
    w->upkeep_error = rc;
    w->upkeep_due = more && !rc;
}

/* ---- the queue ------------------------------------------------------------------------------- */

static int64_t now_ns(void)
{
    return clock_read_ns(CLOCK_MONOTONIC);
}

/* Does it count for commit_delay.h? With SQLite a commit costs too little to be worth a delay. */
static bool brings_message(const struct writer *w, const struct store_txn *txn)
{
    return w->engine->ops->shared && !txn->lazy && txn_has_op(txn, OP_PUT_OBJECT);
}

/* Takes the next group from the queue; the lock is held. The oldest come first, so that none waits
 * for ever. Returns how many bring a message. */
static unsigned take_group(struct writer *w, struct list *group)
{
    unsigned messages = 0;
    size_t octets = 0;

    for (unsigned n = 0; n < GROUP_TXNS_MAX && !list_empty(&w->queue); n++) {
        struct list *link = w->queue.next;

        octets += txn_of(link)->arena.used;
        if (n > 0 && octets > GROUP_OCTETS_MAX)
            break;
        list_move_back(group, link);
        w->queued--;
        w->awaited -= !txn_of(link)->lazy;
        messages += brings_message(w, txn_of(link));
    }
    assert(w->awaited <= w->queued && messages <= w->delay.queued);
    w->delay.queued -= messages;
    return messages;
}

/* Executes one group, if there is one, and a part of the upkeep. The lock is held at entry and at
 * return, and released in between. */
static void work_once(struct writer *w)
{
    const unsigned messages = list_empty(&w->group) ? take_group(w, &w->group) : 0;
    const int64_t began_ns = now_ns();
    bool first;

    pthread_mutex_unlock(&w->lock);
    if (!list_empty(&w->group))
        execute_group(w, &w->group);
    pthread_mutex_lock(&w->lock);
    if (w->lost)
        return;
    commit_delay_begin(&w->delay, messages, began_ns, now_ns());
    first = list_empty(&w->ended) && !list_empty(&w->group);
    w->engine->awaited = !list_empty(&w->queue);
    list_move_all(&w->ended, &w->group);
    pthread_cond_signal(&w->progress);
    pthread_mutex_unlock(&w->lock);
    if (first && w->wake)
        w->wake(w->wake_ctx);
    execute_upkeep(w);
    pthread_mutex_lock(&w->lock);
}

/* ---- lazy transactions ----------------------------------------------------------------------- */

static int64_t after_ms(int64_t ms)
{
    return now_ns() + ms * MS_NS;
}

static bool is_over(int64_t due_ns)
{
    return now_ns() >= due_ns;
}

/* The lock is held at entry and at return. */
static void await_work(struct writer *w, int64_t until_ns)
{
    const struct timespec until = {(time_t)(until_ns / SECOND_NS), (long)(until_ns % SECOND_NS)};

    pthread_cond_clockwait(&w->work, &w->lock, CLOCK_MONOTONIC, &until);
}

static bool is_pressed(const struct writer *w)
{
    return w->queued >= LAZY_TXNS_MAX || w->hurry || w->stop;
}

/* The queue is not empty: must it be executed now? */
static bool is_due(const struct writer *w)
{
    assert(!list_empty(&w->queue));
    return w->awaited > 0 || is_pressed(w) || is_over(w->due_ns);
}

/* The lock is held at entry and at return. */
static void upkeep_once(struct writer *w)
{
    w->engine->awaited = false;
    pthread_mutex_unlock(&w->lock);
    execute_upkeep(w);
    pthread_mutex_lock(&w->lock);
}

/* The lock is held at entry and at return. */
static void retry_connection(struct writer *w)
{
    const int64_t next_ns = after_ms(RECONNECT_MS);

    while (!is_over(next_ns))
        await_work(w, next_ns);
    if (w->stop || (w->hurry && is_over(w->give_up_ns)))
        give_up_connection(w);
    work_once(w);
}

static void *thread_main(void *ctx)
{
    struct writer *w = ctx;

    pthread_mutex_lock(&w->lock);
    for (;;) {
        bool idle = list_empty(&w->queue);

        if (w->lost)
            retry_connection(w);
        else if (!idle && !is_pressed(w) && commit_delay_goes_on(&w->delay, now_ns()))
            await_work(w, w->delay.until_ns);
        else if (!idle && is_due(w))
            work_once(w);
        else if (w->upkeep_due && !w->stop)
            upkeep_once(w);
        else if (w->stop)
            break;
        else if (idle)
            pthread_cond_wait(&w->work, &w->lock);
        else
            await_work(w, w->due_ns);
    }
    pthread_mutex_unlock(&w->lock);
    return NULL;
}

void writer_submit(struct writer *w, struct store_txn *txn)
{
    bool wakes = !txn->lazy;

    pthread_mutex_lock(&w->lock);
    if (brings_message(w, txn)) {
        const int64_t now = now_ns();
        const bool was_delayed = commit_delay_goes_on(&w->delay, now);

        commit_delay_add(&w->delay, now);
        wakes = !was_delayed || !commit_delay_goes_on(&w->delay, now);
    }
    if (w->queued == 0)
        w->due_ns = after_ms(LAZY_MS);
    wakes |= w->queued == 0 || w->queued + 1 == LAZY_TXNS_MAX;
    list_push_back(&w->queue, &txn->link);
    w->queued++;
    w->awaited += !txn->lazy;
    pthread_mutex_unlock(&w->lock);
    if (wakes) /* only now, or it would wake up to wait for the lock */
        pthread_cond_signal(&w->work);
}

void writer_run(struct writer *w)
{
    assert(!w->threaded);
    pthread_mutex_lock(&w->lock);
    do
        work_once(w);
    while (!list_empty(&w->queue) && !w->lost);
    pthread_mutex_unlock(&w->lock);
}

void writer_wait(struct writer *w)
{
    assert(w->threaded);
    pthread_mutex_lock(&w->lock);
    w->hurry = true;
    w->give_up_ns = after_ms(RECONNECT_TIMEOUT_MS);
    pthread_cond_signal(&w->work);
    while (list_empty(&w->ended))
        pthread_cond_wait(&w->progress, &w->lock);
    w->hurry = false;
    pthread_mutex_unlock(&w->lock);
}

void writer_insist(struct writer *w)
{
    assert(!w->threaded);
    if (w->lost)
        writer_run(w);
    if (w->lost)
        give_up_connection(w);
}

int64_t writer_ask_heartbeat(struct writer *w, int64_t now_ms)
{
    int64_t made;

    pthread_mutex_lock(&w->lock);
    w->heartbeat_asked = now_ms;
    made = w->heartbeat_made;
    pthread_mutex_unlock(&w->lock);
    return made;
}

void writer_trouble(struct writer *w, struct writer_fault *out)
{
    pthread_mutex_lock(&w->lock);
    *out = w->trouble;
    pthread_mutex_unlock(&w->lock);
}

void writer_collect(struct writer *w, struct list *to, struct writer_fault *fault)
{
    pthread_mutex_lock(&w->lock);
    list_move_all(to, &w->ended);
    *fault = w->fault;
    w->fault.error = X4_OK;
    pthread_mutex_unlock(&w->lock);
}

int writer_start(struct writer *w, struct engine *engine, const struct store_params *params)
{
    *w = (struct writer){.engine = engine, .threaded = params->threaded, .upkeep_due = true};
    if (w->threaded) {
        w->wake = params->wake;
        w->wake_ctx = params->wake_ctx;
    }
    w->heartbeat_pending = w->heartbeat_asked = w->heartbeat_made = WRITER_NO_HEARTBEAT;
    list_init(&w->group);
    list_init(&w->queue);
    list_init(&w->ended);
    pthread_mutex_init(&w->lock, NULL);
    pthread_cond_init(&w->work, NULL);
    pthread_cond_init(&w->progress, NULL);
    if (w->threaded && pthread_create(&w->thread, NULL, thread_main, w) != 0)
        return X4_ENOMEM;
    return X4_OK;
}

void writer_stop(struct writer *w)
{
    pthread_mutex_lock(&w->lock);
    w->stop = true;
    pthread_cond_signal(&w->work);
    pthread_mutex_unlock(&w->lock);
    if (w->threaded)
        pthread_join(w->thread, NULL);
    pthread_cond_destroy(&w->progress);
    pthread_cond_destroy(&w->work);
    pthread_mutex_destroy(&w->lock);
}
