/* SPDX-License-Identifier: Apache-2.0 */
/* Learns what a peer can read, and adapts copies to it where the configuration says "auto". */
#pragma once

#include "mta/work.h"

/* The peer sent this APDU; queue: of the connector, or NULL. */
void mta_peer_seen(struct mta_queue *queue, const struct mts_apdu *apdu, const struct mts_gdi *own);
/* What is known of it, packed. It is stored with each item that enters its queue. */
int64_t mta_peer_traits(const struct mta_seen *seen);
/* It has shown these to another node. */
void mta_peer_learn(struct mta_seen *seen, int64_t traits);
/* Gives the work's item what has been learnt since. True: that changes its copy, so it must be
 * stored before an octet is sent. */
bool mta_peer_adapt(const struct mta_peer *peer, struct mta_work *w);
/* The peer's properties for the copy of the work's item. If the item is in doubt they are those of
 * the copy that the peer may have, because it recognizes duplicates by their octets. */
struct mta_peer mta_peer_for(const struct mta_peer *peer, const struct mta_work *w);
/* The properties that change the octets of a copy, packed; never 0. */
uint8_t mta_peer_form(const struct mta_peer *peer);
/* May the peer have a copy that went in 1988 P1? */
bool mta_peer_may_have_1988(const struct mta_item *item);
/* The transfer of a copy failed. whole: the peer got all of it. */
void mta_peer_failed(struct mta_item *item, uint8_t form, const struct mta_failed *failed,
                     bool whole);
/* Which extensions does a copy of the work contain for this peer? */
enum mta_sent { MTA_SENT_NOTHING, MTA_SENT_ALL, MTA_SENT_CRITICAL };
enum mta_sent mta_peer_sent(const struct mta_work *w, const struct mta_peer *peer);
/* The peer has accepted that copy. */
void mta_peer_took(struct mta *mta, const struct mta_item *item, enum mta_sent sent);
/* before: its refusals when the copy was made. True: it cannot be told yet whether extensions are
 * the reason, so the same copy should be offered again soon, and this attempt not count. */
bool mta_peer_refused(struct mta_item *item, enum mta_sent sent, bool hung_up, unsigned before);
