/* SPDX-License-Identifier: Apache-2.0 */
/* Messages and probes submitted through the API. */

#include "api/server/server.h"
#include "api/spec/headers.h"
#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/former_names.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/submission/content_check.h"
#include "management/submission/submission.h"
#include "mta/accept/idempotency.h"
#include "mta/accept/inbound.h"
#include "ua/envelope_reader.h"

#include <stdio.h>

enum { CONGESTION_POLL_MS = 10, RECIPIENTS_AT_ONCE = 512, DECODED_AT_ONCE = 2048 };

/* A submission in progress. An envelope with many recipients is read in portions. If the client
 * sends faster than this, or than the disk can write, it has to wait. */
struct submission {
    struct task task; /* its timer reads the next portion, or checks the disk again */
    struct list link; /* in control.submissions */
    json_t *envelope; /* until the MTA has taken it over */
    struct ua_envelope_reader reader;
    struct arena scratch; /* for one address at a time */
    struct mta_in *in;
    struct buf stored; /* the encoded envelope, when it is complete */
    struct buf early;  /* content that came before the envelope was complete */
    bool waits;        /* the client has to wait */
    bool ends;         /* the client has sent everything */
    bool is_resend;    /* Its response says whether the request was a repetition. */
    int decoding;      /* the result of decode() */
    int error;         /* reported at the end */
    char why[CONTROL_TEXT];
    /* With an Idempotency-Key it is safe to repeat (mta/accept/idempotency.h). */
    char user_key[MTA_KEY_MAX], mailbox_key[MTA_KEY_MAX];
    struct mta_idempotent how;
    struct content_check check;
};

static void drop_envelope(struct submission *s)
{
    x4_json_replace(&s->envelope, NULL);
    arena_free(&s->task.arena);
    arena_free(&s->scratch);
    buf_free(&s->early);
}

static void clear(void *ctx)
{
    struct submission *s = ctx;

    list_remove(&s->link);
    drop_envelope(s);
    buf_free(&s->stored);
    buf_free(&s->check.beginning);
    mta_in_drop(&s->in);
}

/* Our identity is added only now, because a change of the configuration between two portions frees
 * it. */
static int encode_envelope(struct submission *s)
{
    struct mta *mta = control_mta(s->task.c);
    int error = mta_new_identifier(mta, &s->task.arena, &s->reader.s.identifier);

    if (error)
        return error;
    s->reader.s.own = mta_identity(mta);
    s->reader.s.now_ms = mta_wall(mta);
    error = mts_submit(&s->reader.s, &s->stored);
    if (error)
        snprintf(s->reader.why, sizeof(s->reader.why), "the request is inconsistent: %s",
                 x4_strerror(error));
    return error;
}

static void decode(void *ctx)
{
    struct submission *s = ctx;

    s->decoding = mta_in_envelope(s->in, &s->stored);
}

static void decoded(void *ctx)
{
    if (task_release(ctx) && !((struct submission *)ctx)->error)
        task_wake_in(ctx, 0);
}

/* Does the next step: reads a portion of the recipients, encodes the envelope, or gives it to the
 * MTA. */
static int read_on(struct submission *s)
{
    if (ua_envelope_has_more(&s->reader))
        return ua_envelope_read_recipients(&s->reader, RECIPIENTS_AT_ONCE);
    if (!s->stored.len)
        return encode_envelope(s);
    s->in = mta_submit(s->task.c->p.mta);
    if (!s->in)
        return X4_ENOMEM;
    mta_in_user(s->in, admin_reply_user(s->task.reply));
    if (s->early.len)
        mta_in_content(s->in, buf_view(&s->early));
    drop_envelope(s);
    if (s->reader.s.recipient_count <= DECODED_AT_ONCE || !s->task.c->admin)
        return mta_in_envelope(s->in, &s->stored);
    task_hold(s); /* While it is held, it takes content but does not end. */
    admin_work(s->task.c->admin, decode, decoded, s);
    return X4_OK;
}

static void fail_submission(struct submission *s, int error)
{
    s->error = error;
    snprintf(s->why, sizeof(s->why), "%s", *s->reader.why ? s->reader.why : x4_strerror(error));
    drop_envelope(s);
}

static json_t *submitted_json(const struct submission *s, const char *mts_id)
{
    return json_pack("{s:s, s:o*}", "mts-id", mts_id, "warnings",
                     content_check_warnings(&s->check));
}

static void refuse_reused_key(struct submission *s, const struct mta_accepted *first)
{
    json_t *message = json_sprintf(
        "this Idempotency-Key was used with another envelope or content, which was sent as %s",
        first->mts_id);

    admin_reply_json_status(s->task.reply, 409,
                            json_pack("{s:s, s:o, s:s, s:s, s:s*}", "error", "exists", "message",
                                      message, "where", "", "mts-id", first->mts_id, "memo",
                                      first->memo));
    task_free(s);
}

/* After these errors of a commit, the store may have the message all the same. */
static bool may_have_committed(int error)
{
    return error == X4_ELOST || error == X4_EFENCED || error == X4_EBUSY || error == X4_EIO;
}

