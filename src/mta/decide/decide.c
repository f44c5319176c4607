/* SPDX-License-Identifier: Apache-2.0 */
/* Processes an accepted object: the tests of R2.1 in their order, then a decision for each
 * recipient that this MTA is responsible for. Route queries and previews run this code
 * too, as a dry run (work/dry_run.h). */
#include "mta/decide/redirect.h"
#include "mta/dedup/resend.h"
#include "mta/retain/track.h"
#include "mta/routing/former_holder.h"
#include "mts/label.h"

#include "mta/decide/admission.h"
#include "mta/decide/decide.h"
#include "mta/decide/mail_rules.h"
#include "mta/decide/trace_loop.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/hidden_loops.h"
#include "mta/report/report.h"
#include "mta/routing/name_owner.h"
#include "mta/routing/routing.h"

static size_t recipient_count(const struct mta_work *w)
{
    return mta_work_envelope(w)->recipients.count;
}

/* Returns true if a test has failed, and logs the extension that was the cause. */
static bool is_refused(struct mta_work *w, const struct mta_refusal *r, const char *function)
{
    struct buf name;

    if (!r->unsupported)
        return r->text != NULL;
    buf_init(&name, LIMIT_EVENT_TEXT);
    mts_extension_print_id(r->unsupported, &name);
    MTA_WORK_EVENT(w, EVENT_CRITICAL_UNSUPPORTED, EV_STR("mts-id", w->mts_id),
                   EV_SLICE("extension", buf_view(&name)), EV_STR("function", function));
    buf_free(&name);
    return true;
}

/* ---- tests of the whole object; each says whether it ends here ------------------------------- */

static struct mta_tested_message tested_message(const struct mta_work *w)
{
    const bool is_released = w->next_history.released_ms.present;

    return (struct mta_tested_message){.settings = w->mta->settings,
                                       .envelope = mta_work_envelope(w),
                                       .content_len = mta_work_length(w),
                                       .arrival_ms = w->arrival_ms,
                                       .decided_ms = is_released ? w->next_history.released_ms.value
                                                                 : w->arrival_ms,
                                       .is_copy = w->next_history.is_courtesy_copy};
}

static bool is_looping(struct mta_work *w, struct mta_refusal *r)
{
    enum mts_loop loop =
        mta_check_trace(w, &mta_work_envelope(w)->trace, &mta_work_envelope(w)->extensions);

    *r = (struct mta_refusal){MTS_UNABLE_TO_TRANSFER,
                              loop == MTS_LOOP_TRACE_FULL ? MTS_SIZE_CONSTRAINT_VIOLATION
                                                          : MTS_LOOP_DETECTED,
                              mts_loop_text(loop)};
    return loop != MTS_LOOP_NONE && !w->decide.excused;
}

static bool is_inadmissible(struct mta_work *w, const struct mta_tested_message *message,
                            struct mta_refusal *r)
{
    *r = mta_test_limits(message);
    if (r->text)
        return true;
    *r = (struct mta_refusal){MTS_RESTRICTED_DELIVERY, MTS_NO_DIAGNOSTIC, MTA_ORIGINATOR_REFUSED};
    return w->decide.is_originator_refused;
}

/* ---- recipients ------------------------------------------------------------------------------ */

