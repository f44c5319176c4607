/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the warnings and errors that nobody has acknowledged, for the status and the list of what
 * needs attention. Events with the same number and connector form a group, which is shown as one
 * alert.
 *
 * One reader goes through these events in the store, from the oldest on, and counts each into its
 * group. Acknowledgements are notes (small values in the store). When the notes of a group change,
 * the reader goes back and counts that group again, while the other groups skip the events that
 * they have seen. So the counts in memory always derive from the store. */
#include "management/events/alerts.h"

#include "conf/directory/former_names.h"
#include "management/common/context.h"
#include "management/common/sorted_table.h"
#include "management/common/task.h"
#include "management/events/event_batch.h"
#include "management/events/event_row.h"
#include "management/events/event_summary.h"
#include "store/database.h"

#include <assert.h>
#include <stdlib.h>

enum {
    GROUPS_MOST = 2048, /* Further groups appear when some have been acknowledged. */
    GROUPS_AT_ONCE = EVENT_BATCH_MAX - CONTROL_ROWS_AT_ONCE,
    EXPIRY_CHECK_MS = 3600 * 1000,
    /* If the store knows at the start that the database has lost commits, we wait this long for the
     * alert about that. The limit keeps a missing alert from blocking the others. */
    LOSS_AWAITED_MS = 30 * 1000,
};

struct event_count {
    int64_t count;
    int64_t first_seq, first_ms, last_seq, last_ms;
};

struct group {
    const char *key; /* first, for sorted_table.h */
    const struct event_entry *entry;
    struct event_mark mark;
    int64_t seen; /* events up to this one have been counted */
    struct event_count counted;
    struct event_count
        shown; /* It stays while the group is counted again, so that no alert flickers. */
    bool recounting;
    bool stale;    /* The mark and the note of who has taken it may be out of date. */
    json_t *taken; /* the note of who has taken it, or NULL */
    /* The last event that was counted, or else the first that was seen. It owns its JSON. */
    struct store_event last;
    json_t *description; /* {text, summary, fields} of the last event shown */
};

/* What one fetch reads. */
struct portion {
    struct event_batch batch;
    /* This many events at the start of the batch are not to be counted. Each is there only so that
     * the notes of its group, which may be out of date, are read again. */
    size_t stale;
    bool follows;  /* The fetch also reads further events from the log. */
    int64_t after; /* the event after which they begin */
    bool finds_oldest;
    int64_t oldest; /* the oldest event in the store */
};

struct alerts {
    struct task task;
    struct group *groups[GROUPS_MOST]; /* ordered by key */
    size_t count;
    int64_t after;   /* where the reader is */
    int64_t omitted; /* the first event whose group did not fit into the table, or 0 */
    int64_t expiry_checked_ms;
    bool is_behind;     /* The store may have events beyond the reader. */
    bool expiry_is_due; /* Events may have expired. */
    bool notes_changed; /* since the last fetch began */
    bool has_shown_loss;
    enum first_count first_count;
    struct portion portion;
};

/* ---- the table ------------------------------------------------------------------------------- */

static void free_group(struct group *g)
{
    json_decref(g->description);
    json_decref(g->taken);
    free((void *)(uintptr_t)g->last.json.p);
    free(g);
}

/* A group without an alert is kept only to save reading its notes again, so it can go when the
 * table is full. */
static void evict_idle_groups(struct alerts *a)
{
    size_t kept = 0;

    for (size_t i = 0; i < a->count; i++) {
        if (a->groups[i]->counted.count || a->groups[i]->shown.count)
            a->groups[kept++] = a->groups[i];
        else
            free_group(a->groups[i]);
    }
    a->count = kept;
}

/* If memory is short, the group keeps an earlier event, and is merely described by that older
 * one. */
static void keep_as_last(struct group *g, const struct store_event *event)
{
    char *json = slice_strdup(event->json);

    if (!json)
        return;
    free((void *)(uintptr_t)g->last.json.p);
    g->last = *event;
    g->last.json = slice_str(json);
}

