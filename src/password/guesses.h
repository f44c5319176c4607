/* SPDX-License-Identifier: Apache-2.0 */
/* Slows down the guessing of one name's password from one network. It never acts on a name alone,
 * because then anybody could lock a terminal out. The guard (connector/common/guard.h) is not
 * enough: it forgives an address when anybody binds from there, and cannot stop connections that
 * are open already.
 *
 * The same password as last time is no new guess. So a terminal that keeps calling with an old one
 * does no harm to its neighbours. Sans-I/O: times are monotonic milliseconds. */
#pragma once

#include "io/io.h"

enum {
    GUESSES_FREE = 5, /* After these the pause between two begins at a second, and doubles. */
    GUESS_PAUSE_MAX_MS = 8000,
    GUESS_WAIT_MAX_MS = 20000,
    GUESSES_FORGOTTEN_MS = 20 * 60 * 1000,
};

struct guesses;

struct guess {
    struct slice name, password;
    const struct io_addr *caller;
    int64_t now;
};

struct guess_verdict {
    uint64_t guesser; /* stands for the name and the network */
    bool is_new;
    int64_t check_at; /* The password may not be looked at before this time. */
};

struct guesses *guesses_new(void); /* NULL: out of memory */
void guesses_free(struct guesses **guesses);
/* Counts a password before it is checked, so that hanging up early gains nothing. X4_ELIMIT: it
 * would have to wait too long, and must not be checked. X4_ENOMEM. */
int guesses_count(struct guesses *guesses, const struct guess *guess, struct guess_verdict *out);
/* The password was right. */
void guesses_forgive(struct guesses *guesses, uint64_t guesser);
