/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises an EDI interchange in a text body part by its first segment, and recovers the octets
 * that its sender's application wrote. User agents add escape sequences of ISO 2022 to a text,
 * which an EDI translator would take for data. */
#include "ipm/open/interchange.h"

#include "base/ascii.h"
#include "base/error.h"
#include "text/iso2022.h"

enum { HEAD = 256 }; /* enough for designations, empty lines, UNA and the beginning of UNB */

/* ---- the beginning --------------------------------------------------------------------------- */

/* Patterns for the beginning of an interchange. '9' matches a digit, 'a' a letter, '_' neither, and
 * '.' any octet. The pattern for X12 asks for a first element below 10, because an ordinary text
 * may well begin with "ISA 95". */
static const char *const BEGINNINGS[] = {
    "UNA_____.Uaa_", "UNA_____.\r\nU", "UNA_____.\nU", "UNA_____. UNB_", "UNB_UNOa_",
    "UNB_aaaa_9",    "UIB_aaaa_9",     "UNH+9",        "ISA_09_",        "STX=ANA",
};

static bool fits(uint8_t octet, char wanted)
{
    switch (wanted) {
    case '9': return ascii_is_digit(octet);
    case 'a': return ascii_is_alpha(octet);
    case '_': return !ascii_is_digit(octet) && !ascii_is_alpha(octet);
    case '.': return true;
    default: return octet == (uint8_t)wanted;
    }
}

static size_t matching_length(struct slice text, const char *pattern)
{
    size_t len = 0;

    while (pattern[len] && len < text.len && fits(text.p[len], pattern[len]))
        len++;
    return len;
}

static bool matches(struct slice text, const char *pattern)
{
    return !pattern[matching_length(text, pattern)];
}

bool ipm_may_begin_interchange(struct slice text)
{
    for (size_t i = 0; i < sizeof(BEGINNINGS) / sizeof(*BEGINNINGS); i++) {
        if (matching_length(text, BEGINNINGS[i]) == text.len)
            return true;
    }
    return false;
}

bool ipm_begins_interchange(struct slice text)
{
    for (size_t i = 0; i < sizeof(BEGINNINGS) / sizeof(*BEGINNINGS); i++) {
        if (matches(text, BEGINNINGS[i]))
            return true;
    }
    return false;
}

/* An escape sequence is ESC, intermediate octets of column 2, and a final one (ISO 2022 13.1). */
static struct slice skip_lead(struct slice text)
{
    while (text.len && (text.p[0] == ESC || text.p[0] == SHIFT_IN) && !matches(text, "\x1b[")) {
        size_t n = 0;

        if (text.p[0] == ESC) {
            for (n = 1; n < text.len && text.p[n] >> 4 == 2;)
                n++;
        }
        text = slice_from(text, n + 1);
    }
    return text;
}

static struct slice skip_blanks(struct slice text)
{
    while (text.len && text.p[0] <= ' ')
        text = skip_lead(slice_from(text, 1));
    return text;
}

static uint8_t level_of(struct slice text)
{
    enum { UNA_LEN = 9, LEVEL_AT = 7 };

    if (matches(text, "UNA"))
        text = skip_blanks(slice_from(text, UNA_LEN));
    return text.len > LEVEL_AT && matches(text, "U.B_UNOa") ? text.p[LEVEL_AT] : 0;
}

/* Recognises UTF-16 and UTF-32 by their byte order marks, or by the start of an XML declaration
 * (XML 1.0, appendix F). */
static const char *wide_charset_of(struct slice text)
{
    const struct {
        struct slice beginning;
        const char *charset;
    } signs[] = {
        {SLICE_LIT("\xff\xfe\0\0"), "utf-32"}, {SLICE_LIT("\0\0\xfe\xff"), "utf-32"},
        {SLICE_LIT("\xff\xfe"), "utf-16"},     {SLICE_LIT("\xfe\xff"), "utf-16"},
        {SLICE_LIT("<\0?\0"), "utf-16le"},     {SLICE_LIT("\0<\0?"), "utf-16be"},
    };

    for (size_t i = 0; i < sizeof(signs) / sizeof(*signs); i++) {
        if (slice_starts_with(text, signs[i].beginning))
            return signs[i].charset;
    }
    return NULL;
}

int ipm_interchange_head(const struct ipm_source *text, struct ipm_interchange_head *out)
{
    uint8_t head[HEAD];
    const size_t len = text->len < sizeof(head) ? (size_t)text->len : sizeof(head);
    const int error = ipm_source_read(text, 0, head, len);
    struct slice rest;
    size_t kept = 0;

    *out = (struct ipm_interchange_head){.is_one = false};
    if (error)
        return error;
    out->lead = len - skip_lead(slice_make(head, len)).len;
    out->wide_charset = wide_charset_of(slice_make(head + out->lead, len - out->lead));
    for (size_t i = out->lead; i < len; i++) {
        if (head[i] != '\f')
            head[kept++] = head[i];
    }
    rest = slice_make(head, kept);
    rest = skip_blanks(matches(rest, "\xef\xbb\xbf") ? slice_from(rest, 3) : rest);
    out->is_one = ipm_begins_interchange(rest);
    out->level = level_of(rest);
    return X4_OK;
}

