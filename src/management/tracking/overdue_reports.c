/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the messages whose delivery report is overdue, for use in alerts. Counting runs in rounds,
 * each of which is a background search. A round rechecks the messages that were still awaiting a
 * report, and then reads the tracking records added since the last round. The state is saved in a
 * note (a key-value record in the store), so that a report remains overdue after a restart and
 * after the message's tracking records have expired. */
#include "management/tracking/overdue_reports.h"

#include "base/error.h"
#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "connector/common/schedule.h"
#include "management/common/context.h"
#include "management/common/working_time.h"
#include "management/tracking/tracking.h"
#include "mta/core/notes.h"

#include <assert.h>
#include <stdlib.h>

#define TOPIC SLICE_LIT("reports")
#define KEY   SLICE_LIT("awaited")

enum {
    AWAITED_MAX = 1000, /* At this many awaited reports, scanning pauses until some arrive. */
    UNSAVED_RECORDS = 65536,
    ROUND_MS = 30 * 1000,
    POLL_DURATION_MS = 5 * MINUTE_MS, /* time for a poll to fetch a report, and a round to see it */
    FIRST_ROUND_MS = 24 * 3600 * 1000, /* how far back to scan if there is no saved state */
};

struct overdue_watch {
    struct task task;
    int64_t begun_ms;
    /* The saved state, a JSON object with these members:
     *   awaited         {MTS identifier: the time its report became overdue, or 0}
     *   seen            all records up to this number have been read
     *   resume, newest  if resume is not 0, this range of records has also been read
     *   dismissed-ms    reports that were already overdue at this time are ignored
     *   connectors      {MTS identifier: connector DN} for the overdue reports
     *   partners        {connector DN: the time it began to have overdue reports} */
    json_t *kept;
    struct round *round; /* the round in progress, or NULL */
};

struct round {
    struct tracking_search tracking;
    /* working copy of overdue_watch.kept; in a cluster, NULL until it is read from the store */
    json_t *kept;
    json_t *again; /* MTS identifiers from the last round that remain to be rechecked */
    int64_t newest, resume;
    /* The last MTS identifier that this scan selected. It is used to skip the consecutive records
     * of a message with many recipients. */
    struct slice previous;
};

static bool count_message(struct search *s, void *row)
{
    struct round *r = (struct round *)s;
    const struct tracked_row *tracked = row;
    const struct tracked_message *m = tracked->message;
    const char *mts_id = arena_str(&s->batch, tracked->mts_id);
    json_t *awaited = json_object_get(r->kept, "awaited");
    const bool is_dismissed =
        m->overdue_ms && m->overdue_ms <= x4_json_int(r->kept, "dismissed-ms");

    if (m->awaits_report && !is_dismissed)
        json_object_set_new(awaited, mts_id, json_integer(m->overdue_ms));
    else
        json_object_del(awaited, mts_id);
    if (m->overdue_connector && json_object_get(awaited, mts_id))
        json_object_set_new(json_object_get(r->kept, "connectors"), mts_id,
                            json_string(m->overdue_connector));
    return true;
}

static bool take_if_relevant(void *ctx, const struct store_track *t)
{
    struct round *r = ctx;
    struct search *s = ctx;
    const int64_t seen = x4_json_int(r->kept, "seen");
    const bool is_old = seen ? t->number <= seen : t->time_ms < s->now_ms - FIRST_ROUND_MS;

    if (t->number > r->newest)
        r->newest = t->number;
    if (is_old)
        return false;
    if (json_object_size(json_object_get(r->kept, "awaited")) >= AWAITED_MAX) {
        r->resume = t->number + 1;
        return false;
    }
    if (!track_requests_report(t) || slice_eq(t->mts_id, r->previous))
        return search_take(s, t->number, NULL);
    r->previous = search_keep_text(s, t->mts_id);
    return tracking_take(s, t->number, t->mts_id);
}

static int read_note(struct store *reader, json_t **kept)
{
    const int error = mta_note_read(reader, TOPIC, KEY, kept);

    if (!*kept)
        *kept = json_pack("{s:{}, s:i, s:i, s:i}", "awaited", "seen", 0, "resume", 0, "newest", 0);
    json_object_update_missing_new(*kept, json_pack("{s:{}}", "connectors"));
    return error;
}

