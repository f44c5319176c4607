/* SPDX-License-Identifier: Apache-2.0 */
#include "management/queue/statistics.h"

#include "base/units.h"
#include "management/queue/queue.h"

#include <stdlib.h>

enum {
    FEW_ITEMS = 2048,
    STEPS_AT_ONCE = 32, /* of mta_item_scan_step(): about as many items, */
    PACE_MS = 80,       /* this often */
    LAST_PART = 10,     /* an item in the last tenth of its lifetime is expiring */
};

struct census {
    struct mta *mta;
    struct io_timer *timer;
    struct mta_item_scan scan;
    bool is_scanning;
    int64_t began_ms, ended_ms;
    int64_t held_ms; /* age from which a held item counts; 0: none */
    struct mta_census total;
};

static const char *const limits[MTA_RANKS] = {"late-urgent", "late-normal", "late-non-urgent"};

static int64_t earlier(int64_t a, int64_t b)
{
    return a && (!b || a < b) ? a : b;
}

static void read_limits(const struct census *c, struct mta_queue *q)
{
    const struct conf_object *connector = directory_find(mta_directory(c->mta), q->dn);

    for (int rank = 0; connector && rank < MTA_RANKS; rank++)
        q->counting.late_ms[rank] = conf_int(connector, limits[rank]) * MINUTE_MS;
    q->counting.has_limits = true;
}

static void count_item(void *ctx, const struct mta_item *item)
{
    const struct census *c = ctx;
    const int64_t age = c->began_ms - item->arrival_ms;
    struct mta_census *n;

    if (!item->queue || *item->queue->dn != '/')
        return; /* deferred, or in quarantine */
    n = &item->queue->counting;
    if (!n->has_limits)
        read_limits(c, item->queue);
    if (item->expires_ms - c->began_ms < (item->expires_ms - item->arrival_ms) / LAST_PART) {
        n->expiring++;
        if (item->expires_ms > n->expiring_by_ms)
            n->expiring_by_ms = item->expires_ms;
    }
    if (item->place == MTA_PLACE_HELD) {
        n->held_long += c->held_ms && age > c->held_ms;
        return;
    }
    n->rank[item->rank].count++;
    n->rank[item->rank].late += n->late_ms[item->rank] && age > n->late_ms[item->rank];
    n->rank[item->rank].oldest_ms = earlier(n->rank[item->rank].oldest_ms, item->arrival_ms);
}

static void stop_scan(struct census *c)
{
    c->is_scanning = false;
    mta_io(c->mta)->ops->timer_set(c->timer, -1);
}

static void begin(struct census *c)
{
    stop_scan(c);
    c->began_ms = mta_wall(c->mta);
    c->held_ms = conf_int(mta_server(c->mta), "held-alarm") * MINUTE_MS;
    for (struct mta_queue *q = mta_next_queue(c->mta, NULL); q; q = mta_next_queue(c->mta, q))
        q->counting = (struct mta_census){.has_limits = false};
}

static void publish(struct census *c)
{
    struct mta_census *total = &c->total;

    stop_scan(c);
    *total = (struct mta_census){.has_limits = false};
    for (struct mta_queue *q = mta_next_queue(c->mta, NULL); q; q = mta_next_queue(c->mta, q)) {
        q->census = q->counting;
        total->held_long += q->census.held_long;
        total->expiring += q->census.expiring;
        for (int i = 0; i < MTA_RANKS; i++) {
            total->rank[i].count += q->census.rank[i].count;
            total->rank[i].late += q->census.rank[i].late;
            total->rank[i].oldest_ms =
                earlier(total->rank[i].oldest_ms, q->census.rank[i].oldest_ms);
        }
    }
    c->ended_ms = mta_wall(c->mta);
}

static void count_list(struct census *c, const struct list *items)
{
    LIST_EACH(it, items)
    {
        count_item(c, LIST_ITEM(it, struct mta_item, in_place));
    }
}

/* By the lists, because the table that a walk walks stays large after a backlog. */
static void count_at_once(struct census *c)
{
    begin(c);
    for (struct mta_queue *q = mta_next_queue(c->mta, NULL); q; q = mta_next_queue(c->mta, q)) {
        for (int rank = 0; rank < MTA_RANKS; rank++)
            count_list(c, &q->ready[rank]);
        count_list(c, &q->waiting);
        count_list(c, &q->held);
        count_list(c, &q->taken);
    }
    publish(c);
}

static void begin_scan(struct census *c)
{
    begin(c);
    c->scan = (struct mta_item_scan){.each = count_item, .ctx = c};
    c->is_scanning = true;
    mta_io(c->mta)->ops->timer_set(c->timer, 0);
}

static void count_portion(void *ctx)
{
    struct census *c = ctx;
    bool more = true;

    for (int i = 0; i < STEPS_AT_ONCE && more; i++)
        more = mta_item_scan_step(c->mta, &c->scan);
    if (more)
        mta_io(c->mta)->ops->timer_set(c->timer, PACE_MS);
    else
        publish(c);
}

void queue_statistics_refresh(struct census *c)
{
    if (mta_item_count(c->mta) <= FEW_ITEMS)
        count_at_once(c);
    else if (!c->is_scanning)
        begin_scan(c);
}

int64_t queue_statistics_time(const struct census *c)
{
    return c->ended_ms;
}

const struct mta_census *queue_statistics_total(const struct census *c)
{
    return &c->total;
}

json_t *queue_statistics_json(const struct mta_census *n)
{
    json_t *out = json_object();

    for (int i = 0; i < MTA_RANKS; i++)
        json_object_set_new(
            out, control_rank_name((enum mta_rank)i),
            json_pack("{s:I, s:I, s:o*}", "count", (json_int_t)n->rank[i].count, "late",
                      (json_int_t)n->rank[i].late, "oldest-ms",
                      n->rank[i].count ? json_integer(n->rank[i].oldest_ms) : NULL));
    return out;
}

struct census *queue_statistics_new(struct mta *mta)
{
    struct census *c = calloc(1, sizeof(*c));
    struct io *io = mta_io(mta);

    if (!c)
        return NULL;
    c->mta = mta;
    c->timer = io->ops->timer_new(io, count_portion, c);
    if (c->timer)
        return c;
    free(c);
    return NULL;
}

void queue_statistics_free(struct census **handle)
{
    struct census *c = *handle;

    *handle = NULL;
    if (!c)
        return;
    mta_io(c->mta)->ops->timer_free(&c->timer);
    free(c);
}
