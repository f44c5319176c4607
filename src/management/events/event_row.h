/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON form in which the API shows a stored event. */
#pragma once

#include "management/events/event_group.h"

/* The event as it was logged, with its seq. For a damaged one it has what the columns of its row
 * say. NULL: out of memory. */
json_t *event_row_plain(const struct store_event *event);
/* The same with its acknowledgement and what the operator should do. The notes must have been read
 * with for_rows. */
json_t *event_row(const struct store_event *event, const struct event_notes *notes, int64_t now_ms);
/* Returns a field of the event that is a text, or NULL. */
const char *event_row_field(const json_t *row, const char *name);
