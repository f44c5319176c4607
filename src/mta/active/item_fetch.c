/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the items of this node's queues from the shared store into memory: a whole queue page by
 * page when it becomes ours, and single items by id when other nodes notify us of them. One fetch
 * is under way at a time, so the ids that arrive meanwhile share the next.
 *
 * Other nodes only add items, so a row never changes an item that is in memory. But a row may be
 * out of date when it arrives, and is then not used:
 * - if a commit of ours is adding or deleting the item;
 * - if the item has left the memory since the fetch began, perhaps by being sent;
 * - if a queue has come or gone since then, because another home may have served it. */
#include "mta/active/cluster.h"

#include "base/compare.h"
#include "base/error.h"
#include "base/throttle.h"
#include "mta/core/clock.h"
#include "mta/receipt/receipt.h"
#include "store/record.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    IDS_AT_ONCE = 256,
    /* The time for taking in one page is limited, because sorting items into a long waiting list
     * could otherwise make the node lose its lease. */
    PAGE_MS = 100,
    PAGE_OCTETS = 8 * 1024 * 1024,
    ROWS_OCTETS_MAX = 256 * 1024 * 1024,
    DEPARTED_OCTETS_MAX = 1024 * 1024,
    AFTER_ERROR_MS = 5000,
    /* The database spends more on a fetch as such than on its rows. So after a burst of fetches,
     * ids are gathered for a moment. A lone message never waits. */
    BURST = 16,
    GATHER_MS = 10,
};

/* What one scan has found. */
struct rows {
    struct arena arena;
    struct buf list; /* struct store_queued */
    size_t most;
    bool more; /* the scan was cut short */
    int error;
};

struct mta_item_fetch {
    struct store_fetch fetch;

    /* These belong to the reading thread while it works. */
    struct store_page page; /* limit 0: none is wanted */
    char dn[CONF_DN_MAX + 1];
    int64_t ids[IDS_AT_ONCE];
    size_t id_count;
    bool with_failed_opens, with_directory;
    json_t *failed_opens;
    struct rows of_page, of_ids;
    int64_t directory;

    /* These belong to the event loop. */
    struct mta *mta;
    struct mta_queue *queue; /* of the page, or NULL */
    struct buf departed;     /* ids of the items that have left the memory meanwhile */
    bool outdated;
};

/* ---- what is to be read ---------------------------------------------------------------------- */

static void read_soon(struct mta *mta)
{
    mta->io->ops->timer_set(mta->cluster->reader, 0);
}

void mta_items_read_queue(struct mta *mta, struct mta_queue *q)
{
    q->ownership.reading = true;
    q->ownership.reads_again = false;
    q->ownership.read_to = (struct store_place){.id = 0};
    read_soon(mta);
}

/* A reading that has begun is finished first, or a long queue might never be read to its end. */
void mta_items_read_again(struct mta *mta)
{
    const struct mta_item_fetch *f = mta->cluster->item_fetch;

    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->ownership.reading)
            q->ownership.reads_again = q->ownership.read_to.id != 0 || (f && f->queue == q);
        else if (mta_is_home(q))
            mta_items_read_queue(mta, q);
    }
    mta_receipts_expect(mta->receipts);
}

/* The items of a queue without a connector are routed anew. That would be wrong if they were queued
 * under a newer directory than ours, so the directory's version is read with them. */
static bool lacks_connector(const struct mta_queue *q)
{
    return *q->dn == '/' && !q->ops;
}

static void want_id(struct mta *mta, int64_t id)
{
    struct buf *ids = &mta->cluster->notified;

    buf_append(ids, &id, sizeof(id));
    if (ids->error) {
        buf_reset(ids);
        mta_items_read_again(mta);
    }
    read_soon(mta);
}

void mta_items_fetch_by_id(struct mta *mta, const struct mta_queue *q, int64_t id)
{
    mta->cluster->wants_directory |= lacks_connector(q);
    want_id(mta, id);
}

/* ---- what happens meanwhile ------------------------------------------------------------------ */

