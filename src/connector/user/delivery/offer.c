/* SPDX-License-Identifier: Apache-2.0 */
/* Loads, sends and deletes one entry. The envelope is converted on the reading thread. */
#include "connector/user/delivery/offer.h"

#include "ipm/open/ats.h"
#include "mta/retain/pin.h"
#include "mta/retain/track.h"
#include "mta/spool/damage.h"
#include "p3/delivery.h"
#include "p3/p3.h"
#include "store/deliver.h"
#include "store/mailbox_watch.h"

#include <assert.h>
#include <stdlib.h>

void offer_drop(struct offer **offer)
{
    struct offer *o = *offer;

    *offer = NULL;
    if (!o)
        return;
    assert(o->step != OFFER_DELETING);
    o->is_dropped = true;
    if (o->step == OFFER_LOADING)
        return;
    if (o->a->mta)
        mta_unpin(o->a->mta, &o->pin);
    store_stream_free(&o->stream);
    buf_free(&o->octets);
    free(o->mts_id);
    free(o);
}

/* ---- loading --------------------------------------------------------------------------------- */

static int put_prefix(struct offer *o, const struct store_row *row, struct arena *arena)
{
    struct p3_message_delivery message;
    struct mts_report_content report;
    struct mts_apdu apdu;
    int error = mts_apdu_decode(row->object.envelope, arena, &apdu, NULL);

    if (error)
        return error;
    if (mts_apdu_kind(&apdu) == MTS_REPORT) {
        error = p3_report_envelope(&apdu.report, arena, &report);
        return error ? error
                     : p3_report_delivery_prefix(&report, row->object.content_len, &o->octets);
    }
    error = p3_message_envelope(mts_apdu_envelope(&apdu), (size_t)o->entry.recipient,
                                row->delivery.delivered_ms, arena, &message);
    return error ? error
                 : p3_message_delivery_prefix(&message, row->object.content_len, &o->octets);
}

static int make_argument(struct offer *o, const struct store_row *row)
{
    struct arena arena;
    int error;

    /* The entry may have been moved to another mailbox since the backlog was read. */
    if (row->error == X4_ENOTFOUND ||
        (row->delivery.id && !slice_eq(row->delivery.mailbox, slice_str(o->entry.mailbox))))
        return X4_ENOTFOUND;
    o->entry.object_id = row->delivery.object_id;
    o->entry.recipient = store_delivery_recipient(row->delivery.envelope);
    o->was_read = row->delivery.read;
    o->kind = row->object.kind;
    o->mts_id = slice_strdup(row->object.mts_id.len ? row->object.mts_id : SLICE_LIT("-"));
    if (!o->mts_id)
        return X4_ENOMEM;
    if (row->error || row->head_is_damaged)
        return mta_damage_of_decoding(row->error ? row->error : X4_EDAMAGED);
    arena_init(&arena, (size_t)2 * LIMIT_ENVELOPE_ARENA);
    error = put_prefix(o, row, &arena);
    arena_free(&arena);
    if (o->kind == STORE_MESSAGE && row->object.priority == MTS_URGENT) {
        const struct ats ats = ats_peek(row->head);

        o->is_distress = ats_is_distress(&ats);
    }
    o->length = o->octets.len + row->object.content_len;
    buf_slice(&o->octets, row->head);
    return error ? mta_damage_of_decoding(error) : o->octets.error;
}

static bool take_row(void *offer, const struct store_row *row)
{
    struct offer *o = offer;

    o->error = make_argument(o, row);
    return false;
}

static int read_entry(struct store *reader, void *offer)
{
    const struct offer *o = offer;
    const struct store_rows_wanted wanted = {.table = STORE_OF_DELIVERIES,
                                             .ids = &o->entry.id,
                                             .count = 1,
                                             .part = STORE_PART_SHORT_HEAD,
                                             .past_errors = true};

    return store_get_rows(reader, &wanted, take_row, offer);
}

static void loaded(void *offer, int result)
{
    struct offer *o = offer;
    struct user_assoc *a = o->a;

    o->step = OFFER_LOADED;
    if (result)
        o->error = result;
    if (o->is_dropped)
        offer_drop(&o);
    user_wake(a);
    user_release(a);
}

/* If the pin cannot be written we deliver without it, because deliveries empty a full disk. */
static void pinned(void *offer, int result)
{
    loaded(offer, result == X4_ENOTFOUND ? result : X4_OK);
}

static void entry_fetched(void *offer, int result)
{
    struct offer *o = offer;
    const bool needs_pin = !result && !o->error && !o->is_dropped && o->length > o->octets.len;
    struct store_txn *txn = needs_pin ? store_begin(mta_store(o->a->mta)) : NULL;

    if (!txn) {
        loaded(o, result);
        return;
    }
    o->pin = mta_pin(o->a->mta, txn, o->entry.object_id);
    store_commit(&txn, pinned, o);
}

struct offer *offer_load(struct user_assoc *a, int64_t entry)
{
    struct offer *o = malloc(sizeof(*o));

    if (!o)
        return NULL;
    *o = (struct offer){.a = a,
                        .step = OFFER_LOADING,
                        .entry = {.id = entry, .mailbox = a->mailbox->dn},
                        .fetch = {STORE_FETCH_MAIL, read_entry, entry_fetched, o}};
    buf_init(&o->octets, (size_t)2 * LIMIT_ENVELOPE);
    user_retain(a);
    store_fetch(mta_store(a->mta), &o->fetch);
    return o;
}

/* ---- sending --------------------------------------------------------------------------------- */

static void window_fetched(void *association)
{
    user_wake(association);
}

