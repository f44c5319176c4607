/* SPDX-License-Identifier: Apache-2.0 */
/* Carries requests to other nodes and their answers back, as orders in the store.
 *     what    a request (api/server/forwarded.h) with until-ms, after which it is begun only if
 * "harmless" answer  [HTTP status, share, body] A long answer comes in slices, so that neither a
 * commit nor a read takes long. All but the last end with an added '+', and the next is asked for
 * by {"rest-of": id of the last order}. */
#pragma once

#include "management/control.h"

/* One request to one node, which may be this one. */
struct letter {
    int64_t to;
    void (*ended)(void *ctx);
    void *ctx;
    struct buf answer; /* the caller frees it; unless it is JSON, there is none */
    int error;         /* why it could not be sent */

    struct list link;
    int64_t id; /* 0: it has ended */
};

/* accepts: may another node ask for this? NULL: out of memory. */
struct post *post_new(struct mta *mta, struct control *control, struct admin *admin,
                      bool (*accepts)(const json_t *request));
void post_stop(struct post *post);
void post_free(struct post **post);

/* ended() is called later, unless the letter has ended at the return. */
void post_send(struct post *post, struct letter *letter, json_t *request);
/* Ends it without a call. The request may be carried out all the same. */
void post_recall(struct post *post, struct letter *letter);

/* A share is a checksum of the queues that a node had in memory from the request to its answer. If
 * the shares add up to this, the answers cover each queue exactly once. */
uint32_t post_all_shares(const struct post *post);
