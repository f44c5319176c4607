/* SPDX-License-Identifier: Apache-2.0 */
/* Reasons for which a command leaves a queued item alone. They are the names of members in the
 * answer. Those that a client must recognise, in order to add its own advice, are defined here for
 * both sides. */
#pragma once

#define API_REFUSAL_IN_DOUBT "the peer may have it already, so it could arrive twice"
