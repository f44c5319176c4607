/* SPDX-License-Identifier: Apache-2.0 */
/* Processes for work on the octets of other MTAs. Each serves one request, knows no key and no
 * password, can open no file or socket, and has limits on time and memory. */
#pragma once

#include "base/slice.h"

/* Starts the process that makes the others. Call it before there are threads or secrets. serve()
 * runs in each of them. False with errno. */
bool sandbox_start(void (*serve)(int fd));
/* The connection to a new one, which ends when this is closed; X4_EBUSY, X4_EIO. */
int sandbox_open(void);
/* All of the octets, at either end. False: the other end has gone, or is silent for too long. */
bool sandbox_write(int fd, struct slice octets);
bool sandbox_read(int fd, void *to, size_t len);
