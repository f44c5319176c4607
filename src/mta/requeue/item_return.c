/* SPDX-License-Identifier: Apache-2.0 */
/* Returns a queued item to its originator. */
#include "mta/decide/decide.h"
#include "mta/dedup/dedup.h"
#include "mta/dedup/resend.h"
#include "mta/report/report.h"
#include "mta/requeue/item_decision.h"
#include "mta/retain/track.h"

void mta_return_recipients(struct mta_work *w, const struct mta_failed *why, const char *user)
{
    w->root->counters->expired += why->expired;
    if (why->expired)
        MTA_WORK_EVENT(w, EVENT_MESSAGE_EXPIRED, EV_STR("mts-id", w->mts_id),
                       EV_STR("connector", w->replaced->queue->dn));
    w->decide.is_returned_by_operator = why->ordered;
    mta_track_command(w, "returned", user);
    mta_resend_keep_arrival(w);
    if (w->kind == STORE_MESSAGE || w->kind == STORE_PROBE) {
        for (size_t i = 0; i < w->recipients.count; i++)
            mta_fail_recipient(w, w->recipients.index[i], why->reason, why->diagnostic, why->text);
    } else if (mta_dedup_may_give_up(w, 0, false)) {
        MTA_WORK_EVENT(w, EVENT_REPORT_DROPPED, EV_STR("mts-id", w->mts_id),
                       EV_STR("detail", why->text)); /* no report on a report: I4 */
        mta_dead_letter(w, 0, why->text);
    }
}

struct command {
    struct mta_failed why;
    const char *user;
};

static bool decide_return(struct mta_work *w, const void *command)
{
    const struct command *o = command;

    mta_return_recipients(w, &o->why, o->user);
    return true;
}

int mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                    struct mta_done done)
{
    struct command command = {.why = *why};
    struct mta_work *w;
    int error = mta_work_load(mta, item, &w);

    if (item->place != MTA_PLACE_TAKEN)
        mta_queue_move(item, MTA_PLACE_TAKEN);
    if (error) {
        mta_damage_set_aside(mta, item, error);
        return error;
    }
    command.why.text = mta_work_copy_text(w, why->text);
    command.user = mta_work_copy_text(w, done.user);
    mta_item_decide(w, decide_return, &command, sizeof(command));
    return mta_item_commit(&w, done);
}
