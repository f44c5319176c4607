/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which objects serve air traffic. Neither the grace period nor the site's working days
 * apply to them. These functions may run on any thread. */
#pragma once

#include "conf/directory/directory.h"

/* `object` is a connector, a gateway, a mailbox or NULL. */
bool control_is_air_traffic(const struct directory *directory, const struct conf_object *object);

/* Returns true if the mailbox is the control position of a gateway. gateway_classes is a set, as
 * for directory_next_of(). */
bool control_is_position(const struct directory *directory, const struct conf_object *mailbox,
                         unsigned gateway_classes);
