/* SPDX-License-Identifier: Apache-2.0 */
/* Cuts the identifier and the subject out of a content, so that tracking can find a message by them
 * later.
 *
 * This runs for every message that is relayed. So it only steps over the members of the heading,
 * copies three of them as they are, and allocates nothing. */
#include "ipm/open/excerpt.h"

#include "base/error.h"
#include "ber/ber.h"
#include "ipm/types/names.h"

enum {
    MEMBERS_MOST = 32, /* no more members are looked at; X.420 has 17 */
    FIELD_MAX = 1150,  /* octets; an extended subject has up to 1,024 of text */
    TAG_IDENTIFIER = 11,
    TAG_SUBJECT = 8,
    TAG_EXTENSIONS = 15,
};

/* Moves *in into the constructed value at its front, of which the end may be missing. Returns false
 * if there is none with this tag. */
static bool enter(struct slice *in, uint32_t tag)
{
    struct ber_header header;

    if (ber_header(*in, &header) || header.tag != tag || !header.constructed)
        return false;
    *in = slice_from(*in, header.header_len);
    if (!header.indefinite && header.len < in->len)
        in->len = (size_t)header.len;
    return true;
}

/* Takes the next member. Returns false at the end of the input or at the end-of-contents octets. */
static bool next_member(struct slice *in, struct ber_tlv *member)
{
    return in->len > 0 && in->p[0] != 0 && ber_next(in, member) == X4_OK;
}

static struct slice find_extended_subject(struct slice extensions)
{
    struct ber_tlv extension, type;

    for (int n = 0; n < MEMBERS_MOST && next_member(&extensions, &extension); n++) {
        if (ber_next(&extension.value, &type) == X4_OK &&
            slice_eq(type.value, ipm_oid_extended_subject))
            return extension.raw;
    }
    return SLICE_NONE;
}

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

size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX])
{
    struct slice identifier = SLICE_NONE, subject = SLICE_NONE, extended = SLICE_NONE;
    const bool is_message = enter(&beginning, BER_CONTEXT(0));
    struct ber_tlv member;
    size_t len;

    if (!enter(&beginning, is_message ? BER_T_SET : BER_CONTEXT(1)))
        return 0;
    for (int n = 0; n < MEMBERS_MOST && next_member(&beginning, &member); n++) {
        if (member.tag == BER_APPLICATION(TAG_IDENTIFIER))
            identifier = member.raw;
        else if (is_message && member.tag == BER_CONTEXT(TAG_SUBJECT))
            subject = member.raw;
        else if (is_message && member.tag == BER_CONTEXT(TAG_EXTENSIONS))
            extended = find_extended_subject(member.value);
    }
    if (!is_kept(identifier) && !is_kept(subject) && !is_kept(extended))
        return 0;
    /* We write indefinite lengths, so that none has to be computed. A heading must have a this-IPM,
     * so an empty one is written if there is none. */
    len = append(to, 0, SLICE_LIT("\xa0\x80\x31\x80"));
    len = append(to, len, is_kept(identifier) ? identifier : SLICE_LIT("\x6b\x02\x13\x00"));
    len = append(to, len, subject);
    if (is_kept(extended)) {
        len = append(to, len, SLICE_LIT("\xaf\x80"));
        len = append(to, len, extended);
        len = append(to, len, SLICE_LIT("\0\0"));
    }
    return append(to, len, SLICE_LIT("\0\0\0\0"));
}

size_t ipm_excerpt_of_identifier(struct slice local, uint8_t to[IPM_EXCERPT_MAX])
{
    enum { LOCAL_MAX = 64 }; /* ub-local-ipm-identifier, so its length takes one octet */
    size_t len;

    if (local.len > LOCAL_MAX)
        return 0;
    len = append(to, 0, SLICE_LIT("\xa0\x80\x31\x80\x6b\x80\x13"));
    to[len++] = (uint8_t)local.len;
    return append(to, append(to, len, local), SLICE_LIT("\0\0\0\0\0\0"));
}
