/* SPDX-License-Identifier: Apache-2.0 */
/* Stores and finds the gateway's records of the messages that have crossed it, by which later
 * reports and receipts are matched with them. It also uses them to check that an Internet address
 * in From is not forged.
 *
 * The format of the rows must not change. A value of several items is a run of strings, each with
 * its NUL, and numbers are in decimal. */
#include "internet/mixer/notice/sent.h"

#include "base/ascii.h"
#include "base/limits.h"
#include "internet/mime/entity.h"
#include "internet/mime/write.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/rows.h"
#include "mts/report_match.h"

#include <stdlib.h>

enum { FIELD_MAX = 2048, ENVELOPE_DIGEST = 32 };

/* ---- values ---------------------------------------------------------------------------------- */

static void put_item(struct buf *value, const char *text)
{
    buf_slice(value, slice_str(text));
    buf_u8(value, '\0');
}

static void put_number(struct buf *value, size_t number)
{
    buf_printf(value, "%zu", number);
    buf_u8(value, '\0');
}

/* Takes the next string off a value. Returns NULL if it is empty, or if there is no more. */
static const char *take_item(struct slice *value)
{
    const char *text = (const char *)value->p;

    if (value->len == 0 || !memchr(text, '\0', value->len))
        return NULL;
    *value = slice_from(*value, strlen(text) + 1);
    return *text ? text : NULL;
}

static size_t take_number(struct slice *value)
{
    const char *text = take_item(value);

    return text ? strtoul(text, NULL, 10) : 0;
}

/* Stores the buffer as a row, and frees it. */
static int remember(const struct mixer *m, enum mixer_row kind, struct slice name,
                    struct buf *value)
{
    const int error = value->error ? value->error : mixer_put_row(m, kind, name, buf_view(value));

    buf_free(value);
    return error;
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Appends a text to the name of a row, without what may change on the way: folding, quotes,
 * brackets, and the case of addresses. */
static void put_bare(struct buf *name, struct slice text, bool is_address)
{
    for (size_t i = 0; i < text.len; i++) {
        if (!strchr(" \t\"\\<>", text.p[i]))
            buf_u8(name, is_address ? ascii_lower(text.p[i]) : text.p[i]);
    }
    buf_u8(name, '\0');
}

static int x400_name(const struct mixer *m, struct slice id, const struct or_name *originator,
                     struct slice *out)
{
    struct buf name;

    buf_init(&name, LIMIT_ENVELOPE_ARENA);
    put_bare(&name, id, false);
    if (or_address_key(&originator->address, &name) == X4_ENOMEM)
        name.error = X4_ENOMEM;
    return mixer_keep(m, &name, out);
}

static int internet_name(const struct mixer *m, struct slice id, const char *reverse_path,
                         const char *recipient, struct slice *out)
{
    struct buf name;

    buf_init(&name, LIMIT_ENVELOPE);
    put_bare(&name, id, false);
    put_bare(&name, slice_str(reverse_path), true);
    put_bare(&name, slice_str(recipient), true);
    return mixer_keep(m, &name, out);
}

static const char *without_type(const char *address)
{
    const char *semicolon = strchr(address, ';');

    return semicolon ? semicolon + 1 : address;
}

/* ---- to X.400 -------------------------------------------------------------------------------- */

static struct slice subject_of(const struct mime_entity *message)
{
    const struct slice subject = slice_str(mime_find_text(message, "Subject"));
    size_t len = FIELD_MAX;

