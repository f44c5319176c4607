/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/receipt.h"

#include "base/error.h"
#include "ipm/notify.h"
#include "mta/former_holder.h"
#include "mta/mail.h"
#include "mta/sweep.h"
#include "mta/track.h"

#include <inttypes.h>
#include <stdlib.h>

#define TOPIC SLICE_LIT("receipt") /* of notes: the notification that was sent, by entry */
/* A note outlives its entry, because a rule may still be waiting on the shelf. */
#define AFTERLIFE_MS (INT64_C(60) * 24 * 3600 * 1000)

enum { KEY_MAX = 24, NOTE_MAX = 1024 };

struct mta_receipts {
    struct mta_sweep *sweep;
    struct mta_mail swept; /* the last message of this pass */
    struct list sendings;
};

/* A notification whose transaction has not ended, so that its note cannot be read yet. */
struct sending {
    struct list link;
    struct mta *mta;
    int64_t entry, object_id;
    int64_t shelved; /* as in struct order */
    char *subject;   /* MTS identifier */
    json_t *note;
    bool lasting; /* its note has no end, because the entry was there */
    bool deleted; /* the entry, meanwhile */
    json_t *told; /* for tracking and the event */
    struct mta_done done;
};

struct order {
    struct mta *mta;
    struct mta_entry entry;
    struct mta_mail *mail;
    struct ipm_notice notice;
    int64_t shelved; /* its row on the shelf; 0: by hand */
    struct mta_done done;
    json_t *state; /* gets the members of the note; may be NULL */
};

