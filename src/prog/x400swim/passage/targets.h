/* SPDX-License-Identifier: Apache-2.0 */
/* Sends AMQP messages over the targets' links. */
#pragma once

#include "gateway/core/core.h"

struct target_message {
    struct slice id, octets;
    bool is_distress; /* It is sent even while other messages pause after a missing outcome. */
};

/* Sends a message, and waits until the broker has accepted it. Returns X4_ELIMIT if the broker does
 * not take messages of this size. Any other error is temporary. */
int target_send(const struct gateway *g, const char *address, struct target_message message,
                struct why *why);
