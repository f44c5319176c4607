/* SPDX-License-Identifier: Apache-2.0 */
/* Summarises the outcomes of mts_compute_outcomes() for the recipients as they were sent, and for
 * the whole message. A list of this MTA has the state of its members, and a redirected recipient
 * that of its target. Every program shows these states with these words; see
 * docs/reference/outcomes.md. */
#pragma once

#include "mts/recipient_outcome.h"

enum mts_state {
    MTS_STATE_PENDING,       /* A copy is still in this MTA. */
    MTS_STATE_SENT,          /* The next MTA has a copy on which no report has come. */
    MTS_STATE_DELIVERED,     /* Every copy has arrived. */
    MTS_STATE_MEMBER_FAILED, /* A copy has failed, but another has arrived or may have. */
    MTS_STATE_NOT_DELIVERED, /* Every copy has failed. */
};
/* The names, in the order of the enumeration. */
#define MTS_STATE_NAMES      "pending|sent|delivered|member-failed|not-delivered"
#define MTS_STATE_BIT(state) (1u << (state))

const char *mts_state_name(enum mts_state state);
/* Returns the state of a single copy. */
enum mts_state mts_state_of_result(enum mts_result result);
/* Returns the state of a whole whose parts have this set of states. */
enum mts_state mts_state_of_all(unsigned states);

/* A list that this MTA has expanded. All numbers are indexes of recipients. */
struct mts_expansion {
    size_t list;
    const size_t *members;
    size_t member_count;
    /* Further members got no copy from the list, usually because they get one another way. */
    bool has_shared_members;
    /* The list has reported its own delivery, so no delivery report will come for a member. */
    bool is_confirmed;
};

struct mts_recipient_summary {
    enum mts_state state;
    bool has_failure; /* also while the state is still pending */
    size_t decisive;  /* the recipient whose copy explains the state; usually this one */
};

struct mts_message_summary {
    enum mts_state state;
    size_t failure_count;                     /* recipients and members whose copy has failed */
    struct mts_recipient_summary *recipients; /* for each recipient; allocated in the arena */
};

/* Call this after mts_compute_outcomes(). Returns X4_OK or X4_ENOMEM. The time is O(n). */
int mts_summarize(const struct mts_message_evidence *message, const struct mts_expansion *lists,
                  size_t list_count, struct arena *arena, struct mts_message_summary *out);
