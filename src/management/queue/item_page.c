/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/queue with one page of items. The search ranks all matching items by the wanted
 * order. Then the reading thread describes the envelopes of the page, and the event loop adds what
 * each item waits for. A cursor is the sort key and the id of the last row. */
#include "api/spec/rights.h"
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/object/object.h"
#include "management/queue/item_search.h"
#include "management/queue/queue.h"
#include "management/search/heading.h"
#include "management/search/ranking.h"
#include "management/search/selection.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#define SORTS "number|priority|age|size|expires"
enum sort { BY_NUMBER, BY_PRIORITY, BY_AGE, BY_SIZE, BY_EXPIRY };

/* The cost of printing one row on the event loop, in the search's units of work. Counting it keeps
 * each turn of the loop at a few milliseconds. */
enum { WORK_OF_COLUMNS = 100 };

/* Mail may pass through a busy queue faster than a page can be built. */
enum { REPETITIONS_MAX = 3 };

struct described {
    const struct rank *rank;
    struct store_item item;
    json_t *envelope; /* NULL: it is damaged */
};

struct page {
    struct queue_search queue;
    enum sort sort;
    bool reversed;
    int64_t after;
    size_t total;
    int repetitions;
    struct rank from;
    struct ranking ranking;
    struct described described[SEARCH_BATCH_WORK / WORK_OF_COLUMNS + 1]; /* in this portion */
    size_t count;
};

static struct page *page_of(void *s)
{
    return s;
}

/* ---- ranking --------------------------------------------------------------------------------- */

static int64_t key_of(enum sort sort, const struct queue_row *row)
{
    enum { TIME_BITS = 48 };

    switch (sort) {
    case BY_PRIORITY: return ((int64_t)row->rank << TIME_BITS) + row->arrival_ms;
    case BY_AGE: return row->arrival_ms;
    case BY_SIZE: return -row->content_len;
    case BY_EXPIRY: return row->expires_ms;
    default: return row->id;
    }
}

static void rank(struct queue_search *q, const struct queue_row *row)
{
    struct page *p = page_of(q);
    const int64_t key = key_of(p->sort, row);

    if (row->id <= p->after)
        return;
    p->total++;
    ranking_add(&p->ranking, &(struct ranked){{.key = p->reversed ? -key : key, .id = row->id}});
}

static json_t *cursor_json(const struct rank *rank)
{
    return json_sprintf("%" PRId64 "_%" PRId64, rank->key, rank->id);
}

/* ---- showing --------------------------------------------------------------------------------- */

static bool describe(struct search *s, void *row, const struct store_row *stored)
{
    struct page *p = page_of(s);
    struct described *d = &p->described[p->count];
    int error = stored->error;

    assert(p->count < sizeof(p->described) / sizeof(*p->described));
    *d = (struct described){row, stored->item};
    d->item.queue = search_keep_text(s, stored->item.queue);
    d->item.recipients = search_keep_text(s, stored->item.recipients);
    d->item.reason = search_keep_text(s, stored->item.reason);
    p->count++;
    if (!error)
        error = control_object_describe(&stored->object, s->now_ms, &d->envelope);
    if (!error)
        error = control_raise_label(d->envelope, x4_json_int(d->envelope, "security-label-rank"),
                                    heading_labels(s, stored));
    if (error == X4_EDAMAGED)
        search_note_damage(s, stored->item.object_id, "the envelope cannot be displayed");
    else if (error != X4_EMISSING)
        search_check(s, error);
    s->work += WORK_OF_COLUMNS;
    /* The event loop prints these rows, so the portion must stay short even with a database. */
    return search_skip(s) && s->work < SEARCH_BATCH_WORK;
}

static void forget_described(struct page *p)
{
    while (p->count)
        json_decref(p->described[--p->count].envelope);
}

/* Skips items that have left the queue since they were ranked. */
static void print_described(struct search *s)
{
    struct page *p = page_of(s);

    for (const struct described *d = p->described; d < p->described + p->count; d++) {
        const struct mta_item *item = mta_find_item(control_mta(s->task.c), d->item.id);
        json_t *row = item ? control_item_json(s->task.c, item, &d->item, d->envelope) : NULL;

        if (row && s->task.c->cluster_view) /* Pages of all nodes are merged by this. */
            json_object_set_new(row, "cursor", cursor_json(d->rank));
        if (item)
            search_print(s, row);
    }
    forget_described(p);
}

