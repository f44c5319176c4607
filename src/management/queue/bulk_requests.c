/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/queue/orders and /v1/jobs. It reads and checks an operator's command about many
 * queued items, previews which items it would touch, starts it as a job (bulk_job.c), shows its
 * progress, and stops it. It also lists the reason and diagnostic codes with which mail can be
 * returned. */
#include "api/spec/columns.h"
#include "base/error.h"
#include "base/units.h"
#include "base/words.h"
#include "management/common/handlers.h"
#include "management/queue/bulk_job.h"
#include "management/queue/item_addresses.h"
#include "management/queue/queue.h"

enum { ACCEPTED = 202, IDS_MAX = 10000, DELAY_MAX_S = 3600, COMMENT_MAX = 1000, CODES_MAX = 128 };

static json_t *job_json(const struct job *job)
{
    static const char *const states[] = {"selecting", "selected", "holding", "waiting",
                                         "running",   "undoing",  "done",    "stopped"};
    const bool is_part = job->task.c->cluster_view && job->state > JOB_SELECTED;

    return json_pack("{s:o, s:s, s:s, s:s, s:I, s:I, s:o, s:o*, s:o?, s:o*, s:O*}", "job",
                     control_id(job->id), "action", job_action_name(job->command.action), "user",
                     job->user, "state", states[job->state], "done", (json_int_t)job->done, "of",
                     (json_int_t)job->count, "refused", json_deep_copy(job->refused), "skipped",
                     job_left_held(job), "due-ms", job->due_ms ? json_integer(job->due_ms) : NULL,
                     "first", job->first_id ? control_id(job->first_id) : NULL, "whole",
                     is_part ? json_object_get(job->request, "count") : NULL);
}

/* "approximate" is omitted rather than false, so that it is true in the merged answer of a cluster
 * if any node has set it. */
static void answer_preview(struct job *job)
{
    const struct queue_addresses *a = job->addresses;
    const bool is_approximate = a->senders.has_evicted || a->recipients.has_evicted;
    json_t *by =
        json_pack("{s:O, s:O, s:O, s:O}", "connector", job->by_connector, "priority",
                  job->by_priority, "sender", a->senders.counts, "recipient", a->recipients.counts);

    admin_reply_json(job->task.reply,
                     json_pack("{s:o, s:I, s:O, s:o, s:I, s:o*, s:o?, s:o*, s:O*}", "selection",
                               control_id(job->id), "matched", (json_int_t)job->count, "skipped",
                               job->skipped, "by", by, "examined", (json_int_t)a->examined,
                               "approximate", is_approximate ? json_true() : NULL, "oldest-ms",
                               job->count ? json_integer(job->oldest_ms) : NULL, "newest-ms",
                               job->count ? json_integer(job->newest_ms) : NULL, "hints",
                               job->hints));
    job->task.reply = NULL;
}

/* Checks the number of items that the client expects, and returns false after an error reply. In a
 * cluster that number is the sum over all nodes, which the forwarding node has checked. */
static bool has_count(const struct job *job, const json_t *request, struct admin_reply *reply)
{
    const json_t *count = json_object_get(request, "count");

    if (!count || json_integer_value(count) == (json_int_t)job->count ||
        (job->task.c->cluster_view && json_integer_value(count) > (json_int_t)job->count))
        return true;
    admin_reply_error(reply, X4_ESTATE,
                      "count: does not match the %zu items selected; nothing was done", job->count);
    return false;
}

static void answer_and_run(struct job *job)
{
    struct admin_reply *reply = job->task.reply;

    job->task.reply = NULL;
    if (!has_count(job, job->request, reply))
        return;
    job_run(job);
    admin_reply_json_status(reply, ACCEPTED, job_json(job));
}

/* ---- reading a command ----------------------------------------------------------------------- */

struct job_request {
    struct admin_queue_order command;
    const char *action, *priority, *comment;
    json_t *ids, *except, *selection;
    json_int_t delay_s, reason, diagnostic;
};

static bool are_ids(const json_t *ids)
{
    JSON_FOR(id, ids) {
        if (!control_read_id(id))
            return false;
    }
    return json_is_array(ids) && json_array_size(ids) <= IDS_MAX;
}

/* Completes the command from the request. Returns what is wrong with it, or NULL. */
static const char *complete_command(const struct control *c, struct job_request *w)
{
    struct admin_queue_order *command = &w->command;
    const char *const *by = command->filter.value;
    const struct mta_queue *to = command->to ? mta_find_queue(control_mta(c), command->to) : NULL;

    while (job_action_name(command->action) &&
           strcmp(job_action_name(command->action), w->action) != 0)
        command->action++;
    if (!job_action_name(command->action))
        return "action: must be hold, release, delete, return, reroute or priority";
    if (!!w->ids + !!w->selection +
            (by[QUEUE_BY_FILTER] || by[QUEUE_BY_CONNECTOR] || by[QUEUE_BY_STATE]) !=
        1)
        return "specify exactly one of ids, a filter or a selection";
    if (w->ids && !are_ids(w->ids))
        return "ids: must be a list of at most 10000 strings";
    if (w->except && (w->ids || w->selection || !are_ids(w->except)))
        return "except: must be a list of at most 10000 strings, and requires a filter";
    if (command->to && (!to || !to->ops || *to->dn != '/'))
        return "to: no such connector on this server";
    command->rank = words_index(API_PRIORITIES, w->priority);
    if (command->action == ADMIN_QUEUE_PRIORITY && command->rank < 0)
        return "priority: must be urgent, normal or non-urgent";
    if (w->delay_s < 0 || w->delay_s > DELAY_MAX_S ||
        (w->delay_s && command->action != ADMIN_QUEUE_DELETE))
        return "delay-s: is valid only for delete, and must be between 0 and 3600 seconds";
    if (w->reason < 0 || w->reason > INT16_MAX || w->diagnostic < -1 || w->diagnostic > INT16_MAX)
        return "reason, diagnostic: must be valid X.411 codes";
    command->reason = (int)w->reason;
    command->diagnostic = (int)w->diagnostic;
    return strlen(w->comment) > COMMENT_MAX ? "comment: must not exceed 1000 bytes" : NULL;
}

