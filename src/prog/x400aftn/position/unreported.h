/* SPDX-License-Identifier: Apache-2.0 */
/* Makes sure that a distress alarm reaches an operator while x400d is down on the gateway's host.
 *
 * Alarms normally travel with the polls of the local control socket (requests.c). In a cluster the
 * gateway keeps working through another node, to which it has only its P1 link. A distress alarm
 * that no poll has reported is therefore *announced* over that link, with an alarm notice
 * (api/spec/alarm_notice.h). Later polls mark the alarm as announced, so that x400d does not notify
 * it again. One thread does both, so an alarm takes either one path or the other. */
#pragma once

#include "prog/x400aftn/position/cases.h"

struct unreported {
    size_t count;
    int64_t ids[CASE_IDS]; /* of cases, newest first */
};

/* Call this in the transaction that opens a distress alarm. */
int unreported_add(const struct gateway *g, const struct position_case *c);

/* Call this before a poll, and pass the result to one of the next two functions afterwards. */
void unreported_find(const struct gateway *g, struct unreported *out);
void unreported_forget(const struct gateway *g, const struct unreported *alarms);
/* Alarms whose notice the MTA does not accept remain unreported. */
void unreported_announce(const struct gateway *g, const struct unreported *alarms);

/* Returns the MTS identifier of the notice that has announced this case, or NULL. */
const char *announcement_of(const struct gateway *g, const struct position_case *c,
                            struct arena *arena);
/* Returns the most urgent alarm that has not been announced, or 0. */
int64_t first_unannounced_alarm(const struct gateway *g);
/* Only a notice that was delivered has raised an alert, so any other alarm no longer counts as
 * announced. Call this when x400d answers again. */
void announcements_verify(const struct gateway *g);
