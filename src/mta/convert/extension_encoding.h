/* SPDX-License-Identifier: Apache-2.0 */
/* Implements "extensions: auto". The MTA software PP 6.0 writes the type of an extension with an
 * explicit tag, which X.411 does not allow, and reads no other form. A peer gets that form only
 * after it has itself written it. Nothing is concluded from a refusal, which never says its reason;
 * where the encoding may be the cause, the operator is told. */
#pragma once

#include "mta/convert/convert.h"

/* A mask of the encodings that the extensions of a copy have before they are adapted. It is 0 if
 * there are none. */
enum mta_carries {
    MTA_CARRIES_STANDARD = 1 << 0, /* a type as X.411 encodes it */
    MTA_CARRIES_EXPLICIT = 1 << 1, /* one with an explicit tag, as it came */
};
unsigned mta_encoding_carries(const struct mta_work *w, enum p1_internal_trace trace);
/* Does the object have explicit tags that would reach the peer unless they are rewritten? */
bool mta_has_explicit_tags(const struct mta_work *w, enum p1_internal_trace trace);
/* Does the external trace record a redirection or an expansion? */
bool mta_trace_records_actions(const struct mta_work *w);
/* Was the work's report made in our domain, and is the optional reporting-MTA-name the only
 * extension that its copy for this peer would have? */
bool mta_is_own_plain_report(const struct mta_work *w, const struct mta_peer *peer);

/* What may happen to a copy if its extensions are in the wrong form for the peer. */
enum mta_encoding_risk {
    MTA_RISKS_NOTHING,
    MTA_RISKS_ABORT,   /* The peer may be PP, which aborts in normal mode. */
    MTA_RISKS_DISCARD, /* The same in X.410 mode, where PP confirms what it cannot read. */
    MTA_RISKS_REFUSAL, /* The copy has PP's form, but another MTA may have replaced PP. */
};
/* For the copy of the work's item. peer is the result of mta_peer_for(). */
enum mta_encoding_risk mta_encoding_risk(const struct mta_work *w, const struct mta_peer *peer);
/* Learns from a copy that the peer has confirmed, or warns that this proves nothing. */
void mta_encoding_taken(struct mta *mta, struct mta_queue *queue, enum mta_encoding_risk risk,
                        const char *mts_id);
/* Learns from the work's object, which the peer has sent. */
void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue);

/* Copies with MTA_RISKS_DISCARD count as failures of the flow MTA_WAY_UNCONFIRMED, which raise an
 * alert. If the peer turns out to be PP, the flow moves to MTA_STAGE_DISCARDED, and then only the
 * operator can end the alert. Otherwise a success ends it. */

/* Updates that flow from the connector's setting and the peer's profile. Returns true if such
 * copies were sent and the peer is PP. */
bool mta_encoding_review(struct mta *mta, struct mta_queue *queue);
void mta_encoding_confirm_loss(struct mta *mta, struct mta_queue *queue);
/* Does nothing if the loss is certain. */
void mta_encoding_end_suspicion(struct mta *mta, struct mta_queue *queue);

/* Is the work's object a probe that release 0.3 has made to see a peer's encoding, or a report on
 * one? No user has asked for either. */
bool mta_is_encoding_probe(const struct mta_work *work);
bool mta_is_encoding_probe_report(const struct mta_work *work);
