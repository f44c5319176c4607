/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d for its state once a second, however many browsers there are, and fills the feed. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* Sets console->watch, and returns after the first round. False: no threads. */
bool poller_start(struct console *console);
/* After console->stopping is set. */
void poller_stop(struct poller **poller);
bool poller_mta_is_up(const struct poller *poller);
/* Something has been changed: the next round comes early. */
void poller_hurry(struct poller *poller);
/* Without readers the long lists are not asked for. So a reader waits briefly for a fresh round. */
void poller_add_reader(struct poller *poller);
void poller_remove_reader(struct poller *poller);
