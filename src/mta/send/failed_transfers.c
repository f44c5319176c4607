/* SPDX-License-Identifier: Apache-2.0 */
/* Counts failed outbound transfers; see failed_transfers.h. */
#include "mta/send/failed_transfers.h"

#include "mta/queue/sequence.h"
#include "mta/spool/envelope_cache.h"
#include "mta/spool/row_cache.h"
#include "mta/spool/row_fetch.h"

void mta_count_failed_transfer(struct mta *mta, struct mta_item *item, const struct mta_failed *f,
                               enum mta_encoding_risk risk, int64_t began_ms)
{
    struct mta_failed_transfers *t = &item->queue->failed_transfers;
    struct mta_flow *out = &item->queue->flows[MTA_WAY_OUT];
    /* One outage breaks all parallel transfers, which must not look like repeated failures. */
    const bool is_same_outage = f->broke && out->failed_transfers && began_ms < out->flow.failed_ms;

    if (item->failures < MTA_FAILURES_TO_TELL)
        item->failures++;
    if (mta_item_is_cached(item) && item->rows->envelope)
        mta_sequence_note_failure(item, item->rows->envelope->object->mts_id);
    t->last_ms = mta_wall(mta);
    t->object_id = !out->failed_transfers || t->object_id == item->object_id ? item->object_id : 0;
    if (f->refused)
        t->last_outcome = MTA_TRANSFER_REJECTED;
    else
        t->last_outcome = f->broke ? MTA_TRANSFER_BROKE : MTA_TRANSFER_DEFERRED;
    t->may_be_encoding = risk != MTA_RISKS_NOTHING && t->last_outcome != MTA_TRANSFER_DEFERRED;
    item->queue->traffic.failures_out++;
    if (!is_same_outage)
        mta_flow_failed(mta, out, MTA_STAGE_TRANSFER, f->text);
}

/* A sequence offers one message at a time. If each had to use up its own retries before taking a
 * backup route, a peer that refuses everything would delay the last message for hours. */
static bool follows_refused_mail(const struct mta_item *item)
{
    const struct mta_queue *q = item->queue;
    const bool others_have_failed = q->failed_transfers.object_id == 0;

    return item->sequence && others_have_failed &&
           q->flows[MTA_WAY_OUT].failed_transfers > MTA_FAILURES_TO_TELL;
}

bool mta_seeks_other_route(const struct mta_item *item, const struct mta_failed *f, int tries)
{
    if (item->is_distress)
        return !f->uncounted;
    return f->max_attempts < 0 && (tries >= MTA_FAILURES_TO_TELL || follows_refused_mail(item));
}
