/* SPDX-License-Identifier: Apache-2.0 */
/* TLS on associations: who uses it, whose certificate passes, and what is logged. A connector never
 * falls back to a call in the clear. */
#pragma once

#include "connector/x400/profile/open_failure.h"
#include "link/link.h"

struct x400;
struct x400_assoc;

/* Begins TLS on an outgoing connection, if the connector calls with it. X4_ENOMEM. */
int x400_secure_call(struct x400 *x, struct link *line, const struct x400_profile *p);
/* For struct link_user; ctx is the association. */
void x400_tls_greeted(void *ctx, bool with_tls);
bool x400_tls_check_called(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict);

/* May this connection, with TLS or without, carry an association of the connector? */
bool x400_tls_admits(const struct x400_assoc *a, const struct x400_profile *p,
                     struct tls_verdict *verdict);
/* Logs why a caller is refused. connector: the one that it would fit otherwise, or NULL. */
void x400_tls_tell_refusal(struct x400_assoc *a, const char *connector,
                           const struct tls_verdict *verdict);
/* The stack's last event has come. True: TLS has kept it from opening, and that is dealt with. */
bool x400_tls_ended(struct x400_assoc *a);
/* After a change of files or attributes: aborts it if it would be refused now. */
void x400_tls_review(struct x400_assoc *a);
/* Before a transfer: makes the review that is still due after a renewal (trust.c). False: the
 * association is being aborted. */
bool x400_trust_holds(struct x400_assoc *a);
/* New files may have removed the reason why connectors fail. */
void x400_tls_call_again(struct x400 *x);

/* Logs the TLS of an association that has been opened, if it has any. */
void x400_tls_tell_open(const struct x400_assoc *a);
/* A Tls of the API; NULL: there is none, or not yet. */
json_t *x400_tls_json(const struct link *line);
