/* SPDX-License-Identifier: Apache-2.0 */
/* The submission port (X.411 8.2), which users of P3 and of P7 have alike: messages, probes, and
 * the cancellation of a deferred message.
 *
 * A content goes to the store while it arrives. When all has come, the envelope is checked and gets
 * its identifier, and from there on the MTA treats it like any submission. The result is sent only
 * after the commit, and a user agent that has missed it may submit again
 * (mta/accept/idempotency.h). Whatever is worth trying again later gets a reject, "resource
 * limitation", because the operation has no error for that. Read submission.c first. */
#pragma once

#include "connector/user/frame/frame.h"

extern const struct user_port user_submission_port;
