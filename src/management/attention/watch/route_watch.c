/* SPDX-License-Identifier: Apache-2.0 */
/* The alert for mail that keeps bouncing because its destination has no route. bounce_watch.c
 * passes such bounces here, because they have no connector in whose flow they could be recorded.
 * Each destination is counted separately, so that unrelated typos do not add up.
 *
 * Each destination has a note (a small value in the store), to which all nodes of a cluster add
 * their bounces. Two nodes may write at the same moment, so a node adds its bounces again until it
 * has read them back. A note has these members:
 *
 *   destination, address  the destination, and the last recipient that bounced
 *   recent                the last bounced messages as [{message, time-ms}], oldest first
 *   count, since-ms       the bounced messages and the time of the first; absent without an alert
 *   raised-ms             when the alert was raised
 *   sender                the connector under whose bounce alert this alert is shown, if any
 */
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "mta/core/notes.h"
#include "mta/routing/unrouted.h"
#include "mta/work/bounces.h"

#include <inttypes.h>
#include <stdio.h>

#define TOPIC "unrouted"

enum {
    TICK_MS = 10 * SECOND_MS,
    /* One typo a day stays below this rate, even if it is always the same typo. */
    MIN_MESSAGES = 5,
    WINDOW_MS = 3 * DAY_MS,
    /* Senders choose the destinations, so everything that is kept for them is limited. */
    MAX_DESTINATIONS = 200,
    MAX_ALERTS = 20,
    MAX_UNSAVED = 1000,
};

struct route_watch {
    struct task task;
    struct mta *mta;
    json_t *notes;   /* by the hash of the destination; includes the unsaved bounces */
    json_t *unsaved; /* [{key, destination, address, message, time-ms, sender}] */
    json_t *stored;  /* the notes as they were last read or saved */
    struct mta_notes fetch;
};

static bool has_alert(const json_t *note)
{
    return x4_json_int(note, "count") > 0;
}

static int64_t last_bounce_ms(const json_t *note)
{
    const json_t *recent = json_object_get(note, "recent");

    return x4_json_int(json_array_get(recent, json_array_size(recent) - 1), "time-ms");
}

/* ---- counting -------------------------------------------------------------------------------- */

static size_t count_alerts(const struct route_watch *w)
{
    size_t count = 0;

    JSON_FOR_MEMBER(key, note, w->notes) {
        if (has_alert(note))
            count++;
    }
    return count;
}

static void evict_oldest_without_alert(struct route_watch *w)
{
    const char *oldest = NULL;
    int64_t oldest_ms = INT64_MAX;

    JSON_FOR_MEMBER(key, note, w->notes) {
        if (!has_alert(note) && last_bounce_ms(note) < oldest_ms) {
            oldest = key;
            oldest_ms = last_bounce_ms(note);
        }
    }
    json_object_del(w->notes, oldest);
}

static json_t *note_for(struct route_watch *w, const json_t *bounce)
{
    const char *key = x4_json_text(bounce, "key");

    if (!json_object_get(w->notes, key)) {
        if (json_object_size(w->notes) >= MAX_DESTINATIONS)
            evict_oldest_without_alert(w);
        json_object_set_new(
            w->notes, key,
            json_pack("{s:s, s:[]}", "destination", x4_json_text(bounce, "destination"), "recent"));
    }
    return json_object_get(w->notes, key);
}

static void raise_alert_if_frequent(const struct route_watch *w, json_t *note)
{
    const json_t *recent = json_object_get(note, "recent");
    const int64_t first_ms = x4_json_int(json_array_get(recent, 0), "time-ms");

    if (json_array_size(recent) < MIN_MESSAGES || last_bounce_ms(note) - first_ms > WINDOW_MS)
        return;
    if (count_alerts(w) >= MAX_ALERTS)
        return;
    json_object_set_new(note, "count", json_integer(MIN_MESSAGES));
    json_object_set_new(note, "since-ms", json_integer(first_ms));
    json_object_set_new(note, "raised-ms", json_integer(last_bounce_ms(note)));
}

static bool includes(const json_t *note, const json_t *bounce)
{
    JSON_FOR(earlier, json_object_get(note, "recent")) {
        if (x4_json_int(earlier, "message") == x4_json_int(bounce, "message"))
            return true;
    }
    return false;
}

static void add_bounce(struct route_watch *w, const json_t *bounce)
{
    json_t *note = note_for(w, bounce);
    json_t *recent = json_object_get(note, "recent");
    json_t *message = json_object_get(bounce, "message");

    if (includes(note, bounce))
        return;
    json_object_set(note, "address", json_object_get(bounce, "address"));
    if (x4_json_text(bounce, "sender"))
        json_object_set(note, "sender", json_object_get(bounce, "sender"));
    json_array_append_new(recent, json_pack("{s:O, s:O}", "message", message, "time-ms",
                                            json_object_get(bounce, "time-ms")));
    if (json_array_size(recent) > MIN_MESSAGES)
        json_array_remove(recent, 0);
    if (has_alert(note))
        json_object_set_new(note, "count", json_integer(x4_json_int(note, "count") + 1));
    else
        raise_alert_if_frequent(w, note);
}

int64_t route_watch_count(struct route_watch *w, const struct mta_bounce *bounce,
                          const char *sender)
{
    char key[sizeof("0123456789abcdef")];

    snprintf(key, sizeof(key), "%016" PRIx64, mta_hash(slice_str(bounce->unrouted)));
    if (json_array_size(w->unsaved) < MAX_UNSAVED) {
        json_t *json = json_pack("{s:s, s:s, s:s, s:I, s:I, s:s*}", "key", key, "destination",
                                 bounce->unrouted, "address", bounce->address, "message",
                                 (json_int_t)bounce->message, "time-ms",
                                 (json_int_t)mta_wall(w->mta), "sender", sender);

        if (json_array_append_new(w->unsaved, json) == 0)
            add_bounce(w, json);
    }
    return x4_json_int(json_object_get(w->notes, key), "raised-ms");
}

