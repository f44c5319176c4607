/* SPDX-License-Identifier: Apache-2.0 */
/* What x400aftn has as the context of its struct gateway. It is there before any thread runs. */
#pragma once

#include "prog/x400aftn/channel/channel.h"

struct mtcu_result;

struct station {
    struct journal *journal;
    struct channel *channel;
    const struct channel_user *user;
    /* The control position learns of each conversion, once, within the journal's transaction. */
    int (*converted)(const struct gateway *g, const struct journal_entry *entry,
                     const struct mtcu_result *result);
};

static inline struct station *station_of(const struct gateway *g)
{
    return g->context;
}
