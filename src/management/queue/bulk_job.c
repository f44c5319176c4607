/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out an operator's command about many queued items, such as to delete all that match a
 * filter. A job selects the items first and then treats them in portions, so that the event loop
 * handles other work in between and the disk can catch up. A deletion with a delay holds the items
 * first, so that it can still be undone. Like the job, that hold exists only in memory. If the MTA
 * restarts or the queue moves to another node, the deletion is therefore cancelled, and leaves no
 * item on hold. The file also keeps the list of jobs, and ends them when
 * the MTA stops.
 *
 * Its states are selecting, selected, (holding, waiting,) running and done. A job that the operator
 * stops goes on to undoing and stopped. */
#include "management/queue/bulk_job.h"

#include "api/spec/refusals.h"
#include "base/compare.h"
#include "base/error.h"
#include "management/common/context.h"
#include "management/queue/item_addresses.h"
#include "management/queue/item_search.h"
#include "management/search/selection.h"
#include "mta/core/node.h"
#include "mta/spool/row_fetch.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    JOBS_MAX = 32,
    /* The job pauses while more octets than this wait for the disk. */
    PENDING_MAX = 4 * 1024 * 1024,
    ITEMS_AT_ONCE = 64,
    /* With a shared store the job also pauses while more than this many of its commits are pending,
     * because the node's heartbeat has to wait behind them. */
    SHARED_WAITING_MAX = 2 * ITEMS_AT_ONCE,
    BEHIND_MS = 20,
    UNANSWERED_MS = 200,
    SAMPLE_MAX = 10000,      /* see count_addresses() */
    KEPT_MS = 5 * 60 * 1000, /* how long a selection or an ended job is kept */
};

struct job_item {
    int64_t id; /* first, for compare_int64() */
    bool held;  /* by this job */
    bool stays; /* The preview has found that a reroute would not move it. */
};

static struct job_item *items_of(const struct job *job)
{
    return (void *)job->items.p;
}

const char *job_action_name(enum admin_queue_action action)
{
    static const char *const names[] = {"hold",    "release",  "delete", "return",
                                        "reroute", "priority", NULL};

    return names[action];
}

static bool is_at_rest(const struct job *job)
{
    return job->state == JOB_SELECTED || job->state >= JOB_DONE;
}

static void enter(struct job *job, enum job_state state)
{
    job->state = state;
    job->at = 0;
    job->due_ms = state == JOB_WAITING ? mta_wall(control_mta(job->task.c)) + job->delay_ms : 0;
    if (state >= JOB_DONE)
        buf_free(&job->items);
    task_wake_in(job, is_at_rest(job) ? KEPT_MS : state == JOB_WAITING ? job->delay_ms : 0);
}

static void clear(void *ctx)
{
    struct job *job = ctx;

    buf_free(&job->items);
    json_decref(job->request);
    json_decref(job->hints);
}

/* A callback of the store may keep the job's memory alive until after the MTA has gone. So
 * everything that refers to the MTA is released here, and not in clear(). */
void job_drop(struct job *job)
{
    mta_request_cancel(&job->portion);
    list_remove(&job->link);
    task_free(job->search);
    task_free(job);
}

static void abandon(struct job *job, int error, const char *why)
{
    if (job->task.reply)
        admin_reply_error(job->task.reply, error, "%s", why);
    job_drop(job);
}

/* ---- selecting ------------------------------------------------------------------------------- */

/* A rule may hold mail because of a virus, so only a command that names the mail or the rule may
 * release it. There is no search if the items were named by their ids. */
static bool must_stay_held(const struct job *job, const struct mta_item *item)
{
    return job->command.action == ADMIN_QUEUE_RELEASE && control_is_held_by_rule(item) &&
           job->search && !queue_search_names_rule(job->search);
}

json_t *job_left_held(const struct job *job)
{
    json_t *count = json_object_get(job->skipped, API_REFUSAL_HELD_BY_RULE);

    return count ? json_pack("{s:O}", API_REFUSAL_HELD_BY_RULE, count) : NULL;
}

