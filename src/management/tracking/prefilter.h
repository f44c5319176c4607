/* SPDX-License-Identifier: Apache-2.0 */
/* The quick first test of a tracking search, which spares most messages from being parsed. */
#pragma once

#include "management/tracking/tracking.h"
#include "store/arrivals.h"

/* Returns true if the test needs store_arrival.others to be of any use. */
bool prefilter_needs_others(const struct filter *filter);
/* Returns true if the filter certainly does not list the message at this arrival. */
bool prefilter_rules_out(struct tracking_search *t, const struct store_arrival *arrival);
