/* SPDX-License-Identifier: Apache-2.0 */
/* Adapts an outbound copy to its next hop: the P1 version, the internal trace, the encoding of
 * extensions (extension_encoding.h) and the body parts of the content (content.h).
 *
 * The store always keeps the original. A peer detects duplicates by comparing octets, so a copy
 * that the peer may already have must be rebuilt identically, even after a crash or a configuration
 * change. Everything that determines the octets is therefore stored with the item before sending
 * starts: the conversion rules (rules.h), the peer's traits, and the form of the copy. This module
 * does not commit that data itself, and sends nothing. It also detects a peer's capabilities from
 * its traffic. It runs on the event loop, but converts long contents on a reader thread. Read
 * copy_form.c first. */
#pragma once

#include "mta/queue/queue.h"
#include "p1/p1_out.h"

struct mta_work;

/* The properties of a peer that determine how outbound copies are encoded. */
struct mta_peer {
    const struct mts_identity *own; /* our identity toward this peer */
    bool same_domain;
    enum p1_internal_trace internal_trace;
    bool strip_bilateral;
    enum p1_extensions extensions;
    /* The adapt_ flags are set for attributes that are "auto". The peer's observed behaviour then
     * overrides the members above; see queue/peer_profile.h. */
    bool adapt_extensions; /* overrides `extensions` */
    bool adapt_domain;     /* overrides same_domain and internal_trace */
    bool adapt_trace;      /* the internal trace is withheld until the peer has sent something */
    bool looks_foreign;    /* none of the peer's address spaces can be in our domain */
    /* the peer may confirm an APDU that it cannot decode, as the PP MTA does in X.410 mode */
    bool confirms_unread;
    /* The peer gets no internal trace, but may be in our domain. The external trace records this
     * MTA instead, so that a looping message ends with a report, and is not dropped as a duplicate.
     */
    bool trace_withheld;
    bool is_gateway; /* the peer converts mail for a system without X.411 signatures */
    bool to_1984;
    bool to_p2;           /* the peer supports only 1984 contents: convert type 22 to 2 */
    uint64_t size_limit;  /* maximum content size in octets; 0: no limit */
    uint32_t association; /* for the log */
};

/* Updates a peer's profile from an object that the peer has sent. `queue` is the queue of the
 * peer's connector, or NULL. hides_encoding says that the object's extensions prove nothing, for
 * example because the association used 1984 P1. */
void mta_peer_learn(const struct mta_work *w, struct mta_queue *queue, bool hides_encoding);
/* Resets the peer's profile, because the connector was removed or may now lead to another MTA. */
void mta_peer_forget(struct mta *mta, struct mta_queue *queue);
/* Updates the peer's traits in the queue item, if they have changed since the item was stored.
 * Returns true if this changes the outbound copy; the item must then be stored before any octet is
 * sent. */
bool mta_peer_adapt(const struct mta_peer *peer, struct mta_work *w);
/* Returns the peer properties to use for this item. If the peer may already have the item, the
 * properties of the earlier copy are used, because the peer detects duplicates by their octets. */
struct mta_peer mta_peer_for(const struct mta_peer *peer, const struct mta_work *w);
/* The form of a copy: those properties of the peer that change its octets, packed into one octet
 * that is never 0. */
uint8_t mta_peer_form(const struct mta_peer *peer);
/* Returns true if the peer may already have a copy that was sent with 1988 P1. */
bool mta_peer_may_have_1988(const struct mta_item *item);
/* Records in the item that the transfer of a copy in this form has failed. `whole` means that all
 * octets were sent, so the peer may have the message. */
void mta_peer_failed(struct mta_item *item, uint8_t form, const struct mta_failed *failed,
                     bool whole);
