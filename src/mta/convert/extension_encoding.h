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

/* What PP would do with a copy, if neither the operator nor the peer has ruled out that it is PP.
 */
enum mta_encoding_risk {
    MTA_RISKS_NOTHING,
    MTA_RISKS_ABORT,   /* in normal mode */
    MTA_RISKS_DISCARD, /* in X.410 mode, where PP confirms what it cannot read */
};
/* For the copy of the work's item. peer is the result of mta_peer_for(). */
enum mta_encoding_risk mta_encoding_risk(const struct mta_work *w, const struct mta_peer *peer);
/* Learns from a copy that the peer has confirmed, or warns that this proves nothing. */
void mta_encoding_taken(struct mta *mta, struct mta_queue *queue, enum mta_encoding_risk risk,
                        const char *mts_id);
/* Learns from the work's object, which the peer has sent. */
void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue);

/* Is the work's object a probe that release 0.3 has made to see a peer's encoding, or a report on
 * one? No user has asked for either. */
bool mta_is_encoding_probe(const struct mta_work *work);
bool mta_is_encoding_probe_report(const struct mta_work *work);
