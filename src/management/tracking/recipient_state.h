/* SPDX-License-Identifier: Apache-2.0 */
/* What tracked_message.c, reported_outcomes.c and shown_summary.c share. The first collects what
 * this MTA did with each recipient, the second adds what the reports say, and the third follows
 * lists and redirections. Until then, a recipient's JSON has a "step" but no "outcome". */
#pragma once

#include "management/tracking/tracked_message.h"
#include "mts/recipient_outcome.h"

struct recipient_state {
    json_t *json;           /* a TrackedRecipient, which belongs to the message's array */
    int rank;               /* of the record that has set the step in json */
    const json_t *decisive; /* see tracked_message_decisive() */
    int64_t number;
    bool is_in_local_mailbox;
    enum mts_recipient_role role;
    enum mts_result result;
    bool was_addressed_again, was_in_doubt; /* as in struct mts_recipient_outcome */
};

static inline size_t recipient_state_count(const struct tracked_message *m)
{
    return m->states.len / sizeof(struct recipient_state);
}

/* The pointer is valid until a recipient is added. */
static inline struct recipient_state *recipient_state_at(const struct tracked_message *m, size_t i)
{
    return (struct recipient_state *)(void *)m->states.p + i;
}

/* Returns MTS_NO_RECIPIENT if the message has no recipient with this text, which may be NULL. */
size_t recipient_index_of(const struct tracked_message *m, const char *address);
/* Returns the recipient with this text, which gets the role if it is new. Returns NULL if the
 * address is NULL, or if memory has run out. */
struct recipient_state *recipient_find_or_add(struct tracked_message *m, const char *address,
                                              enum mts_recipient_role role);
/* Shows the outcome that a record with this action and detail stands for. */
void recipient_show_outcome(json_t *recipient, const char *action, const json_t *detail,
                            int64_t time_ms);

/* Notes what a record says about a list, if anything. */
void summary_note_list(struct tracked_message *m, struct slice action, json_t *detail);
/* Sets the outcomes of the message and its recipients. Returns X4_OK or X4_ENOMEM. */
int summary_show(struct tracked_message *m, struct mts_message_evidence *e, struct arena *arena);
