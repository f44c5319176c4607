/* SPDX-License-Identifier: Apache-2.0 */
/* Maps Message-IDs to IPM identifiers and back, and remembers those that do not fit the other side,
 * so that replies and receipts find their message. It also derives the identifiers that the gateway
 * makes itself. Within this file, Message-IDs are without their < >.
 *
 *     born on the Internet   left@right     becomes  left(a)right
 *                            else                    x4h.DIGEST, and a row with the Message-ID
 *     born in X.400          local, user             local*USER@MHS, and a row with the TLV
 *                            else                    x4i.DIGEST@gateway, and the same row
 *
 * An identifier from X.400 need not be unique: its user is optional, and programs restart their
 * counters. The Message-ID then gets a tag after the "@", which is derived from the envelope. */
#include "internet/mixer/identifier.h"

#include "base/limits.h"
#include "internet/mime/entity.h"
#include "internet/mixer/address/address.h"
#include "internet/mixer/address/message_id.h"
#include "internet/mixer/rows.h"
#include "oraddr/charset.h"

enum {
    ENVID_MAX = 100,   /* RFC 3461 5.4 */
    THREAD_MAX = 2048, /* octets of the newest references, which are kept with the first */
};

static int spell_x400_born(const struct mixer *m, const struct ipm_identifier *id,
                           struct slice *out)
{
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    text.error =
        message_id_spell(id->user_relative_identifier, id->user, m->settings->domain, &text);
    return mixer_keep(m, &text, out);
}

/* Encodes an identifier under its own tag, whatever field it stood in. */
static int encode(const struct mixer *m, const struct ipm_identifier *id, struct slice *out)
{
    struct ber_tlv tlv;
    struct buf octets;

    buf_init(&octets, LIMIT_ENVELOPE);
    if (ber_single(id->raw, &tlv) == X4_OK)
        ber_put_tlv(&octets, ipm_type_identifier.tag, true, tlv.value);
    else
        buf_fail(&octets, ber_encode(&ipm_type_identifier, id, &octets, NULL));
    return mixer_keep(m, &octets, out);
}

/* Stores a value unless the row has one, so that no later message can change what an identifier
 * means. An existing value is written again, which keeps it from expiring while its thread goes
 * on. */
static int remember_first(const struct mixer *m, enum mixer_row kind, struct slice name,
                          struct slice value)
{
    struct slice first;
    const int error = mixer_get_row(m, kind, name, &first);

    if (error)
        return error;
    return mixer_put_row(m, kind, name, slice_present(first) ? first : value);
}

/* ---- to X.400 -------------------------------------------------------------------------------- */

/* Parses a Message-ID of the form local*USER@MHS (RFC 2156 4.7.3.3). Any error but X4_ENOMEM means
 * that it has another form. */
static int read_x400_born(const struct mixer *m, struct slice id, struct ipm_identifier *out)
{
    struct slice user;
    int error;

    *out = (struct ipm_identifier){.user = NULL};
    if (!message_id_split(id, &out->user_relative_identifier, &user))
        return X4_ESYNTAX;
    if (user.len == 0)
        return X4_OK;
    out->user = arena_alloc(m->arena, sizeof(*out->user));
    if (!out->user)
        return X4_ENOMEM;
    error = or_name_parse(user, m->arena, out->user, NULL);
    return !error && or_address_bounds(&out->user->address, NULL) ? X4_EBOUNDS : error;
}

/* Converts a Message-ID that stands for an X.400 identifier; for any other, *tlv stays absent. If
 * another gateway has spelt it differently than we would, that spelling is stored, because replies
 * must bring it back to that gateway. */
static int x400_born_to_x400(const struct mixer *m, struct slice id, struct slice *tlv)
{
    struct ipm_identifier read;
    struct slice ours;
    int error = read_x400_born(m, id, &read);

    if (error)
        return error == X4_ENOMEM ? error : X4_OK;
    error = spell_x400_born(m, &read, &ours);
    if (!error && !slice_eq(ours, id)) {
        error = mixer_get_row(m, MIXER_ROW_IPM_ID, ours, tlv);
        if (error || slice_present(*tlv))
            return error;
        if (!message_id_is_tagged(id))
            error = remember_first(m, MIXER_ROW_MESSAGE_ID, ours, id);
    }
    return error ? error : encode(m, &read, tlv);
}

