/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the rows of queue items from the store into the cache, on a reading thread (row_fetch.h). A
 * request puts a placeholder into the cache for each item that is missing there. One fetch at a
 * time fills the placeholders of all requests, and a request is answered when its own are filled.
 * If an item leaves meanwhile, its placeholder is detached from it, so a stale row never reaches
 * it. */
#include "mta/spool/row_fetch.h"

#include "mta/core/state.h"
#include "mta/spool/spool.h"
#include "store/fetch.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

enum { OCTETS_AT_ONCE = 1024 * 1024 }; /* of a fetch, and of the answer to a request */

struct mta_request {
    struct list link;
    struct mta_request **handle;
    struct mta_items_wanted wanted; /* without ids */
    struct mta_rows *rows[];
};

/* One item of a fetch. */
struct slot {
    struct mta_rows *rows;
    struct mta_envelope *envelope; /* is known already, or else the reading thread makes it */
    struct slot *shares_with;      /* an earlier one that has the same object, or NULL */
    int item_error, object_error;
    struct store_item *row;
};

struct mta_row_fetch {
    struct store_fetch fetch;
    struct mta *mta; /* NULL: it has been freed */
    size_t count, found;
    bool out_of_memory;
    int64_t ids[MTA_REQUEST_MAX];
    enum store_part parts[MTA_REQUEST_MAX];
    struct slot slots[MTA_REQUEST_MAX];
};

/* ---- on the reading thread ------------------------------------------------------------------- */

/* A content that is damaged is left out here. Whoever needs it reads it again, and then learns what
 * is wrong. */
static bool take_found(void *ctx, const struct store_row *found)
{
    struct mta_row_fetch *f = ctx;
    struct slot *p = &f->slots[f->found++];
    const bool lacks_object =
        !found->item.id || found->error == X4_EMISSING || f->parts[found->index] == STORE_PART_NONE;
    struct store_object object = found->object;

    assert(f->found <= f->count);
    p->item_error = found->item.id ? X4_OK : found->error;
    p->object_error = lacks_object ? X4_ENOTFOUND : found->error;
    if (!p->item_error) {
        p->row = record_clone(&record_item, &found->item);
        f->out_of_memory |= !p->row;
    }
    if (!p->object_error || p->object_error == X4_EDAMAGED) {
        object.content = found->error || found->head_is_damaged ? SLICE_NONE : found->head;
        p->envelope = mta_envelope_new(&object);
        f->out_of_memory |= !p->envelope;
    }
    return true;
}

static int read_first(struct store *reader, struct mta_row_fetch *f, size_t count)
{
    const struct store_rows_wanted wanted = {
        STORE_OF_ITEMS,     f->ids, count, .parts = f->parts, .octets = OCTETS_AT_ONCE,
        .past_errors = true};

    return store_get_rows(reader, &wanted, take_found, f);
}

/* One bad row makes a database fail the whole statement, but must not hold up the other items for
 * ever. So after a failure we read only the first item, and repeat that with each fetch until the
 * bad one has failed alone. */
static int read_rows(struct store *reader, void *ctx)
{
    struct mta_row_fetch *f = ctx;
    int error = f->count ? read_first(reader, f, f->count) : X4_OK;

    if (error == X4_EIO && !f->found && f->count > 1)
        error = read_first(reader, f, 1);
    if (error == X4_EIO && !f->found)
        take_found(f, &(struct store_row){.error = X4_EIO});
    if (error == X4_EIO)
        error = X4_OK;
    return f->out_of_memory ? X4_ENOMEM : error;
}

/* ---- requests -------------------------------------------------------------------------------- */

static struct mta_rows *want(struct mta *mta, int64_t id, bool with_content)
{
    struct mta_item *item = mta_find_item(mta, id);
    struct mta_rows *rows = item ? mta_rows_use(item->rows) : NULL;

    if (!rows && (rows = mta_rows_new(mta, id, item)) != NULL)
        list_push_back(&mta->spool->rows.wanted, &rows->wanted);
    if (rows && with_content)
        rows->part = STORE_PART_SHORT_HEAD;
    return rows;
}

static void unlink_request(struct mta_request *r)
{
    list_remove(&r->link);
    if (r->handle)
        *r->handle = NULL;
    r->handle = NULL;
}

static void request_free(struct mta_request *r)
{
    unlink_request(r);
    for (size_t i = 0; i < r->wanted.count; i++)
        mta_rows_release(&r->rows[i]);
    free(r);
}

