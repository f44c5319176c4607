/* SPDX-License-Identifier: Apache-2.0 */
/* A job carries out one command about many queued items, such as to hold all that match a filter.
 * It first selects its items, is then run, and can be stopped, which undoes the holds that it has
 * made. bulk_job.c runs it, and bulk_requests.c answers the API about it. */
#pragma once

#include "management/common/task.h"
#include "management/queue/queue.h"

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

/* The set of items is fixed before the first one is touched. */
struct job {
    /* The task's reply is NULL once it has been sent. Each command under way has a task_hold(). */
    struct task task;
    struct list link; /* in control.jobs */
    int64_t id;
    enum job_state state;
    struct admin_queue_order command;
    json_t *request; /* holds the texts to which the command points */
    char user[CONTROL_TEXT];
    int64_t delay_ms, due_ms; /* how long the items are held first, and until when */

    /* Is called to answer the request when the items have been selected. If it is NULL, the job
     * runs at once and answers at its end. */
    void (*selected)(struct job *job);
    struct search *search; /* while it selects by a filter */
    const char *filter;    /* as the event shows it; may be NULL */
    struct buf items;      /* struct job_item */
    size_t count;
    json_t *by_connector, *by_priority; /* {name: count} of the selection */
    json_t *skipped, *refused;          /* {why: count} during selection; during the run */
    int64_t oldest_ms;

    size_t at, done, failed;
    struct mta_request *portion; /* the next items, while they are fetched */
};

/* NULL after an error reply. */
struct job *job_new(struct control *c, const struct admin_queue_order *command,
                    struct admin_reply *reply);
/* Selects the items that fit the command's filter, or those with these ids, which are texts. */
void job_select(struct job *job, const json_t *ids);
void job_run(struct job *job);
/* Stops the job and undoes its holds, so items that it has not yet treated stay as they were.
 * Returns false if the job is not running. */
bool job_stop(struct job *job);
void job_drop(struct job *job);
struct job *job_find(const struct control *c, int64_t id);
const char *job_action_name(enum admin_queue_action action);