static void select_item(void *ctx, const struct mta_item *item)
{
    struct job *job = ctx;
    const int obstacle =
        job->selected ? queue_command_precheck(job->task.c, &job->command, item) : X4_OK;

    if (search_ids_have(&job->except, item->id))
        return;
    if (must_stay_held(job, item)) {
        control_count(job->skipped, API_REFUSAL_HELD_BY_RULE, 1);
        return;
    }
    if (obstacle) {
        control_count(job->skipped, queue_command_refusal(&job->command, obstacle), 1);
        return;
    }
    buf_append(&job->items, &(struct job_item){item->id}, sizeof(struct job_item));
    control_count(job->by_connector, item->queue->dn, 1);
    control_count(job->by_priority, control_rank_name(item->rank), 1);
    if (job->count++ == 0 || item->arrival_ms < job->oldest_ms)
        job->oldest_ms = item->arrival_ms;
    if (item->arrival_ms > job->newest_ms)
        job->newest_ms = item->arrival_ms;
}

static void become_selected(struct job *job)
{
    enter(job, JOB_SELECTED);
    if (job->selected)
        job->selected(job);
    else
        job_run(job);
}

static void addresses_counted(void *ctx, int error)
{
    struct job *job = ctx;

    job->addresses = (const struct queue_addresses *)job->search;
    job->search = NULL;
    if (error) {
        control_reply_read_error(job->task.reply, error);
        job_drop(job);
        return;
    }
    become_selected(job);
    job->addresses = NULL;
}

/* An evenly spread sample shows the commonest addresses without reading the whole queue. */
static void count_addresses(struct job *job)
{
    const size_t step = job->count > SAMPLE_MAX ? (job->count + SAMPLE_MAX - 1) / SAMPLE_MAX : 1;
    struct queue_addresses *addresses = queue_addresses_new(
        job->task.c, job->items.p, job->count / step, step * sizeof(struct job_item));

    if (!addresses) {
        abandon(job, X4_ENOMEM, "out of memory");
        return;
    }
    job->search = &addresses->search;
    search_run(job->search, addresses_counted, job);
}

static void end_selection(struct job *job)
{
    if (job->items.error) {
        abandon(job, X4_ENOMEM, "out of memory");
        return;
    }
    /* Items are treated by id, so that what is released or rerouted keeps its order. */
    if (job->count) {
        qsort(job->items.p, job->count, sizeof(struct job_item), compare_int64);
        job->first_id = items_of(job)->id;
    }
    if (job->is_dry_run && job->command.action == ADMIN_QUEUE_REROUTE && !job->has_tried_routes)
        task_wake_in(job, 0);
    else if (job->is_dry_run)
        count_addresses(job);
    else
        become_selected(job);
}

/* The preview of a reroute makes a pass over the items, in which it tries their routes. Afterwards
 * the items that would move are selected again. */
static void drop_items_that_stay(struct job *job)
{
    struct buf tried = job->items;
    const struct job_item *entries = items_of(job);
    const size_t count = job->count;

    buf_init(&job->items, tried.max);
    json_object_clear(job->by_connector);
    json_object_clear(job->by_priority);
    job->count = job->at = 0;
    job->newest_ms = 0;
    job->has_tried_routes = true;
    for (size_t i = 0; i < count; i++) {
        const struct mta_item *item = mta_find_item(control_mta(job->task.c), entries[i].id);

        if (item && !entries[i].stays)
            select_item(job, item);
        else
            control_count(job->skipped,
                          queue_command_refusal(&job->command, item ? X4_EEXIST : X4_ENOTFOUND), 1);
    }
    buf_free(&tried);
    end_selection(job);
}

