/* SPDX-License-Identifier: Apache-2.0 */
/* Derived objects are the reports and further messages that follow from an object. They are made
 * within its transaction, so that they become durable together with it. They count as made here:
 * their trace records this MTA, and they may leave over any connector. This header also has the
 * tasks by which a decision does long work, such as expanding a list, in portions. */
#pragma once

#include "mta/work/work.h"

/* ---- objects --------------------------------------------------------------------------------- */

/* Starts a further object in the transaction of parent. The caller then sets w->stored and calls
 * mta_work_decode(); in the end it frees w->mts_id and the arena. */
void mta_derive_begin(struct mta_work *parent, struct mta_work *w, struct arena *arena,
                      int64_t now_ms);
/* Stores the derived object. With with_content it shares the parent's content. The caller then
 * routes it. */
void mta_derive_put(const struct mta_work *parent, struct mta_work *w, bool with_content);
/* Passes the queue items and the error of the derived object on to parent, whose commit stores both
 * objects. If nothing refers to the derived object, it is deleted again. */
void mta_derive_end(struct mta_work *parent, struct mta_work *w);
/* Encodes a changed copy of the parent's APDU into the parent's arena, and adds this MTA with its
 * actions (enum mts_other_actions) to the traces. Out of memory is also the parent's error. */
int mta_derive_encode(struct mta_work *parent, struct mts_apdu apdu, unsigned actions,
                      struct slice *stored);

/* ---- tasks ----------------------------------------------------------------------------------- */

/* A long piece of work, such as the expansion of a list, which is done in portions. Tasks run after
 * the work's own recipients have been decided upon, and before its reports are made. */
struct mta_task {
    struct list link;
    /* Does one portion. True: it was the last. Tasks that it adds come before its next portion. */
    bool (*step)(struct mta_work *work, struct mta_task *task);
    void (*release)(struct mta_task *task); /* when it is done or abandoned; may be NULL */
    struct mta_task *next_postponed;
};
void mta_work_add_task(struct mta_work *work, struct mta_task *task);
/* Adds a task to a root work that waits until all others are done, including those that come later.
 * It is not released if it is abandoned while it waits. */
void mta_work_postpone_task(struct mta_work *root, struct mta_task *task);
bool mta_work_has_tasks(const struct mta_work *work);
/* Does one portion of the first task. Returns true if no task is left. */
bool mta_work_step_tasks(struct mta_work *work);
void mta_work_drop_tasks(struct mta_work *work);
