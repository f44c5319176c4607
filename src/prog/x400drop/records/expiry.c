/* SPDX-License-Identifier: Apache-2.0 */
/* Finds submissions whose reports are overdue, and removes the records of old submissions. */
#include "prog/x400drop/records/internal.h"

#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/records/history.h"

#include <fcntl.h>

static int remove_submission(struct drop *d, json_t *submission)
{
    const struct path paths[] = {
        submission_path(submission, TAKEN), submission_status_path(submission, "status"),
        submission_index_path(member(submission, "mts-id")), submission_path(submission, FOLLOWED)};
    int error = X4_OK;

    if (!history_finish(d, submission))
        return X4_OK;
    for (size_t i = 0; !error && i < sizeof(paths) / sizeof(*paths); i++)
        error = file_remove(d->context, paths[i]);
    return error;
}

/* An administrator stops waiting for an answer by deleting the status file. */
static bool has_status_file(struct drop *d, const json_t *submission)
{
    struct stat about;

    return file_stat(d->context, submission_status_path(submission, "status"), &about) == X4_OK;
}

/* x400d watches for overdue reports itself, so only those from a provider count. */
static bool awaits_report(struct drop *d, const json_t *submission)
{
    if (!drop_has_provider(d) || !conf_int(&d->settings, "report-alarm"))
        return false;
    return submission_state(submission) == SUBMISSION_SENT &&
           x4_json_text_is(json_object_get(submission, "own"), "report", "delivery") &&
           has_status_file(d, submission);
}

/* X.435 obliges the recipient to answer. An ordinary receipt is optional, and is not watched. */
static bool awaits_notification(struct drop *d, const json_t *submission)
{
    const enum submission_state state = submission_state(submission);

    if (!conf_int(&d->settings, "notification-alarm") ||
        !x4_json_text_is(submission, "send-as", "x435"))
        return false;
    if (!submission_is_under_way(submission) && state != SUBMISSION_DELIVERED)
        return false;
    return x4_json_flag(json_object_get(submission, "own"), "receipt") &&
           has_status_file(d, submission);
}

/* A kind of answer that can be overdue. */
struct answer_kind {
    const char *name;
    const char *alarm_setting;
    const char *folder; /* has a file for each submission that may be awaiting this answer */
    bool (*is_awaited)(struct drop *d, const json_t *submission);
    bool needs_working_day; /* The answer comes from an application, and not from an MTA. */
};

struct overdue {
    const struct answer_kind *kind;
    int64_t limit_ms;
    struct working_days days;
    int64_t newest_ms;
    size_t count;
    json_t *oldest;
    bool has_several_partners;
};

static const char *time_sent(const json_t *submission)
{
    const json_t *times = json_object_get(submission, "times");

    /* If the answer to the submission was lost, the time "sent" is unknown. */
    return x4_json_text_or(times, "sent", member(times, "taken"));
}

static int64_t time_sent_ms(const json_t *submission)
{
    struct tm tm = {.tm_isdst = 0};

    return strptime(time_sent(submission), "%FT%TZ", &tm) ? (int64_t)timegm(&tm) * SECOND_MS : 0;
}

static int count_if_overdue(struct drop *d, int folder, const char *id, void *ctx)
{
    struct overdue *overdue = ctx;
    json_t *submission;
    int64_t sent_ms;

    (void)folder;
    submission_load(d, id, &submission);
    sent_ms = time_sent_ms(submission);
    if (overdue->kind->is_awaited(d, submission) &&
        clock_wall_ms() > working_days_deadline(overdue->days, sent_ms, overdue->limit_ms)) {
        const json_t *oldest = overdue->oldest;

        overdue->count++;
        if (sent_ms > overdue->newest_ms)
            overdue->newest_ms = sent_ms;
        if (oldest && !x4_json_text_is(oldest, "partner", member(submission, "partner")))
            overdue->has_several_partners = true;
        if (!oldest || strcmp(time_sent(submission), time_sent(oldest)) < 0)
            x4_json_replace(&overdue->oldest, json_incref(submission));
    }
    json_decref(submission);
    return X4_OK;
}

static int check_overdue(struct drop *d, const struct answer_kind *kind)
{
    const int64_t alarm_ms = conf_int(&d->settings, kind->alarm_setting) * MINUTE_MS;
    struct overdue overdue = {kind, alarm_ms};
    struct path summary;
    int error;

    if (alarm_ms == 0)
        return X4_OK;
    if (kind->needs_working_day)
        overdue.days = d->working_days;
    error = folder_each(d, path_of("%s", kind->folder), count_if_overdue, &overdue);
    if (!overdue.oldest)
        return error;
    summary =
        path_of("%zu %s%s overdue from %s%s; the oldest file was sent at %s, see", overdue.count,
                kind->name, overdue.count > 1 ? "s are" : " is", member(overdue.oldest, "partner"),
                overdue.has_several_partners ? " and others" : "", time_sent(overdue.oldest));
    d->context->failure = failure_at(summary.text, submission_status_path(overdue.oldest, "status"),
                                     "check with the partner, then delete the status file");
    d->context->failure.newest_ms = overdue.newest_ms;
    json_decref(overdue.oldest);
    return X4_ETIMEOUT;
}

int submissions_check_reports(struct drop *d)
{
    static const struct answer_kind report = {"delivery report", "report-alarm", TAKEN,
                                              awaits_report};

    return drop_has_provider(d) ? check_overdue(d, &report) : X4_OK;
}

/* This reads all records, so it is skipped unless some partner is asked for notifications. */
int submissions_check_notifications(struct drop *d)
{
    static const struct answer_kind notification = {"EDI notification", "notification-alarm",
                                                    FOLLOWED, awaits_notification, true};

    for (const struct partner *p = d->partners; p->address_count; p++) {
        if (conf_bool(&p->settings, "receipt") &&
            strcmp(conf_enum_name(&p->settings, "send-as"), "x435") == 0)
            return check_overdue(d, &notification);
    }
    return X4_OK;
}

static int expire(struct drop *d, int folder, const char *id, void *unused)
{
    struct stat about;
    json_t *submission;
    int error;

    (void)unused;
    if (fstatat(folder, id, &about, 0) || !expiry_clock_is_too_old(d, about.st_mtime))
        return X4_OK;
    if (file_stat(d->context, path_of(DUE "/%s", id), &about) != X4_ENOTFOUND)
        return X4_OK;
    error = submission_load(d, id, &submission);
    /* Keep the record while an answer is outstanding, because nothing else shows that. */
    if (submission && !awaits_report(d, submission) && !awaits_notification(d, submission)) {
        if (submission_file_has_changed(d, submission))
            error = submission_settle(d, submission);
        else
            error = remove_submission(d, submission);
    }
    json_decref(submission);
    return error;
}

int submissions_expire(struct drop *d)
{
    return folder_each(d, path_of(FOLLOWED), expire, NULL);
}
