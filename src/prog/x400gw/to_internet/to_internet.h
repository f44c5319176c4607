/* SPDX-License-Identifier: Apache-2.0 */
/* The direction from X.400 to the Internet. Each APDU from the MTA is converted and given to the
 * mail server by SMTP, and the recipients that the server refuses are reported to the MTA. Only
 * then is the APDU acknowledged. All of it runs on the thread of the MTA's association. Read
 * to_internet.c from its end. */
#pragma once

#include "gateway/p1/p1.h"
#include "gateway/state/state.h"

extern const struct p1_receiver to_internet_receiver;

/* Counts the Internet recipients of each originator, for rate-limit. */
extern const struct state_table rates_table;
