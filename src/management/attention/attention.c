/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the list of alerts, and serves it to the API. An alert (struct problem) is created when a
 * rule first applies, and is removed a minute after the rule has ceased to apply.
 *
 * The owner and comment of an alert, and whether it has escalated, are saved in a note (a small
 * value in the store), so they survive a restart. In a cluster one node at a time reports an alert,
 * and reads the note when it takes the alert over. */
#include "management/attention/problems.h"
#include "management/attention/watch/backups.h"

#include "base/error.h"
#include "base/json.h"
#include "management/attention/notify/notify.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/cluster_view.h"
#include "management/common/handlers.h"
#include "management/common/sorted_table.h"
#include "management/common/task.h"
#include "management/mailbox/dead_letters.h"
#include "management/storage/disk_usage.h"
#include "mta/core/clock.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"

#include <stdio.h>
#include <stdlib.h>

#define PROBLEM_NOTES "attention"

enum {
    EVALUATION_MS = 30 * 1000, /* interval between rule evaluations if no request comes */
    SOLVED_SHOWN_MS = 60 * 1000,
    /* An alert loaded from the store is removed if no rule finds it within this time after
     * startup. */
    REDISCOVERY_MS = 5 * 60 * 1000,
    /* In a shared store notes expire, because the node that should delete one may have died. */
    NOTE_LIFETIME_MS = 14 * 24 * 3600 * 1000,
    LISTED_MAX = 100,
};

const char *const attention_levels[] = {
    [ATTENTION_STOPPED] = "stopped", [ATTENTION_LATE] = "late", [ATTENTION_REFUSED] = "refused",
    [ATTENTION_LOOK] = "look",       [ATTENTION_SOON] = "soon", [ATTENTION_SOLVED] = "solved"};

static struct problem *find_or_add(struct attention *a, const char *id)
{
    struct problem *m = sorted_table_find(a->by_id, a->count, id);

    if (m || a->count == PROBLEMS_MAX)
        return m;
    return sorted_table_add(a->by_id, &a->count, id, sizeof(*m));
}

/* ---- notes ----------------------------------------------------------------------------------- */

void problem_put_note(const struct control *c, struct store_txn *txn, const struct problem *m)
{
    const int64_t until_ms = c->cluster_view ? mta_wall(c->p.mta) + NOTE_LIFETIME_MS : INT64_MAX;

    if (!m->note && !m->raised_ms) {
        store_delete_note(txn, SLICE_LIT(PROBLEM_NOTES), slice_str(m->id));
        return;
    }
    mta_note_put(txn, SLICE_LIT(PROBLEM_NOTES), slice_str(m->id), until_ms,
                 json_pack("{s:I, s:I, s:i, s:I, s:O*}", "since-ms", (json_int_t)m->since_ms,
                           "raised-ms", (json_int_t)m->raised_ms, "severity",
                           (int)m->noted_severity, "grown-ms", (json_int_t)m->noted_grown_ms,
                           "note", m->note));
}

static void save_note(const struct control *c, const struct problem *m)
{
    struct store_txn *txn = store_begin(control_store(c));

    if (!txn)
        return;
    problem_put_note(c, txn, m);
    store_commit(&txn, NULL, NULL);
}

static void save_if_severity_changed(const struct control *c, struct problem *m)
{
    const bool is_raised = m->found && m->finding.queue && m->finding.severity != ALERT_NOTICE;
    const bool is_known = m->finding.text && !m->unread_since;

    if (!is_known || is_raised == (m->raised_ms != 0))
        return;
    if (control_commits_wait(c))
        return;
    m->raised_ms = is_raised ? mta_wall(c->p.mta) : 0;
    save_note(c, m);
}

static void adopt_note(struct problem *m, const json_t *stored)
{
    m->note = json_incref(json_object_get(stored, "note"));
    m->since_ms = x4_json_int(stored, "since-ms");
    m->raised_ms = x4_json_int(stored, "raised-ms");
    m->noted_grown_ms = x4_json_int(stored, "grown-ms");
    m->noted_severity = json_object_get(stored, "severity")
                            ? (enum alert_severity)x4_json_int(stored, "severity")
                            : ALERT_CRITICAL;
}

