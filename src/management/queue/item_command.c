/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out an operator's command about one queued item: hold, release, delete, return, reroute
 * or change the priority. It says why a command is refused, and logs each one that has become
 * durable. A command about many items (bulk_job.c) uses it for each of them. */
#include "api/spec/refusals.h"
#include "base/error.h"
#include "management/common/task.h"
#include "management/queue/queue.h"
#include "mta/spool/row_fetch.h"
#include "mta/work/recipients.h"

#include <stdio.h>

/* A command in progress. The details of the message that its event will show are read before the
 * command runs, because the item may be gone afterwards. The event is logged when the result is
 * durable. */
struct running_command {
    struct task task;
    struct mta_done done; /* called at the end */
    struct admin_queue_order command;
    const char *mts_id, *connector;
    struct mta_correspondents people;
    char user[CONTROL_TEXT];
};

static void find_subject(struct running_command *o, const struct mta_item *item)
{
    struct store_queued rows;
    const int error = mta_item_rows(control_mta(o->task.c), item->id, &rows);

    o->connector = arena_str(&o->task.arena, slice_str(item->queue->dn));
    o->mts_id = arena_str(&o->task.arena, rows.object.mts_id);
    if (!error)
        o->people =
            mta_item_correspondents(control_mta(o->task.c), o->command.item, &o->task.arena);
}

static void log_command(const struct running_command *o)
{
    static const enum event_number events[] = {[ADMIN_QUEUE_HOLD] = EVENT_QUEUE_HELD,
                                               [ADMIN_QUEUE_RELEASE] = EVENT_QUEUE_RELEASED,
                                               [ADMIN_QUEUE_DELETE] = EVENT_QUEUE_DELETED,
                                               [ADMIN_QUEUE_RETURN] = EVENT_QUEUE_RETURNED,
                                               [ADMIN_QUEUE_REROUTE] = EVENT_QUEUE_REROUTED,
                                               [ADMIN_QUEUE_PRIORITY] = EVENT_QUEUE_REORDERED};
    const struct admin_queue_order *command = &o->command;
    bool returned = command->action == ADMIN_QUEUE_RETURN;

    CONTROL_EVENT(o->task.c, events[command->action], EV_STR("mts-id", o->mts_id),
                  EV_STR("originator", o->people.originator), EV_STR("to", o->people.recipients),
                  EV_STR("connector", o->connector), EV_STR("user", o->user),
                  EV_STR("priority", command->action == ADMIN_QUEUE_PRIORITY
                                         ? control_rank_name((enum mta_rank)command->rank)
                                         : NULL),
                  EV_STR("reason", returned ? mts_reason_text(command->reason) : NULL),
                  EV_STR("diagnostic", returned ? mts_diagnostic_text(command->diagnostic) : NULL));
}

static void carried_out(void *ctx, int result)
{
    struct running_command *o = ctx;

    if (result == X4_OK)
        log_command(o);
    o->done.fn(o->done.ctx, result);
    task_free(o);
}

static int reroute_obstacle(const struct admin_queue_order *command, const struct mta_item *item)
{
    if (item->place == MTA_PLACE_HELD || *item->queue->dn != '/')
        return X4_EUNSUPP;
    if (command->to && conf_dn_equal(command->to, item->queue->dn))
        return X4_EEXIST;
    return item->in_doubt && !command->in_doubt ? X4_EDUP : X4_OK;
}

int queue_command_precheck(const struct control *c, const struct admin_queue_order *command,
                           const struct mta_item *item)
{
    if (item->place == MTA_PLACE_TAKEN)
        return X4_ESTATE;
    if (command->action == ADMIN_QUEUE_RELEASE && !command->now && *item->queue->dn != '/' &&
        item->place == MTA_PLACE_WAITING && item->next_ms > mta_wall(control_mta(c)) &&
        item->kind != STORE_QUARANTINE)
        return X4_EAGAIN;
    return command->action == ADMIN_QUEUE_REROUTE ? reroute_obstacle(command, item) : X4_OK;
}

const char *queue_command_refusal(const struct admin_queue_order *command, int error)
{
    switch (error) {
    case X4_ENOTFOUND: return "not found in the queue";
    case X4_ESTATE:
        if (command->action != ADMIN_QUEUE_HOLD)
            return "a transfer is in progress";
        return "a transfer is in progress; if it hangs, pause the connector, and try again when "
               "the transfer has timed out";
    case X4_ESYNTAX:
        return command->action == ADMIN_QUEUE_RETURN ? "the originator cannot be decoded, so the "
                                                       "message cannot be bounced, only deleted"
                                                     : "the message is too damaged to process; "
                                                       "return it to its originator, or delete it";
    case X4_EAGAIN:
        return "the message is scheduled for deferred delivery; specify \"now\" to send it earlier";
    case X4_EUNSUPP: return "the message is held or scheduled for deferred delivery";
    case X4_EEXIST:
        if (command->action == ADMIN_QUEUE_RELEASE)
            return "the sender is spoofed; if the message is genuine, first allow the sender in "
                   "the originators of the inbound connector";
        return "no other connector is available for this message";
    case X4_EDUP: return API_REFUSAL_IN_DOUBT;
    default: return x4_strerror(error);
    }
}