static void search_ended(void *ctx, int error)
{
    struct job *job = ctx;

    if (!error && selection_refuse(job->search, job->task.reply)) {
        job->search = NULL;
        job_drop(job);
        return;
    }
    if (job->command.filter.value[QUEUE_BY_FILTER])
        job->filter = arena_str(&job->task.arena, slice_str(search_redacted_filter(job->search)));
    if (job->count == 0 && json_object_size(job->skipped) == 0)
        job->hints = search_explain(job->search);
    job->search = NULL;
    if (!error) {
        end_selection(job);
        return;
    }
    control_reply_read_error(job->task.reply, error);
    job_drop(job);
}

static bool read_ids(struct job *job, const json_t *ids, struct search_ids *out)
{
    out->count = json_array_size(ids);
    out->sorted = arena_array(&job->task.arena, out->count + 1, sizeof(*out->sorted));
    if (!out->sorted)
        return false;
    for (size_t i = 0; i < out->count; i++)
        out->sorted[i] = control_read_id(json_array_get(ids, i));
    qsort(out->sorted, out->count, sizeof(*out->sorted), compare_int64);
    return true;
}

static void select_named(struct job *job, const struct search_ids *named)
{
    for (size_t i = 0; i < named->count; i++) {
        const struct mta_item *item = mta_find_item(control_mta(job->task.c), named->sorted[i]);

        if (i > 0 && named->sorted[i] == named->sorted[i - 1])
            continue;
        if (item)
            select_item(job, item);
        else
            control_count(job->skipped, queue_command_refusal(&job->command, X4_ENOTFOUND), 1);
    }
    end_selection(job);
}

void job_select(struct job *job, const json_t *ids, const json_t *except)
{
    struct search_ids named;

    if (!read_ids(job, ids, &named) || !read_ids(job, except, &job->except)) {
        abandon(job, X4_ENOMEM, "out of memory");
        return;
    }
    if (ids) {
        select_named(job, &named);
        return;
    }
    job->search = queue_select(&job->task, &job->command.filter, select_item, search_ended);
    if (!job->search)
        job_drop(job);
}

/* ---- passes over the items ------------------------------------------------------------------- */

static void count_refusal(struct job *job, const char *why)
{
    control_count(job->refused, why, 1);
    job->failed++;
}

static void count_result(struct job *job, int result)
{
    if (result)
        count_refusal(job, queue_command_refusal(&job->command, result));
    else
        job->done++;
}

static void on_carried_out(void *ctx, int result)
{
    if (!task_release(ctx))
        return;
    count_result(ctx, result);
    task_wake_in(ctx, 0);
}

static void on_moved(void *ctx, int result)
{
    (void)result; /* Even after an error the item is where it belongs in memory. */
    if (task_release(ctx))
        task_wake_in(ctx, 0);
}

/* For an item that is not in memory: whether it still exists, in a queue that another node
 * serves. */
static bool has_moved(const struct job *job, int64_t id)
{
    const struct mta_queue *queue;

    return mta_node_ops(control_mta(job->task.c))->shares_queues &&
           control_find_queue_of(job->task.c, id, &queue) && !(queue && mta_queue_is_loaded(queue));
}

/* Returns false if the item is gone, being sent or already held. */
static bool hold_in_memory(struct mta_item *item)
{
    if (!item || item->place == MTA_PLACE_HELD || item->place == MTA_PLACE_TAKEN)
        return false;
    mta_queue_move(item, MTA_PLACE_HELD);
    return true;
}

/* Treats one item. Returns true if a callback follows. If the MTA is stalled because the store does
 * not answer, nothing is done or counted, and the item is tried again. */
