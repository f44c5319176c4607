/* SPDX-License-Identifier: Apache-2.0 */
/* Slows down the guessing of passwords. A name has to wait after 5 failures from one source, and a
 * source after 50 failures with any names. A name alone is never blocked, or anybody could lock an
 * operator out. */
#pragma once

#include <stdint.h>

struct throttle *throttle_new(void);
void throttle_free(struct throttle **throttle);
/* Returns 0 if an attempt may be made now. */
int64_t throttle_wait_ms(struct throttle *throttle, const char *source, const char *name,
                         int64_t now_ms);
void throttle_failed(struct throttle *throttle, const char *source, const char *name,
                     int64_t now_ms);
void throttle_succeeded(struct throttle *throttle, const char *source, const char *name);
