/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d for its state once a second, however many browsers there are, and fills the feed. */
#pragma once

#include "prog/x400-admin/console.h"

/* Sets console->watch, and returns after the first round. False: no threads. */
bool watch_start(struct console *console);
/* After console->stopping is set. */
void watch_stop(struct watch **watch);
bool watch_is_up(const struct watch *watch);
/* Something has been changed: the next round comes early. */
void watch_hurry(struct watch *watch);
/* Without readers the long lists are not asked for. So a reader waits briefly for a fresh round. */
void watch_reader_came(struct watch *watch);
void watch_reader_left(struct watch *watch);