static bool treat(struct job *job, struct job_item *entry)
{
    struct mta *mta = control_mta(job->task.c);
    const struct mta_item *item = mta_find_item(mta, entry->id);
    const struct mta_done moved = {on_moved, job};
    int error;

    if (job->state == JOB_SELECTING) {
        entry->stays = mta_reroute_is_pointless(mta, entry->id, job->command.to);
        return false;
    }
    if (job->state == JOB_HOLDING) {
        entry->held = hold_in_memory(mta_find_item(mta, entry->id));
        return false;
    }
    if (job->state == JOB_UNDOING)
        return entry->held && mta_undo_hold(mta, entry->id, moved) == X4_OK;
    if (job->delay_ms && item && item->place != MTA_PLACE_HELD) { /* A later release prevails. */
        count_refusal(job, "the item was not on hold when the delay expired");
        return false;
    }
    if (!item && has_moved(job, entry->id)) {
        count_refusal(job, "the queue has moved to another node; repeat the command");
        return false;
    }
    job->command.item = entry->id;
    error = queue_command_run(job->task.c, &job->command,
                              (struct mta_done){on_carried_out, job, job->user});
    if (error && !mta_is_stalled(mta))
        count_result(job, error);
    return !error;
}

static size_t envelope_octets(const struct job *job, int64_t id)
{
    struct store_queued rows;

    return mta_item_rows(control_mta(job->task.c), id, &rows) ? 0 : rows.object.envelope.len;
}

static void treat_portion(struct job *job, size_t count)
{
    const struct mta *mta = control_mta(job->task.c);

    for (size_t octets = 0; count > 0 && octets < CONTROL_DECODED_AT_ONCE && !mta_is_stalled(mta);
         count--) {
        struct job_item *entry = &items_of(job)[job->at];
        bool begun;

        octets += envelope_octets(job, entry->id);
        task_hold(job);
        begun = treat(job, entry);
        if (!begun)
            task_release(job);
        job->at += begun || !mta_is_stalled(mta);
    }
}

/* If the store does not answer, the job tries again later. If the MTA is stopping (X4_ESTATE),
 * nothing is done here, because control_end_jobs() ends the job. */
static void portion_fetched(void *ctx, int result, size_t count)
{
    struct job *job = ctx;

    if (result == X4_ESTATE)
        return;
    if (result && job->state == JOB_SELECTING) {
        control_reply_read_error(job->task.reply, result);
        job_drop(job);
        return;
    }
    if (control_is_unanswered(result)) {
        task_wake_in(job, UNANSWERED_MS);
        return;
    }
    if (result) { /* The next attempt begins after this item, so the job comes to an end. */
        count_refusal(job, "the item cannot be read");
        job->at++;
    }
    treat_portion(job, count);
    task_wake_in(job, 0);
}

static void fetch_portion(struct job *job)
{
    int64_t ids[ITEMS_AT_ONCE] = {0};
    struct mta_items_wanted wanted = {.ids = ids, .done = portion_fetched, .ctx = job};

    for (; wanted.count < ITEMS_AT_ONCE && job->at + wanted.count < job->count; wanted.count++)
        ids[wanted.count] = items_of(job)[job->at + wanted.count].id;
    if (mta_request_items(control_mta(job->task.c), &wanted, &job->portion))
        task_wake_in(job, UNANSWERED_MS);
}

static void end_pass(struct job *job)
{
    static const enum job_state next[] = {
        [JOB_HOLDING] = JOB_WAITING, [JOB_RUNNING] = JOB_DONE, [JOB_UNDOING] = JOB_STOPPED};

    assert(job->at == job->count && !job->task.holds);
    enter(job, next[job->state]);
    if (!job->task.reply)
        return;
    admin_reply_json(job->task.reply,
                     json_pack("{s:I, s:I, s:O*, s:o*, s:O*}", "done", (json_int_t)job->done,
                               "refused", (json_int_t)job->failed, "refusals",
                               job->failed ? job->refused : NULL, "skipped", job_left_held(job),
                               "hints", job->hints));
    job_drop(job);
}

static bool is_store_behind(const struct job *job)
{
    return store_pending(control_store(job->task.c)) > PENDING_MAX ||
           (job->task.c->cluster_view && job->task.holds > SHARED_WAITING_MAX) ||
           mta_is_stalled(control_mta(job->task.c));
}

static void pass_on(struct job *job)
{
    if (job->portion || (job->at == job->count && job->task.holds))
        return;
    if (job->at == job->count && job->state == JOB_SELECTING)
        drop_items_that_stay(job);
    else if (job->at == job->count)
        end_pass(job);
    else if (is_store_behind(job))
        task_wake_in(job, BEHIND_MS);
    else
        fetch_portion(job);
}

