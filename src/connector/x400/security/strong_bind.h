/* SPDX-License-Identifier: Apache-2.0 */
/* Strong authentication of a bind: each MTA signs a token with the other's name, the time and a
 * random number. Argument and result are alike. */
#pragma once

#include "connector/x400/profile/open_failure.h"
#include "p1/p1_bind.h"
#include "tls/signature.h"

struct x400;
struct x400_assoc;
struct x400_connector;

struct x400_proof {
    enum x400_cause cause;      /* if it has failed, */
    const char *check;          /* in one word, */
    struct tls_verdict verdict; /* and its text */
    uint8_t digest[TLS_DIGEST]; /* if not: of the token */
    struct tls_bundle *signer;  /* the caller's to free; NULL after a failure */
};

/* Appends our credentials. X4_ECONFIG: there is no key to sign with; X4_ELIMIT: too many
 * certificates. */
int x400_strong_sign(struct x400 *x, const struct x400_profile *p, bool with_certificates,
                     struct buf *out);
/* Why a bind could not be made or sent, if x400_strong_sign() or the stack returned this error. */
struct x400_failure x400_failure_to_bind(const struct x400_profile *p, int error);

/* Has the connector's peer signed this bind, for us and now? That counts only after
 * x400_spend_token(), which fails for a token that was used before. */
bool x400_strong_verify(struct x400 *x, const struct x400_profile *p, const struct p1_bind *bind,
                        struct x400_proof *proof);
/* Completes the proof with the result of that, or of x400_claim_token(). False: it fails. */
bool x400_strong_spent(struct x400_proof *proof, int error);
/* Borrows the text. */
struct x400_failure x400_failure_of_proof(const struct x400_proof *proof);
void x400_strong_tell(const struct x400_assoc *a, const struct x400_connector *c,
                      const struct x400_proof *proof);
/* The association is open, and has a signer. */
void x400_strong_tell_open(const struct x400_assoc *a);
/* Aborts it if a change of attributes or files no longer allows it. */
void x400_strong_review(struct x400_assoc *a);
