/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a content conversion, and the interface between the driver (convert.c) and the
 * converters for each kind of body part. Also declares helpers that query the peer's capabilities
 * and record the resulting information types. Private to ipm/. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/convert/part_frame.h"
#include "ipm/open/part.h"
#include "ipm/open/part_members.h"
#include "text/decoder.h"

/* One nesting level: a message whose body parts are being converted. */
struct ipm_level {
    struct ipm_element body, part;
    size_t opened_part, opened_ipm, opened_body;
    unsigned adapted_before;
    bool is_signed;
};

struct ipm_conversion {
    struct ipm_target target;
    struct ipm_elements elements;
    struct arena *arena;
    struct ipm_pieces *out;
    struct ipm_converted *result;
    struct ipm_level level[IPM_NESTING_MAX + 1];
    unsigned depth;
    struct mts_marking unwritten;      /* dropped labels whose text is still to be written */
    unsigned adapted;                  /* number of unsupported body parts converted so far */
    size_t opened_adapted;             /* marks where the output of the latest of them begins */
    bool was_converted;                /* result->converted before that part */
    struct ipm_recoding *text;         /* the text conversion in progress, or NULL */
    struct spelling_census *census;    /* character statistics for the current text */
    struct ipm_repacking *interchange; /* the EDI conversion in progress, or NULL */
};

static inline int ipm_cannot_convert(struct ipm_converted *result, enum ipm_obstacle obstacle)
{
    result->obstacle = obstacle;
    return X4_EUNSUPP;
}

/* ---- information_types.c --------------------------------------------------------------------- */

enum { IPM_TEXT_FORMS = CHARSET_COUNT + 1 };

bool ipm_may_make(const struct ipm_target *target, enum ipm_form form);
bool ipm_accepts_set(const struct ipm_target *target, int64_t registration);
/* Returns true if text in this character set can be converted. Sets that we can read but not write,
 * such as the Asian ones, are converted only for peers that accept UTF-8. */
bool ipm_converts_set(const struct ipm_target *target, int64_t registration);
/* Lists the kinds of text and character sets that the peer accepts, the most widely readable first,
 * and returns their number. */
size_t ipm_text_forms(const struct ipm_target *target, struct ipm_text_form out[IPM_TEXT_FORMS]);
void ipm_types_add_basic(struct ipm_types *types, uint32_t tag);
void ipm_types_add_set(struct ipm_types *types, int64_t registration);
void ipm_types_add_text(struct ipm_types *types, struct ipm_text_form form);

/* ---- text.c, interchange.c, attachment.c, to_1984.c ------------------------------------------ */

/* Begins to convert a text and sets c->text, which the last call of ipm_text_step() clears. sets
 * are the parameters of a general text. */
int ipm_text_begin(struct ipm_conversion *c, const struct ipm_located *x,
                   const struct ber_list *sets);
int ipm_text_step(struct ipm_conversion *c);
/* The equivalents of ipm_text_begin() and ipm_text_step() for an EDI interchange, using
 * c->interchange. text holds the octets of the body part, and decoder is a fresh decoder for them.
 * X4_ENOTFOUND means that the text is meant for people, and may be recoded. */
int ipm_interchange_begin(struct ipm_conversion *c, const struct ipm_located *x,
                          const struct ipm_source *text, const struct text_decoder *decoder);
int ipm_interchange_step(struct ipm_conversion *c);
int ipm_file_to_bilateral(struct ipm_conversion *c, const struct ipm_located *x);
int ipm_bilateral_to_file(struct ipm_conversion *c, const struct ipm_located *x);
int ipm_extended_to_1984(struct ipm_conversion *c, const struct ipm_located *x);
/* Appends a text body part as IA5 text, with MIME headers unless the text is ASCII. */
int ipm_wrap_text(struct ipm_conversion *c, const struct ipm_located *x);
/* Appends a text body part with the RFC 822 header fields that were carried in a heading. */
void ipm_fields_to_1984(struct ipm_conversion *c, struct slice fields);
/* Appends a text body part with the pending security marking (c->unwritten), if there is one. */
void ipm_put_marking(struct ipm_conversion *c);
/* Returns the tag of the basic body part of this type, or the tag of extended body parts if the
 * type has no basic form. */
uint32_t ipm_basic_tag(enum ipm_extended type);
