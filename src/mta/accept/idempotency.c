/* SPDX-License-Identifier: Apache-2.0 */
/* The transaction that accepts a message also claims its key, which only one transaction can do,
 * and stores a note (a small value in the store) with the MTS identifier. A later submission with
 * that key finds the note, and gets the same answer.
 *
 * A user agent may also mean to send the same octets twice. So its note is "spent" for each
 * association that has got an answer to them, after the unbind of the last of those, after a
 * cancellation, and after ten minutes. A claim cannot be taken back, so whoever replaces a spent
 * note claims the stamp of that note. */
#include "mta/accept/idempotency.h"

#include "base/json.h"
#include "conf/directory/former_names.h"
#include "conf/document/compact_json.h"
#include "mta/accept/reception.h"
#include "mta/core/notes.h"
#include "store/fetch.h"
#include "store/shared.h"
#include "text/transfer.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#define TOPIC       "submission"
#define SPENT_TOPIC "spent" /* of notes: tokens of associations, and MTS identifiers */

enum {
    KEY_KEPT_MS = 24 * 3600 * 1000,
    DIGEST_KEPT_MS = 10 * 60 * 1000,
    /* The note is kept this much longer than the claim on the key. If only the claim were left, a
     * request with that key could neither be accepted nor get the first answer, and would be
     * refused as busy. */
    GRACE_MS = 3600 * 1000,
    DIGEST_OCTETS = 18, /* of a key; all 32 would only make the index larger */
    NUMBER_KEY = 48,
    EARLIER_MAX = 64, /* associations that a note remembers besides the last */
    NOTE_MAX = 4096,
    KEY_NAME_SIZE = sizeof(TOPIC "\n") + MTA_KEY_MAX,
};

typedef void step_fn(struct mta_keyed *k, int error);

struct mta_keyed {
    struct list link; /* in mta_accept.keyed, oldest first */
    struct mta *mta;
    struct mta_idempotent how;
    int64_t token;           /* of the user agent's association; 0 for the API */
    json_t *note;            /* of this submission */
    struct mta_in *in;       /* until it is handed to the MTA */
    struct mta_in *reviewed; /* its decision waits for the running fetch */
    bool is_submitted;       /* It has been handed to the MTA. */
    bool was_under_way;      /* Another submission with this key was running when this one came. */
    bool has_follower;       /* A later one with this key waits for the end of this one. */
    int result;              /* why it was not accepted */

    struct store_fetch fetch;
    step_fn *then; /* what follows the fetch */
    json_t *found; /* the note that the store has, or NULL */
    bool is_spent; /* by an unbind or a cancellation */
    char name[];   /* of the note and of the claim */
};

/* ---- notes ----------------------------------------------------------------------------------- */

static const char *name_of_key(const char *key, char name[KEY_NAME_SIZE])
{
    snprintf(name, KEY_NAME_SIZE, TOPIC "\n%s", key);
    return name;
}

static struct slice number_key(const char *prefix, int64_t number, char key[NUMBER_KEY])
{
    snprintf(key, NUMBER_KEY, "%s%llx", prefix, (unsigned long long)number);
    return slice_str(key);
}

static int read_other_note(struct store *reader, struct mta_keyed *k)
{
    char name[KEY_NAME_SIZE];

    return mta_note_read(reader, SLICE_LIT(TOPIC), slice_str(name_of_key(k->how.other_key, name)),
                         &k->found);
}

static int read_notes(struct store *reader, void *keyed)
{
    struct mta_keyed *k = keyed;
    char key[NUMBER_KEY];
    json_t *mark;
    int error = mta_note_read(reader, SLICE_LIT(TOPIC), slice_str(k->name), &k->found);

    if (!error && !k->found && k->how.other_key)
        return read_other_note(reader, k);
    if (error || !k->found || !k->token)
        return error;
    error = mta_note_read(reader, SLICE_LIT(SPENT_TOPIC),
                          number_key("", x4_json_int(k->found, "token"), key), &mark);
    if (!error && !mark)
        error = mta_note_read(reader, SLICE_LIT(SPENT_TOPIC),
                              slice_str(x4_json_text_or(k->found, "mts-id", "")), &mark);
    k->is_spent = mark != NULL;
    json_decref(mark);
    return error;
}

