/* SPDX-License-Identifier: Apache-2.0 */
/* The excuses: all reasons for which an invariant need not hold to the letter. Each is earned by
 * something that was observed of the very letter, report or node, never by a setting of the world.
 * The strict invariant is tried first, so an excuse is counted only when it was needed:
 *
 *     return holds_strictly || (was_observed && sim_excuse(world, SIM_X_..., serial));
 */
#pragma once

#include <stdint.h>
#include <stdio.h>

enum sim_excuse {
    /* for a failure */
    SIM_X_EXPIRED,
    SIM_X_RETRIES_USED_UP,
    SIM_X_UNREACHABLE,
    SIM_X_TOO_LONG,
    SIM_X_NO_1984_FORM,
    SIM_X_DETOUR,
    SIM_X_COPY_LIKE_A_LOOP,
    SIM_X_NO_MAILBOX_YET,
    SIM_X_RETURNED,
    SIM_X_HISTORY_LOST,
    /* for what is missing */
    SIM_X_DELETED,
    SIM_X_REPORT_DELETED,
    SIM_X_REPORT_EXPIRED,
    SIM_X_REPORT_REFUSED,
    SIM_X_REPORT_DETOUR,
    /* for two outcomes */
    SIM_X_GIVEN_UP_IN_DOUBT,
    SIM_X_EXPIRED_IN_DOUBT,
    SIM_X_CANNOT_ASK,
    SIM_X_ORDERED_IN_DOUBT,
    SIM_X_SECOND_COPY,
    SIM_X_SENT_AGAIN,
    SIM_X_FAILED_TWICE,
    SIM_X_OTHER_OCTETS,
    SIM_X_RESULT_LOST,
    /* for the order of letters */
    SIM_X_LOST_PLACE,
    SIM_X_SET_ASIDE,
    SIM_X_TWO_ROUTES,
    SIM_X_OTHER_NODE,
    SIM_X_CLOCK_SET_BACK,
    /* for a wrong outcome in tracking */
    SIM_X_DELIVERY_UNREPORTED,
    SIM_X_LIST_LIKE_AN_ALIAS,
    SIM_X_RENUMBERED,
    /* for the rest */
    SIM_X_TERMS_CHANGED,
    SIM_X_UNQUARANTINED,
    SIM_X_SERVER_FULL,
    SIM_X_FAULTS_LAST,
    SIM_X_DISK_FAILED,
    SIM_X_TRACE_WITHHELD,
    SIM_X_OLD_CHECKPOINT,
    SIM_X_LONG_IN_DOUBT,
    SIM_X_COPIED_AGAIN,
    SIM_X_SAME_IDENTIFIER,
    SIM_X_TAKING_OVER,
    SIM_X_SHORT_OUTAGE,
    SIM_EXCUSES
};

struct sim_world;

/* Counts it and says so in the trace; always true. serial: of the letter concerned, or 0. */
bool sim_excuse(struct sim_world *world, enum sim_excuse excuse, unsigned serial);
/* The whole table, with how often each was used. */
void sim_excuses_print(const uint64_t used[SIM_EXCUSES], uint64_t recipients, FILE *out);
