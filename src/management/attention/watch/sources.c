/* SPDX-License-Identifier: Apache-2.0 */
/* Records the result of the last run of each LDAP sync (x400ctl sync), and implements the alert
 * rule for it. The results are saved in the store, so all nodes of a cluster see them. */
#include "base/units.h"
#include "management/attention/rules/rules.h"
#include "management/attention/watch/watch.h"
#include "management/common/context.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "mta/core/notes.h"

#define TOPIC "source"

enum { SOURCES_MAX = 100 };

struct source_task {
    struct task task; /* task.answer is {name: SourceRun} */
    json_t *params;   /* the parameters of the request */
};

static int read_runs(struct store *reader, void *task)
{
    json_object_clear(((struct task *)task)->answer);
    return mta_notes_read(reader, TOPIC, ((struct task *)task)->answer);
}

static void cache_runs(void *task, int result)
{
    const struct task *t = task;

    if (result)
        return;
    json_object_clear(t->c->sources);
    json_object_update_new(t->c->sources, json_deep_copy(t->answer));
}

static void wake(void *task)
{
    const struct task *t = task;

    task_wake_in(task, t->c->cluster_view ? MINUTE_MS : HOUR_MS);
    if (!t->is_reading)
        task_try_read(task, read_runs, cache_runs);
}

struct task *source_watch_new(struct control *c)
{
    struct task *t = task_new_with_timer(c, NULL, sizeof(*t), NULL, wake);

    if (t && !mta_is_inquiry(control_mta(c))) {
        t->answer = json_object();
        c->sources = task_keep(t, json_object());
        task_wake_in(t, 0);
    }
    return t;
}

static void answer(void *task)
{
    cache_runs(task, X4_OK);
    task_finish(task, X4_OK);
}

/* Builds the stored record of a sync run. A failed run resolves nothing, so it keeps the findings
 * of the previous run. */
static json_t *record_of(const json_t *params, const json_t *last, json_int_t now_ms)
{
    const char *failure = x4_json_text(params, "failure");
    const json_t *findings = failure && !x4_json_int(params, "withheld") ? last : params;
    const json_int_t due_ms = failure && last ? x4_json_int(last, "due-ms")
                                              : now_ms + x4_json_int(params, "alarm") * SECOND_MS;

    return json_pack("{s:I, s:I, s:I, s:I, s:s*, s:s*}", "time-ms", now_ms, "due-ms", due_ms,
                     "left-out", x4_json_int(failure ? last : params, "left-out"), "withheld",
                     x4_json_int(findings, "withheld"), "detail", x4_json_text(findings, "detail"),
                     "failure", failure);
}

static void store_run(void *task)
{
    struct source_task *t = task;
    const char *name = x4_json_text_or(t->params, "source", "");
    const char *failure = x4_json_text(t->params, "failure");
    const json_t *last = json_object_get(t->task.answer, name);
    const bool exceeds_limit = !last && json_object_size(t->task.answer) >= SOURCES_MAX;
    const bool is_additional =
        last ? x4_json_flag(last, "additional") : json_object_size(t->task.answer) > 0;
    struct store_txn *txn;

    if (!*name || exceeds_limit) {
        task_refuse(t, X4_EINVAL,
                    "source: a name is required, and at most %d sources are supported",
                    SOURCES_MAX);
        return;
    }
    txn = task_begin(t);
    if (!txn)
        return;
    if (failure)
        CONTROL_EVENT(t->task.c, EVENT_SOURCE_FAILED, EV_STR("source", name),
                      EV_STR("detail", failure));
    if (x4_json_int(t->params, "alarm")) {
        json_t *run = record_of(t->params, last, mta_wall(control_mta(t->task.c)));

        if (is_additional)
            json_object_set_new(run, "additional", json_true());
        json_object_set_new(t->task.answer, name, json_deep_copy(run));
        mta_note_put(txn, SLICE_LIT(TOPIC), slice_str(name), INT64_MAX, run);
    } else {
        json_object_del(t->task.answer, name);
        store_delete_note(txn, SLICE_LIT(TOPIC), slice_str(name));
    }
    task_commit(t, &txn, answer);
}

void control_source_run(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct source_task *t = task_new(ctx, reply, sizeof(*t), NULL);

    if (!t)
        return;
    t->task.answer = json_object();
    t->params = task_keep(t, json_deep_copy(query->params));
    task_read(t, read_runs, store_run);
}

void control_sources(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct task *t = task_with_answer(ctx, reply, json_object());

    (void)query;
    if (t)
        task_read(t, read_runs, answer);
}

static const json_t *first_source(const struct control *c)
{
    JSON_FOR_MEMBER(name, run, c->sources) {
        if (!x4_json_flag(run, "additional"))
            return run;
    }
    return NULL;
}

static void report_unapplied_run(const struct subject *s, struct finding f, const char *name,
                                 const json_t *run)
{
    const size_t withheld = (size_t)x4_json_int(run, "withheld");

    if (mta_wall(s->c->p.mta) > x4_json_int(run, "due-ms")) {
        f.text = TEXT("The sync of %s is overdue: %s", name,
                      x4_json_text_or(run, "failure", "it has not been run"));
        if (withheld) /* An acknowledgement of withheld changes must not hide a stopped sync. */
            f.newest = x4_json_int(run, "due-ms");
    } else if (withheld) {
        f.text = TEXT(
            "The sync of %s did not apply %zu change%s. Correct the directory, or confirm "
            "with x400ctl sync --force. First change: %s",
            name, withheld, plural(withheld), x4_json_text_or(run, "detail", "see its output"));
    }
    /* Most sites have one source, so the alert ID names only the additional ones. */
    if (run != first_source(s->c))
        f.part = TEXT("%s", name);
    if (f.text)
        s->found(s->ctx, &f);
}

static void report_skipped_rows(const struct subject *s, struct finding f, const char *name,
                                const json_t *run)
{
    const size_t left_out = (size_t)x4_json_int(run, "left-out");
    const char *first_row = x4_json_int(run, "withheld") ? NULL : x4_json_text(run, "detail");

    f.part = TEXT("skipped:%s", name);
    f.text = TEXT("The sync of %s skipped %zu row%s. First row: %s", name, left_out,
                  plural(left_out), first_row ? first_row : "see its output");
    if (left_out && f.text)
        s->found(s->ctx, &f);
}

bool source_is_behind(const struct subject *s, struct finding *f)
{
    f->headline = "Recipients imported from LDAP are out of date";
    offer(f, "command", "journalctl -u x400-sync");
    JSON_FOR_MEMBER(name, run, s->c->sources) {
        report_unapplied_run(s, *f, name, run);
        report_skipped_rows(s, *f, name, run);
    }
    return false;
}