static const char *text_of(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

/* ---- what was sent --------------------------------------------------------------------------- */

static struct slice key_of(int64_t entry, char key[KEY_MAX])
{
    snprintf(key, KEY_MAX, "%019" PRId64, entry);
    return slice_str(key);
}

static bool parse_note(void *out, const struct store_note *note)
{
    *(json_t **)out = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    return false;
}

/* *out: NULL if nothing was sent. */
static int read_note(struct mta *mta, int64_t entry, json_t **out)
{
    char room[KEY_MAX];
    const struct slice key = key_of(entry, room);
    json_t *note = json_null();
    int error = store_scan_notes(mta->store, &(struct store_note_range){TOPIC, key, key, false},
                                 parse_note, &note);

    *out = json_is_null(note) ? NULL : note;
    if (!note)
        return X4_ENOMEM;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int put_note(struct store_txn *txn, int64_t entry, const json_t *note, int64_t until_ms)
{
    char key[KEY_MAX], text[NOTE_MAX];
    const size_t len = json_dumpb(note, text, sizeof(text), JSON_COMPACT);

    if (len == 0 || len > sizeof(text))
        return X4_ENOMEM;
    store_put_note(
        txn, &(struct store_note){TOPIC, key_of(entry, key), until_ms, slice_make(text, len)});
    return X4_OK;
}

/* Of an entry that is deleted. */
static int let_note_expire(struct mta *mta, struct store_txn *txn, int64_t entry)
{
    json_t *note;
    int error = read_note(mta, entry, &note);

    if (note)
        error = put_note(txn, entry, note, mta_wall(mta) + AFTERLIFE_MS);
    json_decref(note);
    return error;
}

static struct sending *sending_of(struct mta *mta, int64_t entry)
{
    LIST_EACH(it, &mta->receipts->sendings)
    {
        if (LIST_ITEM(it, struct sending, link)->entry == entry)
            return LIST_ITEM(it, struct sending, link);
    }
    return NULL;
}

static int check_unsent(struct mta *mta, int64_t entry)
{
    json_t *note;
    int error;

    if (sending_of(mta, entry))
        return X4_EBUSY;
    error = read_note(mta, entry, &note);
    if (note)
        error = X4_EEXIST;
    json_decref(note);
    return error;
}

/* ---- what is requested ----------------------------------------------------------------------- */

/* The heading names the recipient that the originator wrote down: the first list, or the one before
 * the first redirection (X.420 8.1.3). */
static int find_specifier(struct order *o, const struct mts_recipient *r)
{
    const struct mts_envelope *env = &o->mail->apdu.message.envelope;
    const struct or_name *names[] = {NULL, NULL, &r->name};
    struct ber_list lists, hops;
    struct arena arena;
    int expanded, redirected, error;

    arena_init(&arena, MTA_ARENA);
    expanded = mts_extension_get(&env->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &arena, &lists);
    redirected = mts_extension_get(&r->extensions, MTS_EXT_REDIRECTION_HISTORY, &arena, &hops);
    if (expanded == X4_OK && lists.count)
        names[0] = &BER_ITEM(lists, struct mts_dl_expansion, 0)->name;
    if (redirected == X4_OK && hops.count)
        names[1] = &BER_ITEM(hops, struct mts_redirection, 0)->intended.name;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && !o->notice.specifier; i++) {
        if (names[i])
            o->notice.specifier = ipm_find_recipient(o->mail->ipm.heading, &names[i]->address);
    }
    error = expanded == X4_ENOMEM || redirected == X4_ENOMEM ? arena_error(&arena) : X4_OK;
    arena_free(&arena);
    return error;
}

/* Is the entry in the mailbox that has the address, or had it then? A dead letter is not. */
static int has_reached(struct order *o, const struct or_address *address, bool *reached)
{
    const struct mta_local *local = &o->mta->local;
    struct mta_former_holder former = {.object = NULL};
    const void *mailbox;
    int error = local->find(local->ctx, address, &mailbox);

    *reached = !error && mailbox && conf_dn_equal(local->dn(local->ctx, mailbox), o->entry.mailbox);
    if (!error && !*reached)
        error = mta_former_holder_at(o->mta, address, o->mail->object.arrival_ms, &o->mail->arena,
                                     &former);
    *reached |= former.object && conf_dn_equal(former.object->dn, o->entry.mailbox);
    return error;
}

/* Fills in the notice; it has no specifier if the message asks nothing of this mailbox. */
static int read_request(struct order *o, size_t *octets)
{
    const struct mts_envelope *env = &o->mail->apdu.message.envelope;
    const struct mts_recipient *r;
    bool reached;
    int error = mta_mail_read(o->mail, o->mta->store, o->entry.object_id, octets);

    if (error == X4_EDAMAGED || (!error && o->mail->damaged)) {
        mta_damage_found(o->mta, o->entry.object_id, "it is not shown, and gets no receipt");
        return X4_EDAMAGED;
    }
    if (error || !o->mail->ipm.heading || (uint64_t)o->entry.recipient >= env->recipients.count)
        return error;
    r = BER_ITEM(env->recipients, struct mts_recipient, (size_t)o->entry.recipient);
    error = has_reached(o, &r->name.address, &reached);
    if (error || !reached)
        return error;
    o->notice.message = &o->mail->ipm;
    o->notice.recipient = &r->name;
    o->notice.converted = mts_converted_eits(&env->trace);
    return find_specifier(o, r);
}

static bool is_requested(const struct order *o, unsigned request)
{
    return ipm_requests_of(o->notice.specifier) & request;
}

int mta_receipt_state(struct mta *mta, const struct mta_entry *entry, json_t **out)
{
    struct mta_mail mail = {.head_len = 0};
    struct order o = {.mta = mta, .entry = *entry, .mail = &mail};
    size_t octets = 0;
    int error = read_note(mta, entry->id, out);

    if (!error && !*out)
        error = read_request(&o, &octets);
    if (!error && is_requested(&o, IPM_REQUEST_RN))
        *out = json_pack("{s:s}", "state", "requested");
    mta_mail_clear(&mail);
    return error;
}

/* ---- sending --------------------------------------------------------------------------------- */

/* The message goes back if that is requested and it has not been converted (X.420 8.2.4). */
static int write_content(struct order *o, struct buf *out)
{
    const uint64_t len = o->mail->object.content_len;
    struct ipm_notice notice = o->notice;
    uint8_t *octets = NULL;
    struct ber_tlv ipm;
    size_t got;
    int error = X4_OK;

    if (notice.kind == IPM_NOTIFY_NON_RECEIPT && is_requested(o, IPM_REQUEST_IPM_RETURN) &&
        !notice.converted && len <= o->mta->settings->return_max && len <= MTA_HEADING_MAX) {
        octets = malloc(len);
        error = octets ? store_read_content(o->mta->store, o->entry.object_id, 0, octets, len, &got)
                       : X4_ENOMEM;
        if (!error && ber_single(slice_make(octets, got), &ipm) == X4_OK)
            notice.returned = ipm.raw;
        if (error == X4_EDAMAGED) {
            mta_damage_found(o->mta, o->entry.object_id, "the notification lacks its content");
            error = X4_OK;
        }
    }
    if (!error)
        error = ipm_notify(&notice, out);
    free(octets);
    return error;
}

/* It has the priority and content type of its subject, and wants neither report nor conversion. */
static int write_envelope(const struct order *o, struct buf *out)
{
    const struct mts_envelope *env = &o->mail->apdu.message.envelope;
    struct mts_submission s = {
        .kind = MTS_MESSAGE,
        .own = mta_identity(o->mta),
        .now_ms = mta_wall(o->mta),
        .originator = o->notice.recipient,
        .recipients = &(struct mts_submit_recipient){&env->originator, .report = MTS_NO_REPORT},
        .recipient_count = 1,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = env->content_type.built_in},
        .priority = env->priority == MTS_URGENT || env->priority == MTS_NON_URGENT
                        ? (enum mts_priority)env->priority
                        : MTS_NORMAL,
        .indicators = 0x80 >> MTS_IMPLICIT_CONVERSION_PROHIBITED,
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME,
    };
    int error = mta_new_identifier(o->mta, &o->mail->arena, &s.identifier);

    return error ? error : mts_submit(&s, out);
}

