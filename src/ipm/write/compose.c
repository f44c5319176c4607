/* SPDX-License-Identifier: Apache-2.0 */
/* Writing messages and notifications. */
#include "ipm/write/compose.h"

#include "base/error.h"
#include "ipm/convert/part_frame.h"
#include "ipm/open/part.h"
#include "text/ascii_text.h"

enum {
    OWN_EXTENSIONS = 8, /* extended-subject, and those of struct ipm_extensions and struct ats */
    DEPTH_MAX = 32,     /* of forwarded messages */
    SUPPLEMENTARY_MAX = 256,
    COMMENT_MAX = 256,
    LANGUAGE_MAX = 5,
};

/* ---- heading -------------------------------------------------------------------------------- */

static struct ber_list descriptors(struct composer *c, const struct ipm_people *people)
{
    struct ipm_or_descriptor *items;

    if (people->count == 0)
        return (struct ber_list){NULL, 0};
    items = composer_alloc(c, people->count, sizeof(*items));
    for (size_t i = 0; items && i < people->count; i++)
        items[i] = composer_descriptor(c, &people->items[i]);
    return (struct ber_list){items, items ? people->count : 0};
}

static struct ber_bits request_bits(struct composer *c, unsigned requests)
{
    uint8_t *octet;

    if (requests == 0)
        return (struct ber_bits){SLICE_NONE, 0};
    octet = composer_alloc(c, 1, 1);
    if (!octet)
        return (struct ber_bits){SLICE_NONE, 0};
    for (unsigned bit = 0; bit < 3; bit++)
        if (requests >> bit & 1)
            *octet |= (uint8_t)(0x80 >> bit);
    return (struct ber_bits){slice_make(octet, 1), 5};
}

static struct ber_list recipients(struct composer *c, const struct ipm_people *people)
{
    struct ipm_recipient_specifier *items;

    if (people->count == 0)
        return (struct ber_list){NULL, 0};
    items = composer_alloc(c, people->count, sizeof(*items));
    for (size_t i = 0; items && i < people->count; i++) {
        items[i].recipient = composer_descriptor(c, &people->items[i]);
        items[i].notification_requests = request_bits(c, people->items[i].requests);
        items[i].reply_requested = people->items[i].reply_requested;
    }
    return (struct ber_list){items, items ? people->count : 0};
}

static struct ber_list identifiers(struct composer *c, const struct ipm_ids *ids)
{
    struct ipm_identifier *items;

    if (ids->count == 0)
        return (struct ber_list){NULL, 0};
    items = composer_alloc(c, ids->count, sizeof(*items));
    for (size_t i = 0; items && i < ids->count; i++)
        items[i] = composer_id(c, &ids->items[i]);
    return (struct ber_list){items, items ? ids->count : 0};
}

static void add_extension(struct ipm_heading *h, struct ipm_extension extension)
{
    struct ipm_extension *items = h->extensions.items;

    if (items)
        items[h->extensions.count++] = extension;
}

void compose_extension(struct composer *c, struct ipm_heading *h, struct slice type,
                       const void *value)
{
    const struct slice tlv = composer_encode(c, ipm_extension_find(type)->type, value);

    add_extension(h, (struct ipm_extension){.type = type, .value = tlv});
}

void compose_wide_extension(struct composer *c, struct ipm_heading *h, struct slice type,
                            struct slice utf8)
{
    struct or_universal_string wide = {.raw = SLICE_NONE};
    struct buf characters;

    buf_init(&characters, IPM_EXTENDED_SUBJECT_MAX * 4);
    wide.encoding.which =
        charset_utf8_to_wide(utf8, IPM_EXTENDED_SUBJECT_MAX, &characters) == 2 ? 1 : 2;
    wide.encoding.value = composer_keep(c, &characters);
    compose_extension(c, h, type, &wide);
}

/* Absent: the subject is not the quoted one after a prefix, or that is too long. */
static struct slice repeat_subject(struct composer *c, struct slice subject, struct slice quoted)
{
    const struct slice text = ipm_text(quoted, CHARSET_T61, &c->arena);
    struct slice prefix;
    struct buf octets;

    if (!text.len || text.len > subject.len)
        return SLICE_NONE;
    prefix = slice_sub(subject, 0, subject.len - text.len);
    if (!slice_eq(slice_from(subject, prefix.len), text) || !text_is_ascii(prefix) ||
        prefix.len + quoted.len > IPM_SUBJECT_MAX)
        return SLICE_NONE;
    buf_init(&octets, IPM_SUBJECT_MAX);
    buf_slice(&octets, prefix);
    buf_slice(&octets, quoted);
    return composer_keep(c, &octets);
}

