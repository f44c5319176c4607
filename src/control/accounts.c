/* SPDX-License-Identifier: Apache-2.0 */
/* Accounts, as x400-admin needs them to sign people in. What changes in daily use is in notes of
 * the store: they follow a cluster as the directory does, but make no revisions. */
#include "base/error.h"
#include "control/internal.h"

enum { NOTE_MAX = 1024 };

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

static bool take_note(void *ctx, const struct store_note *note)
{
    *(json_t **)ctx = json_loadb((const char *)note->json.p, note->json.len, JSON_DECODE_ANY, NULL);
    return false;
}

static void add_notes(struct control *c, const char *dn, json_t *account)
{
    for (const struct note_kind *k = kinds; k->name; k++) {
        const struct store_note_range range = {
            .topic = slice_str(k->name), .first = slice_str(dn), .last = slice_str(dn)};
        json_t *value = NULL;

        /* A store that fails must not lock out those who come to look at it. */
        (void)store_scan_notes(control_store(c), &range, take_note, (void *)&value);
        if (value)
            json_object_set_new(account, k->name, value);
    }
}

static json_t *account_json(struct control *c, const struct conf_object *o)
{
    json_t *account = json_deep_copy(o->json);
    json_t *defaults = conf_class_defaults(o->class_);

    add_notes(c, o->dn, account);
    if (json_object_update_missing(account, defaults) ||
        json_object_set_new(account, "account", json_string(o->dn)) ||
        json_object_set_new(account, "name", json_string(conf_dn_leaf(o->dn)))) {
        json_decref(account);
        account = NULL;
    }
    json_decref(defaults);
    return account;
}

void control_accounts(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    control_list_objects(ctx, CONF_ACCOUNT, account_json, reply);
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
