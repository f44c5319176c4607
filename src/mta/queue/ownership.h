/* SPDX-License-Identifier: Apache-2.0 */
/* Which node of a cluster serves a queue, and how far this node is with taking it or giving it
 * away. mta/active keeps this up to date. On a single node it says for ever that the queue is ours,
 * so the functions here need not know whether there is a cluster. They say whether a queue is
 * served and may be sent from here, give its length wherever it is served, and begin or end
 * draining, in which the node serves no queue. */
#pragma once

#include "store/shared.h"

struct mta;
struct mta_queue;

/*   AWAY -- a poll says that it is ours --> LOADING -- last page --> OURS
 *    ^  \-- we take it --> MOVING <-- we give it away ---------------/
 *    \---- the commit has ended --/                                    */
enum mta_holding { MTA_OURS, MTA_LOADING, MTA_MOVING, MTA_AWAY };

/* A zeroed struct means that this node serves the queue. */
struct mta_ownership {
    struct mta *mta; /* only in a cluster */
    enum mta_holding holding;

    /* The queue's row in the store, as it was last seen. */
    int64_t row; /* its id; 0: the queue has no row */
    int64_t home, moves;
    int activation; /* enum mta_activation; negative: the home has not published it */
    size_t length;
    uint64_t poll;   /* the number of the last poll that had the row */
    bool needs_row;  /* the queue has items, so a row must be made if there is none */
    int64_t held_at; /* the count of moves when we last had the queue */

    /* The peer's profile, as mta_profile_pack() gives it. */
    int64_t known_profile;   /* what the other nodes know */
    int64_t row_profile;     /* what the row holds */
    uint64_t row_hash;       /* of the JSON from which row_profile was parsed */
    bool is_profile_unsaved; /* the peer has shown us something that the row does not hold yet */

    /* These are used only by the node that serves the queue. Times are monotonic, except
     * doubt_until_ms. */
    bool reading;     /* its items are being read page by page */
    bool reads_again; /* they are to be read once more afterwards */
    struct store_place read_to;
    int64_t read_at;        /* after an error, the time of the next attempt; otherwise 0 */
    int64_t doubt_until_ms; /* an earlier home may have sent the items that arrived up to then */
    size_t undeleted;       /* items that were sent, and are still in the store */
    size_t ceiling;         /* the most items that the audit may find in the store */
    int64_t last_used;      /* when it last had a connector or items */
    bool leaving;           /* it is given away as soon as it is idle, and no transfer may begin */
    int64_t successor;      /* the epoch of the node that gets the queue; 0: none */
};

/* Does this node serve the queue? If not, the queue has no items in memory. */
bool mta_is_home(const struct mta_queue *queue);
/* Does this node serve the queue, and has it read all its items? Until then mta_find_item() may
 * miss one. */
bool mta_queue_is_loaded(const struct mta_queue *queue);
/* The number of items in the queue. If another node serves it, this is the number that that node
 * has last published. */
size_t mta_queue_length(const struct mta_queue *queue);
/* The epoch (the number of one start) of the node that serves the queue. It is 0 if no node does,
 * and outside a cluster. */
int64_t mta_queue_home(const struct mta_queue *queue);
/* A shared store tells upper from lower case in names, so all nodes must spell a queue alike. A
 * queue without a row takes the spelling of this DN; one with a row keeps that of the row. */
void mta_queue_spell(struct mta_queue *queue, struct slice dn);

/* May a transfer of the queue's items begin here? */
bool mta_may_send(const struct mta *mta, const struct mta_queue *queue);
/* Begins or ends draining, in which the node serves no queue. Listeners stay open, and transfers
 * may finish within stop-timeout. */
void mta_node_drain(struct mta *mta, bool drain);
/* Stops or resumes sending and expiry. While the store cannot record that a message was sent, a
 * restart would send it again. */
void mta_node_suspend(struct mta *mta, bool suspend);
