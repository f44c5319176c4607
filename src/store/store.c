/* SPDX-License-Identifier: Apache-2.0 */
/* The engine-independent part of the store: opening, committing, completions, ids; reads go to the
 * engine. */
#include "store/store.h"

#include "store/scan.h"
#include "store/state.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- opening and closing --------------------------------------------------------------------- */

static int start_writers(struct store *store, const struct store_params *params)
{
    const struct engine_shared_ops *shared = store->engine->ops->shared;
    int rc = writer_start(&store->main.writer, store->engine, params);

    if (rc || !shared || params->read_only)
        return rc;
    rc = writer_start(&store->bulk.writer, shared->bulk(store->engine), params);
    if (rc)
        writer_stop(&store->main.writer);
    return rc;
}

int store_open(const struct store_params *params, struct store **out, char *text, size_t size)
{
    const struct engine_ops *ops = params->engine;
    struct store *store = calloc(1, sizeof(*store));
    char why[ENGINE_TEXT] = "out of memory";
    int rc = store ? X4_OK : X4_ENOMEM;

    assert(!params->parent || params->read_only);
    *out = NULL;
    if (!rc)
        rc = ops->open(params, &store->engine, why);
    if (!rc) {
        rc = fetcher_open(store, params);
        if (!rc) {
            rc = start_writers(store, params);
            if (rc)
                fetcher_close(store);
        }
        if (rc)
            ops->close(&store->engine);
    }
    if (rc) {
        snprintf(text, size, "%s", why);
        free(store);
        return rc;
    }
    list_init(&store->ended);
    list_init(&store->streams);
    watches_open(store);
    store->last_id = store->engine->epoch << 32;
    store->read_only = params->read_only;
    store->fault = params->fault;
    store->fault_ctx = params->fault_ctx;
    store->sharing.lease = INT64_MIN;
    store->sharing.observations[0].asked_ms = store->sharing.observations[1].asked_ms =
        WRITER_NO_HEARTBEAT;
    *out = store;
    return X4_OK;
}

void store_close(struct store **store)
{
    struct store *s = *store;

    if (!s)
        return;
    store_stop_fetching(s);
    store_flush(s);
    s->closing = true;
    while (store_commits_in_flight(s) || store_fetches_pending(s)) {
        store_stop_fetching(s);
        store_flush(s);
    }
    assert(!s->main.pending && !s->bulk.pending);
    fetcher_close(s);
    streams_close(s);
    watches_close(s);
    writer_stop(&s->main.writer);
    if (s->bulk.writer.engine)
        writer_stop(&s->bulk.writer);
    s->engine->ops->close(&s->engine);
    free(s);
    *store = NULL;
}

/* ---- handing over and completions ------------------------------------------------------------ */

int64_t store_new_id(struct store *store)
{
    return store->read_only ? 0 : ++store->last_id;
}

size_t store_pending(const struct store *store)
{
    return store->main.pending;
}

uint64_t store_next_commit(const struct store *store)
{
    return store->main.handed + 1;
}

bool store_has_completed(const struct store *store, uint64_t commit)
{
    return store->main.completed >= commit;
}

static struct lane *lane_of(const struct store_txn *txn)
{
    return txn->bulk ? &txn->store->bulk : &txn->store->main;
}

/* A single node commits in the order of handing over. */
static void number_deliveries(struct store_txn *txn)
{
    for (struct op *op = txn->first_addition; op; op = op->next) {
        if (op->kind == OP_ADD_DELIVERY)
            op->u.addition.row.id = store_new_id(txn->store);
    }
}

/* An invalid transaction fails without the engine. But it must not overtake earlier ones, so it
 * waits in the queue with its result set. */
void store_commit(struct store_txn **txn, void (*done)(void *ctx, int result), void *ctx)
{
    struct store_txn *t = *txn;
    struct store *store = t->store;
    struct lane *lane = lane_of(t);

    *txn = NULL;
    if (store->engine->ops->shared)
        sharing_handed(store, t);
    else
        number_deliveries(t);
    if (store->read_only)
        t->result = X4_EDENIED;
    else if (store->closing)
        t->result = X4_ESTATE;
    if (t->result)
        t->first = NULL;
    t->done = done;
    t->lazy = t->lazy || !done;
    t->ctx = ctx;
    t->number = ++lane->handed;
    lane->pending += t->arena.used;
    writer_submit(&lane->writer, t);
}

