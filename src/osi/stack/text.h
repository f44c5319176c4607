/* SPDX-License-Identifier: Apache-2.0 */
/* What happened to an association, as one sentence for the operator. No user data, no secrets. */
#pragma once

#include "base/arena.h"
#include "osi/rtse/event.h"

enum { STACK_TEXT = 400 };

/* These complete what the RTPM reports. text is used as long as the event. */
void stack_explain_refusal(struct stack_refusal *r, char text[STACK_TEXT]);
void stack_explain_abort(struct stack_abort *a, char text[STACK_TEXT]);
void stack_explain_failure(struct stack_failure *f, struct arena *arena);