/* Calls carried_out() later, unless it returns an error. */
static int begin_command(struct running_command *o)
{
    const struct mta_done done = {.fn = carried_out, .ctx = o, .user = o->user};
    const struct admin_queue_order *command = &o->command;
    struct mta *mta = control_mta(o->task.c);
    const struct mta_item *item = mta_find_item(mta, command->item);
    const int obstacle = item ? queue_command_precheck(o->task.c, command, item) : X4_ENOTFOUND;

    if (obstacle)
        return obstacle;
    find_subject(o, item);
    switch (command->action) {
    case ADMIN_QUEUE_REROUTE: return mta_reroute(mta, command->item, command->to, done);
    case ADMIN_QUEUE_PRIORITY:
        return mta_set_rank(mta, command->item, (enum mta_rank)command->rank, done);
    case ADMIN_QUEUE_HOLD: return mta_hold(mta, command->item, done);
    case ADMIN_QUEUE_RELEASE: return mta_release(mta, command->item, command->now, done);
    case ADMIN_QUEUE_DELETE: return mta_delete(mta, command->item, done);
    case ADMIN_QUEUE_RETURN:
        return mta_return(mta, command->item, command->reason, command->diagnostic, done);
    }
    return X4_EINVAL;
}

int queue_command_run(struct control *c, const struct admin_queue_order *command,
                      struct mta_done done)
{
    struct running_command *o = task_new(c, NULL, sizeof(*o), NULL);
    int error;

    if (!o)
        return X4_ENOMEM;
    o->command = *command;
    o->done = done;
    snprintf(o->user, sizeof(o->user), "%s", done.user);
    error = begin_command(o);
    if (error)
        task_free(o);
    return error;
}

/* A request that waits until the rows of its item have been fetched. */
struct command_request {
    struct task task;
    struct admin_queue_order command;
};

/* A decision that first had to read the store finds out late that it changes nothing. */
static void command_ended(void *ctx, int result)
{
    struct command_request *r = ctx;

    if (result == X4_EEXIST)
        task_refuse(r, result, "item %lld: %s", (long long)r->command.item,
                    queue_command_refusal(&r->command, result));
    else
        task_finish(r, result);
}

static void item_fetched(void *ctx, int result, size_t count)
{
    struct command_request *r = ctx;
    const struct admin_queue_order *command = &r->command;
    const struct mta_done done = {command_ended, r, admin_reply_user(r->task.reply)};
    const int error = result ? X4_OK : queue_command_run(r->task.c, command, done);

    (void)count;
    if (result) {
        control_reply_read_error(r->task.reply, result);
        task_free(r);
    } else if (error) {
        task_refuse(
            r, error == X4_EAGAIN || error == X4_ESYNTAX || error == X4_EDENIED ? X4_ESTATE : error,
            "item %lld: %s", (long long)command->item, queue_command_refusal(command, error));
    }
}

void control_queue_do(struct control *c, const struct admin_queue_order *command,
                      struct admin_reply *reply)
{
    struct command_request *r = task_new(c, reply, sizeof(*r), NULL);
    const struct mta_items_wanted wanted = {
        .ids = &command->item, .count = 1, .done = item_fetched, .ctx = r};

    if (!r)
        return;
    r->command = *command;
    r->task.answer =
        json_pack("{s:o, s:I}", "id", control_id(command->item), "item", (json_int_t)command->item);
    if (mta_request_items(control_mta(c), &wanted, NULL))
        task_finish(r, X4_ENOMEM);
}

/* Accepts only codes that X.411 defines, because the originator has to understand them. */
bool queue_command_check_codes(const struct admin_queue_order *command, struct admin_reply *reply)
{
    if (command->action != ADMIN_QUEUE_RETURN)
        return true;
    if (!mts_reason_text(command->reason))
        admin_reply_error(reply, X4_EINVAL, "reason: %d is not a valid X.411 code",
                          command->reason);
    else if (command->diagnostic >= 0 && !mts_diagnostic_text(command->diagnostic))
        admin_reply_error(reply, X4_EINVAL, "diagnostic: %d is not a valid X.411 code",
                          command->diagnostic);
    else
        return true;
    return false;
}
