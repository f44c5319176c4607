/* SPDX-License-Identifier: Apache-2.0 */
/* Steps through the first octets of a content, whose end may be missing, without decoding or
 * allocating. This is for what the MTA does with every message. Private to ipm/open. */
#pragma once

#include "base/error.h"
#include "ber/ber.h"

enum { SKIM_MEMBERS = 32 }; /* No more members of a heading are looked at; X.420 has 17. */

/* Moves *in into the constructed value at its front. Returns false if there is none with this tag.
 */
static inline bool skim_enter(struct slice *in, uint32_t tag)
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
static inline bool skim_next(struct slice *in, struct ber_tlv *member)
{
    return in->len > 0 && in->p[0] != 0 && ber_next(in, member) == X4_OK;
}

/* Finds an IPMSExtension with a value among the members of a set. Returns its whole TLV, which is
 * absent if there is none. */
static inline struct slice skim_extension(struct slice extensions, struct slice oid,
                                          struct ber_tlv *value)
{
    struct ber_tlv extension, type;

    for (int n = 0; n < SKIM_MEMBERS && skim_next(&extensions, &extension); n++) {
        if (skim_next(&extension.value, &type) && slice_eq(type.value, oid) &&
            skim_next(&extension.value, value))
            return extension.raw;
    }
    return SLICE_NONE;
}
