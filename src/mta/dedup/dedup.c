/* SPDX-License-Identifier: Apache-2.0 */
/* Sees to it that each recipient is delivered to once, and each result is reported once. An MTA
 * that got no confirmation may send a message again over another route or in another protocol. The
 * same recipient then arrives here in other octets, and the digest of the APDU does not match. So
 * every recipient that ends here (delivered, reported, returned) is claimed in the same
 * transaction. A recipient that was returned can still be delivered to when a later copy makes that
 * possible, but is not reported as failed again. This file also spares a mailbox a second copy
 * through lists or deputies, removes from a report the results that the originator already knows,
 * and tells from reports that an unconfirmed item has arrived. */
#include "mta/config/identifiers.h"
#include "mta/dedup/claim.h"
#include "mta/dedup/resend.h"
#include "mta/retain/track.h"
#include "mts/report_match.h"

#include "mta/dedup/dedup.h"
#include "mts/amend.h"

static bool log_duplicate(struct mta_work *w)
{
    w->root->counters->duplicates++;
    MTA_WORK_EVENT(w, EVENT_DUPLICATE_DROPPED, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source));
    return false;
}

/* There is only one copy of what is submitted here. */
static bool is_submitted_here(const struct mta_work *w)
{
    return *w->source == '\0';
}

bool mta_dedup_may_deliver(struct mta_work *w, uint32_t recipient)
{
    struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_DELIVERED);

    claim.resend_count = 0; /* for all copies */
    if (is_submitted_here(w) || !mta_claim_exists(w, claim))
        return true;
    return log_duplicate(w);
}

void mta_dedup_note_delivered(struct mta_work *w, uint32_t recipient)
{
    struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_DELIVERED);

    claim.resend_count = 0;
    if (is_submitted_here(w))
        return;
    mta_claim_insist(w, claim);
    if (w->resent_for || mta_claim_exists(w, mta_claim_for(w, recipient, MTA_FACT_RETURNED)))
        mta_resend_log(w, recipient);
}

/* The claim of a delivery to a deputy leaves out the redirection history, because a second copy may
 * have lost it in 1984 P1. */
static struct mta_claim as_deputy(struct mta_work *w, uint32_t recipient)
{
    struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_DEPUTY_SERVED);

    claim.resend_count = 0;
    claim.bare = true;
    return claim;
}

bool mta_dedup_deputy_has_copy(struct mta_work *w, uint32_t recipient)
{
    const struct mta_claim claim = as_deputy(w, recipient);

    if (!*w->root->source || mta_work_is_expanded(w) || !mta_claim_is_stored(w, claim))
        return false;
    log_duplicate(w);
    return true;
}

void mta_dedup_note_deputy_copy(struct mta_work *w, uint32_t recipient)
{
    const struct mta_claim claim = as_deputy(w, recipient);

    if (mts_extension_find(claim.extensions, MTS_EXT_REDIRECTION_HISTORY))
        mta_claim_add(w, claim);
}

/* ---- several ways through lists -------------------------------------------------------------- */

/* Not every gateway to 1984 records that it has converted content type 22 to type 2. */
static bool may_be_converted(const struct mts_envelope *env)
{
    return mts_converted_eits(&env->trace) || (env->content_type.which == MTS_CONTENT_BUILT_IN &&
                                               env->content_type.built_in == MTS_CONTENT_P2);
}

static struct mta_claim copy_claim(struct mta_work *w, uint32_t recipient, const char *dn,
                                   enum mta_fact fact)
{
    struct mta_claim claim = mta_claim_for(w, recipient, fact);

    claim.party = dn;
    claim.converted = may_be_converted(mta_work_envelope(w));
    return claim;
}

static struct mta_claim entry_note(struct mta_work *w, uint32_t recipient)
{
    struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_ENTERED);

    claim.number = 0;
    return claim;
}

/* A sender cannot know that two addresses belong to one mailbox, and an application would process
 * both entries. But each addressee of a distress message must acknowledge it, and X.411 requires a
 * delivery for an address that the originator has repeated. */
static bool needs_another_entry(struct mta_work *w, uint32_t recipient)
{
    if (mta_work_is_expanded(w))
        return false;
    return w->next_history.is_distress || mta_claim_is_noted(w, entry_note(w, recipient));
}

