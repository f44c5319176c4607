/* SPDX-License-Identifier: Apache-2.0 */
/* Stored events as the API shows them. */
#pragma once

#include "management/events/event_group.h"

/* As it was logged, with its seq. Of one that is damaged, what its columns say. NULL: out of
 * memory. */
json_t *event_row_plain(const struct store_event *event);
/* With its acknowledgement and what the operator should do. notes: read for rows. */
json_t *event_row(const struct store_event *event, const struct event_notes *notes, int64_t now_ms);
/* A field that is a text; or NULL. */
const char *event_row_field(const json_t *row, const char *name);
