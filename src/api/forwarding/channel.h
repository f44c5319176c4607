/* SPDX-License-Identifier: Apache-2.0 */
/* Carries requests to other nodes, and their answers back, through rows of the shared store. The
 * node that asks inserts a row, the other node writes its answer into it, and the first one deletes
 * it. The database notifies a node of its rows at once. In case a notification is lost, the node's
 * periodic poll of the store finds them too. Each answer states which queues it covers, so that a
 * queue that has moved meanwhile is noticed.
 *
 * Nodes of different releases meet here during an upgrade, so the contents of a row are fixed:
 *
 *   what    The request in the form of admin_describe(), with two more members. After "until-ms" it
 *           is not begun any more, unless "harmless" says that it changes nothing.
 *   answer  [HTTP status, coverage, body]; see channel_full_coverage().
 *
 * A long answer travels in slices, so that no commit and no read takes long. All slices but the
 * last end with an added '+'. The next one is asked for by a new row {"rest-of": id of the row
 * before}. */
#pragma once

#include "management/common/common.h"

/* One request to one node, which may be this one. The caller owns it, and sets the first three. */
struct channel_call {
    int64_t to; /* the node's epoch (the number of its present start) */
    void (*ended)(void *ctx);
    void *ctx;
    struct buf answer; /* the caller frees it; if it is not valid JSON, no whole answer has come */
    int error;         /* why the request could not be sent */

    struct list link;
    int64_t id; /* of its row; 0: the call has ended */
};

/* Makes the channel; from then on this node also answers the requests of others. The channel is a
 * task of management/, so end it with task_free(), after the store is closed. Returns NULL if there
 * is no memory. */
struct channel *channel_new(struct control *control, struct admin *admin);
void channel_stop(struct channel *channel);

/* Sends a request. call->ended() is called later, unless the call has failed at once, in which case
 * call->id is 0 on return. */
void channel_send(struct channel *channel, struct channel_call *call, json_t *request);
/* Ends a call without ended(). The other node may carry the request out all the same. */
void channel_cancel(struct channel *channel, struct channel_call *call);

/* A queue can move to another node while a request is under way, so that no node or two nodes
 * answer for it. To detect this, each answer states its coverage: the sum of the hashes of the
 * queues that its node had in memory. If the coverages add up to this number, each queue was seen
 * exactly once. */
uint32_t channel_full_coverage(const struct channel *channel);
