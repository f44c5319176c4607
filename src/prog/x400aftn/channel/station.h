/* SPDX-License-Identifier: Apache-2.0 */
/* What x400aftn has as the context of its struct gateway. It is there before any thread runs. */
#pragma once

#include "prog/x400aftn/channel/channel.h"

struct station {
    struct journal *journal;
    struct channel *channel;
};

static inline struct station *station_of(const struct gateway *g)
{
    return g->context;
}
