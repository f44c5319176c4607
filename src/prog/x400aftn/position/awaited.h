/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps track of who still owes the acknowledgement of a distress message. Each addressee owes one.
 * All but awaited_is_due() need a transaction. */
#pragma once

#include "prog/x400aftn/position/entries.h"

enum { ACKNOWLEDGE_MINUTES = 5 };

/* The parts are those of one message. serial is its entry, or 0. */
int awaited_add(const struct gateway *g, const struct aftn_message *parts, size_t count,
                int64_t serial);
/* Ends the wait for these eight letters, for one message of that origin. */
int awaited_settle(const struct gateway *g, const char *origin, struct slice letters);

struct awaited {
    struct slice key, origin;
    int64_t due_ms, serial;
    struct slice addressees, owing; /* eight letters and a blank for each */
};
bool awaited_is_due(const struct gateway *g);
/* Removes a message whose time is over, which all may have acknowledged. Returns X4_ENOTFOUND if
 * there is none. */
int awaited_take_due(const struct gateway *g, struct arena *arena, struct awaited *out);
