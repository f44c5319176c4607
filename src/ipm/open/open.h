/* SPDX-License-Identifier: Apache-2.0 */
/* Reads an interpersonal or EDI content of any size without copying it. This is the one reader of
 * contents, so every program understands a message alike. It also lists the encoded information
 * types of a content, and salvages what is complete in one that is cut off.
 *
 * The heading and the parameters of the body parts are decoded into the arena. The data of each
 * body part is a source (ipm/source/source.h), which is valid as long as the arena and the data
 * behind the content. A malformed body part does not fail the whole: it is marked with its problem.
 * Begin with open.c. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/source/pieces.h"
#include "ipm/types/edim.h"
#include "ipm/types/names.h"
#include "mts/label.h"
#include "text/decoder.h"

struct ipm_opened_part {
    /* A part with a problem (malformed, compressed, a structured file, an unknown character set) is
     * of kind OTHER, and only its tlv and undecoded are of use. */
    struct ipm_part about;
    unsigned number;         /* of its tag; 15: extended */
    const char *oid;         /* of an extended one, in dots; else NULL */
    enum ipm_extended type;  /* also set for the basic parts that we open, and for a fax */
    struct slice parameters; /* TLV; absent: none */
    struct slice delivered;  /* MESSAGE, NOTIFICATION: UTCTime; absent: not stated */
    struct slice label;      /* TLV of the security label that the heading gives it, or absent */
    struct ipm_source tlv;   /* the whole BodyPart */
    /* What this holds depends on the kind. For TEXT and INTERCHANGE it is UTF-8 without NULs, with
     * the line ends as they came and a form feed between pages. For FILE (which includes an unknown
     * extended type that holds octets) and BILATERAL it is the octets. For MESSAGE and NOTIFICATION
     * it is a content for ipm_open(), and the caller limits the depth. For a fax or another
     * extended part it is the TLV of the data, and for anything else the same as tlv. */
    struct ipm_source data;
    /* The octets of a text as they were sent. Also those of a file with a problem, of a forwarded
     * content of another type, and of a basic NATIONAL. read is NULL where there are none. */
    struct ipm_source undecoded;
    struct text_report reading; /* TEXT, also of an unknown set: how undecoded was read */
};

enum { EDIM_FORWARDINGS_MAX = 8, EDIM_FACTS_MAX = 12 };

/* What a content of X.435 has beyond the interpersonal shape that edim.c gives it. */
struct edim_opened {
    struct edim_heading heading; /* all zero for a notification */
    struct edim_fact {
        const char *key, *label; /* for JSON, and for people */
        const char *text;        /* UTF-8 */
    } facts[EDIM_FACTS_MAX];
    size_t fact_count;
    const char *refusal; /* why nobody here can take responsibility for the message, or NULL */
    int diagnostic;      /* the same for its negative notification; 0: none fits */
    struct slice forwardings[EDIM_FORWARDINGS_MAX]; /* the MessageParameters of each, or absent */
    size_t forwarding_count;
};
/* Returns the text of a fact, or NULL. */
const char *edim_fact(const struct edim_opened *edi, const char *key);

struct ipm_opened {
    const struct ipm_heading *heading; /* IPM, else NULL */
    const char *subject;               /* UTF-8, extended-subject if there is one; or NULL */
    struct ipm_extensions extensions;  /* strings are unchecked, but have lost their NULs */
    struct ipm_opened_part *parts;
    size_t part_count;
    struct mts_marking marking; /* all labels in the heading, those of the parts too */
    bool is_signed; /* It was taken out of SignedData. Nobody has checked the signature. */

    const struct ipm_ipn *ipn;  /* a notification without its returned-ipm; else NULL */
    struct ipm_source returned; /* the returned-ipm as a content; len 0: none */

    struct edim_opened *edi; /* NULL unless all this stands for a content of X.435 */
};

/* Errors: X4_ELIMIT, X4_ENOMEM, those of read(); any other: the content is malformed. */
int ipm_open(const struct ipm_source *content, struct arena *arena, struct ipm_opened *out);
/* For whoever converts or passes on a content as one of X.420. To this, X.435 is malformed. */
int ipm_open_interpersonal(const struct ipm_source *content, struct arena *arena,
                           struct ipm_opened *out);
/* For whoever shows a content to a person. This also opens one that is signed. */
int ipm_open_for_reader(const struct ipm_source *content, struct arena *arena,
                        struct ipm_opened *out);
/* Finds the content within the SignedData of CMS (RFC 5652). Anything else is malformed to this. */
int ipm_signed_content(const struct ipm_source *content, struct arena *arena,
                       struct ipm_source *out);
/* Like ipm_open_for_reader(), for a content in memory, which must outlive the result. */
int ipm_open_slice(struct slice content, struct arena *arena, struct ipm_opened *out);
/* Opens a message without its body, or a notification, from the beginning of a content. X4_EAGAIN:
 * more octets may help. */
int ipm_open_beginning(struct slice beginning, struct arena *arena, struct ipm_opened *out);
/* Opens the TLV of one BodyPart. If it is malformed within, that is recorded as its problem and is
 * not an error. */
int ipm_open_body_part(struct slice tlv, struct arena *arena, struct ipm_opened_part *out);

/* Adds the security labels in an extension of a heading, of X.420 or of P772. The body parts of
 * message, which may be NULL, are given theirs. */
void ipm_add_heading_labels(const struct ipm_extension *extension, struct mts_marking *marking,
                            struct ipm_opened *message);
/* Adds the label of the envelope in the parameters of a forwarded message. X4_ENOMEM. */
int ipm_add_forwarding_labels(struct slice parameters, struct mts_marking *marking);
/* Adds the labels of a content, which may be signed, and of all that it forwards or returns. What
 * is malformed is passed over. What exceeds a limit counts as an unreadable label, and so do the
 * errors, which are X4_ENOMEM and those of read(). */
int ipm_add_all_labels(const struct ipm_source *content, struct mts_marking *marking);
/* The same for a reader: of a body part, and of a whole content. */
struct mts_marking ipm_part_marking(const struct ipm_opened_part *part);
struct mts_marking ipm_content_marking(const struct ipm_source *content);

/* The encoded information types of a content, each once: X.411's names of the built-in ones
 * ("ia5-text", "unknown"), dotted object identifiers of the others. Includes forwarded messages. */
enum { IPM_INFORMATION_TYPES_MAX = 64 };
struct ipm_information_types {
    const char *names[IPM_INFORMATION_TYPES_MAX];
    size_t count;
};
/* Errors: those of ipm_open(), and X4_ELIMIT if there are more types than fit. */
int ipm_information_types(const struct ipm_source *content, struct arena *arena,
                          struct ipm_information_types *out);

/* Appends a well-formed content with those heading fields and body parts that are complete in the
 * beginning of a message. Errors: X4_ESYNTAX if it does not begin like a message, and those of the
 * buffer. */
int ipm_salvage(struct slice beginning, struct buf *out);