void mta_items_note_departure(struct mta *mta, int64_t id)
{
    struct mta_item_fetch *f = mta->cluster->item_fetch;

    if (f && !f->outdated) {
        buf_append(&f->departed, &id, sizeof(id));
        f->outdated = f->departed.error != X4_OK;
    }
}

void mta_items_note_move(struct mta *mta)
{
    if (mta->cluster->item_fetch)
        mta->cluster->item_fetch->outdated = true;
}

/* ---- on the reading thread ------------------------------------------------------------------- */

static size_t count_of(const struct rows *rows)
{
    return rows->list.len / sizeof(struct store_queued);
}

static bool keep_row(void *ctx, const struct store_queued *row)
{
    struct rows *rows = ctx;
    struct store_queued copy;

    rows->error = record_copy(&record_item, &rows->arena, &row->item, &copy.item);
    if (!rows->error)
        rows->error = record_copy(&record_object, &rows->arena, &row->object, &copy.object);
    if (!rows->error) {
        buf_append(&rows->list, &copy, sizeof(copy));
        rows->error = rows->list.error;
    }
    rows->more = rows->most && (count_of(rows) == rows->most || rows->arena.used > PAGE_OCTETS);
    return !rows->error && !rows->more;
}

static void end_scan(struct rows *rows, int result)
{
    if (result && result != X4_ENOTFOUND)
        rows->error = result;
}

/* The directory's version is read last, so that no item was queued under a later one. */
static int read_items(struct store *reader, void *ctx)
{
    struct mta_item_fetch *f = ctx;

    if (f->id_count)
        end_scan(&f->of_ids, store_scan_ids(reader, f->ids, f->id_count, keep_row, &f->of_ids));
    if (f->of_ids.error == X4_EAGAIN)
        return X4_EAGAIN;
    if (f->with_failed_opens)
        f->of_page.error = mta_failed_opens_read(reader, f->dn, &f->failed_opens);
    if (f->page.limit && !f->of_page.error)
        end_scan(&f->of_page, store_scan_queue(reader, &f->page, keep_row, &f->of_page));
    if (f->of_page.error == X4_EAGAIN)
        return X4_EAGAIN;
    return f->with_directory ? store_directory_version(reader, &f->directory) : X4_OK;
}

/* ---- using the rows -------------------------------------------------------------------------- */

static bool has_departed(const struct mta_item_fetch *f, int64_t id)
{
    return f->departed.len &&
           bsearch(&id, f->departed.p, f->departed.len / sizeof(id), sizeof(id), compare_int64);
}

/* May an earlier home of the queue have sent this item? Such an item is found when the queue is
 * first read, unless a commit of ours was still adding it at that time. One that comes later with
 * the form of a copy has been offered from the queue of the connector's former name. */
static bool may_have_been_sent(const struct mta *mta, const struct mta_item *item)
{
    if (mta_is_restored(mta, item->arrival_ms))
        return true;
    if (item->form && mta_queue_is_loaded(item->queue))
        return true;
    return item->arrival_ms <= item->queue->ownership.doubt_until_ms &&
           (!mta_queue_is_loaded(item->queue) || store_epoch_of(item->id) == mta->cluster->epoch);
}

static int admit(const struct mta_item_fetch *f, struct mta_queue *q,
                 const struct store_queued *row)
{
    struct mta *mta = f->mta;
    struct mta_item *item;

    if (mta_find_item(mta, row->item.id) || mta_table_find(&mta->cluster->unsettled, row->item.id))
        return X4_OK;
    if (has_departed(f, row->item.id) || (lacks_connector(q) && !f->with_directory)) {
        mta_items_fetch_by_id(mta, q, row->item.id); /* the next fetch settles it */
        return X4_OK;
    }
    item = mta_item_load(mta, q, row);
    if (!item)
        return X4_ENOMEM;
    if (!may_have_been_sent(mta, item))
        item->in_doubt = false;
    if (item->place == MTA_PLACE_WAITING)
        mta_housekeeping_by(mta, item->next_ms);
    return X4_OK;
}

