/* SPDX-License-Identifier: Apache-2.0 */
/* Extracts the identifier and the subject from a content, so that tracking can search for them
 * later.
 *
 * This code runs for every relayed message, so it only skips over the members of the heading,
 * copies a few of them unchanged, and allocates no memory. Only X.435 contents are decoded. */
#include "ipm/open/excerpt.h"

#include "base/limits.h"
#include "ipm/open/ats.h"
#include "ipm/open/edi_scan.h"
#include "ipm/open/interchange.h"
#include "ipm/open/skim.h"

enum {
    FIELD_MAX = 1150, /* octets; an extended subject has up to 1,024 of text */
    TAG_IDENTIFIER = 11,
    TAG_SUBJECT = 8,
    TAG_EXTENSIONS = 15,
};

static bool is_kept(struct slice field)
{
    return field.len > 0 && field.len <= FIELD_MAX;
}

static size_t append(uint8_t *to, size_t len, struct slice octets)
{
    if (is_kept(octets))
        memcpy(to + len, octets.p, octets.len);
    return is_kept(octets) ? len + octets.len : len;
}

/* Appends a body whose only text is a header of the basic service, which has 23 octets. */
static size_t append_ats(uint8_t *to, size_t len, const struct ats *ats)
{
    len = append(to, len, SLICE_LIT("\x30\x1d\xa0\x1b\x31\x00\x16\x17\x01PRI: "));
    len = append(to, len, slice_str(ats_priorities[ats->priority].indicator));
    len = append(to, len, SLICE_LIT("\r\nFT: "));
    len = append(to, len, slice_str(ats->filing_time));
    return append(to, len, SLICE_LIT("\r\n\x02"));
}

/* A security label must never be dropped silently, so one that is too long to store is replaced by
 * a deliberately unreadable label. */
static size_t append_label(uint8_t *to, size_t len, struct slice extensions, struct slice type)
{
    const struct slice unreadable = SLICE_LIT("\x30\x08\x06\x04\x56\x01\x05\x04\x05\x00");
    const struct slice label = skim_extension(extensions, type, &(struct ber_tlv){.tag = 0});

    return append(to, len, label.len > FIELD_MAX ? unreadable : label);
}

void ipm_excerpt_labels(struct slice excerpt, struct mts_marking *marking)
{
    struct ber_tlv member = {.tag = 0};
    struct ber_tlv extension, type;

    if (!skim_enter(&excerpt, BER_CONTEXT(0)) || !skim_enter(&excerpt, BER_T_SET))
        return;
    while (skim_next(&excerpt, &member)) {
        if (member.tag != BER_CONTEXT(TAG_EXTENSIONS))
            continue;
        while (skim_next(&member.value, &extension) && skim_next(&extension.value, &type)) {
            const struct ipm_extension label = {.type = type.value, .value = extension.value};

            ipm_add_heading_labels(&label, marking, NULL);
        }
    }
}

bool ipm_excerpt_skim(struct slice excerpt, struct ipm_excerpt_fields *out)
{
    enum { SUBJECT_MAX = 128 };
    struct ber_tlv member, inner;

    *out = (struct ipm_excerpt_fields){.subject = SLICE_NONE};
    if (!skim_enter(&excerpt, BER_CONTEXT(0)) || !skim_enter(&excerpt, BER_T_SET))
        return false;
    while (skim_next(&excerpt, &member)) {
        if (member.tag == BER_CONTEXT(TAG_EXTENSIONS) &&
            skim_extension(member.value, ipm_oid_extended_subject, &inner).len)
            return false;
        if (member.tag == BER_APPLICATION(TAG_IDENTIFIER))
            out->identifier = member.raw;
        if (member.tag == BER_PRIVATE(0))
            out->references = member.value;
        if (member.tag != BER_CONTEXT(TAG_SUBJECT))
            continue;
        if (!member.constructed || !skim_next(&member.value, &inner) || inner.constructed)
            return false;
        out->subject = inner.value;
    }
    return out->subject.len <= SUBJECT_MAX && slice_is_visible(out->subject);
}

/* ---- EDI ------------------------------------------------------------------------------------- */

/* The EDI control references are stored in the excerpt's heading, under a private tag. */
#define REFERENCES_OPENING "\xc0\x82"
#define COMMA              ", "
#define AND_MORE           ", ..."

struct references {
    uint8_t list[FIELD_MAX];
    size_t len;
};

