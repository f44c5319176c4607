/* SPDX-License-Identifier: Apache-2.0 */
/* Throttles password guessing, for user agents and for the web console. Throttling is never based
 * on the user name alone, because anyone could then lock out a terminal or an operator. The
 * connection guard (connector/common/guard.h) is not sufficient: it resets an address after any
 * successful bind from that address, and cannot stop connections that are already open.
 *
 * Repeating the previous password does not count as a new guess, so a terminal that keeps retrying
 * an old password does not slow down others on its network. The functions are thread-safe. Times
 * are monotonic milliseconds. */
#pragma once

#include "base/slice.h"

/* The delays for each kind are defined in the table in guesses.c. */
enum guess_kind { GUESS_AT_MAILBOX, GUESS_AT_ACCOUNT, GUESS_AT_ANY_ACCOUNT, GUESS_AT_TOKEN };

struct guesses;

struct guess {
    enum guess_kind kind;
    struct slice network, name;
    struct slice password; /* compared with the previous attempt, for mailboxes and tokens */
    int64_t now;
};

struct guess_verdict {
    uint64_t guesser; /* hash of the name and the network */
    bool is_new;
    int64_t check_at; /* The password must not be verified before this time. */
};

struct guesses *guesses_new(void); /* NULL: out of memory */
void guesses_free(struct guesses **guesses);
/* Records an attempt. Call it before verifying the password if the client could otherwise avoid
 * being counted by disconnecting. Returns X4_OK, X4_ENOMEM, or X4_ELIMIT if the delay would be too
 * long, in which case the password must not be verified. */
int guesses_count(struct guesses *guesses, const struct guess *guess, struct guess_verdict *out);
/* Computes the delay without recording an attempt. Never returns X4_ELIMIT. */
int guesses_peek(struct guesses *guesses, const struct guess *guess, struct guess_verdict *out);
/* Clears the recorded attempts after a correct password. */
void guesses_reset(struct guesses *guesses, uint64_t guesser);
