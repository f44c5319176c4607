/* SPDX-License-Identifier: Apache-2.0 */
/* Reads from the store what is needed to send receipts for many mailbox entries at once: whether
 * one was sent already, what the message requests, whether the entry still exists, and who had the
 * recipient's address on arrival. It runs on a reading thread, also for the background pass that
 * applies the rules of mailboxes. Each kind of fact takes one round trip, and a message is decoded
 * once for all its entries. */
#include "mta/receipt/receipt_facts.h"

#include "base/json.h"
#include "mta/routing/former_holder.h"
#include "mts/copy_identifier.h"
#include "store/batch.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    SEARCH_SPEEDUP = 4,                 /* searching a heading is this much faster than decoding */
    KEPT_OCTETS_MAX = 32 * 1024 * 1024, /* of decoded messages, from one portion to the next */
};

/* ---- what was sent --------------------------------------------------------------------------- */

struct slice mta_receipt_key(int64_t entry, char key[MTA_RECEIPT_KEY])
{
    snprintf(key, MTA_RECEIPT_KEY, "%019" PRId64, entry);
    return slice_str(key);
}

int mta_receipt_read_notes(struct store *reader, struct mta_receipt_facts *facts, size_t count,
                           struct arena *arena)
{
    struct store_note_range range = {.topic = MTA_RECEIPT_TOPIC};
    struct mta_lookups lookups;
    char key[MTA_RECEIPT_KEY];

    mta_lookups_init_reader(&lookups, arena);
    do {
        for (size_t n = 0; n < count; n++) {
            range.first = range.last = mta_receipt_key(facts[n].entry.id, key);
            facts[n].note = mta_lookup_note(&lookups, &range);
        }
    } while (mta_lookups_read_notes(&lookups, reader));
    mta_lookups_free(&lookups);
    return lookups.error;
}

static bool note_absence(void *is_gone, const struct store_row *row)
{
    ((bool *)is_gone)[row->index] &= row->error == X4_ENOTFOUND;
    return true;
}

int mta_find_gone_entries(struct store *reader, const int64_t *entries, size_t count, bool *is_gone)
{
    const struct store_rows_wanted wanted = {STORE_OF_DELIVERIES, entries, count, STORE_PART_NONE,
                                             .past_errors = true};
    bool any = false;

    for (size_t n = 0; n < count; n++) {
        is_gone[n] = entries[n] != 0;
        any |= is_gone[n];
    }
    return any ? store_get_rows(reader, &wanted, note_absence, is_gone) : X4_OK;
}

/* ---- what is requested ----------------------------------------------------------------------- */

/* Finds the recipient in the heading. The heading has the name that the originator wrote down,
 * which may be that of the first list, or the one before the first redirection (X.420 8.1.3). */
static int find_specifier(struct mta_receipt_facts *f, const struct mts_recipient *r)
{
    const struct mts_envelope *env = &f->mail->apdu.message.envelope;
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
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && !f->specifier; i++) {
        if (names[i])
            f->specifier = ipm_find_recipient(f->mail->ipm.heading, &names[i]->address);
    }
    error = expanded == X4_ENOMEM || redirected == X4_ENOMEM ? arena_error(&arena) : X4_OK;
    arena_free(&arena);
    return error;
}

/* If the row has no sound object, either the message has been read for an earlier entry, or a read
 * of its own will say what is wrong. */
static int take_mail(struct store *reader, struct mta_receipt_facts *f, const struct store_row *row,
                     size_t *octets)
{
    int error;

    if (!row->object.id || row->error || row->head_is_damaged)
        return mta_mail_read(f->mail, reader, f->entry.object_id, octets);
    error = mta_mail_take(f->mail, reader, row);
    *octets += row->object.envelope.len + f->mail->head_len;
    return error;
}

static int read_request(struct store *reader, struct mta_receipt_facts *f,
                        const struct store_row *row, size_t *octets)
{
    const struct mts_envelope *env = &f->mail->apdu.message.envelope;
    const int error = take_mail(reader, f, row, octets);

    if (error || f->mail->damaged)
        return error ? error : X4_EDAMAGED;
    if (!f->mail->ipm.heading || (uint64_t)f->entry.recipient >= env->recipients.count)
        return X4_OK;
    /* Searching the heading's recipients counts as work too, even if the message was decoded
     * before. */
    *octets += f->mail->ipm.heading->raw.len / SEARCH_SPEEDUP;
    f->recipient = BER_ITEM(env->recipients, struct mts_recipient, (size_t)f->entry.recipient);
    if (mts_is_copy_identifier(env->identifier.local)) /* A receipt would reveal the copy. */
        return X4_OK;
    return find_specifier(f, f->recipient);
}

