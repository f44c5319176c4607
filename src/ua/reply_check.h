/* SPDX-License-Identifier: Apache-2.0 */
/* Whether an answer reaches those whom it is for. Internet mail may name addresses that X.400
 * cannot hold, and its envelope often has a robot that collects bounces. */
#pragma once

#include "ipm/open/open.h"

struct ua_reply_check {
    const char *problem; /* a sentence without its full stop; NULL: none */
    bool reaches_nobody; /* the originator of the envelope must not get it instead */
};

/* message has a heading. */
struct ua_reply_check ua_reply_check(const struct ipm_opened *message, struct arena *arena);
