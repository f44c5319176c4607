/* SPDX-License-Identifier: Apache-2.0 */
/* What keeps an item from being sent over an association, and what happens instead. */
#pragma once

#include "mta/convert/content.h"

/* Can a copy be made for this peer? If not, *decided is true, and w has the decisions that replace
 * the transfer. *converted and X4_EAGAIN: see mta_content_open(). */
int mta_peer_check(struct mta_work *w, const struct mta_peer *peer, struct mta_content **converted,
                   bool *decided);
