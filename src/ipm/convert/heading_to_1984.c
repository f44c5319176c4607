/* SPDX-License-Identifier: Apache-2.0 */
/* Edits the heading of a message, a notification, or the envelope of a forwarded message for a
 * system of X.400 (1984). What was added in 1988 is left out or turned into text, and addresses get
 * their 1984 form. Members without a rule are copied octet for octet (ber/edit.h). */
#include "ipm/convert/to_1984.h"

#include "base/limits.h"
#include "ber/edit.h"
#include "ipm/open/open.h"
#include "ipm/open/part.h"
#include "oraddr/to_1984.h"
#include "text/spelling.h"
#include "text/transfer.h"

enum {
    FREE_FORM_MAX = 64, /* ub-free-form-name */
    WORD_OCTETS = 39, /* of an encoded word, so that it fits into a line of 76 behind "Subject: " */
    NAMES_MAX = 32,   /* relative names of a directory name that are shown */
};

static int edit_each(void *ctx, const struct ber_tlv *list, ber_edit edit, struct buf *out)
{
    return list->constructed ? ber_edit_each(ctx, list, edit, BER_KEEP_EMPTY, out) : X4_ESYNTAX;
}

static int drop(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;

    (void)out;
    if (tlv->value.len)
        e->lost = true;
    return X4_OK;
}

/* ---- names ----------------------------------------------------------------------------------- */

/* Gives an optional O/R name its 1984 form, or leaves it out if it has none. */
static int edit_name(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;
    struct or_name name;
    int error = or_name_decode(tlv, e->arena, &name);
    const bool readable = error == X4_OK;

    if (readable)
        error = or_name_to_1984(&name, e->arena);
    if (error == X4_ENOMEM)
        return error;
    if (readable && error)
        return drop(e, tlv, out);
    /* A name that we cannot decode, or that needs no change, is copied. */
    if (!readable || slice_present(name.raw))
        buf_slice(out, tlv->raw);
    else
        ber_encode_tagged(&ber_type_or_name, tlv->tag, &name, out, NULL);
    return out->error;
}

/* The value of a relative distinguished name, as T.61. */
static struct slice relative_name(struct ipm_edit *e, const struct ber_tlv *set)
{
    struct slice in = set->value, text;
    struct ber_tlv pair, value;
    struct buf b;

    if (ber_next(&in, &pair) || ber_next(&pair.value, &value) || ber_next(&pair.value, &value) ||
        ber_string_value(&value, e->arena, &text))
        return SLICE_NONE;
    if (value.tag != BER_T_UTF8)
        return value.tag == BER_T_PRINTABLE || value.tag == BER_T_IA5 || value.tag == BER_T_TELETEX
                   ? text
                   : SLICE_NONE;
    buf_init(&b, FREE_FORM_MAX + 1);
    charset_from_utf8(text, CHARSET_T61, FREE_FORM_MAX, &b);
    return arena_keep(e->arena, &b);
}

/* Appends a directory name as text, such as " (Ann Miller, Sales, GB)", as far as the free-form
 * name has room (RFC 1615 4.4). */
static void put_directory_name(struct ipm_edit *e, struct slice name, struct buf *out)
{
    struct slice part[NAMES_MAX];
    struct ber_tlv sequence, set;
    size_t count = 0, put = 0;

    if (ber_single(name, &sequence))
        return;
    while (sequence.value.len && count < NAMES_MAX && ber_next(&sequence.value, &set) == X4_OK)
        part[count++] = relative_name(e, &set);
    while (count-- > 0) { /* the last is the person's own name, and is shown first */
        if (!part[count].len || out->len + part[count].len + 3 > FREE_FORM_MAX)
            continue;
        buf_text(out, put++ ? ", " : out->len ? " (" : "(");
        buf_slice(out, part[count]);
    }
    if (put)
        buf_u8(out, ')');
}

/* Appends the free-form-name, followed by the directory name as text, since 1984 has no directory
 * names. */
static int put_free_form(struct ipm_edit *e, const struct ber_tlv *descriptor, struct slice name,
                         struct buf *out)
{
    struct slice text = SLICE_NONE;
    struct ber_tlv tlv;
    struct buf b;
    int error = X4_OK;

