/* SPDX-License-Identifier: Apache-2.0 */
/* A user agent on the network of pair.h, whose every invocation and answer a test chooses. */
#pragma once

#include "link/link.h"
#include "pair.h"

/* A pair in which LONDON has a stack for users, and Ann has both kinds of access. */
struct pair *pair_with_users(void);

struct terminal {
    struct pair *pair;
    const char *name, *password;
    struct link link;
    bool is_bound, has_ended;
    struct buf bind_result;
    /* The last outcome of our invocations, and how many there were. */
    unsigned outcomes;
    enum rose_event_type outcome;
    int64_t code; /* of an error, or the problem of a reject */
    struct buf result;
    /* The MTA's invocation that waits for its answer, or NULL, and how many there were. */
    struct rose_invocation *offered;
    unsigned offers;
    struct buf argument;
};

/* Begins a bind with P3, which may be refused. Such a terminal is ended by terminal_free(). */
struct terminal *terminal_call(struct io *from, const char *host, const char *name,
                               const char *password);
void terminal_free(struct terminal **t);
/* Binds as Ann with P3. */
struct terminal *terminal_bind(struct pair *pair);
/* For a request, which takes effect with pair_settle(). */
struct rose *terminal_rose(struct terminal *t);
/* Returns t->offered, which the caller is about to answer, and forgets it. */
struct rose_invocation *terminal_offer(struct terminal *t);
/* Both free the terminal. */
void terminal_unbind(struct terminal **t);
void terminal_abort(struct terminal **t);
