/* SPDX-License-Identifier: Apache-2.0 */
/* For x400d -t: the lock of the store, the control socket and the ports, which only one process can
 * have. The test is also made beside the daemon that is about to be restarted, and on a standby
 * node that lacks the addresses. So what is not free is told on stdout, and is no fault. */
#pragma once

#include "prog/x400d/daemon.h"

/* Sets d->beside_another. X4_ECONFIG: a socket is left over that the start could not remove. */
int preflight_files_in_use(struct daemon *d);
/* After the above, for the stacks of the server. */
void preflight_ports_in_use(const struct daemon *d, const struct directory *directory,
                            const struct conf_object *server);
