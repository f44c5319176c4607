/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the search in "x400ctl track" (track.c) and the display of a single message: the texts
 * for each delivery outcome, and a summary line that counts the outcomes. */
#pragma once

#include "prog/x400ctl/request/answer.h"

/* Shows the message whose identifier is the command's argument, and returns the exit status. */
int track_one_message(struct ctl *ctl);
/* Prints the delivery status of a message as part of another command's output. */
void track_print_status(struct ctl *ctl, const char *mts_id);

enum { OUTCOMES = 13 };
struct outcome {
    const char *name;
    const char *tone;
    const char *word;     /* "not delivered" */
    const char *sentence; /* such as "Not delivered to"; followed by the recipient's name */
};
/* Returns the outcome of a TrackedMessage or TrackedRecipient (api/spec/types/events.d.ts), which
 * may be NULL. */
const struct outcome *outcome_of(const json_t *tracked);
/* Returns the recipient that stands for a TrackedMessage in a list: the worst of those that the
 * search has named, or else of those that the sender specified. Returns NULL if there is none. */
const json_t *listed_recipient(const json_t *message);
/* Returns the object whose outcome is shown in that line: the message, unless the search has named
 * the recipient, or the recipient has the same outcome and may say more about it. */
const json_t *listed_outcome(const json_t *message);

struct outcome_tally {
    size_t all, count[OUTCOMES];
};
void tally_add(struct outcome_tally *t, const json_t *tracked);
/* Sets a summary such as "3 messages: 1 not delivered, 2 delivered" (for the noun "message"). */
void tally_summarize(const struct outcome_tally *t, const char *noun, struct verdict *v);
