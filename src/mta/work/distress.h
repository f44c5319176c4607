/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes distress (SS) messages and their acknowledgements from the beginning of the content,
 * when a message arrives or is released from quarantine. */
#pragma once

#include "ipm/open/distress.h"
#include "mta/work/work.h"

/* Records the result in the work's history. Returns the ATS header that it has read. */
static inline struct ats mta_work_recognize_distress(struct mta_work *w, struct slice beginning)
{
    const struct mts_envelope *env = &w->apdu.message.envelope;
    const bool is_ipm = mts_apdu_kind(&w->apdu) == MTS_MESSAGE && mts_is_interpersonal(env);
    const struct ats ats = ats_peek(is_ipm ? beginning : SLICE_NONE);

    w->next_history.is_distress = ats_is_distress(&ats);
    w->next_history.answers_distress = is_ipm && ats_answers_distress(&ats, env, beginning);
    return ats;
}
