/* SPDX-License-Identifier: Apache-2.0 */
/* Opens associations with other MTAs, by MTABind or by RTSE's association recovery. As responder,
 * the code in this folder finds the caller's connector, and accepts or refuses the call. As
 * initiator, it makes the request and checks who has answered. No message passes before that, and
 * each refusal is logged once. All this runs on the event loop, which must not wait, so a bind that
 * needs the store is postponed. Read bind.c first. */
#pragma once

#include "connector/x400/transfer/transfer.h"

enum { X400_BIND_MEMORY = 64 * 1024 };

/* ---- bind.c ---------------------------------------------------------------------------------- */

/* Appends our bind argument or result to out. kind says how a password is encoded. roomy says that
 * the session's user data has space for certificates. */
int x400_bind_build(struct x400 *x, const struct x400_profile *p, enum p1_credentials kind,
                    bool roomy, struct buf *out);
/* For OPEN_IND: identifies the caller and responds. */
void x400_accept(struct x400_assoc *a, const struct stack_open *open);
/* Accepts a caller, or with an error refuses it as busy. X4_EBUSY: its limit is reached; X4_ESTATE:
 * the node is not ready. */
void x400_answer_bind(struct x400_assoc *a, const struct x400_caller *caller, int error);

/* ---- initiator.c ----------------------------------------------------------------------------- */

/* What is particular to one call. */
struct x400_opening {
    uint32_t number; /* of the session connection */
    bool two_way;
    unsigned window; /* 0: the connector's */
    bool recovers;   /* this call recovers the association that began with `lost` */
    bool turn_there; /* the peer gets the turn, because it was sending */
    struct rt_connection lost;
};

/* Opens an association after TCP has connected. Returns an enum x4_error. */
int x400_start_open(struct x400 *x, struct link *tcp_link, const struct x400_profile *p,
                    const struct x400_opening *opening);
/* For OPENED: checks that it is the MTA that we wanted, and begins to send. */
void x400_opened(struct x400_assoc *a, const struct stack_open *open);
/* Checks the bind result. The returned failure has no text if the result is from the expected MTA.
 * Otherwise its texts may point into space or proof. proof->check is NULL unless strong credentials
 * were checked. If proof->signer is set, the caller must still pass the token to
 * x400_spend_token(), which detects a replay. */
struct x400_failure x400_result_problem(struct x400 *x, const struct x400_profile *p,
                                        struct slice bind, struct buf *space,
                                        struct x400_proof *proof);

/* ---- established.c --------------------------------------------------------------------------- */

/* After a successful bind, the first of these updates the association, and the second its
 * connector. */
void x400_bound(struct x400_assoc *a, const struct stack_open *open);
/* Notes for the operator whether a peer that has passed uses its new password. */
void x400_note_password(struct x400 *x, const struct x400_profile *p, struct slice password);
void x400_connector_opened(struct x400_connector *c, struct x400_assoc *a);
void x400_peer_has_called(struct x400_connector *c);

/* ---- association_recovery.c ------------------------------------------------------------------ */

/* Makes a calling SS-user reference that is not repeated and cannot be guessed. */
void x400_user_reference(const char *mta_name, char out[LIMIT_SESSION_REF]);
/* Turns a call of ours that has just connected into a recovery, if a resume point waits for one. */
void x400_recover_plan(struct x400_assoc *a, struct x400_opening *opening);
void x400_recover_failed(struct x400_assoc *a, const struct stack_refusal *refusal);
/* Finds the connector whose association the caller may recover, and ends that association if it
 * still looks alive. X4_ENOTFOUND; X4_EAGAIN: it may be *out, but the store cannot be read;
 * X4_EBUSY: the open has been postponed. */
int x400_recover_identify(struct x400_assoc *a, const struct x400_evidence *e,
                          const struct stack_open *open, struct x400_connector **out);
/* Returns a connector whose association the caller could recover if it passed the checks of TLS.
 * Returns NULL if there is none, or if the caller passes them for some connector. */
const struct x400_connector *x400_recover_barred(const struct x400_assoc *a,
                                                 const struct x400_evidence *e,
                                                 struct tls_verdict *verdict);
/* Notes what a later recovery of this association will have to match. */
void x400_recover_opened(struct x400_assoc *a, bool recovered);
