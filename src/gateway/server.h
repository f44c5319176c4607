/* SPDX-License-Identifier: Apache-2.0 */
/* The listeners, and a thread for each connection. */
#pragma once

#include "gateway/gateway.h"

/* Until a signal. Call daemon_prepare_threads() before any thread is started. */
int serve(struct gateway *g, struct why *why);

/* One connection each, which they close. */
void serve_lmtp(const struct gateway *g, int fd);
void serve_policy(const struct gateway *g, int fd);
void serve_p1(const struct gateway *g, int fd);
