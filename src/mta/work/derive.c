/* SPDX-License-Identifier: Apache-2.0 */
/* Makes derived objects, which are the reports and further messages that arise from a message and
 * are stored in its transaction (derive.h). It also runs the long tasks of a decision, such as the
 * expansion of a list, in portions. */
#include "mta/work/derive.h"

#include "mts/amend.h"

#include <assert.h>

void mta_derive_begin(struct mta_work *parent, struct mta_work *w, struct arena *arena,
                      int64_t now_ms)
{
    *w = (struct mta_work){
        .mta = parent->mta,
        .txn = parent->txn,
        .dry_run = parent->dry_run,
        .root = parent->root,
        .arena = arena,
        .object_id =
            parent->dry_run ? ++parent->dry_run->last_id : store_new_id(parent->mta->store),
        .source = "",
        .from_other_md = true,
        .arrival_ms = now_ms,
    };
    list_init(&w->items);
    list_init(&w->tasks);
}

void mta_derive_put(const struct mta_work *parent, struct mta_work *w, bool with_content)
{
    if (with_content)
        w->content_len = parent->content_len;
    if (w->dry_run)
        return;
    mta_work_put_object(w, SLICE_NONE);
    if (w->content_len)
        store_share_content(w->txn, parent->object_id, w->object_id);
}

bool mta_work_is_needed(const struct mta_work *w)
{
    LIST_FOR(struct mta_item, item, &w->items, in_place) {
        if (item->object_id == w->object_id)
            return true;
    }
    return w->deliveries > 0;
}

void mta_derive_end(struct mta_work *parent, struct mta_work *w)
{
    assert(w->root == parent->root);
    if (!parent->error)
        parent->error = w->error;
    if (!w->dry_run && !mta_work_is_needed(w)) /* deletes the object, which nothing refers to */
        store_delete_item(w->txn, w->object_id, w->object_id);
    list_move_all(&parent->items, &w->items);
}

int mta_derive_encode(struct mta_work *parent, struct mts_apdu apdu, unsigned actions,
                      struct slice *stored)
{
    const struct ber_optint *released = &parent->next_history.released_ms;
    const bool is_report = parent->kind == STORE_REPORT;
    struct mts_envelope *env = parent->kind == STORE_PROBE ? &apdu.probe : &apdu.message.envelope;
    struct mts_report_envelope *report = &apdu.report.envelope;
    const struct mts_passage passage = {
        .own = &parent->mta->settings->identity,
        .arrival_ms = parent->arrival_ms,
        .deferred_ms =
            released->present ? released->value : mts_deferred_until(env, parent->arrival_ms),
        .actions = actions,
    };
    int error = mts_record_passage(
        &passage, *parent->source == '\0', is_report ? &report->trace : &env->trace,
        is_report ? &report->extensions : &env->extensions, parent->arena);

    apdu.raw = apdu.message.raw = apdu.report.raw = env->raw = report->raw = SLICE_NONE;
    env->deferred_delivery_time = SLICE_NONE; /* that time has been waited for */
    if (!error)
        error = mts_encode(&ber_type_mts_apdu, &apdu, parent->arena, stored);
    if (error == X4_ENOMEM)
        parent->error = error;
    return error;
}

/* ---- tasks ----------------------------------------------------------------------------------- */

void mta_work_add_task(struct mta_work *w, struct mta_task *task)
{
    list_push_back(&w->tasks, &task->link);
}

void mta_work_postpone_task(struct mta_work *root, struct mta_task *task)
{
    assert(root == root->root);
    task->next_postponed = root->decide.postponed;
    root->decide.postponed = task;
}

bool mta_work_has_tasks(const struct mta_work *w)
{
    return !list_empty(&w->tasks) || w->decide.postponed;
}

static void end_task(struct mta_task *task)
{
    list_remove(&task->link);
    if (task->release)
        task->release(task);
}

void mta_work_drop_tasks(struct mta_work *w)
{
    w->decide.postponed = NULL;
    while (!list_empty(&w->tasks))
        end_task(LIST_ITEM(w->tasks.next, struct mta_task, link));
}

bool mta_work_step_tasks(struct mta_work *w)
{
    struct mta_task *task = w->decide.postponed;
    struct list *last;
    bool done;

    if (list_empty(&w->tasks)) {
        if (!task)
            return true;
        w->decide.postponed = task->next_postponed;
        mta_work_add_task(w, task);
    }
    last = w->tasks.prev;
    /* queues may have changed meanwhile */
    w->routing.choices = (struct mta_choices){.arena = NULL};
    task = LIST_ITEM(w->tasks.next, struct mta_task, link);
    done = task->step(w, task);
    while (last->next != &w->tasks)
        list_move_back(&task->link, last->next); /* before the task that has added it */
    if (done)
        end_task(task);
    if (w->error)
        mta_work_drop_tasks(w);
    return !mta_work_has_tasks(w);
}
