/* SPDX-License-Identifier: Apache-2.0 */
/* Provides the current settings to a gateway's threads. A change to x400d's configuration takes
 * effect within a second. Settings from a local file change on a reload instead. A message is
 * processed entirely with the version that it started with. */
#pragma once

#include "gateway/settings/settings.h"

/* Sets g->in_force. An invalid local settings file is an error. While x400d is unreachable, the
 * settings that the previous run saved are used. */
int in_force_open(struct gateway *g, struct why *why);
void in_force_close(struct in_force **in_force);
/* Applies configuration changes from x400d. With `reload`, rereads the settings unconditionally,
 * even if they come from a local file. It uses the database, so call it outside a transaction. */
void in_force_renew(const struct gateway *g, bool reload);
/* Returns the current settings, to be released with settings_unref(). Returns NULL if there are
 * none or the gateway is not admitted (core/admission.h), in which case mail must be deferred. */
struct settings *in_force_get(const struct gateway *g, struct why *why);
/* Likewise, but also for a gateway that is not admitted, which must still identify itself. */
struct settings *in_force_get_for_report(const struct gateway *g);
/* Returns a new object with "started-ms" and "lost-span" from x400d's latest status, or NULL if
 * x400d is unreachable or has not admitted the gateway. */
json_t *in_force_restore(const struct gateway *g);
