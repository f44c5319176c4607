/* SPDX-License-Identifier: Apache-2.0 */
/* Only one association at a time delivers from a mailbox, or two would offer the same entry. Within
 * a node that is a pointer. In an active/active cluster the holder also reserves a row in the store
 * (store_take_call), which goes when its node is taken for dead. */
#pragma once

#include "connector/user/frame/frame.h"

/* The state of a mailbox; it begins as zeros. */
struct delivery_turn {
    struct user_assoc *holder; /* at this node, or NULL */
    enum delivery_row {
        DELIVERY_ROW_NONE,
        DELIVERY_ROW_ASKED,     /* the commit is under way */
        DELIVERY_ROW_ELSEWHERE, /* we watch the polls until no node has it */
        DELIVERY_ROW_FREED,     /* a poll has shown that */
        DELIVERY_ROW_OURS,
    } row;
    struct user_assoc *asker; /* is retained while the row is asked for */
    struct connector_reservation reservation;
    struct store_listener listener;
    char name[48]; /* of the row */
};

/* Returns X4_OK if the association has the turn. After X4_EAGAIN it is woken when it is worth
 * asking again. X4_ENOMEM. */
int delivery_turn_take(struct delivery_turn *turn, struct user_assoc *a);
/* Gives the turn up, if this association has it or waits for its row. */
void delivery_turn_leave(struct delivery_turn *turn, struct user_assoc *a);
/* Gives up only the row. Each poll of each node reads all rows, so idle users should have none. */
void delivery_turn_rest(struct delivery_turn *turn, struct user_assoc *a);
