/* SPDX-License-Identifier: Apache-2.0 */
/* For x400d -t: the files that libpq reads. A connection does not prove them: libpq passes over a
 * file that is missing, goes on in the clear unless sslmode forbids it, and the server that answers
 * today may not ask for what its standby will. */
#pragma once

#include "prog/x400d/daemon.h"

/* Says of each whether it is in order, and sets d->impaired if not. */
void preflight_database_files(struct daemon *d);
