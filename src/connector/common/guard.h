/* SPDX-License-Identifier: Apache-2.0 */
/* Limits for incoming connections before their bind: how many there may be, and which sources are
 * blocked for a while because their binds failed. No single stranger can keep out others, and
 * strangers together cannot keep out configured peers.
 *
 * User agents are counted apart from MTAs, with limits of their own, so that neither can keep the
 * others out, even from the same address.
 *
 * A source is an IPv4 address, or the /64 of an IPv6 address. Each limit is reported when it begins
 * to act, then only counted. Sans-I/O: now is monotonic milliseconds. */
#pragma once

#include "base/list.h"
#include "io/io.h"

enum guard_callers { GUARD_MTAS, GUARD_USERS, GUARD_CALLERS };

enum guard_limit {
    GUARD_CONNECTIONS,    /* all connections */
    GUARD_UNBOUND,        /* without a bind, from addresses that no connector lists */
    GUARD_SOURCE_UNBOUND, /* without a bind, from one source; strangers and configured peers
                             separately */
    GUARD_FAILED_BINDS,   /* from one source */
    GUARD_LIMITS,
};
/* "connections", "unbound", "unbound-of-source", "failed-binds" */
const char *guard_limit_name(enum guard_limit limit);

/* Several peers may share a source. If connectors list addresses there, it may have as many
 * connections without a bind as those connectors may have associations, if that is more than
 * source_unbound. */
struct guard_limits {
    unsigned connections, unbound, source_unbound;
    unsigned failures; /* allowed failed binds; 0: unlimited */
    int64_t block_ms;  /* block after the next one; each further failure doubles it */
    int64_t block_max_ms;
};

enum { GUARD_FORGET_FACTOR = 2 }; /* a block is forgotten after so many times its length */

struct guard;

/* A connection for the guard. Embed it; link belongs to the guard. */
struct guard_ticket {
    struct list link; /* among the unbound, oldest first */
    struct guard_source *source;
    enum guard_callers callers;
    bool known;
    bool unbound;
    void (*evict)(struct guard_ticket *ticket); /* closes it; set by its owner, for calls.c */
};

struct guard_call {
    const struct io_addr *remote;
    /* How many associations the connectors that list an address of this source may have together.
     * 0: none lists it, the caller is a stranger. */
    unsigned expected;
    unsigned connections; /* present number of connections of such callers */
    int64_t now;
    enum guard_callers callers;
};

struct guard_verdict {
    bool take;                   /* accept it: call guard_take() */
    struct guard_source *source; /* of the call */
    bool acts; /* a limit acts: this connection is rejected, or another one closed for it */
    bool tell; /* it has just begun to act: report it */
    enum guard_limit limit;
    int64_t value;              /* the limit, or for GUARD_FAILED_BINDS the milliseconds left */
    struct guard_ticket *evict; /* first close this connection and end its ticket; or NULL */
};

/* secret: any number that callers cannot guess. NULL: out of memory. */
struct guard *guard_new(uint64_t secret);
/* All tickets must have been ended. */
void guard_free(struct guard **g);
void guard_set_limits(struct guard *g, enum guard_callers callers,
                      const struct guard_limits *limits);
/* Forgets all failures, because a new configuration may have removed their cause. */
void guard_forgive(struct guard *g);

/* Decides on a new connection. */
void guard_call(struct guard *g, const struct guard_call *call, struct guard_verdict *out);
/* Accepts it: ticket represents the connection until guard_end(). Call it directly after
 * guard_call(). */
void guard_take(struct guard *g, const struct guard_call *call, const struct guard_verdict *verdict,
                struct guard_ticket *ticket);
/* The bind has succeeded: the source's failures are forgotten. True: it had been blocked. */
bool guard_bound(struct guard *g, struct guard_ticket *ticket);
/* The bind failed because of the caller's identity, or never came. Returns for how long the source
 * is blocked from now on, 0: not. */
int64_t guard_failed(struct guard *g, struct guard_ticket *ticket, int64_t now);
/* The source of the call was given a block of this length elsewhere. left_ms: negative if that is
 * over; it still doubles the next one. */
void guard_restore(struct guard *g, const struct guard_call *call, int64_t block_ms,
                   int64_t left_ms);
void guard_end(struct guard *g, struct guard_ticket *ticket);
/* The source of a ticket: "192.0.2.1", "2001:db8:1:2::/64", "192.0.2.1 (users)". */
void guard_source_print(const struct guard_ticket *ticket, char text[IO_ADDR_TEXT]);

/* May one more event about strangers be logged? So a flood cannot fill the log. */
bool guard_may_tell(struct guard *g, int64_t now);

struct guard_counters {
    uint64_t acted[GUARD_LIMITS]; /* connections rejected or closed */
    uint64_t failed_binds;
    uint64_t untold;                    /* events suppressed by guard_may_tell() */
    unsigned unbound, sources, blocked; /* now */
};
void guard_count(const struct guard *g, int64_t now, struct guard_counters *out);
