/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an interpersonal content into the form that a peer accepts: its kinds of text and
 * attachment, its character sets, and content type 2 (X.400 of 1984) instead of 22. Forwarded
 * messages are converted too. The encoded information types of the result are reported, and can be
 * predicted for a probe; such types can also be read, encoded and printed.
 *
 * The work is done in small steps, so that the event loop can do other things in between. The
 * result is a list of pieces (ipm/source/pieces.h), whose octets are computed from the original
 * whenever they are read. The same source and target always give the same octets, because a peer
 * recognises a repeated message by them. Begin with convert.c. */
#pragma once

#include "ipm/source/pieces.h"
#include "mts/common.h"
#include "mts/label.h"
#include "text/charset.h"

/* The kinds of body part that can be converted. The numbers are stored, so they cannot change. */
enum ipm_form {
    IPM_AS_IA5 = 1,
    IPM_AS_TELETEX = 2,
    IPM_AS_GENERAL_TEXT = 4,
    IPM_AS_FILE = 8,
    IPM_AS_BILATERAL = 16,
    IPM_AS_ANY = 31,
};

/* In a mask of character sets (1 << enum charset), this bit stands for every set other than ISO
 * 8859 and UTF-8. */
enum { IPM_OTHER_SETS = 1 << CHARSET_T61 };

/* Describes what a peer accepts. A zeroed target accepts everything. */
struct ipm_target {
    unsigned refused_forms; /* enum ipm_form */
    unsigned refused_sets;  /* of general text, 1 << enum charset */
    bool basic_only;        /* no extended body part may be made */
    bool to_1984;           /* existing extended parts are replaced too (to_1984.h) */
    /* Texts are decoded and given substitutes as in release 0.2, so that a message queued by that
     * release is sent again with the same octets. */
    bool first_edition;
    struct mts_marking dropped; /* the labels that the envelope loses, which become a text */
};

static inline bool ipm_refuses_any(const struct ipm_target *target)
{
    return target->refused_forms || target->refused_sets;
}

/* The encoded information types of a content, which tell an MTA what kinds of body part it has. */
enum { IPM_TYPES_SETS = 32 };
struct ipm_types {
    uint32_t built_in; /* 1 << enum mts_eit */
    bool file;
    uint16_t sets[IPM_TYPES_SETS]; /* ISO-IR numbers of the character sets of general text */
    unsigned set_count;
};

enum ipm_obstacle {
    IPM_NO_1984_FORM,
    IPM_NO_TEXT_TAKEN,
    IPM_NO_ATTACHMENT_TAKEN,
    IPM_UNKNOWN_SET,
    IPM_NO_PLAIN_FILE,
    IPM_SIGNED,
};

struct ipm_converted {
    struct ipm_pieces content;
    struct ipm_types types; /* of all body parts afterwards */
    bool edited;            /* the conversion to type 2 changed more than BER lengths */
    bool converted;         /* a body part changed by more than getting its basic form */
    bool adapted;           /* a body part changed because its form or set is refused */
    bool extended;          /* an extended body part was made, which needs type 22 */
    /* Something was lost: characters, a file's name, the type of a part, or heading fields. */
    bool lost;
    struct mts_marking dropped; /* the labels that have become texts, the target's too */
    uint64_t replaced;          /* characters that the new set does not have */
    enum ipm_obstacle obstacle; /* the reason, if the conversion fails with X4_EUNSUPP */
};

struct ipm_conversion;

/* Begins a conversion, or returns NULL if memory is short. The conversion is allocated in the
 * arena, which has to live for as long as *out is read. */
struct ipm_conversion *ipm_conversion_new(const struct ipm_source *source,
                                          const struct ipm_target *target, struct arena *arena,
                                          struct ipm_converted *out);
/* Converts the next body part or block of text. Returns X4_EAGAIN if there is more to do, and X4_OK
 * when the result is complete. Errors: X4_EUNSUPP (the result's obstacle says why), X4_ELIMIT,
 * X4_ENOMEM, those of read(). Any other error means that the content is malformed. */
int ipm_conversion_step(struct ipm_conversion *c);

/* Predicts the conversion from the encoded information types alone, for an object without a
 * content. out->lost then says that a loss cannot be ruled out. X4_EUNSUPP: the conversion would be
 * impossible. */
int ipm_convert_types(const struct mts_eits *eits, const struct ipm_target *target,
                      struct ipm_converted *out);
/* Reads the types of an envelope. Extended types other than character sets and file transfer count
 * as "unknown". */
struct ipm_types ipm_types_of(const struct mts_eits *eits);
/* Returns the TLV of EncodedInformationTypes, which is absent if memory is short. With of_1984 the
 * extended types are written as "unknown". */
struct slice ipm_types_encode(const struct ipm_types *types, bool of_1984, struct arena *arena);
/* Appends the types for people to read, as in "ia5-text, general-text (ISO 8859-1)". */
void ipm_types_print(const struct ipm_types *types, struct buf *out);
