/* SPDX-License-Identifier: Apache-2.0 */
/* The news for all browsers, as server-sent events: the MTA's state, changes of it as merge patches
 * (RFC 7396), and events. Each is written once, however many read it. No I/O. */
#pragma once

#include "base/buf.h"

#include <jansson.h>

enum { FEED_FRAMES = 2048, FEED_OCTETS = 2 * 1024 * 1024 }; /* kept for readers who are behind */

struct feed *feed_new(uint64_t first_id);
void feed_free(struct feed **feed);
/* Takes the reference of state, which nobody may change afterwards. */
void feed_set_state(struct feed *feed, json_t *state);
/* A new reference, for the thread that sets the state. */
json_t *feed_state(struct feed *feed);
/* A copy of one of its members, for any thread. */
json_t *feed_copy(struct feed *feed, const char *member);
/* json is one line. */
void feed_add_event(struct feed *feed, struct slice json);
/* Appends what follows *id, and advances that; a snapshot if it is no longer kept, or *id is 0.
 * Waits up to wait_ms for news. */
void feed_read(struct feed *feed, uint64_t *id, struct buf *out, int wait_ms);
