/* SPDX-License-Identifier: Apache-2.0 */
/* Resolves the short Internet addresses ("x4." and a digest) of local recipients. Only x400gw has
 * the table of the short addresses that it has issued, but the digest can be computed for every
 * address in the directory. */
#pragma once

#include "conf/directory/directory.h"

/* `internet` is an address to which the rule ADDRESS_BY_SHORT applies. Returns the local O/R
 * address that it stands for, or NULL. Scans all recipients. */
const char *conf_resolve_short_address(const struct directory *directory, struct slice internet);
