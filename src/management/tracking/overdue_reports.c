/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages whose delivery report is overdue, for the list of what needs attention. It
 * does so in rounds, each of which is a search in the background. A round looks again at the
 * messages that still awaited a report, and then at the tracking records that are new since the
 * last round. */
#include "management/tracking/overdue_reports.h"

#include "base/error.h"
#include "management/common/context.h"
#include "management/tracking/tracking.h"

#include <assert.h>
#include <stdlib.h>

enum {
    AWAITED_MOST = 1000, /* Further ones are found only by an operator's search. */
    ROUND_MS = 30 * 1000,
    WATCHED_MS = 24 * 3600 * 1000,
};

struct overdue_watch {
    struct task task;
    struct overdue_reports result;
    int64_t begun_ms;
    json_t *awaited;     /* MTS identifiers as keys */
    int64_t seen;        /* the newest record of the last round */
    struct round *round; /* NULL: none runs */
};

struct round {
    struct tracking_search tracking;
    json_t *again;   /* identifiers from the last round that are still to be read again */
    json_t *awaited; /* identifiers for the next round */
    int64_t seen, newest;
    /* The message that this scan took last. One with many recipients has several records in a
     * row. */
    struct slice previous;
    struct overdue_reports counted;
};

static bool count_message(struct search *s, void *row)
{
    struct round *r = (struct round *)s;
    const struct tracked_row *tracked = row;
    const struct tracked_message *m = tracked->message;
    const char *mts_id = arena_str(&s->batch, tracked->mts_id);

    if (!mts_id || !m->awaits_report || json_object_get(r->awaited, mts_id) ||
        x4_json_int(m->json, "time-ms") < s->now_ms - WATCHED_MS)
        return true;
    json_object_set_new(r->awaited, mts_id, json_true());
    if (m->overdue_ms && (r->counted.count++ == 0 || m->overdue_ms < r->counted.since_ms))
        r->counted.since_ms = m->overdue_ms;
    return json_object_size(r->awaited) < AWAITED_MOST;
}

static bool take_if_relevant(void *ctx, const struct store_track *t)
{
    struct round *r = ctx;
    struct search *s = ctx;

    if (t->number > r->newest)
        r->newest = t->number;
    if (t->number <= r->seen || t->time_ms < s->now_ms - WATCHED_MS ||
        json_object_size(r->awaited) >= AWAITED_MOST)
        return false;
    if (!track_requests_report(t) || slice_eq(t->mts_id, r->previous))
        return search_take(s, t->number, NULL);
    r->previous = search_keep_text(s, t->mts_id);
    return tracking_take(s, t->number, t->mts_id);
}

static int scan(struct search *s, struct store *reader)
{
    struct round *r = (struct round *)s;
    const char *mts_id;

    r->previous = SLICE_NONE;
    if (json_object_size(r->again) == 0)
        return store_scan_track_before(reader, s->cursor ? s->cursor : INT64_MAX, take_if_relevant,
                                       r);
    for (bool goes_on = true;
         goes_on && (mts_id = json_object_iter_key(json_object_iter(r->again)));) {
        goes_on = tracking_take(s, 0, slice_str(mts_id));
        json_object_del(r->again, mts_id);
    }
    s->scan_goes_on = true;
    return X4_OK;
}

/* After an error the last result stands, and the next round goes over the same records. */
static void end_round(void *ctx, int error)
{
    struct overdue_watch *w = ctx;

    if (!error) {
        w->result = w->round->counted;
        w->seen = w->round->newest;
        json_decref(w->awaited);
        w->awaited = json_incref(w->round->awaited);
    }
    w->round = NULL;
}

static void begin_round(struct control *c, struct overdue_watch *w)
{
    static const struct search_source source = {sizeof(struct round), search_no_fields,
                                                tracking_clear};
    static const struct search_pass pass = {scan, tracking_load, NULL, count_message};
    struct round *r = tracking_new(c, &source, NULL, NULL);

    assert(!w->round);
    w->begun_ms = mta_wall(c->p.mta);
    w->round = r;
    if (!r)
        return;
    r->tracking.search.pass = &pass;
    r->again = task_keep(r, w->awaited ? json_copy(w->awaited) : json_object());
    r->awaited = task_keep(r, json_object());
    r->seen = r->newest = w->seen;
    search_check(&r->tracking.search, r->again && r->awaited ? X4_OK : X4_ENOMEM);
    search_run(&r->tracking.search, end_round, w);
}

static void clear_watch(void *ctx)
{
    struct overdue_watch *w = ctx;

    task_free(w->round);
    json_decref(w->awaited);
}

struct overdue_reports overdue_reports(struct control *c)
{
    if (!c->reports)
        c->reports = task_new(c, NULL, sizeof(*c->reports), clear_watch);
    if (!c->reports)
        return (struct overdue_reports){.count = 0};
    if (!c->reports->round && llabs(mta_wall(c->p.mta) - c->reports->begun_ms) >= ROUND_MS)
        begin_round(c, c->reports);
    return c->reports->result;
}
