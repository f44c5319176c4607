/* SPDX-License-Identifier: Apache-2.0 */
/* The delivery port of P3 (X.411 8.3), and the operation register, which says what it may deliver.
 *
 * The MTA puts mail into mailboxes whether or not anybody is bound. This port empties a mailbox
 * into its user agent, one entry at a time. An entry is deleted only after the result of its
 * delivery, and the next is offered only when that deletion is durable. So nothing is lost, and a
 * crash repeats at most one delivery, with the same identifier.
 *
 *     delivery.c   what happens next, and what follows from each answer; read it first
 *     backlog.h    the entries that wait, urgent ones first
 *     controls.h   which of them the user agent is willing to take
 *     turn.h       which one of a mailbox's associations delivers, at all nodes together
 *     offer.h      one entry on its way, from the store to its deletion */
#pragma once

#include "connector/user/frame/frame.h"

extern const struct user_port user_delivery_port, user_register_port;