void mta_request_cancel(struct mta_request **request)
{
    if (*request)
        request_free(*request);
}

/* Returns how many items of the request can be answered, or 0 if it has to wait. Since the request
 * was made, an item may have come to this node or have lost its rows, and then needs a new
 * placeholder. */
static size_t count_answered(struct mta *mta, struct mta_request *r, int *error)
{
    size_t octets = 0, ready = 0;

    for (size_t i = 0; i < r->wanted.count; i++) {
        const struct mta_item *item = mta_find_item(mta, r->rows[i]->id);

        if (item && item->rows != r->rows[i]) {
            struct mta_rows *present = want(mta, item->id, r->wanted.with_content);

            if (!present) {
                *error = X4_ENOMEM;
                return 0;
            }
            mta_rows_release(&r->rows[i]);
            r->rows[i] = present;
        }
        if (ready == i && r->rows[i]->is_loaded) {
            octets += r->rows[i]->octets;
            ready++;
        }
    }
    return ready == r->wanted.count || octets >= OCTETS_AT_ONCE ? ready : 0;
}

/* A done() may make and cancel requests. New ones wait for the next fetch. */
static void answer_requests(struct mta *mta, int result)
{
    struct mta_row_cache *all = &mta->spool->rows;
    struct list due;

    list_init(&due);
    list_move_all(&due, &all->requests);
    while (!list_empty(&due)) {
        struct mta_request *r = LIST_ITEM(due.next, struct mta_request, link);
        struct mta_request *outer = all->calling;
        int error = result;
        const size_t count = count_answered(mta, r, &error);

        list_remove(&r->link);
        if (!count && !error) {
            list_push_back(&all->requests, &r->link);
            continue;
        }
        unlink_request(r);
        all->calling = r;
        r->wanted.done(r->wanted.ctx, count ? X4_OK : error, count);
        all->calling = outer;
        request_free(r);
    }
}

struct mta_rows *mta_rows_find(const struct mta *mta, int64_t id)
{
    const struct mta_item *item = mta_find_item(mta, id);
    const struct mta_request *r = mta->spool->rows.calling;

    if (item && mta_item_is_cached(item))
        return item->rows;
    for (size_t i = 0; r && i < r->wanted.count; i++) {
        if (r->rows[i]->id == id && r->rows[i]->is_loaded)
            return r->rows[i];
    }
    return NULL;
}

void mta_request_let_linger(struct mta *mta, size_t count)
{
    assert(mta->spool->rows.calling && count <= mta->spool->rows.calling->wanted.count);
    for (size_t i = 0; i < count; i++) {
        if (mta->spool->rows.calling->rows[i]->item)
            mta_item_linger(mta->spool->rows.calling->rows[i]->item);
    }
}

/* ---- fetches --------------------------------------------------------------------------------- */

/* A message may have an item in each of hundreds of queues, and its envelope is read once. */
static void add_slot(struct mta_row_fetch *f, struct mta_rows *rows)
{
    struct slot *p = &f->slots[f->count];

    assert(f->count < MTA_REQUEST_MAX);
    assert(!rows->is_loaded);
    *p = (struct slot){.rows = mta_rows_use(rows)};
    p->envelope =
        mta_envelope_use(mta_envelope_cache_find(&f->mta->spool->envelopes, rows->object_id));
    for (struct slot *other = f->slots; other < p && rows->object_id && !p->shares_with; other++) {
        if (other->rows->object_id == rows->object_id)
            p->shares_with = other;
    }
    f->ids[f->count] = rows->id;
    f->parts[f->count++] = p->envelope || p->shares_with ? STORE_PART_NONE : rows->part;
}

/* A row that cannot be read is logged here, once, and not each time that the item is loaded. */
static void log_failure(const struct mta_rows *rows)
{
    LOG_EVENT(rows->mta->log, mta_wall(rows->mta), EVENT_INTERNAL_ERROR,
              EV_STR("where", "reading a queued item"), EV_INT("item", rows->id),
              EV_STR("detail", x4_strerror(X4_EIO)));
}