/* A non-receipt includes the message if that is requested and the message has not been converted
 * (X.420 8.2.4). */
static int read_returned(struct store *reader, struct mta_receipt_facts *f, struct arena *arena)
{
    const uint64_t len = f->mail->object.content_len;
    uint8_t *octets;

    if (!f->for_non_receipt || !(ipm_requests_of(f->specifier) & IPM_REQUEST_IPM_RETURN) ||
        mts_converted_eits(&f->mail->apdu.message.envelope.trace) || len > MTA_HEADING_MAX)
        return X4_OK;
    if (f->mail->head_len == len) {
        f->content = slice_make(f->mail->head, len);
        return X4_OK;
    }
    octets = arena_alloc(arena, len);
    f->content = slice_make(octets, 0);
    return octets ? store_read_content(reader, f->entry.object_id, 0, octets, len, &f->content.len)
                  : X4_ENOMEM;
}

static bool is_asked(const struct mta_receipt_facts *f)
{
    return !f->error && ipm_requests_of(f->specifier);
}

struct mail_reading {
    struct store *reader;
    struct mta_receipt_facts *facts;
    struct arena *arena;
    size_t count, octets; /* so far */
    int error;
};

/* A store that does not answer ends the whole read; other errors concern only this entry. */
static bool read_one(void *ctx, const struct store_row *row)
{
    struct mail_reading *r = ctx;
    struct mta_receipt_facts *f = &r->facts[r->count++];

    if (slice_present(f->note))
        return true;
    f->error = read_request(r->reader, f, row, &r->octets);
    if (is_asked(f))
        f->content_error = read_returned(r->reader, f, r->arena);
    r->octets += f->content.len;
    if (f->error == X4_EAGAIN || f->content_error == X4_EAGAIN)
        r->error = X4_EAGAIN;
    return !r->error && r->octets < MTA_RECEIPT_OCTETS;
}

/* A message that several entries share is read for the first that has no note. */
static bool must_read_mail(const struct mta_receipt_facts *facts, size_t n)
{
    if (slice_present(facts[n].note) || facts[n].mail->object.id == facts[n].entry.object_id)
        return false;
    for (size_t i = 0; i < n; i++) {
        if (facts[i].mail == facts[n].mail && !slice_present(facts[i].note))
            return false;
    }
    return true;
}

static int read_mails(struct store *reader, struct mta_receipt_facts *facts, size_t *count,
                      struct arena *arena)
{
    int64_t ids[MTA_RECEIPT_BATCH];
    enum store_part parts[MTA_RECEIPT_BATCH];
    const struct store_rows_wanted wanted = {
        STORE_OF_OBJECTS,   ids, *count, .parts = parts, .octets = MTA_RECEIPT_OCTETS,
        .past_errors = true};
    struct mail_reading r = {reader, facts, arena};
    int error;

    for (size_t n = 0; n < *count; n++) {
        ids[n] = facts[n].entry.object_id;
        parts[n] = must_read_mail(facts, n) ? STORE_PART_HEAD : STORE_PART_NONE;
    }
    error = store_get_rows(reader, &wanted, read_one, &r);
    *count = r.count;
    return error ? error : r.error;
}

static int read_absences(struct store *reader, struct mta_receipt_facts *facts, size_t count)
{
    int64_t entries[MTA_RECEIPT_BATCH] = {0};
    bool is_gone[MTA_RECEIPT_BATCH];
    int error;

    for (size_t n = 0; n < count; n++)
        entries[n] = is_asked(&facts[n]) ? facts[n].entry.id : 0;
    error = mta_find_gone_entries(reader, entries, count, is_gone);
    for (size_t n = 0; !error && n < count; n++)
        facts[n].is_gone = is_gone[n];
    return error;
}

static int read_former_holders(struct store *reader, struct mta_receipt_facts *facts, size_t count,
                               struct arena *arena)
{
    struct mta_holder_query *queries = arena_array(arena, count, sizeof(*queries));
    size_t asked = 0;
    int error;

