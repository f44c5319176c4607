/* SPDX-License-Identifier: Apache-2.0 */
/* Time zones whose clocks change while a world runs, and the times of a week that connectors of
 * such a world keep to. All machines of a world are in one zone: the zone is the process's. */
#pragma once

#include "conf/schema/week.h"
#include "plan.h"

enum { SIM_ZONES = 5, SIM_TIMES = 7 };

/* The large error of a clock. It is whole weeks, so the day of the week stays the same. */
#define SIM_YEAR (INT64_C(364) * 24 * 3600 * 1000)

/* The world's zone is the process's from now on. The wall clock at the start, so that the clocks
 * change when the plan says. */
int64_t sim_zone_begin(const struct sim_plan *plan);
int64_t sim_zone_start(const struct sim_plan *plan); /* that clock alone */
/* The reading of a clock without its error of a year, if it has one. */
int64_t sim_zone_without_years(const struct sim_plan *plan, int64_t wall_ms);
/* By number: times of the week, or "always" for 0. */
const char *sim_zone_times(int64_t number);
/* Are the times on at that moment? Asked of the zone anew each time, unlike the connectors do. */
bool sim_zone_is_on(const struct conf_week *week, int64_t wall_ms);
