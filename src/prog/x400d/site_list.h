/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the programs that are set up on this host, and the files that they use. So x400-backup and
 * the resource agent need neither a list of their own nor a parser for the configuration. x400d(8)
 * describes the lines. */
#pragma once

#include "prog/x400d/daemon.h"

/* --list-site reads only the node files. */
int site_list(const struct daemon *d);
/* --inventory adds everything else that a backup needs to know. It loads the node file itself,
 * because a host that runs only gateways has none. After an error it still lists what it can. */
int site_inventory(struct daemon *d, const char *config);
/* Returns X4_ECONFIG, and says why, if x400-backup has begun a restore and not finished it. */
int site_check_whole(const struct daemon *d);
