/* SPDX-License-Identifier: Apache-2.0 */
/* Precautions against the cases in which RabbitMQ accepts a message and then loses it. With any
 * other broker these functions do nothing. Those that return an int return e->error. */
#pragma once

#include "prog/x400swim/broker/terminus.h"

/* Returns a sentence for RabbitMQ 3, and otherwise NULL. */
const char *rabbitmq_warning(const struct engine *e);
/* Refuses an address whose form is unsafe, or unknown to this version. Call it before attaching. */
int rabbitmq_check_address(struct engine *e, const struct terminus *t);
/* Fails if the target is a queue in RabbitMQ 3, unless the broker confirms that it exists. Later
 * versions refuse a missing queue themselves. Also fails if a source that should be a queue is a
 * stream. Call it after attaching. */
int rabbitmq_check_queue(struct engine *e, const struct terminus *t, int stop);
/* Returns true if this is how RabbitMQ 3 refuses a message that is too large. */
bool rabbitmq_is_size_error(const struct engine *e, pn_condition_t *condition);
