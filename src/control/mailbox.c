/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox, as the API shows and changes them. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/roster.h"
#include "mta/archive.h"
#include "mta/damage.h"
#include "mta/receipt.h"

#include <stdlib.h>
#include <string.h>

struct entries {
    struct control *c;
    char *dn;
    int64_t after; /* the last entry that was printed */
    size_t left;
    int portion; /* entries left for this piece */
    bool begun, any, more, fetching;
    struct admin_reply *reply;
    struct buf *out;
};

static json_t *id_json(int64_t id)
{
    return json_pack("{s:I, s:o}", "entry", (json_int_t)id, "id",
                     json_sprintf("%lld", (long long)id));
}

static void show_times(json_t *out, const struct store_delivery *d)
{
    json_object_update_new(out, id_json(d->id));
    json_object_set_new(out, "delivered-ms", json_integer((json_int_t)d->delivered_ms));
    json_object_set_new(out, "read", json_boolean(d->read));
}

/* Originators see only the results that they requested. The dead-letter mailbox shows all. */
static void hide_results(struct control *c, json_t *whole, const char *mailbox)
{
    const char *dead = conf_str(mta_server(control_mta(c)), "dead-letter-mailbox");
    json_t *results = json_object_get(whole, "results");

    for (size_t i = json_array_size(results); i > 0; i--) {
        json_t *result = json_array_get(results, i - 1);
        bool wanted = json_is_true(json_object_get(result, "for-originator"));

        json_object_del(result, "for-originator");
        if (!wanted && !(dead && conf_dn_equal(dead, mailbox)))
            json_array_remove(results, i - 1);
    }
}

/* In a shared store a scan and the reads within it do not see the same moment. */
static bool is_gone(struct control *c, int64_t id)
{
    struct store_delivery row;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    error = store_get_delivery(control_store(c), id, &arena, &row);
    arena_free(&arena);
    return error == X4_ENOTFOUND;
}

/* An object is deleted only with its last entry. */
static void tell_if_missing(struct control *c, const struct store_delivery *d)
{
    char what[sizeof("entry -9223372036854775808 has lost its envelope and content")];
    size_t got;

    if (store_read_content(control_store(c), d->object_id, 0, NULL, 0, &got) != X4_ENOTFOUND ||
        is_gone(c, d->id))
        return;
    snprintf(what, sizeof(what), "entry %lld has lost its envelope and content", (long long)d->id);
    mta_damage_found(control_mta(c), d->object_id, what);
}

json_t *control_entry_summary(struct control *c, const char *dn, const struct store_delivery *d)
{
    static const char *const shown[] = {"kind",           "mts-id",   "originator",
                                        "content-length", "priority", "content-type",
                                        "subject-mts-id", "results",  "content-type-text"};
    json_t *whole = control_object_json(c, d->object_id);
    json_t *out;

    if (!whole && is_gone(c, d->id))
        return json_null();
    out = whole || control_store_answers(c) ? json_object() : NULL;
    if (out && !whole)
        tell_if_missing(c, d);
    show_times(out, d);
    hide_results(c, whole, dn);
    for (size_t i = 0; whole && i < sizeof(shown) / sizeof(shown[0]); i++) {
        json_t *value = json_object_get(whole, shown[i]);

        if (value)
            json_object_set(out, shown[i], value);
    }
    json_decref(whole);
    return out;
}

static bool print_entry(void *ctx, const struct store_delivery *d)
{
    struct entries *e = ctx;
    json_t *summary = control_entry_summary(e->c, e->dn, d);

    if (!json_is_null(summary)) {
        control_print(summary, &e->any, e->out);
        e->left--;
    }
    e->after = d->id;
    e->more = e->left > 0 && (--e->portion == 0 || e->c->envelopes >= CONTROL_PORTION);
    return e->left > 0 && !e->more;
}

