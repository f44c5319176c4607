/* SPDX-License-Identifier: Apache-2.0 */
/* Derived objects: reports and further messages, made within the transaction of their parent. They
 * count as made here: their trace has this passage, and they may leave over any connector. */
#pragma once

#include "mta/work/work.h"

/* ---- at once --------------------------------------------------------------------------------- */

/* Starts a further object in the transaction of parent. The caller then sets w->stored and calls
 * mta_work_decode(); in the end it frees w->mts_id and the arena. */
void mta_derive_begin(struct mta_work *parent, struct mta_work *w, struct arena *arena,
                      int64_t now_ms);
/* Stores it; with_content: it shares the parent's content. The caller then routes it. */
void mta_derive_put(const struct mta_work *parent, struct mta_work *w, bool with_content);
/* Passes its queue items and its error to parent, whose commit decides for both. */
void mta_derive_end(struct mta_work *parent, struct mta_work *w);
/* The stored form, in the parent's arena, of a changed copy of its APDU, with this passage and its
 * actions (enum mts_other_actions) in the traces. Out of memory is also the parent's error. */
int mta_derive_encode(struct mta_work *parent, struct mts_apdu apdu, unsigned actions,
                      struct slice *stored);

/* ---- in portions: after the parent's own recipients, before its reports ---------------------- */

/* Something that a work has still to do. */
struct mta_task {
    struct list link;
    /* Does one portion. True: it was the last. Tasks that it adds come before its next portion. */
    bool (*step)(struct mta_work *work, struct mta_task *task);
    void (*release)(struct mta_task *task); /* when it is done or abandoned; may be NULL */
};
void mta_work_add_task(struct mta_work *work, struct mta_task *task);
/* One portion. True: no task is left. */
bool mta_work_step_tasks(struct mta_work *work);
void mta_work_drop_tasks(struct mta_work *work);
