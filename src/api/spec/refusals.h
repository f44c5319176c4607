/* SPDX-License-Identifier: Apache-2.0 */
/* Reasons for which a command leaves a queued item alone. In an answer, these texts are the names
 * of the members that count such items. Those that a client must recognise, in order to add its own
 * advice, are defined here for both server and client. */
#pragma once

#define API_REFUSAL_IN_DOUBT "the peer may have it already, so it could arrive twice"
