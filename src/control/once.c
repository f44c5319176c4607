/* SPDX-License-Identifier: Apache-2.0 */
#include "control/once.h"

#include "admin/idempotency.h"
#include "base/error.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

#define TOPIC "submission" /* of notes: digest and MTS identifier of the first request */

enum {
    KEEP_MS = 24 * 3600 * 1000,
    GRACE_MS = 3600 * 1000, /* a claim without its note would only make the key busy */
    NAME_SIZE = 512 + ADMIN_KEY_MAX,
    NOTE_MAX = 1024,
};

struct once {
    struct list link; /* in control.keyed */
    struct control *c;
    struct admin_reply *reply;
    json_t *note; /* of this request */
    char name[NAME_SIZE];
};

/* Of note and claim. Keys belong to a user. */
static const char *name_of(const struct admin_reply *reply, char name[NAME_SIZE])
{
    snprintf(name, NAME_SIZE, TOPIC "\n%s\n%s", admin_reply_user(reply), admin_reply_key(reply));
    return name;
}

static bool parse_note(void *out, const struct store_note *note)
{
    *(json_t **)out = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    return false;
}

/* Results as of once_check(); *first is the caller's. */
static int look_up(struct control *c, const char *name, json_t **first)
{
    const struct store_note_range range = {SLICE_LIT(TOPIC), slice_str(name), slice_str(name),
                                           false};
    int error;

    *first = json_null();
    error = store_scan_notes(control_store(c), &range, parse_note, first);
    if (!json_is_null(*first))
        return *first ? X4_EEXIST : X4_ENOMEM;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int once_check(struct control *c, const struct admin_reply *reply)
{
    char name[NAME_SIZE];
    json_t *first = NULL;
    const int result = admin_reply_key(reply) ? look_up(c, name_of(reply, name), &first) : X4_OK;

    json_decref(first);
    return result;
}

/* Frees o. */
static void answer(struct once *o, const json_t *first, int error)
{
    if (error)
        admin_reply_error(o->reply, error, "%s; repeat the request with the same Idempotency-Key",
                          x4_strerror(error));
    else if (!json_equal(json_object_get(first, "digest"), json_object_get(o->note, "digest")))
        admin_reply_error(o->reply, X4_EEXIST,
                          "this Idempotency-Key was used with another envelope or content");
    else
        admin_reply_json(o->reply, json_pack("{s:O}", "mts-id", json_object_get(first, "mts-id")));
    list_remove(&o->link);
    json_decref(o->note);
    free(o);
}

static void answer_as_first(void *once, int result)
{
    struct once *o = once;
    json_t *first = NULL;
    const bool found = result == X4_OK && look_up(o->c, o->name, &first) == X4_EEXIST;

    answer(o, first, found ? X4_OK : X4_EBUSY);
    json_decref(first);
}

/* What was only read may be lost when the database fails over. A commit of our own takes it to the
 * standby. */
static void repeat(struct once *o)
{
    struct store *store = control_store(o->c);
    struct store_txn *txn = store_is_shared(store) ? store_begin(store) : NULL;

    if (txn)
        store_commit(&txn, answer_as_first, o);
    else
        answer_as_first(o, store_is_shared(store) ? X4_ENOMEM : X4_OK);
}

static void ended(void *once, int result)
{
    struct once *o = once;

    if (result && once_check(o->c, o->reply) == X4_EEXIST)
        repeat(o);
    else
        answer(o, o->note, result);
}

static int record(void *once, struct store_txn *txn)
{
    const struct once *o = once;
    const int64_t until_ms = mta_wall(control_mta(o->c)) + KEEP_MS;
    char text[NOTE_MAX];
    const size_t len = json_dumpb(o->note, text, sizeof(text), JSON_COMPACT);

    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    store_claim_digest(txn, slice_str(o->name), until_ms);
    store_put_note(txn, &(struct store_note){SLICE_LIT(TOPIC), slice_str(o->name),
                                             until_ms + GRACE_MS, slice_make(text, len)});
    return once_check(o->c, o->reply);
}

/* Repetitions must not pile up behind a store that is slow. */
static bool is_under_way(const struct once *o)
{
    LIST_EACH(it, &o->c->keyed)
    {
        if (it != &o->link && strcmp(LIST_ITEM(it, struct once, link)->name, o->name) == 0)
            return true;
    }
    return false;
}

void once_end(struct control *c, struct mta_in **in, struct admin_reply *reply)
{
    struct once *o = malloc(sizeof(*o));

    if (!o) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *o = (struct once){.c = c, .reply = reply};
    name_of(reply, o->name);
    list_push_back(&c->keyed, &o->link);
    o->note = json_pack("{s:I, s:s*}", "digest", (json_int_t)admin_reply_digest(reply), "mts-id",
                        *in ? mta_in_mts_id(*in) : NULL);
    if (!o->note) {
        answer(o, NULL, X4_ENOMEM);
    } else if (!*in) {
        repeat(o);
    } else if (is_under_way(o)) {
        answer(o, NULL, X4_EBUSY);
    } else {
        mta_in_record(*in, record, o);
        mta_in_end(in, ended, o);
    }
}