static void delivered(struct mta_work *w, uint32_t i, const struct mta_verdict *v,
                      const struct conf_object *mailbox)
{
    const struct mta_step step = {MTA_STEP_DELIVERED, i, .object = mailbox};
    const char *dn = mailbox->dn;

    if (mta_dry_run_observe(w, &step) && mta_dry_run_has_one_path(w))
        return;
    mta_dedup_note_delivered(w, i);
    mta_redirect_note_end(w, i);
    mta_dedup_note_deputy_copy(w, i);
    mta_report_add_delivery(w, i, v->type_of_user);
    if (w->kind == STORE_PROBE) {
        mta_track_deliverable(w, i, dn);
        MTA_WORK_EVENT(w, EVENT_PROBE_ANSWERED, EV_STR("mts-id", w->mts_id),
                       EV_INT("recipient", mta_work_recipient_number(w, i)), EV_STR("mailbox", dn),
                       EV_STR("to", mta_work_recipient(w, i)));
        return;
    }
    mta_dedup_note_copy(w, i, dn, false);
    mta_dedup_note_other_name(w, i, dn);
    if (w->dry_run)
        return;
    w->deliveries++;
    w->root->counters->delivered++;
    mta_bounce_note_delivery(w, dn);
    mta_track_delivered(w, i, dn);
    if (w->next_history.is_distress && !mta_is_rule_copy(w))
        MTA_WORK_EVENT(w, EVENT_DISTRESS_ARRIVED, EV_STR("mts-id", w->mts_id),
                       EV_STR("mailbox", dn), EV_STR("originator", mta_work_originator(w)));
    MTA_WORK_EVENT(w, EVENT_MAILBOX_DELIVERED, EV_STR("mts-id", w->mts_id), EV_STR("mailbox", dn),
                   EV_INT("recipient", mta_work_recipient_number(w, i)),
                   EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, i)));
}

/* Lists and deputies may lead to one mailbox in several ways. */
static bool has_message(struct mta_work *w, uint32_t i, const char *dn)
{
    if (mta_dry_run_has_one_path(w))
        return false;
    return mta_dedup_has_copy(w, i, dn) || mta_dedup_has_under_other_name(w, i, dn);
}

/* Ends a recipient whose mailbox has the message. If it has it under another name, this recipient
 * has had no result yet, so it is claimed and reported like a delivery. */
static void spare(struct mta_work *w, uint32_t i, const char *dn)
{
    const bool is_new_name = !mta_dedup_has_copy(w, i, dn);

    mta_dedup_note_delivered(w, i);
    mta_redirect_note_end(w, i);
    if (is_new_name) {
        mta_dedup_note_deputy_copy(w, i);
        mta_dedup_note_copy(w, i, dn, false);
    }
    if (mta_dedup_spare_copy(w, i, dn) || is_new_name)
        mta_report_add_delivery(w, i, MTS_USER_PRIVATE);
}

/* Returns true if the mailbox has got the message now. If it cannot take the message, *v says why.
 * If it has had it before, *v is left alone. */
static bool try_delivery(struct mta_work *w, uint32_t i, const struct conf_object *mailbox,
                         struct mta_verdict *v)
{
    const struct mta_local *local = &w->mta->local;
    const char *dn = mailbox->dn;
    const struct mta_delivery d = mta_work_delivery(w, i);
    const struct mta_refusal r = mta_test_delivery(mta_work_abridged(w), mta_work_fields(w, i));

    if (is_refused(w, &r, "delivery")) {
        *v = (struct mta_verdict){.reason = r.reason, .diagnostic = r.diagnostic, .text = r.text};
        return false;
    }
    if (!mta_dedup_may_deliver(w, i))
        return false;
    if (has_message(w, i, dn)) {
        spare(w, i, dn);
        return false;
    }
    local->deliver(local->ctx, mailbox, &d, v);
    if (v->delivered)
        delivered(w, i, v, mailbox);
    return v->delivered;
}

/* What a mailbox with deliver-to-both cannot keep goes to its deputy alone. */
static void deliver(struct mta_work *w, uint32_t i, const struct conf_object *mailbox,
                    const struct mta_verdict *screened)
{
    const bool is_copied = screened->keeps && w->kind == STORE_MESSAGE;
    struct mta_verdict v = {.delivered = true};

    if (is_copied && !has_message(w, i, mailbox->dn) && mta_is_in_circle(w, i, false)) {
        mta_end_circle(w, i);
    } else if (try_delivery(w, i, mailbox, &v) && is_copied) {
        mta_dedup_note_kept(w, i, mailbox->dn);
        mta_dry_run_observe(w, &(struct mta_step){MTA_STEP_COPIED, i, .address = screened->deputy});
        if (mta_dry_run_may_branch(w))
            mta_redirect_copy(w, i, screened->deputy);
    } else if (!v.delivered) {
        v.deputy = screened->deputy;
        mta_redirect_or_fail(w, i, &v);
    }
}

