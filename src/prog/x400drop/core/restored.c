/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the records of a restore and of the end of a run, and computes the limits (restored.h). */
#include "prog/x400drop/core/restored.h"

#include "prog/x400drop/core/files.h"

#include <fcntl.h>
#include <unistd.h>

/* A restore writes this file, and the next run adds the member PREDECESSOR. */
#define RESTORE_RECORD WORK "/restored"
#define PREDECESSOR    "predecessor"
/* The time of a run's last report, and the limits and counter floor that were in force then. */
#define END_OF_RUN WORK "/end-of-run"

/* x400drop fetches mail for at most this long without a further report. */
enum { UNREPORTED_WORK_MS = 2 * DROP_REPORT_EVERY_MS };
/* Resent mail is recognised by its time of submission, which comes from the sender's clock. */
enum { SENDER_CLOCK_TOLERANCE_MS = HOUR_MS };
enum { GAPS_MAX = 5 };

static int64_t earlier(int64_t a_ms, int64_t b_ms)
{
    return a_ms < b_ms ? a_ms : b_ms;
}

/* Without one of these files, more mail is set aside, which is safe. */
static void save_if_possible(struct drop *d, const char *path, json_t *json)
{
    const struct failure earlier_failure = d->context->failure;

    if (json)
        file_save_json(d->context, path_of("%s", path), json);
    d->context->failure = earlier_failure;
}

void restored_load(struct drop *d)
{
    file_load_json(d->context, path_of(RESTORE_RECORD), &d->restore);
    d->restored_ms = x4_json_int(d->restore, "time-ms");
}

json_t *restored_gaps(const struct drop *d)
{
    const json_t *predecessor = json_object_get(d->restore, PREDECESSOR);
    json_t *gaps = json_array();

    json_array_extend(gaps, json_object_get(d->restore, "earlier-gaps"));
    if (d->restored_ms && !json_object_get(predecessor, "complete"))
        json_array_append_new(gaps, json_pack("{s:I, s:I}", "from-ms",
                                              (json_int_t)x4_json_int(d->restore, "saved-ms"),
                                              "until-ms", (json_int_t)d->restored_ms));
    while (json_array_size(gaps) > GAPS_MAX)
        json_array_remove(gaps, 0);
    return gaps;
}

/* Root may be restoring, but the service must be able to read the record. */
static int give_record_to(struct drop *d, const struct stat *owner)
{
    if (geteuid() == 0 && fchownat(d->context->root, RESTORE_RECORD, owner->st_uid, owner->st_gid,
                                   AT_SYMLINK_NOFOLLOW))
        return file_fail(d->context, "change the owner of", path_of(RESTORE_RECORD));
    return X4_OK;
}

int restored_record_restore(struct drop *d, int64_t saved_ms)
{
    const int64_t now_ms = clock_wall_ms();
    const int64_t queued_ms =
        earlier(saved_ms + SENDER_CLOCK_TOLERANCE_MS, now_ms - now_ms % SECOND_MS);
    const struct failure earlier_failure = d->context->failure;
    struct stat work;
    json_t *record;
    int error = file_stat(d->context, path_of(WORK), &work);

    restored_load(d);
    d->context->failure = earlier_failure;
    if (error) /* x400drop had never run in these folders. */
        return X4_OK;
    record = json_pack("{s:I, s:I, s:I, s:I, s:o}", "time-ms", (json_int_t)now_ms, "queued-ms",
                       (json_int_t)queued_ms, "counter-floor", (json_int_t)now_ms, "saved-ms",
                       (json_int_t)saved_ms, "earlier-gaps", restored_gaps(d));
    error = file_save_json(d->context, path_of(RESTORE_RECORD), record);
    json_decref(record);
    return error ? error : give_record_to(d, &work);
}

bool restored_needs_last_report(const struct drop *d)
{
    return d->restored_ms && !json_object_get(d->restore, PREDECESSOR);
}

/* The predecessor is empty if x400d has no report from these folders. Any later run would have sent
 * a report, so folders that record the last report are complete. A report since the restore may be
 * our own, if the record could not be saved. */
