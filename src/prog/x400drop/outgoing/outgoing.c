/* SPDX-License-Identifier: Apache-2.0 */
/* Sends each file exactly once. First its record is written, then the file is moved out of "out",
 * and then it is submitted with the record's id as the idempotency key until the server answers.
 * The partner's next file is not touched before that, which keeps the files in order.
 *
 * P7 has no idempotency key. With a provider, a submission whose answer was lost is "in doubt": it
 * is never repeated, and waits for a delivery report instead. */
#include "prog/x400drop/outgoing/outgoing.h"

#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/mailbox/worker.h"
#include "prog/x400drop/outgoing/ats_file.h"
#include "prog/x400drop/outgoing/pick.h"
#include "prog/x400drop/outgoing/submit.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/records/repeats.h"
#include "prog/x400drop/settings/settings.h"

#include <assert.h>
#include <stdlib.h>

enum {
    ONE_BLOCK = 16 * KIB,
    /* Time alone does not exhaust retry-limit, because it may have been an outage. */
    DEFERRALS_MIN = 5,
    /* The pause after consecutive submissions without a response. Two of them must fit into the
     * hour for which such a submission stays in DUE. */
    FIRST_LOSS_PAUSE_MS = 3 * MINUTE_MS,
    LAST_LOSS_PAUSE_MS = 24 * MINUTE_MS,
    /* x400d remembers a key for 24 hours. One hour is a margin for slow requests and wrong
     * clocks. */
    KEY_LIFETIME_MS = 23 * 3600 * 1000,
};

static struct partner *partner_of(struct drop *d, const json_t *submission)
{
    return partner_named(d, x4_json_text(submission, "partner"));
}

/* The file has left "out", so the text gives both the name that the user knows and its location. */
static struct failure waiting_failure(const json_t *submission, const char *summary,
                                      const char *reason)
{
    const struct path location = submission_path(submission, TAKEN);
    struct failure failure =
        failure_at(summary, path_of("%s", x4_json_text_or(submission, "file", "")), reason);

    failure_add_prefix(
        &failure,
        path_of("partner %s, %s", x4_json_text_or(submission, "partner", ""), location.text).text);
    failure.is_file_name = true;
    return failure;
}

/* An outage or a full disk would stop the next file too, so giving up would not help. */
static bool may_be_caused_by_file(const struct drop *d, int result, enum fault_cause cause)
{
    if (result == X4_ELOST || drop_is_stopping(d) || cause == FAULT_FOLDERS_FULL)
        return false;
    return drop_has_provider(d) ? !d->client->connect_failed : cause == FAULT_OTHER;
}

/* The file ACCEPTED exists if the server has accepted a file since it last began to defer one. Only
 * that shows that the deferred files are at fault, and not the server. If ACCEPTED cannot be
 * written, they are retried for longer. */
static void note_acceptance(struct drop *d)
{
    flow_succeeded(&d->in, clock_wall_ms());
    memset(&d->unanswered, 0, sizeof(d->unanswered));
    if (!file_exists(d->context, path_of(ACCEPTED)))
        file_save_as(d->context, path_of(ACCEPTED), &(struct ipm_source){.len = 0}, SAVE_CACHED);
}

/* Counts a failed attempt, and returns true if the file has reached "retry-limit". */
static bool count_deferral(struct drop *d, json_t *submission)
{
    json_t *own = json_object_get(submission, "own");
    const int64_t limit_ms = conf_int(&d->settings, "retry-limit") * MINUTE_MS;
    const json_int_t count = x4_json_int(own, "deferrals") + 1;

    if (count == 1 && file_remove(d->context, path_of(ACCEPTED)))
        return false;
    json_object_set_new(own, "deferrals", json_integer(count));
    if (count == 1)
        json_object_set_new(own, "deferred-ms", json_integer(clock_wall_ms()));
    if (limit_ms == 0 || count < DEFERRALS_MIN || !file_exists(d->context, path_of(ACCEPTED)))
        return false;
    return clock_guard_has_expired(expiry_clock(d), x4_json_int(own, "deferred-ms"), limit_ms);
}