enum { SHORT_MAX = 127, REFERENCES_FULL = FIELD_MAX - EDI_VALUE_SIZE - sizeof(COMMA AND_MORE) };

static size_t append_short(uint8_t *to, size_t len, uint8_t identifier, struct slice value)
{
    value = slice_sub(value, 0, SHORT_MAX);
    to[len++] = identifier;
    to[len++] = (uint8_t)value.len;
    return append(to, len, value);
}

struct slice ipm_excerpt_next_reference(struct slice *list)
{
    const uint8_t *end = slice_find(*list, SLICE_LIT(COMMA));
    const struct slice first = slice_sub(*list, 0, end ? (size_t)(end - list->p) : list->len);

    *list = slice_from(*list, first.len + strlen(COMMA));
    return first;
}

static void add_reference(struct references *r, struct slice reference)
{
    for (struct slice rest = {r->list, r->len}; rest.len;) {
        if (slice_eq(ipm_excerpt_next_reference(&rest), reference))
            return;
    }
    if (r->len)
        r->len = append(r->list, r->len, SLICE_LIT(COMMA));
    r->len = append(r->list, r->len, reference);
    if (r->len >= REFERENCES_FULL)
        r->len = append(r->list, r->len, SLICE_LIT(AND_MORE));
}

static bool is_header_tag(const uint8_t *p)
{
    return !memcmp(p, "UNA", 3) || !memcmp(p, "UNB", 3) || !memcmp(p, "UIB", 3) ||
           !memcmp(p, "ISA", 3) || !memcmp(p, "STX", 3);
}

/* Search for interchange headers by tag, because parsing every segment would slow down relaying. */
static void find_headers(struct references *r, struct slice octets)
{
    for (size_t at = 0; at + 3 < octets.len && r->len < REFERENCES_FULL; at++) {
        if (is_header_tag(octets.p + at)) {
            struct edi_scan scan = {.offset = 0};
            const char *reference = scan.first.field[EDI_REFERENCE];

            while (!*reference && scan.offset < IPM_EXCERPT_HEADER && at < octets.len) {
                if (!edi_scan_feed(&scan, slice_sub(octets, at, 1)))
                    break;
                at++;
            }
            if (*reference)
                add_reference(r, slice_str(reference));
        }
    }
}

/* Appends the known control references, plus those of any interchange headers found in octets. */
static size_t append_references(uint8_t *to, size_t len, struct slice known, struct slice octets)
{
    struct references r;

    r.len = append(r.list, 0, known);
    find_headers(&r, octets);
    if (!r.len)
        return len;
    len = append(to, len, SLICE_LIT(REFERENCES_OPENING));
    to[len++] = (uint8_t)(r.len >> 8);
    to[len++] = (uint8_t)r.len;
    return append(to, len, slice_make(r.list, r.len));
}

static bool is_interchange(struct slice string)
{
    const struct ipm_source source = ipm_source_of(&string);
    struct ipm_interchange_head head;

    return !ipm_interchange_head(&source, &head) && head.is_one;
}

/* Finds the first interchange in any kind of body part, by stepping from one string to the next.
 * Nearly all other strings are ruled out by their length or their first octet. */
static struct slice skip_to_interchange(struct slice body)
{
    enum { STEPS = 200, HEADER_MIN = 24, END_OF_CONTENTS = 2 };
    struct ber_header h;

    for (int n = 0; n < STEPS && body.len > HEADER_MIN; n++) {
        if (!body.p[0])
            h = (struct ber_header){.header_len = END_OF_CONTENTS};
        else if (ber_header(body, &h))
            break;
        body = slice_from(body, h.header_len);
        if (h.constructed)
            continue;
        if (h.len >= HEADER_MIN && body.len) {
            const bool may_be_interchange = strchr("UIS\x1b\xef\r\n ", *body.p) != NULL;

            if (may_be_interchange && is_interchange(slice_sub(body, 0, (size_t)h.len)))
                return body;
        }
        body = slice_from(body, (size_t)h.len);
    }
    return SLICE_NONE;
}

struct slice ipm_excerpt_references(struct slice excerpt)
{
    struct ber_tlv tlv;

    if (ber_next(&excerpt, &tlv) != X4_OK)
        return SLICE_NONE;
    if (ber_find(tlv.value, BER_T_SET, &tlv) != X4_OK)
        return SLICE_NONE;
    if (ber_find(tlv.value, BER_PRIVATE(0), &tlv) != X4_OK)
        return SLICE_NONE;
    return tlv.value;
}