/* A deputy comes before the tests of a delivery, which its MTA may pass. */
static void to_mailbox(struct mta_work *w, uint32_t i, const struct conf_object *mailbox)
{
    const struct mta_local *local = &w->mta->local;
    const char *dn = mailbox->dn;
    struct mta_verdict v;
    struct mta_lookups *lookups = mta_work_quotas(w);
    int error;

    lookups->ignores_default_quota = mta_is_distress_traffic(w);
    error = local->screen(local->ctx, mailbox, mta_work_senders(w), lookups, &v);
    if (error)
        w->error = error;
    else if (v.delivered)
        deliver(w, i, mailbox, &v);
    else if (!has_message(w, i, dn))
        mta_redirect_or_fail(w, i, &v);
    else if (mta_dedup_may_deliver(w, i)) /* the first copy may have filled it */
        spare(w, i, dn);
}

static void no_way(struct mta_work *w, uint32_t i, enum mta_no_route why)
{
    static const struct mta_refusal refusals[] = {
        [MTA_ROUTE_UNKNOWN] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME,
                               "no such recipient, and no route to the address"},
        [MTA_ROUTE_NOT_SHARED] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME,
                                  "there is no such recipient"},
        [MTA_ROUTE_NOT_HERE] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME,
                                "there is no such recipient in this domain"},
        [MTA_ROUTE_BACK] = {MTS_UNABLE_TO_TRANSFER, MTS_NO_BILATERAL_AGREEMENT,
                            "the only route leads back to the sending MTA"},
        [MTA_ROUTE_RESTRICTED] = {MTS_RESTRICTED_DELIVERY, MTS_NO_DIAGNOSTIC,
                                  "delivery restrictions block this sender on every route"},
        [MTA_ROUTE_TOO_LONG] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                                "the content exceeds the size limit of every route"},
        [MTA_ROUTE_1984] =
            {MTS_UNABLE_TO_TRANSFER, MTS_UNABLE_TO_DOWNGRADE,
             "the next hop supports only 1984 P1, and the message cannot be downgraded"},
        [MTA_ROUTE_LABEL] = {MTS_UNABLE_TO_TRANSFER, MTS_UNABLE_TO_DOWNGRADE, NULL},
        [MTA_ROUTE_NO_ADDRESS] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME,
                                  "a directory name without an O/R address cannot be routed"},
    };
    const struct mta_refusal *r = &refusals[why];
    /* users read the report, operators the event */
    const char *detail =
        why == MTA_ROUTE_NOT_SHARED
            ? mta_explain_unassigned(w->mta, mta_route_query_for(w, i, "").to, w->arena)
            : r->text;

    if (why == MTA_ROUTE_LABEL) {
        struct mts_marking lost = mts_marking_of(&mta_work_abridged(w)->extensions);

        mts_marking_add_envelope(&lost, &mta_work_fields(w, i)->extensions, true);
        detail = mts_marking_refusal(&lost, w->arena);
        MTA_WORK_EVENT(w, EVENT_LABEL_NOT_CARRIED, EV_STR("mts-id", w->mts_id),
                       EV_STR("to", mta_work_recipient(w, i)), EV_STR("detail", detail));
        mta_fail_recipient(w, i, r->reason, r->diagnostic, detail);
        return;
    }
    if (!mta_fail_recipient(w, i, r->reason, r->diagnostic, r->text))
        return; /* An alternate or default recipient takes the mail, so no warning is due. */
    MTA_WORK_EVENT(w, EVENT_UNROUTABLE, EV_STR("mts-id", w->mts_id),
                   EV_INT("recipient", mta_work_recipient_number(w, i)),
                   EV_STR("to", mta_work_recipient(w, i)),
                   EV_STR("originator", mta_work_originator(w)), EV_STR("detail", detail));
}