static void collect(struct store *store, struct lane *lane)
{
    struct writer_fault fault;

    writer_collect(&lane->writer, &store->ended, &fault);
    if (fault.error && store->fault)
        store->fault(store->fault_ctx, fault.error, fault.text);
}

/* A completion may itself call store_dispatch() or store_flush(). So the list is kept in the store
 * and items are removed one by one, which preserves the order. */
static unsigned complete(struct store *store)
{
    unsigned n = 0;

    while (!list_empty(&store->ended)) {
        struct store_txn *txn = LIST_ITEM(store->ended.next, struct store_txn, link);

        assert(txn->number == lane_of(txn)->completed + 1);
        list_remove(&txn->link);
        lane_of(txn)->pending -= txn->arena.used;
        lane_of(txn)->completed = txn->number;
        if (store->engine->ops->shared)
            sharing_ended(store, txn);
        if (txn->announcements && !txn->result)
            watches_tell_committed(store, txn);
        if (txn->done)
            txn->done(txn->ctx, txn->result);
        store_abandon(&txn);
        n++;
    }
    return n;
}

static void write_lane(struct lane *lane)
{
    if (lane->completed != lane->handed || lane->writer.upkeep_due)
        writer_run(&lane->writer);
}

void store_write(struct store *store)
{
    if (store->main.writer.threaded)
        return;
    /* These go first, so that results are as much out of date as threads make them. */
    store_run_fetches(store);
    write_lane(&store->main);
    write_lane(&store->bulk);
}

unsigned store_complete(struct store *store)
{
    unsigned n;

    collect(store, &store->main);
    if (store->bulk.completed != store->bulk.handed)
        collect(store, &store->bulk);
    n = complete(store);
    if (store->engine->ops->shared)
        sharing_deliver_results(store);
    return n + fetcher_complete(store);
}

unsigned store_dispatch(struct store *store)
{
    store_write(store);
    return store_complete(store);
}

static void flush_lane(struct store *store, struct lane *lane)
{
    const uint64_t last = lane->handed;

    while (lane->completed < last) {
        if (!lane->writer.threaded)
            writer_insist(&lane->writer);
        else if (list_empty(&store->ended))
            writer_wait(&lane->writer);
        store_dispatch(store);
    }
}

void store_flush(struct store *store)
{
    flush_lane(store, &store->bulk);
    flush_lane(store, &store->main);
}

static void ignore_result(void *ctx, int result)
{
    (void)ctx;
    (void)result;
}

/* ---- reading --------------------------------------------------------------------------------- */

int store_scan(struct store *store, struct scan *scan)
{
    const int rc = store->engine->ops->scan(engine_to_read(store), scan);

    return rc ? rc : scan->result;
}

int store_get_object(struct store *store, int64_t id, struct arena *arena, struct store_object *out)
{
    return store_scan(
        store, &(struct scan){SCAN_OBJECT, out, .id = id, .arena = arena, .result = X4_ENOTFOUND});
}

int store_read_content(struct store *store, int64_t object_id, uint64_t offset, void *to,
                       size_t len, size_t *got)
{
    struct content_span span = {.offset = offset, .to = to, .len = len};
    const int rc = store->engine->ops->read_content(engine_to_read(store), object_id, &span);

    *got = rc ? 0 : span.got;
    return rc;
}

int store_get_partial(struct store *store, int64_t object_id, struct arena *arena,
                      struct store_partial *out)
{
    return store->engine->ops->get_partial(engine_to_read(store), object_id, arena, out);
}

int store_read_partial(struct store *store, int64_t object_id, uint32_t seq, void *to, size_t *got)
{
    *got = 0;
    return store->engine->ops->read_partial(engine_to_read(store), object_id, seq, to, got);
}

int store_scan_partials(struct store *store, store_partial_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_PARTIALS, ctx, {.partial = each}});
}

