/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps idle sandboxes for a few seconds, because starting one takes much longer than composing a
 * small message, and loading a content much longer than extracting one of its parts.
 *
 * A sandbox is only ever given back to the same account or token, for the same subject: either one
 * stored content, or the messages that this token composes. So a hostile message that takes over a
 * sandbox finds nothing of another user or of another received message there. */
#pragma once

#include <stddef.h>

enum { KEPT_SANDBOXES = 32 };

/* Takes ownership of the connection to a sandbox that holds `size` bytes of input. The sandboxes
 * that have been idle longest are ended to make room. */
void kept_sandbox_put(int fd, const char *account, const char *subject, size_t size);
/* Returns a connection that the caller then owns, and sets *size. Returns -1 if there is none. */
int kept_sandbox_take(const char *account, const char *subject, size_t *size);
/* Call this once a second. */
void kept_sandboxes_close_idle(void);
