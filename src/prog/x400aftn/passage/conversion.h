/* SPDX-License-Identifier: Apache-2.0 */
/* Gives mtcu/ its settings and its memory, for both directions. */
#pragma once

#include "mtcu/mtcu.h"
#include "prog/x400aftn/passage/passage.h"
#include "prog/x400aftn/passage/settings.h"

struct conversion {
    const struct gateway *gateway;
    struct settings *settings;
    struct mtcu mtcu;
    struct mtcu_result result;
};

/* Takes the settings that hold at that time. conversion_end() must follow in any case. */
int conversion_begin(struct conversion *c, const struct gateway *g, int64_t time_ms);
/* Copies the result's identifiers and action into an entry. */
void conversion_describe(const struct conversion *c, struct journal_entry *entry);
/* Within a transaction: stores the result's memos, and gives its cases to the control position. */
int conversion_keep(const struct conversion *c, const struct journal_entry *entry);
void conversion_end(struct conversion *c);

/* An error that would come again must not hold up the messages behind. Such a message is given up:
 * it goes to the control position, within the transaction that writes its entry. */
bool conversion_is_hopeless(int error, const struct arena *arena);
int conversion_give_up(const struct gateway *g, struct journal_entry *entry, int error);
