/* SPDX-License-Identifier: Apache-2.0 */
/* Reasons for which an order leaves an item alone, if a client has something to add to them. They
 * are the names of members in the answers. */
#pragma once

#define API_REFUSAL_IN_DOUBT "the peer may have it already, so it could arrive twice"
