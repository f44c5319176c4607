/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises EDI interchanges (business data in EDIFACT, X12 or TRADACOMS) in text body parts, and
 * recovers the original octets of a text. An interchange declares its own character set and may use
 * any octet as a separator. Code that saves, converts or forwards an interchange must therefore use
 * the octets from this module, not the decoded text. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/source/filter.h"

/* Returns true if an interchange starts at the first octet of the text. */
bool ipm_begins_interchange(struct slice text);
/* Returns true if the text is too short to classify, but could be the start of an interchange. */
bool ipm_may_begin_interchange(struct slice text);

/* The result of examining the start of a text. */
struct ipm_interchange_head {
    /* The text is an EDI interchange. */
    bool is_one;
    /* The last letter of the EDIFACT syntax identifier, such as 'C' in UNB+UNOC, or 0 if absent. */
    uint8_t level;
    size_t lead; /* length of the escape sequences and shifts before the text */
    /* The MIME name of UTF-16 or UTF-32 if the text is in one of these, or NULL. No text body part
     * can state them, so such a text is a file that its sender has packed unchanged. */
    const char *wide_charset;
};
/* Examines the start of a text in any ASCII-compatible character set. White space, a byte order
 * mark, escape sequences and page breaks are skipped. Errors from read() are passed on. */
int ipm_interchange_head(const struct ipm_source *text, struct ipm_interchange_head *out);
/* Returns the character set for a syntax level (ISO 9735-1, data element 0001), or CHARSET_NONE if
 * the level does not identify a single set. */
enum charset ipm_interchange_set(uint8_t level);

/* The methods of extracting an interchange from its body part. Callers that process one block at a
 * time need to know which method applies. */
enum ipm_verbatim_method {
    IPM_VERBATIM_AS_SENT, /* the octets as sent, without the leading escape sequences */
    /* Escape sequences are removed by ipm_unescaping_filter(). If the filter finds a change of
     * character set, the octets are used as sent instead. */
    IPM_VERBATIM_UNESCAPED,
    IPM_VERBATIM_DECODED, /* the text decoded to UTF-8 */
};
enum ipm_verbatim_method ipm_verbatim_method(struct ipm_interchange_head head, bool is_general,
                                             const struct text_report *reading);

struct ipm_unescaping {
    uint8_t upper;      /* final octet of the escape sequence that selects the upper-half set */
    uint8_t introducer; /* the previous octet of the current escape sequence */
    bool begun, shifted, changes_set;
};
/* Returns a filter that removes the escape sequences and shifts of ISO 2022. *state must be
 * zeroed. */
struct ipm_filter ipm_unescaping_filter(struct ipm_unescaping *state);

struct ipm_verbatim {
    struct ipm_source octets;
    const char *charset; /* MIME name of the character set for displaying the octets */
    bool has_escapes;    /* the text mixes character sets, so its escape sequences are kept */
};
/* Recovers the original octets of a text body part. The escape sequences and shifts that select
 * character sets in general text are removed, since MIME uses a charset parameter instead. */
int ipm_verbatim(const struct ipm_opened_part *part, struct arena *arena, struct ipm_verbatim *out);
/* Like ipm_verbatim(), but returns X4_ENOTFOUND unless the part is an interchange, or is in
 * UTF-16 or UTF-32. */
int ipm_interchange(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out);