/* Records the result of an attempt. Returns an error if the submission is still waiting.
 * was_in_doubt means that an earlier attempt may have succeeded. */
static int record_result(struct drop *d, json_t *submission, int result, bool was_in_doubt)
{
    const struct failure cause = d->context->failure;
    const enum submission_state failed = was_in_doubt ? SUBMISSION_UNCERTAIN : SUBMISSION_REFUSED;
    struct path reason;
    int error;

    assert(submission_state(submission) == SUBMISSION_WAITING);
    if (result == X4_OK)
        submission_accept(d, submission);
    else if (result == X4_EINVAL || result == X4_EEXIST)
        submission_advance(submission, failed, failure_text(&cause).text);
    else if (may_be_caused_by_file(d, result, cause.common_cause) && count_deferral(d, submission))
        submission_advance(submission, failed,
                           path_of("the file was not accepted within the retry-limit: %s",
                                   failure_text(&cause).text)
                               .text);
    else
        submission_advance(submission, SUBMISSION_WAITING, failure_text(&cause).text);
    if (result == X4_OK)
        note_acceptance(d);
    if (result == X4_OK || result == X4_ELOST)
        submission_expect_report(d, submission);
    if (d->client->remote.association) /* Listing the mailbox now costs no further login. */
        d->client->poll_ms = 0;
    if (result != X4_ELOST && !was_in_doubt)
        json_object_del(json_object_get(submission, "own"), "doubt-ms");
    error = submission_settle(d, submission);
    if (error)
        return error;
    if (submission_state(submission) != SUBMISSION_WAITING) {
        d->has_more = true;
        return X4_OK;
    }
    /* In this case await_report() adds the file name to the error. */
    if (result == X4_ELOST && !d->client->backend->is_idempotent)
        return context_fail_with(d->context, result, cause);
    reason = path_of("%s", failure_text_without_name(&cause).text);
    if (may_be_caused_by_file(d, result, cause.common_cause))
        reason = path_of("%s; to take the file back, run x400drop withdraw --id %s", reason.text,
                         x4_json_text(submission, "id"));
    d->context->failure = waiting_failure(submission, "sending is deferred for", reason.text);
    d->context->failure.common_cause = cause.common_cause;
    return result;
}

static void submit_in_worker(struct worker *worker)
{
    worker->result = submit_file(&worker->client, worker->submission);
}

static int attempt_submission(struct drop *d, json_t *submission, bool was_in_doubt)
{
    const int64_t size = x4_json_int(submission, "size");
    struct worker *worker = d->sending;

    if (submit_check_size_limit(d->context, size))
        return record_result(d, submission, X4_EINVAL, was_in_doubt);
    if (!worker_should_take(d, worker, size)) {
        if (size >= DROP_LARGE_FILE)
            worker->had_no_connection = false;
        return record_result(d, submission, submit_file(d->client, submission), was_in_doubt);
    }
    partner_of(d, submission)->waits_for_worker = true;
    if (!worker->is_busy) {
        worker->submission = json_deep_copy(submission);
        worker->was_in_doubt = was_in_doubt;
        worker_start(d, worker, x4_json_text(submission, "id"), submit_in_worker);
    }
    return X4_OK;
}

static void update_send_fault(struct drop *d, struct partner *partner, int error)
{
    fault_set(d, FAULT_SENDING, partner->name, error);
    if (!error) {
        partner->pause_ms = 0;
        partner->retry_ms = 0;
        return;
    }
    flow_failed(&d->in, clock_wall_ms(), failure_text_without_name(&d->context->failure).text);
    partner->retry_ms = fault_retry_at(d, &partner->pause_ms);
}

void outgoing_collect(struct drop *d)
{
    struct worker *worker = d->sending;
    json_t *saved;
    int error = X4_OK;

    if (!worker_collect(d, worker))
        return;
    /* Reload the record, because the delivery report may have arrived before the worker
     * finished. */
    file_load_json(d->context, submission_path(worker->submission, DUE), &saved);
    if (saved && submission_state(saved) == SUBMISSION_WAITING && !worker->had_no_connection)
        error = record_result(d, worker->submission, worker->result, worker->was_in_doubt);
    if (!worker->is_cancelled && !worker->had_no_connection)
        update_send_fault(d, partner_of(d, worker->submission), error);
    json_decref(saved);
    json_decref(worker->submission);
}

