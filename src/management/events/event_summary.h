/* SPDX-License-Identifier: Apache-2.0 */
/* The short form of an event's text, for a row of a table or a line in a chat. */
#pragma once

#include "management/common/common.h"

/* Returns the text of an event (a LoggedEvent of the API) without the MTS identifier at its front,
 * and with the names of objects and people in place of their DNs and addresses. NULL: out of
 * memory. */
json_t *event_summary(const struct directory *directory, const json_t *event);
