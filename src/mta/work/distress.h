/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes distress (SS) messages and their acknowledgements from the beginning of the content,
 * when a message arrives or is released from quarantine. */
#pragma once

#include "ipm/open/ats.h"
#include "mta/work/work.h"

/* In the AMHS only SS messages are urgent, and a notification has the priority of the message that
 * it refers to. */
static inline bool mta_is_distress_receipt(const struct mts_envelope *env, struct slice beginning)
{
    if (env->priority != MTS_URGENT)
        return false;
    if (!slice_has_prefix(beginning, "\xa1")) /* the BER tag of an IPN */
        return false;
    return slice_eq_nocase(env->identifier.gdi.admd.value, SLICE_LIT("ICAO"));
}

/* Records the result in the work's history. Returns the ATS header that it has read. */
static inline struct ats mta_work_recognize_distress(struct mta_work *w, struct slice beginning)
{
    const struct mts_envelope *env = &w->apdu.message.envelope;
    const bool is_ipm = mts_apdu_kind(&w->apdu) == MTS_MESSAGE && mts_is_interpersonal(env);
    const struct ats ats = ats_peek(is_ipm ? beginning : SLICE_NONE);

    w->next_history.is_distress = ats_is_distress(&ats);
    w->next_history.answers_distress = (ats.priority == ATS_SS && ats.is_acknowledgement) ||
                                       (is_ipm && mta_is_distress_receipt(env, beginning));
    return ats;
}
