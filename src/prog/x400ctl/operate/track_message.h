/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the search in "x400ctl track" (track.c) and the display of a single message: the texts
 * for each delivery outcome, and a summary line that counts the outcomes. */
#pragma once

#include "prog/x400ctl/request/answer.h"

/* Shows the message whose identifier is the command's argument, and returns the exit status. */
int track_one_message(struct ctl *ctl);
/* Prints the delivery status of a message as part of another command's output. */
void track_print_status(struct ctl *ctl, const char *mts_id);

enum { OUTCOMES = 14 };
struct outcome {
    const char *name;
    const char *tone;     /* NULL: the message was passed on to other recipients */
    const char *word;     /* "not delivered" */
    const char *sentence; /* such as "Not delivered to"; followed by the recipient's name */
    const char *keyword;  /* replaces the word in piped listings, or NULL */
};
/* Returns the outcome of a TrackedRecipient (api/spec/types/events.d.ts), which may be NULL. */
const struct outcome *outcome_of(const json_t *recipient);
/* Returns the recipient of a TrackedMessage with the worst outcome, or NULL if it has no
 * recipients. */
const json_t *worst_recipient(const json_t *message);
/* Like worst_recipient(), but prefers the recipients that the search has named. */
const json_t *listed_recipient(const json_t *message);

struct outcome_tally {
    size_t all, count[OUTCOMES];
};
void tally_add(struct outcome_tally *t, const json_t *recipient);
/* Sets a summary such as "3 messages: 1 not delivered, 2 delivered" (for the noun "message"). */
void tally_summarize(const struct outcome_tally *t, const char *noun, struct verdict *v);
