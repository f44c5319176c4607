/* SPDX-License-Identifier: Apache-2.0 */
/* Makes an MTA of its rooms, configures it, loads its queues from the store, and frees it. */
#include "mta/active/active.h"

#include "conf/directory/unchanged.h"
#include "mta/accept/accept.h"
#include "mta/accept/partials.h"
#include "mta/config/identifiers.h"
#include "mta/core/clock.h"
#include "mta/dedup/dedup.h"
#include "mta/housekeeping.h"
#include "mta/loops/loop_cache.h"
#include "mta/mta.h"
#include "mta/receipt/receipt.h"
#include "mta/requeue/batch.h"
#include "mta/requeue/diversion.h"
#include "mta/requeue/item_decision.h"
#include "mta/retain/archive.h"
#include "mta/retain/mailbox_expiry.h"
#include "mta/retain/pin.h"
#include "mta/send/lane_sorter.h"
#include "mta/send/send.h"
#include "mta/work/rule_matches.h"
#include "store/read_ahead.h"

#include <stdlib.h>

/* Queues without a connector; no DN has this form. */
#define DEFERRED_QUEUE   "(deferred)"
#define QUARANTINE_QUEUE "(quarantine)"

/* One allocation holds the MTA and the state of its rooms. */
struct rooms {
    struct mta mta;
    struct mta_clock clock;
    struct mta_queues queues;
    struct mta_spool spool;
    struct mta_works works;
    struct mta_loop_cache loop_cache;
    struct mta_batch batch;
    struct mta_accept accept;
    struct mta_send send;
};

static struct mta *allocate(const struct mta_params *params)
{
    struct rooms *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    r->mta = (struct mta){.io = params->io,
                          .store = params->store,
                          .log = params->log,
                          .inquiry = params->inquiry,
                          .route_changes = 1,
                          .clock = &r->clock,
                          .queues = &r->queues,
                          .spool = &r->spool,
                          .works = &r->works,
                          .loop_cache = &r->loop_cache,
                          .batch = &r->batch,
                          .accept = &r->accept,
                          .send = &r->send};
    return &r->mta;
}

static const struct mta_queue_ops deferred_ops = {.kick = mta_run_batch};

/* An inquiry only reads, so it loads all queues as a single node does. */
static bool is_cluster_member(const struct mta_params *params)
{
    return store_is_shared(params->store) && !params->inquiry;
}

int mta_new(const struct mta_params *params, struct mta **out)
{
    struct mta *mta = allocate(params);

    *out = NULL;
    if (!mta)
        return X4_ENOMEM;
    mta->node.ops = &mta_single_node;
    mta->started_ms = mta_now(mta);
    mta->clock->guard.last = (struct clock_reading){mta_wall(mta), mta->started_ms};
    list_init(&mta->works->deciding);
    mta_serializer_init(&mta->works->serializer);
    list_init(&mta->works->redeciding);
    list_init(&mta->spool->envelopes.entries);
    mta_row_cache_init(&mta->spool->rows);
    list_init(&mta->accept->partials);
    list_init(&mta->accept->keyed);
    list_init(&mta->works->confirmed_events);
    list_init(&mta->works->failed);
    list_init(&mta->send->unfinished_deletes);
    mta->former_names = json_object();
    mta->store_name = strdup(params->store_name);
    mta->server_dn = params->server_dn ? strdup(params->server_dn) : NULL;
    mta->housekeeping = mta->io->ops->timer_new(mta->io, mta_housekeeping, mta);
    mta->batch->timer = mta->io->ops->timer_new(mta->io, mta_run_batch, mta);
    mta->archive_expiry = mta_sweep_new(mta, &mta_archive_expiry);
    mta->mailbox_expiry = mta_sweep_new(mta, &mta_mailbox_expiry);
    mta->pin_expiry = mta_sweep_new(mta, &mta_pin_expiry);
    mta->kept_copies = mta_sweep_new(mta, &mta_kept_copies);
    mta->receipts = mta_receipts_new(mta);
    mta->accept->refresh = mta_refresh_new(mta);
    mta->works->lanes = mta_lookup_lanes_new(mta);
    if (mta_queues_init(mta) == X4_OK && mta->store_name && mta->housekeeping &&
        mta->batch->timer && (!is_cluster_member(params) || mta_cluster_new(mta) == X4_OK)) {
        mta->deferred = mta_queue_of(mta, DEFERRED_QUEUE);
        mta->quarantine = mta_queue_of(mta, QUARANTINE_QUEUE);
    }
    if (!mta->deferred || !mta->quarantine || !mta->archive_expiry || !mta->mailbox_expiry ||
        !mta->pin_expiry || !mta->kept_copies || !mta->receipts || !mta->accept->refresh ||
        !mta->works->lanes || !mta->former_names) {
        mta_free(&mta);
        return X4_ENOMEM;
    }
    mta_serve(mta->deferred, &deferred_ops, mta);
    *out = mta;
    return X4_OK;
}

