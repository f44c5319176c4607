/* SPDX-License-Identifier: Apache-2.0 */
/* Reasons why a command skips a queued item. A response uses these texts as the keys of its counts
 * of skipped items. Only the reasons that a client must recognise, in order to add its own advice,
 * are defined here. */
#pragma once

#define API_REFUSAL_IN_DOUBT "the peer may have it already, so it could arrive twice"
#define API_REFUSAL_HELD_BY_RULE                                                                   \
    "held by a mail rule; release such mail by its number, or with the filter rule=NAME"