static void set_taken(struct group *g, json_t *note)
{
    json_incref(note);
    x4_json_replace(&g->taken, note);
}

/* Finds or adds the group of an event of the present portion. Returns NULL if the table is full. */
static struct group *group_of(struct alerts *a, const struct store_event *event)
{
    char key[EVENT_GROUP_MAX];
    struct group *g;

    if (a->count == GROUPS_MOST && !a->omitted)
        evict_idle_groups(a);
    event_group_of(event, key);
    g = sorted_table_find(a->groups, a->count, key);
    if (g || a->count == GROUPS_MOST)
        return g;
    g = sorted_table_add(a->groups, &a->count, key, sizeof(*g));
    if (!g)
        return NULL;
    g->entry = event_find(event->number);
    keep_as_last(g, event);
    g->mark = event_notes_mark(&a->portion.batch.notes, event);
    set_taken(g, event_notes_latest(&a->portion.batch.notes, event, EVENT_NOTE_TAKEN));
    g->stale = a->notes_changed;
    return g;
}

/* ---- counting -------------------------------------------------------------------------------- */

static void count_into(struct group *g, const struct store_event *event)
{
    if (event->seq <= g->seen || event_mark_covers(&g->mark, event))
        return;
    if (g->counted.count++ == 0) {
        g->counted.first_seq = event->seq;
        g->counted.first_ms = event->time_ms;
    }
    g->seen = g->counted.last_seq = event->seq;
    g->counted.last_ms = event->time_ms;
    keep_as_last(g, event);
}

static void count_event(struct alerts *a, const struct store_event *event)
{
    if (event_find(event->number)) { /* A later release may have logged unknown numbers. */
        struct group *g = group_of(a, event);

        if (g)
            count_into(g, event);
        else if (!a->omitted)
            a->omitted = event->seq;
    }
    a->after = event->seq;
}

static void describe_last(const struct directory *d, struct group *g)
{
    json_t *row = event_row_plain(&g->last);

    x4_json_replace(&g->description,
                    json_pack("{s:O, s:o*, s:O*}", "text", json_object_get(row, "text"), "summary",
                              event_summary(d, row), "fields", json_object_get(row, "fields")));
    json_decref(row);
}

static void show_counts(struct alerts *a, bool complete)
{
    for (size_t i = 0; i < a->count; i++) {
        struct group *g = a->groups[i];
        const bool newer = g->shown.last_seq != g->counted.last_seq;

        if (g->recounting && !complete)
            continue;
        g->recounting = false;
        g->shown = g->counted;
        a->has_shown_loss |= g->shown.count && g->entry->number == EVENT_DATABASE_FORGETFUL;
        if (newer)
            describe_last(mta_directory(control_mta(a->task.c)), g);
    }
}

static void rewind_to(struct alerts *a, int64_t after)
{
    if (after < a->after)
        a->after = after;
    a->is_behind = true;
}

static void recount(struct alerts *a, struct group *g)
{
    const struct store_event last = {.seq = g->shown.last_seq, .time_ms = g->shown.last_ms};

    if (!g->recounting && event_mark_covers(&g->mark, &last)) {
        g->shown = (struct event_count){.count = 0};
    } else {
        g->recounting = true;
        g->seen = g->mark.up_to;
        rewind_to(a, g->seen);
    }
    g->counted = (struct event_count){.count = 0};
    if (a->omitted)
        rewind_to(a, a->omitted - 1);
    a->omitted = 0;
}

static void set_mark(struct alerts *a, struct group *g, struct event_mark mark)
{
    const bool differs =
        mark.up_to != g->mark.up_to || mark.quiet_until_ms != g->mark.quiet_until_ms;

    g->mark = mark;
    if (differs)
        recount(a, g);
}

/* ---- the reader ------------------------------------------------------------------------------ */

