/* SPDX-License-Identifier: Apache-2.0 */
/* The settings in force, which follow x400d or the file. */
#pragma once

#include "gateway/settings.h"

/* Sets g->in_force. A wrong file is an error; while x400d is away, the last settings serve. */
int in_force_open(struct gateway *g, struct why *why);
void in_force_close(struct in_force **in_force);
/* On one thread: takes over what has changed in x400d, and if asked, in the file. */
void in_force_renew(const struct gateway *g, bool asked);
/* For settings_unref(). NULL, with why: there are none, and mail has to wait. */
struct settings *in_force_get(const struct gateway *g, struct why *why);