    while (len > 0 && len < subject.len && (subject.p[len] & 0xc0) == 0x80)
        len--; /* not within a character */
    return slice_sub(subject, 0, len);
}

static const char *short_field(const struct mime_entity *message, const char *name)
{
    const char *raw = mime_find_raw(message, name);

    return raw && strlen(raw) <= FIELD_MAX ? raw : NULL;
}

static void put_authors(const struct mixer_mail *mail, struct buf *value)
{
    buf_printf(value, "%s\n", mail->envelope->reverse_path);
    for (const struct mime_header_field *f = NULL;
         (f = mime_find_next(mail->message, "From|Sender", f));) {
        for (size_t i = 0; i < f->mailbox_count; i++) {
            if (f->mailboxes[i].address)
                buf_printf(value, "%s\n", f->mailboxes[i].address);
        }
    }
    buf_u8(value, '\0');
}

static void put_mail(const struct mixer_mail *mail, const struct mixer_apdu *apdu,
                     struct buf *value)
{
    static const char *const fields[] = {"Date", "From",       "Sender",      "To",
                                         "Cc",   "Message-ID", "In-Reply-To", "List-Id"};

    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
        const char *raw = short_field(mail->message, fields[i]);

        if (raw)
            mime_put_field(value, fields[i], slice_str(raw));
    }
    mime_put_text_field(value, "Subject", subject_of(mail->message));
    buf_u8(value, '\0');
    buf_slice(value, subject_of(mail->message));
    buf_u8(value, '\0');
    put_item(value, short_field(mail->message, "Message-ID"));
    put_item(value, short_field(mail->message, "Date"));
    put_item(value, mail->envelope->envid);
    for (size_t i = 0; i < apdu->cover_count; i++) {
        const struct smtp_recipient *r = &mail->envelope->recipients[apdu->covers[i]];

        put_item(value, r->address);
        put_item(value, r->orcpt);
        put_number(value, r->notify);
    }
    put_authors(mail, value);
}

/* Returns a reverse path as the mapping spells it. *out becomes NULL if the path is NULL or no
 * address. */
static int spell_path(const struct mixer *m, const char *path, const char **out)
{
    struct address_result r = {.internet = SLICE_NONE};
    const int error = path ? mixer_address_to_x400(m, path, ADDRESS_ORIGINATOR, &r) : X4_OK;

    *out = !error && r.internet.len ? (const char *)r.internet.p : NULL;
    return error;
}

static int note_request(const struct mixer *m, const struct mixer_mail *mail,
                        const struct or_name *originator)
{
    const struct mime_entity *message = mail->message;
    const struct slice id = mime_find_id(message, "Message-ID");
    struct slice name;
    struct buf value;

    if (!slice_present(id) || !mime_find(message, "Disposition-Notification-To") ||
        !*mail->envelope->reverse_path || mime_is(message, "multipart/report"))
        return X4_OK;
    if (x400_name(m, id, originator, &name))
        return X4_ENOMEM;
    buf_init(&value, LIMIT_ENVELOPE);
    buf_slice(&value, subject_of(message));
    buf_u8(&value, '\0');
    put_item(&value, mail->envelope->reverse_path);
    return remember(m, MIXER_ROW_SUBJECT, name, &value);
}

int mixer_note_mail(const struct mixer *m, const struct mixer_mail *mail,
                    const struct mixer_apdu *apdu)
{
    struct mts_apdu decoded;
    const struct mts_envelope *envelope = &decoded.message.envelope;
    struct slice name;
    struct buf value;
    int error = mts_apdu_decode(apdu->stored, m->arena, &decoded, NULL);

    if (!error)
        error = note_request(m, mail, &envelope->originator);
    if (!error)
        error = x400_name(m, envelope->identifier.local, &envelope->originator, &name);
    if (error)
        return error;
    buf_init(&value, LIMIT_ENVELOPE);
    put_mail(mail, apdu, &value);
    return remember(m, MIXER_ROW_MAIL, name, &value);
}

int mixer_weigh_reported(const struct mixer *m, const struct mts_report *report,
                         const struct mts_reported_recipient *result, bool *is_outdated)
{
    const struct mts_report_type *type = &result->last_trace.report_type;
    struct slice name, value = SLICE_NONE;
    int error = x400_name(m, report->content.subject.local, &result->actual, &name);

    *is_outdated = false;
    if (error)
        return error;
    if (type->which == MTS_REPORT_DELIVERY && !mts_is_handover(type))
        return mixer_put_row(m, MIXER_ROW_DELIVERED, name, SLICE_LIT("1"));
    error = mixer_get_row(m, MIXER_ROW_DELIVERED, name, &value);
    *is_outdated = slice_present(value);
    return error;
}

