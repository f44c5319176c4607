/* SPDX-License-Identifier: Apache-2.0 */
/* Implements "extensions: auto". The MTA software PP 6.0 encodes the type of an extension with an
 * explicit tag, which X.411 does not allow, and cannot decode any other form. That form is used
 * only for a peer that has generated it itself. Nothing is concluded from a rejected transfer,
 * because it never carries a reason. While the encoding is unknown, send/encoding_test.c keeps the
 * copies at risk in the queue, and makes the peer send something. */
#pragma once

#include "mta/convert/convert.h"

/* A mask of the encodings that the extensions of a copy have before they are adapted. It is 0 if
 * there are none. */
enum mta_carries {
    MTA_CARRIES_STANDARD = 1 << 0, /* a type as X.411 encodes it */
    MTA_CARRIES_EXPLICIT = 1 << 1, /* a type that was received with an explicit tag */
};
unsigned mta_encoding_carries(const struct mta_work *w, enum p1_internal_trace trace);
/* Returns true if the object has explicit tags that would reach the peer unless rewritten. */
bool mta_has_explicit_tags(const struct mta_work *w, enum p1_internal_trace trace);
/* Returns true if the external trace records a redirection or a list expansion. */
bool mta_trace_records_actions(const struct mta_work *w);
/* Returns true if the report was generated in our domain, and its copy for this peer would have no
 * extension other than the optional reporting-MTA-name. */
bool mta_is_own_plain_report(const struct mta_work *w, const struct mta_peer *peer);

/* What may happen to a copy if its extensions are in the wrong form for the peer. */
enum mta_encoding_risk {
    MTA_RISKS_NOTHING,
    MTA_RISKS_ABORT,   /* The peer may be PP, which aborts in normal mode. */
    MTA_RISKS_DISCARD, /* The peer may be PP, which in X.410 mode confirms and discards the copy. */
    MTA_RISKS_REFUSAL, /* The copy has PP's form, but another MTA may have replaced PP. */
};
/* Assesses the outbound copy of the work's item. `peer` is the result of mta_peer_for(). */
enum mta_encoding_risk mta_encoding_risk(const struct mta_work *w, const struct mta_peer *peer);
/* Updates the peer's profile after a confirmed transfer. */
void mta_encoding_taken(struct mta *mta, struct mta_queue *queue, enum mta_encoding_risk risk);
/* Detects the peer's extension encoding from an object that the peer has sent over 1988 P1. */
void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue);

/* These functions recognize our tests of a peer's encoding, and the reports on them, by the end of
 * the test's MTS identifier. No user requested either. */
#define MTA_ENCODING_TEST_SUFFIX ".enc"
bool mta_is_encoding_test(const struct mta_work *work);
bool mta_is_encoding_test_report(const struct mta_work *work);
