/* SPDX-License-Identifier: Apache-2.0 */
/* Opens associations with other MTAs, by MTABind or by RTSE association recovery. As responder,
 * this module finds the remote MTA's connector, and accepts or rejects the bind. As initiator, it
 * sends the request and verifies the responder's identity. No message is transferred before that,
 * and each rejection is logged once. The code runs on the event loop, which must not block, so a
 * bind that needs the store is postponed. Read bind.c first. */
#pragma once

#include "connector/x400/transfer/transfer.h"

enum { X400_BIND_MEMORY = 64 * 1024 };

/* ---- bind.c ---------------------------------------------------------------------------------- */

/* Appends our bind argument or result to out. kind selects the password encoding. roomy is true if
 * the session user data has space for certificates. */
int x400_bind_build(struct x400 *x, const struct x400_profile *p, enum p1_credentials kind,
                    bool roomy, struct buf *out);
/* Handles OPEN_IND: identifies the remote MTA and responds. */
void x400_accept(struct x400_assoc *a, const struct stack_open *open);
/* Accepts the bind or, if error is set, rejects it as busy. error is X4_EBUSY if the association
 * limit is reached, or X4_ESTATE if the node is not ready. */
void x400_answer_bind(struct x400_assoc *a, const struct x400_caller *caller, int error);

/* ---- initiator.c ----------------------------------------------------------------------------- */

/* The parameters of one outbound connection. */
struct x400_opening {
    uint32_t number; /* identifies the session connection */
    bool two_way;
    unsigned window; /* 0 selects the connector's window size */
    bool recovers;   /* recover the association that began with the connection `lost` */
    bool turn_there; /* the peer gets the turn, because it was sending */
    struct rt_connection lost;
};

/* Opens an association after TCP has connected. Returns an enum x4_error. */
int x400_start_open(struct x400 *x, struct link *tcp_link, const struct x400_profile *p,
                    const struct x400_opening *opening);
/* Handles OPENED: verifies that the expected MTA has responded, and starts sending. */
void x400_opened(struct x400_assoc *a, const struct stack_open *open);
/* Checks the bind result. The returned failure has no text if the result is from the expected MTA.
 * Otherwise its texts may point into space or proof. proof->check is NULL unless strong credentials
 * were checked. If proof->signer is set, the caller must still pass the token to
 * x400_spend_token(), which detects a replay. */
struct x400_failure x400_result_problem(struct x400 *x, const struct x400_profile *p,
                                        struct slice bind, struct buf *space,
                                        struct x400_proof *proof);
/* Returns true if the result of a bind has the responder's name, and sets *has_password. */
bool x400_result_has_name(struct slice bind, bool *has_password);

/* ---- established.c --------------------------------------------------------------------------- */

/* Updates the association after a successful bind. */
void x400_bound(struct x400_assoc *a, const struct stack_open *open);
/* Records for the operator whether an authenticated peer has switched to its new password. */
void x400_note_password(struct x400 *x, const struct x400_profile *p, struct slice password);
/* Updates the connector after a successful bind. */
void x400_connector_opened(struct x400_connector *c, struct x400_assoc *a);
void x400_peer_has_called(struct x400_connector *c);

/* ---- association_recovery.c ------------------------------------------------------------------ */

/* Generates a unique, unpredictable calling SS-user reference. */
void x400_user_reference(const char *mta_name, char out[LIMIT_SESSION_REF]);
/* Uses a new outbound connection for association recovery, if a resume point requires one. */
void x400_recover_plan(struct x400_assoc *a, struct x400_opening *opening);
void x400_recover_failed(struct x400_assoc *a, const struct stack_refusal *refusal);
/* Finds the connector whose association the remote MTA may recover, and ends that association if it
 * still appears open. Returns X4_ENOTFOUND if there is no match, X4_EAGAIN if *out may match but
 * the store cannot be read, or X4_EBUSY if the open has been postponed. */
int x400_recover_identify(struct x400_assoc *a, const struct x400_evidence *e,
                          const struct stack_open *open, struct x400_connector **out);
/* Returns a connector whose association the remote MTA could recover if it passed the TLS checks.
 * Returns NULL if there is none, or if the MTA passes the checks for any connector. */
const struct x400_connector *x400_recover_barred(const struct x400_assoc *a,
                                                 const struct x400_evidence *e,
                                                 struct tls_verdict *verdict);
/* Records the parameters that a later recovery of this association must match. */
void x400_recover_opened(struct x400_assoc *a, bool recovered);