static void record_interchanges(json_t *submission, const struct file_scan *scan)
{
    json_object_set_new(submission, "interchange",
                        json_string(interchange_word(edi_scan_verdict(&scan->edi))));
    file_scan_describe(scan, submission);
    json_object_set(json_object_get(submission, "own"), "digests", scan->digests);
}

static int take_and_submit(struct drop *d, json_t *submission, struct path file,
                           const struct stat *about)
{
    const struct path taken = submission_path(submission, TAKEN);
    int error = file_move(d->context, file, taken);

    /* The user may have just taken the file back. */
    if (error == X4_ENOTFOUND && file_check_absent(d->context, taken) == X4_OK)
        return file_remove(d->context, submission_path(submission, DUE));
    /* The file may have been moved despite the error, but it has certainly not been sent. */
    if (error && submission_doubt_ms(submission)) {
        json_object_del(json_object_get(submission, "own"), "doubt-ms");
        submission_save(d->context, submission);
    }
    if (error)
        return error;
    repeats_remove_note(d, about);
    /* Users cannot read WORK, so they need a status file to find or withdraw a long upload. */
    if (about->st_size >= DROP_LARGE_FILE)
        error = submission_settle(d, submission);
    return error ? error : attempt_submission(d, submission, false);
}

/* Each further loss at a provider is another file whose fate a person may have to find out. */
static int check_not_paused(struct drop *d)
{
    int64_t pause_ms = FIRST_LOSS_PAUSE_MS;

    if (d->client->backend->is_idempotent || d->unanswered.count < 2)
        return X4_OK;
    for (int64_t n = 2; n < d->unanswered.losses && pause_ms < LAST_LOSS_PAUSE_MS; n++)
        pause_ms *= 2;
    if (llabs(clock_wall_ms() - d->unanswered.latest_ms) >= pause_ms)
        return X4_OK;
    drop_fail(d, X4_EBUSY,
              "sending is paused until %s, because at least two consecutive submissions received "
              "no response",
              utc_text(d->unanswered.latest_ms + pause_ms).text);
    d->context->failure.common_cause = FAULT_UNANSWERED;
    return X4_EBUSY;
}

static int start_submission(struct drop *d, const struct partner *partner, const char *name,
                            const struct stat *about, const struct file_scan *scan)
{
    const bool is_sent_at_once = d->client->remote.association && about->st_size <= ONE_BLOCK;
    /* Marking the submission as in doubt right away saves writing the record twice. That is safe if
     * the submission can be repeated, or if the file is so small that its last block follows the
     * move at once. */
    const bool starts_in_doubt = d->client->backend->is_idempotent || is_sent_at_once;
    const struct out_name parsed = out_name_parse(name);
    json_t *submission = submission_new(d, partner, parsed.original.text, about);
    json_t *own = json_object_get(submission, "own");
    int error = X4_OK;

    if (parsed.is_deliberate)
        json_object_set_new(own, "repetition", json_true());
    if (d->unanswered.losses)
        json_object_set_new(own, "losses", json_integer(d->unanswered.losses));
    json_object_set_new(submission, "resend-of", json_string(parsed.resend_of));
    if (d->station)
        error = ats_file_record(d, name, submission);
    else
        record_interchanges(submission, scan);
    if (check_not_paused(d)) {
        error = X4_EBUSY;
        partner_of(d, submission)->pause_ms = 0; /* Checking again needs no login. */
    }
    if (!error && starts_in_doubt)
        error = submission_mark_in_doubt(d->client, submission);
    else if (!error)
        error = submission_save(d->context, submission);
    if (!error)
        error = take_and_submit(d, submission, path_of("%s/out/%s", partner->name, name), about);
    json_decref(submission);
    return error;
}

/* Moves the file to "failed" with the state "uncertain", because a retry might create a duplicate.
 * The whole mailbox must be read first, since it may contain a report on this submission. */
