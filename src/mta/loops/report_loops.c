/* SPDX-License-Identifier: Apache-2.0 */
/* Limits our non-delivery reports to a neighbour's list that would send them to its members as new
 * messages, so that each would fail again. */
#include "mta/loops/loops.h"

#include "mta/loops/marks.h"

enum {
    REPORTS = 8,         /* the limit for one member in a day */
    REPORTS_ON_OURS = 2, /* the limit if the message was made from something we had sent */
};

/* Returns the list that has submitted this message anew, or NULL. A list that expands within the
 * MTS marks the trace, and passes reports back (R4.7c). One that submits anew is a user of the MTS,
 * and may mistake our report for a message to its members. */
static const struct or_name *submitting_list(struct mta_work *root)
{
    const struct ber_list *trace = &mta_work_envelope(root)->trace;
    const struct ber_list lists = mta_work_expansions(root);

    for (size_t i = 0; lists.count > 0 && i < trace->count; i++) {
        if (ber_bit(&BER_ITEM(*trace, struct mts_trace_element, i)->info.other_actions, 1))
            return NULL;
    }
    return lists.count ? &BER_ITEM(lists, struct mts_dl_expansion, lists.count - 1)->name : NULL;
}

/* When the MTA PP turns a report of ours into a message, that message has a new identifier but
 * keeps the trace of the report. */
static bool is_made_of_ours(const struct mta_work *root)
{
    const struct mts_envelope *env = mta_work_envelope(root);
    const struct mts_gdi *own = &root->mta->settings->identity.gdi;

    return mts_trace_begins_with(&env->trace, own) && !mts_gdi_equal(&env->identifier.gdi, own);
}

/* Each round of such a loop has a new content, so we count reports with the same list, originator
 * and failed recipient instead. Failures of queued items are not counted: after an outage there are
 * many, and they are no loop. */
bool mta_loop_withholds_report(struct mta_work *w, uint32_t recipient)
{
    struct mta_work *root = w->root;
    const struct or_name *list = root->kind == STORE_MESSAGE && *root->source && !root->replaced
                                     ? submitting_list(root)
                                     : NULL;
    struct mta_mark counter;

    if (!list)
        return false;
    counter = mta_mark_of(w, "reported", slice_str(mta_work_party(w, list).key),
                          mta_work_originator(w), mta_work_recipient(w, recipient));
    if (mta_mark_count(w, counter, is_made_of_ours(root) ? REPORTS_ON_OURS : REPORTS))
        return false;
    MTA_WORK_EVENT(w, EVENT_REPORT_WITHHELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", root->source), EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, recipient)));
    return true;
}
