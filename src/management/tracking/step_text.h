/* SPDX-License-Identifier: Apache-2.0 */
/* Puts a tracking record into a sentence, such as "Sent over “to Paris” for Bob Dupont". x400ctl
 * and the Administrator both show these sentences, and add only the time. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

/* Adds "text" and "tone" to a TrackRecord of api/spec/types/events.d.ts. A record does not say
 * itself whether it is about a report, so the caller has to. */
void track_add_step_text(json_t *record, bool is_of_report);
