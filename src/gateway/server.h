/* SPDX-License-Identifier: Apache-2.0 */
/* The threads of a running gateway: one for each connection, and one that does the periodic
 * work. */
#pragma once

#include "gateway/gateway.h"

/* Opens the program's listeners and the one for the MTA, and serves them until a signal says to
 * stop. It returns when all threads have ended; if that takes too long, it ends the process. */
int server_run(struct gateway *g, const struct gateway_listener *own,
               const struct gateway_listener *p1, struct why *why);
