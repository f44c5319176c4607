/* SPDX-License-Identifier: Apache-2.0 */
/* Stops a message that circles between SWIM and x400d. A message from one application can go to
 * another target, behind which a bridge may publish it to our source again. AMQP has no trace, and
 * the bridge may assign a new message-id. But each round gets a new amhs_ipm_id, so a message that
 * arrives with the amhs_ipm_id of an identical message that we sent is that message's next round.
 * An application that repeats its own message starts at the first round each time.
 *
 * If a bridge removes that property, only a flood of identical messages reveals the loop. */
#pragma once

#include "prog/x400swim/passage/conversion.h"

struct loop_guard {
    bool is_from_swim;
    bool is_looping; /* The message must not be sent. */
    int64_t rounds;  /* that the message has already made */
    struct digest round_key, flood_key;
};

/* Checks one of the conversion's AMQP messages before it is sent. */
int loop_guard_check(struct conversion *c, const struct swim_message *message,
                     struct loop_guard *out, struct why *why);
/* Counts a message that the broker has accepted. */
void loop_guard_count(const struct conversion *c, const struct loop_guard *guard);