static void sending_free(struct sending *s)
{
    list_remove(&s->link);
    json_decref(s->told);
    json_decref(s->note);
    free(s->subject);
    free(s);
}

static bool is_gone(struct mta *mta, int64_t entry)
{
    struct store_delivery row;
    struct arena arena;
    int error;

    arena_init(&arena, MTA_ARENA);
    error = store_get_delivery(mta->store, entry, &arena, &row);
    arena_free(&arena);
    return error == X4_ENOTFOUND;
}

/* A deletion and a notification that are committed side by side have not seen each other. */
static void look_for_deletion(const struct sending *s)
{
    struct store_txn *txn =
        s->deleted || is_gone(s->mta, s->entry) ? store_begin(s->mta->store) : NULL;

    if (txn && let_note_expire(s->mta, txn, s->entry) == X4_OK)
        store_commit(&txn, NULL, NULL);
    else
        store_abandon(&txn);
}

static void sent(void *ctx, int result)
{
    struct sending *s = ctx;
    const struct mta_done done = s->done;

    if (result == X4_OK)
        LOG_EVENT(s->mta->log, mta_wall(s->mta), EVENT_RECEIPT_SENT, EV_STR("mts-id", s->subject),
                  EV_STR("mailbox", text_of(s->told, "mailbox")),
                  EV_STR("kind", text_of(s->told, "kind")),
                  EV_STR("notification", text_of(s->told, "notification")),
                  EV_STR("user", text_of(s->told, "user")));
    if (result == X4_OK && s->lasting)
        look_for_deletion(s);
    sending_free(s);
    done.fn(done.ctx, result);
}

/* In the transaction of the submission, which makes it exactly once. The claim is against another
 * node that has not seen the note either. */
static int record(void *sending, struct store_txn *txn)
{
    const struct sending *s = sending;
    const int64_t until_ms = mta_wall(s->mta) + AFTERLIFE_MS;
    char key[KEY_MAX];

    if (s->mta->cluster) {
        if (store_has_digest(s->mta->store, key_of(s->entry, key)))
            return X4_EEXIST;
        store_claim_digest(txn, slice_str(key), until_ms);
    }
    mta_track(s->mta, txn, s->subject, "notified", json_incref(s->told));
    if (s->shelved)
        store_delete_delivery(txn, s->shelved, s->object_id);
    return put_note(txn, s->entry, s->note, s->lasting ? INT64_MAX : until_ms);
}

/* False: out of memory. */
static bool describe(struct sending *s, const struct order *o, const char *mts_id)
{
    const char *subject = arena_str(&o->mail->arena, o->mail->object.mts_id);

    s->object_id = o->entry.object_id;
    s->shelved = o->shelved;
    s->lasting = !is_gone(o->mta, o->entry.id);
    s->subject = subject ? strdup(subject) : NULL;
    s->note =
        json_pack("{s:s, s:I, s:s, s:b}", "state", "sent", "sent-ms", (json_int_t)mta_wall(o->mta),
                  "mts-id", mts_id, "automatic", o->notice.automatic);
    s->told =
        json_pack("{s:s, s:s, s:s, s:o*}", "kind",
                  o->notice.kind == IPM_NOTIFY_RECEIPT ? "receipt" : "non-receipt", "mailbox",
                  o->entry.mailbox, "notification", mts_id, "user", json_string(o->done.user));
    json_object_update(o->state, s->note);
    return s->subject && s->note && s->told;
}

