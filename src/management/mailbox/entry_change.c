/* SPDX-License-Identifier: Apache-2.0 */
/* Marks mailbox entries as read or unread, and deletes them. That may also cause an automatic
 * receipt (mta/ decides that).
 *
 * POST /v1/mailboxes/orders changes a batch of entries. Each entry has a transaction of its own, so
 * that a conflict over one entry does not affect the others. The transactions are committed
 * together, and therefore share their flushes. */
#include "management/mailbox/entry_change.h"

#include "api/spec/entry_orders.h"
#include "api/spec/rights.h"
#include "base/words.h"
#include "management/common/handlers.h"
#include "management/mailbox/dead_letters.h"
#include "management/mailbox/mailbox.h"
#include "mta/receipt/receipt.h"
#include "store/batch.h"
#include "store/deliver.h"
#include "store/mailbox_watch.h"

/* ---- one entry ------------------------------------------------------------------------------- */

static void put_change(const struct lookup *q, struct store_txn *txn)
{
    const struct mta_entry entry = lookup_entry(q);
    struct mta *mta = control_mta(q->c);
    int error = X4_OK;

    if (q->change == LOOKUP_DELETE) {
        error = mta_receipt_note(mta, txn, &entry,
                                 q->entry.read ? MTA_ENTRY_DELETED : MTA_ENTRY_DELETED_UNREAD);
        mta_receipt_forget(mta, txn, &q->receipt);
        store_delete_delivery(txn, q->id, q->object_id);
        store_announce(txn, slice_str(q->dn), STORE_MAILBOX_DELETED);
    } else {
        if (q->change == LOOKUP_MARK_READ && !q->entry.read)
            error = mta_receipt_note(mta, txn, &entry, MTA_ENTRY_READ);
        store_set_read(txn, q->id, q->change == LOOKUP_MARK_READ);
    }
    if (error)
        store_fail(txn, error);
}

struct entry_change {
    struct task task;
    bool deletes_dead_letter;
    task_result_fn *done;
    void *ctx;
};

/* The commit fails with X4_ENOTFOUND if the change was to cause an automatic receipt and another
 * request has just deleted the entry. The outcome is the same as if this change had come first, so
 * it counts as done. */
static void changed(void *ctx, int result)
{
    struct entry_change *ch = ctx;

    if (ch->deletes_dead_letter)
        dead_letters_recount(ch->task.c->dead_letters);
    ch->done(ch->ctx, result == X4_ENOTFOUND ? X4_OK : result);
    task_free(ch);
}

int entry_change_commit(const struct lookup *q, task_result_fn *done, void *ctx)
{
    struct entry_change *ch = task_new(q->c, NULL, sizeof(*ch), NULL);
    struct store_txn *txn = ch ? store_begin(control_store(q->c)) : NULL;

    if (!txn) {
        task_free(ch);
        return X4_ENOMEM;
    }
    ch->done = done;
    ch->ctx = ctx;
    ch->deletes_dead_letter =
        q->change == LOOKUP_DELETE && control_is_dead_letter_mailbox(q->c, q->dn);
    /* x400drop deletes every entry that it has collected, which would fill the event store. */
    if (q->change == LOOKUP_DELETE && !(admin_reply_rights(q->reply) & API_DROP))
        CONTROL_EVENT(q->c, EVENT_ENTRY_DELETED, EV_STR("user", admin_reply_user(q->reply)),
                      EV_INT("entry", q->id), EV_STR("mailbox", q->dn),
                      EV_BOOL("collected", q->is_collected));
    put_change(q, txn);
    store_commit(&txn, changed, ch);
    return X4_OK;
}

/* ---- a batch --------------------------------------------------------------------------------- */

struct batch {
    struct task task;
    size_t count;
    struct lookup *lookups; /* entry.id is 0 if the entry does not exist */
    int64_t *ids;
    struct mta_receipt_facts *receipts;
    size_t pending; /* commits, and one more while they are being started */
    int error;
};

static bool keep_row(void *ctx, const struct store_row *row)
{
    struct batch *b = ctx;
    struct lookup *q = &b->lookups[row->index];

    if (row->error)
        return true;
    q->entry = row->delivery;
    q->entry.mailbox = arena_dup(&b->task.arena, row->delivery.mailbox);
    q->entry.envelope = arena_dup(&b->task.arena, row->delivery.envelope);
    q->object_id = row->delivery.object_id;
    if (q->entry.mailbox.len != row->delivery.mailbox.len ||
        q->entry.envelope.len != row->delivery.envelope.len)
        b->error = X4_ENOMEM;
    return !b->error;
}

