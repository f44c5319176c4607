/* SPDX-License-Identifier: Apache-2.0 */
/* Adapts copies to what is known of a peer (seen.h), where the configuration says "auto". */
#pragma once

#include "mta/convert/extension_encoding.h"

/* The peer sent the work's object; queue: of the connector, or NULL. */
void mta_peer_learn(const struct mta_work *w, struct mta_queue *queue);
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
/* Describes the copy for this peer, which is the result of mta_peer_for(). */
struct mta_encoding_offer mta_peer_offer(const struct mta_peer *peer, const struct mta_work *w);