int mixer_find_mail(const struct mixer *m, const struct mts_identifier *id,
                    const struct or_name *originator, struct mixer_sent_mail *out)
{
    struct slice name, value;
    const char *path;
    int error = x400_name(m, id->local, originator, &name);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_MAIL, name, &value);
    if (error)
        return error;
    out->reverse_path = NULL;
    out->header = take_item(&value);
    out->subject = take_item(&value);
    out->message_id = take_item(&value);
    out->date = take_item(&value);
    out->envid = take_item(&value);
    out->recipient_count = slice_count(value, '\0') / 3;
    out->recipients = arena_array(m->arena, out->recipient_count, sizeof(*out->recipients));
    if (!out->recipients)
        return X4_ENOMEM;
    for (size_t i = 0; i < out->recipient_count; i++) {
        out->recipients[i].address = take_item(&value);
        out->recipients[i].orcpt = take_item(&value);
        out->recipients[i].notify = (unsigned)take_number(&value);
    }
    out->authors = take_item(&value);
    if (!out->authors)
        return X4_OK;
    path = arena_str(m->arena, slice_make(out->authors, strcspn(out->authors, "\n")));
    return path ? spell_path(m, path, &out->reverse_path) : X4_ENOMEM;
}

/* Is the address one of these lines? Quotes are ignored, because the mapping writes them only where
 * they are needed, and the mail may have had others. */
static int has_author(const char *lines, struct slice address, bool *found)
{
    struct buf wanted, line;
    int error;

    buf_init(&wanted, LIMIT_ENVELOPE);
    buf_init(&line, LIMIT_ENVELOPE);
    put_bare(&wanted, address, true);
    for (const char *end; !*found && lines && (end = strchr(lines, '\n')); lines = end + 1) {
        line.len = 0;
        put_bare(&line, slice_make(lines, (size_t)(end - lines)), true);
        *found = !wanted.error && !line.error && slice_eq(buf_view(&line), buf_view(&wanted));
    }
    error = wanted.error ? wanted.error : line.error;
    buf_free(&wanted);
    buf_free(&line);
    return error;
}

/* The MTA checks only the envelope's originator, so a partner can name one of our users in the
 * heading. Sets *is_claim for such a name. */
static int check_claim(const struct mixer *m, const struct mts_envelope *envelope,
                       const struct or_name *name, bool *is_claim)
{
    bool is_own_author = false, is_own_originator = false;
    int error = address_check_own(m->settings->map, &name->address, &is_own_author);

    if (!error && is_own_author)
        error =
            address_check_own(m->settings->map, &envelope->originator.address, &is_own_originator);
    *is_claim = is_own_author && !is_own_originator;
    return error;
}

int mixer_check_author(const struct mixer *m, const struct mts_envelope *envelope,
                       const struct or_name *name, bool *genuine)
{
    struct mixer_sent_mail sent;
    struct address_result author;
    int error = mixer_address_to_internet(m, &name->address, ADDRESS_ORIGINATOR, &author);
    bool is_claim = author.rule == ADDRESS_BY_DDA;

    if (!error && !is_claim)
        error = check_claim(m, envelope, name, &is_claim);
    *genuine = !error && (!is_claim || m->is_export);
    if (!error && !*genuine)
        error = address_check_trusted(m->settings->map, &envelope->originator.address, genuine);
    if (error || *genuine)
        return error;
    error = mixer_find_mail(m, &envelope->identifier, &envelope->originator, &sent);
    return error ? error : has_author(sent.authors, author.internet, genuine);
}

int mixer_find_request(const struct mixer *m, const char *message_id,
                       const struct or_name *originator, struct mixer_sent_request *out)
{
    struct slice name, value = SLICE_NONE;
    int error = x400_name(m, slice_str(message_id), originator, &name);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_SUBJECT, name, &value);
    *out = (struct mixer_sent_request){slice_count(value, '\0') ? (const char *)value.p : NULL};
    take_item(&value);
    return error ? error : spell_path(m, take_item(&value), &out->reverse_path);
}

