/* SPDX-License-Identifier: Apache-2.0 */
/* A list or a redirection gives a message new recipients. That makes a further message with the
 * same content, which is decided upon here as a task of its parent, in the same transaction. */
#include "mta/decide/decide.h"
#include "mta/work/derive.h"

#include <stdlib.h>
#include <string.h>

/* The total size of the further envelopes in a transaction is limited, because each of them repeats
 * all extensions that the peer has sent. */
enum { DERIVED_OCTETS_MAX = 32 * 1024 * 1024 };

struct further {
    struct mta_task task;
    struct slice stored;
    const struct mta_redirectors *redirectors;
    struct mta_work *work; /* made only when its turn comes, as thousands may be waiting */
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
    w->routing.redirectors = f->redirectors;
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
        f->work->txn = NULL; /* the transaction belongs to the root work */
    mta_work_free(&f->work);
}

int mta_decide_further(struct mta_work *parent, const struct mts_envelope *envelope,
                       unsigned actions, const struct mta_redirectors *redirectors)
{
    const struct mts_apdu apdu = {
        .which = parent->apdu.which, .message.envelope = *envelope, .probe = *envelope};
    struct further *f;
    struct slice stored;
    int error = X4_ELIMIT;

    if (parent->root->decide.derived_octets < DERIVED_OCTETS_MAX)
        error = mta_derive_encode(parent, apdu, actions, &stored);
    if (error)
        return error;
    f = mta_work_array(parent, 1, sizeof(*f));
    if (!f)
        return X4_ENOMEM;
    *f =
        (struct further){{.step = decide_further, .release = release_further}, stored, redirectors};
    parent->root->decide.derived_octets += stored.len;
    mta_work_add_task(parent, &f->task);
    return X4_OK;
}