static int internet_born_to_x400(const struct mixer *m, struct slice id, struct ipm_id *out)
{
    struct slice local;
    int error = message_id_to_local(id, m->arena, &local);

    if (!error && message_id_is_hashed(local) && message_id_is_writable(id))
        error = mixer_put_row(m, MIXER_ROW_MESSAGE_ID, local, id);
    if (error)
        return error;
    *out = (struct ipm_id){.local = arena_str(m->arena, local)};
    return out->local ? X4_OK : X4_ENOMEM;
}

int mixer_id_to_x400(const struct mixer *m, struct slice id, struct ipm_id *out)
{
    struct ipm_identifier known;
    struct slice tlv;
    int error;

    id = message_id_without_brackets(id);
    error = mixer_get_row(m, MIXER_ROW_IPM_ID, id, &tlv);
    if (!error && !slice_present(tlv))
        error = x400_born_to_x400(m, id, &tlv);
    if (error)
        return error;
    error = ber_decode(&ipm_type_identifier, tlv, m->arena, &known, NULL, NULL);
    if (error)
        return error == X4_ENOMEM ? error : internet_born_to_x400(m, id, out);
    *out = (struct ipm_id){.or_name = known.user ? known.user->raw : SLICE_NONE,
                           .local = arena_str(m->arena, known.user_relative_identifier),
                           .tlv = tlv};
    return out->local ? X4_OK : X4_ENOMEM;
}

/* ---- to the Internet ------------------------------------------------------------------------- */

static int remember_tlv(const struct mixer *m, const struct ipm_identifier *id, struct slice text)
{
    struct slice tlv;
    const int error = encode(m, id, &tlv);

    if (error)
        return error == X4_ENOMEM ? error : X4_OK;
    return tlv.len > LIMIT_MIXER_IDENTIFIER ? X4_OK
                                            : remember_first(m, MIXER_ROW_IPM_ID, text, tlv);
}

/* Restores the Message-ID of a message that began on the Internet. For any other identifier, *out
 * stays absent. */
static int internet_born_to_internet(const struct mixer *m, const struct ipm_identifier *id,
                                     struct slice *out)
{
    const struct slice local = id->user_relative_identifier;
    struct slice text, again;
    int error;

    if (message_id_is_hashed(local))
        return mixer_get_row(m, MIXER_ROW_MESSAGE_ID, local, out);
    error = or_printable_to_ascii(local, m->arena, &text);
    if (error || !message_id_is_from_internet(text))
        return error;
    error = or_ascii_escape(text, m->arena, &again);
    if (error || (!slice_eq(again, local) && memchr(text.p, '(', text.len)))
        return error; /* brackets that are no escape */
    *out = text;
    return slice_eq(again, local) && local.len <= MESSAGE_ID_LOCAL_MAX ? X4_OK
                                                                       : remember_tlv(m, id, text);
}

static int x400_born_to_internet(const struct mixer *m, const struct ipm_identifier *id,
                                 struct slice *out)
{
    struct slice ours;
    int error = spell_x400_born(m, id, &ours);

    if (!error)
        error = mixer_get_row(m, MIXER_ROW_MESSAGE_ID, ours, out);
    if (error)
        return error;
    if (!message_id_is_writable(*out))
        *out = ours;
    return remember_tlv(m, id, *out);
}

/* Gives the Message-ID without a tag. */
static int plain_id(const struct mixer *m, const struct ipm_identifier *id, struct slice *out,
                    bool *is_x400_born)
{
    int error;

    *out = SLICE_NONE;
    error = id->user ? X4_OK : internet_born_to_internet(m, id, out);
    *is_x400_born = !message_id_is_writable(*out);
    return !error && *is_x400_born ? x400_born_to_internet(m, id, out) : error;
}

static int add_brackets(const struct mixer *m, struct slice id, const char **out)
{
    *out = arena_printf(m->arena, "<%.*s>", SLICE_ARG(id));
    return *out ? X4_OK : X4_ENOMEM;
}

int mixer_id_to_internet(const struct mixer *m, const struct ipm_identifier *id, const char **out)
{
    struct slice plain, tagged = SLICE_NONE;
    bool is_x400_born;
    int error = plain_id(m, id, &plain, &is_x400_born);

    if (!error && is_x400_born)
        error = mixer_get_row(m, MIXER_ROW_TAGGED_ID, plain, &tagged);
    return error ? error : add_brackets(m, message_id_is_writable(tagged) ? tagged : plain, out);
}

