/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a submission with an Idempotency-Key safe to repeat. The transaction that accepts the
 * message also claims the key, which only one transaction can do, and stores a note (a small value
 * in the store) with the request's digest and the MTS identifier. A later request with that key
 * finds the note and gets the same answer, or an error if its envelope or content differs. */
#include "management/submission/idempotency.h"

#include "base/error.h"
#include "base/json.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "mta/accept/reception.h"
#include "store/shared.h"

#include <assert.h>
#include <stdio.h>

#define TOPIC "submission" /* of notes: digest and MTS identifier of the first request */

enum {
    KEEP_MS = 24 * 3600 * 1000,
    /* The note is kept this much longer than the claim on the key. If only the claim were left, a
     * request with that key could neither be accepted nor get the first answer, and would be
     * refused as busy. */
    GRACE_MS = 3600 * 1000,
    NAME_SIZE = 512 + ADMIN_KEY_MAX,
    NOTE_MAX = 1024,
};

struct keyed_submission {
    struct task task;
    struct list link; /* in control.keyed */
    json_t *note;     /* of this request */
    /* The key of the note and of the claim. It includes the user, so the keys of different users
     * cannot collide. */
    char name[NAME_SIZE];
    struct mta_in *in;      /* until it is handed to the MTA */
    bool is_submitted;      /* It has been handed to the MTA. */
    unsigned attempts;      /* to commit it */
    bool was_under_way;     /* Another request with this key was running when this one came. */
    bool ended;             /* The MTA has finished with it, or never gets it. */
    int result;             /* how it has ended */
    char why[CONTROL_TEXT]; /* the text of that error, or "" */

    json_t *first; /* the note of the first request, once it has been found */
    void (*then)(struct keyed_submission *o, int error); /* what follows the running fetch */
    json_t *found;                                       /* by that fetch */
};

/* ---- looking the key up ---------------------------------------------------------------------- */

static bool parse_note(void *keyed_submission, const struct store_note *note)
{
    struct keyed_submission *o = keyed_submission;

    o->found = x4_json_parse(note->json);
    return false;
}

static int read_note(struct store *reader, void *keyed_submission)
{
    struct keyed_submission *o = keyed_submission;
    const struct store_note_range range = {SLICE_LIT(TOPIC), slice_str(o->name), slice_str(o->name),
                                           false};
    int error;

    o->found = json_null();
    error = store_scan_notes(reader, &range, parse_note, o);
    return o->found ? error : X4_ENOMEM;
}

static void note_fetched(void *keyed_submission, int result)
{
    struct keyed_submission *o = keyed_submission;

    json_decref(o->first);
    o->first = json_is_null(o->found) ? NULL : o->found;
    o->found = NULL;
    o->then(o, result == X4_ESTATE ? X4_EBUSY : result);
}

static void look_up(struct keyed_submission *o, void (*then)(struct keyed_submission *o, int error))
{
    o->then = then;
    task_try_read(o, read_note, note_fetched);
}

/* ---- answering ------------------------------------------------------------------------------- */

/* Answers the request, and frees it. */
static void answer(struct keyed_submission *o, const json_t *first, int error)
{
    assert(!o->task.is_reading);
    if (error && *o->why)
        admin_reply_error(o->task.reply, error, "%s", o->why);
    else if (error)
        admin_reply_error(o->task.reply, error,
                          "%s; repeat the request with the same Idempotency-Key",
                          x4_strerror(error));
    else if (!json_equal(json_object_get(first, "digest"), json_object_get(o->note, "digest")))
        admin_reply_error(o->task.reply, X4_EEXIST,
                          "this Idempotency-Key was used with another envelope or content");
    else
        admin_reply_json(o->task.reply,
                         json_pack("{s:O}", "mts-id", json_object_get(first, "mts-id")));
    list_remove(&o->link);
    mta_in_drop(&o->in);
    json_decref(o->first);
    task_free(o);
}

static void answer_as_first(struct keyed_submission *o, int error)
{
    answer(o, o->first, error || !o->first ? X4_EBUSY : X4_OK);
}

static void replicated(void *keyed_submission, int result)
{
    if (result)
        answer(keyed_submission, NULL, X4_EBUSY);
    else
        look_up(keyed_submission, answer_as_first);
}

/* Answers a repetition. In a database, a note that we have read may not have reached the standby
 * yet, and would be lost in a failover. So we first commit an empty transaction, which waits for
 * the standby, and read the note again. */