static void forget_found(struct mta_keyed *k)
{
    x4_json_replace(&k->found, NULL);
}

static void notes_fetched(void *keyed, int result)
{
    struct mta_keyed *k = keyed;

    if (result)
        forget_found(k);
    k->then(k, result == X4_ESTATE ? X4_EBUSY : result);
}

static void look_up(struct mta_keyed *k, step_fn *then)
{
    forget_found(k);
    k->then = then;
    k->fetch = (struct store_fetch){STORE_FETCH_MAIL, read_notes, notes_fetched, k};
    store_fetch(k->mta->store, &k->fetch);
}

static bool was_answered_earlier(const struct mta_keyed *k)
{
    const json_t *earlier = json_object_get(k->found, "earlier");

    JSON_FOR(item, earlier) {
        if (json_integer_value(item) == k->token)
            return true;
    }
    return false;
}

static bool is_repetition(const struct mta_keyed *k)
{
    if (!k->found || !k->token)
        return k->found != NULL;
    return x4_json_int(k->found, "token") != k->token && !k->is_spent && !was_answered_earlier(k) &&
           k->how.time_ms - x4_json_int(k->found, "time-ms") < DIGEST_KEPT_MS;
}

static int64_t kept_until(const struct mta_keyed *k)
{
    return mta_wall(k->mta) + (k->token ? DIGEST_KEPT_MS : KEY_KEPT_MS);
}

static json_t *agent_note(const struct mta_keyed *k, const char *mts_id, int64_t time_ms)
{
    return json_pack("{s:s, s:I, s:I, s:I}", "mts-id", mts_id, "time-ms", (json_int_t)time_ms,
                     "token", (json_int_t)k->token, "stamp",
                     (json_int_t)store_new_id(k->mta->store));
}

/* The tokens of the other associations that have got an answer to these octets, the latest first.
 * NULL: out of memory. */
static json_t *earlier_tokens(const struct mta_keyed *k)
{
    const json_t *before = json_object_get(k->found, "earlier");
    json_t *token = json_object_get(k->found, "token"), *tokens = json_array();

    for (size_t i = 0; token && json_array_size(tokens) < EARLIER_MAX; i++) {
        if (json_integer_value(token) != k->token && json_array_append(tokens, token)) {
            json_decref(tokens);
            return NULL;
        }
        token = json_array_get(before, i);
    }
    return tokens;
}

static void put_note(const struct mta_keyed *k, struct store_txn *txn, json_t *note)
{
    struct buf text;

    buf_init(&text, NOTE_MAX);
    if (k->found && json_object_set_new(note, "earlier", earlier_tokens(k)))
        store_fail(txn, X4_ENOMEM);
    if (note)
        compact_json_print(note, &text);
    if (!note || text.error)
        store_fail(txn, X4_ENOMEM);
    store_put_note(txn, &(struct store_note){SLICE_LIT(TOPIC), slice_str(k->name),
                                             kept_until(k) + GRACE_MS, buf_view(&text)});
    buf_free(&text);
}

void mta_keyed_finish(const struct mta *mta, struct store_txn *txn, struct slice name)
{
    store_put_note(txn, &(struct store_note){SLICE_LIT(SPENT_TOPIC), name,
                                             mta_wall(mta) + DIGEST_KEPT_MS, SLICE_LIT("{}")});
}

void mta_agent_released(const struct mta *mta, struct store_txn *txn, int64_t token)
{
    char key[NUMBER_KEY];

    mta_keyed_finish(mta, txn, number_key("", token, key));
}

/* ---- answering ------------------------------------------------------------------------------- */

static step_fn submit_or_repeat;

static void start_follower(const struct mta_keyed *k)
{
    LIST_FOR(struct mta_keyed, other, &k->mta->accept->keyed, link) {
        if (strcmp(other->name, k->name) == 0) {
            look_up(other, submit_or_repeat);
            return;
        }
    }
}