    if (!queries)
        return X4_ENOMEM;
    for (const struct mta_receipt_facts *f = facts; f < facts + count; f++) {
        if (is_asked(f))
            queries[asked++] = (struct mta_holder_query){.address = &f->recipient->name.address,
                                                         .time_ms = f->mail->object.arrival_ms};
    }
    error = asked ? mta_read_former_holders(reader, queries, asked, arena) : X4_OK;
    for (struct mta_receipt_facts *f = facts; !error && f < facts + count; f++) {
        if (is_asked(f))
            f->former_holder = queries++->dn;
    }
    return error;
}

int mta_receipt_read(struct store *reader, struct mta_receipt_facts *facts, size_t *count,
                     struct arena *arena)
{
    int error = mta_receipt_read_notes(reader, facts, *count, arena);

    if (!error)
        error = read_mails(reader, facts, count, arena);
    if (!error)
        error = read_absences(reader, facts, *count);
    return error ? error : read_former_holders(reader, facts, *count, arena);
}

/* ---- the sweep ------------------------------------------------------------------------------- */

/* The messages of a portion, each decoded only once. A portion may need several, because a long
 * list makes one message for every few hundred members. With PostgreSQL their rows are mingled in
 * the system mailbox, because ids are assigned by mailbox. */
struct mails {
    struct mta_mail *mail[MTA_RECEIPT_BATCH];
    size_t count;
    size_t kept_octets; /* of those that come from the portion before */
};

static void clear_mails(struct mails *mails)
{
    for (size_t i = 0; i < mails->count; i++) {
        mta_mail_clear(mails->mail[i]);
        free(mails->mail[i]);
    }
}

void mta_receipt_free_carried(void *carried)
{
    clear_mails(carried);
    free(carried);
}

/* Adds the message: taken from the portion before, or else still to be read. NULL: out of memory.
 */
static struct mta_mail *add_mail(struct mails *mails, struct mails *before, int64_t object_id)
{
    struct mta_mail *mail = NULL;

    for (size_t i = 0; !mail && i < before->count && mails->kept_octets < KEPT_OCTETS_MAX; i++) {
        if (before->mail[i]->object.id != object_id)
            continue;
        mail = before->mail[i];
        before->mail[i] = before->mail[--before->count];
        mails->kept_octets += mail->arena.used;
    }
    if (!mail)
        mail = calloc(1, sizeof(*mail));
    if (mail)
        mails->mail[mails->count++] = mail;
    return mail;
}

/* Gives each entry its message, and frees those that this portion does not need. */
static int share_mails(struct mails *mails, struct mta_receipt_facts *facts, size_t count)
{
    struct mails before = *mails;
    int error = X4_OK;

    mails->count = mails->kept_octets = 0;
    for (size_t n = 0; n < count && !error; n++) {
        const int64_t object_id = facts[n].entry.object_id;
        size_t first = 0;

        while (facts[first].entry.object_id != object_id)
            first++;
        facts[n].mail = first < n ? facts[first].mail : add_mail(mails, &before, object_id);
        error = facts[n].mail ? X4_OK : X4_ENOMEM;
    }
    clear_mails(&before);
    return error;
}

static struct mta_receipt_facts facts_of(const struct store_delivery *row, struct arena *arena)
{
    json_t *label = mta_system_mailbox_label(row);
    const int64_t entry = x4_json_int(label, "entry");
    const char *mailbox = x4_json_text(label, "mailbox");
    const struct mta_receipt_facts facts = {
        .entry = {.id = entry ? entry : row->id - 1, /* see store_attach() */
                  .object_id = row->object_id,
                  .mailbox = mailbox ? arena_str(arena, slice_str(mailbox)) : NULL,
                  .recipient = x4_json_int(label, "recipient")},
        .for_non_receipt = x4_json_flag(label, "discarded"),
    };

    json_decref(label);
    return facts;
}

int mta_receipt_read_batch(struct store *reader, struct mta_sweep_portion *p)
{
    struct mta_receipt_facts *facts = arena_array(&p->arena, p->count, sizeof(*facts));
    struct mails *mails = p->carried ? p->carried : calloc(1, sizeof(*mails));
    int error;

    p->carried = mails;
    if (!facts || !mails)
        return X4_ENOMEM;
    for (size_t n = 0; n < p->count; n++)
        facts[n] = facts_of(&p->rows[n], &p->arena);
    p->facts = facts;
    error = share_mails(mails, facts, p->count);
    return error ? error : mta_receipt_read(reader, facts, &p->count, &p->arena);
}