/* Only this recipient fails; the others get the message (R2.3). */
static void refuse_malformed(struct mta_work *w, uint32_t i)
{
    const struct mts_recipient *r = mta_work_fields(w, i);
    char *why = arena_printf(w->arena, "cannot decode the recipient: %s is malformed", r->unread);

    MTA_WORK_EVENT(w, EVENT_MALFORMED_RECIPIENT, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source), EV_INT("recipient", r->number),
                   EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, i)), EV_STR("detail", r->unread));
    mta_fail_recipient(w, i, MTS_UNABLE_TO_TRANSFER, MTS_PROTOCOL_VIOLATION, why);
}

static bool is_missing_here(struct mta_route route)
{
    return route.why == MTA_ROUTE_NOT_SHARED || route.why == MTA_ROUTE_NOT_HERE;
}

/* Whoever asks for no report would never learn that the address is gone. Receipts are such mail,
 * and answer a message that has left under that address. */
static bool may_be_receipt(struct mta_work *w, const struct mts_recipient *r)
{
    return w->kind == STORE_MESSAGE && recipient_count(w) == 1 &&
           !mts_report_rule(&r->indicators)->user_failure && !mta_work_expansions(w).count;
}

/* For a receipt to an unknown address, returns the mailbox that had the address; otherwise NULL. */
static const struct conf_object *
mailbox_for_receipt(struct mta_work *w, const struct mts_recipient *r, struct mta_route route)
{
    const struct mta_local *local = &w->mta->local;
    const bool is_unknown =
        !route.queue && (route.why == MTA_ROUTE_UNKNOWN || is_missing_here(route));
    struct mta_former_holder holder = {.object = NULL};
    int error;

    if (w->error || !is_unknown || !may_be_receipt(w, r))
        return NULL;
    error =
        mta_former_holder_at(mta_work_lookups(w), &r->name.address, MTS_NO_TIME, w->arena, &holder);
    if (error)
        w->error = error;
    return holder.object ? local->find_dn(local->ctx, holder.object->dn) : NULL;
}

/* The rules must see the mailbox that will get a receipt, or a catch-all would take the receipt. */
static void resolve_receipt(struct mta_work *w, uint32_t i, struct mta_destination *destination)
{
    const struct mts_recipient *r = mta_work_fields(w, i);

    if (!may_be_receipt(w, r) || mta_work_party(w, &r->name).object)
        return;
    destination->route = mta_route_recipient(w, i, "");
    destination->has_route = true;
    destination->mailbox = mailbox_for_receipt(w, r, destination->route);
}

/* Any MTA on a routing loop may convert the message. The loop is then what has to be fixed,
 * although an unchanged message might have been allowed another round. */
static void refuse_altered(struct mta_work *w, uint32_t i)
{
    const enum mts_loop loop = mta_check_trace_strictly(w, i);

    if (loop != MTS_LOOP_NONE)
        mta_fail_recipient(w, i, MTS_UNABLE_TO_TRANSFER, MTS_LOOP_DETECTED, mts_loop_text(loop));
    else
        mta_fail_recipient(w, i, MTS_RESTRICTED_DELIVERY, MTS_NO_DIAGNOSTIC,
                           "another MTA sent the message back with a changed content, so it was "
                           "not relayed in the originator's name");
}

static void to_connector(struct mta_work *w, uint32_t i, const struct mta_destination *destination)
{
    const struct mta_route choice =
        destination->has_route ? destination->route : mta_route_recipient(w, i, "");
    const struct conf_object *mailbox = mailbox_for_receipt(w, mta_work_fields(w, i), choice);

    if (w->error)
        return;
    if (mailbox)
        to_mailbox(w, i, mailbox);
    else if (!choice.queue)
        no_way(w, i, choice.why);
    else if (w->next_history.borrowed & MTA_BORROWED_ALTERED)
        refuse_altered(w, i);
    else if (mta_loop_is_found(w, i, &choice))
        mta_fail_loop(w, i);
    else
        mta_enqueue_recipient(w, &choice, i);
}