static void set_subject(struct composer *c, const struct ipm_message *m, struct ipm_heading *h)
{
    const char *subject = m->subject;
    bool lost = false;

    if (!subject)
        return;
    if (!utf8_valid(slice_str(subject)))
        composer_fail(c, X4_EINVAL);
    h->subject = repeat_subject(c, slice_str(subject), m->quoted_subject);
    if (slice_present(h->subject))
        return;
    h->subject = composer_text(c, slice_str(subject), CHARSET_T61, IPM_SUBJECT_MAX, &lost);
    if (lost)
        compose_wide_extension(c, h, ipm_oid_extended_subject, slice_str(subject));
}

static void add_languages(struct composer *c, const struct ipm_strings *languages,
                          struct ipm_heading *h)
{
    struct slice *codes = composer_alloc(c, languages->count, sizeof(*codes));

    for (size_t i = 0; codes && i < languages->count; i++) {
        codes[i] = composer_printable(c, languages->items[i], LANGUAGE_MAX);
        if (codes[i].len != 2 && codes[i].len != LANGUAGE_MAX)
            composer_fail(c, X4_EINVAL);
    }
    compose_extension(c, h, ipm_oid_languages, &(struct ber_list){codes, languages->count});
}

static void add_extensions(struct composer *c, const struct ipm_extensions *x,
                           struct ipm_heading *h)
{
    if (x->languages.count)
        add_languages(c, &x->languages, h);
    if (x->incomplete_copy) /* its value is the default, NULL */
        add_extension(h, (struct ipm_extension){.type = ipm_oid_incomplete_copy});
    if (x->auto_submitted)
        compose_extension(c, h, ipm_oid_auto_submitted,
                          &(int64_t){x->auto_submitted - IPM_AUTO_NO});
    if (x->fields.count)
        add_extension(h, composer_fields(c, &x->fields));
    for (size_t i = 0; i < x->other_count; i++)
        add_extension(h, x->others[i]);
}

static void set_heading(struct composer *c, const struct ipm_message *m, struct ipm_heading *h)
{
    h->extensions.items =
        composer_alloc(c, OWN_EXTENSIONS + m->extensions.other_count, sizeof(struct ipm_extension));
    h->this_ipm = composer_id(c, &m->this_ipm);
    h->originator = composer_descriptor_opt(c, m->originator);
    h->authorizing_users = descriptors(c, &m->authorizing);
    h->primary_recipients = recipients(c, &m->to);
    h->copy_recipients = recipients(c, &m->cc);
    h->blind_copy_recipients = recipients(c, &m->bcc);
    if (composer_has_id(&m->in_reply_to)) {
        h->replied_to_ipm = composer_alloc(c, 1, sizeof(*h->replied_to_ipm));
        if (h->replied_to_ipm)
            *h->replied_to_ipm = composer_id(c, &m->in_reply_to);
    }
    h->obsoleted_ipms = identifiers(c, &m->obsoletes);
    h->related_ipms = identifiers(c, &m->related);
    set_subject(c, m, h);
    h->expiry_time = composer_utctime(c, m->expiry_time);
    h->reply_time = composer_utctime(c, m->reply_time);
    h->reply_recipients = descriptors(c, &m->reply_to);
    h->importance = m->importance;
    h->sensitivity =
        (struct ber_optint){m->sensitivity != IPM_SENSITIVITY_NONE, (int64_t)m->sensitivity};
    h->auto_forwarded = m->auto_forwarded;
    add_extensions(c, &m->extensions, h);
    if (m->ats)
        compose_ats_heading(c, m->ats, h);
    if (h->extensions.count)
        c->needs_p22 = true;
    else
        h->extensions.items = NULL;
}

/* ---- message -------------------------------------------------------------------------------- */

/* What X.420 demands of numbers; texts and times are checked where they are written. */
static int check_message(const struct ipm_message *m)
{
    if (!composer_has_id(&m->this_ipm))
        return X4_EMISSING;
    if (m->importance < IPM_IMPORTANCE_LOW || m->importance > IPM_IMPORTANCE_HIGH)
        return X4_EINVAL;
    if (m->sensitivity < IPM_SENSITIVITY_NONE ||
        m->sensitivity > IPM_SENSITIVITY_COMPANY_CONFIDENTIAL)
        return X4_EINVAL;
    return m->extensions.auto_submitted > IPM_AUTO_REPLIED ? X4_EINVAL : X4_OK;
}