/* An item is replaced by one with a new number when it is converted, rerouted or bounced. If that
 * has happened to all items since they were ranked, the page must not show an empty queue. */
static const struct search_pass *repeat_if_all_have_left(struct search *s)
{
    struct page *p = page_of(s);

    if (s->task.any || p->repetitions++ == REPETITIONS_MAX)
        return NULL;
    p->total = p->ranking.count = 0;
    p->ranking.has_more = false;
    return queue_search_rewind(&p->queue);
}

static const struct search_pass *begin_page_output(struct queue_search *q)
{
    static const struct search_pass showing = {NULL, search_load_stored, .collect = print_described,
                                               .next = repeat_if_all_have_left};

    q->search.stored.part = STORE_PART_HEAD;
    q->search.offer_stored = describe;
    q->search.array = ranking_finish(&page_of(q)->ranking);
    return page_of(q)->ranking.count ? &showing : NULL;
}

static json_t *end_page(struct search *s)
{
    const struct page *p = page_of(s);
    const struct ranking *r = &p->ranking;
    json_t *counts = json_object();

    for (enum mta_place place = MTA_PLACE_READY; place <= MTA_PLACE_TAKEN; place++)
        json_object_set_new(counts, control_place_name(place),
                            json_integer((json_int_t)p->queue.by_place[place]));
    return json_pack("{s:I, s:o, s:o}", "total", (json_int_t)p->total, "counts", counts, "next",
                     r->has_more ? cursor_json(&r->best[r->limit - 1].rank) : json_null());
}

/* ---- the request ----------------------------------------------------------------------------- */

static bool read_cursor(struct page *p, const char *text)
{
    char *end;

    p->from.key = strtoll(text, &end, 10);
    if (*end != '_')
        return false;
    p->from.id = strtoll(end + 1, &end, 10);
    p->from.id += p->from.id < INT64_MAX; /* The page begins after that row. */
    p->ranking.from = &p->from;
    return *end == '\0';
}

/* False after an error reply. */
static bool read_sort_and_cursor(struct page *p, const struct admin_query *query,
                                 struct admin_reply *reply)
{
    const char *cursor = admin_query_text(query, "cursor");
    const int sort = search_read_sort(admin_query_text(query, "sort"), SORTS, &p->reversed, reply);

    if (sort < 0)
        return false;
    p->sort = (enum sort)sort;
    if (!cursor || read_cursor(p, cursor))
        return true;
    admin_reply_error(reply, X4_EINVAL, "cursor: must be the 'next' value of an earlier response");
    return false;
}

static void clear(struct search *s)
{
    forget_described(page_of(s));
    queue_search_clear(s);
}

static void answer_check(void *ctx, int error)
{
    struct search *s = ctx;

    if (error)
        control_reply_read_error(s->task.reply, error);
    else if (!selection_refuse(s, s->task.reply))
        admin_reply_json(s->task.reply, json_pack("{s:[]}", "items"));
}

/* Lists nothing, but refuses a filter as a command would. The nodes of a cluster are asked this
 * before any of them begins the command (api/forwarding/rounds.h). */
static void check_selection(struct page *p)
{
    struct search *s = (struct search *)p;

    p->queue.next = NULL;
    selection_begin(s);
    if (s->selection) {
        search_run(s, answer_check, s);
        return;
    }
    answer_check(s, s->error);
    task_free(s);
}

void control_queue(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct page), queue_fields, clear};
    const struct admin_queue_filter filter = control_queue_filter(query);
    const size_t limit = (size_t)admin_query_int(query, "limit", ADMIN_PAGE_ROWS);
    struct page *p = queue_search_new(ctx, &source, &filter, reply);
    struct search *s = (struct search *)p;

    if (!p)
        return;
    p->queue.found = rank;
    if (!(admin_reply_rights(reply) & API_GATEWAY)) /* A gateway needs only the total. */
        p->queue.next = begin_page_output;
    p->after = admin_query_int(query, "after", 0);
    s->rest = end_page;
    search_check(s, ranking_init(&p->ranking, limit, &s->task.arena));
    if (!read_sort_and_cursor(p, query, reply))
        task_free(s);
    else if (admin_query_flag(query, "check-only"))
        check_selection(p);
    else
        search_answer(s);
}