enum charset ipm_interchange_set(uint8_t level)
{
    switch (level) {
    case 'A':
    case 'B': return CHARSET_ASCII;
    case 'C': return CHARSET_8859_1;
    case 'D': return CHARSET_8859_2;
    case 'E': return CHARSET_8859_5;
    case 'F': return CHARSET_8859_7;
    case 'G': return CHARSET_8859_3;
    case 'H': return CHARSET_8859_4;
    case 'I': return CHARSET_8859_6;
    case 'J': return CHARSET_8859_8;
    case 'K': return CHARSET_8859_9;
    case 'W': return CHARSET_UTF8;
    default: return CHARSET_NONE;
    }
}

/* ---- the octets ------------------------------------------------------------------------------ */

static size_t unescape_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct ipm_unescaping *u = state;

    (void)more;
    for (size_t i = 0; i < in.len; i++) {
        const uint8_t c = in.p[i];

        if (u->introducer == '-') {
            u->changes_set |= u->upper && u->upper != c;
            u->upper = c;
        }
        u->changes_set |= u->introducer == ESC && c && strchr("NOno|}", c); /* G2 or G3 is used */
        if (u->introducer == ESC && c == '[') { /* a control sequence belongs to the data */
            buf_text(out, "\x1b[");
            u->introducer = 0;
        } else if (c == ESC || u->introducer) {
            u->introducer = c < '0' ? c : 0;
        } else if ((c == SHIFT_OUT || c == SHIFT_IN) && (u->upper || !u->begun)) {
            /* While no upper half is designated, shifts within the text count as data. */
            u->shifted = c == SHIFT_OUT && u->upper;
        } else {
            buf_u8(out, u->shifted && c > ' ' ? c | 0x80u : c);
            u->begun = true;
        }
    }
    return in.len;
}

struct ipm_filter ipm_unescaping_filter(struct ipm_unescaping *state)
{
    return (struct ipm_filter){unescape_block, state, sizeof(*state)};
}

/* The syntax identifier UNOX declares ISO 2022, so the escape sequences in such an interchange
 * belong to its data. */
static bool keeps_escapes(struct ipm_interchange_head head, const struct text_report *reading)
{
    return reading->other_set || reading->unknown_set || (head.is_one && head.level == 'X');
}

enum ipm_verbatim_method ipm_verbatim_method(struct ipm_interchange_head head, bool is_general,
                                             const struct text_report *reading)
{
    /* The syntax identifier UNOW declares UTF-8. If there are escape sequences all the same, a user
     * agent has taken the interchange for ordinary text and recoded it into a set of its choice.
     * Decoding undoes that. */
    if (head.is_one && head.level == 'W' && head.lead && !reading->lost)
        return IPM_VERBATIM_DECODED;
    return is_general && !keeps_escapes(head, reading) ? IPM_VERBATIM_UNESCAPED
                                                       : IPM_VERBATIM_AS_SENT;
}

/* The octets of ESC, SO and SI are halves of ordinary characters here, so they are all kept. */
static int find_wide_octets(const struct ipm_opened_part *part, struct ipm_interchange_head head,
                            struct arena *arena, struct ipm_verbatim *out)
{
    const struct ipm_source *sent = &part->undecoded;

    *out = (struct ipm_verbatim){.charset = head.wide_charset};
    return ipm_source_run(sent, head.lead, sent->len - head.lead, arena, &out->octets);
}

static int find_octets(const struct ipm_opened_part *part, struct ipm_interchange_head head,
                       struct arena *arena, struct ipm_verbatim *out)
{
    const struct ipm_source *sent = &part->undecoded;
    const bool is_general = part->type == IPM_EXT_GENERAL_TEXT;
    const size_t lead = is_general || head.is_one ? head.lead : 0;
    const enum ipm_verbatim_method way = ipm_verbatim_method(head, is_general, &part->reading);
    struct ipm_unescaping u = {.upper = 0};

    if (head.wide_charset)
        return find_wide_octets(part, head, arena, out);
    if (way == IPM_VERBATIM_DECODED) {
        *out = (struct ipm_verbatim){.octets = part->data, .charset = "utf-8"};
        return X4_OK;
    }
    *out = (struct ipm_verbatim){.charset = part->reading.charset,
                                 .has_escapes = keeps_escapes(head, &part->reading)};
    if (way == IPM_VERBATIM_UNESCAPED) {
        const struct ipm_filter filter = ipm_unescaping_filter(&u);
        const int error = ipm_filter_source(&filter, sent, arena, &out->octets);

        if (error || !u.changes_set)
            return error;
        out->has_escapes = true;
    }
    return ipm_source_run(sent, lead, sent->len - lead, arena, &out->octets);
}

int ipm_verbatim(const struct ipm_opened_part *part, struct arena *arena, struct ipm_verbatim *out)
{
    struct ipm_interchange_head head;
    const int error = ipm_interchange_head(&part->undecoded, &head);

    return error ? error : find_octets(part, head, arena, out);
}

int ipm_interchange(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out)
{
    struct ipm_interchange_head head = {.is_one = false};
    const int error =
        part->about.kind == IPM_PART_TEXT ? ipm_interchange_head(&part->undecoded, &head) : X4_OK;

    if (error)
        return error;
    return head.is_one || head.wide_charset ? find_octets(part, head, arena, out) : X4_ENOTFOUND;
}
