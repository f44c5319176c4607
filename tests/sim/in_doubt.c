/* SPDX-License-Identifier: Apache-2.0 */
#include "in_doubt.h"

#include "mta/decision.h"

#include <assert.h>

enum { COMMITTING_MAX = 16 * 1024 };

/* Of all nodes, in the order of their commits. */
static const struct mta_decision *committing[COMMITTING_MAX];
static size_t count;

void __real_mta_answers_write(struct mta_answers *answers, struct store_txn *txn);
void __wrap_mta_answers_write(struct mta_answers *answers, struct store_txn *txn);
bool __real_mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
bool __wrap_mta_decision_revise(struct mta_decision *decision, bool was_objected_to);
void __real_mta_decision_free(struct mta_decision *decision);
void __wrap_mta_decision_free(struct mta_decision *decision);

static void log_events(const struct mta_decision *decision)
{
    const struct mta *mta = decision->answers.mta;

    for (const struct mta_held_event *e = decision->events.first; e; e = e->next)
        log_event(mta_log(mta), mta_wall(mta), e->number, e->fields, e->count);
}

/* False: it was not being committed. */
static bool end_commit(const struct mta_decision *decision)
{
    for (size_t i = 0; i < count; i++) {
        if (committing[i] != decision)
            continue;
        memmove(&committing[i], &committing[i + 1], (--count - i) * sizeof(*committing));
        return true;
    }
    return false;
}

void __wrap_mta_answers_write(struct mta_answers *answers, struct store_txn *txn)
{
    assert(count < COMMITTING_MAX);
    committing[count++] = LIST_ITEM(&answers->link, struct mta_decision, answers.link);
    __real_mta_answers_write(answers, txn);
}

bool __wrap_mta_decision_revise(struct mta_decision *decision, bool was_objected_to)
{
    end_commit(decision);
    return __real_mta_decision_revise(decision, was_objected_to);
}

/* After a commit that has succeeded, no event is left. */
void __wrap_mta_decision_free(struct mta_decision *decision)
{
    if (end_commit(decision))
        log_events(decision);
    __real_mta_decision_free(decision);
}

void sim_log_commits_in_doubt(const struct mta *mta)
{
    for (size_t i = 0; i < count; i++) {
        if (committing[i]->answers.mta == mta)
            log_events(committing[i]);
    }
}