static void decide_without_mailbox(struct mta_work *w, uint32_t i,
                                   const struct mta_destination *destination)
{
    const struct mts_recipient *recipient = mta_work_fields(w, i);
    const struct mta_refusal r = mta_test_transfer(recipient);
    struct mta_party party = {.object = NULL};
    struct mta_verdict forwarding;

    if (is_refused(w, &r, "transfer")) {
        mta_fail_recipient(w, i, r.reason, r.diagnostic, r.text);
        return;
    }
    if (w->mta->settings->has_lists || w->mta->settings->has_contacts)
        party = mta_work_party(w, &recipient->name);
    if (w->error)
        return;
    if (mta_party_is_list(&party))
        mta_expand(w, i, party.object);
    else if (mta_party_forwards(&party, &forwarding))
        mta_redirect_or_fail(w, i, &forwarding);
    else if (!mta_dry_run_observe(w, &(struct mta_step){MTA_STEP_RELAYED, i}))
        to_connector(w, i, destination);
}

void mta_decide_recipient(struct mta_work *w, uint32_t i)
{
    const struct mts_recipient *r = mta_work_fields(w, i);
    const struct conf_object *mailbox;
    struct mta_destination destination;

    if (r->unread) {
        refuse_malformed(w, i);
        return;
    }
    if (or_address_absent(&r->name.address)) {
        no_way(w, i, MTA_ROUTE_NO_ADDRESS);
        return;
    }
    mailbox = mta_work_mailbox(w, &r->name.address);
    destination = (struct mta_destination){.mailbox = mailbox};
    if (!mailbox && w->mta->settings->mail_rules)
        resolve_receipt(w, i, &destination);
    if (w->error || mta_mail_rules_apply(w, i, &destination))
        return;
    if (!mailbox)
        decide_without_mailbox(w, i, &destination);
    else if (!mta_dedup_deputy_has_copy(w, i))
        to_mailbox(w, i, mailbox);
}

/* All recipients of a deferred object wait in one item, and are routed at its time (R2.9). */
static bool is_deferred(struct mta_work *w)
{
    int64_t until = mts_deferred_until(mta_work_envelope(w), mta_wall(w->mta));
    struct mta_recipients all = {.history = w->next_history};
    struct mta_item *item;
    struct slice octets;
    char text[24];

    if (until == MTS_NO_TIME)
        return false;
    all.index = mta_work_array(w, recipient_count(w), sizeof(*all.index));
    if (!all.index)
        return true;
    for (uint32_t i = 0; i < recipient_count(w); i++) {
        if (mta_work_is_responsible(w, i))
            all.index[all.count++] = i;
    }
    octets = mta_recipients_write(w->arena, &all);
    item = all.count ? mta_enqueue_item(w, w->mta->deferred, octets) : NULL;
    if (!item)
        return false;
    item->next_ms = until;
    mta_enqueue_put_item(w, item, octets, "deferred delivery");
    for (size_t i = 0; w->resent_for && i < all.count; i++)
        mta_resend_log(w, all.index[i]);
    mts_time_print_iso(until, text);
    MTA_WORK_EVENT(w, EVENT_DEFERRED_STARTED, EV_STR("mts-id", w->mts_id), EV_STR("until", text));
    return true;
}

