/* SPDX-License-Identifier: Apache-2.0 */
/* MTABind: opens associations, and accepts or refuses those that other MTAs open. */
#pragma once

#include "connector/x400/cluster_node.h"
#include "connector/x400/profile/open_failure.h"
#include "connector/x400/security/strong_bind.h"
#include "connector/x400/state/recovery.h"
#include "connector/x400/x400.h"
#include "link/link.h"

enum { X400_BIND_MEMORY = 64 * 1024 };

/* Appends our argument or result. kind: of a password. roomy: certificates fit into the session. */
int x400_bind_build(struct x400 *x, const struct x400_profile *p, enum p1_credentials kind,
                    bool roomy, struct buf *out);
/* The bind has succeeded, in either role. */
void x400_bound(struct x400_assoc *a, const struct stack_open *open);
/* OPEN_IND: identifies the caller and responds; false: refused. */
void x400_accept(struct x400_assoc *a, const struct stack_open *open);
/* Accepts a caller, or refuses it as busy. X4_EBUSY: its limit is reached; X4_ESTATE: the node is
 * not ready. */
void x400_answer_bind(struct x400_assoc *a, const struct x400_caller *caller, int error);
unsigned x400_incoming_limit(const struct x400_connector *c);
/* Ends an incoming association that is idle; c NULL: of any connector. False: there is none. */
bool x400_make_room(struct x400 *x, const struct x400_connector *c);

/* ---- as initiator (open.c) ------------------------------------------------------------------- */

/* OPENED: is it the MTA that we wanted? */
void x400_opened(struct x400_assoc *a, const struct stack_open *open);
/* Checks the bind result: without a text if it is from the expected MTA. Texts may lie in space or
 * in proof, whose check is NULL unless strong credentials were judged. If the proof has a signer,
 * its token is still to be spent. */
struct x400_failure x400_result_problem(struct x400 *x, const struct x400_profile *p,
                                        struct slice bind, struct buf *space,
                                        struct x400_proof *proof);
/* Opens an association after TCP has connected. An enum x4_error. */
int x400_start_open(struct x400 *x, struct link *line, const struct x400_profile *p,
                    const struct x400_opening *opening);
