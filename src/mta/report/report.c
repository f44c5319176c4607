/* SPDX-License-Identifier: Apache-2.0 */
/* Makes reports from the outcomes of a work, and routes them like received ones (R4.7, R4.8). */
#include "mta/config/identifiers.h"
#include "mta/retain/track.h"
#include "mta/routing/former_holder.h"
#include "mta/work/derive.h"

#include "mta/convert/extension_encoding.h"
#include "mta/dedup/dedup.h"
#include "mta/loops/hidden_loops.h"
#include "mta/report/report.h"
#include "mta/routing/routing.h"
#include "mts/copy_identifier.h"

#include <stdlib.h>

void mta_report_add_outcome(struct mta_work *w, const struct mts_outcome *outcome)
{
    struct mts_outcome *all = mta_work_grow(w, w->report.outcomes, w->report.count, sizeof(*all));

    if (!all)
        return;
    all[w->report.count++] = *outcome;
    w->report.outcomes = all;
}

void mta_report_add_delivery(struct mta_work *w, uint32_t recipient, enum mts_type_of_user type)
{
    mta_report_add_outcome(w, &(struct mts_outcome){.recipient = recipient,
                                                    .delivered = true,
                                                    .delivery_ms = mta_wall(w->mta),
                                                    .type_of_user = type});
}

const char *mta_report_subject(struct mta_work *w)
{
    const char *subject;
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&w->apdu.report.content.subject, &text);
    subject = arena_str(w->arena, buf_view(&text));
    buf_free(&text);
    return subject ? subject : "?";
}

void mta_report_drop(struct mta_work *w, const char *why, bool looped)
{
    if (!mta_dedup_may_give_up(w, 0, looped))
        return;
    MTA_WORK_EVENT(w, EVENT_REPORT_UNROUTABLE, EV_STR("mts-id", w->mts_id),
                   EV_STR("subject-mts-id", mta_report_subject(w)),
                   EV_STR("destination", mta_work_recipient(w, 0)), EV_STR("detail", why));
    mta_track_work(w, "report-discarded", json_pack("{s:s}", "why", why));
    mta_dead_letter(w, 0, why);
}

static void absorb(struct mta_work *w, const char *why)
{
    MTA_WORK_EVENT(w, EVENT_REPORT_DROPPED, EV_STR("mts-id", w->mts_id), EV_STR("detail", why));
    mta_track_work(w, "report-absorbed", NULL);
}

/* Delivers the report to a mailbox of ours, unless the originator wants none (R4.2b, R4.2c). False:
 * the mailbox does not accept it. */
static bool to_originator(struct mta_work *w, const struct conf_object *mailbox)
{
    const struct mta_local *local = &w->mta->local;
    const struct mta_delivery d = mta_work_delivery(w, 0);
    struct mta_verdict v = {.delivered = false};

    if (mts_report_user_count(&w->apdu.report) == 0) {
        absorb(w, "the originator did not request a report");
        return true;
    }
    if (!mta_dedup_filter_report(w))
        return true;
    local->deliver(local->ctx, mailbox, &d, &v);
    if (!v.delivered) {
        mta_report_drop(w, v.text ? v.text : "the originator's mailbox rejected the report", false);
        return false;
    }
    w->deliveries++;
    mta_track_work(w, "report-delivered", json_pack("{s:s}", "mailbox", mailbox->dn));
    MTA_WORK_EVENT(w, EVENT_DELIVERY_REPORTED, EV_STR("mts-id", w->mts_id),
                   EV_STR("subject-mts-id", mta_report_subject(w)), EV_STR("mailbox", mailbox->dn));
    return true;
}

/* Only a message that was submitted or expanded here can have left under an address of ours. */
static bool may_be_ours(const struct mta_work *w)
{
    const struct mts_report *report = &w->apdu.report;

    return mta_has_own_token(w->mta, &report->content.subject) ||
           mts_extension_find(&report->envelope.extensions,
                              MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY) != NULL;
}