/* ---- unique Message-IDs ---------------------------------------------------------------------- */

static int digest_content(const struct ipm_source *content, char out[MESSAGE_ID_LONG_DIGEST + 1])
{
    uint8_t block[MESSAGE_ID_LONG_DIGEST + LIMIT_CHUNK];
    int error = X4_OK;

    memset(out, 0, MESSAGE_ID_LONG_DIGEST + 1);
    for (uint64_t at = 0; at < content->len && !error; at += LIMIT_CHUNK) {
        const size_t len = content->len - at < LIMIT_CHUNK ? content->len - at : LIMIT_CHUNK;

        memcpy(block, out, MESSAGE_ID_LONG_DIGEST); /* the digest of the blocks so far */
        error = ipm_source_read(content, at, block + MESSAGE_ID_LONG_DIGEST, len);
        if (!error)
            error = address_digest(slice_make(block, MESSAGE_ID_LONG_DIGEST + len),
                                   MESSAGE_ID_LONG_DIGEST, out);
    }
    return error;
}

/* An identifier with a user is meant to be unique, so it keeps the Message-ID that any gateway
 * would give it, unless another content has had it first. A message that has been on the Internet
 * has changed on its way, and so cannot be compared. */
static int check_ambiguous(const struct mixer *m, const struct mixer_identified *message,
                           struct slice plain, bool *is_ambiguous)
{
    char digest[MESSAGE_ID_LONG_DIGEST + 1];
    struct slice first;
    int error;

    *is_ambiguous = !message->id->user;
    if (*is_ambiguous || message->was_internet_mail || !m->memory)
        return X4_OK;
    error = digest_content(message->content, digest);
    if (!error)
        error = mixer_get_row(m, MIXER_ROW_FIRST_USE, plain, &first);
    if (error)
        return error;
    *is_ambiguous = slice_present(first) && !slice_eq(first, slice_str(digest));
    return mixer_put_row(m, MIXER_ROW_FIRST_USE, plain, *is_ambiguous ? first : slice_str(digest));
}

static int tag_id(const struct mixer *m, const struct mts_envelope *envelope, struct slice plain,
                  struct slice *out)
{
    struct buf seed, text;
    int error;

    buf_init(&seed, LIMIT_ENVELOPE_ARENA);
    buf_init(&text, LIMIT_ENVELOPE);
    mts_identifier_print(&envelope->identifier, &seed);
    if (or_address_key(&envelope->originator.address, &seed) == X4_ENOMEM)
        buf_fail(&seed, X4_ENOMEM);
    error = seed.error ? seed.error : message_id_add_tag(plain, buf_view(&seed), &text);
    if (!error && !message_id_is_writable(buf_view(&text))) { /* It has become too long. */
        buf_reset(&text);
        error = message_id_add_tag(SLICE_LIT("x4t@MHS"), buf_view(&seed), &text);
    }
    buf_free(&seed);
    buf_fail(&text, error);
    return mixer_keep(m, &text, out);
}

int mixer_own_id_to_internet(const struct mixer *m, const struct mixer_identified *message,
                             const char **out)
{
    struct slice plain, tagged, known;
    bool is_x400_born, is_ambiguous = false;
    int error = plain_id(m, message->id, &plain, &is_x400_born);

    /* The IPM identifier does not hold the tag with which a mail may have arrived. */
    if (!error && is_x400_born && message_id_is_writable(message->arrived_as))
        return add_brackets(m, message->arrived_as, out);
    if (!error && is_x400_born)
        error = check_ambiguous(m, message, plain, &is_ambiguous);
    if (error || !is_ambiguous)
        return error ? error : add_brackets(m, plain, out);
    error = tag_id(m, message->envelope, plain, &tagged);
    if (!error)
        error = mixer_get_row(m, MIXER_ROW_IPM_ID, tagged, &known);
    if (error)
        return error;
    /* The first attempt was made without a tag, by a release before 0.8.0. */
    if (message->is_retry && !slice_present(known))
        return add_brackets(m, plain, out);
    error = remember_tlv(m, message->id, tagged);
    if (!error)
        error = mixer_put_row(m, MIXER_ROW_TAGGED_ID, plain, tagged);
    return error ? error : add_brackets(m, tagged, out);
}

