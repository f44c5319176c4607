/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the AMQP addresses of a SWIM gateway. A row of "targets" is PREFIX;ADDRESS, such as
 * LFPYZ;/queues/fpl. The results point into the row. */
#pragma once

#include "conf/directory/directory.h"

/* Each AMQP address needs a thread and a connection to the broker. */
enum { CONF_SWIM_TARGETS_MAX = 32, CONF_SWIM_ADDRESS_MAX = 255 /* bytes */ };

/* Returns the AMQP address for messages to this AFTN address, or NULL if there is none. The longest
 * matching prefix applies. */
const char *conf_swim_target(const struct conf_object *gateway, const char *letters);
/* Returns the AMQP address of a row, or "" if the row has none. */
const char *conf_swim_target_address(const char *row);
/* Returns the AFTN address prefix of a row, which may be "*". */
struct slice conf_swim_target_prefix(const char *row);

enum conf_swim_kind { CONF_SWIM_UNSPECIFIED, CONF_SWIM_QUEUE, CONF_SWIM_TOPIC };

/* Returns the kind of a target's or source's AMQP address. */
enum conf_swim_kind conf_swim_kind(const struct conf_object *gateway, const char *address);
/* Returns CONF_SWIM_TOPIC if the address has the prefix of a topic, and otherwise CONF_SWIM_QUEUE.
 */
enum conf_swim_kind conf_swim_implied_kind(const char *address);