void restored_keep_last_report(struct drop *d, const json_t *answer)
{
    const struct failure earlier_failure = d->context->failure;
    const json_t *report = json_object_get(answer, "last-report");
    const int64_t heard_ms = x4_json_int(report, "heard-ms");
    const bool is_known =
        x4_json_text_is(report, "folders", d->folders_id) && heard_ms <= d->restored_ms;
    json_t *predecessor = is_known ? json_deep_copy(report) : json_object();
    json_t *end;

    file_load_json(d->context, path_of(END_OF_RUN), &end);
    d->context->failure = earlier_failure;
    if (is_known && x4_json_int(end, "heard-ms") == heard_ms)
        json_object_set(predecessor, "complete", end);
    json_decref(end);
    json_object_set_new(d->restore, PREDECESSOR, predecessor);
    save_if_possible(d, RESTORE_RECORD, d->restore);
}

static bool is_loss_after_last_report(const json_t *predecessor, const json_t *loss)
{
    return x4_json_int(loss, "until-ms") > x4_json_int(predecessor, "heard-ms");
}

/* The store may lack any amount of the predecessor's work. It may also have forgotten a message
 * that a neighbour now sends again, unless it is a standby that was synchronous. */
static struct seen_limits limits_after_loss(const struct drop *d, const json_t *predecessor,
                                            const json_t *loss)
{
    const int64_t end_ms = earlier(x4_json_int(loss, "until-ms"), d->restored_ms);
    const bool detects_resent_mail =
        x4_json_flag(predecessor, "synchronous") && !x4_json_flag(loss, "certain");

    if (detects_resent_mail)
        return (struct seen_limits){end_ms, 0};
    return (struct seen_limits){end_ms, earlier(end_ms, x4_json_int(d->restore, "queued-ms"))};
}

struct seen_limits restored_seen_limits(const struct drop *d, const json_t *answer)
{
    const json_t *predecessor = json_object_get(d->restore, PREDECESSOR);
    const json_t *complete = json_object_get(predecessor, "complete");
    const json_t *loss = json_object_get(answer, "last-loss");
    const int64_t heard_ms = x4_json_int(predecessor, "heard-ms");
    const int64_t unreported_ms = x4_json_flag(predecessor, "stopped") ? 0 : UNREPORTED_WORK_MS;

    if (!heard_ms) /* as with a provider */
        return (struct seen_limits){d->restored_ms, x4_json_int(d->restore, "queued-ms")};
    if (is_loss_after_last_report(predecessor, loss))
        return limits_after_loss(d, predecessor, loss);
    if (complete) /* Mail that was in doubt after an earlier restore remains so. */
        return (struct seen_limits){x4_json_int(complete, "accepted-ms"),
                                    x4_json_int(complete, "submitted-ms")};
    return (struct seen_limits){earlier(heard_ms + unreported_ms, d->restored_ms), 0};
}

/* A complete copy has the right counter, except for a jump that was still pending. */
int64_t restored_counter_floor(const struct drop *d, const json_t *answer)
{
    const json_t *predecessor = json_object_get(d->restore, PREDECESSOR);
    const json_t *complete = json_object_get(predecessor, "complete");

    if (complete && !is_loss_after_last_report(predecessor, json_object_get(answer, "last-loss")))
        return x4_json_int(complete, "counter-floor");
    return x4_json_int(d->restore, "counter-floor");
}

void restored_record_end_of_run(struct drop *d, const json_t *answer)
{
    const int64_t heard_ms = x4_json_int(json_object_get(answer, "last-report"), "heard-ms");
    const struct seen_limits limits = restored_seen_limits(d, answer);
    json_t *end;

    if (!heard_ms)
        return;
    end = json_pack("{s:I, s:I, s:I, s:I}", "heard-ms", (json_int_t)heard_ms, "accepted-ms",
                    (json_int_t)limits.accepted_ms, "submitted-ms", (json_int_t)limits.submitted_ms,
                    "counter-floor", (json_int_t)restored_counter_floor(d, answer));
    save_if_possible(d, END_OF_RUN, end);
    json_decref(end);
}
