/* SPDX-License-Identifier: Apache-2.0 */
/* The alert for a partner that sends no mail. For each connector with silence-alarm, a note (a
 * small value in the store) records when the silence began. Any node that has received mail more
 * recently updates the note. The note's key remains the same if the connector is renamed. The flow
 * records cannot be used for this, because they count a connection without mail as a success. */
#include "base/duration.h"
#include "conf/directory/former_names.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/common/working_time.h"
#include "mta/core/clock.h"
#include "mta/core/notes.h"

#define TOPIC "silence"

enum { TICK_MS = 10 * SECOND_MS };

struct silence_watch {
    struct task task;
    struct mta *mta;
    json_t *notes; /* NULL until the notes have been read from the store */
    struct mta_notes fetch;
};

/* Returns the key of the note, or NULL if the queue's connector has no alarm. */
static const char *note_key(const struct mta *mta, const struct mta_queue *q)
{
    const struct directory *d = mta_directory(mta);
    const struct conf_object *own = directory_find(d, q->dn);
    const struct conf_object *connector = own ? own : directory_successor(d, q->dn);

    if (!connector || !conf_int(connector, "silence-alarm"))
        return NULL;
    return directory_lasting_name(d, connector->dn);
}

static bool is_paused_or_disabled(const struct mta_queue *q)
{
    struct connector_figures connector;

    if (!connector_figures(q, &connector))
        return false;
    return connector.paused || !connector.enabled;
}

/* Returns when the partner's silence began. Time before silence-alarm was set does not count, and
 * neither does time while the connector is paused or disabled. */
static int64_t silent_since(const struct mta *mta, const struct mta_queue *q, const json_t *note)
{
    const int64_t noted_ms = x4_json_int(note, "since-ms");
    const int64_t latest_ms = q->traffic.received_ms > noted_ms ? q->traffic.received_ms : noted_ms;

    if (!noted_ms || is_paused_or_disabled(q))
        return mta_wall(mta);
    return mta_clock_is_far_ahead(mta, latest_ms) ? mta_clock_steady_since(mta) : latest_ms;
}

static bool may_save(const struct silence_watch *w)
{
    return !control_commits_wait(w->task.c) && !mta_is_inquiry(w->mta);
}

void silence_watch_save(struct silence_watch *w)
{
    json_t *unused;

    if (!w || !w->notes || !may_save(w))
        return;
    unused = json_copy(w->notes);
    for (const struct mta_queue *q = NULL; (q = mta_next_queue(w->mta, q)) != NULL;) {
        const char *key = note_key(w->mta, q);
        json_t *note;

        if (!key)
            continue;
        json_object_del(unused, key);
        note = json_object_get(w->notes, key);
        if (silent_since(w->mta, q, note) == x4_json_int(note, "since-ms"))
            continue;
        note = json_pack("{s:I}", "since-ms", (json_int_t)silent_since(w->mta, q, note));
        json_object_set(w->notes, key, note);
        mta_note_save(w->mta, SLICE_LIT(TOPIC), slice_str(key), INT64_MAX, note);
    }
    JSON_FOR_MEMBER(key, note, unused) {
        mta_note_delete(w->mta, SLICE_LIT(TOPIC), slice_str(key));
        json_object_del(w->notes, key);
    }
    json_decref(unused);
}

static void notes_fetched(void *ctx, int result, json_t *notes)
{
    struct silence_watch *w = ctx;

    if (result)
        return;
    /* A note may be missing because its commit is slow or has failed. The silence must not start
     * again, so the note is saved once more. */
    JSON_FOR_MEMBER(key, note, w->notes) {
        if (!json_object_get(notes, key) && may_save(w))
            mta_note_save(w->mta, SLICE_LIT(TOPIC), slice_str(key), INT64_MAX, json_incref(note));
    }
    if (!w->notes)
        w->notes = json_object();
    json_object_update(w->notes, notes);
    silence_watch_save(w);
}

static void tick(void *ctx)
{
    struct silence_watch *w = ctx;

    w->fetch.is_stale = !w->notes || json_object_size(w->notes);
    for (const struct mta_queue *q = NULL; (q = mta_next_queue(w->mta, q)) != NULL;)
        w->fetch.is_stale |= note_key(w->mta, q) != NULL;
    mta_notes_follow(w->mta, SLICE_LIT(TOPIC), notes_fetched, w, &w->fetch);
    task_wake_in(w, TICK_MS);
}

static void clear(void *ctx)
{
    struct silence_watch *w = ctx;

    mta_notes_cancel(&w->fetch);
    json_decref(w->notes);
}

struct silence_watch *silence_watch_new(struct control *c)
{
    struct silence_watch *w = task_new_with_timer(c, NULL, sizeof(*w), clear, tick);

    if (w) {
        w->mta = control_mta(c);
        task_wake_in(w, 0);
    }
    return w;
}

static int64_t alert_time(const struct mta *mta, const struct conf_object *connector,
                          int64_t since_ms)
{
    const struct working_days days =
        control_working_days(mta_directory(mta), mta_server(mta), connector);

    return working_days_deadline(days, since_ms, conf_int(connector, "silence-alarm") * MINUTE_MS);
}

bool partner_is_silent(const struct subject *s, struct finding *f)
{
    const struct silence_watch *w = s->c->silence_watch;
    const struct conf_object *connector = directory_find(mta_directory(s->c->p.mta), s->queue->dn);
    const char *key = w && connector ? note_key(w->mta, s->queue) : NULL;
    char text[DURATION_TEXT];

    if (!key)
        return false;
    f->since_ms = silent_since(w->mta, s->queue, json_object_get(w->notes, key));
    f->count = 1;
    f->urgent = false;
    /* A rejection explains silence, but earlier silence must not hide a rejection. */
    f->fault = TEXT("partner-silent:%s", s->queue->dn);
    f->causes[0] = fault_key(s, s->queue->dn, INBOUND);
    f->headline = TEXT("No recent mail from %s", partner_name(s->name));
    f->text = TEXT("No inbound mail for %s", duration_text(mta_wall(w->mta) - f->since_ms, text));
    if (s->connector.has_test)
        offer(f, "test", NULL);
    offer(f, "edit", "silence-alarm");
    return mta_wall(w->mta) >= alert_time(w->mta, connector, f->since_ms);
}