/* Loads the saved alert state on a single node. No other node writes to the store, so reading the
 * notes once at startup is enough. */
static void load_notes(struct attention *a)
{
    json_t *by_id = json_object();

    mta_notes_read(control_store(a->task.c), PROBLEM_NOTES, by_id);
    JSON_FOR_MEMBER(id, stored, by_id) {
        const bool has_content =
            json_object_get(stored, "note") || x4_json_int(stored, "raised-ms");
        struct problem *m = has_content ? find_or_add(a, id) : NULL;

        if (m) {
            adopt_note(m, stored);
            m->forget_at = control_now(a->task.c) + REDISCOVERY_MS;
        }
    }
    json_decref(by_id);
}

/* ---- evaluating the rules -------------------------------------------------------------------- */

static void log_if_new(const struct attention *a, struct problem *m)
{
    if (m->is_unlogged)
        CONTROL_EVENT(a->task.c, EVENT_ATTENTION,
                      EV_STR("level", attention_levels[m->finding.level]),
                      EV_STR("matter", m->finding.headline), EV_STR("detail", m->finding.text),
                      EV_STR("matter-id", m->id),
                      EV_STR("alert-severity", alert_severities[m->finding.severity]));
    m->is_unlogged = false;
}

/* Times from a clock that was ahead would extend a grace period until they have passed. */
static void correct_future_times(const struct mta *mta, struct problem *m)
{
    if (mta_clock_is_far_ahead(mta, m->since_ms))
        m->since_ms = mta_wall(mta);
    if (mta_clock_is_far_ahead(mta, m->raised_ms))
        m->raised_ms = mta_wall(mta);
    if (mta_clock_is_far_ahead(mta, m->history.caused_ms))
        m->history.caused_ms = mta_wall(mta);
}

static void update_finding(struct attention *a, struct problem *m, const struct finding *latest)
{
    struct finding *f = &m->finding;

    correct_future_times(a->task.c->p.mta, m);
    if (m->solved_ms) /* A fault that recurs gets a new grace period. */
        m->history = (struct policy_history){.has_escalated = false};
    *f = *latest;
    if (!f->since_ms)
        f->since_ms = m->since_ms;
    if (!f->fault)
        f->fault = m->id;
    if (!m->solved_ms && m->raised_ms && f->since_ms <= m->raised_ms)
        m->history.has_escalated = true;
    policy_apply(a->task.c, f, &m->history);
    m->highest_severity = f->severity > m->highest_severity ? f->severity : m->highest_severity;
    if (f->severity > m->noted_severity) /* An escalated alert must be acknowledged again. */
        json_object_del(m->note, "owner");
    if (f->severity == ALERT_NOTICE && f->notice_headline)
        f->headline = f->notice_headline;
}

/* Finds or creates the alert for a finding. Returns NULL if the finding is to be ignored. */
static struct problem *problem_for(struct attention *a, const struct finding *f, bool is_of_node)
{
    const char *node = is_of_node ? a->task.c->p.node : "";
    const char *part = f->part ? f->part : "";
    const char *object = f->object ? f->object : "";
    char id[sizeof(struct problem_id)];
    struct problem *m;

    snprintf(id, sizeof(id), "%s%s%s:%s%s", f->rule->name, is_of_node ? "@" : "", node, part,
             object);
    if (!f->is_explained && !f->is_recovering)
        return find_or_add(a, id);
    m = sorted_table_find(a->by_id, a->count, id);
    return m && !m->solved_ms ? m : NULL;
}

/* Returns the value for finding.newest. Further messages count as a new cause only after an
 * acknowledgement, so that a stream of them causes one notification. */
