/* SPDX-License-Identifier: Apache-2.0 */
/* Implements "extensions: auto". Some peers cannot read extensions as X.411 encodes them: the MTA
 * software PP 6.0 wants an explicit tag on their type field, and others refuse all that are not
 * critical. These functions learn which encoding a peer can read from what it sends, accepts and
 * refuses, choose the encoding of each copy, and recognize the MTA's own probes for it. */
#pragma once

#include "mta/convert/convert.h"

/* A mask of the kinds of extension that a copy has before they are adapted. It is 0 if there are
 * none. */
enum mta_carries {
    MTA_CARRIES_STANDARD = 1 << 0, /* a type as X.411 encodes it */
    MTA_CARRIES_EXPLICIT = 1 << 1, /* one with an explicit tag, as it came */
    MTA_CARRIES_OPTIONAL = 1 << 2, /* one that is not critical */
    MTA_CARRIES_MEANING = 1 << 3,  /* an optional one other than the internal trace */
    MTA_CARRIES_LABEL = 1 << 4,    /* a security label, or a token that may hold one */
};
unsigned mta_encoding_carries(const struct mta_work *w, enum p1_internal_trace trace);

/* The encoding for the next copy of the work's item. */
enum p1_extensions mta_encoding_choose(const struct mta_work *w, const struct mta_peer *peer);

/* A copy that was offered to the peer. */
struct mta_encoding_offer {
    enum p1_extensions encoding;
    unsigned carries;     /* enum mta_carries */
    unsigned hang_ups;    /* of the peer, when the copy was made */
    bool adapts;          /* false: the encoding is configured */
    bool confirms_unread; /* see struct mta_peer */
};
/* Might the peer be PP, which would confirm this copy and discard it? See send/silent_discard.h. */
bool mta_encoding_may_go_unread(const struct mta_queue *queue,
                                const struct mta_encoding_offer *offer);
/* Learns from a copy that the peer has accepted. */
void mta_encoding_taken(struct mta *mta, const struct mta_item *item,
                        const struct mta_encoding_offer *offer, const char *mts_id);
/* Learns from a copy that the peer has refused, or after which it has hung up. If that is part of
 * the search for an encoding, this changes in *failed when the next attempt is made, and whether
 * this one counts. */
void mta_encoding_denied(struct mta *mta, struct mta_item *item,
                         const struct mta_encoding_offer *offer, struct mta_failed *failed);
/* Learns from the work's object, which the peer has sent. */
void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue);

/* The local identifiers of the MTA's own probes end with this. No user can choose an identifier. */
#define MTA_ENCODING_PROBE_SUFFIX ".enc"
/* Is the work's object a probe that the MTA has sent to make a peer show its encoding
 * (send/encoding_probe.c), or a report on one? */
bool mta_is_encoding_probe(const struct mta_work *work);
bool mta_is_encoding_probe_report(const struct mta_work *work);