static void install(struct slot *p, bool has_own_object)
{
    const struct slot *owner = p->shares_with ? p->shares_with : p;
    const bool owner_has_another =
        owner->envelope && owner->envelope->object->id != p->rows->object_id;

    if (!has_own_object && !p->envelope && !p->item_error &&
        (owner->item_error || owner_has_another))
        return; /* its object was not read, so the next fetch does that */
    p->rows->error = p->item_error;
    p->rows->object_error = !has_own_object && p->envelope ? X4_OK : owner->object_error;
    mta_rows_fill(p->rows, p->row, p->envelope ? p->envelope : owner->envelope);
    p->row = NULL;
    if (mta_rows_error(p->rows) == X4_EIO)
        log_failure(p->rows);
}

/* A node that wakes from a pause may have lost its queues to another node, which may have sent and
 * deleted their items. Missing rows are then no sign of damage. So without a lease we treat them as
 * if the store had not answered. */
static int doubt_missing(const struct mta_row_fetch *f)
{
    for (size_t i = 0; i < f->found; i++) {
        if (f->slots[i].item_error == X4_ENOTFOUND && f->slots[i].rows->item &&
            !mta_has_lease(f->mta))
            return X4_EAGAIN;
    }
    return X4_OK;
}

static void fetch_free(struct mta_row_fetch *f)
{
    for (size_t i = 0; i < f->count; i++) {
        mta_rows_release(&f->slots[i].rows);
        mta_envelope_release(&f->slots[i].envelope);
        free(f->slots[i].row);
    }
    free(f);
}

static int start_fetch(struct mta *mta);

static void fetched(void *ctx, int result)
{
    struct mta_row_fetch *f = ctx;
    struct mta *mta = f->mta;

    if (mta && !result)
        result = doubt_missing(f);
    for (size_t i = 0; mta && !result && i < f->found; i++)
        install(&f->slots[i], f->parts[i] != STORE_PART_NONE);
    fetch_free(f);
    if (!mta)
        return;
    mta->spool->rows.fetch = NULL;
    (void)mta_read_result(mta, result);
    answer_requests(mta, result);
    if (!list_empty(&mta->spool->rows.requests) && start_fetch(mta))
        answer_requests(mta, X4_ENOMEM);
}

/* Starts a fetch even if no rows are missing, because done() must never be called from within
 * mta_request_items(). */
static int start_fetch(struct mta *mta)
{
    struct mta_row_cache *all = &mta->spool->rows;
    struct mta_row_fetch *f;

    if (all->fetch)
        return X4_OK;
    f = malloc(sizeof(*f));
    if (!f)
        return X4_ENOMEM;
    f->fetch = (struct store_fetch){STORE_FETCH_MAIL, read_rows, fetched, f};
    f->mta = mta;
    f->count = f->found = 0;
    f->out_of_memory = false;
    for (struct list *it = all->wanted.next; it != &all->wanted && f->count < MTA_REQUEST_MAX;
         it = it->next)
        add_slot(f, LIST_ITEM(it, struct mta_rows, wanted));
    all->fetch = f;
    store_fetch(mta->store, &f->fetch);
    return X4_OK;
}

int mta_request_items(struct mta *mta, const struct mta_items_wanted *wanted,
                      struct mta_request **out)
{
    struct mta_request *r = calloc(1, sizeof(*r) + wanted->count * sizeof(struct mta_rows *));
    int error = X4_OK;

    assert(wanted->count > 0 && wanted->count <= MTA_REQUEST_MAX);
    if (!r)
        return X4_ENOMEM;
    mta_row_cache_trim(mta, INT64_MIN);
    r->wanted = *wanted;
    r->wanted.ids = NULL;
    list_push_back(&mta->spool->rows.requests, &r->link);
    for (size_t i = 0; i < wanted->count && !error; i++) {
        r->rows[i] = want(mta, wanted->ids[i], wanted->with_content);
        error = r->rows[i] ? X4_OK : X4_ENOMEM;
    }
    if (error || (error = start_fetch(mta))) {
        request_free(r);
        return error;
    }
    r->handle = out;
    if (out)
        *out = r;
    return X4_OK;
}

void mta_requests_free(struct mta *mta)
{
    struct mta_row_fetch *f = mta->spool->rows.fetch;

    LIST_FOR_SAFE(struct mta_request, r, &mta->spool->rows.requests, link)
        request_free(r);
    if (!f)
        return;
    for (size_t i = 0; i < f->count; i++) {
        mta_rows_release(&f->slots[i].rows);
        if (f->parts[i] == STORE_PART_NONE) /* otherwise the reading thread owns it */
            mta_envelope_release(&f->slots[i].envelope);
    }
    f->mta = NULL;
}
