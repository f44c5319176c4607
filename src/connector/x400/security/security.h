/* SPDX-License-Identifier: Apache-2.0 */
/* Whether a peer is who it claims to be, by certificates: TLS on the connection, and strong
 * authentication in the bind. The certificates come from connector/common/trust.h, and the checks
 * themselves are in tls/. A connector never falls back to a call in the clear, and an association
 * that would be refused after a change of files or attributes is aborted before its next transfer.
 * It all runs on the event loop. Read tls_policy.c first. */
#pragma once

#include "connector/common/trust.h"
#include "connector/x400/calling/calling.h"

/* ---- tls_policy.c ---------------------------------------------------------------------------- */

/* Is the certificate that was shown trusted, and that of the connector's peer? */
bool x400_check_certificate(struct x400 *x, const struct x400_profile *p,
                            const struct tls_bundle *shown, enum tls_role role,
                            struct tls_verdict *verdict);
/* Begins TLS on an outgoing connection, if the connector calls with it. X4_ENOMEM. */
int x400_secure_call(struct x400 *x, struct link *tcp_link, const struct x400_profile *p);
/* For struct link_user; ctx is the association. */
void x400_tls_greeted(void *ctx, bool with_tls);
bool x400_tls_check_called(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict);
/* May this connection, with TLS or without, carry an association of the connector? */
bool x400_tls_admits(const struct x400_assoc *a, const struct x400_profile *p,
                     struct tls_verdict *verdict);
/* Logs why a caller is refused. connector is the DN of the connector that the caller would match if
 * TLS were in order, or NULL. */
void x400_tls_tell_refusal(struct x400_assoc *a, const char *connector,
                           const struct tls_verdict *verdict);
/* Call this on the last event of the OSI stack. Returns true if a failure of TLS has kept the
 * association from opening; then the failure has been logged and counted. */
bool x400_tls_ended(struct x400_assoc *a);
/* Logs the TLS of an association that has been opened, if it has any. */
void x400_tls_tell_open(const struct x400_assoc *a);
/* A Tls of the API; NULL if there is none, or not yet. */
json_t *x400_tls_json(const struct link *tcp_link);

/* ---- strong_bind.c --------------------------------------------------------------------------- */

/* The outcome of checking the strong credentials of a bind argument or result. */
struct x400_proof {
    enum x400_cause cause;      /* after a failure: its cause */
    const char *check;          /* after a failure: the name of the check */
    struct tls_verdict verdict; /* after a failure: its text */
    uint8_t digest[TLS_DIGEST]; /* after a success: the digest of the token */
    struct tls_bundle *signer;  /* the caller's to free; NULL after a failure */
};

/* Appends our credentials. X4_ECONFIG: there is no key to sign with; X4_ELIMIT: too many
 * certificates. */
int x400_strong_sign(struct x400 *x, const struct x400_profile *p, bool with_certificates,
                     struct buf *out);
/* Why a bind could not be made or sent, if x400_strong_sign() or the stack returned this error. */
struct x400_failure x400_failure_to_bind(const struct x400_profile *p, int error);
/* Has the connector's peer signed this bind, for us and now? The proof is complete only after
 * x400_spend_token(), which fails for a token that was used before. */
bool x400_strong_verify(struct x400 *x, const struct x400_profile *p, const struct p1_bind *bind,
                        struct x400_proof *proof);
/* Completes the proof with the result of x400_spend_token() or x400_claim_token(). Returns true if
 * the proof still holds. */
bool x400_strong_spent(struct x400_proof *proof, int error);
/* Borrows the text. */
struct x400_failure x400_failure_of_proof(const struct x400_proof *proof);
/* These log a proof that has failed, and the signer of an association that is open. */
void x400_strong_tell(const struct x400_assoc *a, const struct x400_connector *c,
                      const struct x400_proof *proof);
void x400_strong_tell_open(const struct x400_assoc *a);

/* ---- certificate_recheck.c ------------------------------------------------------------------- */

/* Aborts the associations that would be refused now. */
void x400_recheck_all(struct x400 *x);
/* For struct connector_kind, and for x400.recheck_timer. */
void x400_trust_renewed(void *state, bool gradually);
void x400_recheck_next(void *state);
/* Before a transfer, checks the association's certificates again if that is still due. Returns
 * false if the association is being aborted. */
bool x400_trust_holds(struct x400_assoc *a);