/* ---- saving and resolving -------------------------------------------------------------------- */

void route_watch_save(struct route_watch *w)
{
    if (!w || control_commits_wait(w->task.c) || mta_is_inquiry(w->mta))
        return;
    mta_notes_cancel(&w->fetch); /* Its result would lack these changes. */
    JSON_FOR_MEMBER(key, note, w->notes) {
        if (!json_equal(note, json_object_get(w->stored, key)))
            mta_note_save(w->mta, SLICE_LIT(TOPIC), slice_str(key), INT64_MAX, json_incref(note));
    }
    JSON_FOR_MEMBER(key, note, w->stored) {
        if (!json_object_get(w->notes, key))
            mta_note_delete(w->mta, SLICE_LIT(TOPIC), slice_str(key));
    }
    x4_json_replace(&w->stored, json_deep_copy(w->notes));
    if (!w->task.c->cluster_view)
        json_array_clear(w->unsaved);
    JSON_FOR(bounce, w->unsaved)
        json_object_set_new(bounce, "written", json_true());
}

void route_watch_dismiss(struct route_watch *w, const char *part)
{
    json_object_del(w->notes, part);
    route_watch_save(w);
}

static bool is_obsolete(struct mta *mta, const json_t *note)
{
    const struct slice text = slice_str(x4_json_text_or(note, "address", ""));
    struct or_address address;
    struct arena arena;
    bool has_route;

    if (!has_alert(note) && mta_wall(mta) - last_bounce_ms(note) > WINDOW_MS)
        return true;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    has_route =
        or_address_parse(text, &arena, &address, NULL) == X4_OK && !mta_lacks_route(mta, &address);
    arena_free(&arena);
    return has_route;
}

static void review(struct route_watch *w)
{
    json_t *notes = json_copy(w->notes);

    JSON_FOR_MEMBER(key, note, notes) {
        if (is_obsolete(w->mta, note))
            json_object_del(w->notes, key);
    }
    json_decref(notes);
    route_watch_save(w);
}

/* An overwritten bounce matters only if it could still raise the alert. */
static void forget_stored_bounces(struct route_watch *w)
{
    for (size_t i = json_array_size(w->unsaved); i-- > 0;) {
        const json_t *bounce = json_array_get(w->unsaved, i);
        const json_t *note = json_object_get(w->stored, x4_json_text(bounce, "key"));
        const bool may_raise_alert = note && !has_alert(note) && count_alerts(w) < MAX_ALERTS;

        if (x4_json_flag(bounce, "written") && (!may_raise_alert || includes(note, bounce)))
            json_array_remove(w->unsaved, i);
    }
}

static void notes_fetched(void *ctx, int result, json_t *notes)
{
    struct route_watch *w = ctx;

    if (result)
        return;
    x4_json_replace(&w->stored, json_incref(notes));
    json_object_clear(w->notes);
    json_object_update_new(w->notes, json_deep_copy(notes));
    forget_stored_bounces(w);
    JSON_FOR(bounce, w->unsaved)
        add_bounce(w, bounce);
    review(w);
}

static void tick(void *ctx)
{
    struct route_watch *w = ctx;

    if (w->task.c->cluster_view) {
        w->fetch.is_stale = true;
        mta_notes_follow(w->mta, SLICE_LIT(TOPIC), notes_fetched, w, &w->fetch);
    } else {
        review(w);
    }
    task_wake_in(w, TICK_MS);
}

static void clear(void *ctx)
{
    struct route_watch *w = ctx;

    mta_notes_cancel(&w->fetch);
    json_decref(w->stored);
}

struct route_watch *route_watch_new(struct control *c)
{
    struct route_watch *w = task_new_with_timer(c, NULL, sizeof(*w), clear, tick);

    if (!w)
        return NULL;
    w->mta = control_mta(c);
    w->notes = task_keep(w, json_object());
    w->unsaved = task_keep(w, json_array());
    mta_notes_read(control_store(c), TOPIC, w->notes);
    w->stored = json_deep_copy(w->notes);
    task_wake_in(w, TICK_MS);
    return w;
}

/* ---- the rule -------------------------------------------------------------------------------- */

const json_t *route_watch_destinations(const struct route_watch *w)
{
    return w ? w->notes : NULL;
}

bool has_no_route(const struct subject *s, struct finding *f)
{
    const json_t *note = s->failure;

    if (!has_alert(note) || is_obsolete(s->c->p.mta, note))
        return false;
    f->part = TEXT("%s", s->name);
    if (x4_json_text(note, "sender"))
        f->causes[0] = TEXT("bounces-in:%s", x4_json_text(note, "sender"));
    f->count = (size_t)x4_json_int(note, "count");
    f->since_ms = x4_json_int(note, "since-ms");
    f->headline = TEXT("Mail for %s is bouncing", x4_json_text_or(note, "destination", ""));
    f->text =
        TEXT("At least %zu messages had no route. Check the connectors' address-spaces, or dismiss "
             "this alert if the address is wrong. Last recipient: %s",
             f->count, x4_json_text_or(note, "address", ""));
    offer(f, "track", "when:bounced");
    offer(f, "dismiss", NULL);
    return true;
}