int store_get_item(struct store *store, int64_t id, struct arena *arena, struct store_item *out)
{
    return store_scan(
        store, &(struct scan){SCAN_ITEM, out, .id = id, .arena = arena, .result = X4_ENOTFOUND});
}

void store_read_together(struct store *store, void (*read)(void *ctx), void *ctx)
{
    if (store->engine->ops->read_together)
        store->engine->ops->read_together(store->engine, read, ctx);
    else
        read(ctx);
}

int store_scan_items(struct store *store, store_queued_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_ITEMS, ctx, {.queued = each}});
}

int store_scan_deliveries_after(struct store *store, struct slice mailbox, int64_t after,
                                store_delivery_fn *each, void *ctx)
{
    return store_scan(
        store, &(struct scan){
                   SCAN_DELIVERIES_AFTER, ctx, {.delivery = each}, .id = after, .name = mailbox});
}

int store_scan_deliveries_before(struct store *store, struct slice mailbox, int64_t before,
                                 store_delivery_fn *each, void *ctx)
{
    return store_scan(
        store, &(struct scan){
                   SCAN_DELIVERIES_BEFORE, ctx, {.delivery = each}, .id = before, .name = mailbox});
}

int store_get_delivery(struct store *store, int64_t id, struct arena *arena,
                       struct store_delivery *out)
{
    return store_scan(store, &(struct scan){SCAN_DELIVERY, out, .id = id, .arena = arena,
                                            .result = X4_ENOTFOUND});
}

struct slice store_local_id(struct slice mts_id)
{
    const uint8_t *end = mts_id.len ? memchr(mts_id.p, ';', mts_id.len) : NULL;

    return end ? slice_from(mts_id, (size_t)(end - mts_id.p) + 1) : mts_id;
}

int store_scan_track_after(struct store *store, struct slice mts_id, int64_t after,
                           store_track_fn *each, void *ctx)
{
    return store_scan(
        store,
        &(struct scan){
            SCAN_TRACK_AFTER, ctx, {.track = each}, .id = after, .name = store_local_id(mts_id)});
}

int store_scan_arrivals(struct store *store, int64_t before, bool with_others,
                        store_arrival_fn *each, void *ctx)
{
    struct scan scan = {SCAN_ARRIVALS, ctx, {.arrival = each}, before, .with_others = with_others};

    return store_scan(store, &scan);
}

int store_scan_track_before(struct store *store, int64_t before, store_track_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_TRACK_BEFORE, ctx, {.track = each}, .id = before});
}

int store_scan_events(struct store *store, int64_t after, unsigned limit, store_event_fn *each,
                      void *ctx)
{
    const struct store_event_filter all = {.after = after, .limit = limit};

    return store_scan_events_of(store, &all, each, ctx);
}

int store_scan_events_of(struct store *store, const struct store_event_filter *filter,
                         store_event_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_EVENTS, ctx, {.event = each}, .events = filter});
}

int store_scan_notes(struct store *store, const struct store_note_range *range, store_note_fn *each,
                     void *ctx)
{
    struct store_note_range closed = *range;

    if (!slice_present(closed.last))
        closed.last = SLICE_LIT("\xf4\x8f\xbf\xbf"); /* U+10FFFF sorts after any text */
    return store_scan(store, &(struct scan){SCAN_NOTES, ctx, {.note = each}, .notes = &closed});
}

int store_scan_entries(struct store *store, store_entry_fn *each, void *ctx)
{
    return store_scan(store, &(struct scan){SCAN_ENTRIES, ctx, {.entry = each}});
}

const char *store_write_fault(struct store *store, int *error)
{
    struct store_txn *txn;

    writer_trouble(&store->main.writer, &store->write_fault);
    *error = store->write_fault.error;
    if (!*error)
        return NULL;
    txn = store_begin(store);
    if (txn)
        store_commit(&txn, ignore_result, NULL);
    return store->write_fault.text;
}

int64_t store_free_space(struct store *store)
{
    return store->engine->ops->free_space(store->engine);
}

int store_check(struct store *store, char *text, size_t size)
{
    if (size)
        text[0] = 0;
    return store->engine->ops->check(engine_to_read(store), text, size);
}
