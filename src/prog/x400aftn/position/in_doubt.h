/* SPDX-License-Identifier: Apache-2.0 */
/* The messages that the case of an outage (channel/outage.c) lists as in doubt. The list grows
 * while the outage lasts, and shrinks as messages are repeated. */
#pragma once

#include "prog/x400aftn/position/cases.h"

/* Returns an empty span for a case that has no list, or if the list cannot be read. */
struct journal_span in_doubt_span(const struct gateway *g, int64_t case_id);
int in_doubt_store(const struct gateway *g, int64_t case_id, struct journal_span span);
/* An operator's decision covers only the messages that have been sent so far. This leaves the later
 * ones in the span, for position_limit_doubt(). */
int in_doubt_note_closing(const struct gateway *g, int64_t case_id);
bool in_doubt_has_messages(const struct gateway *g, int64_t case_id);
/* Appends the current list to the text of an open case. */
void in_doubt_describe(const struct gateway *g, struct position_case *c, struct arena *arena);
