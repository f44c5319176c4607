/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps track of who has still to acknowledge a distress message. Each addressee must.
 * All but awaited_find_due() and awaited_ask_siblings() need a transaction. */
#pragma once

#include "prog/x400aftn/position/entries.h"

enum { ACKNOWLEDGE_MINUTES = 5 };

/* `went` is the direction of the distress message, JOURNAL_IN or JOURNAL_OUT. The parts are those
 * of one message. serial is its entry, or 0. */
int awaited_add(const struct gateway *g, enum journal_direction went,
                const struct aftn_message *parts, size_t count, int64_t serial);
/* Ends the wait for these eight letters, for one message of that origin. If nothing here waits for
 * them, that is kept for the gateway that does. may_be_deputy is false if they are known to be an
 * addressee's, whose copy may have taken another gateway. */
int awaited_settle(const struct gateway *g, enum journal_direction went, const char *origin,
                   struct slice letters, bool may_be_deputy);
bool awaited_has(const struct gateway *g, enum journal_direction went, const char *origin);

struct awaited {
    struct slice origin;
    enum journal_direction went;
    int64_t row, serial;
    struct slice missing; /* eight letters and a blank for each */
};
/* Finds a message whose time is over, which all may have acknowledged, or returns X4_ENOTFOUND. */
int awaited_find_due(const struct gateway *g, struct arena *arena, struct awaited *out);
/* Counts the acknowledgements that have taken another circuit. It waits for the other gateways. */
int awaited_ask_siblings(const struct gateway *g, const struct awaited *a, struct arena *arena);
/* Brings *a up to date, and removes its row. */
int awaited_take(const struct gateway *g, struct arena *arena, struct awaited *a);
