/* SPDX-License-Identifier: Apache-2.0 */
/* Returns a queued item to its originator with a non-delivery report, because it has expired,
 * cannot be transferred, or an operator says so. If the item is itself a report, it becomes a dead
 * letter instead. */
#include "mta/decide/decide.h"
#include "mta/dedup/dedup.h"
#include "mta/dedup/resend.h"
#include "mta/report/report.h"
#include "mta/requeue/item_decision.h"
#include "mta/retain/track.h"

bool mta_return_recipients(struct mta_work *w, const struct mta_command *command)
{
    const struct mta_failed *why = &command->why;

    w->root->counters->expired += why->expired;
    if (why->expired)
        MTA_WORK_EVENT(w, EVENT_MESSAGE_EXPIRED, EV_STR("mts-id", w->mts_id),
                       EV_STR("connector", w->replaced->queue->dn));
    w->decide.is_returned_by_operator = why->ordered;
    mta_track_command(w, "returned", command->user);
    mta_resend_keep_arrival(w);
    if (w->kind == STORE_MESSAGE || w->kind == STORE_PROBE) {
        for (size_t i = 0; i < w->recipients.count; i++)
            mta_fail_recipient(w, w->recipients.index[i], why->reason, why->diagnostic, why->text);
    } else if (mta_dedup_may_give_up(w, 0, false)) {
        MTA_WORK_EVENT(w, EVENT_REPORT_DROPPED, EV_STR("mts-id", w->mts_id),
                       EV_STR("detail", why->text)); /* no report on a report: I4 */
        mta_dead_letter(w, 0, why->text);
    }
    return true;
}

int mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                    struct mta_done done)
{
    return mta_item_carry_out(mta, item, mta_return_recipients, (struct mta_command){.why = *why},
                              done);
}