/* The excerpt of an X.435 content uses the X.420 format, like every other excerpt. */
static size_t excerpt_of_edi(struct slice content, uint8_t *to)
{
    struct ipm_opened m;
    struct arena arena;
    size_t len = 0;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (ipm_open_beginning(content, &arena, &m) == X4_OK && m.edi) {
        const struct ipm_identifier *id = m.ipn ? &m.ipn->subject_ipm : &m.heading->this_ipm;
        const char *stated = edim_fact(m.edi, "reference");

        len = append(to, 0, SLICE_LIT("\xa0\x80\x31\x80\x6b\x80"));
        len = append_short(to, len, BER_T_PRINTABLE, id->user_relative_identifier);
        if (m.subject) {
            len = append(to, len, SLICE_LIT("\0\0\xa8\x80"));
            len = append_short(to, len, BER_T_TELETEX, slice_str(m.subject));
        }
        len = append(to, len, SLICE_LIT("\0\0"));
        len = append_references(to, len, slice_str(stated), skip_to_interchange(content));
        len = append(to, len, SLICE_LIT("\0\0\0\0"));
    }
    arena_free(&arena);
    return len;
}

/* ---- the excerpt ----------------------------------------------------------------------------- */

size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX])
{
    const struct slice content = beginning;
    struct slice body;
    struct slice references = SLICE_NONE; /* present only if the input is itself an excerpt */
    struct slice identifier = SLICE_NONE;
    struct slice subject = SLICE_NONE;
    struct slice extensions = SLICE_NONE;
    const struct ats ats = ats_peek(beginning);
    const bool is_message = skim_enter(&beginning, BER_CONTEXT(0));
    struct ber_tlv member, value;
    size_t len;

    if (!skim_enter(&beginning, is_message ? BER_T_SET : BER_CONTEXT(1)))
        return excerpt_of_edi(content, to);
    for (int n = 0; n < SKIM_MEMBERS && skim_next(&beginning, &member); n++) {
        if (member.tag == BER_APPLICATION(TAG_IDENTIFIER))
            identifier = member.raw;
        else if (is_message && member.tag == BER_CONTEXT(TAG_SUBJECT))
            subject = member.raw;
        else if (is_message && member.tag == BER_CONTEXT(TAG_EXTENSIONS))
            extensions = member.value;
        else if (member.tag == BER_PRIVATE(0))
            references = member.value;
    }
    if (!is_kept(identifier) && !is_kept(subject) && !extensions.len)
        return is_message ? 0 : excerpt_of_edi(content, to);
    /* Use indefinite lengths to avoid computing them. this-IPM is mandatory in a heading, so an
     * empty identifier is written if the original has none. */
    len = append(to, 0, SLICE_LIT("\xa0\x80\x31\x80"));
    len = append(to, len, is_kept(identifier) ? identifier : SLICE_LIT("\x6b\x02\x13\x00"));
    len = append(to, len, subject);
    body = slice_from(content, is_message ? (size_t)(beginning.p - content.p) : content.len);
    if (!references.len)
        body = skip_to_interchange(body);
    len = append_references(to, len, references, body);
    if (extensions.len) {
        len = append(to, len, SLICE_LIT("\xaf\x80"));
        len = append(to, len, skim_extension(extensions, ipm_oid_extended_subject, &value));
        len = append_label(to, len, extensions, ipm_oid_security_label);
        len = append_label(to, len, extensions, ipm_oid_military_labels);
        len = append(to, len, SLICE_LIT("\0\0"));
    }
    len = append(to, len, SLICE_LIT("\0\0"));
    if (ats.priority)
        len = append_ats(to, len, &ats);
    else if (ats.is_malformed_distress)
        len = append_ats(to, len, &(struct ats){ATS_SS, "------"});
    return append(to, len, SLICE_LIT("\0\0"));
}

size_t ipm_excerpt_of_identifier(struct slice local, uint8_t to[IPM_EXCERPT_MAX])
{
    enum { LOCAL_MAX = 64 }; /* ub-local-ipm-identifier; the BER length fits in one octet */
    size_t len;

    if (local.len > LOCAL_MAX)
        return 0;
    len = append(to, 0, SLICE_LIT("\xa0\x80\x31\x80\x6b\x80"));
    len = append_short(to, len, BER_T_PRINTABLE, local);
    return append(to, len, SLICE_LIT("\0\0\0\0\0\0"));
}
