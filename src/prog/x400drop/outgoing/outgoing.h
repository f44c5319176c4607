/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the files in the partners' "out" folders. pick.c finds the files that are complete,
 * outgoing.c takes each of them through the steps of a submission, and submit.c transfers it in the
 * message that compose.c builds. inspect.c looks for files that need a person's attention. */
#pragma once

#include "prog/x400drop/core/core.h"

/* Resumes the partner's unfinished submissions, and then sends new files for up to drop.turn_ms. */
void outgoing_turn(struct drop *d, struct partner *partner);
/* Processes the result of the worker's submission, if it has finished. */
void outgoing_collect(struct drop *d);
/* Checks for failed, uncollected and misplaced files. This needs no server. */
void outgoing_inspect(struct drop *d, struct partner *partner);
/* Returns the waiting files that users have asked to withdraw. This needs no server either. */
void outgoing_withdraw_requested(struct drop *d);
