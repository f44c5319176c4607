/* SPDX-License-Identifier: Apache-2.0 */
/* Applies delivery reports, receipts and EDI notifications to the submissions that they refer to.
 */
#include "prog/x400drop/records/internal.h"

#include "base/limits.h"
#include "mts/identifier_text.h"
#include "mts/report_match.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "ua/reading.h"

/* Returns the row of the ATS addressee who has sent a notification, or NULL. */
static json_t *match_addressee(const json_t *all, const char *address, struct arena *arena)
{
    const struct mts_numbered_address sender = mts_numbered_address_parse(address, 0, arena);

    JSON_FOR_MEMBER(name, row, all) {
        const struct mts_numbered_address addressee =
            mts_numbered_address_parse(x4_json_text(row, "address"), 0, arena);

        if (mts_match_recipient(&addressee, 1, sender).evidence == MTS_DIRECT_EVIDENCE)
            return row;
    }
    return NULL;
}

/* A row has the same members as a record, so for an ordinary message this returns the record. */
static json_t *notifying_addressee(json_t *submission, const char *address)
{
    json_t *all = json_object_get(submission, "addressees");
    json_t *row;
    struct arena arena;

    if (!all)
        return submission;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    row = match_addressee(all, address, &arena);
    arena_free(&arena);
    return row ? row : submission_add_addressee(submission, address);
}

/* Looks for the MTS identifier first, because not every MTA returns the content identifier. But if
 * the answer to the submission was lost, only the content identifier can identify it. */
static int find_reported(struct drop *d, const json_t *report, json_t **out)
{
    const char *mts_id = member(report, "subject-mts-id");
    json_t *link;
    int error = file_load_json(d->context, submission_index_path(mts_id), &link);

    *out = NULL;
    if (!error || error == X4_ENOTFOUND)
        error = submission_load(
            d, x4_json_text_or(link, "id", member(report, "content-identifier")), out);
    json_decref(link);
    return error;
}

void submission_expect_report(struct drop *d, const json_t *submission)
{
    if (!drop_has_provider(d) ||
        !x4_json_text_is(json_object_get(submission, "own"), "report", "delivery"))
        return;
    if (!d->awaited_reports)
        d->awaited_reports = json_object();
    json_object_set_new(d->awaited_reports, member(submission, "id"), json_integer(clock_ms()));
    d->client->poll_ms = 0;
}

bool submissions_await_recent_report(struct drop *d, int64_t limit_ms, int64_t *age_ms)
{
    const int64_t now_ms = clock_ms();
    const char *id;
    json_t *submitted_ms;
    void *next;

    *age_ms = limit_ms;
    json_object_foreach_safe(d->awaited_reports, next, id, submitted_ms)
    {
        const int64_t age = now_ms - json_integer_value(submitted_ms);

        if (age >= limit_ms)
            json_object_del(d->awaited_reports, id);
        else if (age < *age_ms)
            *age_ms = age;
    }
    return *age_ms < limit_ms;
}

int submission_ask_tracking(struct drop *d, const json_t *submission, json_t **status)
{
    const struct slice id = mts_identifier_local_text(slice_str(member(submission, "mts-id")));

    *status = NULL;
    if (drop_has_provider(d) || id.len == 0)
        return X4_OK;
    return local_delivery_status(d->client, path_of("%.*s", SLICE_ARG(id)).text, status);
}

static int weigh_with_tracking(struct drop *d, json_t *submission, const json_t *report)
{
    json_auto_t *status = NULL;
    const int error = submission_ask_tracking(d, submission, &status);

    return error ? error : submission_weigh(d, submission, report, status);
}

int submission_apply_report(struct drop *d, const json_t *entry, bool *is_ours)
{
    bool has_failure = false;
    json_t *submission;
    int error = find_reported(d, entry, &submission);

    *is_ours = submission != NULL;
    if (!submission)
        return error;
    if (!*member(submission, "mts-id"))
        json_object_set(submission, "mts-id", json_object_get(entry, "subject-mts-id"));
    JSON_FOR(result, json_object_get(entry, "results"))
        has_failure |= !x4_json_flag(result, "delivered");
    error = weigh_with_tracking(d, submission, entry);
    if (!error)
        error = submission_settle(d, submission);
    /* A delivery to another member takes the file out of "failed", which ends that alert. */
    has_failure |= submission_state(submission) == SUBMISSION_MEMBER_FAILED;
    if (!error && has_failure && !*member(submission, "failed-file"))
        error = submission_write_notice(d, submission);
    json_decref(submission);
    return error;
}

static const char *non_receipt_reason(const struct ipm_opened *content)
{
    if (content->edi && edim_fact(content->edi, "reason"))
        return edim_fact(content->edi, "reason");
    if (content->ipn->choice.non_receipt.reason)
        return "the recipient forwarded the message automatically";
    return "the recipient discarded the message";
}

int submission_apply_notification(struct drop *d, const json_t *entry,
                                  const struct ipm_opened *content, bool *is_ours)
{
    const int64_t ms = x4_json_int(entry, "delivered-ms");
    const struct ipm_ipn *ipn = content->ipn;
    json_t *submission = NULL;
    json_t *addressee;
    bool needs_notice;
    int error = X4_OK;

    if (ipn->choice.which != IPM_NOTIFY_OTHER)
        error = submission_load(
            d, arena_str(&d->context->scratch, ipn->subject_ipm.user_relative_identifier),
            &submission);
    *is_ours = submission != NULL;
    if (!submission)
        return error;
    if (content->edi && edim_fact(content->edi, "forwarded-to") &&
        json_object_get(submission, "edi")) {
        json_decref(submission); /* The final recipient's notification arrived before this one. */
        return X4_OK;
    }
    /* A notification shows that an earlier failure was that of a list member. */
    needs_notice = submission_state(submission) == SUBMISSION_NOT_DELIVERED ||
                   (ipn->choice.which != IPM_NOTIFY_RECEIPT && !ipn->choice.non_receipt.reason);
    json_object_set_new(submission, "edi", ua_edi_json(content->edi));
    addressee = notifying_addressee(submission, member(entry, "originator"));
    if (ipn->choice.which == IPM_NOTIFY_RECEIPT)
        submission_advance_at(addressee, SUBMISSION_READ, NULL, ms);
    else
        submission_advance_at(addressee, SUBMISSION_NOT_READ, non_receipt_reason(content), ms);
    json_object_set(addressee, "notified-by", json_object_get(entry, "originator"));
    json_object_set(submission, "notified-by", json_object_get(entry, "originator"));
    error = weigh_with_tracking(d, submission, NULL);
    if (!error)
        error = submission_settle(d, submission);
    if (!error && needs_notice)
        error = submission_write_notice(d, submission);
    json_decref(submission);
    return error;
}