/* Ends the submission. note is that of the accepted one, and does not count after an error. */
static void answer(struct mta_keyed *k, const json_t *note, int error)
{
    const struct mta_accepted accepted = {.is_earlier = note != k->note,
                                          .mts_id = x4_json_text_or(note, "mts-id", ""),
                                          .digest = x4_json_int(note, "digest"),
                                          .memo = x4_json_text(note, "memo"),
                                          .time_ms = x4_json_int(note, "time-ms")};

    list_remove(&k->link);
    mta_in_drop(&k->in);
    if (k->has_follower)
        start_follower(k);
    k->how.done(k->how.ctx, error, error ? NULL : &accepted);
    json_decref(k->found);
    json_decref(k->note);
    free(k);
}

static void adopted(void *keyed, int result)
{
    struct mta_keyed *k = keyed;

    answer(k, k->found, result);
}

/* The note of a user agent passes to the association that gets the answer now. */
static void answer_as_first(struct mta_keyed *k, int error)
{
    struct store_txn *txn;
    json_t *note;

    if (error || !k->found || !k->token) {
        answer(k, k->found, error || !k->found ? X4_EBUSY : X4_OK);
        return;
    }
    txn = store_begin(k->mta->store);
    if (!txn) {
        answer(k, NULL, X4_ENOMEM);
        return;
    }
    note = agent_note(k, x4_json_text(k->found, "mts-id"), x4_json_int(k->found, "time-ms"));
    put_note(k, txn, note);
    json_decref(note);
    store_commit(&txn, adopted, k);
}

static void replicated(void *keyed, int result)
{
    if (result)
        answer(keyed, NULL, X4_EBUSY);
    else
        look_up(keyed, answer_as_first);
}

/* Answers a repetition. In a database, a note that we have read may not have reached the standby
 * yet, and would be lost in a failover. So we first commit an empty transaction, which waits for
 * the standby, and read the note again. */
static void repeat(struct mta_keyed *k)
{
    struct store *store = k->mta->store;
    struct store_txn *txn = store_is_shared(store) ? store_begin(store) : NULL;

    mta_in_drop(&k->in);
    if (txn)
        store_commit(&txn, replicated, k);
    else
        answer_as_first(k, store_is_shared(store) ? X4_ENOMEM : X4_OK);
}

/* Ends a submission that has failed. If the key cannot be looked up, it is unknown whether the
 * message was sent before, and that is the error to tell. */
static void repeat_or_refuse(struct mta_keyed *k, int error)
{
    if (is_repetition(k))
        repeat(k);
    else
        answer(k, NULL, error && k->result != X4_ELOST ? error : k->result);
}

/* ---- submitting ------------------------------------------------------------------------------ */

static void ended(void *keyed, int result)
{
    struct mta_keyed *k = keyed;

    k->result = result;
    if (result)
        look_up(k, repeat_or_refuse);
    else
        answer(k, k->note, X4_OK);
}

void mta_keyed_abandon(struct mta_keyed *k)
{
    answer(k, NULL, X4_EBUSY);
}

static int record(void *keyed, struct store_txn *txn)
{
    struct mta_keyed *k = keyed;
    char stamp[NUMBER_KEY];

    if (is_repetition(k))
        return X4_EEXIST;
    if (k->found) {
        store_claim_digest(txn, number_key(TOPIC " after ", x4_json_int(k->found, "stamp"), stamp),
                           kept_until(k));
        store_put_digest(txn, slice_str(k->name), kept_until(k));
    } else {
        store_claim_digest(txn, slice_str(k->name), kept_until(k));
    }
    put_note(k, txn, k->note);
    return X4_OK;
}

static void decide_again(struct mta_keyed *k, int error)
{
    mta_in_step_done(k->reviewed, error ? X4_EBUSY : X4_OK);
}

void mta_keyed_review(struct mta_in *in)
{
    in->outstanding++;
    in->keyed->reviewed = in;
    look_up(in->keyed, decide_again);
}

