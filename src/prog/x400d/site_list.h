/* SPDX-License-Identifier: Apache-2.0 */
/* x400d --list-site says which programs are set up on this machine, and where they keep their
 * files. So x400-backup and the resource agent need neither a list of their own nor a parser for
 * node files. x400d(8) describes the lines. */
#pragma once

#include "prog/x400d/daemon.h"

int site_list(const struct daemon *d);
/* Returns X4_ECONFIG, and says why, if x400-backup has begun a restore and not finished it. */
int site_check_whole(const struct daemon *d);