/* ---- to the Internet ------------------------------------------------------------------------- */

int mixer_has_envelope(const struct mixer *m, const struct mts_apdu *apdu, bool *is_stored)
{
    char name[ENVELOPE_DIGEST + 1];
    struct slice stored = SLICE_NONE;
    int error = address_digest(apdu->raw, ENVELOPE_DIGEST, name);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_ENVELOPE, slice_str(name), &stored);
    *is_stored = slice_present(stored);
    return error;
}

int mixer_note_envelope(const struct mixer *m, const struct mts_apdu *apdu, const char **envelope)
{
    char *name = arena_alloc(m->arena, ENVELOPE_DIGEST + 1);

    if (!name || address_digest(apdu->raw, ENVELOPE_DIGEST, name))
        return X4_ENOMEM;
    *envelope = name;
    return mixer_put_row(m, MIXER_ROW_ENVELOPE, slice_str(name), apdu->raw);
}

/* Writes the row that leads from names[at] to its recipients in the P1 envelope. names has two
 * entries for each recipient of the transaction, from its address and its ORCPT. If a name occurs
 * several times, the first occurrence writes one row for all. */
static int note_recipient(const struct mixer *m, const char *envelope,
                          const struct mixer_transaction *t, const struct slice *names, size_t at)
{
    struct buf value;

    for (size_t i = 0; i < at; i++) {
        if (slice_eq(names[i], names[at]))
            return X4_OK;
    }
    buf_init(&value, LIMIT_ENVELOPE);
    put_item(&value, envelope);
    for (size_t i = at; i < 2 * t->envelope->recipient_count; i++) {
        if (slice_eq(names[i], names[at]))
            put_number(&value, t->covers[i / 2]);
    }
    return remember(m, MIXER_ROW_RECIPIENT, names[at], &value);
}

/* Stores the O/R name that the reverse path stands for now, because aliases and mappings may change
 * before the notices come. */
static int note_sender(const struct mixer *m, const struct mixer_transaction *t)
{
    const struct smtp_envelope *e = t->envelope;
    struct address_result back;
    struct slice name, path;
    struct buf value;
    int error = mixer_address_to_x400(m, e->reverse_path, ADDRESS_RECIPIENT, &back);

    /* Without a postmaster, any name will do that lets a DSN in. */
    if (!error && back.refusal && t->is_from_postmaster)
        back = (struct address_result){.x400.address = *address_map_null_sender(m->settings->map)};
    if (error || back.refusal || back.rule == ADDRESS_BY_NULL_SENDER)
        return error;
    if (internet_name(m, slice_str(e->envid), e->reverse_path, NULL, &name) ||
        internet_name(m, SLICE_NONE, e->reverse_path, NULL, &path))
        return X4_ENOMEM;
    buf_init(&value, LIMIT_ENVELOPE);
    value.error = ber_encode(&ber_type_or_name, &back.x400, &value, NULL);
    error = remember(m, MIXER_ROW_SENDER, name, &value);
    return error ? error : mixer_put_row(m, MIXER_ROW_PATH, path, slice_str(e->envid));
}

int mixer_note_transaction(const struct mixer *m, const char *envelope,
                           const struct mixer_transaction *t)
{
    const struct smtp_envelope *e = t->envelope;
    struct slice *names = arena_array(m->arena, 2 * e->recipient_count, sizeof(*names)), name;
    int error;

    if (!names || internet_name(m, slice_str(t->message_id), e->reverse_path, NULL, &name))
        return X4_ENOMEM;
    error = mixer_put_row(m, MIXER_ROW_ENVID, name, slice_str(e->envid));
    if (!error)
        error = note_sender(m, t);
    for (size_t i = 0; i < 2 * e->recipient_count && !error; i++) {
        const struct smtp_recipient *r = &e->recipients[i / 2];

        error = internet_name(m, slice_str(e->envid), e->reverse_path,
                              i % 2 && r->orcpt ? without_type(r->orcpt) : r->address, &names[i]);
    }
    for (size_t i = 0; i < 2 * e->recipient_count && !error; i++)
        error = note_recipient(m, envelope, t, names, i);
    return error;
}

