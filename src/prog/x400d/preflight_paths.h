/* SPDX-License-Identifier: Apache-2.0 */
/* The files and directories that a start needs, looked at without making or changing any. */
#pragma once

#include "prog/x400d/daemon.h"

/* Could this process write the store, the control socket and the logs? Says on stderr why not, and
 * on stdout what the systemd unit would keep from it. X4_OK, X4_ECONFIG. */
int preflight_paths(const struct daemon *d);

typedef void preflight_warn_fn(const struct daemon *d, const char *text);
/* Tells of each private key that everybody can read, or the group of the control socket: x400gw and
 * x400-admin are in it. */
void preflight_find_exposed_keys(const struct daemon *d, const struct directory *directory,
                                 preflight_warn_fn *tell);
