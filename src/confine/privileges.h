/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a daemon that root has started run as its own user. That happens before anything is opened
 * and before any thread is started. Only the right to open ports below 1024 is kept, because
 * listeners are opened whenever the configuration changes, and not only at the start. Users and
 * groups can also be looked up by name. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

/* Returns (gid_t)-1 if name is NULL, or if this machine has no such group. */
gid_t privileges_group(const char *name);
/* Returns (uid_t)-1 if this machine has no such user. */
uid_t privileges_user(const char *name);
/* Becomes the user with its groups, for good; if user is NULL, the process keeps its present user.
 * Unless the process is then root, it gives up every capability but that for low ports. It can
 * never gain others by execve(2). After X4_EDENIED, text says why that was not possible. */
int privileges_drop(const char *user, char *text, size_t size);
/* Gives up that last capability too, in a process that never listens. X4_OK or X4_EDENIED. */
int privileges_drop_low_ports(void);