static bool take_seq(void *ctx, const struct store_event *event)
{
    *(int64_t *)ctx = event->seq;
    return false;
}

static bool take_event(void *ctx, const struct store_event *event)
{
    struct portion *p = ctx;

    event_batch_add(&p->batch, event);
    return !p->batch.error && p->batch.count - p->stale < CONTROL_ROWS_AT_ONCE;
}

static int read_portion(struct store *reader, void *ctx)
{
    struct portion *p = &((struct alerts *)ctx)->portion;
    /* With after = 0 the store would give the newest events and not the oldest, so -1 is used. */
    const struct store_event_filter grave = {.after = p->after ? p->after : -1,
                                             .limit = CONTROL_ROWS_AT_ONCE,
                                             .least = SEVERITY_WARNING};
    int error = p->finds_oldest ? store_scan_events(reader, 0, 0, take_seq, &p->oldest) : X4_OK;

    if (!error && p->follows)
        error = store_scan_events_of(reader, &grave, take_event, p);
    return error ? error : event_batch_read_notes(&p->batch, reader);
}

/* Takes over the notes that were read for stale groups. A group that has become stale again during
 * the read is skipped, and after a failure all stay stale. */
static void update_stale_groups(struct alerts *a, int result)
{
    const struct portion *p = &a->portion;

    for (size_t i = 0; i < p->stale; i++) {
        const struct store_event *event = p->batch.events[i];
        char key[EVENT_GROUP_MAX];
        struct group *g;

        event_group_of(event, key);
        g = sorted_table_find(a->groups, a->count, key);
        if (g && result)
            g->stale = true;
        if (!g || g->stale)
            continue;
        set_taken(g, event_notes_latest(&p->batch.notes, event, EVENT_NOTE_TAKEN));
        set_mark(a, g, event_notes_mark(&p->batch.notes, event));
    }
}

/* Recounts the groups that have expired events. An unacknowledged distress event is recorded as a
 * failure first, so that an alert remains after the event has expired. */
static void forget_expired(struct alerts *a, int64_t oldest)
{
    struct mta *mta = control_mta(a->task.c);

    for (size_t i = 0; i < a->count; i++) {
        struct group *g = a->groups[i];

        if (!g->counted.count || g->counted.first_seq >= oldest)
            continue;
        if (g->entry->number == EVENT_DISTRESS_ARRIVED && g->counted.last_seq < oldest)
            mta_flow_failed(mta, mta_flow_of(mta, mta_server(mta)->dn, MTA_WAY_UNCONFIRMED),
                            MTA_STAGE_TRANSFER, x4_json_text(g->description, "text"));
        recount(a, g);
    }
}

/* Counts the events that have been fetched. If the reader was sent back during the fetch, they are
 * dropped, because it will come to them again. */
static void count_portion(struct alerts *a)
{
    const struct portion *p = &a->portion;
    const bool is_last = p->batch.count - p->stale < CONTROL_ROWS_AT_ONCE;

    if (!p->follows || a->after != p->after)
        return;
    for (size_t i = p->stale; i < p->batch.count; i++)
        count_event(a, p->batch.events[i]);
    show_counts(a, is_last);
    a->is_behind |= !is_last;
    if (is_last)
        a->first_count = FIRST_COUNT_DONE;
}

static void fetch_portion(struct alerts *a);

static void portion_fetched(void *ctx, int result)
{
    struct alerts *a = ctx;

    update_stale_groups(a, result);
    if (!result) {
        count_portion(a);
        forget_expired(a, a->portion.oldest);
    } else if (a->first_count == FIRST_COUNT_RUNS) {
        a->first_count = FIRST_COUNT_FAILED;
    }
    event_batch_clear(&a->portion.batch);
    if (result) /* The next event or refresh leads to a new attempt. */
        a->is_behind |= a->portion.follows;
    else
        fetch_portion(a);
}