void compose_ipm(struct composer *c, const struct ipm_message *message, uint32_t tag)
{
    struct ipm_heading heading = {.raw = SLICE_NONE};
    struct ipm_frame frame = {.out = &c->out};

    composer_fail(c, c->depth > DEPTH_MAX ? X4_ELIMIT : check_message(message));
    set_heading(c, message, &heading);
    if (c->error)
        return;
    ipm_frame_open(&frame, tag, true);
    ipm_frame_value(&frame, &ipm_type_heading, &heading);
    ipm_frame_open(&frame, BER_T_SEQUENCE, true);
    c->depth++;
    for (size_t i = compose_ats_header(c, message); i < message->part_count && !c->error; i++)
        compose_part(c, &message->parts[i]);
    c->depth--;
    composer_fail(c, ipm_frame_close(&frame));
}

/* Sets up *c, which the caller frees. */
static int write_content(struct composer *c, const struct ipm_message *message, struct arena *arena,
                         struct ipm_written *out)
{
    *out = (struct ipm_written){.replaced = 0};
    composer_init(c);
    c->written = out;
    ipm_pieces_init(&c->out, &(struct ipm_source){.len = 0}, arena);
    compose_ipm(c, message, BER_CONTEXT(0));
    out->content_type = c->needs_p22 || c->has_names_of_1988 ? IPM_CONTENT_P22 : IPM_CONTENT_P2;
    return c->error ? c->error : ipm_pieces_source(&c->out, &out->content);
}

int ipm_write(const struct ipm_message *message, struct arena *arena, struct ipm_written *out)
{
    struct composer c;
    const int error = write_content(&c, message, arena, out);

    composer_free(&c);
    return error;
}

int ipm_compose(const struct ipm_message *message, struct buf *out)
{
    struct ipm_written written;
    struct composer c;
    int error = write_content(&c, message, &c.arena, &written);

    if (!error)
        error = ipm_source_append(&written.content, out);
    composer_free(&c);
    return error;
}

int ipm_content_type(const struct ipm_message *message)
{
    struct ipm_written written;
    struct composer c;
    const bool p22 = write_content(&c, message, &c.arena, &written) || c.needs_p22;

    composer_free(&c);
    return p22 ? IPM_CONTENT_P22 : IPM_CONTENT_P2;
}

/* ---- notification --------------------------------------------------------------------------- */

static void set_non_receipt(struct composer *c, const struct ipm_notification *n,
                            struct ipm_non_receipt *out)
{
    out->reason = n->non_receipt_reason;
    out->discard_reason = (struct ber_optint){n->discard_reason >= 0, n->discard_reason};
    out->auto_forward_comment = composer_printable(c, n->auto_forward_comment, COMMENT_MAX);
    if (slice_present(n->returned_ipm)) {
        out->returned_ipm = composer_alloc(c, 1, sizeof(*out->returned_ipm));
        if (out->returned_ipm)
            out->returned_ipm->raw =
                composer_inner(c, n->returned_ipm, BER_T_SEQUENCE, BER_CONTEXT(0));
    }
}

static void set_receipt(struct composer *c, const struct ipm_notification *n,
                        struct ipm_receipt *out)
{
    out->receipt_time = composer_utctime(c, n->receipt_time);
    out->acknowledgment_mode = n->automatic;
    if (n->supplementary && *n->supplementary)
        out->suppl_receipt_info = composer_printable(c, n->supplementary, SUPPLEMENTARY_MAX);
}

static int check_notification(const struct ipm_notification *n)
{
    if (!composer_has_id(&n->subject_ipm))
        return X4_EMISSING;
    if (n->kind == IPM_NOTIFY_RECEIPT)
        return n->receipt_time ? X4_OK : X4_EMISSING;
    if (n->kind != IPM_NOTIFY_NON_RECEIPT)
        return X4_EINVAL;
    if (n->non_receipt_reason < 0 || n->non_receipt_reason > 1 || n->discard_reason > 3)
        return X4_EINVAL;
    return X4_OK;
}

int ipm_compose_notification(const struct ipm_notification *notification, struct buf *out)
{
    struct ipm_information_object object = {.which = 2};
    struct ipm_ipn *ipn = &object.ipn;
    const size_t before = out->len;
    struct mts_eits converted;
    struct composer c;
    int error = check_notification(notification);

    if (error)
        return error;
    composer_init(&c);
    ipn->subject_ipm = composer_id(&c, &notification->subject_ipm);
    ipn->originator = composer_descriptor_opt(&c, notification->originator);
    ipn->intended_recipient = composer_descriptor_opt(&c, notification->intended);
    if (notification->converted) {
        converted = *notification->converted;
        ipn->conversion_eits = &converted;
    }
    ipn->choice.which = (int)notification->kind;
    if (notification->kind == IPM_NOTIFY_RECEIPT)
        set_receipt(&c, notification, &ipn->choice.receipt);
    else
        set_non_receipt(&c, notification, &ipn->choice.non_receipt);
    error = c.error ? c.error : ber_encode(&ipm_type_information_object, &object, out, NULL);
    if (error)
        out->len = before;
    composer_free(&c);
    return error;
}
