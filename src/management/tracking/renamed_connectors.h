/* SPDX-License-Identifier: Apache-2.0 */
/* Lets the filter field "connector" find mail that passed a connector before it was renamed.
 * Tracking records have the name of their time, and a new connector may have that name today. */
#pragma once

#include "management/search/clues.h"
#include "management/tracking/tracking.h"

/* Reads the history of the connectors' names, once, if the filter has a term for a connector. */
int renamed_connectors_read(struct tracking_search *t, struct store *reader);
/* Returns true if the term matches the recorded DN, which may be NULL, or today's name of the
 * connector that had this DN at time_ms. */
bool renamed_connectors_match(const struct tracking_search *t, const struct filter_term *term,
                              const char *dn, int64_t time_ms);
/* Returns the clues for renamed_connectors_match(). */
struct clue *renamed_connectors_clues(struct tracking_search *t, const struct filter_term *term);
