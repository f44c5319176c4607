/* SPDX-License-Identifier: Apache-2.0 */
/* Makes those wait who guess passwords: a name from one source after 5 failures, a source with any
 * names after 50. Never a name alone, or anybody could lock an operator out. */
#pragma once

#include <stdint.h>

struct throttle *throttle_new(void);
void throttle_free(struct throttle **throttle);
/* 0: may try now. */
int64_t throttle_wait_ms(struct throttle *throttle, const char *source, const char *name,
                         int64_t now_ms);
void throttle_failed(struct throttle *throttle, const char *source, const char *name,
                     int64_t now_ms);
void throttle_succeeded(struct throttle *throttle, const char *source, const char *name);