static int64_t newest_cause(const struct attention *a, const struct problem *m,
                            const struct finding *f)
{
    const int64_t known_ms = m->noted_grown_ms ? m->noted_grown_ms : m->finding.grown_ms;
    const bool has_grown = f->count > m->finding.count || f->grown_ms > known_ms;

    if (!(f->rule->flags & COUNTS_MAIL) && !f->grown_ms)
        return f->newest;
    if (m->finding.text && has_grown && x4_json_text(m->note, "owner"))
        return mta_wall(a->task.c->p.mta);
    return m->finding.newest;
}

static void end_acknowledgement(const struct control *c, struct problem *m)
{
    const bool was_acknowledged = json_object_del(m->note, "owner") == 0;

    if (was_acknowledged && !control_commits_wait(c))
        save_note(c, m);
}

static void found(void *ctx, const struct finding *f)
{
    struct attention *a = ctx;
    const bool is_of_node = a->task.c->cluster_view && !f->duty;
    struct problem *m = problem_for(a, f, is_of_node);
    enum alert_severity severity_before;
    int64_t newest;
    bool was_open;

    if (!m || m->found || control_now(a->task.c) < m->ignored_until)
        return;
    newest = newest_cause(a, m, f);
    if (m->finding.text && newest > m->finding.newest) {
        end_acknowledgement(a->task.c, m);
        m->is_unlogged = !f->event;
    }
    if (!m->since_ms) {
        m->since_ms = f->since_ms ? f->since_ms : mta_wall(a->task.c->p.mta);
        m->unread_since = a->task.c->cluster_view ? a->evaluations : 0;
        m->is_unlogged = !f->event;
    }
    was_open = m->finding.text && !m->solved_ms;
    severity_before = m->finding.severity;
    update_finding(a, m, f);
    m->finding.newest = newest;
    if (was_open && m->finding.severity > severity_before)
        m->is_unlogged = true;
    if (!m->unread_since)
        log_if_new(a, m);
    if (is_of_node)
        m->finding.text =
            arena_printf(&a->arenas[a->evaluations % 2], "On %s: %s", a->task.c->p.node, f->text);
    m->found = true;
    m->solved_ms = 0;
    m->closed = NULL;
}

static const char *copy(struct arena *arena, const char *text)
{
    return text ? arena_str(arena, slice_str(text)) : NULL;
}

/* Handles an alert that the last evaluation did not find. The alert is shown as resolved for a
 * while, so its texts are copied into the new arena. Returns false if it is to be removed now. */
static bool keep_as_solved(struct attention *a, struct problem *m, struct arena *arena)
{
    const struct finding last = m->finding;
    const int64_t now = control_now(a->task.c);

    if (last.duty && !mta_is_home(last.duty) && !m->solved_ms) { /* Another node has taken over. */
        x4_json_replace(&m->note, NULL);
        m->raised_ms = 0;
        return false;
    }
    if (last.event) { /* Such an alert is not shown as resolved, but its end is logged. */
        m->solved_ms = m->highest_severity > ALERT_NOTICE ? mta_wall(a->task.c->p.mta) : 0;
        return false;
    }
    if (last.text && !m->solved_ms) {
        m->solved_ms = mta_wall(a->task.c->p.mta);
        m->forget_at = now + SOLVED_SHOWN_MS;
        if (!m->closed)
            m->closed = attention_why_closed(a->task.c, last.object);
    }
    m->finding = (struct finding){
        .rule = last.rule,
        .level = ATTENTION_SOLVED,
        .object = copy(arena, last.object),
        .fault = copy(arena, last.fault),
        .part_of = copy(arena, last.part_of),
        .headline = copy(arena, last.headline),
        .text = copy(arena, last.text),
        .summary = copy(arena, last.summary),
        .count = last.count,
    };
    return now < m->forget_at;
}

/* Frees an alert and deletes its saved state. The resolution is logged only at this point, so that
 * a flapping alert does not fill the log. */
