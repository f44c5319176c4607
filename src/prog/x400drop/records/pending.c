/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the submissions that are still in the queue of x400d. No report announces that a message
 * has left the queue, or that an operator has deleted it, so tracking is asked at growing
 * intervals.
 */
#include "prog/x400drop/records/internal.h"

#include "prog/x400drop/mailbox/mailbox.h"

enum { INTERVAL_MIN_MS = SECOND_MS, INTERVAL_MAX_MS = 5 * MINUTE_MS, AGE_PER_INTERVAL = 8 };

/* Most files have their report before the first question is due, which saves writing a state. */
void submission_note_pending(struct drop *d, const json_t *submission)
{
    const char *id = member(submission, "id");
    const json_int_t now_ms = clock_ms();

    if (submission_state(submission) != SUBMISSION_PENDING)
        json_object_del(d->pending, id);
    else if (d->pending && !json_object_get(d->pending, id))
        json_object_set_new(d->pending, id,
                            json_pack("{s:I, s:I}", "since-ms", now_ms, "due-ms",
                                      d->once ? now_ms : now_ms + INTERVAL_MIN_MS));
}

static int note_if_pending(struct drop *d, int folder, const char *id, void *unused)
{
    json_t *submission;

    (void)folder, (void)unused;
    if (submission_load(d, id, &submission) == X4_OK && submission)
        submission_note_pending(d, submission);
    json_decref(submission);
    return X4_OK;
}

static void postpone(json_t *schedule)
{
    int64_t interval_ms = (clock_ms() - x4_json_int(schedule, "since-ms")) / AGE_PER_INTERVAL;

    if (interval_ms < INTERVAL_MIN_MS)
        interval_ms = INTERVAL_MIN_MS;
    if (interval_ms > INTERVAL_MAX_MS)
        interval_ms = INTERVAL_MAX_MS;
    json_object_set_new(schedule, "due-ms", json_integer(clock_ms() + interval_ms));
}

static bool has_state(const json_t *status, enum submission_state state)
{
    return x4_json_text_is(status, "status", submission_state_name(state));
}

/* The report on a final outcome may have come since the mailbox was read. It has details for the
 * status file, so it gets one round to be applied first. */
static int apply_status(struct drop *d, json_t *submission, const json_t *status, json_t *schedule)
{
    int error;

    if (has_state(status, SUBMISSION_PENDING))
        return X4_OK;
    if (status && !has_state(status, SUBMISSION_SENT) && !x4_json_flag(schedule, "is-final")) {
        json_object_set_new(schedule, "is-final", json_true());
        json_object_set_new(schedule, "due-ms", json_integer(0));
        d->has_more = true;
        return X4_OK;
    }
    error = submission_weigh(d, submission, NULL, status);
    if (!error)
        error = submission_settle(d, submission);
    if (!error && submission_state(submission) == SUBMISSION_MEMBER_FAILED)
        error = submission_write_notice(d, submission);
    return error;
}

static int follow(struct drop *d, struct path id, json_t *schedule)
{
    json_auto_t *submission = NULL;
    json_auto_t *status = NULL;
    int error = submission_load(d, id.text, &submission);

    postpone(schedule);
    if (error)
        return error;
    if (submission_state(submission) != SUBMISSION_PENDING) {
        json_object_del(d->pending, id.text);
        return X4_OK;
    }
    error = submission_ask_tracking(d, submission, &status);
    return error ? error : apply_status(d, submission, status, schedule);
}

void submissions_follow_pending(struct drop *d)
{
    const int64_t until_ms = clock_ms() + d->turn_ms;
    const char *id;
    json_t *schedule;
    void *next;

    if (!d->pending) {
        d->pending = json_object();
        folder_each(d, path_of(TAKEN), note_if_pending, NULL);
    }
    json_object_foreach_safe(d->pending, next, id, schedule)
    {
        if (clock_ms() >= until_ms) {
            d->has_more = true;
            return;
        }
        /* After an error, the question is repeated later, or the record is in DUE. */
        if (clock_ms() >= x4_json_int(schedule, "due-ms") && follow(d, path_of("%s", id), schedule))
            return;
    }
}
