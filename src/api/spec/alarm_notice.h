/* SPDX-License-Identifier: Apache-2.0 */
/* An AFTN gateway that cannot report a distress alarm through the API sends an alarm notice
 * instead, which is a distress message (SS) for the mailbox of its control position.
 *
 * The notice's local identifier names its subject. If the subject is a distress message that has
 * reached a mailbox too, x400d can therefore show one alert for both. */
#pragma once

#include "base/hash.h"

#define ALARM_NOTICE_PREFIX "alarm."
/* The arguments are the subject and the number of the case. */
#define ALARM_NOTICE_ID ALARM_NOTICE_PREFIX "%016llx.%u"

enum {
    ALARM_SUBJECT_DIGITS = 16,
    ALARM_NOTICE_CASES = 1000000000, /* A local identifier has room for nine more digits. */
};

static inline unsigned long long alarm_subject_of_message(struct slice mts_id)
{
    return hash_octets(HASH_START, mts_id);
}
