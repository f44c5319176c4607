/* SPDX-License-Identifier: Apache-2.0 */
/* Gives a gateway's threads the settings that are in force. These follow a change of x400d's
 * configuration within a second. If they come from a local site file instead, they change at a
 * reload. A message keeps the version that it began with. */
#pragma once

#include "gateway/settings/settings.h"

/* Sets g->in_force. A wrong site file is an error. If x400d is away, the settings of the last run
 * serve until it is back. */
int in_force_open(struct gateway *g, struct why *why);
void in_force_close(struct in_force **in_force);
/* Takes over what has changed in x400d. With reload set it reads the settings in any case, also
 * from a site file. It uses the state, so it is called outside a transaction. */
void in_force_renew(const struct gateway *g, bool reload);
/* Returns a reference for settings_unref(), or NULL if there are none and mail has to wait. */
struct settings *in_force_get(const struct gateway *g, struct why *why);
/* Returns "started-ms" and "lost-span" of x400d's last status in a new object; NULL if it is away.
 */
json_t *in_force_restore(const struct gateway *g);