/* An unknown member is an error, because a misspelt filter must not widen a command. Returns false
 * after an error reply. */
static bool read_job_request(const struct control *c, json_t *body, struct job_request *w,
                             struct admin_reply *reply)
{
    const char **by = w->command.filter.value;
    json_error_t error;
    const char *wrong = error.text;
    int now = 0, in_doubt = 0;
    json_int_t count;

    *w = (struct job_request){
        .priority = "", .comment = "", .reason = MTS_UNABLE_TO_TRANSFER, .diagnostic = -1};
    if (json_unpack_ex(
            body, &error, JSON_STRICT,
            "{s:s, s?s, s?s, s?s, s?o, s?o, s?I, s?s, s?I, s?I, s?I, s?b, s?s, s?b, s?s, s?o}",
            "action", &w->action, "filter", &by[QUEUE_BY_FILTER], "connector",
            &by[QUEUE_BY_CONNECTOR], "state", &by[QUEUE_BY_STATE], "ids", &w->ids, "selection",
            &w->selection, "count", &count, "comment", &w->comment, "delay-s", &w->delay_s,
            "reason", &w->reason, "diagnostic", &w->diagnostic, "now", &now, "to", &w->command.to,
            "in-doubt", &in_doubt, "priority", &w->priority, "except", &w->except) == 0)
        wrong = complete_command(c, w);
    w->command.now = now;
    w->command.in_doubt = in_doubt;
    if (wrong)
        admin_reply_error(reply, X4_EINVAL, "%s", wrong);
    return !wrong && queue_command_check_codes(&w->command, reply);
}

static void adopt(struct job *job, const struct job_request *w, json_t *body)
{
    x4_json_replace(&job->request, json_incref(body));
    job->command = w->command;
    job->delay_ms = w->delay_s * SECOND_MS;
}

/* Runs the command on the items that an earlier preview has selected. That happens only once: a
 * repeated request just returns the job. */
static void run_selection(struct control *c, const struct job_request *w, json_t *body,
                          struct admin_reply *reply)
{
    struct job *job = job_find(c, control_read_id(w->selection));

    if (!job || job->command.action != w->command.action ||
        strcmp(job->user, admin_reply_user(reply)) != 0) {
        admin_reply_error(
            reply, X4_ENOTFOUND,
            "selection: expired, or created for another action or user; request a new preview");
    } else if (job->state != JOB_SELECTED) {
        admin_reply_json_status(reply, ACCEPTED, job_json(job));
    } else {
        adopt(job, w, body);
        job->task.reply = reply;
        answer_and_run(job);
    }
}

/* In a cluster each node runs its part of a job under the same id. A repeated preview replaces the
 * earlier selection. */
static void make_part_of(struct job *job, int64_t id)
{
    struct job *earlier = job_find(job->task.c, id);

    if (earlier && earlier->state == JOB_SELECTED)
        job_drop(earlier);
    job->id = id;
}

void control_orders(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const bool dry_run = admin_query_flag(query, "dry-run");
    struct job *job;
    struct job_request w;

    if (!read_job_request(ctx, query->body, &w, reply))
        return;
    if (w.selection && dry_run) {
        admin_reply_error(reply, X4_EINVAL, "a dry run requires ids or a filter, not a selection");
    } else if (w.selection) {
        run_selection(ctx, &w, query->body, reply);
    } else if ((job = job_new(ctx, &w.command, reply))) {
        if (query->id)
            make_part_of(job, query->id);
        adopt(job, &w, query->body);
        job->is_dry_run = dry_run;
        job->selected = dry_run ? answer_preview : answer_and_run;
        job_select(job, w.ids, w.except);
    }
}

/* ---- jobs ------------------------------------------------------------------------------------ */

void control_jobs(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    json_t *list = json_array();

    (void)query;
    LIST_FOR(struct job, job, &c->jobs, link) {
        if (job->state > JOB_SELECTED)
            json_array_append_new(list, job_json(job));
    }
    admin_reply_json(reply, list);
}

void control_job(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct job *job = job_find(ctx, query->id);

    if (job)
        admin_reply_json(reply, job_json(job));
    else
        admin_reply_error(reply, X4_ENOTFOUND,
                          "job not found; finished jobs are kept for 5 minutes, and jobs do not "
                          "survive a restart");
}

void control_stop_job(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct job *job = job_find(ctx, query->id);

    if (job && !job_stop(job)) {
        admin_reply_error(reply, X4_ESTATE, "the job is no longer running");
        return;
    }
    if (job)
        CONTROL_EVENT(ctx, EVENT_ORDER_STOPPED, EV_STR("user", admin_reply_user(reply)),
                      EV_STR("action", job_action_name(job->command.action)),
                      EV_INT("count", job->count));
    control_job(ctx, query, reply);
}

static json_t *codes_json(const char *(*name_of)(int64_t code))
{
    json_t *list = json_array();

    for (int code = 0; code < CODES_MAX; code++) {
        if (name_of(code))
            json_array_append_new(list,
                                  json_pack("{s:i, s:s}", "code", code, "name", name_of(code)));
    }
    return list;
}

void control_codes(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, json_pack("{s:o, s:o}", "reasons", codes_json(mts_reason_text),
                                      "diagnostics", codes_json(mts_diagnostic_text)));
}
