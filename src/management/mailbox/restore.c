/* SPDX-License-Identifier: Apache-2.0 */
/* Copies a mailbox entry from one store to another. An MTA that runs on a backup returns the
 * entry's record, and a client uploads that record and the content to the live MTA.
 *
 * The entry keeps its number. It therefore returns to its place in the mailbox, and cannot be
 * restored twice. This is not a delivery, so no report, receipt, forwarding or quota applies. */
#include "management/mailbox/restore.h"

#include "base/limits.h"
#include "base/units.h"
#include "management/common/handlers.h"
#include "management/mailbox/cursor.h"
#include "management/mailbox/dead_letters.h"
#include "management/mailbox/mailbox.h"
#include "management/object/lookup.h"
#include "mta/accept/inbound.h"
#include "mta/core/node.h"
#include "mta/core/notes.h"
#include "store/deliver.h"
#include "text/transfer.h"

#include <stdlib.h>

/* An entry is in this system mailbox only within the transaction that restores it. */
#define STAGING SLICE_LIT("(restoring)")

enum { PENDING_MAX = 4 * MIB };

/* ---- reading the backup ---------------------------------------------------------------------- */

static json_t *base64_json(struct slice octets)
{
    uint8_t *text = malloc(octets.len / 3 * 4 + 4);
    json_t *json = text ? json_stringn((const char *)text, base64_write(octets, text)) : NULL;

    free(text);
    return json;
}

static void show_record(struct lookup *q)
{
    const struct store_object *o = &q->object;

    if (!q->description) {
        admin_reply_error(q->reply, X4_EDAMAGED, "the envelope is damaged or missing in the store");
        return;
    }
    admin_reply_json(
        q->reply,
        json_pack("{s:s, s:o, s:I, s:I, s:b, s:I, s:o, s:o, s:o, s:I, s:b, s:o*}", "mailbox", q->dn,
                  "id", control_id(q->id), "delivered-ms", (json_int_t)q->entry.delivered_ms,
                  "arrival-ms", (json_int_t)o->arrival_ms, "read", q->entry.read, "recipient",
                  (json_int_t)lookup_entry(q).recipient, "mts-id", control_text(o->mts_id),
                  "source", control_text(o->source), "envelope", base64_json(o->envelope),
                  "content-length", (json_int_t)o->content_len, "originator-borrowed",
                  x4_json_flag(q->description, "originator-borrowed"), "receipt",
                  q->receipt.note.len ? x4_json_parse(q->receipt.note) : NULL));
}

void control_entry_record(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, show_record, query->id, query->object->dn,
                                     LOOKUP_DESCRIPTION, .with_receipt = true});
}

/* ---- receiving an entry ---------------------------------------------------------------------- */

struct restoration {
    struct task task;
    struct list link; /* in control.restorations */
    json_t *record;
    struct store_delivery entry;
    struct store_object object; /* content_len counts the octets received */
    uint8_t recipient[STORE_RECIPIENT_OCTETS];
    struct buf chunk; /* the end of the content, which has not been stored yet */
    uint32_t chunks;  /* the number of stored chunks that must be dropped after a failure */

    bool is_envelope_valid;
    struct store_delivery existing; /* the entry that has the same number; id 0: none */
};

static void clear(void *ctx)
{
    struct restoration *r = ctx;
    struct store_txn *txn = r->chunks ? store_begin(control_store(r->task.c)) : NULL;

    if (txn) {
        store_drop_chunks(txn, r->object.id);
        store_commit(&txn, NULL, NULL);
    }
    list_remove(&r->link);
    buf_free(&r->chunk);
}

static bool is_being_restored(const struct restoration *r)
{
    LIST_FOR(struct restoration, other, &r->task.c->restorations, link) {
        if (other != r && other->entry.id == r->entry.id)
            return true;
    }
    return false;
}

static bool fits_on_disk(const struct restoration *r)
{
    struct mta *mta = control_mta(r->task.c);
    const int64_t len = x4_json_int(r->record, "content-length");

    return mta_has_room(mta) &&
           store_free_space(mta_store(mta)) - (len > 0 ? len : 0) >= mta_required_space(mta);
}

