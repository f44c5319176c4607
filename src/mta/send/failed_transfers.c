/* SPDX-License-Identifier: Apache-2.0 */
/* Counts failed outbound transfers; see failed_transfers.h. */
#include "mta/send/failed_transfers.h"

void mta_count_failed_transfer(struct mta *mta, struct mta_item *item, const struct mta_failed *f,
                               enum mta_encoding_risk risk, int64_t began_ms)
{
    struct mta_failed_transfers *t = &item->queue->failed_transfers;
    struct mta_flow *out = &item->queue->flows[MTA_WAY_OUT];
    /* One outage breaks all parallel transfers, which must not look like repeated failures. */
    const bool is_same_outage = f->broke && out->failed_transfers && began_ms < out->flow.failed_ms;

    if (item->failures < MTA_FAILURES_TO_TELL)
        item->failures++;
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