static void answer_with_key(void *ctx, int error, const struct mta_accepted *accepted)
{
    struct submission *s = ctx;

    if (!error && accepted->is_earlier)
        admin_reply_set_flag(s->task.reply, API_HEADER_REPLAYED);
    if (!s->error && may_have_committed(error))
        admin_reply_set_flag(s->task.reply, API_HEADER_IN_DOUBT);
    if (error && error == s->error)
        task_refuse(s, error, "%s", s->why);
    else if (error)
        task_refuse(s, error, "%s; repeat the request with the same Idempotency-Key",
                    x4_strerror(error));
    else if (accepted->digest != s->how.digest)
        refuse_reused_key(s, accepted);
    else if (s->is_resend && accepted->is_earlier)
        task_answer(s, json_pack("{s:s, s:b}", "mts-id", accepted->mts_id, "repeated", true));
    else
        task_answer(s, submitted_json(s, accepted->mts_id));
}

/* A key belongs to its user. The keys of a token belong to its mailbox instead, so that a retry is
 * recognised after the token has been replaced. */
static void choose_keys(struct submission *s)
{
    const struct admin_reply *reply = s->task.reply;
    const char *mailbox = admin_reply_mailbox(reply);

    snprintf(s->user_key, sizeof(s->user_key), "%s\n%s", admin_reply_user(reply),
             admin_reply_key(reply));
    s->how.key = s->user_key;
    if (!mailbox)
        return;
    snprintf(s->mailbox_key, sizeof(s->mailbox_key), "mailbox\n%s\n%s",
             directory_lasting_name(mta_directory(control_mta(s->task.c)), mailbox),
             admin_reply_key(reply));
    s->how.key = s->mailbox_key;
    /* Up to release 0.8, a token's keys were stored under the token's name. */
    s->how.other_key = s->user_key;
}

/* A submission that cannot be accepted gets its error only if its key is new, and is otherwise
 * answered as a repetition. */
static void end_with_key(struct submission *s)
{
    struct admin_reply *reply = s->task.reply;

    s->how = (struct mta_idempotent){.digest = (int64_t)admin_reply_digest(reply),
                                     .memo = admin_reply_memo(reply),
                                     .done = answer_with_key,
                                     .ctx = s};
    choose_keys(s);
    if (s->error ? mta_refuse_idempotent(control_mta(s->task.c), s->error, &s->how)
                 : mta_in_end_idempotent(&s->in, &s->how))
        task_finish(s, X4_ENOMEM);
}

/* Submits the object, or replies with the error. From here on only the answer ends the task. */
static void end(struct submission *s)
{
    list_remove(&s->link);
    task_end_timer(s);
    if (admin_reply_key(s->task.reply)) {
        end_with_key(s);
    } else if (s->error) {
        task_refuse(s, s->error, "%s", s->why);
    } else {
        s->task.answer = submitted_json(s, mta_in_mts_id(s->in));
        mta_in_end(&s->in, task_finish, s);
    }
}

static void go_on(void *ctx)
{
    struct submission *s = ctx;
    int error = s->envelope ? read_on(s) : s->task.holds ? X4_OK : s->decoding;

    if (error)
        fail_submission(s, error);
    if (s->envelope) {
        task_wake_in(s, 0);
    } else if (s->ends && !s->task.holds) {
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
    const bool is_long = json_array_size(json_object_get(json, "recipients")) > RECIPIENTS_AT_ONCE;
    struct submission *s;
    int error = X4_OK;

    s = task_new_with_timer(c, reply, sizeof(*s), clear, go_on);
    if (!s)
        return NULL;
    list_push_back(&c->submissions, &s->link);
    buf_init(&s->early, LIMIT_ENVELOPE);
    s->envelope = json_incref((json_t *)(uintptr_t)json);
    s->reader = (struct ua_envelope_reader){
        .json = json, .arena = &s->task.arena, .scratch = &s->scratch, .s.kind = kind};
    arena_init(&s->scratch, CONTROL_ARENA);
    buf_init(&s->stored, LIMIT_ENVELOPE);
    if (control_commits_wait(c))
        error = X4_ELOST;
    if (!error)
        error = mta_has_room(c->p.mta) ? ua_envelope_begin(&s->reader) : X4_EFULL;
    if (!error)
        error = read_on(s);
    while (!error && !is_long && s->envelope)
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
    struct submission *s = begin_submission(ctx, MTS_MESSAGE, envelope, reply);

    if (s)
        content_check_begin(&s->check, envelope);
    return s;
}

static int take_content(struct submission *s, struct slice octets)
{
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
    if (!s->waits && mta_in_lacking(s->in))
        fail_submission(s, X4_EFULL);
    return s->waits ? X4_EAGAIN : X4_OK;
}

int control_submit_data(void *submission, struct slice octets)
{
    struct submission *s = submission;
    const int result = take_content(s, octets);

    if (result == X4_OK)
        content_check_add(&s->check, octets);
    return result;
}

void control_submit_end(void *submission)
{
    struct submission *s = submission;

    s->ends = true;
    if (!s->envelope)
        go_on(s);
}

void control_probe(void *ctx, const json_t *envelope, struct admin_reply *reply)
{
    struct submission *s = begin_submission(ctx, MTS_PROBE, envelope, reply);

    if (s)
        control_submit_end(s);
}

void control_submit_whole(struct task *request, const json_t *envelope, struct buf *content)
{
    struct submission *s = begin_submission(request->c, MTS_MESSAGE, envelope, request->reply);

    if (!s)
        return;
    s->is_resend = true;
    if (s->in) {
        mta_in_content(s->in, buf_view(content));
    } else {
        s->early = *content;
        buf_init(content, 0);
    }
    control_submit_end(s);
}