/* A later copy is recognized without its history of list expansions, because 1984 P1 drops that. */
bool mta_dedup_has_copy(struct mta_work *w, uint32_t recipient, const char *dn)
{
    const struct mta_claim served = copy_claim(w, recipient, dn, MTA_FACT_SERVED);
    struct mta_claim by_list = copy_claim(w, recipient, dn, MTA_FACT_BY_LIST);

    if (w->kind != STORE_MESSAGE)
        return false;
    if (mta_claim_exists(w, served))
        return !needs_another_entry(w, recipient) || mta_claim_is_stored(w, served) ||
               mta_claim_exists(w, by_list);
    if (!by_list.converted)
        return false;
    by_list.converted = false; /* has it got the original? */
    return mta_claim_exists(w, by_list);
}

void mta_dedup_note_copy(struct mta_work *w, uint32_t recipient, const char *dn, bool is_list)
{
    const struct mta_claim served = copy_claim(w, recipient, dn, MTA_FACT_SERVED);
    const struct mta_claim by_list = copy_claim(w, recipient, dn, MTA_FACT_BY_LIST);

    if (is_list || mta_work_is_expanded(w))
        mta_claim_add(w, by_list);
    else if (is_submitted_here(w) && mta_work_envelope(w)->recipients.count == 1 && w == w->root)
        return; /* there is no other copy */
    else if (w != w->root || mta_work_envelope(w)->recipients.count > 1)
        mta_claim_note(w, entry_note(w, recipient));
    mta_claim_insist(w, served);
}

void mta_dedup_note_kept(struct mta_work *w, uint32_t recipient, const char *dn)
{
    mta_claim_add(w, copy_claim(w, recipient, dn, MTA_FACT_SERVED));
}

/* X.411 owes a delivery to each recipient that the originator has named, also after a redirection.
 * It owes none to a courtesy copy, and lets us spare the members of lists a second one. */
static bool is_unnamed(struct mta_work *w)
{
    return w->next_history.is_courtesy_copy || mta_work_is_expanded(w);
}

bool mta_is_redirected(const struct mta_work *w, uint32_t recipient)
{
    return mts_extension_find(&mta_work_fields(w, recipient)->extensions,
                              MTS_EXT_REDIRECTION_HISTORY) != NULL;
}

/* Without the recipient's history, MTA_FACT_SERVED is about the mailbox in its own right. */
static bool holds(struct mta_work *w, const char *dn, enum mta_fact fact)
{
    return mta_claim_exists(w, (struct mta_claim){.fact = fact, .party = dn});
}

/* A member keeps its own entry beside one for a named recipient. Otherwise the number of entries
 * would depend on which of the two is decided upon first. */
bool mta_dedup_has_under_other_name(struct mta_work *w, uint32_t recipient, const char *dn)
{
    if (w->kind != STORE_MESSAGE || !is_unnamed(w))
        return false;
    return holds(w, dn, MTA_FACT_FOR_UNNAMED) ||
           (mta_is_redirected(w, recipient) &&
            (holds(w, dn, MTA_FACT_SERVED) || holds(w, dn, MTA_FACT_FOR_NAMED)));
}

void mta_dedup_note_other_name(struct mta_work *w, uint32_t recipient, const char *dn)
{
    const enum mta_fact fact = is_unnamed(w) ? MTA_FACT_FOR_UNNAMED : MTA_FACT_FOR_NAMED;

    if (mta_is_redirected(w, recipient))
        mta_claim_add(w, (struct mta_claim){.fact = fact, .party = dn});
}

bool mta_dedup_spare_copy(struct mta_work *w, uint32_t recipient, const char *dn)
{
    MTA_WORK_EVENT(w, EVENT_ALREADY_SERVED, EV_STR("mts-id", w->mts_id),
                   EV_STR("to", mta_work_recipient(w, recipient)));
    mta_track_work(
        w, "already-served",
        json_pack("{s:s, s:s}", "address", mta_work_recipient(w, recipient), "object", dn));
    return !mta_work_is_expanded(w);
}

/* 1984 P1 drops the marks of expansions from the trace, so what a list sends back looks like a
 * loop. That is no failure for those who have the message. */
static bool is_back_from_list(struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const struct mts_recipient *r =
        env ? BER_ITEM(env->recipients, struct mts_recipient, recipient) : NULL;
    const struct conf_object *own = r && !r->unread ? mta_work_party(w, &r->name).object : NULL;

    if (!own || !mta_dedup_has_copy(w, recipient, own->dn))
        return false;
    mta_dedup_spare_copy(w, recipient, own->dn);
    return true;
}