int offer_invoke(struct offer *o)
{
    const uint64_t unread = o->length - o->octets.len;
    int error;

    if (unread && !o->stream)
        o->stream = store_stream_new(mta_store(o->a->mta), o->entry.object_id, unread,
                                     window_fetched, o->a);
    if (unread && !o->stream)
        return X4_ENOMEM;
    error = rose_invoke_streamed(
        user_rose(o->a), o->kind == STORE_REPORT ? &p3_report_delivery : &p3_message_delivery,
        o->length, o);
    if (!error)
        o->step = OFFER_INVOKED;
    o->invoked_at = mta_now(o->a->mta);
    return error;
}

/* An agent that only submits may ignore a delivery and unbind, which is no failure. But on a path
 * that drops long packets, an agent unbinds because the delivery has never reached it. */
bool offer_is_broken_off(const struct offer *o)
{
    enum { CROSSING_MS = 1000 }; /* An earlier release may simply have crossed the delivery. */

    if (o->step != OFFER_INVOKED)
        return false;
    if (!o->a->is_leaving)
        return true;
    return o->a->has_left_output && mta_now(o->a->mta) - o->invoked_at >= CROSSING_MS;
}

int offer_send(struct offer *o)
{
    uint8_t chunk[LIMIT_CHUNK];
    struct slice next = {.p = chunk};
    int error = X4_OK;

    if (!o->is_wanted)
        return X4_OK;
    if (o->sent < o->octets.len)
        next = slice_sub(buf_view(&o->octets), o->sent, LIMIT_TSDU);
    else
        error =
            store_stream_read(o->stream, o->sent - o->octets.len, chunk, sizeof(chunk), &next.len);
    if (error)
        return error == X4_EAGAIN ? X4_OK : error;
    o->is_wanted = false;
    o->sent += next.len;
    if (o->sent == o->length)
        store_stream_free(&o->stream);
    return rose_send(user_rose(o->a), next);
}

/* ---- deleting -------------------------------------------------------------------------------- */

/* The note of a receipt that was sent for a deleted entry has to expire. That takes a read in the
 * operators' lane, for which the next delivery should not wait. */
struct receipt_cleanup {
    struct user_assoc *a;
    struct mta_receipt_facts facts;
    struct arena arena;
    struct store_fetch fetch;
};

static int read_receipt_note(struct store *reader, void *cleanup)
{
    struct receipt_cleanup *c = cleanup;

    return mta_receipt_read_notes(reader, &c->facts, 1, &c->arena);
}

static void receipt_note_fetched(void *cleanup, int result)
{
    struct receipt_cleanup *c = cleanup;
    struct store_txn *txn = !result && c->a->mta ? store_begin(mta_store(c->a->mta)) : NULL;

    if (txn) {
        mta_receipt_forget(c->a->mta, txn, &c->facts);
        if (slice_present(c->facts.note))
            store_commit(&txn, NULL, NULL);
        else
            store_abandon(&txn);
    }
    arena_free(&c->arena);
    user_release(c->a);
    free(c);
}

static void forget_receipt(const struct offer *o)
{
    struct receipt_cleanup *c = o->kind == STORE_MESSAGE ? malloc(sizeof(*c)) : NULL;

    if (!c)
        return;
    *c = (struct receipt_cleanup){
        .a = o->a,
        .facts.entry = o->entry,
        .fetch = {STORE_FETCH_ADMIN, read_receipt_note, receipt_note_fetched, c}};
    arena_init(&c->arena, LIMIT_CHUNK);
    user_retain(c->a);
    store_fetch(mta_store(c->a->mta), &c->fetch);
}

/* X4_ENOTFOUND means that a receipt was due, and somebody else has just deleted the entry. */
static void committed(void *offer, int result)
{
    struct offer *o = offer;
    struct user_assoc *a = o->a;

    o->step = result && result != X4_ENOTFOUND ? OFFER_TAKEN : OFFER_DELETED;
    if (a->mta && o->step == OFFER_DELETED) {
        LOG_EVENT(mta_log(a->mta), mta_wall(a->mta), EVENT_USER_DELIVERY_TAKEN,
                  EV_STR("mts-id", o->mts_id), EV_STR("mailbox", a->mailbox->dn),
                  EV_STR("kind", mta_kind_name(o->kind)), EV_INT("association", a->number),
                  EV_INT("entry", o->entry.id));
        forget_receipt(o);
    } else if (a->mta && !o->error) {
        mta_log_write_failure(a->mta, result);
    }
    o->error = result;
    o->deleted(a);
    user_release(a);
}

/* For the rules of receipts, an entry that the user agent has taken has been read. */
int offer_delete(struct offer *o, void (*deleted)(struct user_assoc *a))
{
    struct mta *mta = o->a->mta;
    struct store_txn *txn = store_begin(mta_store(mta));

    if (!txn)
        return X4_ENOMEM;
    if (!o->was_read && mta_receipt_note(mta, txn, &o->entry, MTA_ENTRY_READ))
        store_fail(txn, X4_ENOMEM);
    store_delete_delivery(txn, o->entry.id, o->entry.object_id);
    store_announce(txn, slice_str(o->entry.mailbox), STORE_MAILBOX_DELETED);
    mta_track(mta, txn, o->mts_id, "handed-over",
              json_pack("{s:s, s:s}", "mailbox", o->entry.mailbox, "protocol", "P3"));
    o->step = OFFER_DELETING;
    o->deleted = deleted;
    user_retain(o->a);
    store_commit(&txn, committed, o);
    return X4_OK;
}