static int submit(const struct order *o, struct slice envelope, struct slice content)
{
    struct sending *s = malloc(sizeof(*s));
    struct mta_in *in;

    if (!s)
        return X4_ENOMEM;
    *s = (struct sending){.mta = o->mta, .entry = o->entry.id, .done = o->done};
    list_push_back(&o->mta->receipts->sendings, &s->link);
    in = mta_submit(o->mta, envelope);
    if (!in || !describe(s, o, mta_in_mts_id(in))) {
        mta_in_drop(&in);
        sending_free(s);
        return X4_ENOMEM;
    }
    if (o->done.user)
        mta_in_user(in, o->done.user);
    mta_in_record(in, record, s);
    mta_in_content(in, content);
    mta_in_end(&in, sent, s);
    return X4_OK;
}

static int notify(struct order *o, size_t *octets)
{
    struct buf envelope, content;
    int error = check_unsent(o->mta, o->entry.id);

    if (!error)
        error = read_request(o, octets);
    if (error)
        return error;
    if (!is_requested(o, o->notice.kind == IPM_NOTIFY_RECEIPT ? IPM_REQUEST_RN : IPM_REQUEST_NRN))
        return X4_ESTATE;
    if (or_address_absent(&o->mail->apdu.message.envelope.originator.address))
        return X4_EMISSING;
    if (!mta_has_room(o->mta))
        return X4_EFULL;
    buf_init(&envelope, LIMIT_ENVELOPE);
    buf_init(&content, LIMIT_ENVELOPE);
    error = write_envelope(o, &envelope);
    if (!error)
        error = write_content(o, &content);
    if (!error)
        error = submit(o, buf_view(&envelope), buf_view(&content));
    *octets += content.len;
    buf_free(&envelope);
    buf_free(&content);
    return error;
}

const char *mta_receipt_why(int error)
{
    switch (error) {
    case X4_ESTATE: return "no receipt is requested of this recipient";
    case X4_EEXIST: return "its receipt has been sent already";
    case X4_EBUSY: return "its receipt is being sent";
    case X4_EMISSING: return "the originator has no O/R address";
    default: return x4_strerror(error);
    }
}

int mta_receipt_confirm(struct mta *mta, const struct mta_entry *entry, struct mta_done done,
                        json_t *out)
{
    struct mta_mail mail = {.head_len = 0};
    struct order o = {.mta = mta,
                      .entry = *entry,
                      .mail = &mail,
                      .notice = {.kind = IPM_NOTIFY_RECEIPT, .time_ms = mta_wall(mta)},
                      .done = done,
                      .state = out};
    size_t octets = 0;
    int error = notify(&o, &octets);

    mta_mail_clear(&mail);
    return error;
}

/* ---- rules ----------------------------------------------------------------------------------- */

bool mta_receipt_has_rule(const struct mta *mta, const char *dn, enum mta_entry_change change)
{
    const struct conf_object *mailbox = directory_find(mta_directory(mta), dn);

    if (!mailbox || mailbox->class_->id != CONF_MAILBOX)
        return false;
    switch (change) {
    case MTA_ENTRY_DELIVERED: return strcmp(conf_str(mailbox, "receipts"), "on-delivery") == 0;
    case MTA_ENTRY_READ: return strcmp(conf_str(mailbox, "receipts"), "on-reading") == 0;
    case MTA_ENTRY_DELETED_UNREAD: return conf_bool(mailbox, "non-receipts");
    default: return false;
    }
}

int mta_receipt_note(struct mta *mta, struct store_txn *txn, const struct mta_entry *entry,
                     enum mta_entry_change change)
{
    const bool deleted = change == MTA_ENTRY_DELETED || change == MTA_ENTRY_DELETED_UNREAD;
    struct sending *under_way = deleted ? sending_of(mta, entry->id) : NULL;
    const int error = deleted ? let_note_expire(mta, txn, entry->id) : X4_OK;
    json_t *label;

