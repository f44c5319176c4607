/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/active/active.h"
#include "mta/convert/content.h"
#include "mta/work/work.h"

#include "base/error.h"
#include "mta/config/identifiers.h"
#include "mta/receipt/receipt.h"
#include "mta/retain/archive.h"
#include "mta/send/silent_discard.h"

#include <stdio.h>
#include <stdlib.h>

/* Queues without a connector; no DN has this form. */
#define DEFERRED_QUEUE   "(deferred)"
#define QUARANTINE_QUEUE "(quarantine)"

static void deferred_ready(void *ctx)
{
    mta_run_batch(ctx);
}

static const struct mta_queue_ops deferred_ops = {.kick = deferred_ready};

int mta_new(const struct mta_params *params, struct mta **out)
{
    struct mta *mta = calloc(1, sizeof(*mta));

    *out = NULL;
    if (!mta)
        return X4_ENOMEM;
    mta->io = params->io;
    mta->store = params->store;
    mta->log = params->log;
    mta->inquiry = params->inquiry;
    mta->node.ops = &mta_single_node;
    mta->started_ms = mta->io->ops->now(mta->io);
    mta->route_changes = 1;
    list_init(&mta->deciding);
    mta_serializer_init(&mta->lines);
    list_init(&mta->concluding);
    list_init(&mta->envelopes.kept);
    mta_row_cache_init(&mta->row_cache);
    list_init(&mta->partial);
    list_init(&mta->confirmed_events);
    list_init(&mta->failed);
    list_init(&mta->unfinished_deletes);
    mta->store_name = strdup(params->store_name);
    mta->server_dn = params->server_dn ? strdup(params->server_dn) : NULL;
    mta->housekeeping = mta->io->ops->timer_new(mta->io, mta_housekeeping, mta);
    mta->batch = mta->io->ops->timer_new(mta->io, mta_run_batch, mta);
    mta->archive_expiry = mta_sweep_new(mta, &mta_archive_expiry);
    mta->discard_review = mta_sweep_new(mta, &mta_discard_review);
    mta->receipts = mta_receipts_new(mta);
    mta->refresh = mta_refresh_new(mta);
    mta->fetches = mta_lookup_lanes_new(mta);
    mta_ages_init(&mta->ages, mta_wall(mta));
    if (mta_queues_init(mta) == X4_OK && mta->store_name && mta->housekeeping && mta->batch &&
        mta_table_init(&mta->items) == X4_OK &&
        (!store_is_shared(mta->store) || mta_cluster_new(mta) == X4_OK)) {
        mta->deferred = mta_queue_of(mta, DEFERRED_QUEUE);
        mta->quarantine = mta_queue_of(mta, QUARANTINE_QUEUE);
    }
    if (!mta->deferred || !mta->quarantine || !mta->archive_expiry || !mta->discard_review ||
        !mta->receipts || !mta->refresh || !mta->fetches) {
        mta_free(&mta);
        return X4_ENOMEM;
    }
    mta_serve(mta->deferred, &deferred_ops, mta);
    *out = mta;
    return X4_OK;
}

void mta_free(struct mta **handle)
{
    struct mta *mta = *handle;

    *handle = NULL;
    if (!mta)
        return;
    mta_in_free_deciding(mta);
    mta_item_decisions_free(mta);
    mta_lookup_lanes_free(&mta->fetches);
    mta_free_confirmed_events(mta);
    mta_partials_free(mta);
    mta_refresh_free(&mta->refresh);
    while (!list_empty(&mta->failed)) {
        struct list *first = mta->failed.next;

        list_remove(first);
        free(LIST_ITEM(first, struct mta_pending, link));
    }
    mta_free_deletes(mta);
    mta_cluster_free(mta);
    mta_sweep_free(&mta->archive_expiry);
    mta_sweep_free(&mta->discard_review);
    mta_receipts_free(&mta->receipts);
    mta_loop_cache_free(&mta->loop_cache);
    mta_row_cache_free(mta);
    mta_envelope_cache_forget(&mta->envelopes, INT64_MAX);
    mta_queues_free(mta);
    mta_table_free(&mta->items);
    if (mta->housekeeping)
        mta->io->ops->timer_free(&mta->housekeeping);
    if (mta->batch)
        mta->io->ops->timer_free(&mta->batch);
    mta_settings_free(&mta->settings);
    json_decref(mta->former_names);
    free(mta->server_dn);
    free(mta->store_name);
    free(mta);
}

void mta_set_local(struct mta *mta, const struct mta_local *local)
{
    mta->local = *local;
}

void mta_set_next_hops(struct mta *mta, const struct mta_next_hop_ops *ops)
{
    mta->next_hops = ops;
}

