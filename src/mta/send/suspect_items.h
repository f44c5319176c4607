/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the next item of a queue. That is normally the first, but an item in whose transfers
 * associations keep breaking lets the others pass, so that one message cannot block a queue. The
 * functions also record broken and confirmed transfers, and say whether any item is worth another
 * call after breaks. */
#pragma once

#include "mta/queue/queue.h"

/* Returns the next item to send whose rank is worst or more urgent, or NULL. */
struct mta_item *mta_out_next(const struct mta *mta, const struct mta_queue *queue,
                              enum mta_rank worst);
/* Is called before this item is taken. More urgent items that it passes are made to wait for a
 * moment. */
void mta_suspects_step_aside(struct mta *mta, const struct mta_item *item);
/* Is an item ready that may well get through, although the last transfers broke? */
bool mta_out_is_worth_a_call(const struct mta *mta, const struct mta_queue *queue);
/* Notes that an association was lost within the transfer of this item. */
void mta_suspects_note_break(const struct mta *mta, struct mta_item *item);
/* Notes that the next hop has confirmed an item of the queue. */
void mta_suspects_note_sent(const struct mta *mta, struct mta_queue *queue);
