/* SPDX-License-Identifier: Apache-2.0 */
/* Stored events as the API shows them. */
#pragma once

#include "control/event_group.h"

/* With its acknowledgement and what the operator should do. NULL: out of memory, or damaged. */
json_t *event_row(struct control *c, const struct store_event *event);
/* The same by its number in the store; also NULL if there is none. group may be NULL. */
json_t *event_row_at(struct control *c, int64_t seq, char *group);
/* A field that is a text; or NULL. */
const char *event_row_field(const json_t *row, const char *name);
