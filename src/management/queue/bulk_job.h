/* SPDX-License-Identifier: Apache-2.0 */
/* A job applies one command to many queued items, for example to hold all items that match a
 * filter. It first selects the items and then runs. Stopping a job releases the holds that it has
 * placed. bulk_job.c runs jobs, and bulk_requests.c implements their API. */
#pragma once

#include "management/common/task.h"
#include "management/queue/queue.h"
#include "management/search/search.h"

enum job_state {
    JOB_SELECTING,
    JOB_SELECTED,
    JOB_HOLDING,
    JOB_WAITING,
    JOB_RUNNING,
    JOB_UNDOING,
    JOB_DONE,
    JOB_STOPPED
};

/* A job's selection is fixed before any item is modified. */
struct job {
    /* task.reply is NULL once the reply has been sent. Each pending command calls task_hold(). */
    struct task task;
    struct list link; /* in control.jobs */
    int64_t id;
    enum job_state state;
    struct admin_queue_order command;
    json_t *request; /* owns the strings that command points to */
    char user[CONTROL_TEXT];
    int64_t delay_ms, due_ms; /* duration and end of the hold that precedes the command */

    bool is_dry_run;       /* The addresses of the selected items are counted too. */
    bool has_tried_routes; /* for the dry run of a reroute */
    /* For a dry run, while selected() runs. */
    const struct queue_addresses *addresses;
    /* Called to answer the request once the items have been selected. If NULL, the job runs
     * immediately and replies when it has finished. */
    void (*selected)(struct job *job);
    struct search *search; /* set while items are being selected by a filter, or being read */
    const char *filter;    /* the filter text for the event log; may be NULL */
    struct buf items;      /* array of struct job_item */
    size_t count;
    json_t *by_connector, *by_priority; /* {name: count} of the selection */
    /* {reason: count} of items skipped during selection, and of items rejected during the run */
    json_t *skipped, *refused;
    int64_t oldest_ms, newest_ms;
    int64_t first_id;         /* of the selected items */
    struct search_ids except; /* items that the filter must not select */
    json_t *hints;            /* why the filter may have matched nothing, or NULL */

    size_t at, done, failed;
    struct mta_request *portion; /* pending fetch of the next batch of items */
};

/* On failure, sends an error reply and returns NULL. */
struct job *job_new(struct control *c, const struct admin_queue_order *command,
                    struct admin_reply *reply);
/* Selects the items in ids or, if that is NULL, the items that match the command's filter and are
 * not in except. Both are arrays of strings. */
void job_select(struct job *job, const json_t *ids, const json_t *except);
/* Returns {reason: count} for the mail that a release leaves because rules hold it, or NULL. */
json_t *job_left_held(const struct job *job);
void job_run(struct job *job);
/* Stops the job and releases its holds, leaving unprocessed items as they were. Returns false if
 * the job is not running. */
bool job_stop(struct job *job);
void job_drop(struct job *job);
struct job *job_find(const struct control *c, int64_t id);
const char *job_action_name(enum admin_queue_action action);