static void submit(struct mta_keyed *k)
{
    assert(k->in && !k->is_submitted);
    k->is_submitted = true;
    k->in->keyed = k;
    mta_in_record(k->in, record, k);
    mta_in_end(&k->in, ended, k);
}

/* Whether another request with this key is being stored. A repetition over the API is then refused,
 * so that repetitions do not pile up behind a slow store. */
static bool is_under_way(const struct mta_keyed *k)
{
    LIST_FOR(struct mta_keyed, other, &k->mta->accept->keyed, link) {
        if (other != k && other->is_submitted && strcmp(other->name, k->name) == 0)
            return true;
    }
    return false;
}

static void submit_or_repeat(struct mta_keyed *k, int error)
{
    if (is_repetition(k))
        repeat(k);
    else if (error)
        answer(k, NULL, error);
    else if (k->was_under_way || is_under_way(k))
        answer(k, NULL, X4_EBUSY);
    else
        submit(k);
}

/* ---- beginning ------------------------------------------------------------------------------- */

static struct mta_keyed *keyed_new(struct mta *mta, const struct mta_idempotent *how,
                                   const char *name, const struct mta_in *in)
{
    const size_t size = strlen(name) + 1;
    const char *mts_id = in ? mta_in_mts_id(in) : "";
    struct mta_keyed *k = calloc(1, sizeof(*k) + size);

    if (!k)
        return NULL;
    k->mta = mta;
    k->how = *how;
    k->token = in ? in->agent.token : 0;
    memcpy(k->name, name, size);
    k->note = k->token ? agent_note(k, mts_id, how->time_ms)
                       : json_pack("{s:I, s:s, s:s*}", "digest", (json_int_t)how->digest, "mts-id",
                                   mts_id, "memo", how->memo);
    if (!k->note) {
        free(k);
        return NULL;
    }
    list_push_back(&mta->accept->keyed, &k->link);
    return k;
}

static struct mta_keyed *new_with_key(struct mta *mta, const struct mta_idempotent *how,
                                      const struct mta_in *in)
{
    char name[KEY_NAME_SIZE];

    return keyed_new(mta, how, name_of_key(how->key, name), in);
}

static struct mta_keyed *new_with_digest(struct mta_in *in, const struct mta_idempotent *how)
{
    const char *mailbox = directory_lasting_name(mta_directory(in->mta), in->agent.mailbox);
    uint8_t digest[MTA_DIGEST], name[DIGEST_OCTETS / 3 * 4 + 1] = {0};

    if (mta_digest_end(in->digest, mailbox, how->envelope, digest))
        return NULL;
    base64_write(slice_make(digest, DIGEST_OCTETS), name);
    return keyed_new(in->mta, how, (const char *)name, in);
}

/* Nearly every submission of a user agent is new, so we do not look first, and let the claim tell.
 * Equal ones take turns, because each must know what has become of the one before. */
static void submit_in_turn(struct mta_keyed *k)
{
    struct mta_keyed *before = NULL;

    LIST_FOR(struct mta_keyed, other, &k->mta->accept->keyed, link) {
        if (other != k && strcmp(other->name, k->name) == 0)
            before = other;
    }
    if (before)
        before->has_follower = true;
    else
        submit(k);
}

int mta_in_end_idempotent(struct mta_in **in, const struct mta_idempotent *how)
{
    struct mta_keyed *k = how->key ? new_with_key((*in)->mta, how, *in) : new_with_digest(*in, how);

    if (!k)
        return X4_ENOMEM;
    k->in = *in;
    *in = NULL;
    if (k->token) {
        submit_in_turn(k);
    } else {
        k->was_under_way = is_under_way(k);
        look_up(k, submit_or_repeat);
    }
    return X4_OK;
}

int mta_refuse_idempotent(struct mta *mta, int error, const struct mta_idempotent *how)
{
    struct mta_keyed *k = new_with_key(mta, how, NULL);

    assert(error != X4_OK && how->key);
    if (!k)
        return X4_ENOMEM;
    ended(k, error);
    return X4_OK;
}