/* Does the whole object end here, or wait? */
static bool is_settled(struct mta_work *w)
{
    const struct mta_tested_message message = tested_message(w);
    struct mta_refusal r = mta_test_envelope(&message);

    if (is_refused(w, &r, "transfer") || is_looping(w, &r) || is_inadmissible(w, &message, &r)) {
        struct mta_refusal *kept = mta_work_array(w, 1, sizeof(*kept));

        if (kept)
            *kept = r;
        w->decide.refusal = kept;
        /* A rule may yet deliver a looping message (refuse_recipient()), so the tests that follow
         * the test for loops are needed too. */
        if (r.diagnostic == MTS_LOOP_DETECTED && w->mta->settings->mail_rules)
            w->decide.is_only_looping = !is_inadmissible(w, &message, &r);
        return !kept;
    }
    return is_deferred(w);
}

/* A mistyped address in our own domain leaves by the default route, and the provider sends it back.
 * The trace then shows a loop, but what the sender needs to know is that the address is unknown. */
static void refuse_recipient(struct mta_work *w, uint32_t i, const struct mta_refusal *refusal)
{
    const struct mts_recipient *r = mta_work_fields(w, i);
    const bool may_be_unknown = refusal->diagnostic == MTS_LOOP_DETECTED && !r->unread &&
                                !mta_work_mailbox(w, &r->name.address) &&
                                !mta_work_party(w, &r->name).object;

    if (!may_be_unknown || !is_missing_here(mta_route_recipient(w, i, "")))
        mta_fail_recipient(w, i, refusal->reason, refusal->diagnostic, refusal->text);
    else if (!w->decide.is_only_looping ||
             !mta_mail_rules_apply(w, i, &(struct mta_destination){.mailbox = NULL}))
        no_way(w, i, MTA_ROUTE_NOT_HERE);
}

static void decide_some(struct mta_work *w)
{
    const uint32_t left = (uint32_t)recipient_count(w) - w->decide.decided;
    const uint32_t end =
        w->decide.decided + (left < MTA_RECIPIENTS_AT_ONCE ? left : MTA_RECIPIENTS_AT_ONCE);

    for (; w->decide.decided < end; w->decide.decided++) {
        if (!mta_work_is_responsible(w, w->decide.decided))
            continue;
        if (w == w->root && w->kind == STORE_MESSAGE)
            w->counters->recipients_in++;
        if (w->decide.refusal)
            refuse_recipient(w, w->decide.decided, w->decide.refusal);
        else if (w->decide.is_circling_copy)
            mta_end_circle(w, w->decide.decided);
        else if (w->decide.excused && !w->decide.excused[w->decide.decided])
            mta_fail_recipient(
                w, w->decide.decided, MTS_UNABLE_TO_TRANSFER, MTS_LOOP_DETECTED,
                "mail loop: the trace shows that the message has already passed through here");
        else
            mta_decide_recipient(w, w->decide.decided);
    }
    w->routing.choices = (struct mta_choices){.arena = NULL};
}

static void decide_report(struct mta_work *w)
{
    const struct mts_report_envelope *env = &w->apdu.report.envelope;
    enum mts_loop loop = mta_check_trace(w, &env->trace, &env->extensions);

    if (loop == MTS_LOOP_NONE)
        mta_decide_report(w);
    else
        mta_dead_letter(w, 0, mts_loop_text(loop)); /* nothing is said of it: I4 */
}

bool mta_decide(struct mta_work *w)
{
    const bool first = w->decide.decided == 0;
    const bool is_reporting = w->report.reported && w->report.reported < w->report.count;

    if (w->kind == STORE_REPORT) {
        decide_report(w);
        mta_bounce_note_report(w);
        return true;
    }
    if (first && is_settled(w))
        return true;
    if (w->decide.decided == recipient_count(w))
        return mta_report_some(w) && !is_reporting; /* After many, the commit has its own turn. */
    decide_some(w);
    if (w->decide.decided < recipient_count(w))
        return false;
    mta_enqueue_groups(w);
    mta_mail_rules_enqueue_held(w);
    mta_names_note_exit(w);
    return w->report.count <= MTA_REPORTED_AT_ONCE / 2 && mta_report_some(w);
}
