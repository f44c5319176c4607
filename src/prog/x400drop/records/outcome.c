/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the results of all reports in the record of a submission, and sets its state. x400d's
 * tracking decides the state, because it also knows the queue, the local lists and transfers in
 * doubt. With a provider, or if tracking has no records, the same functions are applied to the
 * reports alone.
 *
 * The member own.results is an array. Each element is a ReportResult of the API, reduced to what is
 * needed here, plus "member" and "list" from the report's envelope. Only an ATS message has several
 * recipients. Each of them has a row in "addressees", with the same members as a record. */
#include "prog/x400drop/records/internal.h"

#include "base/limits.h"
#include "base/words.h"
#include "mts/message_summary.h"
#include "mts/report.h"

enum { RECORDED_RECIPIENTS_MAX = 1000 };

/* The members of a result, and their names in the record when that result decides a failure. */
static const struct {
    const char *in_result, *in_record;
} failure_details[] = {{"reason", "reason-code"},
                       {"diagnostic", "diagnostic-code"},
                       {"supplementary", "supplementary"}};
enum { FAILURE_DETAILS = sizeof(failure_details) / sizeof(*failure_details) };

struct weighing {
    json_t *submission, *results;
    json_t **rows; /* for each recipient; NULL for one that only a report names */
    struct mts_message_evidence evidence;
    const json_t
        *tracked; /* a RecipientStatus for each specified recipient; NULL without tracking */
    bool has_new_report;
};

json_t *submission_add_addressee(json_t *submission, const char *address)
{
    json_t *all = json_object_get(submission, "addressees");

    if (!json_object_get(all, address) && json_object_size(all) < RECORDED_RECIPIENTS_MAX)
        json_object_set_new(all, address, json_pack("{s:s}", "address", address));
    return json_object_get(all, address);
}

/* ---- the stored results ---------------------------------------------------------------------- */

static json_t *stored_result(const json_t *report, const json_t *result)
{
    static const char *const copied[] = {"address",  "intended", "number",     "delivered",
                                         "handover", "reason",   "diagnostic", "supplementary"};
    const json_t *first_list = json_array_get(json_object_get(report, "expansion-history"), 0);
    const int64_t delivery_ms = x4_json_int(result, "delivery-ms");
    json_t *stored =
        json_pack("{s:I, s:b, s:s*, s:s*}", "ms",
                  (json_int_t)(delivery_ms ? delivery_ms : x4_json_int(report, "delivered-ms")),
                  "member", first_list || x4_json_text(report, "reporting-list"), "list",
                  x4_json_text(first_list, "address"), "text",
                  x4_json_text_or(json_object_get(result, "cause"), "text",
                                  x4_json_text(result, "reason-text")));

    for (size_t i = 0; i < sizeof(copied) / sizeof(*copied); i++)
        json_object_set(stored, copied[i], json_object_get(result, copied[i]));
    if (json_object_get(result, "redirections"))
        json_object_set_new(stored, "redirected", json_true());
    return stored;
}

/* A report is applied again after a crash. Deliveries and failures have separate limits, so that
 * the deliveries to a large list cannot hide a failure. */
static bool is_worth_keeping(const json_t *results, const json_t *result)
{
    size_t similar_count = 0;

    JSON_FOR(known, results) {
        if (json_equal(known, result))
            return false;
        if (x4_json_flag(known, "delivered") == x4_json_flag(result, "delivered"))
            similar_count++;
    }
    return similar_count < RECORDED_RECIPIENTS_MAX;
}

static int store_results(json_t *results, const json_t *report)
{
    JSON_FOR(result, json_object_get(report, "results")) {
        json_t *stored = stored_result(report, result);
        const bool has_failed =
            !stored || (is_worth_keeping(results, stored) && json_array_append(results, stored));

        json_decref(stored);
        if (has_failed)
            return X4_ENOMEM;
    }
    return X4_OK;
}

/* ---- the evidence ---------------------------------------------------------------------------- */

static bool shows_notification(const json_t *row)
{
    const enum submission_state state = submission_state(row);

    return state == SUBMISSION_READ || state == SUBMISSION_NOT_READ;
}

/* The state alone is not enough, because "member-failed" hides a notification. */
static bool has_notified(const json_t *row)
{
    return json_object_get(row, "notified-by") || shows_notification(row);
}

static void add_recipient(struct weighing *w, json_t *row, const char *address, bool is_specified)
{
    const size_t i = w->evidence.recipient_count++;

    w->rows[i] = row;
    w->evidence.recipients[i] = (struct mts_recipient_outcome){
        .address = address,
        .number = is_specified ? (int64_t)i + 1 : 0,
        .role = is_specified ? MTS_ROLE_SPECIFIED : MTS_ROLE_FOREIGN,
        .redirected_to = MTS_NO_RECIPIENT,
        .result = has_notified(row) ? MTS_RESULT_DELIVERED : MTS_RESULT_RELAYED,
    };
}

/* The recipients were numbered in the order of their rows. A row without an address was never sent,
 * and a row that was added later is named by its own address. */