/* ---- items that have arrived without a confirmation ------------------------------------------ */

/* Makes the claim of a result specific to its reader, who is the one that the report goes to.
 * Lists, their owners and the originator may all be at this MTA. Each of them is told once,
 * whatever redirections and lists the recipient has passed. The reader is always part of the claim,
 * because after 1984 P1 the report for an owner looks like any other. scratch is as for
 * mta_work_redirections(). */
static struct mta_claim for_reader(struct mta_work *w, struct mta_claim claim,
                                   struct arena *scratch)
{
    static const struct ber_list none = {.count = 0};
    const struct ber_list history = mta_work_redirections(w, claim.extensions, scratch);

    if (history.count > 0)
        claim.address = &BER_ITEM(history, struct mts_redirection, 0)->intended.name.address;
    claim.extensions = &none;
    claim.reader = claim.result ? &w->apdu.report.envelope.destination.address
                                : &mta_work_envelope(w)->originator.address;
    return claim;
}

/* Has a result of this type been reported? The store may also have claims without a reader, from a
 * release without lists. */
static bool was_reported_as(struct mta_work *w, struct mta_claim claim, enum mta_result result)
{
    struct arena scratch;
    bool known;

    claim.result_type = result;
    if (mta_claim_is_stored(w, claim))
        return true;
    claim = for_reader(w, claim, &scratch);
    known = mta_claim_exists(w, claim);
    claim.intended = claim.address; /* see is_unseen_for_intended() */
    known = known || mta_claim_exists(w, claim);
    arena_free(&scratch);
    return known;
}

static bool was_reported(struct mta_work *w, uint32_t recipient)
{
    const struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_REPORTED);

    return was_reported_as(w, claim, MTA_RESULT_DELIVERY) ||
           was_reported_as(w, claim, MTA_RESULT_HANDOVER) ||
           was_reported_as(w, claim, MTA_RESULT_FAILURE);
}

/* A report on one recipient of an unconfirmed item shows that the next hop has the item, and so is
 * responsible for all its recipients. That does not hold for the members of a list, because a
 * report on a member may be about a copy from another list. */
bool mta_dedup_has_arrived(struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    if (w->dedup.has_arrived || !w->replaced || !w->replaced->in_doubt || !env ||
        !mta_is_own_identifier(w->mta, &env->identifier) || mta_work_is_expanded(w))
        return w->dedup.has_arrived;
    for (size_t i = 0; i < w->recipients.count && !w->dedup.has_arrived; i++)
        w->dedup.has_arrived = was_reported(w, w->recipients.index[i]);
    if (w->dedup.has_arrived)
        MTA_WORK_EVENT(w, EVENT_ARRIVED_UNCONFIRMED, EV_STR("mts-id", w->mts_id),
                       EV_STR("connector", w->replaced->queue->dn));
    else if (mta_serializer_count(&w->mta->works->serializer, &w->apdu))
        w->error = X4_EBUSY;
    return w->dedup.has_arrived || w->error;
}

/* ---- given up -------------------------------------------------------------------------------- */

bool mta_dedup_may_give_up(struct mta_work *w, uint32_t recipient, bool looped)
{
    if (mta_dedup_has_arrived(w))
        return false;
    if (is_submitted_here(w))
        return true;
    if (!mta_dedup_may_deliver(w, recipient) || (looped && is_back_from_list(w, recipient)))
        return false;
    if (mta_claim_exists(
            w, mta_claim_for(w, recipient, looped ? MTA_FACT_RETURNED : MTA_FACT_LOOPED)) ||
        !mta_claim_add(w,
                       mta_claim_for(w, recipient, looped ? MTA_FACT_LOOPED : MTA_FACT_RETURNED)))
        return log_duplicate(w);
    return !mta_resend_was_returned(w, recipient) || log_duplicate(w);
}

/* ---- results for an originator --------------------------------------------------------------- */

/* Rewrites the report with only the new results. */
static void keep_unseen(struct mta_work *w, const struct ber_list *unseen)
{
    struct mts_report *report = &w->apdu.report;

    w->apdu.raw = report->raw = report->content.raw = SLICE_NONE;
    report->content.recipients = *unseen;
    if (mts_encode(&ber_type_mts_apdu, &w->apdu, w->arena, &w->stored))
        w->error = X4_ENOMEM;
    if (!w->error)
        mta_work_put_object(w, SLICE_NONE); /* the content does not change */
}

