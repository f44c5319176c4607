/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a partner that keeps connecting, but has never transferred anything. Some MTAs, such as
 * PP, release the association normally if they do not accept the name or password in our bind
 * result. A connection test or a monitoring probe looks the same, so such connections count only if
 * they continue for hours, and only until the partner's first transfer. */
#include "base/units.h"
#include "connector/x400/state/state.h"

#include <stdlib.h>

enum {
    SPACING_MS = 15 * MINUTE_MS, /* A burst of connection tests counts once. */
    /* An MTA with queued mail retries sooner, so tests on different days do not add up. */
    LONGEST_RETRY_MS = 12 * HOUR_MS,
};

static struct mta_flow *flow_of(const struct x400_assoc *a)
{
    return &a->connector->base.queue->flows[MTA_WAY_FIRST_TRANSFER];
}

void x400_first_transfer_note_mail(const struct x400_assoc *a)
{
    struct mta_flow *first = flow_of(a);

    if (first->flow.succeeded_ms)
        return;
    mta_flow_succeeded(a->x->mta, first, MTA_STAGE_TRANSFER);
    first->has_state_changed = true; /* It is saved at once, because it is not repeated. */
}

void x400_first_transfer_note_bind(const struct x400_assoc *a)
{
    struct mta_flow *first = flow_of(a);
    const bool has_connected = a->connector->base.queue->flows[MTA_WAY_IN].flow.succeeded_ms != 0;

    if (first->changed_ms)
        return;
    /* A partner that has connected before this flow was recorded is assumed to work. */
    if (has_connected)
        x400_first_transfer_note_mail(a);
    else
        mta_flow_set_caller(a->x->mta, first, &a->peer);
}

void x400_first_transfer_note_release(const struct x400_assoc *a)
{
    struct mta_flow *first = flow_of(a);
    const int64_t pause_ms = llabs(x400_wall(a->x) - first->flow.failed_ms);
    const bool was_dismissed = first->flow.failed_ms && !first->flow.failures;

    if (a->sent)
        x400_first_transfer_note_mail(a);
    if (a->two_way) /* The partner may be polling for mail. */
        return;
    if (first->flow.succeeded_ms || was_dismissed || pause_ms < SPACING_MS)
        return;
    if (pause_ms > LONGEST_RETRY_MS && first->flow.failures < MTA_EMPTY_CONNECTIONS)
        mta_flow_clear_failures(a->x->mta, first);
    mta_flow_failed(a->x->mta, first, MTA_STAGE_ANSWER, NULL);
}
