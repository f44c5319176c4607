/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an interpersonal content into a form that a peer accepts. This can change the text and
 * attachment body part types, the character sets, and the content type from 22 to 2 (X.400 1984).
 * Forwarded messages are converted too. The encoded information types of the result are reported,
 * and can be predicted for a probe. There are also functions to read, encode and print those types.
 *
 * The work is done in small steps, so that it does not block the event loop. The result is a list
 * of pieces (ipm/source/pieces.h), whose octets are computed from the original on each read. The
 * same source and target must always produce the same octets, because the peer's duplicate
 * detection depends on them. Read convert.c first. */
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
    unsigned refused_forms; /* mask of enum ipm_form */
    unsigned refused_sets;  /* general-text character sets, as a mask of 1 << enum charset */
    bool basic_only;        /* do not create extended body parts */
    bool to_1984;           /* existing extended parts are replaced too (to_1984.h) */
    /* A part that cannot be converted is treated as if the peer accepted it. With to_1984, it is
     * then wrapped in MIME. */
    bool keeps_unconvertible;
    /* A text that would get question marks is wrapped in MIME if the peer accepts IA5 text. XML,
     * VDA records and UTF-16 keep their octets, as EDI interchanges always do. */
    bool preserves_text;
    bool keeps_octets; /* Every text is treated as an EDI interchange, so none is recoded. */
    struct mts_marking dropped; /* security labels removed from the envelope, to be added as text */
};

static inline bool ipm_refuses_any(const struct ipm_target *target)
{
    return target->refused_forms || target->refused_sets;
}

/* The encoded information types of a content, which tell an MTA what kinds of body part it has. */
enum { IPM_TYPES_SETS = 32 };
struct ipm_types {
    uint32_t built_in; /* mask of 1 << enum mts_eit */
    bool file;
    uint16_t sets[IPM_TYPES_SETS]; /* ISO-IR numbers of the character sets of general text */
    unsigned set_count;
};

enum ipm_obstacle {
    IPM_NO_1984_FORM,
    IPM_NO_TEXT_ACCEPTED,
    IPM_NO_ATTACHMENT_ACCEPTED,
    IPM_UNKNOWN_SET,
    IPM_NO_PLAIN_FILE,
    IPM_SIGNED,
    IPM_NEEDS_RECODING, /* with keeps_octets */
};

struct ipm_converted {
    struct ipm_pieces content;
    struct ipm_types types; /* information types of all body parts after conversion */
    bool edited;            /* the conversion to type 2 changed more than BER lengths */
    bool converted;         /* a body part changed, other than from extended to basic form */
    bool adapted;           /* a body part changed because the peer rejects its type or charset */
    bool wrapped;           /* a body part was wrapped in MIME */
    bool extended;          /* an extended body part was created, which requires content type 22 */
    /* Something was lost: characters, a file's name, the type of a part, or heading fields. */
    bool lost;
    struct mts_marking dropped; /* labels converted to text, including those in target.dropped */
    uint64_t replaced;          /* number of characters missing from the new character set */
    enum ipm_obstacle obstacle; /* the reason, if the conversion fails with X4_EUNSUPP */
};

struct ipm_conversion;

/* Starts a conversion. Returns NULL if out of memory. The conversion is allocated in the arena,
 * which must remain valid as long as *out is in use. */
struct ipm_conversion *ipm_conversion_new(const struct ipm_source *source,
                                          const struct ipm_target *target, struct arena *arena,
                                          struct ipm_converted *out);
/* Converts the next body part or block of text. Returns X4_EAGAIN if there is more to do, and X4_OK
 * when the result is complete. Errors: X4_EUNSUPP (the result's obstacle says why), X4_ELIMIT,
 * X4_ENOMEM, those of read(). Any other error means that the content is malformed. */
int ipm_conversion_step(struct ipm_conversion *c);

/* Predicts the result of a conversion from the encoded information types alone, for an object
 * without content. out->lost then means that loss is possible. Returns X4_EUNSUPP if the conversion
 * would be impossible. */
int ipm_convert_types(const struct mts_eits *eits, const struct ipm_target *target,
                      struct ipm_converted *out);
/* Reads the types of an envelope. Extended types other than character sets and file transfer count
 * as "unknown". */
struct ipm_types ipm_types_of(const struct mts_eits *eits);
/* Returns the encoded EncodedInformationTypes, or an absent slice if out of memory. If of_1984 is
 * set, extended types are encoded as "unknown". */
struct slice ipm_types_encode(const struct ipm_types *types, bool of_1984, struct arena *arena);
/* Appends the types in human-readable form, such as "ia5-text, general-text (ISO 8859-1)". */
void ipm_types_print(const struct ipm_types *types, struct buf *out);