static struct mta_queue *own_queue(const struct mta *mta, struct slice dn)
{
    char text[CONF_DN_MAX + 1];
    struct mta_queue *q;

    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(dn));
    q = mta_find_queue(mta, text);
    return q && mta_is_home(q) && slice_eq(slice_str(q->dn), dn) ? q : NULL;
}

static void use_ids(const struct mta_item_fetch *f)
{
    const struct store_queued *rows = (const void *)f->of_ids.list.p;
    int error = f->of_ids.error;

    for (size_t i = 0; i < count_of(&f->of_ids) && !error; i++) {
        struct mta_queue *q = own_queue(f->mta, rows[i].item.queue);

        if (!q)
            continue;
        error = admit(f, q, &rows[i]);
        mta_kick(q);
    }
    if (error) /* reading the queues shows which has the bad row */
        mta_items_read_again(f->mta);
}

static void end_reading(struct mta *mta, struct mta_queue *q)
{
    q->ownership.reading = false;
    if (q->ownership.reads_again)
        mta_items_read_queue(mta, q);
    if (q->ownership.holding != MTA_LOADING)
        return;
    q->ownership.holding = MTA_OURS;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_QUEUE_ADOPTED, EV_STR("queue", q->dn),
              EV_INT("count", q->count));
    mta_node_notify_observer(mta);
}

/* The rows before an error are used, so that a damaged row holds up only those behind it. */
static void use_page(const struct mta_item_fetch *f)
{
    const struct store_queued *rows = (const void *)f->of_page.list.p;
    const size_t count = count_of(&f->of_page);
    struct mta *mta = f->mta;
    struct mta_queue *q = f->queue;
    const int64_t until = mta_fresh_now(mta) + PAGE_MS;
    size_t used = 0;
    int error = X4_OK;

    mta_failed_opens_inherit(mta, X4_OK, f->failed_opens);
    while (used < count && (error = admit(f, q, &rows[used])) == X4_OK) {
        q->ownership.read_to = store_place_of(&rows[used++]);
        if (mta_fresh_now(mta) > until)
            break;
    }
    if (used == count)
        error = f->of_page.error;
    if (error && !q->ownership.read_at)
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_QUEUE_UNREADABLE, EV_STR("queue", q->dn),
                  EV_STR("detail", x4_strerror(error)));
    q->ownership.read_at = error ? mta_fresh_now(mta) + AFTER_ERROR_MS : 0;
    if (!error && used == count && !f->of_page.more)
        end_reading(mta, q);
    mta_kick(q);
}

static void rows_free(struct rows *rows)
{
    arena_free(&rows->arena);
    buf_free(&rows->list);
}

/* If a queue has lost its connector during the fetch, its page is read again, this time with the
 * directory's version. Fetching the items by id would not do: they would arrive when the queue
 * counts as loaded, and so would not be marked as in doubt. */
static bool is_outdated(const struct mta_item_fetch *f)
{
    return f->outdated || (f->queue && lacks_connector(f->queue) && !f->with_directory);
}

/* If the whole fetch has failed, the MTA stalls. The next attempt follows when the stall ends. */
static void fetched(void *ctx, int result)
{
    struct mta_item_fetch *f = ctx;
    struct mta *mta = f->mta;

    mta->cluster->item_fetch = NULL;
    if (result || is_outdated(f) || mta->is_stopping || mta->cluster->fenced) {
        mta->node.is_stalled |= result != X4_OK;
        mta->cluster->wants_directory |= f->with_directory;
        for (size_t i = 0; i < f->id_count; i++)
            want_id(mta, f->ids[i]);
    } else {
        if (f->departed.len)
            qsort(f->departed.p, f->departed.len / sizeof(int64_t), sizeof(int64_t), compare_int64);
        mta_note_directory(mta, f->directory);
        if (f->queue)
            use_page(f);
        use_ids(f);
    }
    rows_free(&f->of_page);
    rows_free(&f->of_ids);
    json_decref(f->failed_opens);
    buf_free(&f->departed);
    free(f);
    read_soon(mta);
}

/* ---- asking ---------------------------------------------------------------------------------- */

