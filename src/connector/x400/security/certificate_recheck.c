/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/x400/security/certificate_recheck.h"

#include "connector/x400/state/state.h"

static void review(struct x400_assoc *a)
{
    a->review_due = false;
    x400_tls_review(a);
    x400_strong_review(a);
}

bool x400_trust_holds(struct x400_assoc *a)
{
    if (a->review_due)
        review(a);
    return !a->abort_why;
}

void x400_review_all(struct x400 *x)
{
    LIST_EACH(it, &x->associations)
    {
        review(LIST_ITEM(it, struct x400_assoc, link));
    }
}

void x400_review_next(void *ctx)
{
    struct x400 *x = ctx;

    LIST_EACH(it, &x->associations)
    {
        struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->review_due) {
            review(a);
            x->io->ops->timer_set(x->review_timer, 0);
            return;
        }
    }
}

/* Each check hashes the issuer's list, so with a large one mail goes on between any two. */
void x400_review_gradually(struct x400 *x)
{
    LIST_EACH(it, &x->associations)
    {
        LIST_ITEM(it, struct x400_assoc, link)->review_due = true;
    }
    x->io->ops->timer_set(x->review_timer, 0);
}
