/* SPDX-License-Identifier: Apache-2.0 */
/* A round looks again at the messages that awaited a report, then at the tracking records that are
 * new since the last round. */
#include "control/overdue.h"

#include "control/internal.h"
#include "control/roster.h"
#include "control/track_message.h"

#include <stdlib.h>

enum {
    AWAITED_MOST = 1000, /* further ones are found only by a search */
    ROUND_MS = 30 * 1000,
    PAUSE_MS = 20, /* between portions: a round takes a twentieth of the time at most */
    WATCHED_MS = 24 * 3600 * 1000,
};

struct report_watch {
    struct control *c;
    struct io_timer *timer;
    struct control_overdue result, counting;
    int64_t begun_ms;
    json_t *awaited; /* MTS identifiers as keys */
    json_t *again;   /* those of the last round that are still to be read; NULL: no round runs */
    int64_t seen, newest, before; /* records */
    struct track_message message; /* being read */
    char *previous; /* read before it: many recipients make several records in a row */
    int work;
    bool at_end;
    bool has_gaps; /* the database was away, so the next round reads all again */
};

static bool look_at(void *ctx, const struct store_track *t)
{
    struct report_watch *w = ctx;

    if (t->number > w->newest)
        w->newest = t->number;
    if (t->number <= w->seen || t->time_ms < w->begun_ms - WATCHED_MS ||
        json_object_size(w->awaited) == AWAITED_MOST)
        return false;
    w->before = t->number;
    if (track_requests_report(t) && !slice_eq(t->mts_id, slice_str(w->previous)))
        track_message_begin(&w->message, w->c, t->mts_id);
    w->at_end = !w->message.c && ++w->work < TRACK_PORTION; /* unless another record follows */
    return w->at_end;
}

static void find_next(struct report_watch *w)
{
    const char *mts_id = json_object_iter_key(json_object_iter(w->again));

    if (mts_id) {
        track_message_begin(&w->message, w->c, slice_str(mts_id));
        json_object_del(w->again, mts_id);
    } else {
        w->at_end = true;
        (void)store_scan_track_before(control_store(w->c), w->before, look_at, w);
    }
}

static void count_message(struct report_watch *w)
{
    struct track_message *m = &w->message;
    const int64_t submitted_ms = json_integer_value(json_object_get(m->json, "time-ms"));

    if (m->awaits_report && submitted_ms >= w->begun_ms - WATCHED_MS &&
        !json_object_get(w->awaited, m->mts_id)) {
        json_object_set_new(w->awaited, m->mts_id, json_true());
        if (m->overdue_ms && (w->counting.count++ == 0 || m->overdue_ms < w->counting.since_ms))
            w->counting.since_ms = m->overdue_ms;
    }
    free(w->previous);
    w->previous = m->mts_id;
    m->mts_id = NULL;
    track_message_end(m);
}

static void read_portion(void *ctx)
{
    struct report_watch *w = ctx;

    if (!w->c->admin)
        return; /* the MTA stops */
    for (w->work = 0; w->work < TRACK_PORTION && !w->at_end;) {
        if (!w->message.c)
            find_next(w);
        else if (track_message_read(&w->message, &w->work))
            count_message(w);
    }
    w->has_gaps |= !control_store_answers(w->c);
    if (!w->at_end) {
        mta_io(w->c->p.mta)->ops->timer_set(w->timer, PAUSE_MS);
        return;
    }
    if (!w->has_gaps)
        w->result = w->counting;
    w->seen = w->has_gaps ? 0 : w->newest;
    json_decref(w->again);
    w->again = NULL;
}

static void begin_round(struct report_watch *w)
{
    w->begun_ms = mta_wall(w->c->p.mta);
    w->again = w->awaited ? w->awaited : json_object();
    w->awaited = json_object();
    w->counting = (struct control_overdue){.count = 0};
    w->before = INT64_MAX;
    free(w->previous); /* reading it may have failed */
    w->previous = NULL;
    w->at_end = w->has_gaps = false;
    mta_io(w->c->p.mta)->ops->timer_set(w->timer, 0);
}

static struct report_watch *new_watch(struct control *c)
{
    struct report_watch *w = calloc(1, sizeof(*w));
    struct io *io = mta_io(c->p.mta);

    if (!w)
        return NULL;
    w->c = c;
    w->timer = io->ops->timer_new(io, read_portion, w);
    if (w->timer)
        return w;
    free(w);
    return NULL;
}

struct control_overdue control_overdue(struct control *c)
{
    if (!c->reports)
        c->reports = new_watch(c);
    if (!c->reports)
        return (struct control_overdue){.count = 0};
    if (!c->reports->again && llabs(mta_wall(c->p.mta) - c->reports->begun_ms) >= ROUND_MS)
        begin_round(c->reports);
    return c->reports->result;
}

void control_overdue_free(struct control *c)
{
    struct report_watch *w = c->reports;

    c->reports = NULL;
    if (!w)
        return;
    mta_io(c->p.mta)->ops->timer_free(&w->timer);
    track_message_end(&w->message);
    json_decref(w->awaited);
    json_decref(w->again);
    free(w->previous);
    free(w);
}