void mta_decide_all(struct mta *mta)
{
    mta->is_stopping = true;
    mta_lookup_lanes_hurry(mta->works->lanes);
    mta_log_confirmed_events(mta);
    mta_item_decisions_finish(mta);
    mta_in_decide_all(mta);
}

void mta_free(struct mta **handle)
{
    struct mta *mta = *handle;

    *handle = NULL;
    if (!mta)
        return;
    mta_in_free_deciding(mta);
    mta_item_decisions_free(mta);
    json_decref(mta->works->rule_matches);
    mta_lookup_lanes_free(&mta->works->lanes);
    mta_free_confirmed_events(mta);
    mta_partials_free(mta);
    mta_refresh_free(&mta->accept->refresh);
    LIST_FOR_SAFE(struct mta_pending, p, &mta->works->failed, link)
        free(p);
    mta_free_deletes(mta);
    mta_cluster_free(mta);
    mta_sweep_free(&mta->archive_expiry);
    mta_sweep_free(&mta->mailbox_expiry);
    mta_sweep_free(&mta->pin_expiry);
    mta_sweep_free(&mta->kept_copies);
    mta_receipts_free(&mta->receipts);
    mta_loop_cache_free(mta->loop_cache);
    mta_spool_free(mta);
    mta_queues_free(mta);
    mta->io->ops->timer_free(&mta->housekeeping);
    mta->io->ops->timer_free(&mta->batch->timer);
    mta_settings_free(&mta->settings);
    json_decref(mta->former_names);
    free(mta->server_dn);
    free(mta->store_name);
    free(mta);
}

void mta_adopt(struct mta *mta, struct mta_settings **settings)
{
    struct mta_settings *before = mta->settings;
    const struct directory *old_directory = mta_directory(mta);

    mta->settings = *settings;
    *settings = before;
    mta_identifiers_follow(mta, before);
    mta_rule_matches_follow(mta);
    mta_lanes_configure(mta, old_directory);
    if (!directory_is_unchanged(old_directory, mta_directory(mta), 1u << CONF_CONNECTOR)) {
        mta_queues_follow_order(mta);
        mta->batch->has_no_attached_orphan = false;
    }
    if (before && !mts_gdi_equal(&before->identity.gdi, &mta->settings->identity.gdi))
        mta_profile_forget_domains(mta);
    mta->route_changes++;
    mta_diversion_look_for_routes(mta);
    mta_check_room(mta);
    mta_run_batch(mta);
    /* Once more when the connectors have followed: one of them may have left for another server. */
    if (before && before->routes != mta->settings->routes)
        mta->io->ops->timer_set(mta->batch->timer, 0);
}

int mta_configure(struct mta *mta, struct directory *directory, char *text, size_t size)
{
    struct mta_settings *settings;
    int error = mta_prepare(mta, directory, &settings, text, size);

    if (!error) {
        mta_adopt(mta, &settings);
        mta_settings_free(&settings);
    }
    return error;
}

/* ---- loading --------------------------------------------------------------------------------- */

struct loading {
    struct mta *mta;
    struct mta_queue *queue; /* of the last row, and mostly of the next */
    bool lacks_memory;
};

static bool load_item(void *ctx, const struct store_queued *row)
{
    struct loading *l = ctx;

    if (!l->queue || !slice_eq(row->item.queue, slice_str(l->queue->dn))) {
        char *dn = slice_strdup(row->item.queue);

        l->queue = dn ? mta_queue_of(l->mta, dn) : NULL;
        free(dn);
    }
    l->lacks_memory = !l->queue || !mta_item_load(l->mta, l->queue, row);
    return !l->lacks_memory;
}

static int load_all(struct mta *mta)
{
    struct loading loading = {.mta = mta};
    char saved_clock[CLOCK_GUARD_TEXT];
    int error;

    mta_clock_start(mta, mta_clock_load(mta, saved_clock));
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;)
        mta_queue_note_limit(mta, q);
    error = mta_profile_load(mta);
    if (!error)
        error = mta_failed_opens_load(mta);
    if (!error)
        error = store_scan_items_ahead(mta->store, load_item, &loading);
    if (loading.lacks_memory)
        return X4_ENOMEM;
    return error && error != X4_ENOTFOUND ? error : mta_partials_load(mta);
}

int mta_load(struct mta *mta)
{
    int error = mta_identifiers_load(mta);

    if (!error)
        error = mta_restored_load(mta);
    if (!error)
        error = mta_former_keys_load(mta);
    if (!error)
        error = mta->cluster ? mta_cluster_start(mta) : load_all(mta);
    mta_damage_load(mta);
    mta_run_batch(mta); /* a crash may have interrupted this */
    mta_housekeeping_by(mta, mta_wall(mta));
    return error;
}
