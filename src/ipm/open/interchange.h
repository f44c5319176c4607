/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises EDI interchanges (business data in EDIFACT, X12 or TRADACOMS) in text body parts, and
 * recovers the octets that a text was made of. An interchange names its own character set and may
 * use any octet as a separator. So whoever saves, converts or passes one on must take its octets
 * from here, and not the decoded text. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/source/filter.h"

/* Tells whether an interchange begins at the very first octet of the text. */
bool ipm_begins_interchange(struct slice text);
/* Tells whether a text that is too short for that could still become one. */
bool ipm_may_begin_interchange(struct slice text);

/* What the beginning of a text shows. */
struct ipm_interchange_head {
    /* The text is an EDI interchange. */
    bool is_one;
    /* The last letter of EDIFACT's syntax identifier, 'C' of UNB+UNOC; 0: there is none. */
    uint8_t level;
    size_t lead; /* length of the escape sequences and shifts before the text */
};
/* Examines the beginning of a text in any set that contains ASCII. Blanks, a byte order mark,
 * escape sequences and the ends of pages are skipped. Errors: those of read(). */
int ipm_interchange_head(const struct ipm_source *text, struct ipm_interchange_head *out);
/* The set that a level stands for (ISO 9735-1, data element 0001); CHARSET_NONE: no single one. */
enum charset ipm_interchange_set(uint8_t level);

/* The ways to get an interchange from the octets of its body part. Callers that work a block at a
 * time need to know which one applies. */
enum ipm_verbatim_way {
    IPM_VERBATIM_AS_SENT, /* the octets as sent, without the leading escape sequences */
    /* Escape sequences are removed by ipm_unescaping_filter(). If that finds a change of set, the
     * octets are taken as sent after all. */
    IPM_VERBATIM_UNESCAPED,
    IPM_VERBATIM_DECODED, /* the text decoded to UTF-8 */
};
enum ipm_verbatim_way ipm_verbatim_way(struct ipm_interchange_head head, bool is_general,
                                       const struct text_report *reading);

struct ipm_unescaping {
    uint8_t upper;      /* the final octet of the designation of the upper half */
    uint8_t introducer; /* within an escape sequence: its last octet so far */
    bool begun, shifted, changes_set;
};
/* Returns a filter that removes the escape sequences and shifts of ISO 2022. *state must be
 * zeroed. */
struct ipm_filter ipm_unescaping_filter(struct ipm_unescaping *state);

struct ipm_verbatim {
    struct ipm_source octets;
    const char *charset; /* the MIME name of the set that they can be shown in */
    bool has_escapes;    /* they are in several sets, so the escape sequences among them stay */
};
/* Gives the octets that a text body part was made of. The escape sequences and shifts by which
 * general text names its character sets are removed, since MIME has a label for that. */
int ipm_verbatim(const struct ipm_opened_part *part, struct arena *arena, struct ipm_verbatim *out);
/* Like ipm_verbatim(), but returns X4_ENOTFOUND unless the part is an interchange. */
int ipm_interchange(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out);