static bool deliver_or_route(struct mta_work *w)
{
    const struct mta_local *local = &w->mta->local;
    const struct or_name *to = &w->apdu.report.envelope.destination;
    const struct conf_object *mailbox = mta_work_mailbox(w, &to->address);
    const struct conf_object *list = mailbox ? NULL : mta_work_list(w, to);
    const struct mta_route choice =
        mailbox || list ? (struct mta_route){.queue = NULL} : mta_route_recipient(w, 0, "");
    struct mta_former_holder holder = {.object = NULL};

    if (!w->error && (!choice.queue || may_be_ours(w)))
        holder = mta_former_holder_of_report(w, mailbox || list || choice.queue);
    if (w->error)
        return false;
    if (holder.object && !holder.list.dn)
        mailbox = local->find_dn(local->ctx, holder.object->dn);
    else if (list && !holder.list.dn)
        holder.list = mta_reporting_list_of(mta_directory(w->mta), list);
    if (holder.list.dn)
        return mta_list_report(w, &holder.list);
    /* The sender's mailbox is gone. Who has its address now is told, but does not get its letter.
     */
    if (mailbox && holder.is_noted && !holder.object && w->content_len) {
        mta_report_pass_on(w, NULL, &w->apdu, false);
        return true;
    }
    if (mailbox)
        return to_originator(w, mailbox);
    if (!choice.queue)
        mta_report_drop(w,
                        choice.why == MTA_ROUTE_BACK || choice.why == MTA_ROUTE_NOT_HERE
                            ? "the only route leads back to the sending MTA"
                            : "no route to the report's destination",
                        false);
    else if (mta_loop_is_found(w, 0, &choice))
        mta_report_drop(w, mta_loop_log(w), true);
    else
        mta_enqueue_recipient(w, &choice, 0);
    mta_enqueue_groups(w);
    return w->routing.group_count > 0 && !w->error;
}

bool mta_decide_report(struct mta_work *w)
{
    const struct mts_identifier *subject = &w->apdu.report.content.subject;

    if (mta_is_encoding_test_report(w))
        absorb(w, "the report is for a test that this MTA sent itself");
    else if (mts_is_copy_identifier(subject->local) && mta_is_own_identifier(w->mta, subject))
        absorb(w, "the report is for a copy that a mail rule made");
    else
        return deliver_or_route(w);
    return true;
}

/* Keeps the undelivered subject of an undeliverable report as a dead letter. */
static void dead_letter_subject(struct mta_work *w)
{
    for (size_t i = 0; w->kind == STORE_MESSAGE && i < w->report.count; i++) {
        if (w->report.outcomes[i].delivered)
            continue;
        mta_dead_letter(w, (uint32_t)w->report.outcomes[i].recipient,
                        w->report.outcomes[i].supplementary);
        return;
    }
}

/* The report cannot be made. If memory is short, the work must not be committed. */
static void cannot_report(struct mta_work *w, int error)
{
    MTA_WORK_EVENT(w, EVENT_INTERNAL_ERROR, EV_STR("mts-id", w->mts_id),
                   EV_STR("where", "generating a report"), EV_STR("detail", x4_strerror(error)));
    if (error == X4_ENOMEM)
        w->error = error;
    else
        dead_letter_subject(w);
}

static int build(const struct mts_report_params *p, enum mts_report_class which,
                 struct arena *arena, struct slice *out)
{
    struct buf stored;
    int error;

    buf_init(&stored, LIMIT_ENVELOPE);
    error = mts_report_build(p, which, arena, &stored);
    *out = arena_keep(arena, &stored);
    return error || slice_present(*out) ? error : X4_ENOMEM;
}

/* Logs and tracks the report. */
static void tell(struct mta_work *subject, const struct mts_report_params *p,
                 enum mts_report_class which, const struct mta_work *report)
{
    const struct mts_outcome *first[2] = {NULL, NULL}; /* a failed one, a delivered one */
    size_t count[2] = {0, 0};

    for (size_t i = 0; i < p->outcome_count; i++) {
        const struct mts_outcome *outcome = &p->outcomes[i];

        if (mts_report_subject_of(p, which, outcome) && !count[outcome->delivered]++)
            first[outcome->delivered] = outcome;
    }
    if (first[false])
        MTA_WORK_EVENT(subject, EVENT_NON_DELIVERY, EV_STR("mts-id", subject->mts_id),
                       EV_STR("report-mts-id", report->mts_id),
                       EV_STR("originator", mta_work_originator(subject)),
                       EV_STR("to", mta_work_recipient(subject, (uint32_t)first[false]->recipient)),
                       EV_INT("recipients", count[false]),
                       EV_STR("reason", mts_reason_text(first[false]->reason)),
                       EV_STR("diagnostic", mts_diagnostic_text(first[false]->diagnostic)),
                       EV_STR("detail", first[false]->supplementary));
    if (first[true])
        MTA_WORK_EVENT(subject, EVENT_DELIVERY_REPORT_MADE, EV_STR("mts-id", subject->mts_id),
                       EV_STR("report-mts-id", report->mts_id),
                       EV_STR("originator", mta_work_originator(subject)),
                       EV_STR("to", mta_work_recipient(subject, (uint32_t)first[true]->recipient)),
                       EV_INT("recipients", count[true]));
}

