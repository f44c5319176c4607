/* SPDX-License-Identifier: Apache-2.0 */
/* Sends AMQP messages over the targets' links. */
#pragma once

#include "gateway/core/core.h"

/* Sends a message, and waits until the broker has accepted it. Returns X4_ELIMIT if the broker does
 * not take messages of this size. Any other error is temporary. `id` is the message-id. */
int target_send(const struct gateway *g, const char *address, struct slice id, struct slice message,
                struct why *why);
