/* SPDX-License-Identifier: Apache-2.0 */
/* Attributes a bounce to connectors, a mailbox and a mail rule (work/bounces.h). Bounces that do
 * not indicate a fault, such as those of Internet spam, are ignored. */
#include "mta/report/report.h"

#include "mta/config/identifiers.h"
#include "mta/convert/extension_encoding.h"
#include "mta/routing/internet_mail.h"
#include "mta/routing/routing.h"
#include "mta/routing/unrouted.h"
#include "mta/work/decision.h"
#include "mts/copy_identifier.h"

/* Returns the connector that mail for the address normally takes, or NULL. */
static struct mta_queue *usual_route(struct mta *mta, const struct or_address *to)
{
    const struct mta_route_query query = {.to = to, .from = "", .exclude = ""};

    return or_address_absent(to) ? NULL : mta_find_route(mta, &query).queue;
}

/* ---- the copies of mail rules ---------------------------------------------------------------- */

void mta_bounce_note_copy(struct mta_work *w, const char *rule, struct slice copy_local_id)
{
    const struct mta_bounce copy = {
        .is_for_rule = true, .copying_rule = rule, .message = mta_hash(copy_local_id)};

    if (w->root->decision)
        mta_decision_hold_bounce(w->root->decision, &copy);
}

/* Returns false if the message is not a rule's copy. Nobody gets a report on a copy, so every
 * failure counts, even if the original is Internet mail. */
static bool hold_if_copy(struct mta_work *w, const struct mts_identifier *id,
                         struct mta_bounce bounce)
{
    if (!mts_is_copy_identifier(id->local) || !mta_is_own_identifier(w->mta, id))
        return false;
    bounce.is_for_rule = true;
    bounce.message = mta_hash(id->local);
    mta_decision_hold_bounce(w->root->decision, &bounce);
    return true;
}

/* ---- our own bounces ------------------------------------------------------------------------- */

/* Returns true for failures that the size limit, delivery restrictions or protocol of an outbound
 * connector can cause. */
static bool may_be_refused_by_connector(const struct mts_outcome *failure)
{
    return failure->reason == MTS_RESTRICTED_DELIVERY ||
           failure->diagnostic == MTS_CONTENT_TOO_LONG ||
           failure->diagnostic == MTS_UNABLE_TO_DOWNGRADE;
}

static void find_destination(struct mta_work *w, const struct mts_outcome *failure,
                             struct mta_bounce *bounce)
{
    const struct mts_recipient *recipient = mta_work_fields(w, failure->recipient);
    const struct or_address *address = &recipient->name.address;
    const struct conf_object *mailbox;

    if (w->decide.refusal || recipient->unread)
        return;
    if (failure->diagnostic == MTS_UNRECOGNISED_OR_NAME) {
        if (mta_lacks_route(w->mta, address))
            bounce->unrouted = mta_destination_text(w->mta, address, w->arena);
        return;
    }
    mailbox = mta_work_mailbox(w, address);
    /* A disabled mailbox is meant to bounce its mail. */
    if (mailbox && conf_bool(mailbox, "enabled"))
        bounce->mailbox = mailbox->dn;
    else if (!mailbox && may_be_refused_by_connector(failure))
        bounce->to = usual_route(w->mta, address);
}

/* Mail that expires or runs out of attempts has already raised an alert while it was queued. */
static bool is_result_of_outage(const struct mts_outcome *failure)
{
    return failure->diagnostic == MTS_MAXIMUM_TIME_EXPIRED ||
           failure->reason == MTS_TRANSFER_FAILURE;
}

void mta_bounce_note_failure(struct mta_work *w, const struct mts_outcome *failure)
{
    struct mta_decision *decision = w->root->decision;
    struct mta_bounce bounce = {.recipients = 1,
                                .reason = failure->reason,
                                .diagnostic = failure->diagnostic,
                                .detail = failure->supplementary};
    bool is_full_mailbox;

    if (!decision || w->kind != STORE_MESSAGE || w->decide.is_returned_by_operator)
        return;
    if (!w->replaced || w->replaced->queue == w->mta->deferred)
        find_destination(w, failure, &bounce);
    else if (!is_result_of_outage(failure))
        bounce.to = w->replaced->queue;
    if (hold_if_copy(w, &mta_work_envelope(w)->identifier, bounce))
        return;

    /* Anybody can send spam, so Internet mail counts only if the fault is certainly ours. */
    is_full_mailbox = bounce.mailbox && failure->diagnostic == MTS_RECIPIENT_UNAVAILABLE;
    if (mta_is_internet_mail(w->root)) {
        if (!is_full_mailbox)
            return;
    } else if (w == w->root) { /* The sender is not to blame for list members or forwarding. */
        bounce.from = decision->came_over;
    }
    bounce.message = mta_hash(slice_str(w->mts_id));
    bounce.address = mta_work_recipient(w, (uint32_t)failure->recipient);
    mta_decision_hold_bounce(decision, &bounce);
}

void mta_bounce_note_delivery(struct mta_work *w, const char *mailbox)
{
    const struct mta_bounce_observer *observer = &w->mta->works->bounce_observer;

    if (observer->follows && w->root->decision && observer->follows(observer->ctx, mailbox))
        mta_decision_hold_bounce(w->root->decision, &(struct mta_bounce){.mailbox = mailbox});
}

/* ---- the bounces of other MTAs --------------------------------------------------------------- */

static void hold_reported(struct mta_work *w, const struct mts_reported_recipient *first,
                          int64_t count)
{
    const struct mts_non_delivery_report *failure = &first->last_trace.report_type.non_delivery;
    const struct or_name *name =
        first->originally_intended ? first->originally_intended : &first->actual;
    struct mta_bounce bounce = {
        .from = usual_route(w->mta, &w->apdu.report.envelope.destination.address),
        /* A report need not return over the connector that its message took. */
        .to = first->unread ? NULL : usual_route(w->mta, &name->address),
        .recipients = count,
        .message = mta_hash(slice_str(mta_report_subject(w))),
        .is_remote = true,
        .reason = failure->reason,
        .diagnostic = failure->diagnostic.present ? failure->diagnostic.value : MTS_NO_DIAGNOSTIC,
        .detail = arena_str(w->arena, first->supplementary),
        .address = mta_name_text(w->arena, name, first->unread)};

    if (hold_if_copy(w, &w->apdu.report.content.subject, bounce))
        return;
    if (!w->routing.group_count) /* The report is not relayed, so the sender is local. */
        bounce.from = NULL;
    if (!bounce.to)
        bounce.to = w->decision->came_over;
    if (!mta_is_internet_gateway(w->mta, bounce.from))
        mta_decision_hold_bounce(w->decision, &bounce);
}

void mta_bounce_note_report(struct mta_work *w)
{
    const struct mts_report *report = &w->apdu.report;
    const struct mts_reported_recipient *first = NULL;
    int64_t count = 0;

    for (size_t i = 0; i < report->content.recipients.count; i++) {
        const struct mts_reported_recipient *recipient =
            BER_ITEM(report->content.recipients, struct mts_reported_recipient, i);

        if (recipient->last_trace.report_type.which != MTS_REPORT_NON_DELIVERY)
            continue;
        if (!first)
            first = recipient;
        count++;
    }
    if (!first || !w->decision || !w->decision->came_over || mta_is_encoding_test_report(w))
        return;
    w->decision->counted.bounced_remotely += (uint64_t)count;
    /* If a remote list reports on its members, our message has reached its recipient, the list. */
    if (!mts_extension_find(&report->envelope.extensions, MTS_EXT_REPORTING_DL_NAME))
        hold_reported(w, first, count);
}