    if (ber_find(descriptor->value, BER_CONTEXT(0), &tlv) == X4_OK)
        error = ber_string_value(&tlv, e->arena, &text);
    if (error)
        return error;
    buf_init(&b, LIMIT_ENVELOPE);
    if (text.len)
        buf_slice(&b, text);
    put_directory_name(e, name, &b);
    if (b.len)
        ber_put_tlv(out, BER_CONTEXT(0), false, buf_view(&b));
    error = b.error ? b.error : out->error;
    buf_free(&b);
    return error;
}

static const struct ber_edit_rule descriptor_rules[] = {{BER_APPLICATION(0), edit_name},
                                                        {.tag = BER_TAG_NONE}};
static const struct ber_edit_rule named_descriptor_rules[] = {
    {BER_APPLICATION(0), edit_name}, {BER_CONTEXT(0), drop}, {.tag = BER_TAG_NONE}};

static int edit_descriptor(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;
    const bool lost = e->lost;
    struct ber_tlv formal;
    struct or_name name;
    struct buf members;
    int error = tlv->constructed ? X4_OK : X4_ESYNTAX;

    if (error)
        return error;
    if (ber_find(tlv->value, BER_APPLICATION(0), &formal) ||
        or_name_decode(&formal, e->arena, &name) || !slice_present(name.directory_name))
        return ber_edit_within(e, tlv, descriptor_rules, out);
    buf_init(&members, LIMIT_ENVELOPE);
    error = ber_edit_members(e, tlv->value, named_descriptor_rules, &members);
    /* The free-form name that was dropped here is no loss, because it is written again below. */
    e->lost = lost;
    if (!error)
        error = put_free_form(e, tlv, name.directory_name, &members);
    if (!error)
        ber_put_tlv(out, tlv->tag, true, buf_view(&members));
    buf_free(&members);
    return error ? error : out->error;
}

static int edit_descriptors(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return edit_each(ctx, tlv, edit_descriptor, out);
}

static int edit_recipient(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_CONTEXT(0), edit_descriptor}, {BER_CONTEXT(3), drop}, {.tag = BER_TAG_NONE}};

    return ber_edit_within(ctx, tlv, rules, out);
}

static int edit_recipients(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return edit_each(ctx, tlv, edit_recipient, out);
}

static int edit_identifier(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return ber_edit_within(ctx, tlv, descriptor_rules, out);
}

static int edit_identifiers(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return edit_each(ctx, tlv, edit_identifier, out);
}

/* ---- heading --------------------------------------------------------------------------------- */

/* Appends the Internet header fields of the extension id-rfc-822-field-list (RFC 2156 appendix D),
 * a SEQUENCE OF IA5String, to e->fields. Returns false if they cannot be preserved. */
static bool take_fields(struct ipm_edit *e, struct slice list)
{
    struct ber_tlv tlv, field;
    struct slice text;

    if (!e->fields || ber_single(list, &tlv) || tlv.tag != BER_T_SEQUENCE)
        return false;
    while (tlv.value.len) {
        if (ber_next(&tlv.value, &field) || ber_string_value(&field, e->arena, &text))
            return false;
        buf_slice(e->fields, text);
        buf_text(e->fields, "\r\n");
    }
    return true;
}

static void put_encoded_words(struct slice utf8, struct buf *out)
{
    while (utf8.len) {
        uint8_t digits[WORD_OCTETS / 3 * 4];
        size_t len = utf8.len < WORD_OCTETS ? utf8.len : WORD_OCTETS;

        while (len > 1 && len < utf8.len && (utf8.p[len] & 0xc0) == 0x80)
            len--;
        buf_text(out, " =?UTF-8?B?");
        buf_append(out, digits, base64_write(slice_sub(utf8, 0, len), digits));
        buf_text(out, "?=\r\n");
        utf8 = slice_from(utf8, len);
    }
}

static bool has_subject(struct slice fields)
{
    const struct slice name = SLICE_LIT("Subject:");

    for (size_t i = 0; i < fields.len; i++) {
        if ((i == 0 || fields.p[i - 1] == '\n') &&
            slice_eq_nocase(slice_sub(fields, i, name.len), name))
            return true;
    }
    return false;
}

