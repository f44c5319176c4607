/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a submission with an Idempotency-Key safe to repeat. The transaction that accepts the
 * message also claims the key, and stores a note with the request's digest and the MTS identifier.
 * A later request with that key finds the note and gets the same answer, or an error if its
 * envelope or content differs. */
#include "management/submission/idempotency.h"

#include "api/server/idempotency.h"
#include "base/error.h"
#include "base/json.h"
#include "management/common/context.h"
#include "mta/accept/reception.h"
#include "store/fetch.h"
#include "store/shared.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#define TOPIC "submission" /* of notes: digest and MTS identifier of the first request */

enum {
    KEEP_MS = 24 * 3600 * 1000,
    /* A note outlives its claim by this, because a claim without its note would only make the key
     * busy. */
    GRACE_MS = 3600 * 1000,
    NAME_SIZE = 512 + ADMIN_KEY_MAX,
    NOTE_MAX = 1024,
};

struct keyed_submission {
    struct list link; /* in control.keyed */
    struct control *c;
    struct admin_reply *reply;
    json_t *note; /* of this request */
    char name[NAME_SIZE];
    struct mta_in *in;      /* until it is handed to the MTA */
    bool is_submitted;      /* It has been handed to the MTA. */
    unsigned attempts;      /* to commit it */
    bool was_under_way;     /* Another request with this key was running when this one came. */
    bool ended;             /* The MTA has finished with it, or never gets it. */
    int result;             /* how it has ended */
    char why[CONTROL_TEXT]; /* the text of that error, or "" */

    json_t *first; /* the note of the first request, once it has been found */
    struct store_fetch fetch;
    /* what follows the running fetch; NULL: none runs */
    void (*then)(struct keyed_submission *o, int error);
    json_t *found; /* by that fetch */
};

/* Makes the name of the note and of the claim. It includes the user, so that users cannot
 * collide. */
static const char *name_of(const struct admin_reply *reply, char name[NAME_SIZE])
{
    snprintf(name, NAME_SIZE, TOPIC "\n%s\n%s", admin_reply_user(reply), admin_reply_key(reply));
    return name;
}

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
    void (*const then)(struct keyed_submission * o, int error) = o->then;

    json_decref(o->first);
    o->first = json_is_null(o->found) ? NULL : o->found;
    o->found = NULL;
    o->then = NULL;
    then(o, result == X4_ESTATE ? X4_EBUSY : result);
}

static void look_up(struct keyed_submission *o, void (*then)(struct keyed_submission *o, int error))
{
    assert(!o->then);
    o->then = then;
    o->fetch = (struct store_fetch){STORE_FETCH_MAIL, read_note, note_fetched, o};
    store_fetch(control_store(o->c), &o->fetch);
}

/* ---- answering ------------------------------------------------------------------------------- */

/* Answers the request, and frees it. */
static void answer(struct keyed_submission *o, const json_t *first, int error)
{
    assert(!o->then);
    if (error && *o->why)
        admin_reply_error(o->reply, error, "%s", o->why);
    else if (error)
        admin_reply_error(o->reply, error, "%s; repeat the request with the same Idempotency-Key",
                          x4_strerror(error));
    else if (!json_equal(json_object_get(first, "digest"), json_object_get(o->note, "digest")))
        admin_reply_error(o->reply, X4_EEXIST,
                          "this Idempotency-Key was used with another envelope or content");
    else
        admin_reply_json(o->reply, json_pack("{s:O}", "mts-id", json_object_get(first, "mts-id")));
    list_remove(&o->link);
    mta_in_drop(&o->in);
    json_decref(o->note);
    json_decref(o->first);
    free(o);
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
    struct store *store = control_store(o->c);
    struct store_txn *txn = store_is_shared(store) ? store_begin(store) : NULL;

    *o->why = '\0';
    mta_in_drop(&o->in);
    if (txn)
        store_commit(&txn, replicated, o);
    else
        answer_as_first(o, store_is_shared(store) ? X4_ENOMEM : X4_OK);
}

/* Ends a request that has failed. If it is a repetition it succeeds all the same, because that
 * needs neither free space nor an envelope that is still valid. */
static void repeat_or_refuse(struct keyed_submission *o, int error)
{
    if (o->first) {
        repeat(o);
        /* It is unknown whether the message was sent before. */
    } else if (error && o->result != X4_ELOST) {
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
    if (!o->ended || o->then)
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

/* Adds the claim and the note to the transaction of the message. The MTA tries again whenever it
 * has lost a claim. If that was the claim on the key, the winner's note is found meanwhile and ends
 * the attempts. */
static int record(void *keyed_submission, struct store_txn *txn)
{
    struct keyed_submission *o = keyed_submission;
    const int64_t until_ms = mta_wall(control_mta(o->c)) + KEEP_MS;
    char text[NOTE_MAX];
    const size_t len = json_dumpb(o->note, text, sizeof(text), JSON_COMPACT);

    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    if (o->first)
        return X4_EEXIST;
    if (o->attempts++ && !o->then)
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
    LIST_EACH(it, &o->c->keyed)
    {
        const struct keyed_submission *other = LIST_ITEM(it, struct keyed_submission, link);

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
    struct keyed_submission *o = malloc(sizeof(*o));
    json_t *note =
        json_pack("{s:I, s:s*}", "digest", (json_int_t)admin_reply_digest(reply), "mts-id", mts_id);

    if (!o || !note) {
        free(o);
        json_decref(note);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return NULL;
    }
    *o = (struct keyed_submission){.c = c, .reply = reply, .note = note};
    name_of(reply, o->name);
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
