/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of p1_out share: an APDU's members are walked as TLVs; an edit appends what a
 * member becomes, everything else is copied as it came. Private to p1/. */
#pragma once

#include "base/limits.h"
#include "ber/edit.h"
#include "p1/p1_out.h"

struct p1_editor {
    const struct p1_relay *relay;
    enum mts_kind kind;
    struct arena arena; /* for decoding; one call of p1_out_prefix() */
    bool has_trace;     /* seen in the SET at hand */
    bool has_internal;
    bool has_extensions;
    size_t recipients_found; /* of relay->recipients */
    struct slice external;   /* to 1984: content type that has to become external; else absent */
};

/* The edits below are of the type ber_edit, and their ctx is a struct p1_editor. */

/* Writes the type of an extension as X.411 encodes it, also if it came with an explicit tag. */
int p1_put_standard_type(void *ctx, const struct ber_tlv *tlv, struct buf *out);
/* Is this ExtensionField the standard one with that number? */
bool p1_is_extension(const struct ber_tlv *field, int64_t number);
/* trace-information; extensions with internal-trace-information (p1_trace.c) */
int p1_edit_trace(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_edit_extensions(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_subject_trace(void *ctx, const struct ber_tlv *tlv, struct buf *out);
/* Adds required members that a SET lacks. tag: of its extensions member. */
int p1_add_missing(struct p1_editor *e, uint32_t tag, struct buf *out);

/* The SETs that have extensions. */
enum p1_set { P1_SET_ENVELOPE, P1_SET_REPORT_ENVELOPE, P1_SET_REPORT_CONTENT };
/* Brings the extensions among the members of a SET into the form that the relay asks for
 * (p1_extensions.c). */
int p1_fit_extensions(struct p1_editor *e, enum p1_set set, struct buf *members);

/* 1984 (p1_1984.c) */
int p1_1984_name(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_report_name(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_eits(void *ctx, const struct ber_tlv *tlv, struct buf *out);
/* The same for decoded ones; false: out of memory. */
bool p1_1984_plain_eits(struct mts_eits *eits, struct arena *arena);
int p1_1984_content_type(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_content_length(void *ctx, const struct ber_tlv *tlv, struct buf *out);
/* Appends what goes before a content of that length to make it an EXTERNAL of type oid. */
void p1_1984_put_external(struct slice oid, uint64_t content_len, struct buf *out);
int p1_1984_indicators(void *ctx, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_bilateral(struct p1_editor *e, const struct ber_tlv *tlv, struct buf *out);
int p1_1984_reported_recipients(void *ctx, const struct ber_tlv *tlv, struct buf *out);