/* If the ordinary subject cannot hold all characters of the extended subject, the latter is passed
 * on as an Internet header field, as is done with a subject that is too long for a heading. A mail
 * gateway restores the subject from that field. */
static void take_subject(struct ipm_edit *e, struct slice value)
{
    struct slice utf8 = SLICE_NONE;
    struct buf spelt;

    if (!e->fields || has_subject(buf_view(e->fields)))
        return;
    /* If the subject is malformed, utf8 stays empty and no field is written below. */
    if (ipm_extended_subject(value, e->arena, &utf8) == X4_ENOMEM)
        buf_fail(e->fields, X4_ENOMEM);
    buf_init(&spelt, IPM_SUBJECT_MAX);
    if (spelling_write(utf8, CHARSET_T61, IPM_SUBJECT_MAX, &spelt).lost) {
        buf_text(e->fields, "Comments: The heading lacks characters of the subject. This field has "
                            "all:\r\nSubject:");
        put_encoded_words(utf8, e->fields);
    }
    buf_free(&spelt);
}

static int drop_extensions(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;
    struct slice in = tlv->value;
    struct slice subject = SLICE_NONE;

    (void)out;
    while (in.len) {
        struct ipm_extension extension;
        struct ber_tlv item, type;
        bool has_value;
        int error = ber_next(&in, &item);

        if (error)
            return error;
        has_value = !ber_decode(&ipm_type_extension, item.raw, e->arena, &extension, NULL, NULL) &&
                    slice_present(extension.value);
        /* Record security labels even if they are malformed. */
        if (ber_next(&item.value, &type) == X4_OK) {
            const struct ipm_extension label = {.type = type.value, .value = item.value};

            ipm_add_heading_labels(&label, e->dropped, NULL);
            ipm_add_heading_labels(&label, e->all_dropped, NULL);
        }
        if (has_value && slice_eq(extension.type, ipm_oid_extended_subject))
            subject = extension.value;
        if (!has_value || !slice_eq(extension.type, ipm_oid_field_list) ||
            !take_fields(e, extension.value))
            e->lost = true;
    }
    if (slice_present(subject))
        take_subject(e, subject);
    return X4_OK;
}

static int edit_tlv(struct ipm_edit *e, struct slice in, const struct ber_edit_rule *rules,
                    struct buf *out)
{
    struct ber_tlv tlv;
    int error = ber_single(in, &tlv);

    return error ? error : ber_edit_within(e, &tlv, rules, out);
}

int ipm_heading_to_1984(struct ipm_edit *e, struct slice heading, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_APPLICATION(11), edit_identifier}, /* this-IPM */
        {BER_CONTEXT(0), edit_descriptor},      /* originator */
        {BER_CONTEXT(1), edit_descriptors},     /* authorizing-users */
        {BER_CONTEXT(2), edit_recipients},      /* primary, copy, blind copy */
        {BER_CONTEXT(3), edit_recipients},
        {BER_CONTEXT(4), edit_recipients},
        {BER_CONTEXT(5), edit_identifier},  /* replied-to-IPM */
        {BER_CONTEXT(6), edit_identifiers}, /* obsoleted, related */
        {BER_CONTEXT(7), edit_identifiers},
        {BER_CONTEXT(11), edit_descriptors}, /* reply-recipients */
        {BER_CONTEXT(15), drop_extensions},
        {.tag = BER_TAG_NONE},
    };

    return edit_tlv(e, heading, rules, out);
}

/* ---- forwarded messages ---------------------------------------------------------------------- */

static int edit_names(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    return edit_each(ctx, tlv, edit_name, out);
}

/* Writes the built-in content type, which has the tag [0], under the tag that ContentType has in
 * 1984. */
static int edit_content_type(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    int64_t type;
    int error = ber_integer_value(tlv->value, &type);

    (void)ctx;
    if (!error)
        ber_put_integer(out, BER_APPLICATION(6), type == IPM_CONTENT_P22 ? IPM_CONTENT_P2 : type);
    return error ? error : out->error;
}

