/* SPDX-License-Identifier: Apache-2.0 */
/* Objects on their way out: what a connector that serves a queue does with an item.
 *
 *     item = mta_out_take(mta, mta_out_next(mta, queue, worst rank));
 *     mta_out_open(mta, item, &peer, &out);          ... MTA_OUT_READY
 *     mta_out_read(out, offset, to, len, &got);      ... until mta_out_len(out) octets are sent
 *     mta_out_sent(&out)  or  mta_out_failed(&out, ...)
 */
#pragma once

#include "mta/convert/convert.h"
#include "mta/core/digest.h"
#include "mta/requeue/requeue.h"
#include "mta/send/suspect_items.h"
#include "p1/p1_out.h"

/* Takes a ready item that the connector has chosen, of the same rank as that of mta_out_next().
 * Returns NULL if item is NULL, or has to be fetched, converted or cleared first; the queue is then
 * kicked afterwards. */
struct mta_item *mta_out_take(struct mta *mta, struct mta_item *item);
/* For a connector that takes a cleared item by itself: is the item cached? If not, it is fetched,
 * and the queue is kicked afterwards. */
bool mta_out_prefetch(struct mta *mta, struct mta_item *item);
/* Does the next item wait to be fetched, converted or cleared? */
bool mta_out_is_preparing(const struct mta_queue *queue);
/* Has the store failed to read or clear it? Then nothing goes until the queue is kicked again. */
bool mta_out_is_blocked(const struct mta *mta, const struct mta_queue *queue, enum mta_rank worst);

struct mta_out;

enum mta_out_outcome {
    MTA_OUT_READY,
    MTA_OUT_DIVERTED, /* the MTA does something else with it, at least first
                       */
    MTA_OUT_FAILED,   /* no copy could be made: it is retried later or returned */
};

/* Makes the copy for this peer. Unless it is ready, the connector goes on to the next item. */
enum mta_out_outcome mta_out_open(struct mta *mta, struct mta_item *item,
                                  const struct mta_peer *peer, struct mta_out **out);
uint64_t mta_out_len(const struct mta_out *out);
/* Who is told when octets of the content have come. */
void mta_out_watch(struct mta_out *out, void (*fetched)(void *ctx), void *ctx);
/* As store_stream_read(), but X4_EAGAIN is for a store that has not answered too: then fetched()
 * is not called, and a later read asks again. After X4_EDAMAGED, mta_out_failed() holds the item.
 */
int mta_out_read(struct mta_out *out, uint64_t offset, void *to, size_t len, size_t *got);
struct mta_item *mta_out_item(const struct mta_out *out);
/* By the envelope, whatever place an operator has given the item. */
enum mta_rank mta_out_urgency(const struct mta_out *out);
const char *mta_out_mts_id(const struct mta_out *out);
uint64_t mta_out_content_len(const struct mta_out *out);
/* Equal for two copies of an item only if they have the same octets. X4_ENOMEM. */
int mta_out_fingerprint(const struct mta_out *out, uint8_t print[MTA_DIGEST]);

/* The peer has acknowledged it, and is responsible now. */
void mta_out_sent(struct mta_out **out);

/* The peer has aborted the transfer with the reason userError, as PP does if it cannot decode the
 * extensions. The connector still reports the failure. */
void mta_out_note_user_abort(const struct mta_out *out);
void mta_out_failed(struct mta_out **out, const struct mta_failed *failed);
