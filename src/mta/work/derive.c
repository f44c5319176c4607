/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/work/derive.h"

#include "base/error.h"
#include "mts/amend.h"

#include <stdlib.h>

/* Of all further envelopes in a transaction: each repeats the extensions that a peer has sent. */
enum { DERIVED_OCTETS_MAX = 32 * 1024 * 1024 };

void mta_derive_begin(struct mta_work *parent, struct mta_work *w, struct arena *arena,
                      int64_t now_ms)
{
    *w = (struct mta_work){
        .mta = parent->mta,
        .txn = parent->txn,
        .root = parent->root,
        .arena = arena,
        .object_id = store_new_id(parent->mta->store),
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
    mta_work_put_object(w, SLICE_NONE);
    if (w->content_len)
        store_share_content(w->txn, parent->object_id, w->object_id);
}

bool mta_work_is_needed(const struct mta_work *w)
{
    LIST_EACH(it, &w->items)
    {
        if (LIST_ITEM(it, struct mta_item, in_place)->object_id == w->object_id)
            return true;
    }
    return w->deliveries > 0;
}

void mta_derive_end(struct mta_work *parent, struct mta_work *w)
{
    if (!parent->error)
        parent->error = w->error;
    if (!mta_work_is_needed(w)) /* deletes the object, which nothing refers to */
        store_delete_item(w->txn, w->object_id, w->object_id);
    while (!list_empty(&w->items)) {
        struct list *item = w->items.next;

        list_remove(item);
        list_push_back(&parent->items, item);
    }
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
    env->deferred_delivery_time = SLICE_NONE; /* it has been served */
    if (!error)
        error = mts_encode(&ber_type_mts_apdu, &apdu, parent->arena, stored);
    if (error == X4_ENOMEM)
        parent->error = error;
    return error;
}

/* ---- tasks ----------------------------------------------------------------------------------- */

void mta_work_add_task(struct mta_work *w, struct mta_task *task)
{
    list_init(&task->link);
    list_push_back(&w->tasks, &task->link);
}

static void end_task(struct mta_task *task)
{
    list_remove(&task->link);
    task->release(task);
}

void mta_work_drop_tasks(struct mta_work *w)
{
    while (!list_empty(&w->tasks))
        end_task(LIST_ITEM(w->tasks.next, struct mta_task, link));
}

bool mta_work_step_tasks(struct mta_work *w)
{
    struct list *last = w->tasks.prev;
    struct mta_task *task;
    bool done;

    if (list_empty(&w->tasks))
        return true;
    w->choices = (struct mta_choices){.arena = NULL}; /* the event loop may have gone on */
    task = LIST_ITEM(w->tasks.next, struct mta_task, link);
    done = task->step(w, task);
    while (last->next != &w->tasks) {
        struct list *added = last->next;

        list_remove(added);
        list_push_back(&task->link, added); /* before it */
    }
    if (done)
        end_task(task);
    if (w->error)
        mta_work_drop_tasks(w);
    return list_empty(&w->tasks);
}

/* ---- further messages ------------------------------------------------------------------------ */

struct further {
    struct mta_task task;
    struct slice stored;
    const struct mta_redirectors *redirectors;
    struct mta_work *work; /* from its first portion on: thousands may be waiting */
};

static int begin_further(struct mta_work *parent, struct further *f)
{
    struct mta_work *w = f->work = malloc(sizeof(*w));
    int error;

    if (!w)
        return X4_ENOMEM;
    mta_derive_begin(parent, w, &w->memory, mta_wall(parent->mta));
    arena_init(w->arena, MTA_ARENA);
    memcpy(w->digest, parent->digest, sizeof(w->digest));
    w->stored = f->stored;
    w->redirectors = f->redirectors;
    error = mta_work_decode(w, NULL);
    if (error)
        return error;
    w->next_history.checksum = parent->next_history.checksum;
    w->next_history.composed = parent->next_history.composed;
    mta_derive_put(parent, w, true);
    return X4_OK;
}

static bool decide_further(struct mta_work *parent, struct mta_task *task)
{
    struct further *f = LIST_ITEM(&task->link, struct further, task.link);

    if (!parent->error && !f->work)
        parent->error = begin_further(parent, f);
    if (parent->error)
        return true;
    if (!mta_decide(f->work))
        return false;
    mta_derive_end(parent, f->work);
    return true;
}

static void release_further(struct mta_task *task)
{
    struct further *f = LIST_ITEM(&task->link, struct further, task.link);

    if (f->work)
        f->work->txn = NULL; /* the root's */
    mta_work_free(&f->work);
}

static int add_further(struct mta_work *parent, struct slice stored,
                       const struct mta_redirectors *redirectors)
{
    struct further *f = arena_alloc(parent->arena, sizeof(*f));

    if (!f)
        return parent->error = X4_ENOMEM;
    *f = (struct further){.task = {.step = decide_further, .release = release_further},
                          .stored = stored,
                          .redirectors = redirectors};
    parent->root->derived_octets += stored.len;
    mta_work_add_task(parent, &f->task);
    return X4_OK;
}

int mta_decide_further(struct mta_work *parent, const struct mts_envelope *envelope,
                       unsigned actions, const struct mta_redirectors *redirectors)
{
    const struct mts_apdu apdu = {
        .which = parent->apdu.which, .message.envelope = *envelope, .probe = *envelope};
    struct slice stored;
    int error = X4_ELIMIT;

    if (parent->root->derived_octets < DERIVED_OCTETS_MAX)
        error = mta_derive_encode(parent, apdu, actions, &stored);
    return error ? error : add_further(parent, stored, redirectors);
}