static void fetch_portion(struct alerts *a)
{
    struct portion *p = &a->portion;

    if (a->task.is_reading || !a->task.c->admin)
        return;
    assert(p->batch.count == 0);
    *p = (struct portion){
        .follows = a->is_behind, .after = a->after, .finds_oldest = a->expiry_is_due};
    event_batch_init(&p->batch, false);
    for (size_t i = 0; i < a->count && p->batch.count < GROUPS_AT_ONCE; i++) {
        struct group *g = a->groups[i];

        if (!g->stale)
            continue;
        event_batch_add(&p->batch, &g->last);
        g->stale = p->batch.error != X4_OK;
    }
    p->stale = p->batch.count;
    a->is_behind = a->expiry_is_due = a->notes_changed = false;
    if (p->stale || p->follows || p->finds_oldest)
        task_try_read(a, read_portion, portion_fetched);
}

/* ---- for others ------------------------------------------------------------------------------ */

static void clear(void *ctx)
{
    struct alerts *a = ctx;

    for (size_t i = 0; i < a->count; i++)
        free_group(a->groups[i]);
    event_batch_clear(&a->portion.batch);
}

void control_alerts_follow(struct control *c)
{
    if (!c->admin)
        return; /* Without the API nobody can ask. */
    if (!c->alerts)
        c->alerts = task_new(c, NULL, sizeof(*c->alerts), clear);
    if (!c->alerts)
        return;
    c->alerts->is_behind = true;
    fetch_portion(c->alerts);
}

/* The change is applied at once, but the notes are read again all the same, because another node
 * may have written them last. */
void control_alert_changed(struct control *c, const struct alert_change *change)
{
    struct alerts *a = c->alerts;
    struct event_mark mark;
    struct group *g;

    if (!a)
        return;
    a->notes_changed = true;
    g = sorted_table_find(a->groups, a->count, change->group);
    if (!g)
        return;
    mark = g->mark;
    if (change->up_to > mark.up_to)
        mark.up_to = change->up_to;
    if (change->quiet_until_ms)
        mark.quiet_until_ms = change->quiet_until_ms;
    if (change->taken || change->is_unassigned)
        set_taken(g, change->taken);
    set_mark(a, g, mark);
    g->stale = true;
    fetch_portion(a);
}

void control_alerts_invalidate(struct control *c)
{
    if (!c->alerts)
        return;
    c->alerts->notes_changed = true;
    for (size_t i = 0; i < c->alerts->count; i++)
        c->alerts->groups[i]->stale = true;
}

void control_alerts_refresh(struct control *c)
{
    if (c->alerts)
        fetch_portion(c->alerts);
}

static void check_expiry(struct alerts *a)
{
    const int64_t now = mta_wall(a->task.c->p.mta);

    if (llabs(now - a->expiry_checked_ms) < EXPIRY_CHECK_MS)
        return;
    a->expiry_checked_ms = now;
    a->expiry_is_due = true;
    fetch_portion(a);
}

static struct control_alert alert_of(const struct control *c, const struct group *g)
{
    const char *logged = event_row_field(g->description, "connector");
    const struct conf_object *renamed =
        logged ? directory_successor(mta_directory(c->p.mta), logged) : NULL;

    return (struct control_alert){
        .entry = g->entry,
        .connector = renamed ? renamed->dn : logged,
        .logged_connector = logged,
        .count = g->shown.count,
        .first_ms = g->shown.first_ms,
        .last_ms = g->shown.last_ms,
        .last_seq = g->shown.last_seq,
        .text = g->description ? x4_json_text(g->description, "text") : g->entry->name,
        .summary = x4_json_text(g->description, "summary"),
        .peer = event_row_field(g->description, "peer"),
        .mta_name = event_row_field(g->description, "mta-name"),
        .mts_id = event_row_field(g->description, "mts-id"),
        .mailbox = event_row_field(g->description, "mailbox"),
        .likely_cause = event_row_field(g->description, "likely-cause"),
        .association = x4_json_int(json_object_get(g->description, "fields"), "association"),
        .owner = x4_json_text(g->taken, "user"),
        .comment = x4_json_text(g->taken, "comment"),
    };
}