/* Of a redirection, 1984 P1 keeps only the originally intended name. That name alone does not
 * identify the recipient, since all members of a list may have the list's name there. So the result
 * is claimed under the actual and the intended name together. A second claim records that there is
 * a result in place of the intended recipient. */
static bool is_unseen_for_intended(struct mta_work *w, const struct mts_reported_recipient *r,
                                   struct mta_claim claim)
{
    const struct or_address *intended = &r->originally_intended->address;

    if (!or_address_equal(claim.address, intended)) {
        claim.address = intended;
        if (claim.result_type == MTA_RESULT_FAILURE && mta_claim_exists(w, claim))
            return false;
        claim.intended = intended;
        mta_claim_add(w, claim);
    }
    claim.address = &r->actual.address;
    claim.intended = intended;
    return or_address_equal(claim.address, intended) || mta_claim_add(w, claim);
}

static enum mta_result result_of(const struct mts_reported_recipient *r)
{
    const struct mts_report_type *type = &r->last_trace.report_type;

    if (type->which != MTS_REPORT_DELIVERY)
        return MTA_RESULT_FAILURE;
    return mts_is_handover(type) ? MTA_RESULT_HANDOVER : MTA_RESULT_DELIVERY;
}

/* After a delivery, a failure is about another copy. After a handover, it is a bounce from the
 * other mail system, unless this MTA has produced the failure itself. */
static bool is_failure_outdated(struct mta_work *w, struct mta_claim claim)
{
    const bool is_own_failure = w->root->kind != STORE_REPORT;

    return was_reported_as(w, claim, MTA_RESULT_DELIVERY) ||
           was_reported_as(w, claim, MTA_RESULT_FAILURE) ||
           (is_own_failure && was_reported_as(w, claim, MTA_RESULT_HANDOVER));
}

/* A handover adds nothing to a delivery. It does add to a failure, because that failure may be
 * about a copy that was given up in doubt. */
static bool is_handover_outdated(struct mta_work *w, struct mta_claim claim)
{
    struct arena scratch;
    bool is_delivered;

    claim.result_type = MTA_RESULT_DELIVERY;
    is_delivered = mta_claim_exists(w, for_reader(w, claim, &scratch));
    arena_free(&scratch);
    return is_delivered || mta_claim_is_stored(w, claim);
}

static bool is_outdated(struct mta_work *w, struct mta_claim claim)
{
    switch (claim.result_type) {
    case MTA_RESULT_FAILURE: return is_failure_outdated(w, claim);
    case MTA_RESULT_HANDOVER: return is_handover_outdated(w, claim);
    default: return mta_claim_is_stored(w, claim); /* see was_reported_as() */
    }
}

static bool is_unseen(struct mta_work *w, const struct mts_reported_recipient *r)
{
    struct mta_claim claim = {.fact = MTA_FACT_REPORTED,
                              .number = r->number,
                              .address = &r->actual.address,
                              .extensions = &r->extensions,
                              .result = &w->apdu.report.content,
                              .result_type = result_of(r)};
    /* A message that is only now being submitted has had no results, unless by way of lists or
     * deputies. */
    const bool is_first = is_submitted_here(w->root) && !w->root->object_exists &&
                          w->root->kind != STORE_REPORT && !w->root->decide.derived_octets;
    struct arena scratch;
    bool unseen;

    if (!is_first && is_outdated(w, claim))
        return false;
    claim = for_reader(w, claim, &scratch);
    unseen =
        mta_claim_add(w, claim) && (!r->originally_intended || is_unseen_for_intended(w, r, claim));
    arena_free(&scratch);
    return unseen;
}

bool mta_dedup_filter_report(struct mta_work *w)
{
    const struct mts_report_content *content = &w->apdu.report.content;
    const size_t count = content->recipients.count;
    struct mts_reported_recipient *items = mta_work_array(w, count, sizeof(*items));
    struct ber_list unseen = {.items = items};

    if (!items)
        return false;
    mta_claim_identity(w); /* before results are removed */
    for (size_t i = 0; i < count; i++) {
        const struct mts_reported_recipient *r =
            BER_ITEM(content->recipients, struct mts_reported_recipient, i);

        if (is_unseen(w, r))
            items[unseen.count++] = *r;
    }
    if (unseen.count == 0) /* two lists with one owner make no duplicate to log */
        return !w->report.lists_passed && log_duplicate(w);
    if (unseen.count < count)
        keep_unseen(w, &unseen);
    return true;
}
