/* SPDX-License-Identifier: Apache-2.0 */
/* Applies delivery reports, receipts and EDI notifications to the submissions that they refer to.
 */
#include "prog/x400drop/records/internal.h"

#include "base/limits.h"
#include "mts/report_match.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "ua/reading.h"

enum { RECORDED_RECIPIENTS_MAX = 1000 };

/* Returns the row that a report or notification is about, or NULL. The recipients were numbered in
 * the order of their rows. A row that addressee_at() has added is named by its own address. */
static json_t *match_addressee(const json_t *all, const char *address, int64_t number,
                               struct arena *arena)
{
    struct mts_numbered_address *sent = arena_array(arena, json_object_size(all), sizeof(*sent));
    const char **names = arena_array(arena, json_object_size(all), sizeof(*names));
    size_t count = 0, match;

    if (!sent || !names)
        return NULL;
    JSON_FOR_MEMBER(name, row, all) {
        const char *own = x4_json_text(row, "address");

        if (!own)
            continue;
        sent[count] =
            mts_numbered_address_parse(own, strcmp(name, own) == 0 ? 0 : (int64_t)count + 1, arena);
        names[count++] = name;
    }
    match = mts_match_recipient(sent, count, mts_numbered_address_parse(address, number, arena),
                                MTS_MAYBE_MEMBER);
    return match < count ? json_object_get(all, names[match]) : NULL;
}

/* Returns the row of an ATS message's addressee. An address without a row, such as that of a list
 * member, gets a new one. A row has the same members as a record, so for an ordinary message this
 * returns the record itself. `number` is the recipient number, or 0 if it is unknown. */
static json_t *addressee_at(json_t *submission, const char *address, int64_t number)
{
    json_t *all = json_object_get(submission, "addressees");
    json_t *row;
    struct arena arena;

    if (!all)
        return submission;
    if (submission_state(submission) < SUBMISSION_SENT)
        submission_advance(submission, SUBMISSION_SENT, NULL);
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    row = match_addressee(all, address, number, &arena);
    arena_free(&arena);
    if (row)
        return row;
    if (json_object_size(all) < RECORDED_RECIPIENTS_MAX)
        json_object_set_new(all, address, json_pack("{s:s}", "address", address));
    return json_object_get(all, address);
}

/* Looks for the MTS identifier first, because not every MTA returns the content identifier. But if
 * the answer to the submission was lost, only the content identifier can identify it. */
static int find_reported(struct drop *d, const json_t *report, json_t **out)
{
    const char *mts_id = member(report, "subject-mts-id");
    json_t *link;
    int error = file_load_json(d->context, submission_index_path(mts_id), &link);

    if (error == X4_ENOTFOUND)
        error = file_load_json(d->context, submission_old_index_path(mts_id), &link);
    *out = NULL;
    if (!error || error == X4_ENOTFOUND)
        error = submission_load(
            d, x4_json_text_or(link, "id", member(report, "content-identifier")), out);
    json_decref(link);
    return error;
}

/* Sets submission[key][address of the recipient] to value, and takes ownership of value. */
static void record_recipient(json_t *submission, const char *key, const json_t *result,
                             json_t *value)
{
    json_object_update_missing_new(submission, json_pack("{s:{}}", key));
    if (json_object_size(json_object_get(submission, key)) < RECORDED_RECIPIENTS_MAX)
        json_object_set(json_object_get(submission, key), member(result, "address"), value);
    json_decref(value);
}

static bool is_about_members(const json_t *report)
{
    return json_array_size(json_object_get(report, "expansion-history")) > 0;
}

static void apply_report_result(json_t *submission, const json_t *report, const json_t *result)
{
    const int64_t delivery_ms = x4_json_int(result, "delivery-ms");
    const int64_t ms = delivery_ms ? delivery_ms : x4_json_int(report, "delivered-ms");
    const char *reason =
        x4_json_text_or(json_object_get(result, "cause"), "text", member(result, "reason-text"));

    if (x4_json_flag(result, "delivered")) {
        record_recipient(submission, "delivered-to", result, time_json(ms));
        submission_advance_at(submission, SUBMISSION_DELIVERED, NULL, ms);
        return;
    }
    record_recipient(submission, "not-delivered-to", result, json_string(reason));
    if (is_about_members(report)) {
        submission_advance_at(submission, SUBMISSION_MEMBER_FAILED,
                              "delivery failed for at least one member of the distribution list",
                              ms);
        return;
    }
    submission_advance_at(submission, SUBMISSION_NOT_DELIVERED, reason, ms);
    json_object_set(submission, "reason-code", json_object_get(result, "reason"));
    json_object_set(submission, "diagnostic-code", json_object_get(result, "diagnostic"));
    json_object_set(submission, "supplementary", json_object_get(result, "supplementary"));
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

int submission_apply_report(struct drop *d, const json_t *entry, bool *is_ours)
{
    const json_t *results = json_object_get(entry, "results");
    bool has_failure = false;
    json_t *submission;
    int error = find_reported(d, entry, &submission);

    *is_ours = submission != NULL;
    if (!submission)
        return error;
    if (!*member(submission, "mts-id"))
        json_object_set(submission, "mts-id", json_object_get(entry, "subject-mts-id"));
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *result = json_array_get(results, i);
        const char *address = x4_json_text_or(result, "intended", member(result, "address"));
        const int64_t number = is_about_members(entry) ? 0 : x4_json_int(result, "number");

        apply_report_result(addressee_at(submission, address, number), entry, result);
        if (!x4_json_flag(result, "delivered"))
            has_failure = true;
    }
    error = submission_settle(d, submission);
    if (!error && has_failure && !*member(submission, "failed-file"))
        error = submission_write_warning(d, submission);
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
    json_object_set_new(submission, "edi", ua_edi_json(content->edi));
    addressee = addressee_at(submission, member(entry, "originator"), 0);
    if (ipn->choice.which == IPM_NOTIFY_RECEIPT)
        submission_advance_at(addressee, SUBMISSION_READ, NULL, ms);
    else
        submission_advance_at(addressee, SUBMISSION_NOT_READ, non_receipt_reason(content), ms);
    json_object_set(submission, "notified-by", json_object_get(entry, "originator"));
    error = submission_settle(d, submission);
    if (!error && ipn->choice.which != IPM_NOTIFY_RECEIPT && !ipn->choice.non_receipt.reason)
        error = submission_write_warning(d, submission);
    json_decref(submission);
    return error;
}