void mta_adopt(struct mta *mta, struct mta_settings **settings)
{
    struct mta_settings *before = mta->settings;

    mta->settings = *settings;
    *settings = before;
    mta_identifiers_follow(mta, before);
    if (before && !mts_gdi_equal(&before->identity.gdi, &mta->settings->identity.gdi))
        mta_profile_forget_domains(mta);
    mta->route_changes++;
    mta_check_room(mta);
    mta_run_batch(mta);
    /* Once more when the connectors have followed: one of them may have left for another server. */
    if (before && before->routes != mta->settings->routes)
        mta->io->ops->timer_set(mta->batch, 0);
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

struct mta_item *mta_item_load(struct mta *mta, struct mta_queue *queue,
                               const struct store_queued *row)
{
    struct mta_item *item = calloc(1, sizeof(*item));
    int64_t counted_from_ms;

    if (!item)
        return NULL;
    list_init(&item->in_place);
    list_init(&item->by_id);
    list_init(&item->by_age);
    item->id = row->item.id;
    item->object_id = row->item.object_id;
    item->arrival_ms = row->object.arrival_ms;
    item->next_ms = row->item.next_ms;
    item->expires_ms = row->item.expires_ms;
    item->content_len = row->object.content_len;
    item->attempts = row->item.attempts;
    item->kind = (uint8_t)row->object.kind;
    item->rank = (uint8_t)mta_rank_of(row->object.kind, row->object.priority);
    item->too_long_at_start = queue->limit_at_start && item->content_len > queue->limit_at_start;
    counted_from_ms = mta_recipients_restore(row->item.recipients, item);
    /* it may have been in transfer when the last run ended */
    item->in_doubt = !item->unoffered && queue != mta->deferred && queue != mta->quarantine;
    mta_item_add(mta, item, queue,
                 row->item.state == STORE_HELD       ? MTA_PLACE_HELD
                 : row->item.state == STORE_DEFERRED ? MTA_PLACE_WAITING
                                                     : MTA_PLACE_READY);
    item->open_base -= mta_failed_opens_since(queue, counted_from_ms);
    return item;
}

static bool load_item(void *mta, const struct store_queued *row)
{
    char *dn = slice_strdup(row->item.queue);
    struct mta_queue *queue = dn ? mta_queue_of(mta, dn) : NULL;

    free(dn);
    return queue && mta_item_load(mta, queue, row);
}

void mta_queue_note_limit(const struct mta *mta, struct mta_queue *queue)
{
    struct mta_next_hop hop;

    if (*queue->dn == '/' && mta_describe_next_hop(mta, queue->dn, &hop))
        queue->limit_at_start = hop.size_limit;
}

static int load_all(struct mta *mta)
{
    int error;

    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;)
        mta_queue_note_limit(mta, q);
    error = mta_profile_load(mta);
    if (!error)
        error = mta_failed_opens_load(mta);
    if (!error)
        error = store_scan_items(mta->store, load_item, mta);
    return error && error != X4_ENOTFOUND ? error : mta_partials_load(mta);
}

int mta_load(struct mta *mta)
{
    int error = mta_identifiers_load(mta);

    if (!error)
        error = mta->cluster ? mta_cluster_start(mta) : load_all(mta);
    mta_damage_load(mta);
    mta_run_batch(mta); /* a crash may have interrupted this */
    mta_housekeeping_by(mta, mta_wall(mta));
    return error;
}

/* ---- items ------------------------------------------------------------------------ */

struct mta_item *mta_find_item(const struct mta *mta, int64_t id)
{
    return mta_table_find(&mta->items, id);
}

void mta_serve(struct mta_queue *queue, const struct mta_queue_ops *ops, void *ctx)
{
    queue->ops = ops;
    queue->ctx = ctx;
}

void mta_kick(struct mta_queue *queue)
{
    if (queue->ops && queue->ready_count)
        queue->ops->kick(queue->ctx);
}

size_t mta_item_count(const struct mta *mta)
{
    return mta->items.count;
}

void mta_item_add(struct mta *mta, struct mta_item *item, struct mta_queue *queue,
                  enum mta_place place)
{
    mta_table_add(&mta->items, item);
    queue->ownership.ceiling++;
    mta_ages_put(&mta->ages, item, item->expires_ms);
    mta_queue_put(queue, item, place);
}

void mta_item_drop(struct mta *mta, struct mta_item **item)
{
    struct mta_queue *queue = (*item)->queue;
    const bool held_up_others = mta_content_is_busy((*item)->content);

    list_remove(&(*item)->by_age);
    mta_queue_remove(*item);
    mta_table_remove(&mta->items, *item);
    mta->node.ops->item_dropped(mta, (*item)->id);
    mta_item_free(*item);
    *item = NULL;
    if (held_up_others)
        mta_kick(queue);
}

/* ---- getters --------------------------------------------------------------------------------- */

struct directory *mta_directory(const struct mta *mta)
{
    return mta->settings ? mta->settings->directory : NULL;
}

bool mta_has_room(const struct mta *mta)
{
    return !mta->no_room;
}

bool mta_is_inquiry(const struct mta *mta)
{
    return mta->inquiry;
}

const struct conf_object *mta_server(const struct mta *mta)
{
    return mta->settings->server;
}

const struct mts_identity *mta_identity(const struct mta *mta)
{
    return &mta->settings->identity;
}

const struct mta_counters *mta_counters(const struct mta *mta)
{
    return &mta->counters;
}

bool mta_keeps_message_events(const struct mta *mta)
{
    return mta->settings && mta->settings->keep_message_events;
}

struct io *mta_io(const struct mta *mta)
{
    return mta->io;
}

struct store *mta_store(const struct mta *mta)
{
    return mta->store;
}

struct log *mta_log(const struct mta *mta)
{
    return mta->log;
}

int64_t mta_wall(const struct mta *mta)
{
    return mta->io->ops->wall(mta->io);
}

const struct mta_local *mta_local(const struct mta *mta)
{
    return &mta->local;
}