static int return_as_uncertain(struct drop *d, json_t *submission, const char *reason)
{
    if (!d->reading.is_complete) {
        drop_fail(d, X4_EBUSY, "a file is waiting until all reports have been fetched");
        d->context->failure.common_cause = FAULT_MAILBOX_BUSY;
        return X4_EBUSY;
    }
    submission_advance(submission, SUBMISSION_UNCERTAIN, reason);
    return submission_settle(d, submission);
}

/* Waits for the report on a submission in doubt. The partner's later files need not wait, because
 * this one is never sent again. */
static int await_report(struct drop *d, json_t *submission)
{
    static const char reason[] = "the submission was interrupted but may have succeeded; check "
                                 "with the partner before resending the file";
    struct partner *partner = partner_of(d, submission);
    const struct path request = submission_give_up_path(submission);
    json_t *own = json_object_get(submission, "own");
    const bool is_given_up = x4_json_flag(own, "given-up");
    const bool has_timed_out =
        clock_guard_has_expired(expiry_clock(d), submission_doubt_ms(submission), HOUR_MS);
    const bool should_stop_waiting = is_given_up || has_timed_out;

    if (d->reading.is_complete && should_stop_waiting)
        return return_as_uncertain(d, submission, reason);
    d->context->failure =
        waiting_failure(submission, "the submission may or may not have succeeded for",
                        path_of("unless a report arrives, the file is moved to the 'failed' folder "
                                "after an hour, or when you touch %s",
                                request.text)
                            .text);
    if (!partner->has_doubt)
        fault_set(d, FAULT_IN_DOUBT, partner->name, true);
    partner->has_doubt = true;
    if (x4_json_text_is(submission, "reason", reason))
        return X4_OK;
    submission_advance(submission, SUBMISSION_WAITING, reason);
    return submission_settle(d, submission);
}

static bool was_restored(struct drop *d, const json_t *submission)
{
    struct stat about;

    return file_stat(d->context, submission_path(submission, DUE), &about) == X4_OK &&
           about.st_mtime < d->restored_ms / SECOND_MS;
}

static bool is_with_worker(const struct drop *d, const char *id)
{
    return d->sending->is_busy && strcmp(d->sending->subject.text, id) == 0;
}

/* A file that may have left is returned by resume(), after one more look for its report. */
static int withdraw(struct drop *d, json_t *submission)
{
    json_t *own = json_object_get(submission, "own");
    int error;

    if (x4_json_flag(own, "given-up"))
        return X4_OK;
    if (submission_doubt_ms(submission)) {
        json_object_set_new(own, "given-up", json_true());
        d->reading.is_complete = false;
        partner_of(d, submission)->retry_ms = 0;
        return submission_save(d->context, submission);
    }
    if (was_restored(d, submission))
        return X4_OK;
    json_object_set_new(submission, "withdrawn", json_true());
    submission_advance(submission, SUBMISSION_REFUSED, "the file was withdrawn before it was sent");
    error = submission_settle(d, submission);
    if (!error)
        update_send_fault(d, partner_of(d, submission), X4_OK);
    return error;
}

/* A worker sees the request itself, and ends its upload. */
static int withdraw_if_requested(struct drop *d, int folder, const char *id, void *unused)
{
    json_t *submission;
    bool is_requested;
    int error = X4_OK;

    (void)folder, (void)unused;
    if (is_with_worker(d, id) || submission_load(d, id, &submission) || !submission)
        return X4_OK;
    is_requested = submission_state(submission) == SUBMISSION_WAITING &&
                   file_exists(d->context, submission_give_up_path(submission));
    if (is_requested && file_exists(d->context, submission_path(submission, TAKEN)))
        error = withdraw(d, submission);
    if (error)
        update_send_fault(d, partner_of(d, submission), error);
    json_decref(submission);
    return X4_OK;
}

void outgoing_withdraw_requested(struct drop *d)
{
    folder_each(d, path_of(DUE), withdraw_if_requested, NULL); /* outgoing_turn() reports errors. */
}

