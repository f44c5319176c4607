/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up and updates the health records (flows) of connectors and mailboxes; see flows.h. */
#include "base/units.h"
#include "mta/core/state.h"
#include "mta/queue/queue.h"

#include <stdlib.h>

enum { SCAN_MS = 20 * SECOND_MS, BETWEEN_SCANS_MS = 12 * HOUR_MS };

/* The flows of an object that has no queue. */
struct mta_object_flows {
    struct mta_object_flows *next; /* next in the hash bucket */
    struct mta_flow flows[MTA_WAYS];
    char dn[];
};

struct mta_flow *mta_flow_of(struct mta *mta, const char *dn, enum mta_way way)
{
    struct mta_queue *queue = mta_find_queue(mta, dn);
    struct mta_object_flows **at = &mta->queues->flows[mta_hash(slice_str(dn)) % MTA_FLOW_BUCKETS];

    if (queue)
        return &queue->flows[way];
    while (*at && !conf_dn_equal((*at)->dn, dn))
        at = &(*at)->next;
    if (!*at) {
        *at = calloc(1, sizeof(**at) + strlen(dn) + 1);
        if (!*at)
            return NULL;
        memcpy((*at)->dn, dn, strlen(dn) + 1);
    }
    return &(*at)->flows[way];
}

static void visit(const char *dn, struct mta_flow *flows, mta_flow_fn *each, void *ctx)
{
    for (enum mta_way way = 0; way < MTA_WAYS; way++) {
        if (flows[way].changed_ms)
            each(ctx, dn, way, &flows[way]);
    }
}

void mta_each_flow(struct mta *mta, mta_flow_fn *each, void *ctx)
{
    LIST_FOR(struct mta_queue, q, &mta->queues->all, link)
        visit(q->dn, q->flows, each, ctx);
    for (size_t i = 0; i < MTA_FLOW_BUCKETS; i++) {
        for (struct mta_object_flows *o = mta->queues->flows[i]; o; o = o->next)
            visit(o->dn, o->flows, each, ctx);
    }
}

void mta_flows_free(struct mta *mta)
{
    for (size_t i = 0; i < MTA_FLOW_BUCKETS; i++) {
        for (struct mta_object_flows *o = mta->queues->flows[i], *next; o; o = next) {
            next = o->next;
            free(o);
        }
    }
}

/* Of two copies of a flow, the one with the later changed_ms is kept. That time must therefore
 * advance even if the clock has gone back. */
static void note_change(struct mta *mta, struct mta_flow *f, bool changes_state)
{
    const int64_t now_ms = mta_wall(mta);

    f->changed_ms = now_ms >= f->changed_ms ? now_ms : f->changed_ms + 1;
    f->is_unsaved = true;
    f->has_state_changed |= changes_state;
}

void mta_flow_succeeded(struct mta *mta, struct mta_flow *f, enum mta_stage stage)
{
    if (!f)
        return;
    if (f->flow.failures && stage < f->stage)
        return;
    note_change(mta, f, f->flow.failures);
    if (stage < MTA_STAGE_TRANSFER && f->failed_transfers) {
        flow_failed(&f->flow, f->flow.failed_ms,
                    "connections are working again, but no transfer has succeeded yet");
        f->flow.failures = f->failed_transfers;
        f->stage = MTA_STAGE_TRANSFER;
        return;
    }
    flow_succeeded(&f->flow, mta_wall(mta));
    f->failed_transfers = 0;
    if (stage >= MTA_STAGE_TRANSFER)
        probation_end(&f->probation);
}

bool mta_flow_may_be_scanned(const struct mta_flow *f)
{
    if (f->stage != MTA_STAGE_GREETING)
        return false;
    return f->flow.failures - f->failed_transfers < FLOW_FAILURES ||
           f->flow.failed_ms - f->flow.failing_since_ms < SCAN_MS;
}

/* A port scan must not be counted together with an earlier scan or with a failed transfer, or
 * occasional scans would eventually raise an alert. */
static bool restarts_failure_count(const struct mta_flow *f, enum mta_stage stage, int64_t now_ms)
{
    if (mta_flow_may_be_scanned(f))
        return now_ms - f->flow.failed_ms > BETWEEN_SCANS_MS;
    return stage == MTA_STAGE_GREETING && f->stage == MTA_STAGE_TRANSFER;
}

void mta_flow_failed(struct mta *mta, struct mta_flow *f, enum mta_stage stage, const char *why)
{
    if (!f)
        return;
    note_change(mta, f, true);
    if (restarts_failure_count(f, stage, mta_wall(mta))) {
        f->flow.failures = f->failed_transfers;
        f->flow.failing_since_ms = mta_wall(mta);
    }
    flow_failed(&f->flow, mta_wall(mta), why ? why : "");
    f->stage = stage;
    *f->unlisted_caller = '\0';
    if (stage == MTA_STAGE_TRANSFER)
        f->failed_transfers++;
}

void mta_flow_clear_failures(struct mta *mta, struct mta_flow *f)
{
    if (!f || !f->flow.failures)
        return;
    note_change(mta, f, true);
    flow_clear_failures(&f->flow);
    f->failed_transfers = 0;
    probation_end(&f->probation);
}

void mta_flow_end_probation(struct mta *mta, struct mta_flow *f)
{
    note_change(mta, f, true);
    probation_end(&f->probation);
}

void mta_flow_set_caller(struct mta *mta, struct mta_flow *f, const struct io_addr *caller)
{
    if (!f || mta_flow_is_known_client(f, caller))
        return;
    io_addr_print(caller, false, f->caller);
    note_change(mta, f, true);
}

void mta_flow_set_source(struct mta *mta, struct mta_flow *f, const struct io_addr *source,
                         bool is_sole_source)
{
    mta_flow_set_caller(mta, f, source);
    if (f->is_sole_source == is_sole_source)
        return;
    f->is_sole_source = is_sole_source;
    note_change(mta, f, true);
}

void mta_flow_bound(struct mta *mta, struct mta_flow *f, const struct io_addr *caller)
{
    mta_flow_set_caller(mta, f, caller);
    mta_flow_succeeded(mta, f, MTA_STAGE_BIND);
}

bool mta_flow_is_known_client(const struct mta_flow *f, const struct io_addr *caller)
{
    struct io_addr known;

    if (!f || !*f->caller)
        return false;
    return io_addr_parse(f->caller, 0, &known) == X4_OK && io_addr_same_host(&known, caller);
}