static bool print_entries(void *ctx, struct buf *out)
{
    struct entries *e = ctx;
    struct store_prefetch batch = {.mailbox = slice_str(e->dn),
                                   .after = e->after,
                                   .deliveries = CONTROL_AT_ONCE,
                                   .done = control_resume,
                                   .ctx = e->reply};
    int error;

    e->fetching = !e->fetching && control_prefetch(e->c, &batch, NULL, 0);
    if (e->fetching)
        return true;
    if (!e->begun)
        buf_u8(out, '[');
    e->begun = true;
    e->out = out;
    e->portion = CONTROL_AT_ONCE;
    e->more = false;
    e->c->envelopes = 0;
    error = store_scan_deliveries_after(control_store(e->c), slice_str(e->dn), e->after,
                                        print_entry, e);
    if (error && error != X4_ENOTFOUND)
        out->error = error; /* else the client would take the list for complete */
    if (e->more)
        return true;
    buf_u8(out, ']');
    return false;
}

static void entries_printed(void *ctx)
{
    struct entries *e = ctx;

    free(e->dn);
    free(e);
}

void control_mailbox_entries(void *ctx, const char *dn, const struct admin_range *range,
                             struct admin_reply *reply)
{
    struct entries *e = calloc(1, sizeof(*e));
    const struct admin_pieces pieces = {"application/json", print_entries, entries_printed, e};
    struct store_tally tally = {.last = 0};
    int error =
        range->last ? store_tally_deliveries(control_store(ctx), slice_str(dn), &tally) : X4_OK;

    if (e)
        *e = (struct entries){.c = ctx,
                              .reply = reply,
                              .dn = strdup(dn),
                              .after = range->last ? tally.last - 1 : range->after,
                              .left = range->limit ? range->limit : SIZE_MAX};
    if (e && e->dn && !error) {
        admin_reply_pieces(reply, &pieces);
        return;
    }
    if (e)
        entries_printed(e);
    admin_reply_error(reply, error ? error : X4_ENOMEM,
                      error ? "the store cannot be read" : "out of memory");
}

const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply)
{
    if (query->object->class_->id == CONF_MAILBOX)
        return query->object->dn;
    admin_reply_error(reply, X4_ENOTFOUND, "there is no mailbox %s", query->object->dn);
    return NULL;
}

const char *control_place_of(const struct control_request *q)
{
    return !q->dn ? "the queue" : strcmp(q->dn, MTA_ARCHIVE) == 0 ? "the archive" : q->dn;
}

/* The store says so if the row's reference to its message or to its mailbox is damaged. */
static bool is_void(const struct store_delivery *d)
{
    return d->object_id < 0;
}

/* A void entry may be listed in one mailbox and name another, so it can be deleted from any. */
int control_find_entry(const struct control_request *w, struct arena *arena,
                       struct store_delivery *out)
{
    int error = store_get_delivery(control_store(w->c), w->id, arena, out);

    if (!error && !slice_eq_nocase(out->mailbox, slice_str(w->dn)) &&
        !(w->read < 0 && is_void(out)))
        error = X4_ENOTFOUND;
    if (error && error != X4_ENOTFOUND)
        admin_reply_error(w->reply, error, "the store cannot be read");
    else if (error)
        admin_reply_error(w->reply, error, "%s has no entry %lld", control_place_of(w),
                          (long long)w->id);
    return error;
}

/* If disclosure of recipients is prohibited, each one sees only itself (R1.3 bit 0). */
static void hide_others(json_t *whole, int64_t recipient)
{
    json_t *all = json_object_get(whole, "recipients");
    json_t *own = json_array_get(all, (size_t)recipient);

    if (!own)
        return;
    json_object_set(whole, "this-recipient", own);
    if (!json_is_true(json_object_get(whole, "disclose-recipients")))
        json_object_del(whole, "recipients");
}

static struct mta_entry entry_of(const struct control_request *q, const struct store_delivery *d)
{
    return (struct mta_entry){d->id, d->object_id, q->dn,
                              is_void(d) ? -1 : mailbox_recipient_of(d->envelope)};
}

/* Nobody need confirm what a rule is about to. */
static void show_receipt(const struct control_request *q, const struct store_delivery *d,
                         json_t *out)
{
    const struct mta_entry entry = entry_of(q, d);
    json_t *state;

    if (mta_receipt_state(control_mta(q->c), &entry, &state) || !state)
        return;
    if (!d->read && !json_object_get(state, "automatic") &&
        mta_receipt_has_rule(control_mta(q->c), q->dn, MTA_ENTRY_READ))
        json_object_set_new(state, "automatic", json_true());
    json_object_set_new(out, "receipt", state);
}