static int resume(struct drop *d, json_t *submission)
{
    const int64_t doubt_ms = submission_doubt_ms(submission);
    const json_t *own = json_object_get(submission, "own");
    const bool may_retry = d->client->backend->is_idempotent && !x4_json_flag(own, "keyless") &&
                           !x4_json_flag(own, "given-up");
    struct stat about;
    int error;

    if (submission_state(submission) != SUBMISSION_WAITING)
        return submission_settle(d, submission);
    error = file_stat(d->context, submission_path(submission, TAKEN), &about);
    if (error == X4_ENOTFOUND) /* The file has never left "out". */
        return file_remove(d->context, submission_path(submission, DUE));
    if (error)
        return error;
    if (doubt_ms && !may_retry)
        return await_report(d, submission);
    /* The clock guard must not extend this limit, or a retry could send the file twice. */
    if (doubt_ms && clock_wall_ms() - doubt_ms > KEY_LIFETIME_MS)
        return return_as_uncertain(
            d, submission,
            "the submission was interrupted about a day or more ago, but may have "
            "succeeded; check with x400ctl track before resending the file");
    if (was_restored(d, submission))
        return return_as_uncertain(
            d, submission, "the file was restored from a backup and may already have been sent");
    if (!doubt_ms) {
        /* The mailbox's address may have changed, and x400d would never accept the old one. */
        json_object_set(submission, "from", json_object_get(d->client->mailbox, "address"));
    }
    return attempt_submission(d, submission, doubt_ms != 0);
}

static void count_unanswered(struct drop *d, const json_t *submission)
{
    d->unanswered.count++;
    if (submission_doubt_ms(submission) < d->unanswered.latest_ms)
        return;
    d->unanswered.latest_ms = submission_doubt_ms(submission);
    d->unanswered.losses = x4_json_int(json_object_get(submission, "own"), "losses") + 1;
}

/* The submissions of a removed partner are resumed in the turn of the pseudo partner "unknown". */
static int resume_if_for_partner(struct drop *d, int folder, const char *id, void *partner)
{
    const bool is_uploading = is_with_worker(d, id);
    json_t *submission;
    int error = file_load_json(d->context, path_of(DUE "/%s", id), &submission);

    (void)folder;
    submission_follow_rename(d, submission);
    if (error == X4_ENOTFOUND || partner_of(d, submission) != partner)
        error = X4_OK;
    else if (is_uploading)
        partner_of(d, submission)->waits_for_worker = true;
    else if (!error)
        error = resume(d, submission);
    if (!is_uploading && submission_state(submission) == SUBMISSION_WAITING &&
        submission_doubt_ms(submission) > d->in.succeeded_ms)
        count_unanswered(d, submission);
    json_decref(submission);
    return error;
}

void outgoing_turn(struct drop *d, struct partner *partner)
{
    const bool sends = partner->address_count > 0;
    const bool has_out_folder = sends || d->edi_ids;
    int error = X4_OK;

    if (clock_ms() < partner->retry_ms)
        return;
    /* The fault may be caused by a missing folder, so create the folders again. */
    if (fault_find(d, FAULT_SENDING, partner->name))
        error = folders_make_for(d, partner->name, sends);
    partner->has_doubt = false;
    partner->has_truncated_distress = false;
    partner->waits_for_worker = false;
    memset(&d->unanswered, 0, sizeof(d->unanswered));
    if (!error)
        error = folder_each(d, path_of(DUE), resume_if_for_partner, partner);
    if (!error && !partner->has_doubt)
        fault_set(d, FAULT_IN_DOUBT, partner->name, false);
    if (!error)
        error = partner_check_address(d, partner);
    if (!error && has_out_folder)
        error = pick_files(d, partner, start_submission);
    if (error || !partner->waits_for_worker)
        update_send_fault(d, partner, error);
    if (partner->has_truncated_distress)
        drop_fail(d, X4_EINVAL, "a distress file (SS) in %s/out does not end with NNNN or ETX",
                  partner->name);
    if (!error || partner->has_truncated_distress) /* An error may have ended the scan early. */
        fault_set(d, FAULT_DISTRESS_CUT, partner->name, partner->has_truncated_distress);
}