static void remove_problem(struct attention *a, struct problem *m)
{
    struct store_txn *txn = m->note || m->raised_ms ? store_begin(control_store(a->task.c)) : NULL;

    if (m->solved_ms)
        CONTROL_EVENT(a->task.c, EVENT_ATTENTION_SOLVED, EV_STR("matter", m->finding.headline),
                      EV_INT("seconds", (m->solved_ms - m->since_ms) / 1000),
                      EV_STR("matter-id", m->id),
                      EV_STR("outcome", m->closed ? m->closed : "resolved"),
                      EV_INT("ended-ms", m->solved_ms), EV_STR("detail", m->finding.text),
                      EV_STR("alert-severity", alert_severities[m->highest_severity]));
    if (txn) {
        store_delete_note(txn, SLICE_LIT(PROBLEM_NOTES), slice_str(m->id));
        store_commit(&txn, NULL, NULL);
    }
    json_decref(m->note);
    free(m);
}

static void evaluate(struct attention *a)
{
    struct arena *old = &a->arenas[a->evaluations++ % 2];
    struct arena *arena = &a->arenas[a->evaluations % 2];
    size_t kept = 0;

    problems_follow_renames(a);
    for (size_t i = 0; i < a->count; i++)
        a->by_id[i]->found = false;
    attention_find(a->task.c, arena, found, a);
    for (size_t i = 0; i < a->count; i++) {
        struct problem *m = a->by_id[i];

        if (!m->found && !keep_as_solved(a, m, arena)) {
            remove_problem(a, m);
            continue;
        }
        save_if_severity_changed(a->task.c, m);
        a->by_id[kept++] = m;
    }
    a->count = kept;
    problems_group(a, arena);
    arena_free(old);
    arena_init(old, CONTROL_ARENA);
    flow_watch_save(a->task.c->flow_watch, false);
    backup_watch_follow_losses(a->task.c->backup_watch);
    notify_review(a->task.c->notify);
}

/* ---- the list -------------------------------------------------------------------------------- */

static int worst_first(const void *x, const void *y)
{
    const struct problem *a = *(const struct problem *const *)x;
    const struct problem *b = *(const struct problem *const *)y;

    if (a->finding.severity != b->finding.severity)
        return a->finding.severity > b->finding.severity ? -1 : 1;
    if (a->finding.level != b->finding.level)
        return a->finding.level < b->finding.level ? -1 : 1;
    if (a->finding.is_distress != b->finding.is_distress)
        return a->finding.is_distress ? -1 : 1;
    if (!a->finding.event != !b->finding.event)
        return a->finding.event ? 1 : -1;
    if (a->finding.event && b->finding.event &&
        a->finding.event->severity != b->finding.event->severity)
        return a->finding.event->severity > b->finding.event->severity ? -1 : 1;
    if (a->finding.urgent != b->finding.urgent)
        return a->finding.urgent ? -1 : 1;
    if (a->since_ms != b->since_ms)
        return a->since_ms < b->since_ms ? -1 : 1;
    return strcmp(a->id, b->id);
}

json_t *finding_summary(const struct finding *f)
{
    return f->summary ? json_string(f->summary) : json_sprintf("%s: %s", f->headline, f->text);
}

static json_t *event_json_of(const struct finding *f)
{
    json_t *related = f->event_groups > 1 ? json_array() : NULL;

    for (size_t i = 1; i < f->event_groups; i++)
        json_array_append_new(related, json_integer(f->last_events[i]));
    return json_pack("{s:i, s:s, s:o*}", "number", (int)f->event->number, "severity",
                     event_severity_name(f->event->severity), "related", related);
}

static json_t *policy_json(const struct problem *m)
{
    static const char *const directions[] = {[INBOUND] = "in", [OUTBOUND] = "out"};
    static const char *const clearings[] = {
        [BY_CONDITION] = "condition", [BY_SUCCESS] = "success", [BY_ACK] = "acknowledgement"};
    const struct finding *f = &m->finding;

    return json_pack("{s:s*, s:s, s:s*, s:s*, s:s*, s:s*, s:o*}", "severity",
                     m->found ? alert_severities[f->severity] : NULL, "clears",
                     clearings[f->rule->clears], "direction", directions[f->rule->direction],
                     "state", f->state, "part-of", f->part_of, "closed", m->closed, "escalates-ms",
                     f->escalates_ms ? json_integer(f->escalates_ms) : NULL);
}