    if (under_way)
        under_way->deleted = true;
    if (error || entry->recipient < 0 || !mta_receipt_has_rule(mta, entry->mailbox, change))
        return error;
    mta_sweep_expect(mta->receipts->sweep);
    store_tell(txn, STORE_NEWS_RECEIPT, 0, 0);
    label =
        json_pack("{s:I, s:s, s:I, s:b}", "entry", (json_int_t)entry->id, "mailbox", entry->mailbox,
                  "recipient", (json_int_t)entry->recipient, "discarded", deleted);
    return entry->id ? mta_shelve(mta, txn, MTA_RECEIPTS, entry->object_id, label)
                     : mta_shelve_attached(mta, txn, MTA_RECEIPTS, entry->object_id, label);
}

static enum mta_swept judge(const struct order *o, int error)
{
    switch (mta_read_result(o->mta, error)) {
    case X4_OK: return MTA_SWEPT_BUSY;
    case X4_ESTATE:
    case X4_EEXIST: return MTA_SWEPT_REMOVE;
    case X4_EBUSY: /* as after two deletions at once; other receipts must not wait for that */
        mta_sweep_expect(o->mta->receipts->sweep);
        return MTA_SWEPT_KEEP;
    case X4_EFULL:
    case X4_EIO:
    case X4_ENOMEM: return MTA_SWEPT_FAILED;
    default:
        LOG_EVENT(o->mta->log, mta_wall(o->mta), EVENT_RECEIPT_FAILED,
                  EV_SLICE("mts-id", o->mail->object.mts_id), EV_STR("mailbox", o->entry.mailbox),
                  EV_STR("detail", mta_receipt_why(error)));
        return MTA_SWEPT_REMOVE;
    }
}

static enum mta_swept apply_rule(struct mta *mta, const struct store_delivery *row, size_t *octets)
{
    json_t *label = mta_shelf_label(row);
    const int64_t entry = json_integer_value(json_object_get(label, "entry"));
    const bool discarded = json_is_true(json_object_get(label, "discarded"));
    struct order o = {
        .mta = mta,
        .entry = {.id = entry ? entry : row->id - 1, /* see store_attach() */
                  .object_id = row->object_id,
                  .mailbox = text_of(label, "mailbox"),
                  .recipient = json_integer_value(json_object_get(label, "recipient"))},
        .mail = &mta->receipts->swept,
        .notice = {.kind = discarded ? IPM_NOTIFY_NON_RECEIPT : IPM_NOTIFY_RECEIPT,
                   .time_ms = row->delivered_ms,
                   .automatic = true},
        .shelved = row->id,
        .done = {.fn = mta_sweep_done, .ctx = mta->receipts->sweep},
    };
    const enum mta_swept swept = judge(&o, o.entry.mailbox ? notify(&o, octets) : X4_ENOMEM);

    if (o.notice.message) /* its recipients were searched, even if it was decoded before */
        *octets += o.notice.message->heading->raw.len;
    json_decref(label);
    return swept;
}

static void end_pass(struct mta *mta)
{
    mta_mail_clear(&mta->receipts->swept);
}

struct mta_receipts *mta_receipts_new(struct mta *mta)
{
    static const struct mta_sweep_ops rules = {MTA_RECEIPTS, 2 * MTA_BATCH, .content = true,
                                               .each = apply_rule, .end = end_pass};
    struct mta_receipts *r = calloc(1, sizeof(*r));

    if (!r)
        return NULL;
    list_init(&r->sendings);
    r->sweep = mta_sweep_new(mta, &rules);
    if (!r->sweep)
        mta_receipts_free(&r);
    return r;
}

void mta_receipts_free(struct mta_receipts **receipts)
{
    struct mta_receipts *r = *receipts;

    *receipts = NULL;
    if (!r)
        return;
    LIST_EACH_SAFE(it, &r->sendings)
    {
        sending_free(LIST_ITEM(it, struct sending, link));
    }
    mta_mail_clear(&r->swept);
    mta_sweep_free(&r->sweep);
    free(r);
}

void mta_receipts_catch_up(struct mta_receipts *receipts)
{
    mta_sweep_start(receipts->sweep);
}

void mta_receipts_expect(struct mta_receipts *receipts)
{
    mta_sweep_expect(receipts->sweep);
}
