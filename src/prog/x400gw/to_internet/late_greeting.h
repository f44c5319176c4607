/* SPDX-License-Identifier: Apache-2.0 */
/* Distinguishes a mail server that is slow to greet from one that hangs. A server may take five
 * minutes (RFC 5321 4.5.3.2.1), but the gateway must answer the MTA's bind much sooner. One
 * connection that has timed out is therefore kept open, to see whether its greeting arrives. Any
 * thread may call these functions. */
#pragma once

#include <stdint.h>

/* Takes ownership of a connection that has timed out, and may watch it until the deadline. Returns
 * true if an earlier connection has been greeted late, and its deadline has not passed. */
bool late_greeting_watch(int fd, int64_t deadline);
/* Closes the watched connection, which occupies a process of the mail server. */
void late_greeting_stop_watching(void);
