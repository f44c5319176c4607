/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies the caller by several criteria together, never by a reverse lookup: the called stack,
 * the source address, selectors, MTA name and password. Each connector says which of them it
 * requires. */
#pragma once

#include "base/buf.h"
#include "connector/x400/profile/profile.h"
#include "p1/p1_bind.h"

struct x400_evidence {
    const char *stack_dn; /* the called stack */
    const struct io_addr *peer;
    struct stack_selectors calling, called;
    const struct p1_bind *bind;
    enum stack_mode mode; /* of the call */
    bool two_way;         /* two-way alternate was requested */
    int64_t now_ms;       /* wall clock */
};

/* Reasons why a connector does not match, a mask. */
enum x400_mismatch {
    X400_OTHER_STACK = 1 << 0, /* not listed among the candidates */
    X400_ADDRESS = 1 << 1,
    X400_CALLED_TSEL = 1 << 2,
    X400_CALLING = 1 << 3,
    X400_NAME = 1 << 4,
    X400_PASSWORD = 1 << 5,
    X400_CALLED = 1 << 6,
};

/* The password that is demanded now, or NULL. During a change the new one passes too. */
const char *x400_password(const struct x400_profile *p, int64_t now_ms);
bool x400_is_new_password(const struct x400_profile *p, struct slice password);
bool x400_password_matches(const struct x400_profile *p, struct slice password, int64_t now_ms);
/* With strong authentication the credentials are still to be judged: strong_bind.c. */
unsigned x400_mismatches(const struct x400_profile *p, const struct connector_stack_profile *stack,
                         const struct x400_evidence *e);
/* Do the calling selectors match those of the connector? */
bool x400_calls_as_configured(const struct x400_profile *p, const struct x400_evidence *e);
/* Appends "to Paris: the address is not in remote-hosts (10.99.0.100)"; secrets are not shown. */
void x400_explain(const struct x400_profile *p, unsigned mismatches, const struct x400_evidence *e,
                  struct buf *out);
/* The same without the name of the connector. */
void x400_list_mismatches(const struct x400_profile *p, unsigned mismatches,
                          const struct x400_evidence *e, struct buf *out);
/* Does the address match one of the hosts: a prefix, an address, or an address of a name? */
bool x400_host_matches(const struct x400_profile *p, const struct io_addr *peer);
/* Likewise, but without prefixes so wide that they hold strangers too. */
bool x400_host_is_own(const struct x400_profile *p, const struct io_addr *peer);
/* Is one of the hosts in the same network as the address (io_addr_network())? */
bool x400_neighbour_matches(const struct x400_profile *p, const struct io_addr *peer);