/* Drops the member for extended types, which 1984 lacks. is_expressible() has made sure that it is
 * empty. */
static int edit_information_types(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;
    static const struct ber_edit_rule rules[] = {{BER_CONTEXT(4), drop}, {.tag = BER_TAG_NONE}};

    return ber_edit_within(e, tlv, rules, out);
}

/* A delivery envelope has a 1984 form only if its mandatory names have one and its content type is
 * a number. Otherwise the whole envelope is left out. */
static bool is_expressible(struct ipm_edit *e, const struct ipm_delivery_fields *f)
{
    struct or_name originator = f->originator, recipient = f->this_recipient;

    return f->content_type.which == 1 && !or_name_to_1984(&originator, e->arena) &&
           !or_name_to_1984(&recipient, e->arena) &&
           !(f->original_eits && f->original_eits->extended.count) &&
           !(f->converted_eits && f->converted_eits->extended.count);
}

static int edit_delivery_envelope(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    struct ipm_edit *e = ctx;
    static const struct ber_edit_rule rules[] = {
        {BER_CONTEXT(0), edit_content_type},
        {BER_APPLICATION(0), edit_name}, /* originator */
        {BER_CONTEXT(3), edit_names},    /* other recipients */
        {BER_CONTEXT(4), edit_name},     /* this recipient, originally intended */
        {BER_CONTEXT(5), edit_name},
        {BER_CONTEXT(1), edit_information_types}, /* original, converted */
        {BER_CONTEXT(6), edit_information_types},
        {BER_CONTEXT(8), drop}, /* content identifier, extensions */
        {BER_CONTEXT(9), drop},
        {.tag = BER_TAG_NONE},
    };
    struct ipm_delivery_fields fields;
    const int error = ber_decode_member(&ipm_type_delivery_fields, tlv, e->arena, &fields);

    if (error == X4_ENOMEM)
        return error;
    return !error && is_expressible(e, &fields) ? ber_edit_within(e, tlv, rules, out)
                                                : drop(e, tlv, out);
}

int ipm_forwarding_to_1984(struct ipm_edit *e, struct slice parameters, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {{BER_CONTEXT(1), edit_delivery_envelope},
                                                 {.tag = BER_TAG_NONE}};

    if (ipm_add_forwarding_labels(parameters, e->dropped) ||
        ipm_add_forwarding_labels(parameters, e->all_dropped))
        return X4_ENOMEM;
    return edit_tlv(e, parameters, rules, out);
}

/* ---- notifications --------------------------------------------------------------------------- */

static int no_1984_form(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    (void)ctx;
    (void)tlv;
    (void)out;
    return X4_EUNSUPP;
}

/* The returned message is left out, because it is in the form of 1988 and its sender has it
 * anyway. */
static int edit_non_receipt(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_CONTEXT(3), drop}, {BER_CONTEXT(4), drop}, {.tag = BER_TAG_NONE}};

    return ber_edit_within(ctx, tlv, rules, out);
}

static int edit_receipt(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {{BER_CONTEXT(3), drop}, {.tag = BER_TAG_NONE}};

    return ber_edit_within(ctx, tlv, rules, out);
}

static int edit_choice(void *ctx, const struct ber_tlv *tlv, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {{BER_CONTEXT(0), edit_non_receipt},
                                                 {BER_CONTEXT(1), edit_receipt},
                                                 {BER_CONTEXT(2), no_1984_form},
                                                 {.tag = BER_TAG_NONE}};

    return ber_edit_within(ctx, tlv, rules, out);
}

int ipm_notification_to_1984(struct ipm_edit *e, struct slice notification, struct buf *out)
{
    static const struct ber_edit_rule rules[] = {
        {BER_APPLICATION(11), edit_identifier}, /* subject-ipm */
        {BER_CONTEXT(0), edit_choice},
        {BER_CONTEXT(1), edit_descriptor}, /* ipn-originator, ipm-intended-recipient */
        {BER_CONTEXT(2), edit_descriptor},
        {BER_CONTEXT(3), drop}, /* notification-extensions */
        {.tag = BER_TAG_NONE},
    };

    return edit_tlv(e, notification, rules, out);
}
