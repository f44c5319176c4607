/* SPDX-License-Identifier: Apache-2.0 */
/* Copies of what cannot be converted, for the operator. */
#pragma once

#include "prog/x400gw/converter/converter.h"

/* Writes head and the conversion's input to the disk, and tells of it with c->why. False: there is
 * no copy. */
bool quarantine(const struct conversion *c, struct slice head, const char *extension);
