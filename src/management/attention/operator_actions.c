/* SPDX-License-Identifier: Apache-2.0 */
/* Handles POST /v1/attention, with which an operator acknowledges, assigns, comments on or
 * dismisses an alert, and recognizes the alerts that an operator has ended by other means. */
#include "management/attention/notify/notify.h"
#include "management/attention/problems.h"
#include "management/attention/watch/watch.h"
#include "management/common/handlers.h"
#include "management/common/sorted_table.h"
#include "management/events/acknowledge.h"
#include "management/gateways/gateways.h"
#include "management/tracking/overdue_reports.h"
#include "store/database.h"

enum {
    COMMENT_MAX = 500,
    STANDBY_CHECK_MS = 10 * 1000, /* ample time for the store to check the standbys again */
};

struct action {
    const char *id, *user;
    const char *comment; /* NULL keeps the current comment */
    int take;            /* 1: assign to the user; 0: unassign; negative: unchanged */
    int acknowledge, dismiss;
};

static void log_action(struct control *c, const struct problem *m, const struct action *action,
                       const char *verb)
{
    CONTROL_EVENT(c, EVENT_ATTENTION_NOTED, EV_STR("user", action->user), EV_STR("action", verb),
                  EV_STR("matter", m->finding.headline), EV_STR("comment", action->comment));
}

/* Returns the last event of each event group of this alert and of the notices grouped under it. A
 * warning about an event has to be acknowledged separately. */
static json_t *events_in_row(const struct attention *a, const struct problem *row)
{
    json_t *events = json_array();

    for (size_t i = 0; i < a->count; i++) {
        const struct finding *f = &a->by_id[i]->finding;
        const bool is_part = f->part_of && strcmp(f->part_of, row->id) == 0;
        const bool is_in_row = a->by_id[i] == row || (is_part && f->severity == ALERT_NOTICE);

        for (size_t k = 0; is_in_row && k < f->event_groups; k++)
            json_array_append_new(events, json_integer(f->last_events[k]));
    }
    return events;
}

const char *attention_why_closed(const struct control *c, const char *dn)
{
    const struct directory *directory = mta_directory(control_mta(c));
    const struct conf_object *o;

    if (!dn || *dn != '/')
        return NULL;
    o = directory_find(directory, dn);
    if (o && x4_json_text(o->json, "connector")) /* A gateway is disabled through its connector. */
        o = directory_follow(directory, o, "connector");
    if (!o)
        return "deleted";
    if (json_is_false(json_object_get(o->json, "enabled")))
        return "disabled";
    return x4_json_text_is(o->json, "schedule", "never") ? "disabled" : NULL;
}

/* Only past failures can be dismissed. A current condition would be found again at once. */
static bool can_dismiss(const struct control *c, const struct problem *m)
{
    const struct finding *f = &m->finding;

    if (!m->found)
        return false;
    if (finding_is(f, "database-standby"))
        return store_has_condition(control_store(c), DATABASE_STANDBY_GONE, NULL, 0);
    return f->flow || f->is_of_silent_program || finding_is(f, "report-overdue") ||
           finding_is(f, "crashed") || finding_is(f, "no-route");
}

static void forget_missing_standbys(struct control *c, struct problem *m)
{
    struct store_txn *txn = store_begin(control_store(c));

    if (!txn)
        return;
    store_delete_note(txn, SLICE_LIT(DATABASE_STANDBYS), SLICE_LIT(DATABASE_STANDBYS_KEY));
    store_commit(&txn, NULL, NULL);
    m->ignored_until = control_now(c) + STANDBY_CHECK_MS;
}

static void dismiss(struct control *c, struct problem *m, const struct action *action)
{
    log_action(c, m, action, "dismissed");
    m->closed = "dismissed";
    notify_dismissed(c->notify, m->finding.fault, action->user);
    mta_flow_clear_failures(c->p.mta, (struct mta_flow *)(uintptr_t)m->finding.flow);
    if (m->finding.is_of_silent_program)
        programs_dismiss(c, m->finding.object, m->finding.part);
    if (finding_is(&m->finding, "report-overdue"))
        overdue_reports_dismiss(c->reports);
    if (finding_is(&m->finding, "no-route"))
        route_watch_dismiss(c->route_watch, m->finding.part);
    if (finding_is(&m->finding, "crashed"))
        failures_forget_crash(c, m->finding.part);
    if (finding_is(&m->finding, "database-standby"))
        forget_missing_standbys(c, m);
}