static void show_entry(const struct control_request *q)
{
    struct store_delivery d;
    struct arena arena;
    json_t *out;

    arena_init(&arena, CONTROL_ARENA);
    if (control_find_entry(q, &arena, &d) == X4_OK) {
        out = control_object_json(q->c, d.object_id);
        if (!out && control_find_entry(q, &arena, &d)) { /* deleted, or the store is away */
            arena_free(&arena);
            return;
        }
        if (!out) {
            tell_if_missing(q->c, &d);
            out = json_object();
        }
        show_times(out, &d);
        show_receipt(q, &d, out);
        hide_results(q->c, out, q->dn);
        if (mailbox_recipient_of(d.envelope) != MAILBOX_NO_RECIPIENT)
            hide_others(out, mailbox_recipient_of(d.envelope));
        admin_reply_json(q->reply, out);
    }
    arena_free(&arena);
}

void control_mailbox_entry(void *ctx, const char *dn, int64_t id, struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, show_entry, id, dn, .content = true});
}

static void confirm_entry(const struct control_request *q, const struct store_delivery *d)
{
    const struct mta_entry entry = entry_of(q, d);
    json_t *state = json_object();
    struct control_wait *w = control_wait_new(q->reply, state);
    const struct mta_done done = {control_wait_done, w, admin_reply_user(q->reply)};
    const int error = w ? mta_receipt_confirm(control_mta(q->c), &entry, done, state) : X4_ENOMEM;

    if (!error)
        return;
    if (w)
        control_wait_cancel(w);
    admin_reply_error(q->reply, error, "entry %lld: %s", (long long)q->id, mta_receipt_why(error));
}

static void confirm(const struct control_request *q)
{
    struct store_delivery d;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (control_find_entry(q, &arena, &d) == X4_OK)
        confirm_entry(q, &d);
    arena_free(&arena);
}

void control_entry_receipt(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = control_mailbox_of(query, reply);

    if (dn && mta_is_inquiry(control_mta(ctx)))
        admin_reply_error(reply, X4_ESTATE, "x400d was started for an inquiry, and takes no mail");
    else if (dn)
        control_when_read(
            &(struct control_request){ctx, reply, confirm, query->id, dn, .content = true});
}

static void put_change(const struct control_request *q, const struct store_delivery *d,
                       struct store_txn *txn)
{
    const struct mta_entry entry = entry_of(q, d);
    struct mta *mta = control_mta(q->c);
    int error = X4_OK;

    if (q->read < 0) {
        error = mta_receipt_note(mta, txn, &entry,
                                 d->read ? MTA_ENTRY_DELETED : MTA_ENTRY_DELETED_UNREAD);
        store_delete_delivery(txn, q->id, d->object_id);
    } else {
        if (q->read && !d->read)
            error = mta_receipt_note(mta, txn, &entry, MTA_ENTRY_READ);
        store_set_read(txn, q->id, q->read > 0);
    }
    if (error)
        store_fail(txn, error);
}

/* A rule finds no object if the entry was deleted at the same moment. The change came first, then.
 */
static void changed(void *wait, int result)
{
    control_wait_done(wait, result == X4_ENOTFOUND ? X4_OK : result);
}

static void change_entry(const struct control_request *q)
{
    struct store_delivery d;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (control_find_entry(q, &arena, &d) == X4_OK) {
        struct control_wait *w = control_wait_new(q->reply, id_json(q->id));
        struct store_txn *txn = w ? store_begin(control_store(q->c)) : NULL;

        if (!txn) {
            if (w)
                control_wait_cancel(w);
            admin_reply_error(q->reply, X4_ENOMEM, "out of memory");
        } else {
            put_change(q, &d, txn);
            store_commit(&txn, changed, w);
        }
    }
    arena_free(&arena);
}

void control_mailbox_delete(void *ctx, const char *dn, int64_t id, struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, change_entry, id, dn, .read = -1});
}

void control_mailbox_mark(void *ctx, const char *dn, int64_t id, bool read,
                          struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, change_entry, id, dn, .read = read});
}
