/* SPDX-License-Identifier: Apache-2.0 */
/* A list or a redirection gives a message new recipients. That makes a further message with the
 * same content, which is decided upon here as a task of its parent, in the same transaction. */
#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/retain/track.h"
#include "mta/work/derive.h"
#include "mts/amend.h"

#include <stdlib.h>
#include <string.h>

/* The total size of the further envelopes in a transaction is limited, because each of them repeats
 * all extensions that the peer has sent. */
enum { DERIVED_OCTETS_MAX = 32 * 1024 * 1024 };

struct further {
    struct mta_task task;
    struct slice stored;
    const struct mta_redirectors *redirectors;
    bool is_courtesy_copy;
    bool is_circling_copy;
    bool stems_from_rule_copy; /* The root, which runs all courtesy copies, does not know this. */
    const char *submitter;     /* for the copy of a mail rule, which is tracked as a new message */
    int64_t borrowed;
    struct mta_work *work; /* made only when its turn comes, as thousands may be waiting */
};

static int begin_further(struct mta_work *parent, struct further *f)
{
    const bool is_rule_copy = f->submitter != NULL;
    struct mta_work *w = f->work = malloc(sizeof(*w));
    int error;

    if (!w)
        return X4_ENOMEM;
    mta_derive_begin(parent, w, parent->dry_run ? parent->arena : &w->memory,
                     mta_wall(parent->mta));
    arena_init(&w->memory, MTA_ARENA);
    memcpy(w->digest, parent->digest, sizeof(w->digest));
    w->stored = f->stored;
    w->routing.redirectors = f->redirectors;
    w->decide.is_circling_copy = f->is_circling_copy;
    error = mta_work_decode(w, NULL);
    if (error)
        return error;
    w->next_history.checksum = parent->next_history.checksum;
    w->next_history.is_distress = parent->next_history.is_distress;
    w->next_history.answers_distress = parent->next_history.answers_distress;
    w->next_history.was_in_doubt = parent->next_history.was_in_doubt;
    w->next_history.is_courtesy_copy = f->is_courtesy_copy;
    w->next_history.borrowed = f->borrowed;
    mta_mail_rules_inherit(w, parent, is_rule_copy || f->stems_from_rule_copy);
    mta_derive_put(parent, w, true);
    if (is_rule_copy && !w->dry_run)
        mta_track_arrival(w, (struct mta_submitter){.user = f->submitter}, SLICE_NONE,
                          &(struct ats){.priority = 0});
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

/* Makes the task, in the arena of the work that is to run it. */
static int make_further(struct mta_work *parent, struct mta_work *runner,
                        const struct mts_envelope *envelope, unsigned actions, struct further **out)
{
    const struct mts_apdu apdu = {
        .which = parent->apdu.which, .message.envelope = *envelope, .probe = *envelope};
    struct slice stored;
    int error = X4_ELIMIT;

    if (parent->root->decide.derived_octets < DERIVED_OCTETS_MAX)
        error = mta_derive_encode(parent, apdu, actions, &stored);
    if (error)
        return error;
    if (runner != parent)
        stored = arena_dup(runner->arena, stored);
    *out = slice_present(stored) ? arena_alloc(runner->arena, sizeof(**out)) : NULL;
    if (!*out)
        return parent->error = X4_ENOMEM;
    **out = (struct further){{.step = decide_further, .release = release_further}, stored};
    (*out)->borrowed = parent->next_history.borrowed;
    if (actions == MTS_DL_OPERATION) /* now the last list is our own */
        (*out)->borrowed &= ~MTA_BORROWED_LIST;
    parent->root->decide.derived_octets += stored.len;
    return X4_OK;
}

int mta_decide_further(struct mta_work *parent, const struct mts_envelope *envelope,
                       unsigned actions, const struct mta_redirectors *redirectors)
{
    struct further *f;
    const int error = make_further(parent, parent, envelope, actions, &f);

    if (error)
        return error;
    f->redirectors = redirectors;
    /* A list reports on its members by its own policy, so its owner learns of those that fail. */
    f->is_courtesy_copy = parent->next_history.is_courtesy_copy && actions == MTS_REDIRECTED;
    mta_work_add_task(parent, &f->task);
    return X4_OK;
}

/* Copies the chain into another arena, so that it outlives the works that it points into. */
static int keep_redirectors(const struct mta_redirectors *from, struct arena *arena,
                            const struct mta_redirectors **out)
{
    struct slice octets;
    const int error = mta_redirectors_encode(from, arena, &octets);

    return error ? error : mta_redirectors_decode(octets, arena, out);
}

/* A member of several lists is tried only once. If a courtesy copy reached him first, the reports
 * that the originator has requested of another list would be lost. So these copies come last in
 * the whole transaction. */
int mta_decide_courtesy_copy(struct mta_work *parent, const struct mts_envelope *envelope,
                             const struct conf_object *rule, bool is_circling)
{
    struct mta_work *root = parent->root;
    struct further *f;
    const int error = make_further(parent, root, envelope, MTS_REDIRECTED, &f);

    if (error)
        return error;
    if (keep_redirectors(parent->routing.redirectors, root->arena, &f->redirectors))
        return parent->error = X4_ENOMEM;
    if (rule)
        f->submitter = arena_printf(root->arena, "rule %s", conf_dn_leaf(rule->dn));
    if (rule && !f->submitter)
        return parent->error = X4_ENOMEM;
    f->is_courtesy_copy = true;
    f->is_circling_copy = is_circling;
    f->stems_from_rule_copy = mta_is_rule_copy(parent);
    mta_work_postpone_task(root, &f->task);
    return X4_OK;
}