static int read_batch(struct store *reader, void *ctx)
{
    struct batch *b = ctx;
    const struct store_rows_wanted wanted = {STORE_OF_DELIVERIES, b->ids, b->count,
                                             STORE_PART_NONE};
    const int error = store_get_rows(reader, &wanted, keep_row, b);

    if (error || b->error)
        return error ? error : b->error;
    for (size_t i = 0; i < b->count; i++)
        b->receipts[i].entry = lookup_entry(&b->lookups[i]);
    return mta_receipt_read_notes(reader, b->receipts, b->count, &b->task.arena);
}

static void one_ended(void *ctx, int result)
{
    struct batch *b = ctx;

    if (!b->error)
        b->error = result;
    if (--b->pending == 0)
        task_finish(b, b->error);
}

/* Returns why the entry is left alone, or NULL. After a rename or removal of its mailbox, the entry
 * may still be stored, so it must not be reported as deleted. */
static const char *obstacle_of(const struct lookup *q)
{
    const struct conf_object *mailbox = directory_find(mta_directory(control_mta(q->c)), q->dn);

    if (!mailbox || mailbox->class_->id != CONF_MAILBOX)
        return "the mailbox does not exist";
    if (q->entry.id && !lookup_is_in_mailbox(q))
        return "the entry is in another mailbox";
    if (!q->entry.id && q->change != LOOKUP_DELETE)
        return "the entry has been deleted";
    return NULL;
}

static void change_batch(void *ctx)
{
    struct batch *b = ctx;
    json_t *outcomes = json_array();

    b->task.answer = json_pack("{s:o}", "items", outcomes);
    b->error = b->task.answer ? X4_OK : X4_ENOMEM;
    b->pending = 1;
    for (size_t i = 0; i < b->count && !b->error; i++) {
        struct lookup *q = &b->lookups[i];
        const char *obstacle = obstacle_of(q);
        const char *outcome = q->entry.id ? "done" : "already-done";

        if (obstacle)
            outcome = "failed";
        if (json_array_append_new(outcomes, json_pack("{s:o, s:s, s:s*}", "id", control_id(q->id),
                                                      "outcome", outcome, "error", obstacle)))
            b->error = X4_ENOMEM;
        if (obstacle || !q->entry.id)
            continue;
        q->receipt = b->receipts[i];
        b->pending++;
        if (entry_change_commit(q, one_ended, b))
            one_ended(b, X4_ENOMEM);
    }
    one_ended(b, X4_OK);
}

/* Returns false if an element is malformed, or repeats an earlier one. */
static bool read_entries(struct batch *b, json_t *entries, const struct lookup *common)
{
    JSON_FOR_AT(i, entry, entries) {
        struct lookup *q = &b->lookups[i];
        json_t *id;

        *q = *common;
        if (json_unpack(entry, "{s:s, s:o !}", "mailbox", &q->dn, "id", &id))
            return false;
        q->id = b->ids[i] = control_read_id(id);
        if (!q->id)
            return false;
        for (size_t earlier = 0; earlier < i; earlier++) {
            if (b->ids[earlier] == q->id)
                return false;
        }
    }
    return true;
}

void control_entry_orders(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    static const unsigned changes[] = {LOOKUP_MARK_READ, LOOKUP_MARK_UNREAD, LOOKUP_DELETE};
    const int action =
        words_index("read|unread|delete", x4_json_text_or(query->body, "action", ""));
    json_t *entries = json_object_get(query->body, "entries");
    const size_t count = json_array_size(entries);
    struct batch *b;

    if (action < 0 || count == 0 || count > API_ENTRIES_AT_ONCE ||
        json_object_size(query->body) != 2) {
        admin_reply_error(reply, X4_EINVAL,
                          "specify only an action (read, unread or delete) and 1 to %d entries",
                          API_ENTRIES_AT_ONCE);
        return;
    }
    b = task_new(ctx, reply, sizeof(*b), NULL);
    if (!b)
        return;
    b->count = count;
    b->lookups = arena_array(&b->task.arena, count, sizeof(*b->lookups));
    b->ids = arena_array(&b->task.arena, count, sizeof(*b->ids));
    b->receipts = arena_array(&b->task.arena, count, sizeof(*b->receipts));
    if (!b->lookups || !b->ids || !b->receipts || !task_keep(b, json_incref(entries)))
        task_finish(b, X4_ENOMEM);
    else if (!read_entries(b, entries, &(struct lookup){ctx, reply, .change = changes[action]}))
        task_refuse(b, X4_EINVAL, "entries: each must have a mailbox and an id, and occur once");
    else
        task_read(b, read_batch, change_batch);
}