int mixer_find_envid(const struct mixer *m, struct slice message_id, const char *reverse_path,
                     struct slice *envid)
{
    struct slice name;
    const int error = internet_name(m, message_id, reverse_path, NULL, &name);

    return error ? error : mixer_get_row(m, MIXER_ROW_ENVID, name, envid);
}

int mixer_find_sender(const struct mixer *m, struct slice envid, const char *reverse_path,
                      const struct or_name **out)
{
    struct or_name *sender = arena_alloc(m->arena, sizeof(*sender));
    struct slice name, value;
    int error = sender ? internet_name(m, envid, reverse_path, NULL, &name) : X4_ENOMEM;

    *out = NULL;
    if (!error)
        error = mixer_get_row(m, MIXER_ROW_SENDER, name, &value);
    if (error || !slice_present(value))
        return error;
    error = ber_decode(&ber_type_or_name, value, m->arena, sender, NULL, NULL);
    sender->raw = SLICE_NONE;
    *out = error ? NULL : sender;
    return error == X4_ENOMEM ? error : X4_OK;
}

int mixer_awaits_notices(const struct mixer *m, const char *recipient, bool *awaits)
{
    struct slice name, value = SLICE_NONE;
    int error = internet_name(m, SLICE_NONE, recipient, NULL, &name);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_PATH, name, &value);
    *awaits = slice_present(value);
    return error;
}

int mixer_find_recipient(const struct mixer *m, struct slice envid, const char *reverse_path,
                         const char *recipient, struct mixer_sent_recipient *out)
{
    struct slice name, value;
    int error = internet_name(m, envid, reverse_path, without_type(recipient), &name);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_RECIPIENT, name, &value);
    if (error)
        return error;
    out->envelope = take_item(&value);
    out->place_count = out->envelope ? slice_count(value, '\0') : 0;
    out->places = arena_array(m->arena, out->place_count, sizeof(*out->places));
    if (!out->places)
        return X4_ENOMEM;
    for (size_t i = 0; i < out->place_count; i++)
        out->places[i] = take_number(&value);
    return X4_OK;
}

int mixer_find_envelope(const struct mixer *m, const char *envelope, const struct mts_apdu **out)
{
    struct mts_apdu *apdu = arena_alloc(m->arena, sizeof(*apdu));
    struct slice stored;
    int error =
        apdu ? mixer_get_row(m, MIXER_ROW_ENVELOPE, slice_str(envelope), &stored) : X4_ENOMEM;

    if (error)
        return error;
    error = mts_apdu_decode(stored, m->arena, apdu, NULL);
    *out = !error && mts_apdu_kind(apdu) == MTS_MESSAGE ? apdu : NULL;
    return error == X4_ENOMEM ? error : X4_OK;
}

static struct slice result_name(const struct mixer *m, const char *envelope, size_t place)
{
    return slice_str(arena_printf(m->arena, "%s %zu", envelope, place));
}

int mixer_note_final_result(const struct mixer *m, const char *envelope, size_t place,
                            const struct mixer_mail *dsn)
{
    const struct slice name = result_name(m, envelope, place);

    if (!slice_present(name))
        return X4_ENOMEM;
    return mixer_put_row(m, MIXER_ROW_REPORTED, name, slice_make(dsn->digest, MIXER_DIGEST));
}

int mixer_has_final_result(const struct mixer *m, const char *envelope, size_t place,
                           const struct mixer_mail *dsn, bool *has_result)
{
    const struct slice name = result_name(m, envelope, place);
    struct slice first = SLICE_NONE;
    const int error =
        slice_present(name) ? mixer_get_row(m, MIXER_ROW_REPORTED, name, &first) : X4_ENOMEM;

    *has_result = slice_present(first) && !slice_eq(first, slice_make(dsn->digest, MIXER_DIGEST));
    return error;
}