static void add_recipients(struct weighing *w)
{
    const json_t *addressees = json_object_get(w->submission, "addressees");

    if (!addressees)
        add_recipient(w, w->submission, member(w->submission, "to"), true);
    JSON_FOR_MEMBER(name, row, addressees) {
        const char *address = x4_json_text(row, "address");

        if (address)
            add_recipient(w, row, address, strcmp(name, address) != 0);
    }
}

static struct mts_reported_result read_result(const json_t *result)
{
    struct mts_reported_result report = {
        .result = MTS_RESULT_DELIVERED,
        .address = member(result, "address"),
        .intended = x4_json_text(result, "intended"),
        .number = x4_json_int(result, "number"),
        .is_about_member = x4_json_flag(result, "member"),
        .list = x4_json_text(result, "list"),
        .has_redirection_history = x4_json_flag(result, "redirected"),
    };

    if (!x4_json_flag(result, "delivered"))
        report.result =
            mts_result_of_failure(mts_reason_text(x4_json_int(result, "reason")),
                                  mts_diagnostic_text(x4_json_int(result, "diagnostic")));
    else if (x4_json_flag(result, "handover"))
        report.result = MTS_RESULT_HANDED_OVER;
    return report;
}

static int collect_evidence(struct weighing *w, struct arena *arena)
{
    struct mts_message_evidence *e = &w->evidence;
    const size_t row_count = 1 + json_object_size(json_object_get(w->submission, "addressees"));

    *e = (struct mts_message_evidence){.report_count = json_array_size(w->results),
                                       .has_all_recipients = true};
    e->reports = arena_array(arena, e->report_count, sizeof(*e->reports));
    e->recipients = arena_array(arena, row_count + e->report_count, sizeof(*e->recipients));
    w->rows = arena_array(arena, row_count + e->report_count, sizeof(*w->rows));
    if (!e->reports || !e->recipients || !w->rows)
        return X4_ENOMEM;
    add_recipients(w);
    JSON_FOR_AT(i, result, w->results)
        e->reports[i] = read_result(result);
    return X4_OK;
}

/* ---- the state ------------------------------------------------------------------------------- */

static void note_time(json_t *row, enum submission_state state, int64_t ms)
{
    if (ms)
        json_object_update_missing_new(
            json_object_get(row, "times"),
            json_pack("{s:o}", submission_state_name(state), time_json(ms)));
}

/* Lists the reported address in the row that it belongs to. */
static void show_result(struct weighing *w, const struct mts_reported_result *report,
                        const json_t *result)
{
    const bool is_delivered = x4_json_flag(result, "delivered");
    const char *key = is_delivered ? "delivered-to" : "not-delivered-to";
    const int64_t ms = x4_json_int(result, "ms");
    json_t *row = w->rows[report->named];

    if (!row && report->on_behalf != MTS_NO_RECIPIENT)
        row = w->rows[report->on_behalf];
    if (!row)
        row = w->rows[report->named] = submission_add_addressee(w->submission, report->address);
    if (!ms) /* The result was derived from the row itself. */
        return;
    json_object_update_missing_new(row, json_pack("{s:{}}", key));
    json_object_set_new(json_object_get(row, key), report->address,
                        is_delivered ? time_json(ms) : json_string(member(result, "text")));
    if (is_delivered && w->has_new_report)
        note_time(row, SUBMISSION_DELIVERED, ms);
}

/* What is shown for one recipient. */
struct verdict {
    enum mts_state state;
    bool is_handover, is_resend_safe;
    const json_t *tracked; /* the RecipientStatus, if it has decided */
};

static struct verdict verdict_of_reports(const struct mts_recipient_outcome *r,
                                         enum mts_state state)
{
    /* An address that belongs to no addressee is a member of a list. */
    if (r->role == MTS_ROLE_FOREIGN && state == MTS_STATE_NOT_DELIVERED && r->report &&
        r->report->is_about_member)
        state = MTS_STATE_MEMBER_FAILED;
    return (struct verdict){state, r->result == MTS_RESULT_HANDED_OVER, r->is_resend_safe};
}

/* Tracking does not read notifications, and lacks the reports that a restore of x400d has lost. */
static bool has_own_proof_of_arrival(const json_t *row, const struct mts_recipient_outcome *r)
{
    if (has_notified(row))
        return true;
    return submission_state(row) == SUBMISSION_DELIVERED && r->result == MTS_RESULT_DELIVERED &&
           !r->has_failed_member;
}

static struct verdict verdict_of(const struct weighing *w, size_t i, enum mts_state by_reports)
{
    const struct mts_recipient_outcome *r = &w->evidence.recipients[i];
    const json_t *tracked = r->role == MTS_ROLE_SPECIFIED ? json_array_get(w->tracked, i) : NULL;
    const int state = words_index(MTS_STATE_NAMES, member(tracked, "status"));

