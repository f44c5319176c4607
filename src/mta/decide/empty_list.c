/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out whether mail for a list would reach nobody, because the list and the lists in it have
 * no members, or only members whom the originator has exempted. The answers are noted for the
 * transaction, because a peer may name one list thousands of times. */
#include "mta/decide/decide.h"
#include "mta/dedup/claim.h"
#include "mta/dedup/dedup.h"

static struct mta_claim fact(const char *party, const char *word)
{
    return (struct mta_claim){.fact = MTA_FACT_EXEMPTED, .party = party, .passage = word};
}

/* An exempted member who is also a recipient of the message gets it anyway. */
static void note_exemptions(struct mta_work *w)
{
    struct ber_list names;

    if (!mta_claim_note(w, fact("all", "noted")))
        return;
    names = mta_work_history(w, &mta_work_abridged(w)->extensions, MTS_EXT_DL_EXEMPTED_RECIPIENTS);
    BER_FOR(const struct or_name, name, names)
        mta_claim_note(w, fact(mta_work_party(w, name).key, "exempted"));
    BER_FOR(const struct mts_recipient, r, mta_work_envelope(w->root)->recipients) {
        if (!r->unread)
            mta_claim_note(w, fact(mta_work_party(w, &r->name).key, "named"));
    }
}

static bool is_left_out(void *work, const struct mta_party *member)
{
    struct mta_work *w = work;

    if (!mts_extension_find(&mta_work_abridged(w)->extensions, MTS_EXT_DL_EXEMPTED_RECIPIENTS))
        return false;
    note_exemptions(w);
    if (!mta_claim_is_noted(w, fact(member->key, "exempted")))
        return false;
    return !mta_claim_is_noted(w, fact(member->key, "named"));
}

static int reaches_nobody(struct mta_work *w, const struct conf_object *list)
{
    const struct mta_member_filter filter = {is_left_out, w};
    int result;

    if (mta_claim_is_noted(w, fact(list->dn, "reaches somebody")))
        return 0;
    if (mta_claim_is_noted(w, fact(list->dn, "reaches nobody")))
        return 1;
    result = mta_list_reaches_nobody_with(mta_directory(w->mta), list, filter);
    mta_claim_note(w, fact(list->dn, result > 0 ? "reaches nobody" : "reaches somebody"));
    return result;
}

bool mta_list_is_dead_end(struct mta_work *w, uint32_t recipient, const struct conf_object *list,
                          struct ber_list expansions)
{
    const struct conf_object *outermost = list;
    int result = reaches_nobody(w, list);

    if (result > 0 && !mta_is_redirected(w, recipient)) {
        result = mta_list_outermost(mta_directory(w->mta), expansions, &outermost);
        if (result == X4_OK)
            result = reaches_nobody(w, outermost);
    }
    if (result < 0)
        w->error = result;
    return result > 0;
}
