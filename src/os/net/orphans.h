/* SPDX-License-Identifier: Apache-2.0 */
/* When a process ends, the kernel keeps retransmitting the pending output of its connections. Such
 * an "orphan" can deliver old data after the next process has sent newer data. */
#pragma once

/* Returns true if an orphan still has output for the same service as this connected socket: it has
 * the same remote host, and the same port at the end that listens. Returns false if the kernel's
 * table of connections cannot be read. */
bool net_has_orphaned_output(int fd, bool was_accepted);