/* On failure, ends the task with an error and returns false. */
static bool check_record(struct restoration *r)
{
    /* A later delivery would get the same number. PostgreSQL advances its counter instead. */
    const bool is_too_new = !r->task.c->cluster_view && r->entry.id >= r->object.id;
    json_error_t wrong;

    if (json_unpack_ex(r->record, &wrong, JSON_VALIDATE_ONLY,
                       "{s:s, s:s, s:I, s:I, s:b, s:I, s:s, s:s, s:s, s:I, s?{}}", "mailbox", "id",
                       "delivered-ms", "arrival-ms", "read", "recipient", "mts-id", "source",
                       "envelope", "content-length", "receipt"))
        task_refuse(r, X4_EINVAL, "invalid EntryRecord: %s", wrong.text);
    else if (r->entry.id <= 0 || r->entry.delivered_ms <= 0 || r->object.arrival_ms < 0)
        task_refuse(r, X4_EINVAL, "invalid EntryRecord: the id and the times must be positive");
    else if (is_too_new)
        task_refuse(r, X4_ESTATE, "the entry is newer than this store");
    else if (!fits_on_disk(r))
        task_finish(r, X4_EFULL);
    else if (is_being_restored(r))
        task_refuse(r, X4_EBUSY, "another request is restoring the same entry");
    else
        return true;
    return false;
}

void *control_restore_begin(void *ctx, const json_t *record, struct admin_reply *reply)
{
    struct restoration *r = task_new(ctx, reply, sizeof(*r), clear);

    if (!r)
        return NULL;
    list_push_back(&r->task.c->restorations, &r->link);
    buf_init(&r->chunk, LIMIT_CHUNK);
    r->record = task_keep(r, json_deep_copy(record));
    r->object = (struct store_object){.id = store_new_id(control_store(ctx)),
                                      .arrival_ms = x4_json_int(record, "arrival-ms"),
                                      .mts_id = slice_str(x4_json_text(r->record, "mts-id")),
                                      .source = slice_str(x4_json_text(r->record, "source"))};
    r->entry = (struct store_delivery){.id = strtoll(x4_json_text_or(record, "id", ""), NULL, 10),
                                       .object_id = r->object.id,
                                       .mailbox = STAGING,
                                       .delivered_ms = x4_json_int(record, "delivered-ms"),
                                       .read = x4_json_flag(record, "read"),
                                       .envelope = SLICE_LIT("")};
    return check_record(r) ? r : NULL;
}

/* If a chunk cannot be stored, the commit of its object fails. */
int control_restore_data(void *upload, struct slice octets)
{
    struct restoration *r = upload;
    struct store *store = control_store(r->task.c);

    if (store_pending(store) > PENDING_MAX)
        return X4_EAGAIN;
    r->object.content_len += octets.len;
    for (;;) {
        const struct slice piece = slice_sub(octets, 0, LIMIT_CHUNK - r->chunk.len);
        struct store_txn *txn;

        buf_slice(&r->chunk, piece);
        octets = slice_from(octets, piece.len);
        if (!octets.len || r->chunk.error)
            return r->chunk.error;
        txn = store_begin(store);
        if (!txn)
            return X4_ENOMEM;
        store_put_chunk(txn, r->object.id, r->chunks++, buf_view(&r->chunk));
        store_commit(&txn, NULL, NULL);
        buf_reset(&r->chunk);
    }
}

/* ---- storing it ------------------------------------------------------------------------------ */

/* Returns false unless the envelope is that of a report, or of a message with this recipient. */
static bool take_envelope(struct restoration *r)
{
    const struct slice text = slice_str(x4_json_text(r->record, "envelope"));
    const int64_t recipient = x4_json_int(r->record, "recipient");
    uint8_t *octets = arena_alloc(&r->task.arena, text.len + 1);
    struct mts_apdu apdu;

    if (!octets)
        return false;
    r->object.envelope = slice_make(octets, base64_read(&(struct base64_reader){0}, text, octets));
    if (mts_apdu_decode(r->object.envelope, &r->task.arena, &apdu, NULL))
        return false;
    if (mts_apdu_kind(&apdu) != MTS_MESSAGE) {
        r->object.kind = STORE_REPORT;
        return mts_apdu_kind(&apdu) == MTS_REPORT;
    }
    r->object.priority = (int)apdu.message.envelope.priority;
    for (size_t i = 0; i < STORE_RECIPIENT_OCTETS; i++)
        r->recipient[i] = (uint8_t)(recipient >> 8 * (STORE_RECIPIENT_OCTETS - 1 - i));
    r->entry.envelope = slice_make(r->recipient, STORE_RECIPIENT_OCTETS);
    return (uint64_t)recipient < apdu.message.envelope.recipients.count;
}