int mixer_note_tag(const struct mixer *m, struct slice id)
{
    struct ipm_identifier read;
    struct slice plain, first_use;
    int error;

    id = message_id_without_brackets(id);
    if (!message_id_is_tagged(id))
        return X4_OK;
    error = read_x400_born(m, id, &read);
    if (error)
        return error == X4_ENOMEM ? error : X4_OK;
    error = x400_born_to_internet(m, &read, &plain);
    if (!error)
        error = mixer_get_row(m, MIXER_ROW_FIRST_USE, plain, &first_use);
    /* An outsider must not take over the thread of a message that was sent from here. */
    if (error || slice_present(first_use))
        return error;
    return mixer_put_row(m, MIXER_ROW_TAGGED_ID, plain, id);
}

/* ---- threads --------------------------------------------------------------------------------- */

int mixer_note_thread(const struct mixer *m, struct slice id, struct slice references)
{
    struct buf kept;
    int error;

    buf_init(&kept, LIMIT_MIXER_IDENTIFIER);
    for (struct slice each; slice_present(each = mime_next_id(&references));) {
        if (message_id_is_writable(each) && (!kept.len || references.len < THREAD_MAX))
            buf_printf(&kept, " <%.*s>", SLICE_ARG(each));
    }
    error = kept.error;
    if (!error && kept.len)
        error =
            remember_first(m, MIXER_ROW_THREAD, message_id_without_brackets(id), buf_view(&kept));
    buf_free(&kept);
    return error;
}

int mixer_find_thread(const struct mixer *m, struct slice id, struct slice *references)
{
    return mixer_get_row(m, MIXER_ROW_THREAD, message_id_without_brackets(id), references);
}

/* ---- made here ------------------------------------------------------------------------------- */

static int make_digest(struct slice seed, unsigned number, char out[MESSAGE_ID_SHORT_DIGEST + 1])
{
    char both[4 + MESSAGE_ID_LONG_DIGEST + 1] = {(char)(number >> 24), (char)(number >> 16),
                                                 (char)(number >> 8), (char)number};
    const int error = address_digest(seed, MESSAGE_ID_LONG_DIGEST, both + 4);

    return error ? error
                 : address_digest(slice_make(both, sizeof(both)), MESSAGE_ID_SHORT_DIGEST, out);
}

int mixer_derive_message_id(const struct mixer *m, struct slice seed, unsigned number,
                            const char **out)
{
    char digest[MESSAGE_ID_SHORT_DIGEST + 1];
    const int error = make_digest(seed, number, digest);

    *out = error ? NULL : arena_printf(m->arena, "<%s@%s>", digest, m->settings->domain);
    return *out ? X4_OK : X4_ENOMEM;
}

int mixer_derive_mts_id(const struct mixer *m, struct slice seed, unsigned number,
                        struct mts_identifier *out)
{
    char *digest = arena_alloc(m->arena, MESSAGE_ID_SHORT_DIGEST + 1);

    *out = (struct mts_identifier){.gdi = m->settings->own.gdi,
                                   .local = slice_make(digest, MESSAGE_ID_SHORT_DIGEST)};
    return digest ? make_digest(seed, number, digest) : X4_ENOMEM;
}

static bool fits_envid(struct slice text)
{
    size_t len = 0;

    for (size_t i = 0; i < text.len; i++)
        len += strchr(" +=", text.p[i]) ? 3 : 1; /* as xtext */
    return len <= ENVID_MAX && message_id_is_writable(text);
}

int mixer_envelope_id(const struct mixer *m, const struct mts_identifier *id, const char **out)
{
    char digest[MESSAGE_ID_SHORT_DIGEST + 1] = "";
    struct slice chosen;
    struct buf text;
    int error = X4_OK;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_text(&text, "X400-MTS-Identifier: ");
    mts_identifier_print(id, &text);
    chosen = !text.error && fits_envid(buf_view(&text)) ? buf_view(&text) : id->local;
    if (!fits_envid(chosen)) {
        error = address_digest(id->local, MESSAGE_ID_SHORT_DIGEST, digest);
        chosen = slice_str(digest);
    }
    *out = error || text.error == X4_ENOMEM ? NULL : arena_str(m->arena, chosen);
    buf_free(&text);
    return *out ? X4_OK : X4_ENOMEM;
}
