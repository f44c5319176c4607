/* SPDX-License-Identifier: Apache-2.0 */
/* x400d -t, which finds out whether x400d could start, without making or changing anything. It
 * checks the configuration, certificates, rights to paths, exposed private keys, the files of
 * libpq, and what is already in use. Faults go to standard error, and remarks to standard output.
 *
 * The test is also run beside the daemon that is about to be restarted, and on a standby node that
 * lacks the cluster's addresses. So a lock, socket or port that is not free gets a remark, and is
 * no fault. */
#pragma once

#include "prog/x400d/daemon.h"

/* The whole test. Sets d->impaired if x400d would start, but a certificate file cannot be used. */
int preflight_run(struct daemon *d);

/* Could this process write the store, the control socket and the logs? Also remarks on paths that
 * the systemd unit would not let x400d write. Returns X4_OK or X4_ECONFIG. */
int preflight_paths(const struct daemon *d);

/* Warns of each private key that is readable by everybody, or by the group of the control socket,
 * to which x400gw and x400-admin belong. A real start calls this too, and then the warnings are
 * events. */
void preflight_find_exposed_keys(const struct daemon *d, const struct directory *directory);

/* Checks the store's lock and the control socket, and sets d->beside_another. Returns X4_ECONFIG if
 * a socket is left over that the start could not remove. */
int preflight_files_in_use(struct daemon *d);
/* Checks the ports of the server's stacks. Call it after preflight_files_in_use(). */
void preflight_ports_in_use(const struct daemon *d, const struct directory *directory,
                            const struct conf_object *server);

/* Says of each file that libpq would read whether it is in order, and sets d->impaired if not. */
void preflight_database_files(struct daemon *d);
