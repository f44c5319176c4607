/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a conversion, and the functions by which its driver (convert.c) reaches the
 * converters of the several kinds of body part. It also declares how they ask what the peer
 * accepts, and note the resulting information types. Private to ipm/. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/convert/part_frame.h"
#include "ipm/open/part.h"
#include "ipm/open/part_members.h"
#include "text/decoder.h"

/* A message whose body is being walked. */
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
    unsigned adapted;                  /* refused body parts that were converted so far */
    struct ipm_recoding *text;         /* in progress, or NULL */
    struct spelling_census *census;    /* counts the characters of that text */
    struct ipm_repacking *interchange; /* in progress, or NULL */
};

static inline int ipm_cannot(struct ipm_converted *result, enum ipm_obstacle obstacle)
{
    result->obstacle = obstacle;
    return X4_EUNSUPP;
}

/* ---- information_types.c --------------------------------------------------------------------- */

enum { IPM_TEXT_FORMS = CHARSET_COUNT + 1 };

bool ipm_may_make(const struct ipm_target *target, enum ipm_form form);
bool ipm_takes_set(const struct ipm_target *target, int64_t registration);
/* Tells whether we can convert text from this set. A set that we can read but not write, such as an
 * Asian one, is converted only for peers that take UTF-8. */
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
/* These do for an EDI interchange and c->interchange what the two above do for a text. text has the
 * octets of the body part, and decoder is a new decoder for them. X4_ENOTFOUND means that the text
 * is no interchange. */
int ipm_interchange_begin(struct ipm_conversion *c, const struct ipm_located *x,
                          const struct ipm_source *text, const struct text_decoder *decoder);
int ipm_interchange_step(struct ipm_conversion *c);
int ipm_file_to_bilateral(struct ipm_conversion *c, const struct ipm_located *x);
int ipm_bilateral_to_file(struct ipm_conversion *c, const struct ipm_located *x);
int ipm_extended_to_1984(struct ipm_conversion *c, const struct ipm_located *x);
/* Appends a text of the RFC 822 header fields that a heading carried. */
void ipm_fields_to_1984(struct ipm_conversion *c, struct slice fields);
/* Appends a text with the words of c->unwritten, if there are any. */
void ipm_put_marking(struct ipm_conversion *c);
/* Returns the tag of the basic body part of this type, or the tag of extended body parts if the
 * type has no basic form. */
uint32_t ipm_basic_tag(enum ipm_extended type);

/* ---- earlier_spelling.c ---------------------------------------------------------------------- */

/* Decodes a general text to UTF-8 as release 0.2 did. part is the TLV of the body part. Any error
 * but X4_ENOMEM means that it is unreadable. */
int ipm_first_edition_text(struct slice part, struct arena *arena, struct slice *out);
/* Decodes a file's pathname, given as its GraphicStrings, to UTF-8 as release 0.2 did. */
int ipm_first_edition_path(const struct ber_list *names, struct arena *arena, struct slice *out);
