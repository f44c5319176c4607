/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the steps of a dry run to its observer, and limits its size (dry_run.h). */
#include "mta/work/work.h"

bool mta_dry_run_observe(struct mta_work *w, const struct mta_step *step)
{
    struct mta_dry_run *run = w->dry_run;

    if (!run)
        return false;
    /* Copies come last in a transaction, so all later steps stem from copies too. */
    run->is_copy |= w->next_history.is_courtesy_copy;
    if (!w->error)
        w->error = run->observe(run->ctx, w, step);
    return true;
}

bool mta_dry_run_may_branch(struct mta_work *w)
{
    struct mta_dry_run *run = w->dry_run;

    if (!run)
        return true;
    if (run->branches++ >= run->branch_limit)
        run->is_partial = true;
    return !run->is_partial;
}

bool mta_dry_run_has_one_path(const struct mta_work *w)
{
    return w->dry_run && w->dry_run->branch_limit == 0;
}

bool mta_dry_run_is_anonymous(const struct mta_work *w)
{
    return w->dry_run && or_address_absent(&mta_work_envelope(w)->originator.address);
}