static void end_delay(struct job *job)
{
    enter(job, JOB_RUNNING);
}

static void on_timer(void *ctx)
{
    static void (*const steps[])(struct job *) = {
        [JOB_SELECTING] = pass_on, [JOB_SELECTED] = job_drop, [JOB_HOLDING] = pass_on,
        [JOB_WAITING] = end_delay, [JOB_RUNNING] = pass_on,   [JOB_UNDOING] = pass_on,
        [JOB_DONE] = job_drop,     [JOB_STOPPED] = job_drop,
    };
    struct job *job = ctx;

    steps[job->state](job);
}

void job_run(struct job *job)
{
    assert(job->state == JOB_SELECTED);
    if (job->count || !job->task.c->cluster_view)
        CONTROL_EVENT(job->task.c, EVENT_ORDER_GIVEN, EV_STR("user", job->user),
                      EV_STR("action", job_action_name(job->command.action)),
                      EV_INT("count", job->count), EV_STR("filter", job->filter),
                      EV_STR("comment", x4_json_text(job->request, "comment")));
    enter(job, job->delay_ms ? JOB_HOLDING : JOB_RUNNING);
}

bool job_stop(struct job *job)
{
    if (job->state < JOB_HOLDING || job->state > JOB_RUNNING)
        return false;
    mta_request_cancel(&job->portion);
    enter(job, JOB_UNDOING);
    if (!job->delay_ms)
        job->at = job->count; /* nothing was held */
    return true;
}

/* ---- all jobs -------------------------------------------------------------------------------- */

struct job *job_find(const struct control *c, int64_t id)
{
    LIST_FOR(struct job, job, &c->jobs, link) {
        if (job->id == id && job->state != JOB_SELECTING)
            return job;
    }
    return NULL;
}

/* Makes room for a new job: if there are too many, it drops the oldest one that has ended or is
 * only a selection. Returns false if there is no room. */
static bool evict_oldest_job(struct control *c)
{
    struct job *oldest = NULL;
    size_t count = 0;

    LIST_FOR(struct job, job, &c->jobs, link) {
        count++;
        if (!oldest && is_at_rest(job))
            oldest = job;
    }
    if (count < JOBS_MAX || !oldest)
        return count < JOBS_MAX;
    job_drop(oldest);
    return true;
}

struct job *job_new(struct control *c, const struct admin_queue_order *command,
                    struct admin_reply *reply)
{
    struct job *job = NULL;

    if (evict_oldest_job(c))
        job = task_new_with_timer(c, reply, sizeof(*job), clear, on_timer);
    else
        admin_reply_error(reply, X4_EBUSY, "too many bulk commands are running; try again later");
    if (!job)
        return NULL;
    /* The store's ids are not used again after a restart, so an old selection is never taken for a
     * new one. */
    job->id = store_new_id(control_store(c));
    job->command = *command;
    job->by_connector = task_keep(job, json_object());
    job->by_priority = task_keep(job, json_object());
    job->skipped = task_keep(job, json_object());
    job->refused = task_keep(job, json_object());
    buf_init(&job->items, CONTROL_ARENA);
    snprintf(job->user, sizeof(job->user), "%s", admin_reply_user(reply));
    list_push_back(&c->jobs, &job->link);
    return job;
}

void control_end_jobs(struct control *c)
{
    LIST_FOR_SAFE(struct job, job, &c->jobs, link) {
        if (job->count && job->state >= JOB_HOLDING && job->state <= JOB_RUNNING)
            CONTROL_EVENT(c, EVENT_ORDER_INTERRUPTED, EV_STR("user", job->user),
                          EV_STR("action", job_action_name(job->command.action)),
                          EV_INT("done", job->done), EV_INT("count", job->count));
        abandon(job, X4_EBUSY, "the MTA is stopping");
    }
}