    if (state < 0 || (state != MTS_STATE_MEMBER_FAILED && has_own_proof_of_arrival(w->rows[i], r)))
        return verdict_of_reports(r, by_reports);
    return (struct verdict){(enum mts_state)state, x4_json_flag(tracked, "handover"),
                            x4_json_flag(tracked, "resend-safe"), tracked};
}

/* Returns the stored result that has the recipient's failure, or that of one of its members. */
static const json_t *failed_result_of(const struct weighing *w, size_t recipient)
{
    const struct mts_reported_result *reports = w->evidence.reports;
    const struct mts_reported_result *deciding = w->evidence.recipients[recipient].report;

    if (deciding && mts_result_is_failure(deciding->result))
        return json_array_get(w->results, (size_t)(deciding - reports));
    JSON_FOR_AT(i, result, w->results) {
        if (reports[i].on_behalf == recipient && mts_result_is_failure(reports[i].result))
            return result;
    }
    return NULL;
}

static void show_failure(const struct weighing *w, size_t i, const struct verdict *verdict)
{
    const struct mts_recipient_outcome *r = &w->evidence.recipients[i];
    const json_t *result = failed_result_of(w, i);
    const char *cause = x4_json_text_or(json_object_get(verdict->tracked, "cause"), "text",
                                        "the message was removed from the queue without a report");
    const bool may_be_list = r->is_indirect && mts_result_is_failure(r->result);
    json_t *row = w->rows[i];

    submission_set_state(row, SUBMISSION_NOT_DELIVERED,
                         path_of("%s%s", x4_json_text_or(result, "text", cause),
                                 may_be_list
                                     ? " (reported for another address; if the recipient is "
                                       "a list, other members may have the file)"
                                     : "")
                             .text);
    note_time(row, SUBMISSION_NOT_DELIVERED,
              result ? x4_json_int(result, "ms") : x4_json_int(verdict->tracked, "time-ms"));
    for (size_t k = 0; k < FAILURE_DETAILS; k++)
        json_object_set(row, failure_details[k].in_record,
                        json_object_get(result, failure_details[k].in_result));
}

static void show_outcome(const struct weighing *w, size_t i, struct verdict verdict)
{
    json_t *row = w->rows[i];

    for (size_t k = 0; k < FAILURE_DETAILS; k++)
        json_object_del(row, failure_details[k].in_record);
    set_flag(row, "handover", verdict.is_handover);
    set_flag(row, "resend-safe", verdict.is_resend_safe);
    switch (verdict.state) {
    case MTS_STATE_PENDING:
    case MTS_STATE_SENT:
        submission_set_state(
            row, verdict.state == MTS_STATE_SENT ? SUBMISSION_SENT : SUBMISSION_PENDING, NULL);
        /* A local list reports its delivery before its members have the file. */
        json_object_del(json_object_get(row, "times"), "delivered");
        json_object_del(row, "delivered-to");
        break;
    case MTS_STATE_DELIVERED:
        if (!shows_notification(row))
            submission_set_state(row, SUBMISSION_DELIVERED, NULL);
        note_time(row, SUBMISSION_DELIVERED, x4_json_int(verdict.tracked, "time-ms"));
        break;
    case MTS_STATE_MEMBER_FAILED:
        submission_set_state(row, SUBMISSION_MEMBER_FAILED,
                             "delivery failed for at least one member of the distribution list");
        note_time(row, SUBMISSION_MEMBER_FAILED, clock_wall_ms());
        break;
    case MTS_STATE_NOT_DELIVERED: show_failure(w, i, &verdict); break;
    }
}

static int weigh(struct weighing *w, struct arena *arena)
{
    struct mts_message_summary summary;
    int error = collect_evidence(w, arena);

    if (!error)
        error = mts_compute_outcomes(&w->evidence, arena);
    if (!error)
        error = mts_summarize(&w->evidence, NULL, 0, arena, &summary);
    if (error)
        return error;
    JSON_FOR_AT(i, result, w->results)
        show_result(w, &w->evidence.reports[i], result);
    for (size_t i = 0; i < w->evidence.recipient_count; i++) {
        if (w->rows[i])
            show_outcome(w, i, verdict_of(w, i, summary.recipients[i].state));
    }
    return X4_OK;
}

int submission_weigh(struct drop *d, json_t *submission, const json_t *report, const json_t *status)
{
    json_t *own = json_object_get(submission, "own");
    struct weighing w = {submission, .tracked = json_object_get(status, "recipients"),
                         .has_new_report = report != NULL};
    struct arena arena;
    int error;

    if (!json_object_get(own, "results"))
        json_object_set_new(own, "results", json_array());
    w.results = json_object_get(own, "results");
    /* Even if the answer to the submission was lost, a report shows that it was accepted. */
    if (json_object_get(submission, "addressees") &&
        submission_state(submission) < SUBMISSION_PENDING)
        submission_accept(d, submission);
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = w.results ? store_results(w.results, report) : X4_ENOMEM;
    if (!error)
        error = weigh(&w, &arena);
    arena_free(&arena);
    return error ? drop_fail(d, error, "out of memory") : X4_OK;
}