static int examine(struct store *reader, void *ctx)
{
    struct restoration *r = ctx;
    const int error = store_get_delivery(reader, r->entry.id, &r->task.arena, &r->existing);

    if (error)
        r->existing.id = 0;
    r->is_envelope_valid = take_envelope(r);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static void answer(struct restoration *r)
{
    task_answer(
        r, json_pack("{s:o, s:b}", "id", control_id(r->entry.id), "repeated", r->existing.id != 0));
}

static void committed(void *ctx)
{
    struct restoration *r = ctx;
    const char *dn = x4_json_text_or(r->record, "mailbox", "");

    r->chunks = 0;
    if (control_is_dead_letter_mailbox(r->task.c, dn))
        dead_letters_recount(r->task.c->dead_letters);
    CONTROL_EVENT(r->task.c, EVENT_ENTRY_RESTORED, EV_SLICE("mts-id", r->object.mts_id),
                  EV_STR("user", admin_reply_user(r->task.reply)),
                  EV_STR("entry", x4_json_text(r->record, "id")), EV_STR("mailbox", dn));
    answer(r);
}

static void commit(struct restoration *r, const char *dn)
{
    json_t *receipt = json_object_get(r->record, "receipt");
    struct store_txn *txn = task_begin(r);
    char mark[MTA_BORROWED_MARK], key[MTA_RECEIPT_KEY];

    if (!txn)
        return;
    if (r->chunks)
        store_put_chunk(txn, r->object.id, r->chunks, buf_view(&r->chunk));
    else
        r->object.content = r->chunk.len ? buf_view(&r->chunk) : SLICE_LIT("");
    store_put_object(txn, &r->object);
    /* Clients only notice an entry with a low number if it is moved into their mailbox. */
    store_put_delivery(txn, &r->entry);
    mailbox_move_in(txn, mta_directory(control_mta(r->task.c)), STAGING, dn);
    if (x4_json_flag(r->record, "originator-borrowed"))
        store_put_digest(txn, mta_borrowed_mark(&r->entry, mark),
                         mta_wall(control_mta(r->task.c)) +
                             (int64_t)MTA_BORROWED_MARK_DAYS * DAY_MS);
    if (receipt)
        mta_note_put(txn, MTA_RECEIPT_TOPIC, mta_receipt_key(r->entry.id, key), INT64_MAX,
                     json_incref(receipt));
    task_commit(r, &txn, committed);
}

static void answer_existing(struct restoration *r, const char *dn)
{
    if (r->existing.delivered_ms != r->entry.delivered_ms)
        task_refuse(r, X4_EEXIST,
                    "another message has this entry number; is this a backup of another site?");
    else if (!slice_eq_nocase(r->existing.mailbox, slice_str(dn)))
        task_refuse(r, X4_EEXIST, "the entry has not been deleted, but is in %.*s",
                    SLICE_ARG(r->existing.mailbox));
    else
        answer(r);
}

static bool has_expired(const struct restoration *r, const struct conf_object *mailbox)
{
    const int64_t kept_ms = conf_int(mailbox, "retention") * DAY_MS;

    return kept_ms && r->entry.delivered_ms < mta_wall(control_mta(r->task.c)) - kept_ms;
}

/* The mailbox is looked up only now, because it may have been removed during the upload. */
static void decide(void *ctx)
{
    struct restoration *r = ctx;
    const char *dn = x4_json_text_or(r->record, "mailbox", "");
    const struct conf_object *mailbox = directory_find(mta_directory(control_mta(r->task.c)), dn);

    if (!mailbox || mailbox->class_->id != CONF_MAILBOX)
        task_refuse(r, X4_ENOTFOUND, "mailbox %s does not exist", dn);
    else if (!r->is_envelope_valid)
        task_refuse(r, X4_EINVAL,
                    "envelope: must be that of a report, or of a message with this recipient");
    else if (r->existing.id)
        answer_existing(r, mailbox->dn);
    else if (has_expired(r, mailbox))
        task_refuse(r, X4_ESTATE,
                    "the entry would expire at once; raise the mailbox's retention first");
    else
        commit(r, mailbox->dn);
}

void control_restore_end(void *upload)
{
    struct restoration *r = upload;

    if (r->object.content_len != (uint64_t)x4_json_int(r->record, "content-length"))
        task_refuse(r, X4_EINVAL, "the length of the content differs from content-length");
    else
        task_read(r, examine, decide);
}
