/* SPDX-License-Identifier: Apache-2.0 */
/* Ends a loop through a neighbour that submits our mail anew (loops/loops.h). Such a loop cannot be
 * told for certain from a repeated message, so the recipient is held and not failed. The hold works
 * like that of a mail rule, which lets an operator find, release or delete the message. */
#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/loops/loops.h"

/* On the Internet, the envelope's sender often differs from the author. The gateway recognizes
 * returning mail by its trace instead. */
bool mta_is_in_circle(struct mta_work *w, uint32_t i, bool is_for_rule_copy)
{
    const bool is_distress = mta_is_distress_traffic(w);
    const struct mta_round round = {
        .recipient = i,
        .is_for_rule_copy = is_for_rule_copy,
        .is_limited_by_pace_only = is_distress || mta_is_internet_source(w->mta, w->source),
    };

    if (mta_mail_rules_was_released(w, MTA_LOOP_HOLD) || mta_circle_count(w, round))
        return false;
    w->root->counters->loops++;
    MTA_WORK_EVENT(w, EVENT_CIRCLE_ENDED, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source), EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, i)));
    return true;
}

/* A distress message must never wait unnoticed, but neither may it flood the network for ever. */
void mta_end_circle(struct mta_work *w, uint32_t i)
{
    if (mta_is_distress_traffic(w))
        mta_fail_finally(w, i, MTS_LOOP_DETECTED,
                         "the same content keeps coming back as a new message");
    else
        mta_mail_rules_hold_loop(w, i);
}
