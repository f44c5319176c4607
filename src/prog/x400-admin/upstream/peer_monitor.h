/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps asking the consoles of the peers whether they are there, and what time they have. */
#pragma once

#include "prog/x400-admin/common/common.h"

struct peers;
struct peers *peers_start(struct console *console); /* NULL: no memory or no thread */
/* After console->stopping is set. */
void peers_stop(struct peers **peers);
/* A new list with an ObservedPeer for each that has been asked so far. */
json_t *peers_observed(struct peers *peers);
