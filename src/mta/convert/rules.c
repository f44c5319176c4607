/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/convert/rules.h"

#include "ipm/convert.h"

/* Stores have this layout. 0: the item is a report, or older than terms. */
enum { KNOWN = 1, DOWNGRADE_SHIFT = 1, DOWNGRADE_MASK = 3, FORMS_SHIFT = 3, SETS_SHIFT = 8 };
/* Copies are made as they are today. Release 0.2 stored its terms without this. */
enum { SECOND_EDITION = 1 << 30 };

/* Reading a connector's attributes costs too much to do it for each message. */
static struct mta_takes takes_of(const struct mta *mta, struct mta_queue *queue)
{
    struct mta_next_hop hop;

    if (queue->takes_read != mta->route_changes && *queue->dn == '/' &&
        mta_describe_next_hop(mta, queue->dn, &hop))
        queue->takes = hop.takes;
    queue->takes_read = mta->route_changes;
    return queue->takes;
}

uint32_t mta_terms_for(const struct mta_work *w, struct mta_queue *queue)
{
    const struct mta_takes takes = takes_of(w->mta, queue);
    uint32_t terms = KNOWN | (uint32_t)takes.downgrade << DOWNGRADE_SHIFT;

    if (w->kind != STORE_MESSAGE && w->kind != STORE_PROBE)
        return 0;
    if (takes.convert_relayed || w->next_history.composed)
        terms |= takes.refused_forms << FORMS_SHIFT | takes.refused_sets << SETS_SHIFT;
    return terms | SECOND_EDITION;
}

uint32_t mta_terms_of(const struct mta_work *w)
{
    if (w->recipients.history.terms)
        return (uint32_t)w->recipients.history.terms;
    return mta_terms_for(w, w->replaced->queue) & ((1u << FORMS_SHIFT) - 1);
}

struct mta_takes mta_terms_unpack(uint32_t terms)
{
    return (struct mta_takes){
        .downgrade = (enum mta_downgrade)(terms >> DOWNGRADE_SHIFT & DOWNGRADE_MASK),
        .refused_forms = terms >> FORMS_SHIFT & IPM_AS_ANY,
        .refused_sets = (terms & ~(uint32_t)SECOND_EDITION) >> SETS_SHIFT,
        .first_edition = !(terms & SECOND_EDITION),
    };
}

bool mta_terms_are_old(const struct mta_work *w)
{
    return mta_terms_of(w) != mta_terms_for(w, w->replaced->queue);
}

bool mta_terms_are_binding(const struct mta_item *item)
{
    return item->form || (item->in_doubt && !item->refused_in_doubt) ||
           (item->interrupted && item->denials < MTA_DENIALS_THAT_TELL);
}

void mta_terms_renew(struct mta_work *w)
{
    w->recipients.history.terms = mta_terms_for(w, w->replaced->queue);
    mta_work_requeue(w);
}