static json_t *problem_json(const struct problem *m)
{
    const struct finding *f = &m->finding;
    json_t *event = f->event ? event_json_of(f) : NULL;
    json_t *offers = json_array(), *json;

    for (size_t i = 0; i < ATTENTION_OFFERS && f->offers[i].action; i++)
        json_array_append_new(offers, json_pack("{s:s, s:s*}", "action", f->offers[i].action,
                                                "with", f->offers[i].with));
    json = json_pack(
        "{s:s, s:s, s:s, s:s*, s:s, s:s, s:o, s:I, s:o*, s:I, s:b, s:o, s:s*, s:s*, s:o*, s:o*}",
        "id", m->id, "rule", f->rule->name, "level", attention_levels[f->level], "object",
        f->object, "headline", f->headline, "text", f->text, "summary", finding_summary(f),
        "since-ms", (json_int_t)m->since_ms, "solved-ms",
        m->solved_ms ? json_integer(m->solved_ms) : NULL, "count", (json_int_t)f->count, "alarm",
        policy_sounds_alarm(f), "offers", offers, "owner",
        x4_json_text_or(m->note, "owner", f->owner), "comment",
        x4_json_text_or(m->note, "comment", f->comment), "event", event, "urgent",
        f->urgent ? json_true() : NULL);
    json_object_update_new(json, policy_json(m));
    return json;
}

/* Builds the "and N more" entry for the alerts that do not fit in the list. `first` is the most
 * severe of those alerts. */
static json_t *overflow_entry_json(const struct problem *first, size_t count)
{
    return json_pack("{s:s, s:s, s:s, s:s, s:o, s:o, s:I, s:I, s:b, s:[], s:s*}", "id", "more",
                     "rule", "more", "level", attention_levels[first->finding.level], "headline",
                     "More", "text", json_sprintf("and %zu more", count), "summary",
                     json_sprintf("and %zu more", count), "since-ms", (json_int_t)first->since_ms,
                     "count", (json_int_t)count, "alarm", false, "offers", "severity",
                     first->found ? alert_severities[first->finding.severity] : NULL);
}

static void reply_list(struct attention *a, struct admin_reply *reply)
{
    json_t *list = json_array();
    size_t count = 0;

    for (size_t i = 0; i < a->count; i++) {
        if (a->by_id[i]->finding.text)
            a->by_rank[count++] = a->by_id[i];
    }
    qsort(a->by_rank, count, sizeof(struct problem *), worst_first);
    for (size_t i = 0; i < count && i < LISTED_MAX; i++)
        json_array_append_new(list, problem_json(a->by_rank[i]));
    if (count > LISTED_MAX)
        json_array_append_new(list,
                              overflow_entry_json(a->by_rank[LISTED_MAX], count - LISTED_MAX));
    admin_reply_json(reply, list);
}

/* ---- notes that another node may have left --------------------------------------------------- */

struct note_fetch {
    struct task task; /* its reply, if it has one, waits for the list */
    struct list link;
    struct attention *a; /* NULL once it has been freed */
    unsigned evaluation; /* the last evaluation before the fetch began */
    json_t *by_id;
};

static int read_notes(struct store *reader, void *ctx)
{
    return mta_notes_read(reader, PROBLEM_NOTES, ((struct note_fetch *)ctx)->by_id);
}

/* Returns true if the stored note is left over from an earlier occurrence of the fault. This
 * happens when a node crashes before it can delete the note. */
static bool is_of_earlier_fault(const json_t *stored, const struct problem *m)
{
    return !json_object_get(stored, "note") && x4_json_int(stored, "raised-ms") < m->since_ms;
}

/* If the notes could not be read, the next evaluation tries again. A waiting request still gets the
 * list, because the list is most needed when the store is failing. */
