/* SPDX-License-Identifier: Apache-2.0 */
/* For a dry run: finds the queued messages for which routing would decide otherwise. */
#pragma once

#include "management/common/handlers.h"

struct route_survey;

/* Can this difference alter a route? */
bool route_survey_is_needed(const json_t *diff);
/* settings: prepared, and borrowed. NULL: out of memory. */
struct route_survey *route_survey_new(struct control *c, struct mta_settings *settings);
/* Does one portion, and has the timer run out when the next is due. *result: ChangedRoutes of the
 * API after the last one, borrowed; NULL before. X4_OK, X4_ENOMEM. */
int route_survey_step(struct route_survey *survey, struct io_timer *timer, json_t **result);
void route_survey_free(struct route_survey **survey);