static int scan(struct search *s, struct store *reader)
{
    struct round *r = (struct round *)s;
    const int error = r->kept ? X4_OK : read_note(reader, &r->kept);
    const int64_t from = s->cursor ? s->cursor : x4_json_int(r->kept, "resume");
    json_t *awaited = json_object_get(r->kept, "awaited");
    bool has_capacity = true;

    if (error)
        return error;
    if (!r->again)
        r->again = json_copy(awaited);
    if (!r->again)
        return X4_ENOMEM;
    r->previous = SLICE_NONE;
    if (json_object_size(r->again) == 0)
        return store_scan_track_before(reader, from ? from : INT64_MAX, take_if_relevant, r);
    while (has_capacity && json_object_size(r->again) > 0) {
        const char *mts_id = json_object_iter_key(json_object_iter(r->again));

        has_capacity = tracking_take(s, 0, slice_str(mts_id));
        /* count_message() adds the message again, unless its tracking records have expired. */
        if (!x4_json_int(awaited, mts_id))
            json_object_del(awaited, mts_id);
        json_object_del(r->again, mts_id);
    }
    s->scan_has_more = true;
    return X4_OK;
}

/* A failed commit is ignored, because the next save writes the complete state again. */
static void save(const struct overdue_watch *w)
{
    mta_note_save(control_mta(w->task.c), TOPIC, KEY, INT64_MAX, json_incref(w->kept));
}

/* A standalone node saves less often, because it needs the saved state only at startup, when
 * rereading some records is harmless. */
static bool is_worth_saving(const struct overdue_watch *w, const json_t *next)
{
    if (w->task.c->cluster_view)
        return !json_equal(w->kept, next);
    return !json_equal(json_object_get(w->kept, "awaited"), json_object_get(next, "awaited")) ||
           x4_json_int(w->kept, "seen") / UNSAVED_RECORDS !=
               x4_json_int(next, "seen") / UNSAVED_RECORDS;
}

static void prune_connectors(json_t *kept)
{
    const json_t *before = json_object_get(kept, "connectors");
    json_t *after = json_object();

    JSON_FOR_MEMBER(mts_id, since, json_object_get(kept, "awaited"))
        json_object_set(after, mts_id, json_object_get(before, mts_id));
    json_object_set_new(kept, "connectors", after);
}

static void update_partners(json_t *kept)
{
    json_t *partners = json_object();

    JSON_FOR_MEMBER(mts_id, since, json_object_get(kept, "awaited")) {
        const char *dn = x4_json_text(json_object_get(kept, "connectors"), mts_id);

        if (dn && json_integer_value(since))
            json_object_set(partners, dn, since);
    }
    json_object_update_existing(partners, json_object_get(kept, "partners"));
    json_object_set_new(kept, "partners", partners);
}

/* After an error, the previous result is kept and the next round reads the same records again. */
static void end_round(void *ctx, int error)
{
    struct overdue_watch *w = ctx;
    const struct round *r = w->round;
    bool needs_saving;

    w->round = NULL;
    if (error)
        return;
    /* Record numbers may restart once all records have expired. */
    if (!x4_json_int(r->kept, "resume")) {
        const bool numbers_restarted = !r->newest || r->newest < x4_json_int(r->kept, "seen");

        json_object_set_new(r->kept, "newest", json_integer(numbers_restarted ? -1 : r->newest));
    }
    json_object_set_new(r->kept, "resume", json_integer(r->resume));
    if (!r->resume)
        json_object_set(r->kept, "seen", json_object_get(r->kept, "newest"));
    prune_connectors(r->kept);
    update_partners(r->kept);
    needs_saving = r->newest && is_worth_saving(w, r->kept);
    json_object_update(w->kept, r->kept);
    if (needs_saving)
        save(w);
}

static void clear_round(struct search *s)
{
    json_decref(((struct round *)s)->kept);
    json_decref(((struct round *)s)->again);
    tracking_clear(s);
}

/* In a cluster, each round reloads the state, because another node may have run the last round. */
static void begin_round(struct control *c, struct overdue_watch *w)
{
    static const struct search_source source = {sizeof(struct round), search_no_fields,
                                                clear_round};
    static const struct search_pass pass = {scan, tracking_load, NULL, count_message};
    struct round *r = tracking_new(c, &source, NULL, NULL);

    assert(!w->round);
    w->begun_ms = mta_wall(c->p.mta);
    w->round = r;
    if (!r)
        return;
    r->tracking.search.pass = &pass;
    r->kept = c->cluster_view ? NULL : json_deep_copy(w->kept);
    search_run(&r->tracking.search, end_round, w);
}