static void notes_fetched(void *ctx, int result)
{
    struct note_fetch *f = ctx;

    for (size_t i = 0; f->a && i < f->a->count; i++) {
        struct problem *m = f->a->by_id[i];
        const json_t *stored = json_object_get(f->by_id, m->id);

        if (!m->unread_since || m->unread_since > f->evaluation)
            continue;
        if (is_of_earlier_fault(stored, m))
            stored = NULL;
        if (stored && !m->note)
            adopt_note(m, stored);
        if (stored)
            m->is_unlogged = false;
        log_if_new(f->a, m);
        if (!result)
            m->unread_since = 0;
    }
    if (f->task.reply && f->a)
        reply_list(f->a, f->task.reply);
    else if (f->task.reply)
        admin_reply_error(f->task.reply, X4_EBUSY, "the MTA is stopping");
    list_remove(&f->link);
    task_free(f);
}

/* Starts reading the saved state of new alerts from the store. Returns false if no read is needed,
 * or if out of memory. */
static bool fetch_notes(struct attention *a, struct admin_reply *reply)
{
    struct note_fetch *f;
    bool has_unread = false;

    for (size_t i = 0; i < a->count; i++)
        has_unread |= a->by_id[i]->unread_since != 0;
    if (!has_unread)
        return false;
    /* If no request is waiting for the result, the read that is in progress is sufficient. */
    if (!reply && !list_empty(&a->fetches))
        return false;
    f = task_new(a->task.c, NULL, sizeof(*f), NULL);
    if (!f)
        return false;
    f->task.reply = reply;
    f->a = a;
    f->evaluation = a->evaluations;
    f->by_id = task_keep(f, json_object());
    list_push_back(&a->fetches, &f->link);
    task_try_read(f, read_notes, notes_fetched);
    return true;
}

static void evaluate_on_timer(void *ctx)
{
    struct attention *a = ctx;

    evaluate(a);
    fetch_notes(a, NULL);
    /* /v1/status takes these figures from memory. They are refreshed here too, so that the first
     * request after a long pause does not get old ones. */
    disk_usage_keep_fresh(a->task.c->disk_usage);
    dead_letters_count(a->task.c->dead_letters);
    task_wake_in(a, EVALUATION_MS);
}

void control_attention(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct attention *a = ((struct control *)ctx)->attention;
    const bool may_wait = mta_node_state(a->task.c->p.mta) < MTA_NODE_FROZEN;

    (void)query;
    evaluate(a);
    if (!may_wait) {
        fetch_notes(a, NULL);
        reply_list(a, reply);
    } else if (!fetch_notes(a, reply)) {
        reply_list(a, reply);
    }
}

void attention_evaluate(struct control *c)
{
    if (!c->attention) /* The MTA is still starting. */
        return;
    evaluate(c->attention);
    fetch_notes(c->attention, NULL);
}

void attention_each_open(const struct control *c, problem_fn *each, void *ctx)
{
    for (size_t i = 0; c->attention && i < c->attention->count; i++) {
        const struct problem *m = c->attention->by_id[i];

        if (m->found)
            each(ctx, m->id, &m->finding, m->since_ms);
    }
}

static void clear(void *ctx)
{
    struct attention *a = ctx;

    for (size_t i = 0; i < a->count; i++) {
        json_decref(a->by_id[i]->note);
        free(a->by_id[i]);
    }
    LIST_FOR_SAFE(struct note_fetch, f, &a->fetches, link) {
        f->a = NULL;
        list_remove(&f->link);
    }
    arena_free(&a->arenas[0]);
    arena_free(&a->arenas[1]);
}

struct attention *attention_new(struct control *c)
{
    struct attention *a = task_new_with_timer(c, NULL, sizeof(*a), clear, evaluate_on_timer);

    if (!a)
        return NULL;
    list_init(&a->fetches);
    arena_init(&a->arenas[0], CONTROL_ARENA);
    arena_init(&a->arenas[1], CONTROL_ARENA);
    if (!c->cluster_view && !mta_is_inquiry(c->p.mta))
        load_notes(a);
    task_wake_in(a, EVALUATION_MS);
    return a;
}