static void repeat(struct keyed_submission *o)
{
    struct store *store = control_store(o->task.c);
    struct store_txn *txn = store_is_shared(store) ? store_begin(store) : NULL;

    *o->why = '\0';
    mta_in_drop(&o->in);
    if (txn)
        store_commit(&txn, replicated, o);
    else
        answer_as_first(o, store_is_shared(store) ? X4_ENOMEM : X4_OK);
}

/* Ends a submission that has failed. If it repeats an earlier request that was accepted, it gets
 * that answer all the same, because a repetition needs neither free space nor an envelope that is
 * still valid. */
static void repeat_or_refuse(struct keyed_submission *o, int error)
{
    if (o->first) {
        repeat(o);
    } else if (error && o->result != X4_ELOST) {
        /* It is unknown whether the message was sent before. */
        *o->why = '\0';
        answer(o, NULL, error);
    } else {
        answer(o, NULL, o->result);
    }
}

/* ---- submitting ------------------------------------------------------------------------------ */

/* Goes on when the MTA has finished and no fetch is running. */
static void go_on_when_idle(struct keyed_submission *o, int error)
{
    (void)error; /* If the submission has failed, the key is looked up again anyway. */
    if (!o->ended || o->task.is_reading)
        return;
    if (o->result)
        look_up(o, repeat_or_refuse);
    else
        answer(o, o->note, X4_OK);
}

static void ended(void *keyed_submission, int result)
{
    struct keyed_submission *o = keyed_submission;

    o->ended = true;
    o->result = result;
    go_on_when_idle(o, X4_OK);
}

/* Adds the claim on the key and the note to the transaction of the message. The MTA tries again,
 * and calls this again, whenever another transaction has won one of its claims. That may have been
 * the claim on the key, so from the second attempt on we look for the winner's note, and end the
 * attempts once it is found. */
static int record(void *keyed_submission, struct store_txn *txn)
{
    struct keyed_submission *o = keyed_submission;
    const int64_t until_ms = mta_wall(control_mta(o->task.c)) + KEEP_MS;
    char text[NOTE_MAX];
    const size_t len = json_dumpb(o->note, text, sizeof(text), JSON_COMPACT);

    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    if (o->first)
        return X4_EEXIST;
    if (o->attempts++ && !o->task.is_reading)
        look_up(o, go_on_when_idle);
    store_claim_digest(txn, slice_str(o->name), until_ms);
    store_put_note(txn, &(struct store_note){SLICE_LIT(TOPIC), slice_str(o->name),
                                             until_ms + GRACE_MS, slice_make(text, len)});
    return X4_OK;
}

/* Whether another request with this key is being stored. A repetition is then refused, so that
 * repetitions do not pile up behind a slow store. */
static bool is_under_way(const struct keyed_submission *o)
{
    LIST_FOR(struct keyed_submission, other, &o->task.c->keyed, link) {
        if (other != o && other->is_submitted && strcmp(other->name, o->name) == 0)
            return true;
    }
    return false;
}

static void submit_or_repeat(struct keyed_submission *o, int error)
{
    if (o->first) {
        repeat(o);
    } else if (error) {
        answer(o, NULL, error);
    } else if (o->was_under_way || is_under_way(o)) {
        answer(o, NULL, X4_EBUSY);
    } else {
        o->is_submitted = true;
        mta_in_record(o->in, record, o);
        mta_in_end(&o->in, ended, o);
    }
}

/* NULL after an error reply. */
static struct keyed_submission *submission_new(struct control *c, struct admin_reply *reply,
                                               const char *mts_id)
{
    struct keyed_submission *o = task_new(c, reply, sizeof(*o), NULL);

    if (!o)
        return NULL;
    o->task.lane = STORE_FETCH_MAIL;
    o->note = task_keep(o, json_pack("{s:I, s:s*}", "digest", (json_int_t)admin_reply_digest(reply),
                                     "mts-id", mts_id));
    if (!o->note) {
        task_finish(o, X4_ENOMEM);
        return NULL;
    }
    snprintf(o->name, NAME_SIZE, TOPIC "\n%s\n%s", admin_reply_user(reply), admin_reply_key(reply));
    list_push_back(&c->keyed, &o->link);
    return o;
}

void idempotency_submit(struct control *c, struct mta_in **in, struct admin_reply *reply)
{
    struct keyed_submission *o = submission_new(c, reply, mta_in_mts_id(*in));

    if (!o)
        return;
    o->in = *in;
    *in = NULL;
    o->was_under_way = is_under_way(o);
    look_up(o, submit_or_repeat);
}

void idempotency_refuse(struct control *c, int error, const char *why, struct admin_reply *reply)
{
    struct keyed_submission *o = submission_new(c, reply, NULL);

    if (!o)
        return;
    snprintf(o->why, sizeof(o->why), "%s", why);
    ended(o, error);
}
