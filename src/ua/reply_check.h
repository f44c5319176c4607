/* SPDX-License-Identifier: Apache-2.0 */
/* Tells whether a reply reaches those whom it is meant for. Internet mail may name addresses that
 * X.400 cannot hold, and the originator in its envelope is often a robot that collects bounces. */
#pragma once

#include "ipm/open/open.h"

struct ua_reply_check {
    const char *problem; /* a sentence without its full stop; NULL: none */
    bool reaches_nobody; /* if set, do not reply, not even to the envelope's originator */
};

/* The message must have a heading, so it cannot be a notification. */
struct ua_reply_check ua_reply_check(const struct ipm_opened *message, struct arena *arena);
