/* SPDX-License-Identifier: Apache-2.0 */
/* A page of the queue. The cursor is the sort key and the id of the last row, so items that come or
 * go between two pages do not shift the others. */
#include "control/queue.h"

#include "base/error.h"
#include "control/filter.h"
#include "control/roster.h"

#include <inttypes.h>
#include <stdlib.h>

#define SORTS "number|priority|age|size|expires"
enum sort { BY_NUMBER, BY_PRIORITY, BY_AGE, BY_SIZE, BY_EXPIRY };

struct position {
    int64_t key, id;
};

struct listing {
    struct control_search search;
    struct admin_reply *reply;
    enum sort sort;
    bool reversed;
    int64_t after;
    struct position cursor, worst; /* rows lie between these */
    size_t total, remaining;       /* matches; those behind the cursor */
    size_t limit, count, printed;
    bool searched, fetching, any;
    struct position best[]; /* twice the limit, so that sorting is rare */
};

static int64_t key_of(enum sort sort, const struct mta_item *item)
{
    enum { TIME_BITS = 48 };

    switch (sort) {
    case BY_PRIORITY: return ((int64_t)item->rank << TIME_BITS) + item->arrival_ms;
    case BY_AGE: return item->arrival_ms;
    case BY_SIZE: return -(int64_t)item->content_len;
    case BY_EXPIRY: return item->expires_ms;
    default: return item->id;
    }
}

static int compare_positions(const void *first, const void *second)
{
    const struct position *a = first, *b = second;

    return a->key != b->key ? (a->key > b->key) - (a->key < b->key)
                            : (a->id > b->id) - (a->id < b->id);
}

static void keep_best(struct listing *l)
{
    qsort(l->best, l->count, sizeof(l->best[0]), compare_positions);
    if (l->count < l->limit)
        return;
    l->count = l->limit;
    l->worst = l->best[l->count - 1];
}

static void consider(void *ctx, const struct mta_item *item)
{
    struct listing *l = ctx;
    const int64_t key = key_of(l->sort, item);
    const struct position position = {l->reversed ? -key : key, item->id};

    if (item->id <= l->after)
        return;
    l->total++;
    if (compare_positions(&position, &l->cursor) <= 0)
        return;
    l->remaining++;
    if (compare_positions(&position, &l->worst) > 0)
        return;
    l->best[l->count++] = position;
    if (l->count == 2 * l->limit)
        keep_best(l);
}

static void search_on(struct listing *l, struct buf *out)
{
    switch (control_search_step(&l->search, control_resume, l->reply)) {
    case CONTROL_GOES_ON: buf_u8(out, ' '); break;
    case CONTROL_WAITS: break;
    case CONTROL_NO_MEMORY: out->error = X4_ENOMEM; break;
    case CONTROL_NO_STORE: out->error = X4_EBUSY; break;
    case CONTROL_DONE:
        l->searched = true;
        keep_best(l);
        buf_text(out, "{\"items\":[");
        break;
    }
}

static void print_end(const struct listing *l, struct buf *out)
{
    buf_printf(out, "],\"total\":%zu,\"counts\":", l->total);
    for (enum mta_place place = MTA_PLACE_READY; place <= MTA_PLACE_TAKEN; place++)
        buf_printf(out, "%c\"%s\":%zu", place == MTA_PLACE_READY ? '{' : ',',
                   control_place_name(place), l->search.by_place[place]);
    if (l->remaining > l->count)
        buf_printf(out, "},\"next\":\"%" PRId64 "_%" PRId64 "\"}", l->worst.key, l->worst.id);
    else
        buf_text(out, "},\"next\":null}");
}

/* Skips items that have left the queue since the search. */
static bool list_on(void *ctx, struct buf *out)
{
    struct listing *l = ctx;
    struct control *c = l->search.c;
    struct store_prefetch batch = {.done = control_resume, .ctx = l->reply};
    int64_t ids[STORE_PORTION_MAX] = {0};
    size_t count = 0;

    if (!l->searched) {
        search_on(l, out);
        return true;
    }
    for (; count < control_portion(c, l->count - l->printed); count++)
        ids[count] = l->best[l->printed + count].id;
    l->fetching = !l->fetching && control_prefetch(c, &batch, ids, count);
    if (l->fetching)
        return true;
    c->envelopes = 0;
    store_begin_portion(control_store(c), ids, count);
    for (size_t i = 0; i < count && c->envelopes < CONTROL_PORTION; i++, l->printed++) {
        const struct mta_item *item = mta_find_item(control_mta(c), ids[i]);
        json_t *row = item ? control_item_json(c, item) : NULL;

        if (item && !row && !control_store_answers(c))
            out->error = X4_EBUSY;
        if (row && c->roster) /* the pages of all nodes are merged by it */
            json_object_set_new(
                row, "cursor",
                json_sprintf("%" PRId64 "_%" PRId64, l->best[l->printed].key, item->id));
        if (row)
            control_print(row, &l->any, out);
    }
    store_end_portion(control_store(c));
    if (l->printed < l->count)
        buf_u8(out, ' ');
    else
        print_end(l, out);
    return l->printed < l->count;
}

static void list_done(void *ctx)
{
    struct listing *l = ctx;

    control_search_end(&l->search);
    free(l);
}

static bool read_cursor(const char *text, struct position *out)
{
    char *end;

    out->key = strtoll(text, &end, 10);
    if (*end != '_')
        return false;
    out->id = strtoll(end + 1, &end, 10);
    return *end == '\0';
}

/* False after an error reply. */
static bool take_order(struct listing *l, const struct admin_queue_filter *filter)
{
    const int sort = control_read_sort(filter->sort, SORTS, &l->reversed, l->reply);

    if (sort < 0)
        return false;
    l->sort = (enum sort)sort;
    if (!filter->cursor || read_cursor(filter->cursor, &l->cursor))
        return true;
    admin_reply_error(l->reply, X4_EINVAL, "cursor: must be the member next of an earlier answer");
    return false;
}

void control_queue(void *ctx, const struct admin_queue_filter *filter, struct admin_reply *reply)
{
    struct listing *l = malloc(sizeof(*l) + 2 * sizeof(l->best[0]) * filter->limit);
    const struct admin_pieces pieces = {"application/json", list_on, list_done, l};

    if (!l) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *l = (struct listing){.search = {ctx, consider, l},
                          .reply = reply,
                          .after = filter->after,
                          .cursor = {INT64_MIN, 0},
                          .worst = {INT64_MAX, INT64_MAX},
                          .limit = filter->limit};
    if (control_search_begin(&l->search, filter, reply) && take_order(l, filter))
        admin_reply_pieces(reply, &pieces);
    else
        list_done(l);
}
