/* SPDX-License-Identifier: Apache-2.0 */
/* Stops a message that circles between SWIM and x400d. A message from one application can go to
 * another target, behind which a bridge may publish it to our source again. AMQP has no trace, and
 * the bridge may assign a new message-id. So the gateway counts how often a message with the same
 * originator, recipients, filing time and body has passed from SWIM back to SWIM. */
#pragma once

#include "prog/x400swim/passage/conversion.h"

struct loop_guard {
    bool is_from_swim;
    bool is_looping; /* The message must not be sent. */
    struct digest key;
};

/* Checks one of the conversion's AMQP messages before it is sent. */
int loop_guard_check(struct conversion *c, const struct swim_message *message,
                     struct loop_guard *out, struct why *why);
/* Counts a message that the broker has accepted. */
void loop_guard_count(const struct conversion *c, const struct loop_guard *guard);