static void update_note(struct control *c, struct problem *m, const struct action *action)
{
    const char *owner = x4_json_text(m->note, "owner");
    const char *verb = "commented on";
    const char *comment =
        action->comment ? action->comment : x4_json_text_or(m->note, "comment", "");

    if (action->acknowledge || action->take > 0) {
        owner = action->user;
        verb = action->acknowledge ? "acknowledged" : "took";
    } else if (action->take == 0) {
        owner = NULL;
        verb = "gave back";
    }
    log_action(c, m, action, verb);
    m->noted_severity = m->finding.severity;
    m->noted_grown_ms = m->finding.grown_ms;
    x4_json_replace(&m->note, json_pack("{s:s, s:s*, s:s*}", "id", m->id, "owner", owner, "comment",
                                        *comment ? comment : NULL));
}

struct pending_action {
    struct task task;
    json_t *events, *comment;
};

static void acknowledge_events(void *ctx)
{
    struct pending_action *p = ctx;

    events_acknowledge(p->task.c, p->events, json_string_value(p->comment), p->task.answer,
                       p->task.reply);
    task_free(p);
}

/* The note stays in memory even if the commit fails, because operators must be able to acknowledge
 * a full disk, which makes commits fail. */
static void commit_note(struct pending_action *p, const struct problem *m)
{
    struct store_txn *txn = task_begin(p);

    if (!txn)
        return;
    p->task.answer = json_incref(m->note);
    problem_put_note(p->task.c, txn, m);
    task_commit(p, &txn, acknowledge_events);
}

static void perform(struct control *c, struct problem *m, const struct action *action,
                    struct admin_reply *reply)
{
    const bool is_cleared_by_ack = action->acknowledge && m->finding.rule->clears == BY_ACK;
    const bool closes = action->dismiss || is_cleared_by_ack;
    struct pending_action *p = task_new(c, reply, sizeof(*p), NULL);

    if (!p)
        return;
    if (action->acknowledge) {
        p->events = task_keep(p, events_in_row(c->attention, m));
        p->comment = task_keep(p, json_string(action->comment));
    }
    if (!closes) {
        update_note(c, m, action);
        commit_note(p, m);
        return;
    }
    if (can_dismiss(c, m)) {
        dismiss(c, m, action);
    } else if (m->found) {
        log_action(c, m, action, "acknowledged");
        if (!m->finding.part_of)
            notify_dismissed(c->notify, m->finding.fault, action->user);
    }
    p->task.answer = json_pack("{s:s}", "id", m->id);
    acknowledge_events(p);
    attention_evaluate(c);
}

static bool parse_action(const struct admin_query *query, struct action *action)
{
    if (json_unpack(query->body, "{s:s, s?b, s?b, s?b, s?s !}", "id", &action->id, "acknowledge",
                    &action->acknowledge, "take", &action->take, "dismiss", &action->dismiss,
                    "comment", &action->comment))
        return false;
    return !action->comment || strlen(action->comment) <= COMMENT_MAX;
}

void control_attend(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    struct action action = {.user = admin_reply_user(reply), .take = -1};
    struct problem *m;

    if (!parse_action(query, &action)) {
        admin_reply_error(reply, X4_EINVAL,
                          "expected id, and optionally acknowledge, take or dismiss (true or "
                          "false) and a comment of up to %d bytes",
                          COMMENT_MAX);
        return;
    }
    m = sorted_table_find(c->attention->by_id, c->attention->count, action.id);
    if (!m || !m->finding.text)
        admin_reply_error(reply, X4_ENOTFOUND, "this alert is no longer active");
    else if (action.dismiss && !can_dismiss(c, m))
        admin_reply_error(reply, X4_ESTATE, "this alert clears only when its cause is fixed: %s",
                          m->finding.text);
    else
        perform(c, m, &action, reply);
}