static void rows_init(struct rows *rows)
{
    arena_init(&rows->arena, ROWS_OCTETS_MAX);
    buf_init(&rows->list, ROWS_OCTETS_MAX);
}

/* Earlier homes have counted the failed attempts to open an association. That record is read with
 * the first page, because each item's number of attempts depends on it. */
static void ask_for_page(struct mta_item_fetch *f, struct mta_queue *q)
{
    snprintf(f->dn, sizeof(f->dn), "%s", q->dn);
    f->queue = q;
    f->page = (struct store_page){slice_str(f->dn), q->ownership.read_to, f->mta->cluster->page};
    f->of_page.most = f->page.limit;
    f->with_failed_opens =
        q->ownership.holding == MTA_LOADING && !q->ownership.read_to.id && *q->dn == '/';
    f->with_directory |= lacks_connector(q);
}

static void ask_for_ids(struct mta_item_fetch *f, struct buf *ids)
{
    const size_t len = ids->len < sizeof(f->ids) ? ids->len : sizeof(f->ids);

    memcpy(f->ids, ids->p, len);
    f->id_count = len / sizeof(f->ids[0]);
    ids->len -= len;
    memmove(ids->p, ids->p + len, ids->len);
}

/* False: out of memory. */
static bool fetch_items(struct mta *mta, struct mta_queue *q)
{
    struct mta_cluster *c = mta->cluster;
    struct mta_item_fetch *f = calloc(1, sizeof(*f));

    assert(!c->item_fetch);
    if (!f)
        return false;
    f->fetch = (struct store_fetch){STORE_FETCH_MAIL, read_items, fetched, f};
    f->mta = mta;
    f->with_directory = c->wants_directory;
    rows_init(&f->of_page);
    rows_init(&f->of_ids);
    buf_init(&f->departed, DEPARTED_OCTETS_MAX);
    if (q)
        ask_for_page(f, q);
    if (c->notified.len)
        ask_for_ids(f, &c->notified);
    c->wants_directory = c->wants_directory && c->notified.len;
    c->item_fetch = f;
    store_fetch(mta->store, &f->fetch);
    return true;
}

/* The queue with the fewest items in memory is read first, so that a long queue does not hold up
 * the others. */
static bool is_read_before(const struct mta_queue *a, const struct mta_queue *b)
{
    return a->ownership.read_at != b->ownership.read_at
               ? a->ownership.read_at < b->ownership.read_at
               : a->count < b->count;
}

static struct mta_queue *next_to_read(const struct mta *mta)
{
    struct mta_queue *next = NULL;

    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->ownership.reading && (!next || is_read_before(q, next)))
            next = q;
    }
    return next;
}

/* Returns when the notified ids are to be fetched, or INT64_MAX if there are none. */
static int64_t ids_due_at(const struct mta_cluster *c, int64_t now)
{
    if (!c->notified.len)
        return INT64_MAX;
    return c->notified.len >= IDS_AT_ONCE * sizeof(int64_t) ? now : c->gather_until;
}

/* This does nothing during a fetch or a stall. It is called again when either ends. */
void mta_items_read(void *ctx)
{
    struct mta *mta = ctx;
    struct mta_cluster *c = mta->cluster;
    const int64_t now = mta_fresh_now(mta);
    struct mta_queue *q;
    int64_t page_at, due_at;

    if (c->item_fetch || mta->node.is_stalled || mta->is_stopping || c->fenced)
        return;
    q = next_to_read(mta);
    page_at = q ? q->ownership.read_at : INT64_MAX;
    due_at = page_at < ids_due_at(c, now) ? page_at : ids_due_at(c, now);
    if (due_at == INT64_MAX)
        return;
    if (due_at > now)
        mta->io->ops->timer_set(c->reader, due_at - now);
    else if (!fetch_items(mta, page_at <= now ? q : NULL))
        mta->io->ops->timer_set(c->reader, STORE_POLL_MS);
    else if (page_at > now)
        c->gather_until = throttle_count(c->gather_until, now, GATHER_MS, BURST);
}
