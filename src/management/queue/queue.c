/* SPDX-License-Identifier: Apache-2.0 */
/* The states and priorities of queued items, as the API names them. */
#include "management/queue/queue.h"

const char *control_place_name(enum mta_place place)
{
    static const char *const states[] = {[MTA_PLACE_NONE] = "ready",
                                         [MTA_PLACE_READY] = "ready",
                                         [MTA_PLACE_WAITING] = "deferred",
                                         [MTA_PLACE_HELD] = "held",
                                         [MTA_PLACE_TAKEN] = "sending"};

    return states[place];
}

const char *control_rank_name(enum mta_rank rank)
{
    static const char *const names[] = {"urgent", "normal", "non-urgent"};

    return names[rank];
}

/* Such an item is in no connector's queue. A deferred message would have a delivery time. */
bool control_is_held_by_rule(const struct mta_item *item)
{
    return item->place == MTA_PLACE_HELD && *item->queue->dn != '/' &&
           item->kind != STORE_QUARANTINE && item->next_ms == 0;
}

struct admin_queue_filter control_queue_filter(const struct admin_query *query)
{
#define VALUE(name, placeholder, words, doc, index) [index] = admin_query_text(query, name),
    return (struct admin_queue_filter){{QUEUE_FILTERS(VALUE)}};
}
