/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a tracking record in a sentence. x400ctl and the web console both display these
 * sentences, and add only the time. */
#pragma once

#include <jansson.h>

/* Adds "text" and "tone" to a TrackRecord (api/spec/types/events.d.ts). The caller must specify
 * whether the record is about a report, because the record does not contain that information. */
void track_add_step_text(json_t *record, bool is_of_report);