void control_each_alert(struct control *c,
                        void (*each)(void *ctx, const struct control_alert *alert), void *ctx)
{
    if (!c->alerts)
        return;
    check_expiry(c->alerts);
    if (c->alerts->first_count == FIRST_COUNT_FAILED)
        fetch_portion(c->alerts);
    for (size_t i = 0; i < c->alerts->count; i++) {
        const struct control_alert alert = alert_of(c, c->alerts->groups[i]);

        if (alert.count)
            each(ctx, &alert);
    }
}

bool control_alert_is_bounce(const struct control_alert *alert)
{
    switch (alert->entry->number) {
    case EVENT_CONTENT_TOO_LONG:
    case EVENT_DELIVERY_FAILED:
    case EVENT_LIST_REFUSED:
    case EVENT_NON_DELIVERY:
    case EVENT_UNROUTABLE: return true;
    default: return false;
    }
}

static void add_up(void *sums, const struct control_alert *alert)
{
    if (alert->entry->severity >= SEVERITY_WARNING)
        control_count(sums, alert->entry->severity == SEVERITY_ERROR ? "errors" : "warnings",
                      (size_t)alert->count);
    if (alert->entry->number == EVENT_CONFIG_REJECTED)
        control_count(sums, "rejected-changes", (size_t)alert->count);
    if (control_alert_is_bounce(alert))
        control_count(sums, "bounces", (size_t)alert->count);
}

json_t *control_unacknowledged(struct control *c)
{
    json_t *sums = json_pack("{s:i, s:i}", "errors", 0, "warnings", 0);

    control_each_alert(c, add_up, sums);
    return sums;
}

const char *control_alert_refusal(const struct control_alert *alert)
{
    switch (alert->entry->number) {
    case EVENT_BAD_CREDENTIALS: return "remote-mta-password";
    case EVENT_UNKNOWN_MTA: return "remote-mta-name";
    case EVENT_WRONG_DIALOGUE_MODE: return "two-way-alternate";
    case EVENT_NO_CONNECTOR: return "remote-hosts";
    case EVENT_TLS_CALLER_REFUSED: return "tls";
    case EVENT_STRONG_REFUSED: return "authentication";
    case EVENT_WRONG_TSELECTOR:
    case EVENT_WRONG_SELECTOR:
    case EVENT_SOURCE_BLOCKED: return "";
    default: return NULL;
    }
}

enum first_count control_first_count(const struct control *c)
{
    return c->alerts ? c->alerts->first_count : FIRST_COUNT_DONE;
}

bool control_awaits_loss_alert(const struct control *c)
{
    return !(c->alerts && c->alerts->has_shown_loss) &&
           llabs(mta_wall(c->p.mta) - c->p.started_ms) < LOSS_AWAITED_MS &&
           store_has_condition(control_store(c), DATABASE_LOSS_AT_START, NULL, 0);
}

int64_t control_count_losses(const struct control *c)
{
    int64_t count = control_awaits_loss_alert(c);

    for (size_t i = 0; c->alerts && i < c->alerts->count; i++) {
        if (c->alerts->groups[i]->entry->number == EVENT_DATABASE_FORGETFUL)
            count += c->alerts->groups[i]->shown.count;
    }
    return count;
}

bool control_loss_is_unproven(const struct control *c)
{
    for (size_t i = 0; c->alerts && i < c->alerts->count; i++) {
        const struct group *g = c->alerts->groups[i];

        if (g->entry->number == EVENT_DATABASE_FORGETFUL && g->shown.count)
            return x4_json_text_is(json_object_get(g->description, "fields"), "loss", "possible");
    }
    return false;
}
