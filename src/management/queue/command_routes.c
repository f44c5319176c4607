/* SPDX-License-Identifier: Apache-2.0 */
/* Handles the API's routes that hold, release, return or delete queued items and name that command
 * in their path or method, such as POST /v1/queue/{id}/hold and DELETE /v1/queue. They only
 * translate their parameters into a struct admin_queue_order. item_command.c carries it out for one
 * item. A command about many items becomes a job, as with /v1/queue/orders, but the request is
 * answered only when the job has ended. */
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/queue/bulk_job.h"

static struct admin_queue_order command_of(const struct admin_query *query,
                                           enum admin_queue_action action)
{
    return (struct admin_queue_order){
        .item = query->id,
        .action = action,
        .reason = (int)admin_query_int(query, "reason", MTS_UNABLE_TO_TRANSFER),
        .diagnostic = (int)admin_query_int(query, "diagnostic", -1),
        .now = admin_query_flag(query, "now"),
        .filter = control_queue_filter(query)};
}

static void command_one(struct control *c, const struct admin_query *query,
                        enum admin_queue_action action, struct admin_reply *reply)
{
    const struct admin_queue_order command = command_of(query, action);

    if (!command.item)
        admin_reply_error(reply, X4_ENOTFOUND, "item 0 does not exist");
    else if (queue_command_check_codes(&command, reply))
        control_queue_do(c, &command, reply);
}

/* A forgotten filter must not mean the whole queue, so whoever wants that has to say "all". */
static void command_many(struct control *c, const struct admin_query *query,
                         enum admin_queue_action action, struct admin_reply *reply)
{
    const struct admin_queue_order command = command_of(query, action);
    const char *const *values = command.filter.value;
    bool selects = admin_query_flag(query, "all");
    struct job *job;

    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++)
        selects |= values[i] && values[i][strspn(values[i], " \t\r\n")];
    if (!selects) {
        admin_reply_error(reply, X4_EMISSING, "specify either a filter or 'all'");
    } else if (queue_command_check_codes(&command, reply) && (job = job_new(c, &command, reply))) {
        job->request = json_incref(query->params);
        job_select(job, NULL, NULL);
    }
}

/* Defines the handlers of a command's two routes, for example control_hold_item() and
 * control_hold_items(). */
#define COMMAND(one, many, action)                                                                 \
    void one(void *ctx, const struct admin_query *query, struct admin_reply *reply)                \
    {                                                                                              \
        command_one(ctx, query, action, reply);                                                    \
    }                                                                                              \
    void many(void *ctx, const struct admin_query *query, struct admin_reply *reply)               \
    {                                                                                              \
        command_many(ctx, query, action, reply);                                                   \
    }
COMMAND(control_hold_item, control_hold_items, ADMIN_QUEUE_HOLD)
COMMAND(control_release_item, control_release_items, ADMIN_QUEUE_RELEASE)
COMMAND(control_return_item, control_return_items, ADMIN_QUEUE_RETURN)
COMMAND(control_delete_item, control_delete_items, ADMIN_QUEUE_DELETE)
