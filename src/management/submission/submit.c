/* SPDX-License-Identifier: Apache-2.0 */
/* Messages and probes submitted through the API. */

#include "base/error.h"
#include "base/limits.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/submission/envelope_from_json.h"
#include "management/submission/idempotency.h"
#include "management/submission/submission.h"

#include <stdio.h>

enum { CONGESTION_POLL_MS = 10 };

/* A submission in progress. An envelope with many recipients is read in portions. If the client
 * sends faster than this, or than the disk can write, it has to wait. */
struct submission {
    struct task task; /* its timer reads the next portion, or checks the disk again */
    struct list link; /* in control.submissions */
    struct control_envelope *envelope; /* until the MTA has taken it over */
    struct mta_in *in;
    bool composed;
    bool is_long;        /* read in portions */
    struct slice stored; /* the encoded envelope, when it is complete */
    struct buf early;    /* content that came before the envelope was complete */
    bool waits;          /* the client has to wait */
    bool ends;           /* the client has sent everything */
    int error;           /* reported at the end */
    char why[CONTROL_TEXT];
};

static void clear(void *ctx)
{
    struct submission *s = ctx;

    list_remove(&s->link);
    task_free(s->envelope);
    mta_in_drop(&s->in);
    buf_free(&s->early);
}

/* Reads the next portion of the envelope. When it is complete, gives it to the MTA. */
static int read_on(struct submission *s)
{
    int error;

    if (!slice_present(s->stored)) {
        error = control_envelope_read(s->envelope, &s->stored);
        if (error || s->is_long || !slice_present(s->stored))
            return error;
    }
    s->in = mta_submit(s->task.c->p.mta, s->stored);
    if (!s->in)
        return X4_ENOMEM;
    mta_in_user(s->in, admin_reply_user(s->task.reply));
    if (s->composed)
        mta_in_composed(s->in);
    if (s->early.len)
        mta_in_content(s->in, buf_view(&s->early));
    buf_free(&s->early);
    task_free(s->envelope);
    s->envelope = NULL;
    return X4_OK;
}

static void fail_submission(struct submission *s, int error)
{
    const char *why = s->envelope ? control_envelope_why(s->envelope) : "";

    s->error = error;
    snprintf(s->why, sizeof(s->why), "%s", *why ? why : x4_strerror(error));
    task_free(s->envelope);
    s->envelope = NULL;
}

static void end_without_key(struct submission *s)
{
    struct task *t = task_with_answer(s->task.c, s->task.reply,
                                      json_pack("{s:s}", "mts-id", mta_in_mts_id(s->in)));

    if (t)
        mta_in_end(&s->in, task_finish, t);
}

/* Submits the object, or replies with the error. Frees s. */
static void end(struct submission *s)
{
    if (s->error && admin_reply_key(s->task.reply))
        idempotency_refuse(s->task.c, s->error, s->why, s->task.reply);
    else if (s->error)
        admin_reply_error(s->task.reply, s->error, "%s", s->why);
    else if (admin_reply_key(s->task.reply))
        idempotency_submit(s->task.c, &s->in, s->task.reply);
    else
        end_without_key(s);
    task_free(s);
}

static void go_on(void *ctx)
{
    struct submission *s = ctx;
    int error = s->envelope ? read_on(s) : X4_OK;

    if (error)
        fail_submission(s, error);
    if (s->envelope) {
        task_wake_in(s, 0);
    } else if (s->ends) {
        end(s);
    } else if (s->waits && s->in && mta_in_congested(s->in)) {
        task_wake_in(s, CONGESTION_POLL_MS);
    } else if (s->waits) {
        s->waits = false;
        admin_reply_resume(s->task.reply);
    }
}

/* An envelope of a single portion is read at once, so the client gets errors at once. NULL: it has
 * got one. */
static struct submission *begin_submission(struct control *c, enum mts_kind kind,
                                           const json_t *json, struct admin_reply *reply)
{
    struct submission *s;
    int error = X4_OK;

    if (mta_is_inquiry(c->p.mta)) {
        admin_reply_error(reply, X4_ESTATE, "x400d was started for an inquiry, and takes no mail");
        return NULL;
    }
    s = task_new_with_timer(c, reply, sizeof(*s), clear, go_on);
    if (!s)
        return NULL;
    list_push_back(&c->submissions, &s->link);
    buf_init(&s->early, LIMIT_ENVELOPE);
    s->is_long = json_array_size(json_object_get(json, "recipients")) > CONTROL_NAMES_AT_ONCE;
    s->composed = x4_json_flag(json, "composed");
    s->envelope = control_envelope_new(c, kind, json);
    if (!s->envelope)
        error = X4_ENOMEM;
    if (!error && control_commits_wait(c))
        error = X4_ELOST;
    if (!error)
        error = mta_has_room(c->p.mta) ? read_on(s) : X4_EFULL;
    while (!error && !s->is_long && s->envelope)
        error = read_on(s);
    if (!error) {
        if (s->envelope)
            task_wake_in(s, 0);
        return s;
    }
    fail_submission(s, error);
    if (admin_reply_key(reply)) /* it may be a repetition, which the digest of all of it tells */
        return s;
    task_refuse(s, error, "%s", s->why);
    return NULL;
}

/* Answers clients that have sent everything. The others see that their upload is refused. */
void control_end_submissions(struct control *c)
{
    LIST_FOR_SAFE(struct submission, s, &c->submissions, link) {
        if (!s->ends)
            continue;
        fail_submission(s, X4_EBUSY);
        end(s);
    }
}

void *control_submit_begin(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    return begin_submission(ctx, MTS_MESSAGE, envelope, reply);
}

int control_submit_data(void *submission, struct slice octets)
{
    struct submission *s = submission;

    if (s->error)
        return X4_OK; /* reported at the end */
    if (s->envelope && !s->early.len) {
        buf_slice(&s->early, octets);
        return s->early.error;
    }
    s->waits = s->envelope || mta_in_congested(s->in);
    if (!s->waits)
        mta_in_content(s->in, octets);
    else if (s->in)
        task_wake_in(s, CONGESTION_POLL_MS);
    return s->waits ? X4_EAGAIN : X4_OK;
}

void control_submit_end(void *submission)
{
    struct submission *s = submission;

    s->ends = true;
    if (!s->envelope)
        end(s);
}

void control_probe(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    struct submission *s = begin_submission(ctx, MTS_PROBE, envelope, reply);

    if (s)
        control_submit_end(s);
}