/* Returns the first time from wall_ms on that a schedule attribute of the connector allows. */
static int64_t next_opening(const struct conf_object *connector, const char *name, int64_t wall_ms)
{
    struct schedule_cache times = {.open = false};
    struct conf_week week;

    if (conf_schedule(connector, name, &week) != CONF_TIMES)
        return wall_ms;
    /* The first step may end early, at a change to or from daylight saving time. */
    for (int step = 0; step < 2 && !schedule_is_open(&times, &week, wall_ms); step++)
        wall_ms = times.until;
    return wall_ms;
}

static bool polls_for_mail(const struct conf_object *connector)
{
    struct conf_week week;

    return conf_attribute_find(connector->class_, "collect") &&
           conf_schedule(connector, "collect", &week) != CONF_NEVER;
}

/* Returns when a report that was due at due_ms raises an alert. The report may be waiting at the
 * partner for the next planned connection, which is either the partner's or our own poll. */
static int64_t alert_time(const struct mta *mta, const char *dn, int64_t due_ms)
{
    const struct conf_object *connector = directory_find(mta_directory(mta), dn);
    const struct mta_queue *queue = connector ? mta_find_queue(mta, dn) : NULL;
    int64_t poll_ms;

    if (!queue || conf_aftn_is_air_traffic(connector->json))
        return due_ms;
    if (mta_queue_activation(queue) == MTA_WHEN_CALLED) {
        const struct working_days days =
            control_working_days(mta_directory(mta), mta_server(mta), connector);

        return working_days_deadline(days, due_ms,
                                     conf_int(connector, "collect-alarm") * MINUTE_MS);
    }
    if (!polls_for_mail(connector))
        return due_ms;
    poll_ms = due_ms + conf_int(connector, "collect-interval") * SECOND_MS;
    poll_ms = next_opening(connector, "schedule", poll_ms);
    return next_opening(connector, "collect", poll_ms) + POLL_DURATION_MS;
}

/* Returns when the most recent of the partners began to have overdue reports. */
static int64_t newest_partner_time(const struct overdue_watch *w, json_t *partners)
{
    int64_t newest_ms = 0;

    JSON_FOR_MEMBER(dn, unused, partners) {
        const int64_t due_ms = x4_json_int(json_object_get(w->kept, "partners"), dn);
        const int64_t alert_ms = alert_time(control_mta(w->task.c), dn, due_ms);

        if (alert_ms > newest_ms)
            newest_ms = alert_ms;
    }
    return newest_ms;
}

struct overdue_reports overdue_reports(struct overdue_watch *w)
{
    struct overdue_reports result = {.count = 0};
    json_t *partners = json_object();

    if (!w->round && llabs(mta_wall(control_mta(w->task.c)) - w->begun_ms) >= ROUND_MS)
        begin_round(w->task.c, w);
    JSON_FOR_MEMBER(mts_id, since, json_object_get(w->kept, "awaited")) {
        const int64_t since_ms = json_integer_value(since);
        const char *dn = x4_json_text_or(json_object_get(w->kept, "connectors"), mts_id, "unknown");
        int64_t alert_ms;

        if (!since_ms)
            continue;
        alert_ms = alert_time(control_mta(w->task.c), dn, since_ms);
        if (alert_ms > since_ms && mta_wall(control_mta(w->task.c)) < alert_ms)
            continue;
        json_object_set_new(partners, dn, json_true());
        if (result.count == 0 || since_ms < result.since_ms) {
            result.since_ms = since_ms;
            result.oldest = mts_id;
            result.connector = dn;
        }
        result.count++;
    }
    result.partners = json_object_size(partners);
    result.newest_partner_ms = newest_partner_time(w, partners);
    json_decref(partners);
    return result;
}

void overdue_reports_dismiss(struct overdue_watch *w)
{
    json_t *awaited = json_object_get(w->kept, "awaited");
    json_t *since;
    const char *mts_id;
    void *next;

    task_free(w->round); /* A running round would restore the dismissed reports. */
    w->round = NULL;
    json_object_foreach_safe(awaited, next, mts_id, since)
    {
        if (json_integer_value(since))
            json_object_del(awaited, mts_id);
    }
    update_partners(w->kept);
    json_object_set_new(w->kept, "dismissed-ms", json_integer(w->begun_ms));
    w->begun_ms = mta_wall(control_mta(w->task.c));
    save(w);
}

static void clear_watch(void *ctx)
{
    struct overdue_watch *w = ctx;

    task_free(w->round);
    json_decref(w->kept);
}

struct overdue_watch *overdue_watch_new(struct control *c)
{
    struct overdue_watch *w = task_new(c, NULL, sizeof(*w), clear_watch);

    if (w)
        read_note(control_store(c), &w->kept);
    return w;
}
