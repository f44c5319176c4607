/* SPDX-License-Identifier: Apache-2.0 */
/* Adapts a copy to what its next hop can take: the edition of P1, the internal trace, the encoding
 * of extensions (extension_encoding.h) and the body parts of the content (content.h).
 *
 * The store always keeps the original. A peer recognizes a duplicate by its octets, so a copy that
 * the peer may have already must be made in the same way again, even after a crash or a change of
 * the configuration. Whatever decides about the octets is therefore stored with the item before the
 * first one is sent: the conversion rules (rules.h), the traits of the peer, and the form of the
 * copy. This room makes no transaction of its own for that, and sends nothing. It learns what a
 * peer can take from its traffic. It runs on the event loop, but converts long contents on a
 * reading thread. Read copy_form.c first. */
#pragma once

#include "mta/queue/queue.h"
#include "p1/p1_out.h"

struct mta_work;

/* Properties of the peer that decide what its copies look like. */
struct mta_peer {
    const struct mts_identity *own; /* our identity toward this peer */
    bool same_domain;
    enum p1_internal_trace internal_trace;
    bool strip_bilateral;
    enum p1_extensions extensions;
    /* For attributes that are "auto", these say that what the peer has shown replaces the members
     * above; see queue/peer_profile.h. */
    bool adapt_extensions; /* extensions */
    bool adapt_domain;     /* same_domain, and with it internal_trace */
    bool adapt_trace;      /* the internal trace is withheld until the peer has sent something */
    bool looks_foreign;    /* none of its address spaces can be in our domain */
    bool confirms_unread;  /* it may confirm what it cannot decode, as PP does in X.410 mode */
    /* The peer gets no internal trace, but may be in our domain. The external trace records this
     * MTA instead, so that a looping message ends with a report, and is not dropped as a duplicate.
     */
    bool trace_withheld;
    bool is_gateway; /* it converts mail to another system, which has no signatures of X.411 */
    bool to_1984;
    bool to_p2;           /* it only knows contents of 1984: convert type 22 to 2 */
    uint64_t size_limit;  /* octets of content, 0: none */
    uint32_t association; /* for the log */
};

/* Learns from the work's object, which a peer has sent, and updates that peer's profile. queue is
 * that of the peer's connector, or NULL. */
void mta_peer_learn(const struct mta_work *w, struct mta_queue *queue);
/* Forgets the profile, because the connector is gone or may lead to another MTA from now on.
 * is_gone: the connector no longer leads to this peer, so its suspected losses are forgotten too.
 */
void mta_peer_forget(struct mta *mta, struct mta_queue *queue, bool is_gone);
/* Gives the work's item what has been learnt about the peer (its traits) since the item was stored.
 * Returns true if that changes its copy; the item must then be stored before an octet is sent. */
bool mta_peer_adapt(const struct mta_peer *peer, struct mta_work *w);
/* The peer's properties for the copy of the work's item. If the item is in doubt they are those of
 * the copy that the peer may have, because it recognizes duplicates by their octets. */
struct mta_peer mta_peer_for(const struct mta_peer *peer, const struct mta_work *w);
/* The form of a copy: those properties of the peer that change its octets, packed into one octet
 * that is never 0. */
uint8_t mta_peer_form(const struct mta_peer *peer);
/* May the peer have a copy that went in 1988 P1? */
bool mta_peer_may_have_1988(const struct mta_item *item);
/* Notes in the item that the transfer of a copy in this form has failed. whole says that the peer
 * got all of it, and so may have it. */
void mta_peer_failed(struct mta_item *item, uint8_t form, const struct mta_failed *failed,
                     bool whole);
