/* SPDX-License-Identifier: Apache-2.0 */
/* EDI interchanges in text parts: EDIFACT, X12 and TRADACOMS. An interchange names its own
 * character set and may use any octet as a separator, so whoever saves, converts or passes one on
 * takes its octets from here, and not its characters. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/source/filter.h"

/* Is the first octet of the text that of an interchange? */
bool ipm_begins_interchange(struct slice text);

/* What the beginning of a text shows. */
struct ipm_interchange_head {
    bool is_one;
    /* The last letter of EDIFACT's syntax identifier, 'C' of UNB+UNOC; 0: there is none. */
    uint8_t level;
    size_t lead; /* octets of escape sequences and shifts, with which a body part begins */
};
/* Examines the beginning of a text in any set that contains ASCII. Blanks, a byte order mark,
 * escape sequences and the ends of pages are skipped. Errors: those of read(). */
int ipm_interchange_head(const struct ipm_source *text, struct ipm_interchange_head *out);
/* The set that a level stands for (ISO 9735-1, data element 0001); CHARSET_NONE: no single one. */
enum charset ipm_interchange_set(uint8_t level);

/* The ways to get an interchange from the octets of its body part. Callers that work a block at a
 * time need to know which one applies. */
enum ipm_verbatim_way {
    IPM_VERBATIM_AS_SENT,   /* all behind the lead */
    IPM_VERBATIM_UNESCAPED, /* by the filter below; but as sent if that finds a change of set */
    IPM_VERBATIM_DECODED,   /* as UTF-8 */
};
enum ipm_verbatim_way ipm_verbatim_way(struct ipm_interchange_head head, bool is_general,
                                       const struct text_report *reading);

struct ipm_unescaping {
    uint8_t upper;      /* the final octet of the designation of the upper half */
    uint8_t introducer; /* within an escape sequence: its last octet so far */
    bool begun, shifted, changes_set;
};
/* The state begins as zeros. */
struct ipm_filter ipm_unescaping_filter(struct ipm_unescaping *state);

struct ipm_verbatim {
    struct ipm_source octets;
    const char *charset; /* the MIME name of the set that they can be shown in */
    bool has_escapes;    /* they are in several sets, so the escape sequences among them stay */
};
/* Gives the octets that a text body part was made of. The escape sequences and shifts by which
 * general text names its character sets are removed, since MIME has a label for that. */
int ipm_verbatim(const struct ipm_opened_part *part, struct arena *arena, struct ipm_verbatim *out);
/* The same for a part that is an interchange. X4_ENOTFOUND: it is none. */
int ipm_interchange(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out);
