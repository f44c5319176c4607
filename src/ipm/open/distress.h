/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes distress (SS) messages and their acknowledgements from the beginning of the content.
 * The MTA and the AFTN gateway must agree on this, because the gateway relies on the MTA to retry
 * and divert these messages even when they are in doubt. */
#pragma once

#include "ipm/open/ats.h"
#include "mts/envelope.h"

/* In the AMHS only SS messages are urgent, and a notification has the priority of the message that
 * it refers to. */
static inline bool ats_is_distress_receipt(const struct mts_envelope *env, struct slice beginning)
{
    if (env->priority != MTS_URGENT)
        return false;
    if (!slice_has_prefix(beginning, "\xa1")) /* the BER tag of an IPN */
        return false;
    return slice_eq_nocase(env->identifier.gdi.admd.value, SLICE_LIT("ICAO"));
}

/* `ats` is the result of ats_peek() for the same interpersonal content. */
static inline bool ats_answers_distress(const struct ats *ats, const struct mts_envelope *env,
                                        struct slice beginning)
{
    if (ats->priority == ATS_SS && ats->is_acknowledgement)
        return true;
    return ats_is_distress_receipt(env, beginning);
}
