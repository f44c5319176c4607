/* SPDX-License-Identifier: Apache-2.0 */
/* The messages in doubt: those that count as sent, but that a failing circuit may have lost. A case
 * stores a span of journal entries, and lists those of its messages that have not been repeated or
 * diverted. The list therefore shrinks by itself when the centre requests the messages. */
#pragma once

#include "prog/x400aftn/position/cases.h"

/* The span is empty if the case has none. */
struct journal_span in_doubt_span(const struct gateway *g, int64_t case_id);
int in_doubt_store(const struct gateway *g, int64_t case_id, struct journal_span span);
/* Within a transaction: removes the listed messages from the span. Returns their number, or an
 * error. */
int in_doubt_abandon(const struct gateway *g, int64_t case_id);
bool in_doubt_has_messages(const struct gateway *g, int64_t case_id);
/* Accepts any kind of case. Also returns true if the list cannot be read. */
bool in_doubt_has_distress(const struct gateway *g, const struct position_case *c);
/* Returns true if an open case lists this journal entry. */
bool in_doubt_is_listed(const struct gateway *g, int64_t serial);

/* Iterates over the messages of a case: distress first, and otherwise in the order of sending. */
struct in_doubt_list {
    struct entry entry; /* valid until the next call */
    struct channel *channel;
    struct journal_span whole, rest;
    bool wants_distress;
    struct arena arena;
    int error;
};
void in_doubt_begin(struct in_doubt_list *list, const struct gateway *g, int64_t case_id);
bool in_doubt_next(struct in_doubt_list *list);
int in_doubt_end(struct in_doubt_list *list);
/* Returns the number of listed messages, or an error. */
int in_doubt_count(const struct gateway *g, int64_t case_id);

/* Like case_json(), but with the messages that the case lists. */
json_t *in_doubt_case_json(const struct gateway *g, const struct position_case *c);

struct in_doubt_review {
    int64_t due_at, renewed_ms;
};
/* Closes the cases that have nothing left to list, and keeps the lists of the others from expiring.
 * The thread that executes commands must call it regularly, with a struct that is initially zero.
 */
void in_doubt_review(const struct gateway *g, struct in_doubt_review *review);