static int begin_report(struct mta_work *subject, struct mts_report_params *p,
                        enum mts_report_class which, struct mta_work *report, struct arena *arena)
{
    int error = mta_new_identifier(subject->mta, arena, &p->identifier);

    mta_derive_begin(subject, report, arena, p->now_ms);
    if (!error)
        error = build(p, which, arena, &report->stored);
    if (error == X4_ENOMEM)
        error = arena_error(arena);
    return error ? error : mta_work_decode(report, NULL);
}

/* With a damaged content the report would be held too, and the originator go untold. */
static bool can_return_content(const struct mta_work *w)
{
    if (!w->object_exists ||
        mta_lookup_check_content(mta_work_lookups(w), w->object_id, w->content_len) != X4_EDAMAGED)
        return true;
    mta_damage_found(w->mta, w->object_id, "the report is sent without the original content");
    return false;
}

static bool reports_redirection(const struct mta_work *report)
{
    const struct ber_list *results = &report->apdu.report.content.recipients;

    for (size_t i = 0; i < results->count; i++) {
        if (BER_ITEM(*results, struct mts_reported_recipient, i)->originally_intended)
            return true;
    }
    return false;
}

/* The copy that a redirection or a list makes has no source of its own. Once a redirected copy has
 * been queued, only its history can show whom it was meant for. */
static bool may_have_come_back(const struct mta_work *w, const struct mta_work *report)
{
    if (!mta_is_own_identifier(w->mta, &mta_work_envelope(w)->identifier))
        return false;
    return *w->root->source != '\0' || (w->root->replaced && reports_redirection(report));
}

/* Routes the report, and adds its items to those of its subject. */
static void place(struct mta_work *subject, const struct mts_report_params *p,
                  enum mts_report_class which, struct mta_work *report)
{
    struct mta *mta = subject->mta;
    /* The refusal goes to the owner of the name, and must not bring him a forger's content. */
    const bool is_forged = subject->next_history.borrowed & MTA_BORROWED_ORIGINATOR &&
                           p->outcomes[0].reason == MTS_RESTRICTED_DELIVERY;
    const bool with_content =
        !is_forged &&
        mts_report_returns_content(p, which, subject->content_len, mta->settings->return_max) &&
        can_return_content(subject);

    mta_derive_put(subject, report, with_content);
    subject->root->counters->reports_made++;
    tell(subject, p, which, report);
    mta_track_report_made(report, mta_report_subject(report), may_have_come_back(subject, report));
    if (!mta_decide_report(report))
        dead_letter_subject(subject);
    mta_derive_end(subject, report);
}

/* Makes one report, or two if one would be too large. */
static void report_on(struct mta_work *w, enum mts_report_class which, struct mts_report_params p)
{
    struct mta_work report;
    struct arena arena;
    int error;

    if (!mts_report_due(&p, which))
        return;
    arena_init(&arena, MTA_ARENA);
    error = begin_report(w, &p, which, &report, &arena);
    if (!error)
        place(w, &p, which, &report);
    free(report.mts_id);
    arena_free(&arena);
    if (error == X4_ELIMIT && p.outcome_count > 1) {
        const size_t half = p.outcome_count / 2;
        struct mts_report_params rest = p;

        rest.outcomes += half;
        rest.outcome_count -= half;
        p.outcome_count = half;
        report_on(w, which, p);
        report_on(w, which, rest);
    } else if (error) {
        cannot_report(w, error);
    }
}

static bool report_some(struct mta_work *w)
{
    const size_t left = w->report.count - w->report.reported;
    const struct mts_report_params p = {
        .own = &w->mta->settings->identity,
        .now_ms = mta_wall(w->mta),
        .subject = &w->apdu,
        .subject_arrival_ms = w->arrival_ms,
        .outcomes = w->report.outcomes + w->report.reported,
        .outcome_count = left < MTA_REPORTED_AT_ONCE ? left : MTA_REPORTED_AT_ONCE,
    };

    w->report.reported += p.outcome_count;
    report_on(w, MTS_REPORT_PLAIN, p);
    report_on(w, MTS_REPORT_AUDITED, p);
    return w->report.reported == w->report.count;
}

bool mta_report_some(struct mta_work *w)
{
    return mta_work_step_tasks(w) && (w->dry_run || report_some(w));
}
