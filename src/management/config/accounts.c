/* SPDX-License-Identifier: Apache-2.0 */
/* Accounts, as x400-admin needs them to sign people in. What changes in daily use is in notes of
 * the store: they follow a cluster as the directory does, but make no revisions. */
#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "management/common/fetch.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/config/config.h"

#include <stdlib.h>

enum { NOTE_MAX = 1024, ACCOUNTS_AT_ONCE = 64, ACCOUNTS_LOGGED_MAX = 100 };

static bool is_preferences(json_t *object)
{
    const char *name;
    json_t *value;

    json_object_foreach(object, name, value)
    {
        if (!json_is_boolean(value) && !json_is_string(value))
            return false;
    }
    return json_is_object(object) && json_dumpb(object, NULL, 0, JSON_COMPACT) <= NOTE_MAX;
}

static bool is_step(json_t *value)
{
    return json_integer_value(value) > 0;
}

static const struct note_kind {
    const char *name; /* of the member, and the topic */
    bool (*is_valid)(json_t *value);
    const char *rule;
} kinds[] = {
    {"preferences", is_preferences, "an object of texts and booleans, of 1024 octets at most"},
    {"totp-step", is_step, "a positive integer"},
    {NULL, NULL, NULL},
};

struct listing {
    struct store_fetch fetch;
    struct admin_reply *reply;
    struct directory *directory;
    json_t *notes; /* {DN: {topic: value}} */
    const struct conf_object *last;
    bool begun, any;
};

static bool take_note(void *ctx, const struct store_note *note)
{
    const struct listing *l = ctx;
    const char *dn = (const char *)note->key.p;
    json_t *value = x4_json_parse(note->json);

    if (!json_object_getn(l->notes, dn, note->key.len))
        json_object_setn_new(l->notes, dn, note->key.len, json_object());
    json_object_setn_new(json_object_getn(l->notes, dn, note->key.len), (const char *)note->topic.p,
                         note->topic.len, value);
    return true;
}

static int read_notes(struct store *reader, void *ctx)
{
    int error = X4_OK;

    for (const struct note_kind *k = kinds; k->name && !control_is_unanswered(error); k++)
        error = store_scan_notes(reader, &(struct store_note_range){.topic = slice_str(k->name)},
                                 take_note, ctx);
    return error;
}

static json_t *account_json(const struct listing *l, const struct conf_object *o)
{
    json_t *account = json_deep_copy(o->json);
    json_t *defaults = conf_class_defaults(o->class_);
    json_t *notes = json_object_get(l->notes, o->dn);

    if ((notes && json_object_update(account, notes)) ||
        json_object_update_missing(account, defaults) ||
        json_object_set_new(account, "account", json_string(o->dn)) ||
        json_object_set_new(account, "name", json_string(conf_dn_leaf(o->dn)))) {
        json_decref(account);
        account = NULL;
    }
    json_decref(defaults);
    return account;
}

static bool print_accounts(void *ctx, struct buf *out)
{
    struct listing *l = ctx;

    buf_text(out, l->begun ? " " : "[");
    l->begun = true;
    for (int i = 0; i < ACCOUNTS_AT_ONCE; i++) {
        l->last = directory_next(l->directory, CONF_ACCOUNT, l->last);
        if (!l->last) {
            buf_u8(out, ']');
            return false;
        }
        control_print(account_json(l, l->last), &l->any, out);
    }
    return true;
}

static void listing_free(void *ctx)
{
    struct listing *l = ctx;

    directory_unref(&l->directory);
    json_decref(l->notes);
    free(l);
}

/* A store that fails must not lock out those who come to look at it. So this is not a
 * control_fetch(), which would end the request. */
static void answer(void *ctx, int result)
{
    struct listing *l = ctx;

    (void)result;
    admin_reply_pieces(l->reply,
                       &(struct admin_pieces){"application/json", print_accounts, listing_free, l});
}

void control_accounts(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct listing *l = malloc(sizeof(*l));

    (void)query;
    if (!l) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *l = (struct listing){.fetch = {STORE_FETCH_ADMIN, read_notes, answer, l},
                          .reply = reply,
                          .directory = directory_ref(mta_directory(control_mta(ctx))),
                          .notes = json_object()};
    store_fetch(control_store(ctx), &l->fetch);
}

/* False after an error reply. */
static bool check_notes(const struct admin_query *query, struct admin_reply *reply)
{
    size_t known = 0;

    if (query->object->class_->id != CONF_ACCOUNT) {
        admin_reply_error(reply, X4_ENOTFOUND, "%s is not an account", query->object->dn);
        return false;
    }
    for (const struct note_kind *k = kinds; k->name; k++) {
        json_t *value = json_object_get(query->body, k->name);

        if (value && !k->is_valid(value)) {
            admin_reply_error(reply, X4_EINVAL, "%s: must be %s", k->name, k->rule);
            return false;
        }
        known += value != NULL;
    }
    if (known > 0 && known == json_object_size(query->body))
        return true;
    admin_reply_error(reply, X4_EINVAL, "the body must have preferences, totp-step or both");
    return false;
}

static bool put_notes(struct store_txn *txn, const char *dn, const json_t *notes)
{
    for (const struct note_kind *k = kinds; k->name; k++) {
        const json_t *value = json_object_get(notes, k->name);
        char *text = value ? json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;
        const struct store_note note = {slice_str(k->name), slice_str(dn), INT64_MAX,
                                        slice_str(text)};

        if (!value)
            continue;
        if (!text)
            return false;
        store_put_note(txn, &note);
        conf_json_text_free(text);
    }
    return true;
}

void control_account_note(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control_wait *wait = NULL;
    struct store_txn *txn;

    if (!check_notes(query, reply))
        return;
    txn = store_begin(control_store(ctx));
    if (txn && put_notes(txn, query->object->dn, query->body))
        wait = control_wait_new(reply, json_incref(query->body));
    if (wait) {
        store_commit(&txn, control_wait_done, wait);
    } else {
        store_abandon(&txn);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    }
}

void control_forget_account(struct store_txn *txn, const char *dn)
{
    for (const struct note_kind *k = kinds; k->name; k++)
        store_delete_note(txn, slice_str(k->name), slice_str(dn));
}

void control_audit_accounts(const struct mta *mta, const json_t *diff, const char *user)
{
    size_t told = 0;

    for (size_t i = 0; i < json_array_size(diff) && told < ACCOUNTS_LOGGED_MAX; i++) {
        json_t *change = json_array_get(diff, i), *one;
        struct buf text;

        if (!slice_eq(slice_str(json_string_value(json_object_get(change, "class"))),
                      SLICE_LIT("account")))
            continue;
        one = json_pack("[O]", change);
        buf_init(&text, LIMIT_EVENT_TEXT);
        directory_diff_text(one, &text);
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ACCOUNT_CHANGED, EV_STR("user", user),
                  EV_STR("account", json_string_value(json_object_get(change, "object"))),
                  EV_STR("detail", buf_cstr(&text)));
        buf_free(&text);
        json_decref(one);
        told++;
    }
}
