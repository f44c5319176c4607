/* SPDX-License-Identifier: Apache-2.0 */
/* Schedules the retries of messages that a SWIM gateway has deferred. All targets of a gateway
 * share one queue, so the retries for a failing target must leave time for the others. */
#include "base/units.h"
#include "connector/x400/transfer/transfer.h"

enum {
    TARGET_RETRIES_IN_PLACE = 3,  /* Messages for other targets may be waiting. */
    TARGET_RETRY_SPACING_MS = 50, /* the minimum */
};

/* A gateway defers a message by aborting the association, so each retry includes a new bind.
 * Outliers are capped, because one timeout at the broker must not postpone a whole backlog. */
static void measure_deferral(const struct x400_assoc *a)
{
    enum { TOLERANCE_MS = 500, SAMPLES_AVERAGED = 8 };
    struct x400_connector *c = a->connector;
    const int64_t longest_ms = c->deferral_ms + TOLERANCE_MS;
    int64_t sample_ms = x400_now(c->x) - c->called_at;

    if (a->sent > 0) /* The time includes other messages. */
        return;
    if (sample_ms > longest_ms)
        sample_ms = longest_ms;
    c->deferral_ms += (sample_ms - c->deferral_ms) / SAMPLES_AVERAGED;
}

/* A retried message goes before all newer ones. If a large backlog for a failing SWIM target were
 * retried at the usual interval, some of it would always be due, and no other target would get
 * mail. The retries are therefore spaced so that they take at most a third of the time. */
static int64_t retry_delay_for_target(const struct x400_connector *c)
{
    const int64_t backlog = (int64_t)c->base.queue->waiting_count + 1; /* with this message */
    int64_t spacing_ms = 3 * c->deferral_ms;

    if (spacing_ms < TARGET_RETRY_SPACING_MS)
        spacing_ms = TARGET_RETRY_SPACING_MS;
    return c->profile.transfer_interval_ms + backlog * spacing_ms;
}

/* A SWIM gateway defers a message if one of its targets fails, and refuses the bind if all do. The
 * message keeps its place long enough for the gateway to reconnect to its broker. If the fault
 * lasts, deferred messages step aside at once, or each would delay the other targets in turn. */
static bool keeps_place_for_target(struct x400_connector *c, const struct mta_item *item)
{
    const int64_t now = x400_now(c->x);

    if (now >= c->target_fails_until && item->retries_in_place < TARGET_RETRIES_IN_PLACE)
        return true;
    /* While the fault lasts, this message is deferred again within that time. */
    c->target_fails_until = now + 2 * retry_delay_for_target(c) + SECOND_MS;
    return false;
}

void x400_schedule_swim_retry(const struct x400_assoc *a, struct mta_failed *failed)
{
    measure_deferral(a);
    failed->delay_ms = retry_delay_for_target(a->connector);
    if (failed->keeps_place)
        failed->keeps_place = keeps_place_for_target(a->connector, mta_out_item(a->out));
}
